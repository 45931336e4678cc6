import { expect, test } from 'vitest'
import type { NodeObservation } from '#core/observation'
import type { HealthIssue } from '#core/observe'
import { checkClock, checkCluster } from './clusters'

const member = (change: object = {}) =>
  ({ name: 'n1', reachability: 'ok', source: { path: 'direct' }, ...change }) as NodeObservation

test.each<[object[], string[], string]>([
  [[{}], ['quorum-at-risk'], 'ok doctor.cluster'],
  [[], [], 'unknown doctor.not-polled'],
  [[{}], ['x.denied'], 'warning x.denied'],
  [[{ reachability: 'auth-failed' }], [], 'critical doctor.login-refused'],
  [[{}, { reachability: 'refused' }], [], 'warning doctor.unreachable'],
  [[{ reachability: 'auth-failed', lacksSecret: true }], [], 'critical doctor.secret-missing'],
])('members %j with issues %j: %s', (members, codes, expected) => {
  const issues = codes.map((code) => ({ code, sentence: { key: code } }) as HealthIssue)
  const found = checkCluster({ name: 'c', observations: members.map(member), issues, grantCodes: ['x.denied'] }, true)
  expect(found.map(({ status, sentence }) => `${status} ${sentence.key}`)).toEqual([expected])
})

test.each([
  [[], 'doctor.clock-unchecked'],
  [[0, 0, 9_000], 'doctor.clock'],
  [[0, 9_000, 9_000], 'doctor.clock-behind'],
  [[-9_000], 'doctor.clock-ahead'],
])('members that are ahead by %j: %s', (offsets, key) => {
  const observations = offsets.map((each) => member({ vitals: { 'clock-offset-ms': each } }))
  expect(checkClock([{ observations }]).sentence.key).toBe(key)
})

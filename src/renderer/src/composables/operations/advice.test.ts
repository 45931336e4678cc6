import { expect, it } from 'vitest'
import { stepOfAlert } from './advice'

it.each([
  ['x.stuck', {}, { kind: 'operation', verb: 'restart', input: { member: 'a' } }],
  ['x.stuck', { subject: 's1' }, { kind: 'operation', input: { member: 'a', slot: 's1' } }],
  ['x.stuck', { manager: 'Patroni' }, { kind: 'open', target: 'member' }],
  ['quota', {}, { kind: 'operation', verb: 'free-space' }],
  ['lag', {}, { kind: 'open', target: 'member' }],
])('the alert %s with %j, outside an incident, follows its rule', (code, parameters, action) => {
  const members = [{ id: 'a', name: 'a' }]
  const alert = { clusterId: 'c', code, advice: '', nodeId: 'a', members, sentence: { key: 'issue', parameters } }
  expect(stepOfAlert(alert, [{ code: 'x.stuck', verb: 'restart' }]).action).toMatchObject(action)
})

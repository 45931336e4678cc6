import { expect, test } from 'vitest'
import { derive } from '#core/observe'
import { expectedMembers, momentOf, NOW, responding, unreachable } from '#core/observe/cluster.fixture'
import { formatInEnglish } from '#console/engines/messages'
import { judge } from '.'
import { lostMajorityOf } from './lost-majority'
import { diagnosed, member, recordOf, STOPPED } from './records.fixture'

/** By member that is down: the kinds in its chain. */
function stepOf(down: Record<string, string[]>, { engine = 'etcd', size = 3 } = {}) {
  const voters = Array.from({ length: size }, (_, at) => ({ nodeId: `id-n${at + 1}`, name: `n${at + 1}` }))
  const chain = Object.entries(down).flatMap(([name, kinds]) =>
    kinds.flatMap(
      (kind) => diagnosed(kind, { nodeIds: [`id-${name}`], isCause: kind !== 'start-failed' }).diagnosis?.chain ?? [],
    ),
  )
  const members = Object.keys(down).map((name) => member(name, 'down'))
  const majority = { engine, needed: (size + 1) / 2, voters }
  const record = recordOf(
    { diagnosis: { chain, unread: [], savedLines: 0 } },
    { ...STOPPED, hasLeader: false, members, majority },
  )
  const { nextStep } = judge(record)
  return { code: nextStep?.code, name: nextStep?.member?.name, text: nextStep && formatInEnglish(nextStep.sentence) }
}

const DAMAGED = ['corrupt', 'start-failed']

test('the survivor’s data is saved, then forms a new cluster, and the loss is stated', () => {
  expect(stepOf({ n2: DAMAGED, n3: DAMAGED })).toEqual({
    code: 'recover-majority',
    name: 'n1',
    text: expect.stringMatching(/n2 and n3.*Copy.*n1.*--force-new-cluster.*will be lost.*snapshot/),
  })
})

test.each([
  ['an unexplained start', { n2: DAMAGED, n3: ['killed', 'start-failed'] }, {}, /Read the log of n3.*Copy/],
  ['two survivors', { n3: DAMAGED, n4: DAMAGED, n5: DAMAGED }, { size: 5 }, /n1 and n2.*most advanced/],
  ['no survivor', { n1: DAMAGED, n2: DAMAGED, n3: DAMAGED }, {}, /failed\. Copy every data directory, and then rest/],
  ['an engine without a procedure', { n2: DAMAGED, n3: DAMAGED }, { engine: 'nats' }, /documentation/],
])('with %s', (_, down, cluster, text) => {
  expect(stepOf(down, cluster).text).toMatch(text)
})

test.each([[['killed']], [['bad-setting']], [['disk-full', 'start-failed']]])(
  'a member with %j can still complete the majority',
  (kinds) => expect(stepOf({ n2: DAMAGED, n3: kinds }).code).not.toBe('recover-majority'),
)

test.each([
  ['etcd', [responding('n1', { role: 'candidate', leader: null })], 2],
  ['etcd', [unreachable('n1', 'refused')], 2],
  ['etcd', [unreachable('n1', 'timeout')], 2],
  ['postgres', [responding('n1', { rule: 'primary', role: 'replica', leader: null })], undefined],
  ['postgres', [unreachable('n1', 'refused')], undefined],
])('only a majority is counted: %s, %#', (kind, first, needed) => {
  const observations = [...first, unreachable('n2', 'refused'), unreachable('n3', 'refused')]
  const moment = momentOf(observations, expectedMembers(['n1', 'n2', 'n3']))
  expect(lostMajorityOf({ info: { kind }, moment, derivation: derive(moment, NOW) })?.needed).toBe(needed)
})

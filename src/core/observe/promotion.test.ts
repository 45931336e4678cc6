import { describe, expect, test } from 'vitest'
import { unknown, type GroupObservation, type Ineligibility, type NodeObservation } from '../observation'
import { expectedMembers, momentOf, NOW, responding, unreachable } from './cluster.fixture'
import {
  answerOf,
  DEFAULT_THRESHOLDS,
  derive,
  impactOf,
  INITIAL_DERIVATION_STATE,
  renderMessage,
  resolveCluster,
  type ServiceRole,
  type Thresholds,
} from './index'

type Fields = Partial<GroupObservation>
const IDS = ['n1', 'n2', 'n3']
const stall = (memberId: string, reason: Ineligibility['reason']): Ineligibility => ({
  memberId,
  reason,
  setting: 'position',
  isStalled: true,
})
const trio = (fieldsOf: (id: string) => Fields, first: Fields): NodeObservation[] =>
  IDS.map((id) => {
    const said = responding(id, { leader: 'n1' })
    return { ...said, groups: said.groups.map((group) => ({ ...group, ...fieldsOf(id), ...(id === 'n1' && first) })) }
  })
const voting = (first: Fields = {}) => trio((id) => ({ role: id === 'n1' ? 'leader' : 'follower' }), first)
const standbys = (first: Fields = {}) =>
  trio(
    (id) => ({ rule: 'primary', role: id === 'n1' ? 'primary' : 'standby', members: unknown('not-reported') }),
    first,
  )
const writers = (first: Fields = {}) =>
  trio(() => ({ rule: 'last-view', role: 'primary', leaderId: null, view: { size: 3, arbiters: 0 } }), first)

function judge(observations: readonly NodeObservation[], engineRules: Thresholds['engineRules'] = {}) {
  const moment = momentOf(
    observations.map((each) => ({ ...each, source: { endpoint: 'host:1', path: 'direct' }, clientAddress: 'host:2' })),
    expectedMembers(IDS).map((each) => ({ ...each, host: each.id })),
  )
  const input = { moment, thresholds: { ...DEFAULT_THRESHOLDS, engineRules }, prior: INITIAL_DERIVATION_STATE }
  const derivation = derive(moment, NOW, input.thresholds)
  const resolution = resolveCluster({ ...input, isManaged: false }, null, null)
  const losing = (host: string) => impactOf([{ ...input, derivation, isPaused: false }], [host])[0]
  return {
    ...derivation,
    text: renderMessage(derivation.sentence),
    losses: IDS.map((id) => losing(id)?.outcome),
    successor: losing('n1')?.leaderChanges[0]?.to,
    serving: (role: ServiceRole) => resolution && answerOf(resolution, role).endpoints.map(({ id }) => id),
    issue: (code: string) => derivation.issues.find((each) => each.code === code),
  }
}

test("a member's own reason is shown before the leader's", () => {
  const why = (reason, setting) => ({ ineligible: [{ memberId: 'n3', reason, setting }] })
  const members = trio((id) => ({ role: 'follower', ...(id === 'n3' && why('unhealthy', 'lame duck mode')) }), {
    role: 'leader',
    ...why('disconnected', 'offline'),
  })
  expect(judge(members).text).toContain('lame duck mode')
})

describe('a stalled member', () => {
  test.each(['unhealthy', 'replay-stopped', 'syncing'] as const)('is neither successor nor replica: %s', (reason) => {
    const seen = judge(standbys({ ineligible: [stall('n2', reason)] }))
    expect([seen.state, seen.margin.canLose, seen.successor, seen.serving('replica')]).toEqual([
      'at-risk',
      1,
      'n3',
      ['n3'],
    ])
    expect(seen.topology.nodes.map(({ fault }) => fault?.reason)).toEqual([undefined, reason, undefined])
  })

  test('counts for the quorum as long as it stores', () => {
    expect(judge(voting({ ineligible: [stall('n2', 'replay-stopped')] }))).toMatchObject({
      margin: { canLose: 1 },
      losses: ['leader-change', 'keeps-quorum', 'keeps-quorum'],
      successor: 'n3',
    })
    expect(judge(voting({ ineligible: [stall('n2', 'unhealthy')] }))).toMatchObject({
      margin: { canLose: 0, critical: ['n1', 'n3'] },
      losses: ['stops-writes', 'keeps-quorum', 'stops-writes'],
      text: 'Writes go on. n1 is the leader (term 7). 3 of 3 voters agree, but a fault has left no redundancy. n2 cannot take over: new writes are not being stored.',
    })
  })

  test.each([
    ['replay-stopped', 1, 'keeps-quorum'],
    ['unhealthy', 0, 'stops-writes'],
  ] as const)('is a synchronous standby as long as it stores: %s', (reason, canLose, outcome) => {
    const seen = judge(standbys({ waitsFor: { count: 1, among: ['n2', 'n3'] }, ineligible: [stall('n2', reason)] }))
    expect([seen.margin.canLose, seen.losses[2]]).toEqual([canLose, outcome])
  })

  test.each([
    ['priority', 'unhealthy', 'at-risk'],
    ['priority', 'replay-stopped', 'at-risk'],
    ['delayed', 'unhealthy', 'at-risk'],
    ['delayed', 'replay-stopped', 'quorate'],
  ] as const)('with the reason %s and %s is %s', (intended, reason, state) => {
    const both = [{ memberId: 'n2', reason: intended, setting: 'x' }, stall('n2', reason)]
    for (const ineligible of [both, both.toReversed()]) expect(judge(voting({ ineligible })).state).toBe(state)
  })

  test('that would be elected makes the leader indispensable', () => {
    const ineligible = [stall('n2', 'replay-stopped')]
    const seen = judge(voting({ ineligible, successorId: 'n2' }))
    expect([seen.margin.canLose, seen.losses]).toEqual([0, ['stops-writes', 'keeps-quorum', 'keeps-quorum']])
    expect(seen.text).toContain('n2 would still be elected')
    expect(judge(voting({ ineligible, successorId: 'n3' })).margin.canLose).toBe(1)
  })

  test('stays in a primary route, unlike one that rejects writes', () => {
    const stalled = { writesRefused: 'writes-stalled', stalledSinceMs: NOW - 20_000 } as const
    for (const cluster of [voting, standbys, writers])
      expect(judge(cluster(stalled)).serving('primary')).toEqual(judge(cluster()).serving('primary'))
    expect(judge(writers({ writesRefused: 'e.full' })).serving('primary')).toEqual(['n2', 'n3'])
    const { serving } = judge(writers({ ineligible: [stall('n1', 'replay-stopped')] }))
    expect([serving('primary'), serving('replica')]).toEqual([IDS, ['n2', 'n3']])
  })
})

describe('cause and advice', () => {
  const down = [unreachable('n2', 'refused'), unreachable('n3', 'refused')]
  const last = responding('n1', { leader: null })
  const rule = { severity: 'critical', limit: null, explains: ['quorum-lost'] } as const
  const rules = { 'e.peers': { ...rule, kind: 'advice' }, 'e.found': rule } as const

  test('come from the finding of the engine, else from its fixed advice', () => {
    expect(judge([last, ...down]).issue('quorum-lost')?.advice).toBe('advice.restore-attached')
    expect(judge([last, ...down], rules).issue('quorum-lost')).toMatchObject({
      cause: 'cause.majority-down',
      advice: 'advice.e.peers',
    })
    expect(judge([{ ...last, readings: [{ rule: 'e.found' }] }, ...down], rules).issue('quorum-lost')).toMatchObject({
      cause: 'cause.e.found',
      advice: 'advice.e.found',
    })
  })

  test('quote the error of a failed poll', () => {
    const issue = judge(voting().with(2, { ...unreachable('n3', 'unknown'), reason: 'Too many clients.' })).issue(
      'node-failed',
    )
    expect(issue && renderMessage(issue.sentence)).toBe('n3 is not responding: Too many clients.')
  })

  test.each([
    [2, 'advice.restore-standbys'],
    [3, 'advice.compare-standbys'],
  ])('tell whether two replicas can be the %i required', (count, advice) => {
    const waitsFor = { count, among: ['n2'], refusesBy: 'minimum' }
    expect(judge(standbys({ waitsFor })).issue('quorum-lost')?.advice).toBe(advice)
  })

  test('blame no link for a relay that passes nothing on', () => {
    const ineligible = [{ memberId: 'n3', reason: 'disconnected', setting: 'x', isUnrelayed: true }] as const
    expect(judge(standbys({ ineligible })).issue('cannot-take-over')?.advice).toBe('advice.ineligible.unrelayed')
  })

  test('blame no route for a limit on the monitoring user', () => {
    const limited = IDS.map((id): NodeObservation => ({ ...unreachable(id, 'unknown'), isOwnLimit: true }))
    expect(judge(limited).issue('not-observed')?.advice).toBe('advice.raise-own-limit')
  })

  test('blame nothing that the members rule out', () => {
    const offline = trio(() => ({ role: unknown('not-reported'), leaderId: null }), {})
    expect(judge(offline).issue('no-leader')?.cause).toBe('cause.no-election')
    expect(judge(standbys({ waitsFor: { count: 1, among: [] } })).issue('quorum-lost')?.cause).toBe(
      'cause.standbys-unlisted',
    )
  })
})

test.each<[string, Fields, Fields, number]>([
  ['may be chosen', {}, {}, 0],
  ['comes after the other', {}, { rank: 1 }, 1],
  ['is promoted only by hand', { failover: 'manual' }, {}, 1],
  ['is excluded', {}, { ineligible: [{ memberId: 'n2', reason: 'priority', setting: 'priority 0' }] }, 1],
  ["has the primary's limit", { limitBytes: 1 }, {}, 2],
])('the margin with a replica that would evict, and %s', (_, first, second, canLose) => {
  const evicting: Fields = { limitBytes: 1, wouldEvict: true, ...second }
  const seen = judge(
    standbys(first).map((each) =>
      each.nodeId === 'n2' ? { ...each, groups: each.groups.map((group) => ({ ...group, ...evicting })) } : each,
    ),
  )
  expect([seen.state, seen.need, seen.margin.canLose]).toEqual(['quorate', 'well', canLose])
})

import { describe, expect, test } from 'vitest'
import {
  unknown,
  type DependencyStatus,
  type GroupObservation,
  type Ineligibility,
  type NodeObservation,
  type Reachability,
} from '../observation'
import { responding, expectedMembers, leader, link, momentOf, NOW, peer, unreachable } from './cluster.fixture'
import { broker, BROKERS, queueReport } from './groups.fixture'
import { DEFAULT_THRESHOLDS, derive, renderMessage, type Thresholds } from './index'

const RULES = {
  'e.full': { severity: 'critical', limit: null },
  'e.doubt': { severity: 'warning', limit: null },
  'e.some': { severity: 'critical', limit: null, stops: 'some' },
  'e.alarm': { severity: 'critical', limit: null, stops: 'all' },
  'e.lag': { severity: 'warning', limit: { value: 1, unit: 'bytes' } },
  'e.mirror': { severity: 'info', limit: null, kind: 'layout' },
} as const
const WORDS = {
  'issue.e.full': '{name} is full.',
  'rule.e.full': 'Full',
  'issue.e.doubt': '{name} cannot save.',
  'issue.e.some': 'A database is read-only.',
  'issue.e.alarm': 'Alarm.',
  'issue.e.lag': '{name} lags.',
  'issue.e.mirror': 'It is a mirror.',
}
const DIRECT = { endpoint: 'host:1', path: 'direct' } as const

function member(
  id: string,
  follows: string | null,
  more: Partial<GroupObservation> = {},
  own: Partial<NodeObservation> = {},
): NodeObservation {
  const said = responding(id, {
    rule: 'primary',
    role: follows === id ? 'primary' : 'standby',
    leader: follows,
    fence: { kind: 'pg-timeline', value: 2n },
  })
  return {
    ...said,
    source: DIRECT,
    groups: said.groups.map((group) => ({ ...group, members: unknown('not-reported'), ...more })),
    ...own,
  }
}
const away = (
  id: string,
  reachability: Exclude<Reachability, 'ok'>,
  own: Partial<NodeObservation> = {},
): NodeObservation => ({ ...unreachable(id, reachability), source: DIRECT, ...own })
const trio = (more: Partial<GroupObservation> = {}, own: Partial<NodeObservation> = {}) => [
  member('n1', 'n1', more, own),
  member('n2', 'n1'),
  member('n3', 'n1'),
]

function seen(observations: readonly NodeObservation[], more: Partial<Thresholds> = {}) {
  const { state, writes, need, sentence, issues, margin, lag, isReadOnly } = derive(
    momentOf(observations, expectedMembers(observations.map(({ nodeId }) => nodeId))),
    NOW,
    { ...DEFAULT_THRESHOLDS, engineRules: RULES, ...more },
  )
  return {
    state,
    writes,
    need,
    text: renderMessage(sentence, WORDS),
    codes: issues.map(({ code, severity }) => `${code}${severity === 'critical' ? '!' : ''}`),
    canLose: margin.canLose,
    lag,
    isReadOnly,
  }
}

describe('writes', () => {
  const full = [{ writesRefused: 'e.full' }, { readings: [{ rule: 'e.full' }] }] as const

  test('a leader that refuses them stops them, and the state keeps its meaning', () => {
    expect(seen(trio(...full))).toMatchObject({
      state: 'quorate',
      writes: 'refused',
      need: 'needs-you',
      codes: ['e.full!'],
      text: 'Writes have stopped. n1 is the leader (timeline 2). n1 is full.',
    })
  })

  test('switching the rule off changes the alert and not the claim', () => {
    expect(seen(trio(...full), { engineRules: {} })).toMatchObject({
      writes: 'refused',
      codes: [],
      text: 'Writes have stopped. n1 is the leader (timeline 2). Full.',
    })
  })

  test('a doubt makes no promise, until the canary ends it', () => {
    const readings = [{ rule: 'e.doubt' } as const]
    expect(seen(trio({ writesInDoubt: 'e.doubt' }, { readings }))).toMatchObject({
      writes: 'unknown',
      text: 'Writes may be rejected. n1 is the leader (timeline 2). n1 cannot save. 2 standbys are following; can lose 2.',
    })
    const confirmed = (atMs: number) =>
      seen(trio({ writesInDoubt: 'e.doubt' }, { readings, canary: { outcome: 'confirmed', atMs, latencyMs: 4 } }))
    expect(confirmed(NOW - 2_000)).toMatchObject({
      writes: 'accepted',
      text: expect.stringMatching(/^Writes go on\..* confirmed 2 s ago and took 4 ms\.$/) as string,
    })
    expect(confirmed(NOW - 60_000).writes).toBe('unknown')
  })

  test.each([
    [{ outcome: 'refused', atMs: NOW, error: 'READONLY' }, 'refused', 'canary-refused!'],
    [{ outcome: 'blocked', atMs: NOW - 5_000 }, 'refused', 'canary-refused!'],
    [{ outcome: 'failed', atMs: NOW, error: 'NOPERM' }, 'accepted', 'canary-failed'],
  ] as const)('a canary that is %o', (canary, writes, code) =>
    expect(seen(trio({}, { canary }))).toMatchObject({ writes, codes: [code] }),
  )

  test('the canary adds no alert to a reason that the engine gives', () => {
    expect(seen(trio(full[0], { ...full[1], canary: { outcome: 'refused', atMs: NOW, error: 'OOM' } })).codes).toEqual([
      'e.full!',
    ])
  })

  test('a former primary that refuses them is no split brain', () => {
    const { text, codes } = seen([
      member('n1', 'n1', { ...full[0], fence: { kind: 'pg-timeline', value: 1n } }, full[1]),
      member('n2', 'n2'),
      member('n3', 'n2'),
    ])
    expect([text.slice(0, 30), codes]).toEqual(['Writes go on. n2 is the leader', ['standby-astray', 'e.full']])
  })

  test('some are refused: by a rule, or by some groups', () => {
    expect(seen(trio({}, { readings: [{ rule: 'e.some' }] }))).toMatchObject({
      writes: 'partial',
      text: expect.stringMatching(
        /^Some writes are rejected\. n1 is the leader .* A database is read-only\./,
      ) as string,
    })
    const queues = BROKERS.map((id) => ({
      ...broker(
        id,
        [0, 1, 2].map((at) => ({ ...queueReport(id, at), ...(at === 1 && full[0]) })),
      ),
      ...(id === 'mq2' && full[1]),
    }))
    expect(seen(queues)).toMatchObject({
      state: 'quorate',
      writes: 'partial',
      need: 'needs-you',
      text: 'Writes go on for 2 of 3 queues. 1 of 3 queues is not accepting writes (q1). mq2 is full.',
    })
  })

  test("the engine's reason for having no leader is the cause", () => {
    const voters = ['n1', 'n2', 'n3'].map((id) => ({
      ...responding(id, { leader: null }),
      readings: [{ rule: 'e.alarm', about: null } as const],
    }))
    expect(seen(voters)).toMatchObject({ writes: 'refused', codes: ['e.alarm!'], text: 'Writes have stopped. Alarm.' })
  })

  test('a full queue does not hide that another has no leader', () => {
    const queues = BROKERS.map((id) => ({
      ...broker(id, [{ ...queueReport(id, 0), ...full[0] }, queueReport(id, 1, { leaderId: null })]),
      ...(id === 'mq1' && full[1]),
    }))
    expect(seen(queues).codes).toEqual(['no-leader!', 'e.full!'])
  })

  test('a cluster that is read-only by design is well', () => {
    expect(seen(trio({ writesRefused: 'e.mirror' }, { readings: [{ rule: 'e.mirror' }] }))).toMatchObject({
      writes: 'refused',
      isReadOnly: true,
      need: 'well',
      codes: [],
      text: 'Read-only by design. n1 is the leader (timeline 2). 2 standbys are following; can lose 2. It is a mirror.',
    })
  })

  test('a single look counts what it has measured', () => {
    const lagging = trio({}, { readings: [{ rule: 'e.lag', value: 9 }] })
    expect([seen(lagging).need, seen(lagging, { isSingleLook: true }).need]).toEqual(['well', 'watch'])
  })
})

describe('the margin', () => {
  const barred = (reason: Ineligibility['reason'], ...ids: string[]) =>
    trio({ ineligible: ids.map((memberId) => ({ memberId, reason, setting: 'x' })) })

  test('leaves out a member that is not meant to take over, and stays well', () => {
    expect(seen(barred('priority', 'n3'))).toMatchObject({
      state: 'quorate',
      need: 'well',
      codes: [],
      canLose: 1,
      text: 'Writes go on. n1 is the leader (timeline 2). 2 standbys are following; can lose 1. n3 cannot take over: excluded by priority (x).',
    })
  })

  test('is unknown if the only standbys cannot be asked', () => {
    expect([seen([member('n1', 'n1', { peers: [peer('x', 0)] })]).canLose, seen([member('n1', 'n1')]).canLose]).toEqual(
      [null, 0],
    )
  })

  test('is at risk if a fault bars the members', () => {
    expect(seen(barred('lag', 'n2', 'n3'))).toMatchObject({
      state: 'at-risk',
      need: 'needs-you',
      codes: ['cannot-take-over', 'cannot-take-over'],
      canLose: 0,
      text: 'Writes go on. n1 is the leader (timeline 2). 2 standbys are following, but no member can take over. n2 and n3 cannot take over: too far behind (x).',
    })
  })

  test.each([
    [
      { writes: 'accepted', canLose: 0 },
      false,
      0,
      'This cluster depends on dcs. Losing one member of dcs would stop writes.',
    ],
    [{ writes: 'accepted', canLose: 1 }, false, 1, 'Can lose 1, limited by dcs'],
    [{ writes: 'accepted', canLose: 0 }, true, 1, 'failsafe mode will keep the primary'],
    [{ writes: 'accepted', canLose: 2 }, false, 2, 'can lose 2. The cluster depends on dcs.'],
    [{ writes: 'unknown', canLose: null }, false, null, 'Fault tolerance is unknown'],
    [{ writes: 'refused', canLose: -1 }, true, 0, 'dcs, which this cluster depends on, is not accepting writes.'],
  ] as const)('with a dependency that is %o, failsafe %s', (status, hasFailsafe, canLose, text) => {
    const dependency: DependencyStatus = { clusterId: 'c2', name: 'dcs', ...status }
    expect(seen(trio(hasFailsafe ? { hasFailsafe } : {}).map((each) => ({ ...each, dependency })))).toMatchObject({
      canLose,
      text: expect.stringContaining(text) as string,
    })
  })
})

test('a cluster needs attention if the one that limits its margin is worse than built, or unseen', () => {
  const needWith = (more: Partial<DependencyStatus>) =>
    seen(
      trio().map((each) => ({
        ...each,
        dependency: { clusterId: 'c2', name: 'dcs', writes: 'accepted', canLose: 0, ...more },
      })),
    ).need
  expect(
    [{}, { isAtRisk: true } as const, { isAtRisk: true, canLose: 1 } as const, { canLose: null }].map(needWith),
  ).toEqual(['well', 'needs-you', 'watch', 'watch'])
})

describe('blindness is no outage', () => {
  test.each([
    [{ reachability: 'auth-failed', lacksSecret: true }, 'enter it again'],
    [{ reachability: 'tunnel-down', unreachedHost: 'jump1' }, 'Quorate cannot reach jump1'],
    [{ reachability: 'timeout' }, 'Quorate cannot reach n1, n2 and n3.'],
    [{ reachability: 'unknown', isUnjoined: true }, 'have not joined a cluster'],
    [{ reachability: 'refused', isUnidentified: true }, 'may be down, out of reach, or not formed yet'],
  ] as const)('a whole cluster that is %o is one critical alert', (why, text) => {
    expect(seen(['n1', 'n2', 'n3'].map((id) => away(id, why.reachability, why)))).toMatchObject({
      state: 'unknown',
      writes: 'unknown',
      codes: ['not-observed!'],
      text: expect.stringContaining(text) as string,
    })
  })

  test('members that are named after their hosts are listed once', () => {
    const { text } = seen(['n1', 'n2', 'n3'].map((id) => away(id, 'tunnel-down', { unreachedHost: id })))
    expect(text).toContain('Quorate cannot reach n1, n2 and n3.')
    expect(text).not.toContain('cannot observe')
  })

  test('known members that refuse connections are an outage', () => {
    expect(seen(['n1', 'n2'].map((id) => away(id, 'refused')))).toMatchObject({ state: 'no-quorum', writes: 'refused' })
  })

  test('a majority that has died behind a port proxy is an outage once the last voter has no leader', () => {
    const stateWith = (follows: string | null, own = {}) =>
      seen([away('n1', 'unknown', own), away('n2', 'unknown', own), responding('n3', { leader: follows })]).state
    expect([stateWith(null), stateWith('n1'), stateWith(null, { isOwnLimit: true })]).toEqual([
      'no-quorum',
      'unknown',
      'unknown',
    ])
  })

  test.each([
    ['no standby follows it', null, 'refused'],
    ['only a cascading standby still has its source', 'n2', 'refused'],
    ['a standby still follows it', 'n1', 'unknown'],
  ])('a primary fails its polls behind a port proxy, and %s', (_, source, writes) => {
    expect(seen([away('n1', 'unknown'), member('n2', null), member('n3', source)])).toMatchObject({
      writes,
      codes: writes === 'refused' ? ['node-failed', 'no-leader!'] : ['not-observed'],
    })
  })

  test('a silent primary is down only once the others miss it too', () => {
    expect(seen([away('n1', 'timeout'), member('n2', 'n1'), member('n3', 'n1')])).toMatchObject({
      writes: 'unknown',
      codes: ['not-observed'],
    })
    expect(
      seen([
        away('n1', 'timeout'),
        member('n2', 'n1', {}, { peerStatus: { n1: 'down' } }),
        member('n3', 'n1', {}, { peerStatus: { n1: 'up' } }),
      ]),
    ).toMatchObject({ writes: 'refused', codes: ['node-failed', 'no-leader!'] })
  })

  test('a standby that its primary still hears leaves the margin unknown, not 0', () => {
    expect(seen([member('n1', 'n1', {}, { peerStatus: { n2: 'up' } }), away('n2', 'timeout')])).toMatchObject({
      writes: 'accepted',
      need: 'watch',
      canLose: null,
      codes: ['not-observed'],
      text: 'Writes go on. n1 is the leader (timeline 2). Quorate cannot reach n2. Fault tolerance is unknown.',
    })
  })

  test('a follower that still has a leader speaks for the voters that the console misses', () => {
    expect(seen([responding('n1'), away('n2', 'timeout'), away('n3', 'timeout')]).writes).toBe('unknown')
    expect(seen([responding('n1', { leader: null }), away('n2', 'timeout'), away('n3', 'timeout')]).writes).toBe(
      'refused',
    )
  })

  test('behind a lost tunnel, the links of the others tell whether a member is down', () => {
    const codesWith = (isUp: boolean) =>
      seen([leader('n2', { links: [link('n3', isUp)] }), responding('n1'), unreachable('n3', 'tunnel-down')]).codes
    expect([codesWith(true), codesWith(false)]).toEqual([['not-observed'], ['node-failed']])
  })
})

describe('intended layouts', () => {
  const following = (id: string, ...sources: string[]) =>
    member(id, id, { sources, fence: { kind: 'writer', value: 1n } })

  test('primaries that follow each other lag in both directions, and are split once one direction stops', () => {
    const both = seen([following('n1', 'n2'), following('n2', 'n1')])
    expect(both).toMatchObject({
      state: 'quorate',
      codes: [],
      text: 'Writes go on. n1 and n2 accept writes and replicate from each other. Can lose 1.',
    })
    expect(both.lag.map(({ by, nodeId }) => `${by}>${nodeId}`)).toEqual(['n1>n2', 'n2>n1'])
    expect(seen([following('n1', 'n3'), following('n2', 'n1'), following('n3', 'n2')]).codes).toEqual([])
    expect(seen([following('n1', 'n2'), following('n2')]).codes).toEqual(['two-primaries!'])
  })

  test('two sources of one replica are no split brain, and neither can take over from the other', () => {
    expect(seen([following('n1'), following('n2'), member('n3', 'n1', { sources: ['n1', 'n2'] })])).toMatchObject({
      state: 'quorate',
      codes: [],
      canLose: 1,
    })
  })

  test('archivers, subscribers and archive-fed standbys are named', () => {
    const peers = [
      { ...peer('a', 0), name: 'barman', isArchiver: true },
      { ...peer('b', 0), name: 'reports', isSubscriber: true },
    ] as const
    expect(seen([member('n1', 'n1', { peers }), member('n2', null, { isFedFromArchive: true })])).toMatchObject({
      state: 'quorate',
      text: 'Writes go on. n1 is the leader (timeline 2). 1 standby is following; can lose 1. n2 replicates from the log archive. barman archives the log. reports is a logical subscriber.',
    })
  })
})

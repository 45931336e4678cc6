/** What members say during a disturbance, and the incidents that the console makes of it. */
import { describe, expect, test, vi } from 'vitest'
import { CONSOLE_MESSAGES } from '#contract/console-messages'
import type { ActiveFault } from '#contract/managed'
import { NO_SPACE, type NodeObservation, type Reachability } from '#core/observation'
import { renderMessage } from '#core/observe'
import { responding, expectedMembers, link, NOW, unreachable } from '#core/observe/cluster.fixture'
import { Watching } from './watching'
import { badgeOf } from '#console/alerting/badge'

const POLL_MS = 500
const RUNNING = { phase: 'running', nodes: [], faults: [], operation: null, options: {} } as const

class Cluster extends Watching {
  leader: string | null = 'n2'
  term = 2
  down: Record<string, Exclude<Reachability, 'ok'>> = {}
  /** Pairs of members, the lower one first. */
  cut: string[] = []
  says: Record<string, Partial<NodeObservation>> = {}
  private readonly voters: string[]

  constructor(size = 3) {
    const voters = Array.from({ length: size }, (_, i) => `n${i + 1}`)
    super(
      'c1',
      expectedMembers(voters).map((each, i) => ({ ...each, domain: `zone ${'abbcd'[i] ?? ''}` })),
      NOW,
    )
    this.voters = voters
    this.pass(2)
  }

  /** From now on things are as `change` says. */
  pass(
    seconds: number,
    change: Partial<Pick<Cluster, 'leader' | 'term' | 'down' | 'cut' | 'says' | 'lab'>> = {},
  ): this {
    const { voters, leader, term, down, cut, says } = Object.assign<Cluster, object>(this, change)
    for (let ms = 0; ms < seconds * 1000; ms += POLL_MS) {
      for (const id of voters) {
        const links = voters
          .filter((peer) => peer !== id)
          .map((peer) => link(peer, !(peer in down) && !cut.includes([id, peer].sort().join(' '))))
        const said =
          id in down
            ? unreachable(id, down[id], Date.now())
            : responding(id, {
                voters,
                leader,
                term,
                links,
                role: id === leader ? 'leader' : 'follower',
                atMs: Date.now(),
              })
        this.live.observe({ ...said, ...says[id] })
      }
      vi.advanceTimersByTime(POLL_MS)
    }
    return this
  }

  cards(): string[] {
    return this.incidents().map(
      ({ what, untilMs }) =>
        `${untilMs === null ? 'open' : 'over'}: ${what.map((each) => renderMessage(each, CONSOLE_MESSAGES)).join(' ')}`,
    )
  }
}

const inLab = (...faults: ActiveFault['fault'][]) => ({
  ...RUNNING,
  faults: faults.map((fault, i) => ({ id: `fault-${Date.now()}-${i}`, fault, sinceMs: Date.now() })),
})
const WELL = { down: {}, cut: [], says: {} }

describe('one disturbance is one incident, within five seconds and with its cause first', () => {
  test.each<[string, (cluster: Cluster) => unknown, string]>([
    [
      'refused',
      (each) => each.pass(0.5, { down: { n2: 'refused' } }).pass(4.5, { leader: 'n1', term: 3 }),
      'n2 went down. n1 took over after 500 ms in term 3.',
    ],
    [
      'refused',
      (each) => each.pass(5, { down: { n2: 'refused' }, leader: 'n1', term: 3 }),
      'n2 went down. n1 took over after 5 ms in term 3.',
    ],
    [
      'silent',
      (each) =>
        each
          .pass(1, { leader: 'n1', term: 3 })
          .pass(0.5, { cut: ['n1 n2'] })
          .pass(3.5, { down: { n2: 'timeout' } }),
      'n2 became unreachable. n1 took over in term 3.',
    ],
    [
      'partition',
      (each) => each.pass(2, { leader: 'n1', term: 3 }).pass(3, { cut: ['n1 n2', 'n2 n3'] }),
      'n1 took over in term 3.',
    ],
    [
      'stepped-down',
      (each) => each.pass(0.5, { leader: null }).pass(4.5, { leader: 'n3', term: 3 }),
      'n2 stepped down as leader. n3 took over after 500 ms in term 3.',
    ],
    [
      'refused',
      (each) =>
        each.pass(1, { down: { n1: 'refused' } }).pass(4, { down: { n1: 'refused', n2: 'refused', n3: 'refused' } }),
      'n1, n2 and n3 went down. There is no leader.',
    ],
    [
      'slow-disk',
      (each) => each.pass(5, { says: { n1: { vitals: { 'flush-sustained-ms': 400 }, rttMs: 300 } } }),
      '400 ms',
    ],
    [
      'disk-full',
      (each) => each.pass(5, { down: { n3: 'ended' }, says: { n3: { alarms: [{ code: NO_SPACE, text: '' }] } } }),
      'The disk on n3 is full.',
    ],
    [
      'certificate-expiry',
      (each) =>
        each.pass(5, {
          says: {
            n1: { vitals: { 'certificate-ends-at': NOW + 1e8 } },
            n2: { vitals: { 'certificate-ends-at': NOW + 1e8 } },
          },
        }),
      'The certificate for n1',
    ],
    [
      'clock-offset',
      (each) => each.pass(5, { says: { n3: { vitals: { 'clock-offset-ms': 3_600_000 } } } }),
      'The clock on n3',
    ],
  ])('%s', (cause, disturb, words) => {
    const cluster = new Cluster()
    disturb(cluster)
    expect(cluster.incidents()).toMatchObject([{ cause }])
    expect(cluster.cards()[0]).toContain(words)
    expect(cluster.pass(15).pass(70, WELL).incidents()).toMatchObject([
      { cause, untilMs: expect.any(Number) as number },
    ])
  })

  test.each([
    [1, 1],
    [4, 15],
  ])('a link that is down for %d s and up for %d s, again and again', (downSeconds, upSeconds) => {
    const cluster = new Cluster()
    for (let i = 0; i < 4; i++) cluster.pass(downSeconds, { cut: ['n1 n3'] }).pass(upSeconds, WELL)
    // The link counts as unstable until it has been up for 90 s.
    expect(cluster.pass(40).cards()).toEqual([expect.stringMatching(/^open: /)])
    expect(cluster.pass(90).cards()).toEqual([expect.stringMatching(/^over: .*n1.*flapped 4 times\.$/)])
  })

  test('members that fall silent together are named by what they share', () => {
    expect(
      new Cluster(5).pass(5, { down: { n2: 'timeout', n3: 'timeout' }, leader: 'n1', term: 3 }).cards()[0],
    ).toContain('All members of zone b became unreachable: n2 and n3.')
  })
})

test('a fault of the Lab is named, with what it cost; it notifies when it needs you and when it is over', () => {
  const cluster = new Cluster()
  cluster.pass(0.5, { lab: inLab({ kind: 'killed', nodeId: 'n2' }), down: { n2: 'ended' } })
  cluster.evaluator.incidents.recordLoadSample('c1', {
    atMs: Date.now(),
    intervalMs: 1_000,
    completed: 9,
    reads: 5,
    writes: 4,
    errors: 0,
    unknownOutcomes: 0,
    outvoted: 0,
    waited: 9,
    writesWaited: 4,
    writesFailed: 0,
    p50Ms: 1,
    p90Ms: 1,
    p99Ms: 1,
    maxMs: 1,
  })
  cluster.pass(9.5, { leader: 'n1', term: 3 }).pass(10, { ...WELL, lab: RUNNING })
  expect(cluster.cards()).toEqual([
    'over: n2 was killed in the Lab. n1 took over after 540 ms in term 3. 4 writes were delayed, and none failed.',
  ])
  const [incident] = cluster.incidents()
  expect(incident).toMatchObject({
    need: 'needs-you',
    cost: { leaderlessMs: 540 },
    counts: { fault: 1, election: 1, alert: 1 },
  })
  expect(cluster.notified.map(({ incidentId, body }) => [incidentId, body])).toEqual([
    [incident?.id, expect.stringMatching(/^n2 down\. n2 was killed in the Lab\. Writes go on\. Clear the fault/)],
    [incident?.id, expect.stringMatching(/^Resolved after 10 s/)],
  ])
})

test('a second failure joins the open incident, which notifies once no margin is left', () => {
  const cluster = new Cluster(5).pass(10, { down: { n1: 'refused' } })
  expect(cluster.notified).toEqual([])
  cluster.pass(10, { down: { n1: 'refused', n4: 'timeout' } }).pass(10, { down: { n4: 'timeout' } })
  expect(cluster.cards()).toEqual(['open: n1 and n4 stopped responding.'])
  expect(cluster.notified).toHaveLength(1)
  expect(cluster.pass(10, { leader: 'n3', term: 3 }).cards()).toEqual([expect.stringContaining('n3 took over')])
})

test.each<[string, Parameters<Cluster['pass']>[1]]>([
  ['n1 and n3 stopped responding.', { down: { n1: 'refused', n3: 'timeout' } }],
  ['n1 and n2 went down.', { down: { n1: 'refused', n2: 'refused' }, leader: null }],
  ['n1 went down.', { leader: null }],
  ['n1 went down.', { cut: ['n2 n3'], leader: null }],
])('the second failure stops writes, and wakes somebody again: %s %j', (cause, second) => {
  const cluster = new Cluster().pass(20, { down: { n1: 'refused' } }).pass(15, second)
  expect(cluster.cards()).toEqual([`open: ${cause} There is no leader.`])
  expect(cluster.notified.map(({ body }) => /Writes (go on|have stopped)/.exec(body)?.[1])).toEqual([
    'go on',
    'have stopped',
  ])
  cluster.pass(1, { down: { n1: 'refused' }, cut: [], leader: null }).pass(10, { leader: 'n3', term: 3 })
  expect(cluster.cards()).toEqual([`open: ${cause} Writes stopped. n3 took over after 16 s in term 3.`])
})

test('another fault after the end is another incident; a cut link that becomes a partition is not', () => {
  const cluster = new Cluster()
    .pass(5, { down: { n1: 'refused' } })
    .pass(10, WELL)
    .pass(5, { down: { n1: 'timeout' } })
    .pass(10, WELL)
    .pass(20, { down: {}, cut: ['n1 n3'] })
    .pass(15, { cut: ['n1 n2', 'n1 n3'] })
  expect(cluster.cards()).toEqual([
    'over: n1 went down.',
    'over: n1 became unreachable.',
    'open: n1 is isolated from n2 and n3.',
  ])
})

test('a member that crashes again and again stays on one card', () => {
  const cluster = new Cluster()
  for (let i = 0; i < 6; i++) cluster.pass(5, { down: { n1: 'refused' } }).pass(5, WELL)
  expect(cluster.cards()).toEqual(['open: n1 went down. The failure occurred 6 times.'])
})

test('an outage goes on over a restart of the console', () => {
  const cluster = new Cluster().pass(10, { down: { n1: 'refused', n2: 'timeout' }, leader: null })
  cluster.restart(2_000)
  expect(cluster.pass(10).cards()).toEqual([
    expect.stringContaining('n1 and n2 stopped responding. There is no leader.'),
  ])
  expect(cluster.pass(10, { ...WELL, leader: 'n3', term: 5 }).incidents()).toMatchObject([
    { cost: { leaderlessMs: 19_500 } },
  ])
})

test('what the user stops, starts or hands over is no incident, and hides no failure', () => {
  const cluster = new Cluster(5).pass(1, { lab: RUNNING, leader: 'n1', term: 3 })
  cluster.recorder.event({
    atMs: Date.now(),
    clusterId: 'c1',
    nodeId: null,
    kind: 'operation-members-changed',
    severity: 'info',
    sentence: { key: '', parameters: {} },
  })
  cluster
    .pass(10)
    .pass(1, { lab: inLab({ kind: 'stopped', nodeId: 'n1' }), down: { n1: 'stopped' } })
    .pass(30, { leader: 'n3', term: 4 })
  expect(cluster.cards()).toEqual([])
  cluster.pass(5, { down: { n1: 'stopped', n5: 'timeout' } }).pass(5, { lab: { ...RUNNING, phase: 'stopped' } })
  cluster
    .pass(4, { ...WELL, lab: { ...RUNNING, phase: 'starting' }, leader: null })
    .pass(10, { lab: RUNNING, leader: 'n2', term: 5 })
  expect(cluster.cards()).toEqual(['over: n5 became unreachable. Then the cluster was stopped.'])
})

test('leadership that is handed over again and again is no frequent change, whether it is seen before or after the command ends', () => {
  const cluster = new Cluster()
  for (let term = 3; term < 17; term += 1) {
    const next = { leader: `n${1 + (term % 3)}`, term }
    cluster.pass(1, term % 2 === 0 ? next : {})
    cluster.recorder.event({
      atMs: Date.now(),
      clusterId: 'c1',
      nodeId: null,
      kind: 'operation-members-changed',
      severity: 'info',
      sentence: { key: '', parameters: {} },
    })
    cluster.pass(5, next)
  }
  expect(cluster.evaluator.health.open()).toEqual([])
})

test('the badge counts clusters that need you, not their alerts', () => {
  const cluster = new Cluster(5)
  const count = ({ evaluator, live }: Cluster): number =>
    badgeOf(evaluator.health.open(), [{ id: 'c1', name: 'c1', status: live.lastPublished('c1') }]).firing
  expect(count(cluster.pass(10, { down: { n1: 'refused' } }))).toBe(0)
  expect(count(cluster.pass(10, { down: { n1: 'refused', n4: 'refused' } }))).toBe(1)
})

test('a cluster that falls silent as a whole needs you', () => {
  expect(new Cluster().pass(10, { down: { n1: 'timeout', n2: 'timeout', n3: 'timeout' } }).notified).toMatchObject([
    { body: expect.stringMatching(/^n1, n2 and n3 not responding\./) as string },
  ])
})

test('a member that starts slowly raises no alert, until its start meets trouble', () => {
  const n1 = {
    nodeId: 'n1',
    member: 'voter',
    state: 'starting',
    pid: 1,
    address: '',
    port: 1,
    directory: '',
    restarts: 0,
    runsWith: null,
  } as const
  const cluster = new Cluster().pass(10, { down: { n1: 'unknown' }, lab: { ...RUNNING, nodes: [n1] } })
  expect([cluster.evaluator.health.open().map(({ phase }) => phase), cluster.cards()]).toEqual([['pending'], []])
  expect(
    cluster.pass(5, { lab: { ...RUNNING, nodes: [{ ...n1, reason: 'It is started again in 2 s.' }] } }).cards(),
  ).toHaveLength(1)
})

test('one late answer, or a link that is down once for a second, is none', () => {
  expect(
    new Cluster()
      .pass(1, { down: { n1: 'timeout' } })
      .pass(5, WELL)
      .pass(1, { cut: ['n1 n3'] })
      .pass(5, WELL)
      .cards(),
  ).toEqual([])
})

test('a console that restarts goes on with the incident, says what it missed, and does not ring again', () => {
  const cluster = new Cluster().pass(10, { down: { n1: 'refused' } })
  cluster.restart(60_000)
  expect(cluster.pass(10).cards()).toEqual(['open: n1 went down. This console was offline or paused for 60 s.'])
  cluster.restart(1_000)
  cluster.pass(10, WELL).restart(1_000)
  expect(cluster.cards()).toEqual([expect.stringMatching(/^over: n1 went down/)])
  expect(cluster.notified.map(({ critical }) => critical)).toEqual([true, false])
})

test('a silenced incident rings once its silence is over', () => {
  const cluster = new Cluster()
  expect(
    cluster.evaluator.health.handlers['silences.add']({
      clusterId: 'c1',
      members: ['n1'],
      rule: null,
      fromMs: null,
      untilMs: Date.now() + 60_000,
      reason: 'work',
    }),
  ).toMatchObject({ ok: true })
  expect(cluster.pass(10, { down: { n1: 'refused' } }).incidents()).toMatchObject([{ isSilenced: true }])
  expect(cluster.notified).toEqual([])
  expect(cluster.pass(55).notified).toHaveLength(1)
})

test('a managed leader that the user has stopped pages nobody, until the quorum is lost', () => {
  const says = { n2: { plannedStop: { by: 'kim', sinceMs: NOW } } }
  const cluster = new Cluster()
  cluster.pass(1, { lab: inLab({ kind: 'stopped', nodeId: 'n2' }), down: { n2: 'stopped' }, says })
  cluster.pass(40, { leader: 'n1', term: 3 })
  expect([cluster.evaluator.health.open(), cluster.cards()]).toEqual([[], []])
  expect(cluster.pass(15, { down: { n2: 'stopped', n3: 'ended' }, leader: null }).incidents()).toMatchObject([
    { judgement: { severity: 'critical' } },
  ])
})

test('a partition whose first sign passes is one occurrence', () => {
  const cluster = new Cluster()
    .pass(1, { cut: ['n1 n2'] })
    .pass(1, WELL)
    .pass(10, { cut: ['n1 n2', 'n1 n3'] })
  expect(cluster.incidents()).toMatchObject([{ judgement: { occurrences: 1 } }])
})

test('a restart of the console keeps the downtime that was proven before it', () => {
  const cluster = new Cluster().pass(30, { down: { n1: 'refused', n2: 'refused' }, leader: null })
  cluster.restart(20_000)
  cluster.pass(10).restart(20_000)
  const [incident] = cluster
    .pass(10)
    .pass(20, { ...WELL, leader: 'n1', term: 3 })
    .incidents()
  expect(incident?.judgement.writes.downtime?.atLeastMs).toSatisfy((ms: number) => ms > 40_000 && ms <= 50_000)
  expect(incident?.judgement.writes.downtime?.atMostMs).toSatisfy((ms: number) => ms >= 90_000 && ms < 95_000)
})

test('a member that failed once, and then with all others, has no count', () => {
  const cluster = new Cluster().pass(10, { down: { n1: 'refused' } }).pass(20, WELL)
  cluster.pass(1, { down: { n1: 'refused' } }).pass(5, { down: { n1: 'refused', n2: 'refused', n3: 'refused' } })
  expect(cluster.pass(20, WELL).incidents()).toMatchObject([{ judgement: { occurrences: 1 } }])
})

test('a leader that the Lab has partitioned is listed as cut off', () => {
  const cluster = new Cluster()
  const lab = inLab({ kind: 'partition', groups: [['n1', 'n3'], ['n2']] })
  const [incident] = cluster.pass(5, { lab, cut: ['n1 n2', 'n2 n3'], leader: 'n1', term: 3 }).incidents()
  expect(incident?.judgement).toMatchObject({
    toRepair: [{ name: 'n2', state: 'cut-off' }],
    nextStep: { code: 'clear-fault' },
  })
})

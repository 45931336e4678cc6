/**
 * Incidents of a primary with standbys: what stays recorded, blindness, refused and lost writes, switchovers, and a
 * store that fails.
 */
import { describe, expect, test, vi } from 'vitest'
import type { Incident } from '#contract/incidents'
import { ok } from '#core/base'
import { formatInEnglish } from '#console/engines/messages'
import { bytes, everyone, REFUSING, Standbys } from './standbys'

const WELL = { down: {}, says: {}, groups: {} }
const NONE_MISSING = 'No write is known to be missing: n3 has everything that n1 had 500 ms before the failure.'
const FAILOVER = `n1 went down. Writes stopped. n3 took over after 11 s in timeline 2. ${NONE_MISSING}`
const failOver = (cluster: Standbys, forkedAt = bytes(1_000)): Standbys =>
  cluster
    .pass(11, { down: { n1: 'refused' }, primary: null })
    .pass(5, { primary: 'n3', timeline: 2n, groups: { n3: { forkedAt } } })
const firing = ({ evaluator }: Standbys): string[] => {
  const listed = evaluator.health.handlers['health.list']({ clusterId: null, resolvedSinceMs: 0, limit: 100 })
  return listed.value.flatMap(({ code, firedAtMs }) => (firedAtMs === null ? [] : [code])).sort()
}
function events({ recorder }: Standbys): string[] {
  const filter = {
    clusterId: null,
    nodeIds: [],
    kinds: ['switchover'],
    severities: [],
    text: '',
    fromMs: null,
    toMs: null,
  }
  const listed = recorder.handlers['history.events']({ filter, beforeId: null, limit: 10 }, undefined as never)
  return 'value' in listed ? listed.value.events.map(({ sentence }) => formatInEnglish(sentence)).reverse() : []
}

describe('what was recorded stays', () => {
  test('a trailing warning opens no incident, and later failures are incidents of their own', () => {
    const cluster = failOver(new Standbys())
      .pass(10, { says: everyone({ rttMs: 900 }) })
      .pass(60, { down: {} })
    expect(cluster.cards()).toEqual([`open: ${FAILOVER}`])
    cluster.pass(2, { primary: null }).pass(30, { primary: 'n2', timeline: 3n })
    expect(cluster.cards()).toEqual([
      `open: ${FAILOVER}`,
      expect.stringMatching(/^over: n3 is no longer the primary\..* n2 took over after 2 s/),
    ])
  })

  test('an outage ends when a cluster is read-only by design again', () => {
    const rule = 'patroni.standby-cluster'
    const cluster = new Standbys('patroni')
      .pass(5, { groups: { n1: { writesRefused: rule } }, says: { n1: { readings: [{ rule, about: null }] } } })
      .pass(20, { down: { n1: 'refused' }, primary: null })
      .pass(60, { down: {}, primary: 'n1' })
    expect(cluster.incidents()).toMatchObject([{ judgement: { writes: { state: 'resumed' } } }])
  })

  test('a second outage of one cause is added to the first', () => {
    const waiting = { n3: { waitsFor: { count: 2, among: ['n2'] } } }
    expect(failOver(new Standbys()).pass(60).pass(4, { groups: waiting }).pass(5, { groups: {} }).cards()).toEqual([
      expect.stringContaining('n3 took over after 11 s in timeline 2. Writes resumed after 4 s.'),
    ])
  })
})

describe('blindness', () => {
  const lost = { down: everyone('tunnel-down' as const), says: everyone({ unreachedHost: 'bastion' }) }

  test('is neither judged nor saved while only time passes, and a restart loses none of its duration', () => {
    const cluster = new Standbys().pass(12, lost)
    const save = vi.spyOn(cluster.recorder.history.incidents, 'save')
    const [card] = cluster.incidents()
    expect(cluster.pass(3).incidents()[0]).toBe(card)
    cluster.pass(28)
    save.mockClear()
    cluster.pass(12).restart(1_000)
    expect(save).not.toHaveBeenCalled()
    expect(cluster.incidents()[0]?.what).toContainEqual({ key: 'incident.not-observed', parameters: { forMs: 50_000 } })
  })

  test('is one incident that names its cause, and no outage', () => {
    const cluster = new Standbys().pass(60, lost)
    expect(cluster.cards()).toEqual([
      expect.stringMatching(/^open: Quorate cannot reach bastion.* not observed for 50 s\.$/),
    ])
    expect(cluster.pass(20, WELL).cards()).toEqual([
      expect.stringMatching(/^over: Quorate cannot reach bastion[^.]*\. The cluster was not observed for 60 s\.$/),
    ])
    expect(cluster.incidents()).toMatchObject([{ cause: 'not-observed', cost: { leaderlessMs: 0 } }])
    expect([firing(cluster), cluster.notified.length]).toEqual([['not-observed'], 2])
  })

  test('that looks like an outage for a moment is none', () => {
    expect(
      new Standbys()
        .pass(1, { down: { n1: 'timeout' }, primary: null })
        .pass(60, lost)
        .pass(20, { ...WELL, primary: 'n1' })
        .incidents(),
    ).toMatchObject([{ cause: 'not-observed', what: { length: 2 }, cost: { leaderlessMs: 0 } }])
  })

  test('adds nothing to the time of a real outage, and does not end it', () => {
    const cluster = new Standbys()
      .pass(5, { down: { n1: 'refused' }, primary: null })
      .pass(60, lost)
      .pass(5, { down: { n1: 'refused' }, says: {} })
    cluster.pass(10, { primary: 'n3', timeline: 2n })
    expect(cluster.incidents()).toMatchObject([
      { cause: 'refused', untilMs: null, cost: { leaderlessMs: 10_000 } },
      { cause: 'not-observed', cost: { leaderlessMs: 0 } },
    ])
    expect(cluster.cards()[0]).toContain('Writes stopped. n3 took over in timeline 2.')
  })

  test('that comes in short spells, as behind a jittery jump host, only delays a warning', () => {
    const cluster = new Standbys('zookeeper').pass(1, {
      says: { n2: { readings: [{ rule: 'zookeeper.backlog', value: 99 }] } },
    })
    for (let spell = 0; spell < 10; spell += 1) {
      cluster.isImpaired = true
      cluster.pass(1).isImpaired = false
      cluster.pass(9)
    }
    expect(firing(cluster)).toEqual(['zookeeper.backlog'])
  })

  test('drops an alert that only waited, once the others report the member up', () => {
    const { evaluator } = new Standbys()
      .pass(1, { down: { n2: 'timeout' } })
      .pass(30, { says: { n1: { peerStatus: { n2: 'up' } } } })
    expect(evaluator.health.open().map(({ code }) => code)).toEqual(['not-observed'])
  })

  test.each([
    ['no-leader', {}],
    ['mysql.needs-bootstrap', { n1: { readings: [{ rule: 'mysql.needs-bootstrap', about: null, detail: 'n1' }] } }],
  ] as const)('members that first respond with %s continue their incident', (cause, says) => {
    const cluster = new Standbys('mysql').pass(30, {
      down: everyone('refused' as const),
      says: everyone({ isUnidentified: true } as const),
    })
    expect(cluster.incidents()).toMatchObject([{ cause: 'not-observed' }])
    cluster.pass(20, { down: {}, says, primary: null })
    expect(firing(cluster)).toContain(cause)
    expect(cluster.incidents()).toMatchObject([
      { untilMs: null, judgement: { severity: 'critical', writes: { state: 'stopped' } } },
    ])
  })

  test('a member that is found dead afterwards is another incident', () => {
    expect(
      new Standbys()
        .pass(30, lost)
        .pass(20, { down: { n1: 'refused' }, says: {}, primary: null })
        .incidents(),
    ).toMatchObject([
      { cause: 'not-observed', cost: { leaderlessMs: 0, leaderlessSinceMs: null } },
      { cause: 'refused' },
    ])
  })
})

test.each([
  ['opensearch', 'opensearch.watermark', 'opensearch.flood-stage'],
  ['kafka', 'kafka.disk-full', 'kafka.log-dir-failed'],
  ['rabbitmq', 'rabbitmq.disk', 'rabbitmq.disk-alarm'],
] as const)('filling disks of %s are one incident, which names the worst stage', (engine, warning, failure) => {
  const filling = { readings: [{ rule: warning, value: 0.9 }] }
  const cluster = new Standbys(engine).pass(65, { says: { n2: filling } }).pass(65, { says: everyone(filling) })
  expect(cluster.incidents()).toMatchObject([{ cause: warning }])
  const notified = cluster.notified.length
  cluster.pass(10, { says: everyone({ readings: [...filling.readings, { rule: failure }] }) })
  expect(cluster.incidents()).toMatchObject([{ cause: failure, need: 'needs-you' }])
  expect(cluster.notified.length).toBeGreaterThan(notified)
})

test.each([6, 30])('members that time out %i s apart are one incident', (seconds) => {
  const cluster = new Standbys().pass(seconds, { down: { n2: 'timeout' } })
  expect(cluster.pass(20, { down: { n2: 'timeout', n3: 'timeout' } }).cards()).toHaveLength(1)
})

describe('refused writes', () => {
  const refusing = { n1: { readings: [{ rule: REFUSING.code }] } }

  test('are an outage whose cause is the rule, and notify at once', () => {
    const cluster = new Standbys().pass(3, { says: refusing })
    expect([cluster.cards(), cluster.notified.length]).toEqual([
      [expect.stringMatching(/^open: .* Writes do not succeed\.$/)],
      1,
    ])
    expect(cluster.pass(17).pass(20, WELL).cards()).toEqual([
      expect.stringMatching(/^over: .* Writes did not succeed for 20 s\.$/),
    ])
    expect(cluster.incidents()).toMatchObject([
      { cause: REFUSING.code, need: 'needs-you', cost: { leaderlessMs: 20_000, hasNoElections: true } },
    ])
  })

  test('that the canary meets first are the same incident', () => {
    const canary = { outcome: 'refused', atMs: Date.now(), error: 'OOM' } as const
    const cluster = new Standbys()
      .pass(2, { says: { n1: { canary } } })
      .pass(8, { says: { n1: { canary, ...refusing.n1 } } })
      .pass(20, WELL)
    expect(cluster.incidents()).toMatchObject([{ cause: REFUSING.code, cost: { leaderlessMs: 10_000 } }])
    expect(cluster.notified.map(({ critical }) => critical)).toEqual([true, false])
  })

  test('are part of a failure that still lasts', () => {
    expect(
      new Standbys()
        .pass(60, { down: { n2: 'refused' } })
        .pass(5, { says: refusing })
        .incidents(),
    ).toMatchObject([{ cause: 'refused', need: 'needs-you', cost: { leaderlessSinceMs: expect.any(Number) } }])
  })
})

describe('lost writes', () => {
  const ids = { groupId: 'main', formerPrimaryId: 'n1', newPrimaryId: 'n3' }

  test('at least what the former primary was seen to have beyond the fork point', () => {
    const cluster = failOver(new Standbys().pass(1, { written: bytes(3_048) }))
    expect(cluster.cards()[0]).toContain(
      'lost at least 2 KiB of log that n1 had written but n3 does not have, as seen 500 ms before the failure.',
    )
    expect(cluster.evaluator.health.open()).toContainEqual(
      expect.objectContaining({ advice: 'advice.save-former-primary' }),
    )
    // What it writes once it is back is no loss.
    cluster
      .pass(10, {
        down: {},
        groups: { n1: { role: 'primary', leaderId: 'n1' }, n3: { forkedAt: bytes(1_000) } },
        written: bytes(9_000),
      })
      .restart(1_000)
    expect(cluster.incidents()[0]?.lostWrites).toEqual([
      {
        ...ids,
        verdict: 'lost',
        atLeast: 2_048,
        unit: 'bytes',
        seenBeforeMs: 500,
        fork: { position: expect.any(String), formerEpoch: '1', newEpoch: '2' },
      },
    ])
  })

  test.for([
    [null, 'lost at least 2 KiB of log that n1 had written but n3 does not have, as seen on n2.'],
    ['n3', NONE_MISSING],
  ] as const)('after the last poll show on a standby, unless it has a new source: %s', ([leaderId, says]) => {
    const cluster = new Standbys().pass(5, {
      down: { n1: 'refused' },
      primary: 'n3',
      timeline: 2n,
      written: bytes(3_048),
      groups: { n2: { leaderId }, n3: { forkedAt: bytes(1_000) } },
    })
    expect(cluster.cards().join()).toContain(says)
    expect(firing(cluster).includes('data-lost')).toBe(leaderId === null)
  })

  test('cannot be known without a fork point of the same log, which may come late', () => {
    const cluster = failOver(new Standbys(), { ...bytes(0), lineage: 'other' }).pass(2)
    expect(cluster.incidents()[0]?.lostWrites).toMatchObject([{ ...ids, verdict: 'unknown', atLeast: null }])
    expect(cluster.pass(2, { groups: { n3: { forkedAt: bytes(1_000) } } }).cards()).toEqual([`open: ${FAILOVER}`])
  })

  test('what a former primary takes beside the new one is lost too', () => {
    const cluster = new Standbys().pass(70, {
      primary: 'n3',
      timeline: 2n,
      groups: {
        n1: { role: 'primary', leaderId: 'n1', fence: { kind: 'pg-timeline', value: 1n } },
        n3: { forkedAt: bytes(1_000) },
      },
    })
    expect(
      cluster
        .pass(2, { written: bytes(2_024) })
        .pass(2, { down: { n1: 'refused' } })
        .cards()
        .join(),
    ).toContain('at least 1 KiB of log that n1 had written but n3 does not have, as seen while both were primary.')
  })

  describe('of a former primary that comes back as a second one', () => {
    const SPLIT = {
      down: {},
      groups: {
        n1: { role: 'primary', leaderId: 'n1', fence: { kind: 'pg-timeline', value: 1n } },
        n3: { forkedAt: bytes(1_000) },
      },
    } as const
    const commit = (agoMs = 0) => ({ says: { n1: { progress: { committedAtMs: Date.now() - agoMs } } } })
    const LOST = 'n1 committed at least one transaction as a second primary, which n3 does not have.'

    test('are not ruled out, and the split brain repeats no verdict', () => {
      const cluster = failOver(new Standbys())
      cluster.pass(10, { ...SPLIT, ...commit() }).pass(20, WELL)
      expect(cluster.cards()).toEqual([
        `over: ${FAILOVER} n1 then ran as a second primary. Any write that it accepted meanwhile is missing on n3.`,
      ])
      expect(firing(cluster)).not.toContain('data-lost')
    })

    test.each([0, 120])('raise data-lost once it commits, %i s later', (seconds) => {
      const cluster = failOver(new Standbys()).pass(seconds).pass(2, SPLIT)
      cluster.pass(2, commit()).pass(20, WELL)
      expect(cluster.cards()[0]).toContain(LOST)
      expect(cluster.incidents()[0]?.lostWrites).toMatchObject([{ ...ids, verdict: 'lost', atLeast: 1 }])
      expect(firing(cluster).filter((code) => code === 'data-lost')).toHaveLength(1)
    })

    test('stay lost, although its heartbeats were missing too', () => {
      const cluster = new Standbys()
      failOver(cluster.pass(2, commit(60_000)).pass(1, { written: bytes(1_014) })).pass(2, SPLIT)
      expect(cluster.cards()[0]).toContain('No client writes were observed')
      expect(cluster.pass(2, commit()).pass(2, WELL).cards()[0]).toContain(LOST)
    })
  })

  test('nor if the console never saw the former primary', () => {
    const cluster = new Standbys(undefined, 0).pass(5, { down: { n1: 'refused' }, primary: null })
    expect(failOver(cluster).incidents()[0]?.lostWrites).toMatchObject([{ formerPrimaryId: null, verdict: 'unknown' }])
  })

  test('are counted although the console restarts between the failure and the promotion', () => {
    const cluster = new Standbys()
      .pass(2, { written: bytes(1_100) })
      .pass(5, { down: { n1: 'refused' }, primary: null })
    cluster.restart(1_000)
    expect(failOver(cluster).incidents()[0]?.lostWrites).toMatchObject([{ ...ids, verdict: 'lost', atLeast: 100 }])
  })

  test('are not ruled out if the primary failed while the console was closed', () => {
    const cluster = new Standbys()
    cluster.restart(60_000)
    expect(failOver(cluster).pass(5).incidents()[0]?.lostWrites).toMatchObject([{ ...ids, verdict: 'unknown' }])
  })

  test('page once, although the console restarts after the incident', () => {
    const cluster = failOver(new Standbys().pass(2, { written: bytes(9_000) })).pass(20, WELL)
    cluster.restart(1_000)
    expect(cluster.pass(20).incidents()).toHaveLength(1)
    expect(firing(cluster).filter((code) => code === 'data-lost')).toHaveLength(1)
  })
})

describe('a planned switchover', () => {
  const marked = { n2: { isSwitchingOver: true } } as const
  const moved = { primary: 'n3', timeline: 2n }

  test.each<[string, (cluster: Standbys) => Standbys]>([
    [
      'before',
      (each) =>
        each
          .pass(1, { says: marked })
          .pass(2, WELL)
          .pass(8, { down: { n1: 'refused' }, primary: null })
          .pass(10, moved),
    ],
    [
      'during',
      (each) => each.pass(8, { says: marked, down: { n1: 'refused' }, primary: null }).pass(10, { ...moved, says: {} }),
    ],
    ['right after', (each) => each.pass(1, { primary: null }).pass(1, moved).pass(1, { says: marked })],
  ])('marked %s the change is an event, and pages nobody', (_when, switchOver) => {
    const cluster = switchOver(new Standbys()).pass(60, WELL)
    expect([cluster.cards(), cluster.notified, firing(cluster)]).toEqual([[], [], []])
    expect(events(cluster)).toEqual([
      expect.stringMatching(/^Planned switchover from n1 to n3\. Writes paused for [18] s\.$/),
    ])
  })

  test('that does not end in time is an incident', () => {
    const cluster = new Standbys().pass(40, { says: marked, primary: null })
    expect([cluster.cards(), cluster.notified.length]).toEqual([
      ['open: n1 is no longer the primary. A planned switchover did not finish in time. No member is primary.'],
      1,
    ])
    expect([cluster.pass(10, { ...WELL, ...moved }).cards()[0], events(cluster)]).toEqual([
      expect.stringContaining('n3 took over after 40 s'),
      [],
    ])
  })

  test('excuses neither another member, nor a former primary that stays away, nor the next failure', () => {
    const cluster = new Standbys()
      .pass(2, { says: { n3: { isSwitchingOver: true } }, primary: null, down: { n1: 'refused' } })
      .pass(4, { ...moved, down: { n1: 'refused', n2: 'refused' } })
    expect(cluster.incidents()).toMatchObject([{ nodeIds: ['n2'] }])
    expect(cluster.pass(30).incidents()).toMatchObject([{ nodeIds: ['n1', 'n2'] }])
    const next = new Standbys()
      .pass(2, { says: marked, primary: null })
      .pass(5, moved)
      .pass(4, { down: { n3: 'refused' }, primary: null })
    expect([next.cards(), next.notified.length]).toEqual([['open: n3 went down. No member is primary.'], 1])
  })

  test('may leave the former primary a primary for a while', () => {
    const both = {
      ...moved,
      groups: { n1: { role: 'primary', leaderId: 'n1', fence: { kind: 'pg-timeline', value: 1n } } },
    } as const
    expect(
      firing(
        new Standbys()
          .pass(1, { says: marked })
          .pass(15, { ...both, says: {} })
          .pass(30, WELL),
      ),
    ).toEqual([])
    expect(firing(new Standbys().pass(1, { says: marked }).pass(40, { ...both, says: {} }))).toEqual(['two-primaries'])
  })

  test('is no failover of a later incident', () => {
    const cluster = new Standbys()
      .pass(2, { says: marked, primary: null })
      .pass(15, { ...moved, says: {}, groups: { n3: { forkedAt: bytes(1_000) } } })
    expect(cluster.pass(10, { primary: null }).pass(10, { primary: 'n3' }).cards()).toEqual([
      expect.stringMatching(/n3 became leader again after 10 s in timeline 2\.$/),
    ])
  })

  test('a mark that stays on hides nothing for long', () => {
    expect(
      new Standbys()
        .pass(5)
        .pass(25, { says: { ...marked, n1: { rttMs: 900 } } })
        .cards(),
    ).toEqual([])
    expect(
      new Standbys()
        .pass(5)
        .pass(40, { says: { ...marked, n1: { rttMs: 900 } } })
        .cards(),
    ).toHaveLength(1)
  })
})

describe('a store that fails', () => {
  const stack = (): Standbys => new Standbys().pass(2, { store: 'ok' })

  test.each<[string, (cluster: Standbys) => Standbys]>([
    ['cause', (each) => each.pass(10, { store: 'refused' }).pass(20, { primary: null })],
    ['effect', (each) => each.pass(6, { primary: null }).pass(14, { store: 'refused' })],
  ])('makes one incident, which is notified once and ends once, if the %s is noticed first', (_first, fail) => {
    const cluster = stack()
    const shown = new Map<string, Incident>()
    expect(
      cluster.evaluator.incidents.handlers['incidents.watch']({}, {
        push: (each: Incident) => shown.set(each.id, each),
      } as never),
    ).toEqual(ok(expect.anything()))
    fail(cluster)
    expect(cluster.incidents().map(({ judgement }) => formatInEnglish(judgement.title))).toEqual([
      'Store etcd is unavailable: writes stopped in orders',
    ])
    expect([...shown.values()].filter(({ partOf }) => partOf === undefined)).toEqual(cluster.incidents())
    cluster.pass(15, { store: 'ok' }).restart(0)
    expect(cluster.pass(1).cards('c1')).toEqual([expect.stringMatching(/^open: In orders: .* In etcd: e1 went down/)])
    cluster.pass(20, { primary: 'n1' })
    expect(cluster.incidents()).toMatchObject([
      {
        subject: { kind: 'cluster', clusterId: 'etcd' },
        untilMs: expect.any(Number) as number,
        accounts: [{ clusterId: 'c1' }, { clusterId: 'etcd', cause: 'refused' }],
        dependents: [{ clusterId: 'etcd', leaderlessSinceMs: null }],
      },
    ])
    expect(cluster.incidents()[0]?.alertIds.filter((id) => id.startsWith('c1/'))).toHaveLength(2)
    expect([cluster.incidents('c1'), cluster.incidents('etcd')]).toEqual([cluster.incidents(), cluster.incidents()])
    expect(cluster.notified.filter(({ critical }) => !critical)).toHaveLength(1)
  })

  test('takes no failure with it that came before, and stays open until its dependent is whole', () => {
    const cluster = stack()
      .pass(20, { down: { n2: 'refused' } })
      .pass(5, { store: 'refused' })
      .pass(10, { down: { n2: 'refused', n3: 'refused' } })
    expect(cluster.incidents()).toMatchObject([
      { nodeIds: ['n2'] },
      { accounts: [{ nodeIds: ['n3'] }, { nodeIds: ['e1'] }] },
    ])
    expect(cluster.pass(40, { store: 'ok' }).incidents()).toMatchObject([{ untilMs: null }, { untilMs: null }])
  })

  test('leaves the incident to the dependent cluster when its history is deleted', () => {
    const cluster = stack().pass(10, { store: 'refused', primary: null }).pass(20, { store: 'ok', primary: 'n1' })
    cluster.evaluator.forget('etcd', false)
    cluster.recorder.forget('etcd', false)
    expect(cluster.incidents()).toMatchObject([{ clusterId: 'c1', cause: 'dependency-down' }])
  })
})

test('a stall and the timeout of its link are one incident', () => {
  const cluster = new Standbys()
  cluster.pass(90, { says: { n2: { progress: { findings: [{ kind: 'received', sinceMs: Date.now() }] } } } })
  cluster.pass(30, { says: {}, groups: { n2: { leaderId: null } } })
  expect(cluster.incidents()).toMatchObject([{ untilMs: null, judgement: { occurrences: 1 } }])
})

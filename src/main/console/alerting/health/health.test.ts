import { describe, expect, test } from 'vitest'
import type { EngineRule } from '#contract/engines'
import type { AlertState } from '#contract/health'
import { isMaintenance, isSilenceActive, SILENCE_LIMITS, type NewSilence } from '#contract/silences'
import type { ClusterDerivation, HealthIssue, TopologyNode } from '#core/observe'
import { unknown } from '#core/observation'
import { Health, type AlertPersistence } from './health'
import { inMemoryCollections } from './collections.fixture'

const MINUTE = 60_000

/** A store that outlives the console, and a console on top of it that can be started again. */
function world(files = new Map<string, unknown[]>()): {
  readonly clock: { nowMs: number }
  readonly told: string[]
  readonly transitions: string[]
  readonly paused: Set<string>
  readonly saved: [AlertState, number][]
  start(): Health
} {
  const clock = { nowMs: 1_000_000 }
  const saved: [AlertState, number][] = []
  const latest = (until: number): AlertState[] => [
    ...new Map(saved.filter(([, atMs]) => atMs <= until).map(([alert]) => [alert.id, alert])).values(),
  ]
  const alerts: AlertPersistence = {
    open: () => latest(Infinity).filter(({ phase }) => phase !== 'resolved'),
    save: (states, atMs) => states.forEach((alert) => saved.push([alert, atMs])),
    resolved: (_clusterId, sinceMs) =>
      latest(Infinity).filter(({ firedAtMs, resolvedAtMs }) => firedAtMs !== null && (resolvedAtMs ?? 0) >= sinceMs),
    at: (_clusterId, atMs) => latest(atMs).filter(({ phase }) => phase !== 'resolved'),
  }
  const [told, transitions, paused]: [string[], string[], Set<string>] = [[], [], new Set()]
  return {
    clock,
    told,
    transitions,
    paused,
    saved,
    start: (engineRules: (clusterId: string | null) => readonly EngineRule[] = () => []) =>
      new Health({
        engineRules,
        alerts,
        collections: inMemoryCollections(files),
        isKnown: (id) => id !== 'gone',
        nowMs: () => clock.nowMs,
        isPaused: (id) => paused.has(id),
        onTransition: (alert, kind) => {
          transitions.push(`${kind} ${alert.issueKey}`)
          if (kind === 'alert-fired' && alert.silencedUntilMs === null) told.push(alert.issueKey)
        },
      }),
  }
}

const failed = (nodeId: string): HealthIssue => ({
  key: `node-failed:${nodeId}`,
  code: 'node-failed',
  severity: 'warning',
  clusterId: 'c1',
  nodeId,
  by: ['console'],
  sentence: { key: 'issue.node-failed', parameters: { name: nodeId, whyKey: 'reachability.timeout' } },
  cause: 'cause.not-told',
  advice: 'advice.check-node',
})
const node = (id: string, stale: boolean): TopologyNode => ({
  id,
  name: `name of ${id}`,
  endpoint: '',
  role: unknown('unreachable'),
  reachability: 'ok',
  voter: true,
  expected: true,
  stale,
  heardAtMs: 0,
  fence: unknown('unreachable'),
})
function derivation(atMs: number, issues: readonly HealthIssue[], stale: readonly string[] = []): ClusterDerivation {
  return {
    clusterId: 'c1',
    atMs,
    issues,
    state: 'quorate',
    writes: 'accepted',
    need: 'well',
    sentence: { key: 'state.stopped', parameters: {} },
    leader: { value: null, by: '', atMs },
    fence: { unknown: 'unreachable', by: '', atMs },
    margin: { voters: 3, answering: 3, agreeing: 3, faulty: 0, needed: 2, canLose: 1, critical: [] },
    topology: { nodes: ['n1', 'n2', 'n3'].map((id) => node(id, stale.includes(id))), links: [] },
    matrix: { columns: [], rows: [] },
    disagreements: [],
    positions: [],
    lag: [],
    groups: [],
  }
}

function watch(
  here: ReturnType<typeof world>,
  health: Health,
  seconds: number,
  issues: readonly HealthIssue[],
  stale: readonly string[] = [],
): void {
  for (let i = 0; i < seconds; i += 1) {
    here.clock.nowMs += 1_000
    health.observe(derivation(here.clock.nowMs, issues, stale))
  }
}

const list = (health: Health, resolvedSinceMs: number | null = null): string[] => {
  const result = health.handlers['health.list']({ clusterId: null, resolvedSinceMs, limit: 100 })
  return result.ok ? result.value.map(({ issueKey, phase }) => `${issueKey} ${phase}`) : []
}

describe('alerts of a console', () => {
  test('an alert that becomes critical escalates once, and does not fire again', () => {
    const here = world()
    const health = here.start()
    watch(here, health, 30, [failed('n1')])
    watch(here, health, 5, [{ ...failed('n1'), severity: 'critical' }])
    expect(here.transitions).toEqual(['alert-fired node-failed:n1', 'alert-escalated node-failed:n1'])
  })

  test('a full member that dies has not recovered', () => {
    const here = world()
    const health = here.start()
    watch(here, health, 2, [{ ...failed('n1'), key: 'quota:n1', code: 'quota' }])
    watch(here, health, 30, [failed('n1')])
    expect(list(health)).toContain('quota:n1 firing')
    watch(here, health, 30, [])
    expect(list(health)).toEqual([])
  })

  test('members that are still starting on their hosts raise no alert for not being observed', () => {
    const here = world()
    const health = here.start()
    const { nodeId: _, ...issue } = { ...failed('n1'), key: 'not-observed', code: 'not-observed' } as const
    for (let second = 0; second < 20; second += 1)
      health.observe(derivation((here.clock.nowMs += 1_000), [issue]), ['n1'])
    expect(here.told).toEqual([])
    watch(here, health, 5, [issue])
    expect(here.told).toEqual(['not-observed'])
  })

  test('fire, are told once, are kept, resolve', () => {
    const here = world()
    const health = here.start()
    watch(here, health, 2, [failed('n1')])
    expect(list(health)).toEqual(['node-failed:n1 pending'])
    watch(here, health, 20, [failed('n1')])
    expect([list(health), here.told]).toEqual([['node-failed:n1 firing'], ['node-failed:n1']])
    watch(here, health, 5, [])
    expect([list(health), list(health, 0)]).toEqual([[], ['node-failed:n1 resolved']])
    expect(here.transitions).toEqual(['alert-fired node-failed:n1', 'alert-resolved node-failed:n1'])
    expect(here.saved.map(([{ phase }]) => phase)).toEqual(['pending', 'firing', 'resolved'])
  })

  test('survive a restart: neither lost, nor doubled, nor told again', () => {
    const here = world()
    watch(here, here.start(), 5, [failed('n1'), failed('n2')])
    here.clock.nowMs += 10 * MINUTE
    const health = here.start()
    expect(list(health).sort()).toEqual(['node-failed:n1 firing', 'node-failed:n2 firing'])
    watch(here, health, 10, [failed('n1')])
    expect([list(health), here.told.length]).toEqual([['node-failed:n1 firing'], 2])
    expect(new Set(here.saved.map(([{ id }]) => id)).size).toBe(2)
  })

  test('a member that is not heard any more has not recovered', () => {
    const here = world()
    const health = here.start()
    watch(here, health, 5, [failed('n1')])
    watch(here, health, 60, [], ['n1'])
    expect(list(health)).toEqual(['node-failed:n1 firing'])
    watch(here, health, 5, [])
    expect(list(health)).toEqual([])
  })

  test('keep their words current', () => {
    const here = world()
    const health = here.start()
    watch(here, health, 5, [failed('n1')])
    watch(here, health, 5, [{ ...failed('n1'), sentence: failed('n2').sentence }])
    expect(health.open()).toMatchObject([{ sentence: failed('n2').sentence, seenAtMs: here.clock.nowMs }])
  })

  test('are acknowledged, and an unknown one is not', () => {
    const here = world()
    const health = here.start()
    watch(here, health, 5, [failed('n1')])
    const alertId = health.open()[0]?.id ?? ''
    expect(health.handlers['health.acknowledge']({ alertId, note: 'looking' }).ok).toBe(true)
    expect(here.start().open()[0]?.acknowledged).toEqual({ atMs: here.clock.nowMs, note: 'looking' })
    expect(health.handlers['health.acknowledge']({ alertId: 'no', note: '' })).toMatchObject({
      ok: false,
      error: { code: 'not-found' },
    })
  })

  test('past moments show what was then', () => {
    const here = world()
    const health = here.start()
    const startMs = here.clock.nowMs
    watch(here, health, 5, [failed('n1')])
    watch(here, health, 10, [])
    const at = (ms: number): string[] => {
      const result = health.handlers['health.at']({ clusterId: 'c1', atMs: startMs + ms })
      return result.ok ? result.value.map(({ phase }) => phase) : []
    }
    expect([at(0), at(1_500), at(4_500), at(14_000)]).toEqual([[], ['pending'], ['firing'], []])
  })

  test('rules are kept, decide what is told, and give the thresholds', () => {
    const here = world()
    const rule = { code: 'node-failed', enabled: true, pendingForMs: 0, resolveAfterMs: 0, notify: false, limit: null }
    expect(here.start().handlers['health.setRule'](rule).ok).toBe(true)
    const health = here.start()
    expect(health.handlers['health.setRule']({ ...rule, code: 'high-latency', limit: 40 }).ok).toBe(true)
    expect(health.handlers['health.setRule']({ ...rule, code: 'no-such' })).toMatchObject({
      ok: false,
      error: { code: 'not-found' },
    })
    watch(here, health, 1, [failed('n1')])
    expect([list(health), health.rule('c1', rule.code)?.notify, here.start().thresholds('c1').highLatencyMs]).toEqual([
      ['node-failed:n1 firing'],
      false,
      40,
    ])
  })

  test('a paused cluster has none, and one that is gone keeps none', () => {
    const here = world()
    const health = here.start()
    here.paused.add('c1')
    watch(here, health, 10, [failed('n1')])
    expect([list(health), here.told]).toEqual([[], []])
    here.paused.clear()
    watch(here, health, 10, [failed('n1')])
    health.retainOnly([])
    expect([list(health), list(here.start())]).toEqual([[], []])
  })

  test('a watcher hears once of all that changes together', () => {
    const here = world()
    const health = here.start()
    const heard: string[][] = []
    health.onChange(() => heard.push(health.open().map(({ phase }) => phase)))
    health.batch(() => watch(here, health, 4, [failed('n1')]))
    expect(heard).toEqual([['firing']])
  })

  test('in a storm of alerts a watcher hears once a second, and misses nothing', () => {
    const here = world()
    const health = here.start()
    const heard: number[] = []
    health.onChange(() => heard.push(health.open().length))
    for (let count = 60; count < 70; count += 1) {
      health.batch(() =>
        health.observe(
          derivation(
            (here.clock.nowMs += 50),
            Array.from({ length: count }, (_, at) => failed(`n${at}`)),
          ),
        ),
      )
    }
    expect(heard).toEqual([60])
    here.clock.nowMs += 1_000
    health.batch(() => undefined)
    expect(heard).toEqual([60, 69])
  })

  test('in a storm, a failure that fires reaches the receivers at once, and the windows with the next second', () => {
    const here = world()
    const health = here.start()
    const issues = Array.from({ length: 60 }, (_, at) => failed(`n${at}`))
    const observeAfter = (ms: number): void =>
      health.batch(() => health.observe(derivation((here.clock.nowMs += ms), issues)))
    observeAfter(0)
    issues.push(failed('last'))
    observeAfter(health.rule('c1', 'node-failed').pendingForMs - 100)
    const heard: string[] = []
    health.handlers['health.watch']({}, { push: ([first]) => heard.push(`window ${first.phase}`), end: () => {} })
    health.onChange(() => heard.push(`receiver ${health.open()[0].phase}`))
    observeAfter(100)
    expect(heard).toEqual(['window pending', 'receiver firing'])
    observeAfter(1_000)
    expect(heard.at(-1)).toBe('window firing')
  })

  test('a watcher hears the present state at once, then each change', () => {
    const here = world()
    const health = here.start()
    const heard: string[][] = []
    const opened = health.handlers['health.watch'](
      {},
      { push: (alerts) => heard.push(alerts.map(({ phase }) => phase)), end: () => {} },
    )
    watch(here, health, 4, [failed('n1')])
    if (opened.ok) opened.value()
    watch(here, health, 10, [])
    expect(heard).toEqual([[], ['pending'], ['firing']])
  })
})

describe('silences', () => {
  const silence = (here: ReturnType<typeof world>, health: Health, wanted: Partial<NewSilence>) =>
    health.handlers['silences.add']({
      clusterId: null,
      members: [],
      rule: null,
      reason: 'new disk',
      fromMs: null,
      untilMs: here.clock.nowMs + MINUTE,
      ...wanted,
    })
  const quiet = (health: Health): string =>
    health
      .open()
      .flatMap((alert) => (alert.silencedUntilMs === null ? [] : [alert.issueKey]))
      .sort()
      .join(' ')
  const { nodeId: _nodeId, ...ofCluster } = failed('')
  const ISSUES = [
    { ...failed('n1'), key: 'dead' },
    { ...failed('n3'), key: 'link', code: 'link-failed', peerId: 'n1' },
    { ...ofCluster, key: 'partition', code: 'link-failed', nodeIds: ['n1', 'n2'] },
    { ...ofCluster, key: 'quorum', code: 'quorum-lost' },
  ] as const

  test.each<[Partial<NewSilence>[], string]>([
    [[{}], 'dead link partition quorum'],
    [[{ clusterId: 'c2' }], ''],
    [[{ members: ['n1'] }], 'dead link'],
    [[{ members: ['name of n1'] }, { members: ['n2'] }], 'dead link partition'],
    [[{ clusterId: 'c1', members: ['n1'], rule: 'link-failed' }], 'link'],
  ])('%j quiets "%s", also after a restart', (wanted, expected) => {
    const here = world()
    const health = here.start()
    watch(here, health, 1, ISSUES)
    for (const each of wanted) silence(here, health, each)
    expect([quiet(health), quiet(here.start())]).toEqual([expected, expected])
  })

  test('a maintenance window begins and ends by itself, and watchers hear both', () => {
    const here = world()
    const health = here.start()
    watch(here, health, 5, [failed('n1')])
    const heard: boolean[] = []
    health.onChange(() => heard.push(health.isSilenced('c1', 'n1', null)))
    silence(here, health, { members: ['name of n1'], fromMs: here.clock.nowMs + 10_000 })
    watch(here, health, 70, [failed('n1')])
    expect(heard).toEqual([false, true, false])
    expect(here.transitions.slice(1)).toEqual(['alert-silenced node-failed:n1', 'alert-unsilenced node-failed:n1'])
  })

  test('an alert that begins in a silence is quiet until that is ended', () => {
    const here = world()
    const health = here.start()
    const added = silence(here, health, {})
    watch(here, health, 5, [failed('n1')])
    expect(quiet(health)).toBe('node-failed:n1')
    const end = () => health.handlers['silences.end']({ silenceId: added.ok ? added.value.id : '' }).ok
    expect([end(), quiet(health), end()]).toEqual([true, '', false])
  })

  test('a change keeps the id, and what was silenced before it', () => {
    const here = world()
    const health = here.start()
    watch(here, health, 1, ISSUES)
    const [startMs, untilMs] = [here.clock.nowMs, here.clock.nowMs + 60 * MINUTE]
    silence(here, health, { rule: 'node-failed', untilMs })
    const id = health.silences.list()[0]?.id
    const changes = [
      { untilMs: untilMs + 1 },
      { rule: 'quorum-lost' },
      { enabled: false },
      { enabled: true },
      { fromMs: untilMs },
    ]
    const quieted = changes.map((change) => {
      here.clock.nowMs += MINUTE
      for (const each of health.silences.unexpired()) health.silence({ ...each, ...change }, each, 'bob')
      expect(health.silences.unexpired()).toMatchObject([{ id, changedBy: 'bob' }])
      return quiet(health)
    })
    expect(quieted).toEqual(['dead', 'quorum', '', 'quorum', ''])
    const stored = here.start().silences.list()
    const rulesAt = (minute: number): string =>
      stored.flatMap((each) => (isSilenceActive(each, startMs + minute * MINUTE) ? each.rule : [])).join()
    expect([0, 1, 2, 3, 4, 5].map(rulesAt)).toEqual([
      'node-failed',
      'node-failed',
      'quorum-lost',
      '',
      'quorum-lost',
      '',
    ])
    expect(stored.map(isMaintenance)).toEqual([true, false, false, false])
  })

  test('one that cannot match, is over, has no real end or is one too many is refused', () => {
    const here = world()
    const health = here.start()
    for (const wanted of [{ rule: 'no-such' }, { clusterId: 'gone' }, { untilMs: 5 }, { untilMs: 1e15 }])
      expect(silence(here, health, wanted).ok).toBe(false)
    expect(
      Array.from({ length: SILENCE_LIMITS.silencesMax + 1 }, () => silence(here, health, {}).ok).indexOf(false),
    ).toBe(SILENCE_LIMITS.silencesMax)
  })

  test('an alert that an earlier version silenced stays quiet', () => {
    const here = world()
    const health = here.start()
    watch(here, health, 5, [failed('n1')])
    for (const alert of health.open())
      here.saved.push([{ ...alert, silencedUntilMs: here.clock.nowMs + MINUTE }, here.clock.nowMs])
    expect(quiet(here.start())).toBe('node-failed:n1')
  })
})

test('a cluster has its own changes over its set, and its set over the defaults of an older file', () => {
  const rule = {
    code: 'high-latency',
    enabled: true,
    pendingForMs: 5_000,
    resolveAfterMs: 10_000,
    notify: false,
    limit: 40,
  }
  const here = world(new Map([['alert-rules', [rule, 'nonsense']]]))
  const { handlers } = here.start()
  const limits = () => ['c1', 'c2'].map((clusterId) => here.start().thresholds(clusterId).highLatencyMs)
  handlers['health.setRule']({ ...rule, clusterId: 'c1', notify: true })
  handlers['health.useRuleSet']({ clusterId: 'c1', set: 'wan' })
  expect([limits(), here.start().rule('c1', rule.code)?.notify]).toEqual([[500, 40], true])
  handlers['health.setRule']({ ...rule, clusterId: 'c1', limit: 700 })
  expect(limits()).toEqual([700, 40])
  handlers['health.resetRule']({ clusterId: 'c1', code: rule.code })
  expect(limits()).toEqual([500, 40])
})

test('clusters share thresholds only while their engine, preset and overrides agree', () => {
  const health = world().start((id) => [{ code: id === 'other' ? 'b.full' : 'a.full', limit: null } as EngineRule])
  expect(health.thresholds('c2')).toBe(health.thresholds('c1'))
  expect(Object.keys(health.thresholds('other').engineRules ?? {})).toEqual(['b.full'])
  health.rules.change(null, 'high-latency', { limit: 40 })
  health.rules.change('c1', 'high-latency', { limit: 700 })
  health.rules.useSet('c2', 'wan')
  expect(['c1', 'c2', 'c3'].map((id) => health.thresholds(id).highLatencyMs)).toEqual([700, 500, 40])
})

test('the alert of an entry point resolves only once a probe succeeds', () => {
  const here = world()
  const health = here.start()
  const { nodeId: _nodeId, ...issue } = { ...failed('n1'), key: 'entry-failing:db', code: 'entry-failing' }
  watch(here, health, 25, [issue])
  for (const [result, phases] of [
    ['unchecked', ['firing']],
    ['rejected', ['firing']],
    ['right', []],
  ] as const) {
    const entryPoints = [{ name: 'db', address: 'db:1', to: 'primary', result, sinceMs: 0 }] as const
    for (let i = 0; i < 10; i += 1) health.observe({ ...derivation((here.clock.nowMs += 1_000), []), entryPoints })
    expect(health.open('c1').map(({ phase }) => phase)).toEqual(phases)
  }
})

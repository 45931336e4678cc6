/**
 * Runs of a scenario under faults that a seed draws. A story is one path through a protocol, and a bug may lie beside
 * it. These runs are judged for safety alone, since faults may stop all progress: by the scenario's checks, and by
 * every invariant of the simulator, which shows a bug long before a client could notice it.
 */
import { present, seededRandom } from '#core/base'
import {
  drawPlan,
  drawShardPlan,
  possibleProfiles,
  STARTED_MS,
  type FaultEvent,
  type ScriptedClient,
  type ShardFault,
  type SimulationPlan,
  type Violation,
} from '../sim'
import { findingOf, judge, observe, type Check } from './checks'
import { broken, kept, labels, step, trace, undecided, type Judged } from './checks/observed'
import { stepsOf } from './checks/steps'
import type { Step } from './finding'
import type { FaultSearch, Scenario, Settings, ShardRuns } from './scenario'
import { tuned } from './settings'
import { filmOf } from './shards/film'
import type { ShardStory } from './shards/types'
import { alone, checksOf, plansOf, type Trial } from './trial'

/** Faults that every protocol here must survive. */
const TOLERATED: readonly FaultEvent['kind'][] = [
  'crash',
  'power-loss',
  'pause',
  'partition',
  'loss',
  'clog',
  'disk-stall',
]
/** Checks that rest on the faults and times of the story. */
const OF_THE_STORY: readonly Check['name'][] = ['progress', 'names-link']
/** Mean delays. Near the election timeout, candidates stand at the same time. */
const DELAYS_MS = [5, 30, 60, 90]
const SLOW_FLUSH_MS = 20
/** Of a run with shards, so many steps lead up to a violation. */
const STEPS_MAX = 4
const INVARIANTS = labels('invariants kept', '不变式成立', 'invariant violated', '不变式被违反')
const CROWD = { faultsUntilMs: 4_000, durationMs: 5_000, patienceMs: 700, pauseMs: 60, rounds: 100 }

/** Three clients that never rest. Each writes a key of its own, and reads all keys at one member after the other. */
function crowdOf({ script, nodes, store }: SimulationPlan, f: 'write' | 'add'): readonly ScriptedClient[] {
  const level = script?.clients[0]?.level
  const keys = ['x', 'y', 'z']
  return ['Ann', 'Ben', 'Cy'].map((name, own) => ({
    name,
    fromMs: 0,
    rounds: CROWD.rounds,
    pauseMs: CROWD.pauseMs,
    ...(level && { level }),
    steps: keys.flatMap((_, turn) => {
      const at = (by: number): string => `n${((own + turn + by) % nodes) + 1}`
      const key = (by: number): string => present(keys[(own + by) % keys.length], 'a key for each client')
      const change = { f, key: key(0), ...(store && { at: at(0) }) }
      return f === 'add'
        ? [change]
        : [change, { f: 'read' as const, key: key(turn), at: at(1) }, { f: 'read' as const, key: key(turn), at: at(2) }]
    }),
  }))
}

function withDrawnFaults(story: SimulationPlan, { clients }: FaultSearch): SimulationPlan {
  const { protocol, seed, nodes, timing, options } = story
  const random = seededRandom(seed)
  const untilMs = typeof clients === 'object' ? clients.faultsUntilMs : CROWD.faultsUntilMs
  const profile = (['byzantine', 'elections'] as const).find((each) => possibleProfiles(protocol).includes(each))
  const drawn = drawPlan(protocol, seed, {
    profile: profile ?? 'mixed',
    nodes,
    spares: 0,
    durationMs: untilMs,
    timing,
    options,
  })
  const meanMs = present(DELAYS_MS[seed % DELAYS_MS.length], 'a delay for each seed')
  const { clients: own, patienceMs } = present(story.script, 'a story has a script')
  const plan: SimulationPlan = {
    ...story,
    script: { clients: own, patienceMs },
    byzantine: drawn.byzantine,
    options: { ...options, preVote: random.next() < 0.5, checkQuorum: random.next() < 0.5 },
    // A slow flush is long enough for a crash to meet it.
    disk:
      random.next() < 0.5 ? story.disk : { ...story.disk, flushMinMs: SLOW_FLUSH_MS, flushMeanMs: 2 * SLOW_FLUSH_MS },
    faults: drawn.faults.flatMap((fault) =>
      TOLERATED.includes(fault.kind) && 'untilMs' in fault && fault.atMs < untilMs
        ? { ...fault, untilMs: Math.min(fault.untilMs, untilMs) }
        : [],
    ),
  }
  if (typeof clients === 'object') return plan
  return {
    ...plan,
    durationMs: CROWD.durationMs,
    network: { ...story.network, delay: { shape: 'uniform', minMs: 1, meanMs } },
    script: { patienceMs: CROWD.patienceMs, clients: crowdOf(story, clients === 'adding' ? 'add' : 'write') },
  }
}

const violated = ({ invariant, message, atMs }: Violation, before: readonly Step[]): Judged => {
  const [name = invariant] = invariant.split(':')
  return broken(
    `the invariant “${name}” was violated`,
    `不变式“${name}”被违反`,
    trace([...before, step(atMs, message, message)]),
  )
}

/** Clients that die amid the votes, so that the groups must end their transactions alone. */
const ABANDONED = Array.from({ length: 6 }, (_, i): ShardFault => {
  const atMs = STARTED_MS + 300 + 400 * i
  return { kind: 'client-crash', atMs, untilMs: atMs + 100, after: { step: 'prepare' } }
})

/** With shards the whole plan is drawn, and the simulator's invariants judge it. */
function shardRun(runs: ShardRuns, settings: Settings, seed: number): Trial {
  const { commit = 'two-phase', changes } = tuned<ShardStory>(runs.story, settings)
  const plan = drawShardPlan(changes === undefined ? 'transactions' : 'shards', seed, {
    commit,
    // Three-phase commit assumes bounded delays.
    ...(commit === 'three-phase' && { synchrony: { kind: 'synchronous', deltaMs: 10 } }),
    ...(runs.names && { workload: { mix: { saga: 1 } } }),
  })
  const faults = commit === 'three-phase' ? [...plan.faults, ...ABANDONED] : [...plan.faults]
  const shards = filmOf({ ...plan, faults: faults.sort((one, other) => one.atMs - other.atMs) }, seed, true)
  const timeline = { durationMs: shards.durationMs, stopsMs: shards.steps.map(({ atMs }) => atMs) }
  const [first] = shards.violations
  const judged = first
    ? violated(first, shards.steps.filter(({ atMs }) => atMs <= first.atMs).slice(-STEPS_MAX))
    : shards.answered > 0 || shards.steps.length > 0
      ? kept('no invariant was violated', '没有不变式被违反')
      : undecided('no request was answered', '没有任何请求得到答复')
  return alone(seed, { title: runs.title, shards, timeline }, [findingOf('invariants', 0, judged, INVARIANTS)])
}

/** One run of the search. The seed chooses the side and draws the faults. */
export function faultTrial(scenario: Scenario, search: FaultSearch, settings: Settings, seed: number): Trial {
  if (scenario.runs.kind === 'shards') return shardRun(scenario.runs, settings, seed)
  const sides = plansOf(scenario, settings, seed)
  const { title, plan: story } = present(sides[seed % sides.length], 'a scenario has a side')
  const checks = checksOf(scenario, settings)
    .filter(({ name }) => !OF_THE_STORY.includes(name))
    .map((check): Check => (check.name === 'nothing-lost' ? { name: check.name } : check))
  const plan = withDrawnFaults(story, search)
  const observed = observe(plan, checks)
  const findings = checks.map((check) => findingOf(check.name, 0, judge(check, observed)))
  if (observed.violation === null || findings.some(({ outcome }) => outcome === 'broken'))
    return alone(seed, { title, plan }, findings)
  const judged = violated(observed.violation, stepsOf(observed.events, ['role', 'restart']))
  return alone(seed, { title, plan }, [findingOf('invariants', 0, judged, INVARIANTS)])
}

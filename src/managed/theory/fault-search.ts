/**
 * Reruns a theory scenario under random faults. Its script takes only one path through a protocol, and may miss a bug.
 * Faults may stop all progress, so these runs check only safety: the scenario's checks, and every simulator invariant,
 * which reveals a bug long before a client could notice it.
 *
 * A plan is a simulation's whole input. A side is one of the clusters that a scenario compares; each run here uses one,
 * so its findings (check results) have the side index 0. The outcome `broken` means that a check failed.
 */
import { asTranslations, present, seededRandom, t } from '#core/base'
import {
  generatePlan,
  generateShardPlan,
  possibleProfiles,
  STARTED_MS,
  type FaultEvent,
  type ScriptedClient,
  type ShardFault,
  type SimulationPlan,
  type Violation,
} from '../sim'
import { findingOf, applyCheck, observe, type Check } from './checks'
import { fail, pass, labels, step, trace, undecided, type CheckResult } from './checks/observed'
import { stepsOf } from './checks/steps'
import type { Step } from './finding'
import type { FaultSearch, Scenario, Settings, ShardRuns } from './scenario'
import { applySettings } from './settings'
import { recordRun } from './shards/recording'
import type { ShardScript } from './shards/types'
import { singleSideTrial, checksOf, plansOf, type Trial } from './trial'

/** Faults that every protocol here must survive. */
const TOLERATED_FAULTS: readonly FaultEvent['kind'][] = [
  'crash',
  'power-loss',
  'pause',
  'partition',
  'loss',
  'clog',
  'disk-stall',
]
/** Checks that depend on the script's own faults and timing, and are skipped here. */
const SCRIPT_DEPENDENT: readonly Check['name'][] = ['progress', 'names-link']
/** Mean network delays. Those near the election timeout cause concurrent candidates. */
const DELAYS_MS = [5, 30, 60, 90]
const SLOW_FLUSH_MS = 20
/** The number of steps shown before a violation in a sharded run. */
const STEPS_MAX = 4
const INVARIANT_LABELS = labels(t`invariants kept`, t`invariant violated`)
/** The timing of a run with busy clients. `patienceMs` is their request timeout. */
const LOAD = { faultsUntilMs: 4_000, durationMs: 5_000, patienceMs: 700, pauseMs: 60, rounds: 100 }

/** Three continuously active clients. Each writes its own key, and reads all keys from the members in turn. */
function busyClients({ script, nodes, store }: SimulationPlan, f: 'write' | 'add'): readonly ScriptedClient[] {
  const level = script?.clients[0]?.level
  const keys = ['x', 'y', 'z']
  return ['Ann', 'Ben', 'Cy'].map((name, clientIndex) => ({
    name,
    fromMs: 0,
    rounds: LOAD.rounds,
    pauseMs: LOAD.pauseMs,
    ...(level && { level }),
    steps: keys.flatMap((_, round) => {
      const memberAt = (offset: number): string => `n${((clientIndex + round + offset) % nodes) + 1}`
      const keyAt = (offset: number): string =>
        present(keys[(clientIndex + offset) % keys.length], 'a key for each client')
      // Only a leaderless group has `store` settings. Elsewhere the client finds the leader itself.
      const change = { f, key: keyAt(0), ...(store && { at: memberAt(0) }) }
      return f === 'add'
        ? [change]
        : [
            change,
            { f: 'read' as const, key: keyAt(round), at: memberAt(1) },
            { f: 'read' as const, key: keyAt(round), at: memberAt(2) },
          ]
    }),
  }))
}

/**
 * Replaces the script's faults with generated ones. If `clients` is an object, the script's clients stay, because the
 * checks need their final reads. Otherwise busy clients replace them, which with `adding` increment counters.
 */
function withRandomFaults(scripted: SimulationPlan, { clients }: FaultSearch): SimulationPlan {
  const { protocol, seed, nodes, timing, options } = scripted
  const random = seededRandom(seed)
  const untilMs = typeof clients === 'object' ? clients.faultsUntilMs : LOAD.faultsUntilMs
  // A profile selects the kinds of fault that the generator favours.
  const profile = (['byzantine', 'elections'] as const).find((each) => possibleProfiles(protocol).includes(each))
  const generated = generatePlan(protocol, seed, {
    profile: profile ?? 'mixed',
    nodes,
    spares: 0,
    durationMs: untilMs,
    timing,
    options,
  })
  const meanMs = present(DELAYS_MS[seed % DELAYS_MS.length], 'a delay for each seed')
  const { clients: scriptedClients, patienceMs } = present(scripted.script, 'a scripted plan has a script')
  const plan: SimulationPlan = {
    ...scripted,
    script: { clients: scriptedClients, patienceMs },
    byzantine: generated.byzantine,
    options: { ...options, preVote: random.next() < 0.5, checkQuorum: random.next() < 0.5 },
    // A slow flush gives a crash time to interrupt it.
    disk:
      random.next() < 0.5
        ? scripted.disk
        : { ...scripted.disk, flushMinMs: SLOW_FLUSH_MS, flushMeanMs: 2 * SLOW_FLUSH_MS },
    faults: generated.faults.flatMap((fault) =>
      TOLERATED_FAULTS.includes(fault.kind) && 'untilMs' in fault && fault.atMs < untilMs
        ? { ...fault, untilMs: Math.min(fault.untilMs, untilMs) }
        : [],
    ),
  }
  if (typeof clients === 'object') return plan
  return {
    ...plan,
    durationMs: LOAD.durationMs,
    network: { ...scripted.network, delay: { shape: 'uniform', minMs: 1, meanMs } },
    script: { patienceMs: LOAD.patienceMs, clients: busyClients(scripted, clients === 'adding' ? 'add' : 'write') },
  }
}

const violationResult = ({ invariant, message, atMs }: Violation, precedingSteps: readonly Step[]): CheckResult => {
  const [name = invariant] = invariant.split(':')
  return fail(t`the invariant “${name}” was violated`, trace([...precedingSteps, step(atMs, asTranslations(message))]))
}

/** Clients crash during the prepare phase, so the groups must resolve the transactions on their own. */
const CLIENT_CRASHES = Array.from({ length: 6 }, (_, i): ShardFault => {
  const atMs = STARTED_MS + 300 + 400 * i
  return { kind: 'client-crash', atMs, untilMs: atMs + 100, after: { step: 'prepare' } }
})

/** A sharded run generates its whole plan, and is checked only by the simulator's invariants. */
function shardFaultTrial(runs: ShardRuns, settings: Settings, seed: number): Trial {
  // `story` is the script, and `changes` are its additions and removals of groups.
  const { commit = 'two-phase', changes } = applySettings<ShardScript>(runs.story, settings)
  const plan = generateShardPlan(changes === undefined ? 'transactions' : 'shards', seed, {
    commit,
    // Three-phase commit assumes bounded delays.
    ...(commit === 'three-phase' && { synchrony: { kind: 'synchronous', deltaMs: 10 } }),
    // Only the saga scenario names its steps.
    ...(runs.names && { workload: { mix: { saga: 1 } } }),
  })
  const faults = commit === 'three-phase' ? [...plan.faults, ...CLIENT_CRASHES] : [...plan.faults]
  // `true`: run on until all transactions are resolved and all keys are read back.
  const shards = recordRun({ ...plan, faults: faults.sort((one, other) => one.atMs - other.atMs) }, seed, true)
  const timeline = { durationMs: shards.durationMs, stopsMs: shards.steps.map(({ atMs }) => atMs) }
  const [first] = shards.violations
  const result = first
    ? violationResult(first, shards.steps.filter(({ atMs }) => atMs <= first.atMs).slice(-STEPS_MAX))
    : shards.answered > 0 || shards.steps.length > 0
      ? pass(t`no invariant was violated`)
      : undecided(t`no request was answered`)
  return singleSideTrial(seed, { title: runs.title, shards, timeline }, [
    findingOf('invariants', 0, result, INVARIANT_LABELS),
  ])
}

/** One run of the search. The seed selects one of the scenario's clusters, and generates the faults. */
export function faultTrial(scenario: Scenario, search: FaultSearch, settings: Settings, seed: number): Trial {
  if (scenario.runs.kind === 'shards') return shardFaultTrial(scenario.runs, settings, seed)
  const sides = plansOf(scenario, settings, seed)
  const { title, plan: scripted } = present(sides[seed % sides.length], 'a scenario has a side')
  const checks = checksOf(scenario, settings)
    .filter(({ name }) => !SCRIPT_DEPENDENT.includes(name))
    // Drops the check's lag report, which is timed for the script's own fault.
    .map((check): Check => (check.name === 'nothing-lost' ? { name: check.name } : check))
  const plan = withRandomFaults(scripted, search)
  const observed = observe(plan, checks)
  const findings = checks.map((check) => findingOf(check.name, 0, applyCheck(check, observed)))
  if (observed.violation === null || findings.some(({ outcome }) => outcome === 'broken'))
    return singleSideTrial(seed, { title, plan }, findings)
  const result = violationResult(observed.violation, stepsOf(observed.events, ['role', 'restart']))
  return singleSideTrial(seed, { title, plan }, [findingOf('invariants', 0, result, INVARIANT_LABELS)])
}

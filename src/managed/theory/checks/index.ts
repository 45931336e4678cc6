/**
 * Lists the checks that a theory scenario can name, runs a simulation, and applies them to it.
 *
 * A finding is a check's result with a short label. `side` is the index of the checked cluster, among those that the
 * scenario compares. A plan is a simulation's whole input.
 */
import { t } from '#core/base'
import type { ClusterMoment } from '#core/observation'
import { Simulation, type SimulationPlan, type TraceEvent } from '../../sim'
import type { Finding } from '../finding'
import {
  available,
  converged,
  equalReplies,
  satisfiesLevel,
  linearizable,
  nothingLost,
  partitioned,
  progress,
  seesFinishedWrites,
} from './history'
import {
  checkSafetyProperty,
  namesLink,
  SAFETY_PROPERTIES,
  suspectsOnlyTheDead,
  unlessEndedEarly,
  withinDelta,
  withLag,
  type SafetyPropertyName,
} from './members'
import { labels, type CheckResult, type ObservedRun } from './observed'

export type Check =
  /** With `mayBeSilent`, a cluster that responds to no read counts as consistent, as in CAP. */
  | { readonly name: 'linearizable'; readonly mayBeSilent?: true }
  | {
      readonly name:
        | 'available'
        | 'partitioned'
        | 'converged'
        | 'causal'
        | 'read-your-writes'
        | 'sees-finished-writes'
        | 'equal-replies'
        | SafetyPropertyName
    }
  | { readonly name: 'progress'; readonly fromMs: number; readonly untilMs: number }
  /** With `node`, a loss is reported together with that member's replication lag at `lookAtMs`. */
  | { readonly name: 'nothing-lost' }
  | { readonly name: 'nothing-lost'; readonly lookAtMs: number; readonly node: string }
  | { readonly name: 'within-delta'; readonly deltaMs: number }
  | { readonly name: 'suspects-only-the-dead'; readonly timeoutMs: number }
  /** At `lookAtMs`, the console's health issues report this link as failed, and no other. */
  | { readonly name: 'names-link'; readonly lookAtMs: number; readonly from: string; readonly to: string }

/** Each check's label when it passes, and when it fails. */
const LABELS: Readonly<Record<Check['name'], ReturnType<typeof labels>>> = {
  linearizable: labels(t`consistent`, t`inconsistent`),
  available: labels(t`available`, t`unavailable`),
  partitioned: labels(t`cut between its clients`, t`not cut between its clients`),
  converged: labels(t`converged`, t`not converged`),
  causal: labels(t`causal`, t`not causal`),
  'read-your-writes': labels(t`own writes seen`, t`own write missed`),
  'nothing-lost': labels(t`nothing lost`, t`writes lost`),
  'sees-finished-writes': labels(t`finished writes seen`, t`finished write missed`),
  'equal-replies': labels(t`equal replies`, t`two truths`),
  progress: labels(t`progress`, t`no progress`),
  'within-delta': labels(t`within Δ`, t`over Δ`),
  'suspects-only-the-dead': labels(t`no false suspicion`, t`false suspicion`),
  'names-link': labels(t`link named`, t`link not named`),
  'one-leader': labels(t`one leader a term`, t`two leaders in a term`),
  'logs-match': labels(t`logs match`, t`logs differ`),
  'one-lease': labels(t`one lease at a time`, t`two leaders at once`),
  'one-value': labels(t`one value a slot`, t`two values in a slot`),
  agreement: labels(t`one order`, t`two orders`),
  certificates: labels(t`full certificates`, t`false certificate`),
  'same-state': labels(t`equal states`, t`states differ`),
  'exactly-once': labels(t`exactly once`, t`carried out twice`),
}

const isSafetyProperty = (name: Check['name']): name is SafetyPropertyName => Object.hasOwn(SAFETY_PROPERTIES, name)

export function applyCheck(check: Check, observed: ObservedRun): CheckResult {
  // An invariant violation ends the run early, which leaves all checks but the safety properties undecided.
  const earlyEndResult = isSafetyProperty(check.name) ? null : unlessEndedEarly(observed)
  if (earlyEndResult) return earlyEndResult
  switch (check.name) {
    case 'linearizable':
      return linearizable(observed, check.mayBeSilent === true)
    case 'available':
      return available(observed)
    case 'partitioned':
      return partitioned(observed)
    case 'converged':
      return converged(observed)
    case 'causal':
    case 'read-your-writes':
      return satisfiesLevel(observed, check.name)
    case 'nothing-lost':
      return 'node' in check ? withLag(nothingLost(observed), observed, check) : nothingLost(observed)
    case 'sees-finished-writes':
      return seesFinishedWrites(observed)
    case 'equal-replies':
      return equalReplies(observed)
    case 'progress':
      return progress(observed, check.fromMs, check.untilMs)
    case 'within-delta':
      return withinDelta(observed, check.deltaMs)
    case 'suspects-only-the-dead':
      return suspectsOnlyTheDead(observed, check.timeoutMs)
    case 'names-link':
      return namesLink(observed, check)
    default:
      return checkSafetyProperty(observed, check.name)
  }
}

/** Returns the simulator invariants that these checks depend on. */
export const invariantsOf = (checks: readonly Check[]): readonly string[] =>
  checks.flatMap(({ name }) => (isSafetyProperty(name) ? SAFETY_PROPERTIES[name].invariants : []))

/** Runs the plan and records it. At each `lookAtMs` of a check, it also polls all members (a `moment`). */
export function observe(plan: SimulationPlan, checks: readonly Check[]): ObservedRun {
  const events: TraceEvent[] = []
  const simulation = new Simulation(plan, {
    onEvent: (event) => {
      events.push(event)
    },
  })
  const moments = new Map<number, ClusterMoment>()
  for (const atMs of checks
    .flatMap((check) => ('lookAtMs' in check ? [check.lookAtMs] : []))
    .sort((one, other) => one - other)) {
    simulation.runUntil(atMs)
    moments.set(atMs, simulation.moment())
  }
  const { violation } = simulation.run()
  return { plan, events, moments, violation, operations: simulation.script?.operations() ?? [] }
}

/** Labels a check's result. Checks other than those of `Check` must pass their own labels as `names`. */
export function findingOf(
  check: string,
  side: number,
  result: CheckResult,
  names = LABELS[check as Check['name']],
): Finding {
  return { check, side, ...result, label: result.outcome === 'undecided' ? t`undecided` : names[result.outcome] }
}

export function checkRun(plan: SimulationPlan, checks: readonly Check[], side: number): readonly Finding[] {
  const observed = observe(plan, checks)
  return checks.map((check) => findingOf(check.name, side, applyCheck(check, observed)))
}

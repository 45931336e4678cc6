/** Lists the checks that a theory scenario can name, runs a simulation, and applies them to it. */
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
  | { readonly name: 'names-link'; readonly lookAtMs: number; readonly from: string; readonly to: string }

const LABELS: Readonly<Record<Check['name'], ReturnType<typeof labels>>> = {
  linearizable: labels('consistent', '一致', 'inconsistent', '不一致'),
  available: labels('available', '可用', 'unavailable', '不可用'),
  partitioned: labels(
    'cut between its clients',
    '客户端被分区隔开',
    'not cut between its clients',
    '客户端未被分区隔开',
  ),
  converged: labels('converged', '已收敛', 'not converged', '未收敛'),
  causal: labels('causal', '因果一致', 'not causal', '违反因果一致性'),
  'read-your-writes': labels('own writes seen', '读到自己的写入', 'own write missed', '漏掉自己的写入'),
  'nothing-lost': labels('nothing lost', '没有丢失', 'writes lost', '写入丢失'),
  'sees-finished-writes': labels(
    'finished writes seen',
    '读到已完成的写入',
    'finished write missed',
    '漏掉已完成的写入',
  ),
  'equal-replies': labels('equal replies', '答复相同', 'two truths', '两种真相'),
  progress: labels('progress', '有进展', 'no progress', '没有进展'),
  'within-delta': labels('within Δ', '不超过 Δ', 'over Δ', '超过 Δ'),
  'suspects-only-the-dead': labels('no false suspicion', '没有误判', 'false suspicion', '出现误判'),
  'names-link': labels('link named', '指出了链路', 'link not named', '未指出链路'),
  'one-leader': labels('one leader a term', '每个任期一个领导者', 'two leaders in a term', '同一任期两个领导者'),
  'logs-match': labels('logs match', '日志匹配', 'logs differ', '日志不匹配'),
  'one-lease': labels('one lease at a time', '同时只有一份租约', 'two leaders at once', '同时有两个领导者'),
  'one-value': labels('one value a slot', '每个槽位一个值', 'two values in a slot', '同一槽位两个值'),
  agreement: labels('one order', '顺序一致', 'two orders', '两种顺序'),
  certificates: labels('full certificates', '证书完整', 'false certificate', '证书不实'),
  'same-state': labels('equal states', '状态相同', 'states differ', '状态不同'),
  'exactly-once': labels('exactly once', '恰好一次', 'carried out twice', '重复执行'),
}

const isSafetyProperty = (name: Check['name']): name is SafetyPropertyName => Object.hasOwn(SAFETY_PROPERTIES, name)

export function applyCheck(check: Check, observed: ObservedRun): CheckResult {
  const early = isSafetyProperty(check.name) ? null : unlessEndedEarly(observed)
  if (early) return early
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
  return {
    check,
    side,
    ...result,
    label: result.outcome === 'undecided' ? { en: 'undecided', zh: '无法判定' } : names[result.outcome],
  }
}

export function checkRun(plan: SimulationPlan, checks: readonly Check[], side: number): readonly Finding[] {
  const observed = observe(plan, checks)
  return checks.map((check) => findingOf(check.name, side, applyCheck(check, observed)))
}

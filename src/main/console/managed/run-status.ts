/** A run on a managed cluster, with the details that its steps report, as the cluster's state shows it. */
import type { MemberStep, Operation, ShardsProgress } from '#contract/managed-change'
import { isRunning, type Plan, type Run } from '#contract/plans'
import { fail, type Failure } from '#core/base'
import { CANCELLED } from '../operations/execution'

const KINDS: Readonly<Record<string, Operation['kind']>> = {
  add: 'add',
  'add-learner': 'add',
  'add-witness': 'add',
  options: 'options',
  promote: 'promote',
  rebuild: 'refill',
  recover: 'recover',
  remove: 'remove',
  reshard: 'shards',
  'restart-terms': 'restart-terms',
  upgrade: 'upgrade',
}

/** Null for a switchover or a restart, which the state does not show. */
export const kindOf = ({ verb, steps }: Plan): Operation['kind'] | null =>
  steps.some(({ id }) => id === 'swap') ? 'replace' : (KINDS[verb] ?? null)

export interface RunDetails {
  /** The result of the first request, once the cluster has taken it. */
  readonly begun?: { readonly value: unknown }
  readonly members?: Readonly<Record<string, MemberStep>>
  readonly shards?: ShardsProgress
  /** With its code, which the run's own failure lacks. */
  readonly failure?: Failure | undefined
  readonly isCancelling?: true
  /** How the members have ended a resharding, if not as the run wanted. */
  readonly outcome?: 'done' | 'cancelled'
}

/** Returns why a run has not completed, or null if it has or still runs. */
export function failureOf(run: Run, details: RunDetails): Failure | null {
  if (isRunning(run) || run.state === 'done') return null
  if (details.failure) return details.failure
  const { message, advice, isCancellation } = run.failure ?? CANCELLED
  const isVetoed = run.plan.steps.some(({ onFailure }, i) => onFailure === 'stop' && run.steps[i] === 'failed')
  const code = isCancellation ? 'cancelled' : isVetoed ? 'vetoed' : 'wrong-state'
  return fail(code, message, advice).error
}

function phaseOf(run: Run, details: RunDetails): Operation['phase'] {
  if (isRunning(run)) return details.isCancelling ? 'cancelling' : 'running'
  const failure = failureOf(run, details)
  return details.outcome ?? (failure === null ? 'done' : failure.code === 'cancelled' ? 'cancelled' : 'failed')
}

export function describeRun(run: Run, details: RunDetails, isSharded: boolean): Operation | null {
  const [{ plan, startedAtMs, endedAtMs }, kind, phase] = [run, kindOf(run.plan), phaseOf(run, details)]
  if (kind === null) return null
  const own = plan.steps.flatMap(({ memberId, onFailure }, i) =>
    memberId === null || onFailure ? [] : { memberId, isDone: run.steps[i] === 'done' },
  )
  const stepOf = (nodeId: string): MemberStep => {
    const reported = details.members?.[nodeId]
    if (reported === 'done' || reported === 'later') return reported
    if (phase === 'done') return 'done'
    if (reported === undefined) return own.every((each) => each.memberId !== nodeId || each.isDone) ? 'done' : 'waiting'
    return phase === 'failed' ? 'failed' : phase === 'cancelled' ? 'waiting' : reported
  }
  const isGradual = isSharded || ['options', 'upgrade', 'replace'].includes(kind)
  const nodeIds = isGradual ? [...new Set(own.map(({ memberId }) => memberId))] : []
  return {
    kind,
    startedAtMs,
    phase,
    steps: nodeIds.map((nodeId) => ({ nodeId, step: stepOf(nodeId) })),
    failure: phase === 'failed' ? failureOf(run, details) : null,
    ...(endedAtMs !== null && { endedAtMs }),
    ...(details.shards && { shards: details.shards }),
  }
}

/** True if the change goes on after its first request. */
export const hasProgress = (operation: Operation | null): boolean =>
  operation !== null && (operation.steps.length > 0 || operation.kind === 'shards')

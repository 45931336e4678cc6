/** Resumes or ends the change that an earlier console left unfinished, once the cluster has started. */
import { fail, t, type Failure } from '#core/base'
import { MEMBER_KINDS } from '#managed/core/machine'
import type { Operation } from '#contract/managed-change'
import type { Operations } from '../operations'
import type { DirectPlan } from '../operations/planner'
import type { Cluster } from './cluster'
import { firstResult, INTERRUPTED, RETRY_HINT, runDirectly } from './direct-run'
import { isSwapping, type OlderJournal } from './older-journal'
import { kindOf } from './run-status'
import { explain } from './verbs/failures'
import { directMemberChange } from './verbs/members'
import { directOptions } from './verbs/options'
import { directReshard } from './verbs/reshard'
import { directUpgrade } from './verbs/restart'

const UNREADABLE = fail(
  'unknown-outcome',
  t`A change to this cluster was interrupted, and its record (operation.json) cannot be read.`,
  RETRY_HINT,
)

/** Returns the plan that finishes the change of an earlier version, or null if none can. */
function planOf(cluster: Cluster, { operation: { kind }, data }: OlderJournal): DirectPlan | null {
  const {
    by,
    old = data?.nodeId,
    member = 'voter',
    host,
    acceptLoss = false,
    options,
    nodeIds,
    planId,
    replicas,
  } = data ?? {}
  // Without members it was made for a stopped cluster, whose members now run with what was saved.
  if (kind === 'options' && options && nodeIds?.length) return directOptions(cluster, { options, nodeIds, plan: null })
  if (kind === 'upgrade' && nodeIds) return directUpgrade(cluster, nodeIds)
  if (kind === 'shards' && planId !== undefined && replicas) return directReshard({ planId, replicas })
  if (kind === 'add' && by) return directMemberChange(cluster, { kind, member }, { host, newId: by })
  if (kind === 'remove' && old) return directMemberChange(cluster, { kind, nodeId: old, acceptLoss }, {})
  if (kind !== 'replace' || !old || !by) return null
  const successor = { host, newId: by, kind: MEMBER_KINDS.find((each) => each === data?.kind) }
  return directMemberChange(cluster, { kind, nodeId: old, acceptLoss }, successor)
}

const showFailed = (
  { operations, options }: Cluster,
  about: Pick<Operation, 'kind' | 'startedAtMs' | 'steps'>,
  failure: Failure,
): void => operations.show({ ...about, phase: 'failed', failure, endedAtMs: options.nowMs() })

async function adopt(cluster: Cluster, operations: Operations, older: OlderJournal): Promise<void> {
  const plan = planOf(cluster, older)
  if (plan === null) {
    cluster.operations.forgetOlder()
    return showFailed(
      cluster,
      older.operation,
      (older.operation.kind === 'interrupted' ? UNREADABLE : INTERRUPTED).error,
    )
  }
  const started = await runDirectly(cluster, operations, { ...plan, author: 'an earlier console', hasBegun: true })
  if (!started.ok) showFailed(cluster, older.operation, started.error)
}

export async function resumeInterrupted(cluster: Cluster, operations: Operations): Promise<void> {
  if (cluster.operations.current !== null) return
  const [{ older }, latest] = [cluster.operations, operations.latestRun(cluster.file.clusterId)]
  const run = latest?.state === 'interrupted' ? latest : null
  const kind = run && kindOf(run.plan)
  if (run && (run.plan.isPersistent ?? (older?.data && kind === older.operation.kind)))
    await operations.resume(run.plan.id)
  else if (older !== null) await adopt(cluster, operations, older)
  else if (run?.plan.isDirect) {
    // Its caller is gone, and only repeats it after a look at the members.
    await operations.giveUp(run.plan.id, explain(INTERRUPTED.error))
    if (kind !== null) showFailed(cluster, { kind, startedAtMs: run.startedAtMs, steps: [] }, INTERRUPTED.error)
  }
  const { latest: active } = cluster.operations
  if (!older?.isCancelled || isSwapping(older) || active === null) return
  // Only a step that the run has sent is rolled back.
  active.report({ isCancelling: true })
  void firstResult(cluster, active).then(() => operations.cancel(active.run.plan.id))
}

/** Resumes or ends the change that an earlier console left unfinished, once the cluster has started. */
import type { Operations } from '../operations'
import type { Cluster } from './cluster'
import { INTERRUPTED } from './direct-run'
import { migrateOlderJournal } from './older-journal'
import { kindOf } from './run-status'
import { explain } from './verbs/failures'

export async function resumeInterrupted(cluster: Cluster, operations: Operations): Promise<void> {
  if (cluster.operations.current !== null) return
  const latest = operations.latestRun(cluster.file.clusterId)
  const run = latest?.state === 'interrupted' ? latest : null
  if (run?.plan.isPersistent) await operations.resume(run.plan.id)
  else if (run?.plan.isDirect) {
    // Its caller is gone, and only repeats it after a look at the members.
    const [kind, failure] = [kindOf(run.plan), INTERRUPTED.error]
    await operations.giveUp(run.plan.id, explain(failure))
    const times = { startedAtMs: run.startedAtMs, endedAtMs: cluster.options.nowMs() }
    if (kind !== null) cluster.operations.show({ kind, ...times, steps: [], phase: 'failed', failure })
  }
  await migrateOlderJournal(cluster, operations, run !== null)
}

/**
 * A shard change. The console commits it to the shard table; the members execute it, whether or not a
 * console is connected.
 */
import { fail, ok, t, type Result } from '#core/base'
import type { NodeObservation, ShardTable } from '#core/observation'
import { placementIn } from '#core/observe'
import { changeTable, CONFIGURATION_GROUP, groupOf, isPlanRunning, type PlanChange } from '#managed/core/shards'
import type { ShardsProgress } from '#contract/managed-change'
import type { ShardChange, ShardsPlan } from '#contract/shards'
import { sleep } from '../../platform/time/wait'
import type { Cluster } from '../cluster'
import type { ControlCode } from '../control-requests'
import { MANAGED_LIMITS } from '../limits'
import { respondingNodes, currentTable, groupIn, groupOfEntry, hasMembers } from './groups'
import { planChange, type PlannedShardChange } from './plan'
import { planOutcome, blockerOf, blockerTimeout, slotProgress } from './progress'
import {
  allGroupsHaveLeaders,
  nodesOf,
  observeUntil,
  placementOf,
  sendChange,
  stableObservations,
  type TableCode,
} from './table'
import { STATE_NAMES } from '../process-texts'

/** `replicas` lists the groups whose members change, with their previous members. */
export interface WatchedPlan {
  readonly planId: number
  readonly replicas: readonly { readonly group: number; readonly from: readonly string[] }[]
}

/** Polls the members, and returns their progress or how they have ended. It changes something only to cancel. */
type PlanWatcher = (isCancelling: boolean) => Promise<Result<ShardsProgress | 'done' | 'cancelled'>>

export async function planAgainstCluster(
  cluster: Cluster,
  wanted: ShardChange,
): Promise<Result<PlannedShardChange, TableCode | 'invalid-input'>> {
  const observations = cluster.file.shards === undefined ? [] : await stableObservations(cluster)
  const placement = placementOf(cluster, observations)
  if (!placement.ok) return placement
  const limits = cluster
    .state()
    .faults.flatMap(({ fault }) => (fault.kind === 'link' ? (fault.bytesPerSecondMax ?? []) : []))
  const result = planChange(
    { table: placement.value.table, nodes: nodesOf(cluster), observations, bytesPerSecondMax: Math.min(...limits) },
    wanted,
  )
  if (!result.ok) return result
  const { plan, change } = result.value
  const busy =
    cluster.phase === 'running'
      ? cluster.operations.busyError
      : fail('wrong-state', t`The cluster is ${STATE_NAMES[cluster.phase]}.`, t`Try again once the cluster is running.`)
          .error
  return ok({
    change,
    plan: { ...plan, refused: isPlanRunning(placement.value.table) ? plan.refused : (busy ?? plan.refused) },
  })
}

export async function planShards(
  cluster: Cluster,
  wanted: ShardChange,
): Promise<Result<ShardsPlan, TableCode | 'invalid-input'>> {
  const result = await planAgainstCluster(cluster, wanted)
  return result.ok ? ok(result.value.plan) : result
}

/**
 * Proposes the change. The table rejects duplicates, so after an unknown outcome the change is resent and the table
 * then checked.
 */
export async function propose(cluster: Cluster, change: PlanChange): Promise<Result<null, ControlCode>> {
  const sent = await sendChange(cluster, change)
  if (sent.ok || sent.error.code !== 'unknown-outcome') return sent
  const isApplied =
    (await sendChange(cluster, change)).ok ||
    placementIn(await stableObservations(cluster))?.table.plan.id === change.after + 1
  return isApplied ? ok(null) : sent
}

/** Shows the progress of a plan that has no run in this console, until it ends or a run starts. */
export function trackRunningPlan(cluster: Cluster): void {
  const { operations, file, phase, options } = cluster
  if (file.shards === undefined || phase !== 'running' || operations.busyError || operations.resuming) return
  const table = currentTable(cluster.moment().observations)
  if (table === null || !isPlanRunning(table)) return
  operations.show({ kind: 'shards', startedAtMs: options.nowMs(), phase: 'running', steps: [], failure: null })
  void showProgress(cluster, watchPlan(cluster, { planId: table.plan.id, replicas: [] }))
}

async function showProgress({ operations, options }: Cluster, watch: PlanWatcher): Promise<void> {
  for (const startedAtMs = operations.operation?.startedAtMs; ; await sleep(MANAGED_LIMITS.leaderSearchEveryMs)) {
    const progress = await watch(operations.operation?.phase === 'cancelling')
    const { operation, isClosed } = operations
    if (isClosed || operation === null || operation.startedAtMs !== startedAtMs) return
    const ended = { ...operation, endedAtMs: options.nowMs() }
    if (!progress.ok) return operations.show({ ...ended, phase: 'failed', failure: progress.error })
    if (typeof progress.value === 'string') return operations.show({ ...ended, phase: progress.value })
    operations.show({ ...operation, shards: progress.value })
  }
}

export function watchPlan(cluster: Cluster, { planId, replicas }: WatchedPlan): PlanWatcher {
  const [progressOf, hasTimedOut] = [slotProgress(), blockerTimeout()]
  let leadersDueMs: number | undefined
  return async (isCancelling) => {
    const { observations } = await cluster.refresh()
    if (cluster.phase !== 'running')
      return fail(
        'wrong-state',
        t`The cluster was stopped in the meantime.`,
        t`Start the cluster, and the members will resume the change.`,
      )
    const placement = placementIn(observations)
    if ((currentTable(observations)?.plan.id ?? planId) < planId)
      return fail(
        'unknown-outcome',
        t`The requested change was not recorded in the slot table.`,
        t`Request the change again.`,
      )
    if (placement === null || placement.table.plan.id < planId)
      return ok({ slots: 0, slotsMoved: 0, groupsLeft: [], leftMs: null, waitsFor: { group: CONFIGURATION_GROUP } })
    const { table } = placement
    const pendingGroups = table.groups.filter(
      (entry) =>
        replicas.some(({ group }) => group === entry.id) &&
        !hasMembers(groupOfEntry(observations, entry), entry.wanted),
    )
    const progress = { ...progressOf(placement, performance.now()), groupsLeft: pendingGroups.map(({ id }) => id) }
    if (isPlanRunning(table)) {
      if (groupIn(observations, CONFIGURATION_GROUP).leaderId === null)
        return ok({ ...progress, leftMs: null, waitsFor: { group: CONFIGURATION_GROUP } })
      // The next poll shows whether the table accepted it.
      const cancel = { kind: 'cancel', after: table.plan.id } as const
      if (isCancelling && changeTable(table, cancel).ok) await sendChange(cluster, cancel)
      return ok(progress)
    }
    if (isCancelling && pendingGroups.length > 0)
      return (await restoreMembers(
        cluster,
        table,
        replicas.filter(({ group }) => progress.groupsLeft.includes(group)),
      ))
        ? ok('cancelled')
        : ok(progress)
    const end = planOutcome(table)
    if (!end.ok || end.value === 'cancelled') return end
    const [blocker] = pendingGroups.flatMap(
      (entry) => blockerOf(groupOfEntry(observations, entry), entry.wanted, respondingNodes(observations)) ?? [],
    )
    if (blocker)
      return hasTimedOut(blocker)
        ? fail('not-caught-up', blocker.text, t`Bring the members back. The group then resumes automatically.`)
        : ok(progress)
    // The change succeeds even if a preferred leader cannot lead.
    leadersDueMs ??= performance.now() + (table.plan.kind === 'balance' ? MANAGED_LIMITS.spreadLeadersTimeoutMs : 0)
    return ok(areLeadersSpread(observations) || performance.now() >= leadersDueMs ? 'done' : progress)
  }
}

/** Reassigns these groups to their previous members. */
async function restoreMembers(
  cluster: Cluster,
  table: ShardTable,
  replicas: WatchedPlan['replicas'],
): Promise<boolean> {
  const groups = replicas.map(({ group: id, from: wanted }) => ({
    id,
    wanted,
    preferredLeader: wanted.find((each) => each === groupOf(table, id)?.preferredLeader) ?? wanted[0] ?? '',
  }))
  return (await sendChange(cluster, { kind: 'assign', version: table.version, groups })).ok
}

const areLeadersSpread = (observations: readonly NodeObservation[]): boolean =>
  (placementIn(observations)?.table.groups ?? []).every(
    (entry) =>
      !respondingNodes(observations).includes(entry.preferredLeader) ||
      groupOfEntry(observations, entry).leaderId === entry.preferredLeader,
  )

/**
 * Waits until every group of a just-started cluster accepts writes. A new cluster gets extra time to spread its
 * leaders.
 */
export async function waitForLeaders(cluster: Cluster | undefined, isNew = false): Promise<void> {
  if (cluster?.file.shards === undefined) return
  const isDown = (): boolean => cluster.state().nodes.some(({ state }) => state !== 'running' && state !== 'starting')
  const observations = await observeUntil(
    cluster,
    isDown() ? MANAGED_LIMITS.steadyTimeoutMs : MANAGED_LIMITS.groupsLedTimeoutMs,
    allGroupsHaveLeaders,
  )
  if (isNew && allGroupsHaveLeaders(observations))
    await observeUntil(
      cluster,
      MANAGED_LIMITS.preferredLeadTimeoutMs,
      (now) => allGroupsHaveLeaders(now) && areLeadersSpread(now),
    )
}

/**
 * A change of the shards as an operation. The console puts it into the table; the members carry it out, with a console
 * or without.
 */
import * as v from 'valibot'
import { fail, ok, type Result } from '../../../../core/base'
import type { NodeObservation, ShardTable } from '../../../../core/observation'
import { placementIn } from '../../../../core/observe'
import { changeTable, CONFIGURATION_GROUP, groupOf, isPlanRunning, type PlanChange } from '../../../../core/shards'
import { sandboxNodeId } from '../../../../contract/fields'
import { shardGroupId, type ShardChange, type ShardsPlan, type ShardsRefusal } from '../../../../contract/shards'
import type { Watch, Work } from '../../operations'
import type { HostCode } from '../../hosts'
import type { Cluster } from '../cluster'
import type { ControlCode } from '../controls'
import { SANDBOX_LIMITS } from '../limits'
import { answeringIn, currentTable, groupIn, groupOfEntry, hasMembers } from './groups'
import { planChange, type Planned } from './plan'
import { endOf, hindranceOf, patience, slotProgress } from './progress'
import { areAllLed, nodesOf, observeUntil, placementOf, sendChange, steadyWords, type TableCode } from './table'

/** `replicas`: the groups that get other members, with those that they had. */
export const watchedSchema = v.object({
  planId: v.number(),
  replicas: v.array(v.object({ group: shardGroupId, from: v.pipe(v.array(sandboxNodeId), v.readonly()) })),
})
type Watched = v.InferOutput<typeof watchedSchema>

async function planned(cluster: Cluster, wanted: ShardChange): Promise<Result<Planned, TableCode | 'invalid-input'>> {
  const observations = cluster.file.shards === undefined ? [] : await steadyWords(cluster)
  const placement = placementOf(cluster, observations)
  if (!placement.ok) return placement
  const limits = cluster
    .state()
    .faults.flatMap(({ fault }) => (fault.kind === 'link' ? (fault.bytesPerSecondMax ?? []) : []))
  const made = planChange(
    { table: placement.value.table, nodes: nodesOf(cluster), observations, bytesPerSecondMax: Math.min(...limits) },
    wanted,
  )
  if (!made.ok) return made
  const { plan, change } = made.value
  const busy =
    cluster.phase === 'running'
      ? cluster.operations.refusal
      : fail('wrong-state', `The cluster is ${cluster.phase}.`, 'Try again once it runs.').error
  return ok({
    change,
    plan: { ...plan, refused: isPlanRunning(placement.value.table) ? plan.refused : (busy ?? plan.refused) },
  })
}

export async function planShards(
  cluster: Cluster,
  wanted: ShardChange,
): Promise<Result<ShardsPlan, TableCode | 'invalid-input'>> {
  const made = await planned(cluster, wanted)
  return made.ok ? ok(made.value.plan) : made
}

/** Answers once the table has the change. */
export async function changeShards(
  cluster: Cluster,
  wanted: ShardChange,
): Promise<Result<ShardsPlan, TableCode | ShardsRefusal | ControlCode | HostCode | 'invalid-input'>> {
  const made = await planned(cluster, wanted)
  if (!made.ok) return made
  const { plan, change } = made.value
  if (plan.refused !== null) return { ok: false, error: plan.refused }
  const data = { planId: plan.table.plan.id, replicas: plan.replicas.map(({ group, from }) => ({ group, from })) }
  const begun = await cluster.operations.start({ ...watching(cluster, data), begin: () => propose(cluster, change) })
  return begun.ok ? ok(plan) : begun
}

/**
 * The table refuses a copy of a change that it has. So after an unknown outcome the change is sent again, and then the
 * table says.
 */
async function propose(cluster: Cluster, change: PlanChange): Promise<Result<null, ControlCode>> {
  const sent = await sendChange(cluster, change)
  if (sent.ok || sent.error.code !== 'unknown-outcome') return sent
  const isTaken =
    (await sendChange(cluster, change)).ok ||
    placementIn(await steadyWords(cluster))?.table.plan.id === change.after + 1
  return isTaken ? ok(null) : sent
}

/** Also what a later console goes on with: whether the change has begun, the table says. */
export const watching = (cluster: Cluster, data: Watched): Work<null, never> => ({
  kind: 'shards',
  data,
  begin: () => Promise.resolve(ok(null)),
  watch: watchPlan(cluster, data),
})

/** Shows a plan that runs as an operation, also if another console began it. */
export async function showRunningPlan(cluster: Cluster): Promise<void> {
  if (cluster.file.shards === undefined || cluster.phase !== 'running' || cluster.operations.refusal !== null) return
  const table = currentTable(cluster.moment().observations)
  if (table !== null && isPlanRunning(table))
    await cluster.operations.show('shards', watchPlan(cluster, { planId: table.plan.id, replicas: [] }))
}

function watchPlan(cluster: Cluster, { planId, replicas }: Watched): Watch {
  const [progressOf, isOver] = [slotProgress(), patience()]
  let leadersDueMs: number | undefined
  return async (isCancelling) => {
    const { observations } = await cluster.observeAnew()
    if (cluster.phase !== 'running')
      return fail(
        'wrong-state',
        'The cluster was stopped meanwhile.',
        'Start it, and the members go on with the change.',
      )
    const placement = placementIn(observations)
    if ((currentTable(observations)?.plan.id ?? planId) < planId)
      return fail('unknown-outcome', 'The change is not in the table of slots.', 'Ask for it again.')
    if (placement === null || placement.table.plan.id < planId)
      return ok({ slots: 0, slotsMoved: 0, groupsLeft: [], leftMs: null, waitsFor: { group: CONFIGURATION_GROUP } })
    const { table } = placement
    const left = table.groups.filter(
      (entry) =>
        replicas.some(({ group }) => group === entry.id) &&
        !hasMembers(groupOfEntry(observations, entry), entry.wanted),
    )
    const progress = { ...progressOf(placement, performance.now()), groupsLeft: left.map(({ id }) => id) }
    if (isPlanRunning(table)) {
      if (groupIn(observations, CONFIGURATION_GROUP).leaderId === null)
        return ok({ ...progress, leftMs: null, waitsFor: { group: CONFIGURATION_GROUP } })
      // The next look shows whether the table has taken it.
      const cancel = { kind: 'cancel', after: table.plan.id } as const
      if (isCancelling && changeTable(table, cancel).ok) await sendChange(cluster, cancel)
      return ok(progress)
    }
    if (isCancelling && left.length > 0)
      return (await keepMembers(
        cluster,
        table,
        replicas.filter(({ group }) => progress.groupsLeft.includes(group)),
      ))
        ? ok('cancelled')
        : ok(progress)
    const end = endOf(table)
    if (!end.ok || end.value === 'cancelled') return end
    const [hindrance] = left.flatMap(
      (entry) => hindranceOf(groupOfEntry(observations, entry), entry.wanted, answeringIn(observations)) ?? [],
    )
    if (hindrance)
      return isOver(hindrance)
        ? fail('not-caught-up', hindrance.text, 'Bring the members back. The group then goes on by itself.')
        : ok(progress)
    // The change is done even if a preferred leader cannot lead.
    leadersDueMs ??= performance.now() + (table.plan.kind === 'balance' ? SANDBOX_LIMITS.spreadLeadersTimeoutMs : 0)
    return ok(areLeadersSpread(observations) || performance.now() >= leadersDueMs ? 'done' : progress)
  }
}

/** Gives these groups the members back that they had. */
async function keepMembers(cluster: Cluster, table: ShardTable, replicas: Watched['replicas']): Promise<boolean> {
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
      !answeringIn(observations).includes(entry.preferredLeader) ||
      groupOfEntry(observations, entry).leaderId === entry.preferredLeader,
  )

/**
 * Waits until every group of a cluster that was just started takes writes. The leaders of a new cluster get a moment
 * more to spread.
 */
export async function untilLed(cluster: Cluster | undefined, isNew = false): Promise<void> {
  if (cluster?.file.shards === undefined) return
  const isDown = (): boolean => cluster.state().nodes.some(({ state }) => state !== 'running' && state !== 'starting')
  const observations = await observeUntil(
    cluster,
    isDown() ? SANDBOX_LIMITS.steadyTimeoutMs : SANDBOX_LIMITS.groupsLedTimeoutMs,
    areAllLed,
  )
  if (isNew && areAllLed(observations))
    await observeUntil(cluster, SANDBOX_LIMITS.preferredLeadTimeoutMs, (now) => areAllLed(now) && areLeadersSpread(now))
}

/**
 * What all verbs read from the members: who leads, and who streams. The DCS is never taken as evidence of streaming.
 */
import type { Explanation } from '#contract/plans'
import { t, TextError } from '#core/base'
import { bystandersCondition } from '#console/operations/members'
import { UNARCHIVED_BYTES_MAX } from '#core/observe'
import { OperationError, type ClusterSnapshot, type Condition } from '#console/operations/verb'
import { retry } from '#console/platform/time/wait'
import { isNeverSynchronous } from '../promotion'
import { acceptsWrites, lockHolderOf, walEndOf, type Cluster, type MemberStatus } from '../responses'
import { ask, type Member, type PatroniContext, type PatroniControl } from './control'

/** PostgreSQL truncates application_name. */
export const APPLICATION_NAME_MAX = 63
export const CATCH_UP = { timeoutMs: 3_000, intervalMs: 50 }
/** Covers the timeouts of the reads in one check. */
export const CHECK_TIMEOUT_MS = 15_000
export const PLAN_AGAIN = t`Check the cluster, and make a new plan.`

export interface Leader extends Member {
  /** Null if any timeline will do. */
  readonly timeline: string | null
}

export interface Standby extends Member {
  readonly isStreaming: boolean
  readonly isSynchronous: boolean
  readonly isFedFromArchive?: boolean
}

/** The cluster when the plan is made. */
export interface Topology {
  readonly leader: Leader
  readonly standbys: readonly Standby[]
  readonly synchronousMode: 'off' | 'on' | 'strict'
  /** synchronous_node_count. Default: 1. */
  readonly synchronousCount?: number
  readonly hasScheduledSwitchover: boolean
}

/** By member id. A member that does not respond is missing. */
export type Statuses = ReadonlyMap<string, MemberStatus>

export const membersOf = ({ moment }: ClusterSnapshot): Member[] =>
  moment.expected.map(({ id, name }) => ({ id, name }))
export const allOf = ({ leader, standbys }: Topology): Member[] => [leader, ...standbys]
export const without = <Each extends Member>(members: readonly Each[], { id }: Member): Each[] =>
  members.filter((each) => each.id !== id)

/** `role` alone stays as it was after PostgreSQL has stopped. */
export const leads = (status: MemberStatus): boolean =>
  acceptsWrites(status) || (status.role === 'standby_leader' && Boolean(status.xlog))

export const streamsFrom = (upstream: MemberStatus, { name }: Member): boolean =>
  upstream.replication.some(
    ({ application_name, state }) => application_name === name.slice(0, APPLICATION_NAME_MAX) && state === 'streaming',
  )

/** From the leader, or from another standby. */
export const isStreaming = (statuses: Statuses, member: Member): boolean =>
  Boolean(statuses.get(member.id)?.xlog) && [...statuses.values()].some((each) => streamsFrom(each, member))

/** Without the tag, archive recovery means that streaming has failed. */
const replaysArchive = ({ tags, replication_state, xlog }: MemberStatus): boolean =>
  tags.nostream === true && replication_state === 'in archive recovery' && xlog?.paused === false

/** Itself, or through the standby that it streams from. */
const isFedFromArchive = (statuses: Statuses, member: Member): boolean =>
  [...statuses].some(([id, status]) => replaysArchive(status) && (id === member.id || streamsFrom(status, member)))

export const isSynchronousIn = ({ members }: Cluster, { name }: Member): boolean =>
  members.some((each) => each.name === name && ['sync_standby', 'quorum_standby'].includes(each.role))

export async function readStatuses(context: PatroniContext, members: readonly Member[]): Promise<Statuses> {
  const results = await Promise.allSettled(
    members.map(async ({ id }) => [id, await context.control(id).status()] as const),
  )
  return new Map(results.flatMap((each) => (each.status === 'fulfilled' ? [each.value] : [])))
}

/** Reads the DCS through whichever member answers first. */
export const readStore = <Value>(
  context: PatroniContext,
  members: readonly Member[],
  read: (control: PatroniControl) => Promise<Value>,
): Promise<Value> =>
  Promise.any(members.map(async ({ id }) => read(context.control(id)))).catch((cause: unknown) => {
    throw new TextError(t`no member can read the store`, { cause })
  })

export const readCluster = (context: PatroniContext, members: readonly Member[]): Promise<Cluster> =>
  readStore(context, members, (control) => control.cluster())

export async function inspectTopology(
  context: PatroniContext,
  snapshot: ClusterSnapshot,
): Promise<{ readonly topology: Topology; readonly statuses: Statuses }> {
  const members = membersOf(snapshot)
  const [statuses, cluster] = await Promise.all([
    readStatuses(context, members),
    readCluster(context, members).catch(() => null),
  ])
  const leader = members.find(({ name }) => cluster !== null && name === lockHolderOf(cluster)?.name)
  const status = leader && statuses.get(leader.id)
  if (cluster === null || leader === undefined || status === undefined || !leads(status))
    throw new OperationError({
      message: t`No responding member both holds the leader lock and is running as the primary.`,
      advice: t`Check the store and the leader, and wait until Patroni has a leader again.`,
    })
  const settings = await ask(leader, () => context.control(leader.id).settings())
  const isStandbyCluster = !acceptsWrites(status)
  const mode = settings.synchronous_mode_strict ? 'strict' : 'on'
  const topology: Topology = {
    leader: { ...leader, timeline: isStandbyCluster ? null : (status.timeline?.toString() ?? null) },
    standbys: without(members, leader).map((member) => ({
      ...member,
      isStreaming: isStreaming(statuses, member) && !isFedFromArchive(statuses, member),
      isFedFromArchive: isFedFromArchive(statuses, member),
      isSynchronous: isSynchronousIn(cluster, member),
    })),
    synchronousMode: settings.synchronous_mode === false || isStandbyCluster ? 'off' : mode,
    synchronousCount: settings.synchronous_node_count,
    hasScheduledSwitchover: Boolean(cluster.scheduled_switchover),
  }
  return { topology, statuses }
}

export const isOnTimeline = ({ timeline }: Leader, status: MemberStatus): boolean =>
  timeline === null || status.timeline?.toString() === timeline

/** Returns how leader, timeline or membership differ from the plan, or null. */
export async function whyChanged(
  context: PatroniContext,
  topology: Topology,
  leader = topology.leader,
): Promise<Explanation | null> {
  const control = context.control(leader.id)
  const [status, cluster] = await ask(leader, () => Promise.all([control.status(), control.cluster()]))
  if (!leads(status) || lockHolderOf(cluster)?.name !== leader.name || !isOnTimeline(leader, status))
    return { message: t`${leader.name} is no longer the leader, or is on another timeline.`, advice: PLAN_AGAIN }
  const joined = cluster.members.find(({ name }) => allOf(topology).every((each) => each.name !== name))?.name
  return joined === undefined ? null : { message: t`${joined} has joined the cluster.`, advice: PLAN_AGAIN }
}

export const leaderUnchanged = (topology: Topology): Condition<PatroniControl> => ({
  code: 'leader-unchanged',
  text: t`${topology.leader.name} is the primary, and holds the leader lock`,
  check: (context) => whyChanged(context, topology),
})

/** Returns how many bytes the standby has not replayed, after a short wait, of the WAL that `leading` reports. */
export async function remainingLag(
  context: PatroniContext,
  leading: MemberStatus,
  { id }: Member,
  allowed = 0n,
): Promise<bigint> {
  const position = walEndOf(leading)
  if (position === null) throw new TextError(t`the leader reports no WAL position`)
  return retry(
    async () => position - allowed - ((await context.control(id).status()).xlog?.replayed_location ?? 0n),
    (lag) => lag > 0n,
    { ...CATCH_UP, signal: context.signal },
  )
}

/** True if the standby replays, within a short wait, all of the leader's WAL that can have reached it. */
export async function keepsUp(
  context: PatroniContext,
  statuses: Statuses,
  leading: MemberStatus,
  member: Member,
): Promise<boolean> {
  const isArchived = isFedFromArchive(statuses, member)
  if (!isArchived && !isStreaming(statuses, member)) return false
  return (await remainingLag(context, leading, member, isArchived ? UNARCHIVED_BYTES_MAX : 0n)) <= 0n
}

/** True if as many standbys confirm the leader's commits as it waits for. */
export function canCommit(topology: Topology, leading: MemberStatus, cluster: Cluster): boolean {
  const { synchronousMode, synchronousCount = 1 } = topology
  const listed = allOf(topology).filter((each) => isSynchronousIn(cluster, each)).length
  const needed = Math.max(Number(synchronousMode === 'strict'), Math.min(synchronousCount, listed))
  const confirming = leading.replication.filter(
    ({ state, sync_state }) => state === 'streaming' && ['sync', 'quorum'].includes(sync_state),
  )
  return synchronousMode === 'off' || confirming.length >= needed
}

/** Patroni never fails back, so the error is definite once another member holds the leader lock. */
async function notLeadingError(context: PatroniContext, topology: Topology, leader: Member): Promise<TextError> {
  const cluster = await readCluster(context, allOf(topology)).catch(() => null)
  const holder = (cluster && lockHolderOf(cluster)?.name) ?? leader.name
  return holder === leader.name
    ? new TextError(t`${leader.name} is not responding as the leader`)
    : new OperationError({
        message: t`${holder} has taken the leader lock from ${leader.name}.`,
        advice: t`Writes that ${leader.name} accepted may be missing. Copy its data directory before Patroni rewinds it.`,
      })
}

/**
 * True if the standbys keep up, and, in synchronous mode, a standby confirms commits again. Only members that
 * replicated at the time of the plan are asked: others may hang.
 */
export async function haveCaughtUp(
  context: PatroniContext,
  topology: Topology,
  leader: Member,
  standbys: readonly Member[],
): Promise<boolean> {
  const asked = [
    topology.leader,
    ...topology.standbys.filter((each) => each.isStreaming || each.isFedFromArchive),
    ...standbys,
  ]
  const statuses = await readStatuses(context, [...new Map(asked.map((each) => [each.id, each])).values()])
  const leading = statuses.get(leader.id)
  if (leading === undefined || !leads(leading)) throw await notLeadingError(context, topology, leader)
  if ((await Promise.all(standbys.map((each) => keepsUp(context, statuses, leading, each)))).includes(false))
    return false
  const mayConfirm = standbys.some((each) => {
    const status = statuses.get(each.id)
    return status && streamsFrom(leading, each) && !status.tags.nofailover && !isNeverSynchronous(status, status.tags)
  })
  if (topology.synchronousMode === 'off' || !mayConfirm) return true
  const cluster = await context.control(leader.id).cluster()
  return allOf(topology).some((each) => isSynchronousIn(cluster, each))
}

/** Unknown, and waivable, while one of the members does not respond. `consequence` says what a waiver means. */
export const othersRespond = (
  members: readonly Member[],
  consequence: Explanation['message'],
): Condition<PatroniControl> =>
  bystandersCondition(
    async (context) => {
      const statuses = await readStatuses(context, members)
      return members.filter(({ id }) => !statuses.has(id))
    },
    { timeoutMs: CHECK_TIMEOUT_MS, consequence },
  )

/** The failures that the cluster tolerates while one working member is away, and afterwards. */
export function toleranceWithoutOne({ derivation }: ClusterSnapshot): { during: number | null; after: number | null } {
  const { canLose } = derivation.margin
  return { during: canLose === null ? null : canLose - 1, after: canLose }
}

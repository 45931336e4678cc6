/**
 * Whether a standby can take over without a loss. Patroni itself promotes one that has stopped streaming, as long as it
 * lacks less than maximum_lag_on_failover, and then rewinds the members that had the writes.
 */
import { t, type Translations } from '#core/base'
import type { Explanation } from '#contract/plans'
import type { ClusterSnapshot } from '#console/operations/verb'
import { failoverTagBlocker } from '../promotion'
import { lockHolderOf, type Cluster, type MemberStatus } from '../responses'
import { ask, type Member, type PatroniContext } from './control'
import { CATCH_UP, isSynchronousIn, leads, remainingLag, streamsFrom } from './members'
import type { Standby, Statuses, Topology } from './members'

const refusal = (message: Translations, remedy: Translations): Explanation => ({
  message,
  advice: t`${remedy}, or choose another member.`,
})

export interface Evidence {
  readonly leading: MemberStatus
  readonly own: MemberStatus
  /** As the candidate reads it, which shows that it reaches the DCS. */
  readonly cluster: Cluster
}

/** Pure. */
export function whyNotPromotable(
  { leader, synchronousMode }: Pick<Topology, 'leader' | 'synchronousMode'>,
  candidate: Member,
  { leading, own, cluster }: Evidence,
): Explanation | null {
  const { name } = candidate
  const setting = failoverTagBlocker(own, own.tags)?.setting ?? (own.watchdog_failed ? 'watchdog_failed' : null)
  if (setting !== null)
    return refusal(
      t`${name} is not eligible for promotion (${setting}).`,
      t`Change that setting in the member’s configuration`,
    )
  if (!own.xlog || leads(own))
    return refusal(
      t`PostgreSQL on ${name} is not running as a standby (${own.role}, ${own.state}).`,
      t`Read the member’s log`,
    )
  if (!streamsFrom(leading, candidate))
    return refusal(
      t`${name} is not streaming from ${leader.name}. Promoting it would erase the writes that it lacks.`,
      t`Repair the member’s replication`,
    )
  if (own.xlog.paused)
    return refusal(t`Replay is paused on ${name}.`, t`Run SELECT pg_wal_replay_resume() on that member`)
  if (lockHolderOf(cluster)?.name !== leader.name || cluster.members.every((each) => each.name !== name))
    return refusal(
      t`According to ${name}, the store does not list both ${name} and the leader ${leader.name}.`,
      t`Check the member’s connection to the store`,
    )
  if (synchronousMode !== 'off' && !isSynchronousIn(cluster, candidate))
    return refusal(
      t`${name} is not a synchronous standby, and in synchronous mode Patroni promotes only synchronous standbys.`,
      t`Wait until the member is a synchronous standby`,
    )
  return null
}

/** Reads the evidence now. The leader can list a standby that is cut off as streaming, so it must also catch up. */
export async function whyNotReady(
  context: PatroniContext,
  topology: Topology,
  candidate: Member,
): Promise<Explanation | null> {
  const { leader } = topology
  const control = context.control(candidate.id)
  const [own, cluster] = await ask(candidate, () => Promise.all([control.status(), control.cluster()]))
  const leading = await ask(leader, () => context.control(leader.id).status())
  const unfit = whyNotPromotable(topology, candidate, { leading, own, cluster })
  if (unfit !== null) return unfit
  const lag = await ask(candidate, () => remainingLag(context, leading, candidate))
  const seconds = CATCH_UP.timeoutMs / 1_000
  return lag <= 0n
    ? null
    : refusal(
        t`${candidate.name} is lagging, delayed or cut off: after ${seconds} s it has still not replayed ${lag} bytes.`,
        t`Wait until the member has caught up`,
      )
}

/** An idle standby does not show its delay in the REST API. A database login does. */
export function whyDelayed({ moment }: ClusterSnapshot, { id, name }: Member): Explanation | null {
  const isDelayed = moment.observations
    .flatMap(({ groups }) => groups.flatMap(({ ineligible = [] }) => ineligible))
    .some(({ memberId, setting }) => memberId === id && setting === 'recovery_min_apply_delay')
  return isDelayed ? refusal(t`${name} is delayed on purpose.`, t`Remove the member’s recovery_min_apply_delay`) : null
}

export interface Choice {
  readonly candidate: Standby
  /** Null if the user named it. */
  readonly why: Translations | null
}

/** Returns null if there is no standby, or `to` names none. */
export async function chooseCandidate(
  context: PatroniContext,
  snapshot: ClusterSnapshot,
  { topology, statuses }: { readonly topology: Topology; readonly statuses: Statuses },
  to: string | undefined,
): Promise<Choice | null> {
  if (to !== undefined) {
    const candidate = topology.standbys.find(({ id }) => id === to)
    return candidate ? { candidate, why: null } : null
  }
  const ranked = await Promise.all(
    topology.standbys.map(async (candidate) => {
      const status = statuses.get(candidate.id)
      const isReady =
        status !== undefined &&
        whyDelayed(snapshot, candidate) === null &&
        (await whyNotReady(context, topology, candidate).catch(() => false)) === null
      const rank = [isReady, status !== undefined, status?.tags.failover_priority, status?.xlog?.replayed_location]
      return { candidate, isReady, rank: rank.map((each) => Number(each ?? 0)) }
    }),
  )
  const [best] = ranked.sort((a, b) => a.rank.map((each, i) => (b.rank[i] ?? 0) - each).find(Boolean) ?? 0)
  if (best === undefined) return null
  const why = best.isReady
    ? t`Among the eligible standbys that are streaming and keeping up, this one has the highest failover_priority, with ties broken by WAL position.`
    : t`No standby can be promoted now.`
  return { candidate: best.candidate, why }
}

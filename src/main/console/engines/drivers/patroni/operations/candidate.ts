/**
 * Whether a standby can take over without a loss. Patroni itself promotes one that has stopped streaming, as long as it
 * lacks less than maximum_lag_on_failover, and then rewinds the members that had the writes.
 */
import type { Translations } from '#contract/engines'
import type { Explanation } from '#contract/plans'
import { text, type ClusterSnapshot } from '#console/operations/verb'
import { failoverTagBlocker } from '../promotion'
import { lockHolderOf, type Cluster, type MemberStatus } from '../responses'
import { ask, type Member, type PatroniContext } from './control'
import { CATCH_UP, isSynchronousIn, leads, remainingLag, streamsFrom } from './members'
import type { Standby, Statuses, Topology } from './members'

const refusal = (message: Translations, remedy: Translations): Explanation => ({
  message,
  advice: text(`${remedy.en}, or choose another member.`, `${remedy['zh-CN']}，或选择其他成员。`),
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
      text(`${name} may not be promoted (${setting}).`, `${name} 不可被提升（${setting}）。`),
      text('Change that in its configuration', '请修改其配置'),
    )
  if (!own.xlog || leads(own))
    return refusal(
      text(
        `PostgreSQL on ${name} does not run as a standby (${own.role}, ${own.state}).`,
        `${name} 上的 PostgreSQL 未作为备库运行（${own.role}，${own.state}）。`,
      ),
      text('Read its log', '请查看其日志'),
    )
  if (!streamsFrom(leading, candidate))
    return refusal(
      text(
        `${name} is not streaming from ${leader.name}. Promoting it would erase the writes that it lacks.`,
        `${name} 没有从 ${leader.name} 流复制。提升它会抹掉它缺少的写入。`,
      ),
      text('Repair its replication', '请修复其复制'),
    )
  if (own.xlog.paused)
    return refusal(
      text(`Replay is paused on ${name}.`, `${name} 上的回放已暂停。`),
      text('Run SELECT pg_wal_replay_resume() there', '请在该成员上运行 SELECT pg_wal_replay_resume()'),
    )
  if (lockHolderOf(cluster)?.name !== leader.name || cluster.members.every((each) => each.name !== name))
    return refusal(
      text(
        `The store, as ${name} reads it, does not list both it and the leader ${leader.name}.`,
        `${name} 读到的配置存储中没有同时列出它和领导者 ${leader.name}。`,
      ),
      text('Check its connection to the store', '请检查它与配置存储的连接'),
    )
  if (synchronousMode !== 'off' && !isSynchronousIn(cluster, candidate))
    return refusal(
      text(
        `${name} is not a synchronous standby, and in synchronous mode Patroni promotes no other.`,
        `${name} 不是同步备库，而在同步模式下 Patroni 只提升同步备库。`,
      ),
      text('Wait until it is one', '请等待它成为同步备库'),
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
        text(
          `${candidate.name} lags, is delayed or is cut off: after ${seconds} s it has still not replayed ${lag} bytes.`,
          `${candidate.name} 落后、被设置了延迟或已被隔离：${seconds} 秒后仍有 ${lag} 字节未回放。`,
        ),
        text('Wait until it has caught up', '请等待它追上'),
      )
}

/** An idle standby does not show its delay in the REST API. A database login does. */
export function whyDelayed({ moment }: ClusterSnapshot, { id, name }: Member): Explanation | null {
  const isDelayed = moment.observations
    .flatMap(({ groups }) => groups.flatMap(({ ineligible = [] }) => ineligible))
    .some(({ memberId, setting }) => memberId === id && setting === 'recovery_min_apply_delay')
  return isDelayed
    ? refusal(
        text(`${name} is delayed on purpose.`, `${name} 被有意设置了延迟。`),
        text('Remove its recovery_min_apply_delay', '请移除其 recovery_min_apply_delay'),
      )
    : null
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
    ? text(
        'Of the standbys that stream, keep up and may be promoted, it has the highest failover_priority, and then the latest position.',
        '在正在流复制、没有落后且可被提升的备库中，它的 failover_priority 最高，其次位置最新。',
      )
    : text('No standby can be promoted now.', '目前没有可提升的备库。')
  return { candidate: best.candidate, why }
}

/**
 * Liveness of the peers on replication connections. PostgreSQL drops a frozen peer only after wal_sender_timeout or
 * wal_receiver_timeout (one minute by default), and lists it as streaming until then.
 */
import type { KnownMember } from '../../polling/membership'
import { noteOf, type PollResult } from './identity'
import type { Diagnosis } from './diagnosis'
import { updateSlotProgress, type SlotProgress } from './slot-progress'
import { updateWorkHistory, type WorkHistory } from './work-history'
import { walEndOf } from './wal-positions'
import { isUnread, servesStandby, type WalSender, type Status } from './queries'

/** Grace period after which an expected reply is overdue. */
const GRACE_MS = 3_000
/** An older message is no evidence of liveness, however rarely the peer has to send one. */
const LIVENESS_MAX_AGE_MS = { ofStandby: 15_000, ofUpstream: 5_000 } as const

/**
 * reply_time is by the standby's clock, so only its changes are reliable. The other times are by the clock of the
 * polled server.
 */
interface ReplyHistory {
  readonly replyTime: number | null
  /** When this reply was first seen, and when the standby was first seen to lack WAL after it. */
  readonly seenAtMs: number
  readonly lacksSinceMs: number | null
  /** When an earlier reply was last seen; -Infinity if none was. */
  readonly earlierAtMs: number
}

/** State derived from successive polls of one server. */
export interface PollHistory {
  readonly atMs: number
  /** Keyed by `senderKey`. */
  readonly replies: ReadonlyMap<string, ReplyHistory>
  readonly slots: ReadonlyMap<string, SlotProgress>
  readonly work: WorkHistory
}

const senderKey = ({ application, address, slot, sinceMs }: WalSender): string =>
  [application, address, slot, sinceMs].join('\n')
const lacksWal = (status: Status, { written }: WalSender): boolean =>
  (written ?? 0n) < (status.primary?.flushed ?? walEndOf(status) ?? 0n)

export function updatePollHistory(
  previous: PollHistory | null,
  status: Status,
  diagnosis: Diagnosis = {},
): PollHistory {
  const { nowMs, senders } = status
  const repliesOf = (sender: WalSender): ReplyHistory => {
    const last = previous?.replies.get(senderKey(sender))
    const replies =
      last?.replyTime === sender.repliedAtMs
        ? last
        : {
            replyTime: sender.repliedAtMs,
            seenAtMs: nowMs,
            lacksSinceMs: null,
            earlierAtMs: previous && last ? previous.atMs : -Infinity,
          }
    return { ...replies, lacksSinceMs: lacksWal(status, sender) ? (replies.lacksSinceMs ?? nowMs) : null }
  }
  return {
    atMs: nowMs,
    replies: new Map(senders.map((sender) => [senderKey(sender), repliesOf(sender)])),
    slots: updateSlotProgress(previous?.slots, status),
    work: updateWorkHistory(previous?.work, status, diagnosis),
  }
}

/** `overdue`: the peer appears down, but a skewed clock or an unread setting would have the same effect. */
export type Liveness = 'up' | 'overdue' | 'down' | 'unknown'

/** A standby acknowledges new WAL immediately, and otherwise replies every wal_receiver_status_interval. */
export function standbyLiveness(
  status: Status,
  history: PollHistory,
  sender: WalSender,
  member: KnownMember | undefined,
): Liveness {
  const { nowMs, sessions } = status
  const replies = history.replies.get(senderKey(sender))
  const intervalMs = Number(noteOf(member, 'statusIntervalMs') || status.statusIntervalMs)
  if (replies === undefined || sender.repliedAtMs === null || sender.state === 'startup') return 'unknown'
  // Both ends record when the connection started, which shows how far the standby's clock is behind.
  const clockSkewMs = Math.max(0, sender.sinceMs - Number(noteOf(member, 'receivesSinceMs') || sender.sinceMs))
  const [byClockMs, unchangedMs] = [nowMs - sender.repliedAtMs - clockSkewMs, nowMs - replies.seenAtMs]
  const sinceReplyMs = Math.max(unchangedMs, Math.min(byClockMs, nowMs - replies.earlierAtMs))
  const isAwaited = sender.sync !== 'async' && nowMs - (sessions?.waitsSinceMs ?? nowMs) >= GRACE_MS
  if (isAwaited && replies.lacksSinceMs !== null && sinceReplyMs >= GRACE_MS) return 'down'
  // Archivers and subscribers reply at their own intervals.
  if (!servesStandby(sender) || intervalMs === 0) return 'unknown'
  if (nowMs - (replies.lacksSinceMs ?? nowMs) >= GRACE_MS) return 'down'
  // In current versions, each reload of the standby's configuration starts the interval again.
  const dueMs = intervalMs + GRACE_MS + Math.max(0, Number(noteOf(member, 'reloadedAtMs')) - sender.repliedAtMs)
  if (sinceReplyMs <= dueMs) return sinceReplyMs <= LIVENESS_MAX_AGE_MS.ofStandby ? 'up' : 'unknown'
  return member !== undefined && unchangedMs > dueMs ? 'down' : 'overdue'
}

/** Returns the liveness of the configured upstream as the standby `id` sees it. */
export function upstreamLiveness(
  { status, known }: PollResult,
  id: string,
  upstream: KnownMember | undefined,
): Liveness {
  const { receiver } = status
  if (isUnread(status, 'pg_stat_wal_receiver')) return 'unknown'
  // While another standby is connected there, the fault may be this one's own.
  const isConnected = (member: KnownMember): boolean => member.id !== id && noteOf(member, 'upstream') !== ''
  if (receiver === null)
    return upstream === undefined || known.some((each) => each.id !== upstream.id && isConnected(each))
      ? 'unknown'
      : 'down'
  if (!receiver.isStreaming || receiver.silentMs === null) return 'unknown'
  // After half of wal_receiver_timeout without a message, a standby requests a reply.
  if (receiver.timeoutMs > 0 && receiver.silentMs > receiver.timeoutMs / 2 + GRACE_MS) return 'down'
  return receiver.silentMs <= LIVENESS_MAX_AGE_MS.ofUpstream ? 'up' : 'unknown'
}

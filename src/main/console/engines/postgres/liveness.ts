/**
 * Signs of life on replication connections. PostgreSQL drops a frozen peer only after wal_sender_timeout or
 * wal_receiver_timeout, a minute by default, and lists it as streaming until then.
 */
import type { KnownMember } from '../membership'
import { noteOf, type Heard } from './identity'
import { endOf } from './positions'
import { servesStandby, type Sender, type Status } from './questions'

/** A reply that is due is overdue after this long. */
const GRACE_MS = 3_000
/** An older message is no sign of life, however rarely the peer has to send one. */
const SIGN_OF_LIFE_MS = { ofStandby: 15_000, ofUpstream: 5_000 } as const

/**
 * reply_time is by the standby's clock, so only its changes are certain. Times are by the clock of the server that is
 * polled.
 */
interface Replies {
  readonly replyTime: number | null
  /** When this reply was first seen, and when the standby was first seen to lack WAL after it. */
  readonly seenAtMs: number
  readonly lacksSinceMs: number | null
  /** When an earlier reply was last seen; -Infinity if none was. */
  readonly earlierAtMs: number
}

/** What successive answers of one server show, and a single one does not. */
export interface Progress {
  readonly atMs: number
  /** By `keyOf` of each sender. */
  readonly replies: ReadonlyMap<string, Replies>
  readonly waitsSinceMs: number | null
  /**
   * How old the statement is whose commit waited for a standby in the answer before, and still does. 0 if there is
   * none.
   */
  readonly blockedMs: number
}

const keyOf = ({ application, address, slot, sinceMs }: Sender): string =>
  [application, address, slot, sinceMs].join('\n')
const lacksWal = (status: Status, { written }: Sender): boolean =>
  (written ?? 0n) < (status.primary?.flushed ?? endOf(status) ?? 0n)

export function progressAfter(before: Progress | null, status: Status): Progress {
  const {
    nowMs,
    senders,
    sessions: { waitsSinceMs },
  } = status
  const repliesOf = (sender: Sender): Replies => {
    const last = before?.replies.get(keyOf(sender))
    const replies =
      last?.replyTime === sender.repliedAtMs
        ? last
        : {
            replyTime: sender.repliedAtMs,
            seenAtMs: nowMs,
            lacksSinceMs: null,
            earlierAtMs: before && last ? before.atMs : -Infinity,
          }
    return { ...replies, lacksSinceMs: lacksWal(status, sender) ? (replies.lacksSinceMs ?? nowMs) : null }
  }
  return {
    atMs: nowMs,
    replies: new Map(senders.map((sender) => [keyOf(sender), repliesOf(sender)])),
    waitsSinceMs,
    blockedMs: waitsSinceMs !== null && waitsSinceMs === before?.waitsSinceMs ? nowMs - waitsSinceMs : 0,
  }
}

/** `overdue`: it seems down, but a wrong clock or a setting that was not read would look the same. */
export type Liveness = 'up' | 'overdue' | 'down' | 'unknown'

/** A standby confirms new WAL at once, and replies every wal_receiver_status_interval when there is none. */
export function livenessOf(
  status: Status,
  progress: Progress,
  sender: Sender,
  member: KnownMember | undefined,
): Liveness {
  const {
    nowMs,
    sessions: { waitsSinceMs },
  } = status
  const replies = progress.replies.get(keyOf(sender))
  const intervalMs = Number(noteOf(member, 'statusIntervalMs') || status.statusIntervalMs)
  if (replies === undefined || sender.repliedAtMs === null || sender.state === 'startup') return 'unknown'
  // Both ends note when the connection began, which shows how far the standby's clock is behind.
  const behindMs = Math.max(0, sender.sinceMs - Number(noteOf(member, 'receivesSinceMs') || sender.sinceMs))
  const [byClockMs, unchangedMs] = [nowMs - sender.repliedAtMs - behindMs, nowMs - replies.seenAtMs]
  const silentMs = Math.max(unchangedMs, Math.min(byClockMs, nowMs - replies.earlierAtMs))
  const isAwaited = sender.sync !== 'async' && nowMs - (waitsSinceMs ?? nowMs) >= GRACE_MS
  if (isAwaited && replies.lacksSinceMs !== null && silentMs >= GRACE_MS) return 'down'
  // Archivers and subscribers reply at a pace of their own.
  if (!servesStandby(sender) || intervalMs === 0) return 'unknown'
  if (nowMs - (replies.lacksSinceMs ?? nowMs) >= GRACE_MS) return 'down'
  if (silentMs <= intervalMs + GRACE_MS) return silentMs <= SIGN_OF_LIFE_MS.ofStandby ? 'up' : 'unknown'
  return member !== undefined && unchangedMs > intervalMs + GRACE_MS ? 'down' : 'overdue'
}

/** What the standby `id` knows of the member that it is set to follow. */
export function upstreamLivenessOf(
  { status: { receiver }, known }: Heard,
  id: string,
  upstream: KnownMember | undefined,
): Liveness {
  // While another standby is connected there, the fault may be this one's own.
  const isConnected = (member: KnownMember): boolean => member.id !== id && noteOf(member, 'upstream') !== ''
  if (receiver === null)
    return upstream === undefined || known.some((each) => each.id !== upstream.id && isConnected(each))
      ? 'unknown'
      : 'down'
  if (!receiver.isStreaming || receiver.silentMs === null) return 'unknown'
  // After half of wal_receiver_timeout without a message, a standby asks for a reply.
  if (receiver.timeoutMs > 0 && receiver.silentMs > receiver.timeoutMs / 2 + GRACE_MS) return 'down'
  return receiver.silentMs <= SIGN_OF_LIFE_MS.ofUpstream ? 'up' : 'unknown'
}

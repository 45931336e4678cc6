/** What a server reports about the standbys, archivers and subscribers that it sends WAL to. Pure. */
import {
  isUnknown,
  knownOr,
  unknown,
  type Ineligibility,
  type Measured,
  type PeerObservation,
  type Position,
  type Reading,
} from '#core/observation'
import type { KnownMember } from '../../polling/membership'
import { buildLag } from '../../polling/observation-builders'
import { noteOf, unknownPeerIdentity } from './identity'
import { standbyLiveness, type Liveness, type PollHistory } from './liveness'
import { walBytesAfter, positionOnCurrentTimeline } from './wal-positions'
import { isArchiver, servesStandby, type WalSender, type Status } from './queries'

/** PostgreSQL has no limit of its own. Promoting a standby that lags by more than this causes unplanned data loss. */
const UNFLUSHED_MAX = { bytes: 1_000_000_000n, seconds: 60 } as const

export interface Downstream {
  readonly sender: WalSender
  readonly member: KnownMember | undefined
  readonly liveness: Liveness
  readonly peer: PeerObservation
}

const isUnresponsive = (liveness: Liveness): boolean => liveness === 'down' || liveness === 'overdue'

export function buildDownstream(
  status: Status,
  history: PollHistory,
  sender: WalSender,
  member: KnownMember | undefined,
  commitsWait: boolean,
): Downstream {
  const liveness = standbyLiveness(status, history, sender, member)
  // In `startup` a standby has not reported the timeline of its positions.
  const reported = (lsn: bigint | null): bigint | null => (sender.state === 'startup' ? null : lsn)
  const at = (lsn: bigint | null): Measured<Position> => positionOnCurrentTimeline(status, reported(lsn))
  const [stage, reached, seconds] = !isArchiver(sender)
    ? (['applied', sender.replayed, sender.lagSeconds] as const)
    : sender.flushed === null
      ? (['written', sender.written, null] as const)
      : (['flushed', sender.flushed, sender.flushLagSeconds] as const)
  const peer: PeerObservation = {
    ...(member === undefined ? unknownPeerIdentity(status, sender) : { id: member.id }),
    stage,
    position: at(reached),
    flow: sender.state,
    sync: commitsWait ? sender.sync : 'async',
    stages: {
      sent: at(sender.sent),
      written: at(sender.written),
      flushed: at(sender.flushed),
      applied: at(sender.replayed),
    },
    // The time lag is measured when a standby replies, so it is stale for an unresponsive one.
    lag: buildLag({
      basis: 'leader-progress',
      bytes: walBytesAfter(status, reported(reached)),
      seconds: (isUnresponsive(liveness) ? null : seconds) ?? unknown('not-measured'),
    }),
    ...(sender.isLogical && { isSubscriber: true }),
    ...(isArchiver(sender) && { isArchiver: true }),
  }
  return { sender, member, liveness, peer }
}

export function peerReadings(status: Status, { sender, member, peer: { name = '' } }: Downstream): Reading[] {
  const target = { subject: member?.name ?? name, ...(member && { about: member.id }) }
  if (sender.state === 'startup') {
    // A member in this state reports itself that it is not streaming.
    return member === undefined && servesStandby(sender)
      ? [{ rule: 'postgres.cannot-follow', ...target, value: status.nowMs - sender.sinceMs }]
      : []
  }
  // An archiver may flush only at the end of a segment, and a delayed standby is meant to replay late.
  const [reached, seconds] = isArchiver(sender)
    ? [sender.written, null]
    : noteOf(member, 'replay') === 'delayed'
      ? [sender.flushed, sender.flushLagSeconds]
      : [sender.replayed, sender.lagSeconds]
  const bytes = walBytesAfter(status, reached)
  if (isUnknown(bytes) || bytes === 0n) return []
  const inBytes: Reading = { rule: 'postgres.lag-bytes', ...target, value: Number(bytes) }
  return seconds === null ? [inBytes] : [inBytes, { rule: 'postgres.lag-time', ...target, value: seconds * 1_000 }]
}

/** Returns why promoting the standby would lose data, as its upstream sees it. */
export function promotionRiskOf(
  status: Status,
  { sender, liveness }: Downstream,
  commitsWait: boolean,
): Omit<Ineligibility, 'memberId'> | null {
  const { state, sync, sent, flushed, replayed, flushLagSeconds } = sender
  // It has replayed past the point at which the upstream left that timeline.
  if (state === 'startup')
    return sent !== null && (replayed ?? 0n) > sent ? { reason: 'diverged', setting: 'replay_lsn > sent_lsn' } : null
  if (isUnresponsive(liveness)) return { reason: 'disconnected', setting: 'pg_stat_replication.reply_time' }
  if (state === 'catchup') return { reason: 'lag', setting: 'state = catchup' }
  const unflushed = knownOr(walBytesAfter(status, flushed), 0n)
  if (unflushed > UNFLUSHED_MAX.bytes || (unflushed > 0n && (flushLagSeconds ?? 0) > UNFLUSHED_MAX.seconds))
    return { reason: 'lag', setting: 'flush_lsn' }
  return commitsWait && sync === 'async' ? { reason: 'not-synchronous', setting: 'synchronous_standby_names' } : null
}

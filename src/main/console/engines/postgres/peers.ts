/** What a server reports of the standbys, archivers and subscribers that it sends WAL to. Pure. */
import {
  isUnknown,
  knownOr,
  unknown,
  type Ineligibility,
  type Measured,
  type PeerObservation,
  type Position,
  type Reading,
} from '../../../../core/observation'
import type { KnownMember } from '../membership'
import { lagWith } from '../said'
import { noteOf, strangerOf } from './identity'
import { livenessOf, type Liveness, type Progress } from './liveness'
import { bytesAfter, positionIn } from './positions'
import { isArchiver, servesStandby, type Sender, type Status } from './questions'

/**
 * PostgreSQL has no limit of its own. Promoting a standby that lacks more than this loses data that nobody has planned
 * to lose.
 */
const UNFLUSHED_MAX = { bytes: 1_000_000_000n, seconds: 60 } as const

export interface Served {
  readonly sender: Sender
  readonly member: KnownMember | undefined
  readonly liveness: Liveness
  readonly peer: PeerObservation
}

const isSilent = (liveness: Liveness): boolean => liveness === 'down' || liveness === 'overdue'

export function servedBy(
  status: Status,
  progress: Progress,
  sender: Sender,
  member: KnownMember | undefined,
  commitsWait: boolean,
): Served {
  const liveness = livenessOf(status, progress, sender, member)
  // In `startup` a standby has not said in which timeline its positions lie.
  const reported = (lsn: bigint | null): bigint | null => (sender.state === 'startup' ? null : lsn)
  const at = (lsn: bigint | null): Measured<Position> => positionIn(status, reported(lsn))
  const [stage, reached, seconds] = !isArchiver(sender)
    ? (['applied', sender.replayed, sender.lagSeconds] as const)
    : sender.flushed === null
      ? (['written', sender.written, null] as const)
      : (['flushed', sender.flushed, sender.flushLagSeconds] as const)
  const peer: PeerObservation = {
    ...(member === undefined ? strangerOf(status, sender) : { id: member.id }),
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
    // The time lag is measured when a standby replies, so that of a silent one is old.
    lag: lagWith({
      basis: 'leader-progress',
      bytes: bytesAfter(status, reported(reached)),
      seconds: (isSilent(liveness) ? null : seconds) ?? unknown('not-measured'),
    }),
    ...(sender.isLogical && { isSubscriber: true }),
    ...(isArchiver(sender) && { isArchiver: true }),
  }
  return { sender, member, liveness, peer }
}

export function peerReadings(status: Status, { sender, member, peer: { name = '' } }: Served): Reading[] {
  const whose = { subject: member?.name ?? name, ...(member && { about: member.id }) }
  if (sender.state === 'startup') {
    // A member in this state says itself that it does not follow.
    return member === undefined && servesStandby(sender)
      ? [{ rule: 'postgres.cannot-follow', ...whose, value: status.nowMs - sender.sinceMs }]
      : []
  }
  // An archiver may flush only at the end of a file, and a delayed standby is meant to replay late.
  const [reached, seconds] = isArchiver(sender)
    ? [sender.written, null]
    : noteOf(member, 'replay') === 'delayed'
      ? [sender.flushed, sender.flushLagSeconds]
      : [sender.replayed, sender.lagSeconds]
  const bytes = bytesAfter(status, reached)
  if (isUnknown(bytes) || bytes === 0n) return []
  const inBytes: Reading = { rule: 'postgres.lag-bytes', ...whose, value: Number(bytes) }
  return seconds === null ? [inBytes] : [inBytes, { rule: 'postgres.lag-time', ...whose, value: seconds * 1_000 }]
}

/** Why promoting the standby would lose data, as its upstream sees it. */
export function riskOf(
  status: Status,
  { sender, liveness }: Served,
  commitsWait: boolean,
): Omit<Ineligibility, 'memberId'> | null {
  const { state, sync, sent, flushed, replayed, flushLagSeconds } = sender
  // It has replayed past the point at which the upstream left that timeline.
  if (state === 'startup')
    return sent !== null && (replayed ?? 0n) > sent ? { reason: 'diverged', setting: 'replay_lsn > sent_lsn' } : null
  if (isSilent(liveness)) return { reason: 'disconnected', setting: 'pg_stat_replication.reply_time' }
  if (state === 'catchup') return { reason: 'lag', setting: 'state = catchup' }
  const unflushed = knownOr(bytesAfter(status, flushed), 0n)
  if (unflushed > UNFLUSHED_MAX.bytes || (unflushed > 0n && (flushLagSeconds ?? 0) > UNFLUSHED_MAX.seconds))
    return { reason: 'lag', setting: 'flush_lsn' }
  return commitsWait && sync === 'async' ? { reason: 'not-synchronous', setting: 'synchronous_standby_names' } : null
}

/** Converts one server's status to the engine-independent observation. Pure. */
import {
  isUnknown,
  unknown,
  type GroupObservation,
  type Ineligibility,
  type Measured,
  type NodeObservation,
  type Reading,
} from '#core/observation'
import type { MemberResponse } from '../../engine'
import { detectedManager } from '../../managers/known'
import { findMemberByAddress, type KnownMember } from '../../polling/membership'
import { buildLogObservation, NOT_REPORTED, buildObservation, startedAt } from '../../polling/observation-builders'
import { splitEndpoint } from '../../connection/transport'
import { activityOf } from './activity'
import { sentCopyOf, type BaseBackup } from './base-backups'
import { isOnSameHost, trustedUpstreams } from './candidate-members'
import {
  clusterNameOf,
  memberIdOf,
  isLocalHost,
  isRelayed,
  matchSendersToMembers,
  noteOf,
  buildOwnMember,
  resolveReportedEndpoint,
  upstreamMember,
  upstreamEndpoints,
  type PollResult,
} from './identity'
import { upstreamLiveness, type Liveness, type PollHistory } from './liveness'
import { connectionUsage, wraparoundAgeOf } from './metric-values'
import { peerReadings, promotionRiskOf, buildDownstream, type Downstream } from './peers'
import { walEndOf, positionOnCurrentTimeline, positionOnTimeline, timelineOf } from './wal-positions'
import { CAPACITY_SETTINGS, isTableCopy, isUnread, servesStandby, type WalSender, type Status } from './queries'
import { progressOf } from './progress'
import { toSlotObservation, slotReadings } from './slots'
import {
  canCommit,
  synchronousCommitLevels,
  commitsWait,
  requiredAcksOf,
  hasSynchronousStandbyNames,
} from './synchronous-commit'
import { writeAvailabilityOf } from './write-availability'

const when = (condition: boolean, reading: Reading): Reading[] => (condition ? [reading] : [])

const receiverOf = (poll: PollResult, { address }: BaseBackup): string =>
  resolveReportedEndpoint(poll, address, 0).replace(/:0$/, '')

function syncReadings({ status, known }: PollResult, self: KnownMember): Reading[] {
  if (status.primary === null || commitsWait(status)) return []
  if (hasSynchronousStandbyNames(status))
    return [{ rule: 'postgres.sync-unused', detail: synchronousCommitLevels(status).join(', ') }]
  const formerSyncMember = [self, ...known.filter(({ id }) => id !== self.id)].find(
    (member) => noteOf(member, 'syncNames') !== '',
  )
  return when(formerSyncMember !== undefined, {
    rule: 'postgres.sync-lost',
    detail: `${formerSyncMember?.name ?? ''}: ${noteOf(formerSyncMember, 'syncNames')}`,
  })
}

/** A standby pauses by itself when its primary raises one of these beyond its own. Resuming then shuts it down. */
function pauseReading({ capacities }: Status, upstream: KnownMember | undefined): Reading {
  const needed = noteOf(upstream, 'capacities').split(' ').map(Number)
  const low = CAPACITY_SETTINGS.flatMap((name, at) => {
    const [own = NaN, theirs = NaN] = [capacities[at], needed[at]]
    return own < theirs ? [`${name} ${own} < ${theirs}`] : []
  })
  return low.length > 0
    ? { rule: 'postgres.setting-too-low', detail: low.join(', ') }
    : { rule: 'postgres.replay-paused' }
}

function ownReadings({ status, isPooled = false }: PollResult, upstream: KnownMember | undefined): Reading[] {
  const { primary, standby, senders, sessions, notArchived, unread } = status
  const age = wraparoundAgeOf(status)
  // A primary without a free connection has a rule of its own.
  const reportsUsage = sessions && (primary === null || sessions.open < sessions.allowed)
  return [
    ...(reportsUsage ? [{ rule: 'postgres.connections', value: connectionUsage(sessions) } as const] : []),
    ...when(unread.length > 0, {
      rule: 'postgres.unread',
      detail: [...new Set(unread.map(({ error }) => error))].join('; '),
    }),
    ...(age === undefined ? [] : [{ rule: 'postgres.wraparound', value: age } as const]),
    ...when(standby?.isPaused === true, pauseReading(status, upstream)),
    ...when(notArchived !== null, { rule: 'postgres.archiver', detail: notArchived ?? '' }),
    ...status.stuckSubscriptions.map(({ name, worker }): Reading => ({
      rule: 'postgres.subscription-stuck',
      subject: name,
      detail: worker,
    })),
    ...when(senders.some(isTableCopy), { rule: 'postgres.table-copy' }),
    ...when(isPooled, { rule: 'postgres.pooler' }),
  ]
}

const isArchiveOnly = ({ standby, receiver, conninfo }: Status): boolean =>
  standby?.hasRestoreCommand === true && receiver === null && conninfo.trim() === ''

function ownIneligibility(status: Status): Omit<Ineligibility, 'memberId'> | null {
  if (status.standby?.isPaused === true) return { reason: 'replay-stopped', setting: 'pg_wal_replay_pause()' }
  if ((status.standby?.delayMs ?? 0) > 0) return { reason: 'delayed', setting: 'recovery_min_apply_delay' }
  // It lacks the WAL segment that is being written.
  return isArchiveOnly(status) ? { reason: 'delayed', setting: 'restore_command' } : null
}

function groupOf(
  status: Status,
  self: KnownMember,
  leaderId: GroupObservation['leaderId'],
  downstreams: readonly Downstream[],
): GroupObservation {
  const { primary, standby } = status
  const [last, waits, promotedAt] = [
    positionOnCurrentTimeline(status, walEndOf(status)),
    commitsWait(status),
    primary?.promotedAt ?? null,
  ]
  const risks = [
    [self, ownIneligibility(status)] as const,
    ...downstreams.map((each) => [each.member, promotionRiskOf(status, each, waits)] as const),
  ]
  const ineligible = risks.flatMap(([member, risk]) => (member && risk ? [{ memberId: member.id, ...risk }] : []))
  return {
    groupId: 'wal',
    rule: 'primary',
    failover: 'manual',
    role: primary === null ? 'standby' : 'primary',
    fence: { kind: 'pg-timeline', value: timelineOf(status) },
    leaderId,
    members: NOT_REPORTED,
    // A standby receives only WAL that its primary has flushed.
    log: buildLogObservation(
      primary === null
        ? {
            last,
            persisted: last,
            committed: last,
            applied: positionOnCurrentTimeline(status, standby?.replayed ?? null),
          }
        : { last, persisted: positionOnCurrentTimeline(status, primary.flushed), committed: last, applied: last },
    ),
    peers: downstreams.flatMap(({ sender, peer }) => (isTableCopy(sender) ? [] : [peer])),
    ...(!isUnread(status, 'pg_replication_slots') && {
      slots: status.slots.map((slot) => toSlotObservation(status, slot)),
    }),
    ...(waits &&
      (isUnread(status, 'pg_stat_replication')
        ? primary !== null && { isFailoverUnknown: true }
        : { waitsFor: requiredAcksOf(status, downstreams) })),
    ...(ineligible.length > 0 && { ineligible }),
    ...(isArchiveOnly(status) && { isFedFromArchive: true }),
    ...(promotedAt !== null && {
      forkedAt: positionOnTimeline(status, noteOf(self, 'standbyTimeline') || timelineOf(status) - 1n, promotedAt),
    }),
  }
}

function peerStatusOf(
  peers: readonly { readonly member: KnownMember | undefined; readonly liveness: Liveness }[],
): Pick<NodeObservation, 'peerStatus'> {
  const entries = peers.flatMap(({ member, liveness }) =>
    member && (liveness === 'up' || liveness === 'down') ? [[member.id, liveness] as const] : [],
  )
  return entries.length === 0 ? {} : { peerStatus: Object.fromEntries(entries) }
}

export interface ServerResponse extends MemberResponse {
  /** On a standby: the age of the last commit that it replayed. Undefined if that is unknown. */
  readonly replayAgeMs?: number | undefined
}

export interface PostgresMemberResponse extends ServerResponse {
  readonly memberId: string
  /** WAL senders to standbys that are not known members. */
  readonly strangers: readonly WalSender[]
  /**
   * True if an unknown server may run on this server's machine: a standby, or the successor of a primary that ran
   * there.
   */
  readonly hasNeighbour: boolean
}

type Measurements = Pick<MemberResponse['report'], 'rttMs' | 'version' | 'vitals' | 'metrics'> & {
  readonly usedBytes: Measured<bigint>
}

export function buildMemberResponse(
  poll: PollResult,
  history: PollHistory,
  { usedBytes, ...measured }: Measurements,
): PostgresMemberResponse {
  const { status, diagnosis = {} } = poll
  const id = memberIdOf(poll)
  const members = matchSendersToMembers(poll, id)
  const [self, upstream, clusterName, waits] = [
    buildOwnMember(poll, id, members),
    upstreamMember(poll, id),
    clusterNameOf(poll),
    commitsWait(status),
  ]
  const downstreams = status.senders.map((sender) =>
    buildDownstream(status, history, sender, members.get(sender), waits),
  )
  const unknownSenders = status.senders.filter((sender) => servesStandby(sender) && !members.has(sender))
  const leaderId =
    status.primary !== null
      ? id
      : isUnread(status, 'pg_stat_wal_receiver')
        ? NOT_REPORTED
        : status.receiver?.isStreaming !== true
          ? null
          : (upstream?.id ?? unknown('unreachable'))
  const upstreams = typeof leaderId === 'string' ? [] : upstreamEndpoints(poll)
  const awaited =
    leaderId === null && upstreams.every((each) => findMemberByAddress(poll.known, each) === undefined) ? upstreams : []
  const writes = writeAvailabilityOf(history.work, diagnosis, downstreams)
  // A read-only setting explains rollbacks.
  const work = writes.readings.some(({ rule }) => rule === 'postgres.read-only-in-part')
    ? { ...history.work, rollbacks: undefined }
    : history.work
  const isPausedOnPurpose = status.standby?.isPaused && pauseReading(status, upstream).rule === 'postgres.replay-paused'
  const activity = activityOf(work, diagnosis, downstreams)
  return {
    clusterId: status.systemId,
    replayAgeMs: status.standby?.replayedCommitAtMs ? status.nowMs - status.standby.replayedCommitAtMs : undefined,
    memberId: id,
    members: [self],
    hints: trustedUpstreams(poll, upstreams),
    ...(clusterName && { clusterName }),
    progress: {
      ...progressOf(work, diagnosis, canCommit(requiredAcksOf(status, downstreams))),
      ...(activity && { activity }),
      join: {
        ...(diagnosis.backups && { sends: diagnosis.backups.map((each) => sentCopyOf(receiverOf(poll, each), each)) }),
      },
    },
    strangers: unknownSenders,
    hasNeighbour:
      unknownSenders.some((sender) => isOnSameHost(poll, sender)) ||
      awaited.some((each) => isLocalHost(splitEndpoint(each).host)),
    report: buildObservation({
      ...measured,
      ...startedAt(Number(status.startedAt) / 1e6),
      serverKey: String(BigInt(status.startedAt) / 1_000n),
      groups: [{ ...groupOf(status, self, leaderId, downstreams), ...writes.verdict }],
      storage: { usedBytes, inUseBytes: NOT_REPORTED, quotaBytes: unknown('not-supported') },
      clientAddress: poll.endpoint,
      ...(isRelayed(poll) && { isRelayed: true }),
      ...(isPausedOnPurpose && { pausedBy: ['pg_wal_replay_pause()'] }),
      ...(status.manager !== null && { manager: detectedManager(status.manager) }),
      ...peerStatusOf([...downstreams, { member: upstream, liveness: upstreamLiveness(poll, id, upstream) }]),
      readings: [
        ...writes.readings,
        ...syncReadings(poll, self),
        ...when(isUnknown(leaderId) && status.receiver !== null, {
          rule: 'postgres.upstream-unknown',
          subject: upstreams[0] ?? '',
        }),
        ...when(awaited.length > 0, { rule: 'postgres.upstream-away', subject: awaited.join(', ') }),
        ...status.slots.flatMap((slot) => slotReadings(status, slot, history.slots.get(slot.name))),
        ...downstreams.flatMap((each) => peerReadings(status, each)),
        ...ownReadings(poll, upstream),
      ],
      extras: {
        system_identifier: status.systemId,
        ...(status.dataDirectory?.startsWith('/') && { data_directory: status.dataDirectory }),
        synchronous_standby_names: status.syncNames,
        synchronous_commit: synchronousCommitLevels(status).join(', '),
        ...(status.manager !== null && { manager: status.manager }),
      },
    }),
  }
}

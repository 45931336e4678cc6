/** What one server says, in the words of all engines. Pure. */
import {
  isUnknown,
  unknown,
  type GroupObservation,
  type Ineligibility,
  type Measured,
  type NodeObservation,
  type Reading,
} from '../../../../core/observation'
import type { Answer } from '../engine'
import { memberAt, type KnownMember } from '../membership'
import { logWith, NOT_REPORTED, saidWith } from '../said'
import { splitEndpoint } from '../transport'
import { isOnSameHost, namedAmong } from './candidates'
import {
  clusterNameOf,
  idOf,
  isOwnHost,
  membersServed,
  noteOf,
  selfOf,
  upstreamOf,
  upstreamsOf,
  type Heard,
} from './identity'
import { upstreamLivenessOf, type Liveness, type Progress } from './liveness'
import { connectionShareOf } from './measure'
import { peerReadings, riskOf, servedBy, type Served } from './peers'
import { endOf, positionIn, positionOn, timelineOf } from './positions'
import { isTableCopy, servesStandby, type Sender, type Status } from './questions'
import { slotOf, slotReadings } from './slots'
import { commitLevelsOf, commitsWait, confirmationOf, namesStandbys } from './synchronous'
import { writesOf } from './writes'

const when = (holds: boolean, reading: Reading): Reading[] => (holds ? [reading] : [])

function syncReadings({ status, known }: Heard, self: KnownMember): Reading[] {
  if (status.primary === null || commitsWait(status)) return []
  if (namesStandbys(status)) return [{ rule: 'postgres.sync-unused', detail: commitLevelsOf(status).join(', ') }]
  const witness = [self, ...known.filter(({ id }) => id !== self.id)].find(
    (member) => noteOf(member, 'syncNames') !== '',
  )
  return when(witness !== undefined, {
    rule: 'postgres.sync-lost',
    detail: `${witness?.name ?? ''}: ${noteOf(witness, 'syncNames')}`,
  })
}

function ownReadings({ status, isPooled = false }: Heard): Reading[] {
  const { primary, standby, senders, notArchived } = status
  return [
    { rule: 'postgres.connections', value: connectionShareOf(status) },
    ...when(primary !== null, {
      rule: 'postgres.wraparound',
      value: Math.max(primary?.xidAge ?? 0, primary?.multixactAge ?? 0),
    }),
    ...when(standby?.isPaused === true, { rule: 'postgres.replay-paused' }),
    ...when(notArchived !== null, { rule: 'postgres.archiver', detail: notArchived ?? '' }),
    ...when(senders.some(isTableCopy), { rule: 'postgres.table-copy' }),
    ...when(isPooled, { rule: 'postgres.pooler' }),
  ]
}

const isFedFromArchive = ({ standby, receiver, conninfo }: Status): boolean =>
  standby?.hasRestoreCommand === true && receiver === null && conninfo.trim() === ''

function ownRisk(status: Status): Omit<Ineligibility, 'memberId'> | null {
  if (status.standby?.isPaused === true) return { reason: 'replay-stopped', setting: 'pg_wal_replay_pause()' }
  if ((status.standby?.delayMs ?? 0) > 0) return { reason: 'delayed', setting: 'recovery_min_apply_delay' }
  // It lacks the WAL file that is being written.
  return isFedFromArchive(status) ? { reason: 'delayed', setting: 'restore_command' } : null
}

function groupOf(
  status: Status,
  self: KnownMember,
  leaderId: GroupObservation['leaderId'],
  served: readonly Served[],
): GroupObservation {
  const { primary, standby } = status
  const [last, waits, promotedAt] = [
    positionIn(status, endOf(status)),
    commitsWait(status),
    primary?.promotedAt ?? null,
  ]
  const risks = [
    [self, ownRisk(status)] as const,
    ...served.map((each) => [each.member, riskOf(status, each, waits)] as const),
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
    // A standby gets only WAL that is on the disk of its primary.
    log: logWith(
      primary === null
        ? { last, persisted: last, committed: last, applied: positionIn(status, standby?.replayed ?? null) }
        : { last, persisted: positionIn(status, primary.flushed), committed: last, applied: last },
    ),
    peers: served.flatMap(({ sender, peer }) => (isTableCopy(sender) ? [] : [peer])),
    slots: status.slots.map((slot) => slotOf(status, slot)),
    ...(waits && { waitsFor: confirmationOf(status, served) }),
    ...(ineligible.length > 0 && { ineligible }),
    ...(isFedFromArchive(status) && { isFedFromArchive: true }),
    ...(promotedAt !== null && {
      forkedAt: positionOn(status, noteOf(self, 'standbyTimeline') || timelineOf(status) - 1n, promotedAt),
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

export interface Mapped extends Answer {
  readonly memberId: string
  /** Senders to standbys that are no known members. */
  readonly strangers: readonly Sender[]
  /**
   * A server that is no known member may run on the machine of this one: a standby, or the successor of a primary that
   * ran there.
   */
  readonly hasNeighbour: boolean
}

type Measurements = Pick<Answer['said'], 'rttMs' | 'version' | 'vitals' | 'metrics'> & {
  readonly usedBytes: Measured<bigint>
}

export function answerOf(heard: Heard, progress: Progress, { usedBytes, ...measured }: Measurements): Mapped {
  const { status } = heard
  const id = idOf(heard)
  const members = membersServed(heard, id)
  const [self, upstream, clusterName, waits] = [
    selfOf(heard, id, members),
    upstreamOf(heard, id),
    clusterNameOf(heard),
    commitsWait(status),
  ]
  const served = status.senders.map((sender) => servedBy(status, progress, sender, members.get(sender), waits))
  const strangers = status.senders.filter((sender) => servesStandby(sender) && !members.has(sender))
  const leaderId =
    status.primary !== null
      ? id
      : status.receiver?.isStreaming !== true
        ? null
        : (upstream?.id ?? unknown('unreachable'))
  const upstreams = typeof leaderId === 'string' ? [] : upstreamsOf(heard)
  const awaited =
    leaderId === null && upstreams.every((each) => memberAt(heard.known, each) === undefined) ? upstreams : []
  const writes = writesOf(status, progress, served)
  return {
    clusterId: status.systemId,
    memberId: id,
    members: [self],
    hints: namedAmong(heard, upstreams),
    ...(clusterName && { clusterName }),
    strangers,
    hasNeighbour:
      strangers.some((sender) => isOnSameHost(heard, sender)) ||
      awaited.some((each) => isOwnHost(splitEndpoint(each).host)),
    said: saidWith({
      ...measured,
      groups: [{ ...groupOf(status, self, leaderId, served), ...writes.verdict }],
      storage: { usedBytes, inUseBytes: NOT_REPORTED, quotaBytes: unknown('not-supported') },
      clientAddress: heard.endpoint,
      ...peerStatusOf([...served, { member: upstream, liveness: upstreamLivenessOf(heard, id, upstream) }]),
      readings: [
        ...writes.readings,
        ...syncReadings(heard, self),
        ...when(isUnknown(leaderId), { rule: 'postgres.upstream-unknown', subject: upstreams[0] ?? '' }),
        ...when(awaited.length > 0, { rule: 'postgres.upstream-away', subject: awaited.join(', ') }),
        ...status.slots.flatMap((slot) => slotReadings(status, slot)),
        ...served.flatMap((each) => peerReadings(status, each)),
        ...ownReadings(heard),
      ],
      extras: {
        system_identifier: status.systemId,
        synchronous_standby_names: status.syncNames,
        synchronous_commit: commitLevelsOf(status).join(', '),
      },
    }),
  }
}

/** Converts one member's responses to an observation. Pure. */
import { joined, localize, t, type Text } from '#core/base'
import type {
  Alarm,
  GroupObservation,
  Lag,
  LogObservation,
  Measured,
  ReportedMember,
  PeerObservation,
  Position,
  Reading,
  Role,
} from '#core/observation'
import { knownOr, unknown, untestedProduct } from '#core/observation'
import { isDialable } from '../../polling/sanitize'
import type { MemberResponse } from '../../engine'
import { canonicalHost, LIKELY_ADDRESS, type KnownMember } from '../../polling/membership'
import { buildLogObservation, NOT_REPORTED, startedAt } from '../../polling/observation-builders'
import type { EtcdResponse } from './response'
import { availabilityOf, isUnstarted, backendQuotaOf } from './availability'
import { chartValues } from './charts'
import type { PeerStatus } from './metrics-parser'
import { NO_LEADER, parseAlarm, type EtcdMember } from './protocol'
import { electionReadings } from './progress'
import { metricReadings } from './rules'

const GROUP_ID = 'raft'

function roleOf({ status, raft }: EtcdResponse): Measured<Role> {
  if (status.isLearner) return 'learner'
  if (status.leader === status.header.member_id) return 'leader'
  if (status.leader !== NO_LEADER) return 'follower'
  // Status alone cannot distinguish a candidate from a follower that knows no leader yet.
  if (raft === null) return unknown('not-reported')
  return raft.raftState === 'StateFollower' ? 'follower' : 'candidate'
}

const ALARM_TEXTS: Readonly<Record<string, Text>> = {
  NOSPACE: t`The database has reached its space quota; the cluster accepts no more writes. Compact, defragment every member, then disarm the alarm.`,
  CORRUPT: t`This member’s data differs from the other members’. Stop the member and replace it.`,
}

/** Converts the errors of Status: alarms, and other conditions as plain messages. */
export function alarmsOf(errors: readonly string[], nameOf: (memberId: string) => string): readonly Alarm[] {
  return errors
    .filter((text) => !text.includes('etcdserver: no leader'))
    .map((text): Alarm => {
      const alarm = parseAlarm(text)
      if (alarm === null) return { code: 'ENGINE', text }
      const { code, memberId } = alarm
      const raisedBy = memberId === null ? '' : t`Raised by ${nameOf(memberId)}.`
      return { code, ...localize({ text: joined(ALARM_TEXTS[code] ?? t`etcd raised ${code}.`, raisedBy) }) }
    })
}

/** Since 3.6 a leader counts itself only after its own write is on disk (raft's asynchronous storage writes). */
function ownProgressIsDurable(version: string): boolean {
  const match = /^(\d+)\.(\d+)/.exec(version)
  return match !== null && (Number(match[1]) > 3 || (Number(match[1]) === 3 && Number(match[2]) >= 6))
}

function logOf({ status, raft }: EtcdResponse, position: (value: bigint) => Position): LogObservation {
  const own = raft?.progress[status.header.member_id]
  const match: Measured<Position> = own === undefined ? unknown('not-reported') : position(own.match)
  const durable = ownProgressIsDurable(status.version)
  return {
    firstAvailable: unknown('not-reported'),
    last: durable ? unknown('not-reported') : match,
    persisted: durable ? match : unknown('not-reported'),
    // Named raftIndex in the API; the server fills it with its commit index (etcdserver/api/v3rpc/maintenance.go).
    committed: position(status.raftIndex),
    applied: status.raftAppliedIndex === null ? NOT_REPORTED : position(status.raftAppliedIndex),
  }
}

const PROGRESS_STATES: Readonly<Record<string, string>> = {
  StateProbe: 'probe',
  StateReplicate: 'replicate',
  StateSnapshot: 'snapshot',
}

function lag(entries: Measured<bigint>): Lag {
  const none = unknown('not-reported')
  return { entries, bytes: none, seconds: none, silentForMs: none, basis: 'leader-progress' }
}

/** A follower acknowledges entries after fsync, so its match index at the leader is its flushed position. */
function peersOf(response: EtcdResponse, position: (value: bigint) => Position): readonly PeerObservation[] {
  const own = response.status.header.member_id
  if (response.status.leader !== own) return []
  const progress = response.raft?.progress
  const last = progress?.[own]?.match
  const ids = new Set([...(response.members ?? []).map((member) => member.ID), ...Object.keys(progress ?? {})])
  return [...ids]
    .filter((id) => id !== own)
    .map((id): PeerObservation => {
      const peer = progress?.[id]
      if (peer === undefined) {
        const none = unknown('not-reported')
        return { id, stage: 'flushed', position: none, lag: lag(none), flow: none }
      }
      const behind = last === undefined ? unknown('not-reported') : last > peer.match ? last - peer.match : 0n
      return {
        id,
        stage: 'flushed',
        position: position(peer.match),
        lag: lag(behind),
        flow: PROGRESS_STATES[peer.state] ?? peer.state,
      }
    })
}

/** Returns host:port of a client URL; null for a UNIX socket or an invalid URL. */
export function clientUrlAddress(clientUrl: string): string | null {
  const match = /^https?:\/\/(\[[^\]]+\]|[^/:]+)(?::(\d+))?\/?$/.exec(clientUrl)
  if (match === null) return null
  return `${match[1] ?? ''}:${match[2] ?? (clientUrl.startsWith('https') ? '443' : '80')}`
}

function toKnownMember({ ID, name, isLearner, clientURLs, peerURLs }: EtcdMember): KnownMember {
  // A member that has never joined advertises only its peer address.
  const peer = clientURLs.length === 0 ? clientUrlAddress(peerURLs[0] ?? '') : null
  return {
    id: ID,
    name,
    voter: !isLearner,
    addresses: clientURLs.map(clientUrlAddress).filter((address) => address !== null),
    ...(peer !== null && { notes: { [LIKELY_ADDRESS]: canonicalHost(peer) } }),
  }
}

function membersOf(members: readonly EtcdMember[] | null): Measured<readonly ReportedMember[]> {
  if (members === null) return unknown('not-reported')
  return members.map((member) => ({
    id: member.ID,
    name: member.name === '' ? member.ID : member.name,
    voter: !member.isLearner,
    address: clientUrlAddress(member.clientURLs[0] ?? '') ?? member.peerURLs[0] ?? '',
  }))
}

/** A gRPC proxy lists itself, without an ID, in place of the members. */
export const isGrpcProxy = ({ members }: EtcdResponse): boolean => members?.some(({ ID }) => ID === '0') === true

const KINE = untestedProduct('kine', 'quorum', 'lag', 'writes')

/** kine keeps its keys in an SQL database. It leaves the fields of Raft empty, and exports none of etcd's metrics. */
export const isKine = ({ header, dbSize }: EtcdResponse['status']): boolean =>
  header.member_id === '0' && header.cluster_id === '0' && dbSize > 0n

/**
 * Builds the report of an endpoint whose member identity is unknown. Of its Raft state, only "no leader" can be used.
 */
function buildAnonymousResponse(response: EtcdResponse): MemberResponse {
  const isProxied = isGrpcProxy(response)
  const {
    groups: _groups,
    peerStatus: _peerStatus,
    readings = [],
    ...observation
  } = buildObservation({ ...response, members: null })
  const hasNoLeader = response.status.leader === NO_LEADER && !isProxied && !isKine(response.status)
  const group: GroupObservation = {
    groupId: GROUP_ID,
    role: NOT_REPORTED,
    fence: NOT_REPORTED,
    leaderId: hasNoLeader ? null : NOT_REPORTED,
    members: NOT_REPORTED,
    log: buildLogObservation({}),
    peers: [],
  }
  const reasons: Reading[] = isProxied
    ? [{ rule: 'etcd.proxy' }]
    : [...readings, { rule: 'etcd.members-unknown', about: null }]
  return {
    clusterId: response.status.header.cluster_id,
    memberId: null,
    members: null,
    report: {
      ...observation,
      groups: [group],
      ...(isKine(response.status) ? { untested: KINE } : { readings: reasons }),
    },
  }
}

export function buildMemberResponse(response: EtcdResponse, known: readonly KnownMember[] = []): MemberResponse {
  const {
    status: { header },
    members,
  } = response
  if (isGrpcProxy(response) || (members === null && !known.some(({ id }) => id === header.member_id)))
    return buildAnonymousResponse(response)
  return {
    clusterId: header.cluster_id,
    memberId: header.member_id,
    members: members?.map(toKnownMember) ?? null,
    ...(response.health?.metrics && { sees: seenPeersOf(response) }),
    report: buildObservation(response, known),
  }
}

/** A frozen peer can stay active indefinitely. Its silence tells, except to a follower, which hears only the leader. */
function seenPeersOf({ status, health }: EtcdResponse): string[] {
  const isFollower = health?.metrics?.activePeers.has(status.leader ?? '') === true
  return [...(health?.metrics?.activePeers ?? [])].flatMap(([id, connections]) =>
    connections > 0 && (isFollower || !health?.silentIds?.includes(id)) ? id : [],
  )
}

/** etcd retains the metrics of removed peers, and has none for a member that never started. */
function currentPeerStatus({ members, health }: EtcdResponse, known: readonly KnownMember[]): PeerStatus {
  const ids = members?.map(({ ID }) => ID) ?? known.map(({ id }) => id)
  return Object.fromEntries([
    ...(members ?? []).filter(isUnstarted).map(({ ID }) => [ID, 'down'] as const),
    ...Object.entries(health?.peerStatus ?? {}).filter(([id]) => ids.includes(id)),
  ])
}

/** Returns readings about what limits the observation of this member, and about learners and unstarted members. */
function noticeReadings({
  status,
  members,
  refusal,
  portWithoutMetrics,
  isPeerCertificateEnding,
}: EtcdResponse): Reading[] {
  return [
    ...(members ?? [])
      .filter(isUnstarted)
      .map(({ ID }): Reading => ({ rule: 'etcd.member-unstarted', about: null, subject: ID })),
    ...(status.isLearner ? [{ rule: 'etcd.learner' } as const] : []),
    ...(isPeerCertificateEnding ? [{ rule: 'etcd.peer-certificate' } as const] : []),
    ...(refusal === undefined ? [] : [{ rule: `etcd.${refusal}`, about: null } as const]),
    ...(portWithoutMetrics === undefined ? [] : [{ rule: 'etcd.no-metrics', detail: portWithoutMetrics } as const]),
  ]
}

export function buildObservation(response: EtcdResponse, known: readonly KnownMember[] = []): MemberResponse['report'] {
  const { status, raft, health } = response
  const peerEndsAtMs = response.peerCertificateEndsAtMs ?? Infinity
  const endsFirst = peerEndsAtMs < knownOr(health?.vitals['certificate-ends-at'] ?? Infinity, Infinity)
  const { cluster_id: clusterId, member_id: memberId } = status.header
  const position = (value: bigint): Position => ({ unit: 'entries', lineage: clusterId ?? GROUP_ID, value })
  const nameOf = (id: string): string => response.members?.find((member) => member.ID === id)?.name ?? id
  const { readings, ...availability } = availabilityOf(response)
  const group: GroupObservation = {
    groupId: GROUP_ID,
    role: roleOf(response),
    fence: status.raftTerm === null ? NOT_REPORTED : { kind: 'raft-term', value: status.raftTerm },
    ...(status.leader === null
      ? { leaderId: NOT_REPORTED, followsUnnamed: true }
      : { leaderId: status.leader === NO_LEADER ? null : status.leader }),
    members: membersOf(response.members),
    log: logOf(response, position),
    peers: peersOf(response, position),
    ...availability,
  }
  const advertised = (response.members?.map(toKnownMember) ?? known).find(({ id }) => id === memberId)?.addresses
  // A known member lists the endpoints that the user configured before those that it advertises.
  const clientAddress = response.members === null ? advertised?.at(-1) : advertised?.[0]
  return {
    rttMs: response.rttMs,
    reachability: 'ok',
    groups: [group],
    links: [],
    alarms: alarmsOf(status.errors, nameOf),
    version: status.version === '' ? NOT_REPORTED : status.version,
    storage: {
      usedBytes: status.dbSize === 0n ? NOT_REPORTED : status.dbSize,
      // 3.3 and older have neither field; proto3 then reads 0, which no database has.
      inUseBytes: status.dbSizeInUse === 0n ? unknown('not-supported') : status.dbSizeInUse,
      quotaBytes: backendQuotaOf(response) ?? NOT_REPORTED,
    },
    peerStatus: currentPeerStatus(response, known),
    ...startedAt(health?.metrics?.startedAt),
    readings: [
      ...readings,
      ...electionReadings(response),
      ...noticeReadings(response),
      ...metricReadings(health?.vitals ?? {}),
    ],
    ...(clientAddress !== undefined && isDialable(clientAddress) && { clientAddress }),
    ...((raft?.leadtransferee ?? NO_LEADER) !== NO_LEADER && { isSwitchingOver: true }),
    ...(health && { vitals: { ...health.vitals, ...(endsFirst && { 'certificate-ends-at': peerEndsAtMs }) } }),
    ...(health?.metrics && { metrics: chartValues(health.metrics) }),
    // Raft's own term can be ahead of the term in Status, which is that of the last applied entry.
    extras: { ...(clusterId !== null && { etcdClusterId: clusterId }), ...(raft && { raftStateTerm: raft.term }) },
  }
}

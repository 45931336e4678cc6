/** From one member's own answers to the record that every view is made of. Pure. */
import type {
  Alarm,
  GroupObservation,
  Lag,
  LogObservation,
  Measured,
  MemberClaim,
  PeerObservation,
  Position,
  Reading,
  Role,
} from '../../../../core/observation'
import { unknown } from '../../../../core/observation'
import { isDialable } from '../admitted'
import type { Answer } from '../engine'
import type { KnownMember } from '../membership'
import { logWith, NOT_REPORTED } from '../said'
import type { EtcdAnswer } from './answer'
import { availabilityOf, isUnstarted, quotaOf } from './availability'
import { chartedIn } from './charts'
import type { PeerStatus } from './metrics'
import { NO_LEADER, type EtcdMember } from './protocol'
import { readingsOf } from './rules'

const GROUP_ID = 'raft'

function roleOf({ status, raft }: EtcdAnswer): Measured<Role> {
  if (status.isLearner) return 'learner'
  if (status.leader === status.header.member_id) return 'leader'
  if (status.leader !== NO_LEADER) return 'follower'
  // Status alone does not tell a candidate from a follower that has heard of no leader yet.
  if (raft === null) return unknown('not-reported')
  return raft.raftState === 'StateFollower' ? 'follower' : 'candidate'
}

const ALARM_TEXTS: Readonly<Record<string, string>> = {
  NOSPACE:
    'The database has reached its space quota; the cluster takes no more writes. Compact, defragment every member, then disarm the alarm.',
  CORRUPT: 'The data of this member differs from that of the others. Stop it and replace it.',
}

/** Status lists alarms as protobuf text, "memberID:123 alarm:NOSPACE ", and conditions as plain sentences. */
export function alarmsOf(errors: readonly string[], nameOf: (memberId: string) => string): readonly Alarm[] {
  return errors
    .filter((text) => !text.includes('etcdserver: no leader'))
    .map((text): Alarm => {
      const match = /^\s*(?:memberID:(\d+)\s+)?alarm:([A-Z_]+)\s*$/.exec(text)
      if (match?.[2] === undefined) return { code: 'ENGINE', text }
      const raisedBy = match[1] === undefined ? '' : ` Raised by ${nameOf(BigInt(match[1]).toString(16))}.`
      return { code: match[2], text: `${ALARM_TEXTS[match[2]] ?? `etcd raised ${match[2]}.`}${raisedBy}` }
    })
}

/** From 3.6 on a leader counts itself only once its own write is on disk (raft's asynchronous storage writes). */
function ownProgressIsDurable(version: string): boolean {
  const match = /^(\d+)\.(\d+)/.exec(version)
  return match !== null && (Number(match[1]) > 3 || (Number(match[1]) === 3 && Number(match[2]) >= 6))
}

function logOf({ status, raft }: EtcdAnswer, position: (value: bigint) => Position): LogObservation {
  const own = raft?.progress[status.header.member_id]
  const match: Measured<Position> = own === undefined ? unknown('not-reported') : position(own.match)
  const durable = ownProgressIsDurable(status.version)
  return {
    firstAvailable: unknown('not-reported'),
    last: durable ? unknown('not-reported') : match,
    persisted: durable ? match : unknown('not-reported'),
    // Named raftIndex in the API; the server fills it with its commit index (etcdserver/api/v3rpc/maintenance.go).
    committed: position(status.raftIndex),
    applied: position(status.raftAppliedIndex),
  }
}

const FLOWS: Readonly<Record<string, string>> = {
  StateProbe: 'probe',
  StateReplicate: 'replicate',
  StateSnapshot: 'snapshot',
}

function lag(entries: Measured<bigint>): Lag {
  const none = unknown('not-reported')
  return { entries, bytes: none, seconds: none, silentForMs: none, basis: 'leader-progress' }
}

/** A follower acknowledges entries once they are fsynced, so what the leader knows of it is the flushed position. */
function peersOf(answer: EtcdAnswer, position: (value: bigint) => Position): readonly PeerObservation[] {
  const own = answer.status.header.member_id
  if (answer.status.leader !== own) return []
  const progress = answer.raft?.progress
  const last = progress?.[own]?.match
  const ids = new Set([...(answer.members ?? []).map((member) => member.ID), ...Object.keys(progress ?? {})])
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
        flow: FLOWS[peer.state] ?? peer.state,
      }
    })
}

/** host:port of a client URL; null for a UNIX socket or what is no URL. */
export function addressOf(clientUrl: string): string | null {
  const match = /^https?:\/\/(\[[^\]]+\]|[^/:]+)(?::(\d+))?\/?$/.exec(clientUrl)
  if (match === null) return null
  return `${match[1] ?? ''}:${match[2] ?? (clientUrl.startsWith('https') ? '443' : '80')}`
}

const knownMember = ({ ID, name, isLearner, clientURLs }: EtcdMember): KnownMember => ({
  id: ID,
  name,
  voter: !isLearner,
  addresses: clientURLs.map(addressOf).filter((address) => address !== null),
})

function membersOf(members: readonly EtcdMember[] | null): Measured<readonly MemberClaim[]> {
  if (members === null) return unknown('not-reported')
  return members.map((member) => ({
    id: member.ID,
    name: member.name === '' ? member.ID : member.name,
    voter: !member.isLearner,
    address: addressOf(member.clientURLs[0] ?? '') ?? member.peerURLs[0] ?? '',
  }))
}

/** A gRPC proxy lists itself, without an id, in place of the members. */
export const isProxy = ({ members }: EtcdAnswer): boolean => members?.some(({ ID }) => ID === '0') === true

/** An endpoint that stands for a member of unknown identity. Of its view only "no leader" can be placed. */
function anonymous(answer: EtcdAnswer): Answer {
  const isProxied = isProxy(answer)
  const { groups: _groups, peerStatus: _peerStatus, readings = [], ...said } = saidBy({ ...answer, members: null })
  const hasNoLeader = answer.status.leader === NO_LEADER && !isProxied
  const group: GroupObservation = {
    groupId: GROUP_ID,
    role: NOT_REPORTED,
    fence: NOT_REPORTED,
    leaderId: hasNoLeader ? null : NOT_REPORTED,
    members: NOT_REPORTED,
    log: logWith({}),
    peers: [],
  }
  const why: Reading[] = isProxied
    ? [{ rule: 'etcd.proxy' }]
    : [...readings, { rule: 'etcd.members-unknown', about: null }]
  return {
    clusterId: answer.status.header.cluster_id,
    memberId: null,
    members: null,
    said: { ...said, groups: [group], readings: why },
  }
}

export function answerOf(answer: EtcdAnswer, known: readonly KnownMember[] = []): Answer {
  const {
    status: { header },
    members,
  } = answer
  if (isProxy(answer) || (members === null && !known.some(({ id }) => id === header.member_id)))
    return anonymous(answer)
  return {
    clusterId: header.cluster_id,
    memberId: header.member_id,
    members: members?.map(knownMember) ?? null,
    said: saidBy(answer, known),
  }
}

/** etcd keeps the metrics of removed peers, and has none of a member that never started. */
function peerStatusIn({ members, health }: EtcdAnswer, known: readonly KnownMember[]): PeerStatus {
  const ids = members?.map(({ ID }) => ID) ?? known.map(({ id }) => id)
  return Object.fromEntries([
    ...(members ?? []).filter(isUnstarted).map(({ ID }) => [ID, 'down'] as const),
    ...Object.entries(health?.peerStatus ?? {}).filter(([id]) => ids.includes(id)),
  ])
}

/** What limits the view of this member, and what is special about the members. */
function noticesOf({ status, members, refusal, portWithoutMetrics }: EtcdAnswer): Reading[] {
  return [
    ...(members ?? [])
      .filter(isUnstarted)
      .map(({ ID }): Reading => ({ rule: 'etcd.member-unstarted', about: null, subject: ID })),
    ...(status.isLearner ? [{ rule: 'etcd.learner' } as const] : []),
    ...(refusal === undefined ? [] : [{ rule: `etcd.${refusal}`, about: null } as const]),
    ...(portWithoutMetrics === undefined ? [] : [{ rule: 'etcd.no-metrics', detail: portWithoutMetrics } as const]),
  ]
}

export function saidBy(answer: EtcdAnswer, known: readonly KnownMember[] = []): Answer['said'] {
  const { status, raft, health } = answer
  const { cluster_id: clusterId, member_id: memberId } = status.header
  const position = (value: bigint): Position => ({ unit: 'entries', lineage: clusterId ?? GROUP_ID, value })
  const nameOf = (id: string): string => answer.members?.find((member) => member.ID === id)?.name ?? id
  const { readings, ...availability } = availabilityOf(answer)
  const group: GroupObservation = {
    groupId: GROUP_ID,
    role: roleOf(answer),
    fence: status.raftTerm === null ? NOT_REPORTED : { kind: 'raft-term', value: status.raftTerm },
    ...(status.leader === null
      ? { leaderId: NOT_REPORTED, followsUnnamed: true }
      : { leaderId: status.leader === NO_LEADER ? null : status.leader }),
    members: membersOf(answer.members),
    log: logOf(answer, position),
    peers: peersOf(answer, position),
    ...availability,
  }
  const advertised = (answer.members?.map(knownMember) ?? known).find(({ id }) => id === memberId)?.addresses
  // A known member has the endpoints that the user gave before those that it advertises.
  const clientAddress = answer.members === null ? advertised?.at(-1) : advertised?.[0]
  return {
    rttMs: answer.rttMs,
    reachability: 'ok',
    groups: [group],
    links: [],
    alarms: alarmsOf(status.errors, nameOf),
    version: status.version === '' ? NOT_REPORTED : status.version,
    storage: {
      usedBytes: status.dbSize === 0n ? NOT_REPORTED : status.dbSize,
      // 3.3 and older have neither field; proto3 then reads 0, which no database has.
      inUseBytes: status.dbSizeInUse === 0n ? unknown('not-supported') : status.dbSizeInUse,
      quotaBytes: quotaOf(answer) ?? NOT_REPORTED,
    },
    peerStatus: peerStatusIn(answer, known),
    readings: [...readings, ...noticesOf(answer), ...readingsOf(health?.vitals ?? {})],
    ...(clientAddress !== undefined && isDialable(clientAddress) && { clientAddress }),
    ...((raft?.leadtransferee ?? NO_LEADER) !== NO_LEADER && { isSwitchingOver: true }),
    ...(health && { vitals: health.vitals }),
    ...(health?.metrics && { metrics: chartedIn(health.metrics) }),
    // Raft's own term can be ahead of the term Status tells, which is that of the last applied entry.
    extras: { ...(clusterId !== null && { etcdClusterId: clusterId }), ...(raft && { raftStateTerm: raft.term }) },
  }
}

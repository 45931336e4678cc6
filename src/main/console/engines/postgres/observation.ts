/** What one server says, in the words of all engines. Pure. */
import { isUnknown, unknown, type Confirmation, type GroupObservation, type Measured, type PeerObservation, type Position, type Reading, type SlotObservation } from '../../../../core/observation'
import { bytesInWords } from '../../../../core/observe'
import type { Answer } from '../engine'
import { memberAt, type KnownMember } from '../membership'
import { lagWith, logWith, NOT_REPORTED, saidWith } from '../said'
import { splitEndpoint } from '../transport'
import { guessesFor, idOf, isOwnHost, membersServed, noteOf, selfOf, strangerOf, upstreamOf, upstreamsOf, type Heard } from './identity'
import type { Sender, Status } from './questions'

/** A standby confirms new WAL at once. One that lacks some and has said nothing for this long hangs. */
const HANGS_AFTER_MS = 3_000
/** A slot is at risk when less than this many percent are left of what max_slot_wal_keep_size allows it. */
const SLOT_SAFE_PERCENT_MIN = 20n

const timelineOf = ({ primary, standby }: Status): bigint => (primary ?? standby)?.timeline ?? 0n

/** After a fork the same LSN names different WAL, so positions compare only within one timeline. */
const positionIn = (status: Status, value: bigint | null): Measured<Position> =>
  (value === null ? NOT_REPORTED : { unit: 'bytes', lineage: `${status.systemId}/${timelineOf(status)}`, value, notation: 'lsn' })

/** Where its WAL ends. A standby that has restarted receives from the start of a file that it has replayed in part. */
function endOf({ primary, standby }: Status): bigint | null {
  const [received = null, replayed = null] = [standby?.received, standby?.replayed]
  return primary?.written ?? (received !== null && received > (replayed ?? 0n) ? received : replayed)
}

function bytesAfter(status: Status, lsn: bigint | null): Measured<bigint> {
  const end = endOf(status)
  return end === null || lsn === null ? NOT_REPORTED : end > lsn ? end - lsn : 0n
}

const hangs = (status: Status, { flushed, repliedAtMs }: Sender): boolean =>
  (flushed ?? 0n) < (status.primary?.flushed ?? endOf(status) ?? 0n) && status.nowMs - (repliedAtMs ?? status.nowMs) >= HANGS_AFTER_MS

interface Served {
  readonly sender: Sender
  readonly member: KnownMember | undefined
  readonly peer: PeerObservation
}

function peerOf(status: Status, sender: Sender, member: KnownMember | undefined): PeerObservation {
  // In `startup` a standby has not said in which timeline its positions lie.
  const told = (lsn: bigint | null): bigint | null => (sender.state === 'startup' ? null : lsn)
  const at = (lsn: bigint | null): Measured<Position> => positionIn(status, told(lsn))
  // pg_receivewal replays nothing.
  const [stage, reached] = sender.replayed === null && sender.flushed !== null ? ['flushed', sender.flushed] as const : ['applied', sender.replayed] as const
  // The time lag is measured when a standby replies, so that of one that hangs is old.
  const seconds = hangs(status, sender) ? null : sender.lagSeconds
  return {
    ...(member === undefined ? strangerOf(status, sender) : { id: member.id }), stage, position: at(reached), flow: sender.state, sync: commitsWait(status) ? sender.sync : 'async',
    stages: { sent: at(sender.sent), written: at(sender.written), flushed: at(sender.flushed), applied: at(sender.replayed) },
    lag: lagWith({ basis: 'leader-progress', bytes: bytesAfter(status, told(reached)), seconds: seconds ?? unknown('not-measured') }),
    ...(sender.isLogical && { isSubscriber: true }),
  }
}

const namesStandbys = ({ primary, syncNames }: Status): boolean => primary !== null && syncNames.trim() !== ''
const commitsWait = (status: Status): boolean => namesStandbys(status) && !['off', 'local'].includes(status.syncCommit)

/** A standby that hangs stays in the list until wal_sender_timeout, and no other steps in for it until then. */
function confirmationOf(status: Status, served: readonly Served[]): Confirmation {
  const { syncNames, sessions } = status
  const holdsUp = (sender: Sender): boolean => sender.sync !== 'potential' && (sessions.waitingMs ?? 0) >= HANGS_AFTER_MS && hangs(status, sender)
  const listed = served.filter(({ sender }) => sender.sync !== 'async' && ['streaming', 'stopping'].includes(sender.state))
  const able = listed.some(({ sender }) => holdsUp(sender)) ? listed.filter(({ sender }) => sender.sync !== 'potential' && !holdsUp(sender)) : listed
  return { count: Number(/^\s*(?:first|any)?\s*(\d{1,9})\s*\(/i.exec(syncNames)?.[1] ?? 1), among: able.map(({ peer }) => peer.id) }
}

function slotOf(status: Status, { name, kind, database, isActive, restart, status: wal, safeBytes }: Status['slots'][number]): SlotObservation {
  const keptBytes = restart === null || wal === 'lost' ? 0n : bytesAfter(status, restart)
  const isTight = safeBytes !== null && !isUnknown(keptBytes) && safeBytes * 100n < (safeBytes + keptBytes) * SLOT_SAFE_PERCENT_MIN
  return { name, kind, ...(database !== null && { database }), isActive, keptBytes, state: wal === 'lost' ? 'lost' : wal === 'unreserved' || isTight ? 'at-risk' : 'kept' }
}

const when = (holds: boolean, reading: Reading): Reading[] => (holds ? [reading] : [])

function slotReadings({ primary, slots: told }: Status, slots: readonly SlotObservation[]): Reading[] {
  return slots.flatMap(({ name: subject, isActive, keptBytes, state }, at): Reading[] => {
    if (state === 'lost') return [{ rule: 'postgres.slot-lost', subject }]
    if (isUnknown(keptBytes) || told[at]?.restart === null) return []
    const detail = bytesInWords(Number(keptBytes))
    if (state === 'at-risk') return [{ rule: 'postgres.slot-at-risk', subject, detail }]
    // Slots that are copied to a standby for the day of its promotion have no reader until then.
    return [...when(!isActive && primary !== null, { rule: 'postgres.slot-inactive', subject, detail }), { rule: 'postgres.slot-size', subject, value: Number(keptBytes) }]
  })
}

function peerReadings({ nowMs }: Status, { sender, member, peer: { lag, name = '' } }: Served): Reading[] {
  const whose = { subject: member?.name ?? name, ...(member && { about: member.id }) }
  // A member in this state says itself that it does not follow.
  if (sender.state === 'startup') return when(member === undefined, { rule: 'postgres.cannot-follow', ...whose, value: nowMs - sender.sinceMs })
  if (isUnknown(lag.bytes) || lag.bytes === 0n) return []
  return [{ rule: 'postgres.lag-bytes', ...whose, value: Number(lag.bytes) }, ...when(sender.lagSeconds !== null, { rule: 'postgres.lag-time', ...whose, value: (sender.lagSeconds ?? 0) * 1_000 })]
}

function syncReadings({ status, known }: Heard, self: KnownMember, waitsFor: Confirmation | undefined): Reading[] {
  const { primary, syncCommit, sessions: { waitingMs } } = status
  if (primary === null) return []
  // With too few standbys, writes have stopped, which says more.
  if (waitsFor !== undefined) return when(waitingMs !== null && waitsFor.among.length >= waitsFor.count, { rule: 'postgres.commits-wait', value: waitingMs ?? 0 })
  if (namesStandbys(status)) return [{ rule: 'postgres.sync-unused', detail: syncCommit }]
  const witness = [self, ...known.filter(({ id }) => id !== self.id)].find((member) => noteOf(member, 'syncNames') !== '')
  return when(witness !== undefined, { rule: 'postgres.sync-lost', detail: `${witness?.name ?? ''}: ${noteOf(witness, 'syncNames')}` })
}

const ownReadings = ({ sessions, primary, standby, notArchived }: Status): Reading[] => [
  ...when(sessions.allowed > 0, { rule: 'postgres.connections', value: Math.round((100 * sessions.open) / sessions.allowed) / 100 }),
  ...when(primary !== null, { rule: 'postgres.wraparound', value: primary?.oldestAge ?? 0 }),
  ...when(standby?.isPaused === true, { rule: 'postgres.replay-paused' }),
  ...when(notArchived !== null, { rule: 'postgres.archiver', detail: notArchived ?? '' }),
]

function groupOf(status: Status, leaderId: GroupObservation['leaderId'], served: readonly Served[]): GroupObservation {
  const { primary, standby } = status
  const last = positionIn(status, endOf(status))
  return {
    groupId: 'wal', rule: 'primary', failover: 'manual', role: primary === null ? 'standby' : 'primary', fence: { kind: 'pg-timeline', value: timelineOf(status) }, leaderId, members: NOT_REPORTED,
    // A standby gets only WAL that is on the disk of its primary.
    log: logWith(primary === null ? { last, persisted: last, committed: last, applied: positionIn(status, standby?.replayed ?? null) } : { last, persisted: positionIn(status, primary.flushed), committed: last, applied: last }),
    peers: served.map(({ peer }) => peer), slots: status.slots.map((slot) => slotOf(status, slot)), ...(commitsWait(status) && { waitsFor: confirmationOf(status, served) }),
  }
}

export interface Mapped extends Answer {
  readonly memberId: string
  /** A server that is no known member may run on the machine of this one: a standby, or the successor of a primary that ran there. */
  readonly hasNeighbour: boolean
}

export function answerOf(heard: Heard, measured: Pick<Answer['said'], 'rttMs' | 'version' | 'vitals'> & { readonly usedBytes: Measured<bigint> }): Mapped {
  const { status } = heard
  const { usedBytes, ...rest } = measured
  const id = idOf(heard)
  const members = membersServed(heard, id)
  const self = selfOf(heard, id, members)
  const served = status.senders.map((sender): Served => ({ sender, member: members.get(sender), peer: peerOf(status, sender, members.get(sender)) }))
  const unknowns = status.senders.filter((sender) => !sender.isLogical && !members.has(sender))
  const leaderId = status.primary !== null ? id : status.receiver?.isStreaming !== true ? null : (upstreamOf(heard, id)?.id ?? unknown('unreachable'))
  const group = groupOf(status, leaderId, served)
  const upstreams = typeof leaderId === 'string' ? [] : upstreamsOf(heard)
  const awaited = leaderId === null && upstreams.every((each) => memberAt(heard.known, each) === undefined) ? upstreams : []
  return {
    clusterId: status.systemId, memberId: id, members: [self], hints: [...new Set([...upstreams, ...unknowns.flatMap((sender) => guessesFor(heard, sender))])],
    hasNeighbour: unknowns.some(({ address }) => isOwnHost(address) || address === status.address) || awaited.some((each) => isOwnHost(splitEndpoint(each).host)),
    said: saidWith({
      ...rest, groups: [group], storage: { usedBytes, inUseBytes: NOT_REPORTED, quotaBytes: unknown('not-supported') },
      readings: [
        ...syncReadings(heard, self, group.waitsFor), ...when(isUnknown(leaderId), { rule: 'postgres.upstream-unknown', subject: upstreams[0] ?? '' }),
        ...when(awaited.length > 0, { rule: 'postgres.upstream-away', subject: awaited.join(', ') }),
        ...slotReadings(status, group.slots ?? []), ...served.flatMap((each) => peerReadings(status, each)), ...ownReadings(status),
      ],
      extras: { system_identifier: status.systemId, synchronous_standby_names: status.syncNames, synchronous_commit: status.syncCommit },
    }),
  }
}

/**
 * Identifies members. The servers of a cluster have no IDs and are often copies of each other, and a primary knows a
 * standby only by its connection attributes. Each server therefore stores notes in its member list entry, and the
 * others are matched against those. Pure.
 */
import { createHash } from 'node:crypto'
import { isIPv4 } from 'node:net'
import { joinHostPort } from '#core/base'
import { findMemberByAddress, type KnownMember } from '../../polling/membership'
import { splitEndpoint } from '../../connection/transport'
import { addressesOf, parseConninfo } from './conninfo'
import { DEFAULTS } from './constants'
import type { Diagnosis } from './diagnosis'
import { servesStandby, type WalSender, type Status } from './queries'

/** A standby's WAL receiver connects within this time of its start. */
const CONNECTS_WITHIN_MS = 10_000
/** WAL receivers that start within this time of each other are assumed to connect in the order of their starts. */
const SIMULTANEOUS_START_MS = 100
/** How long the fact that a server had synchronous standbys is retained. */
const SYNC_NAMES_RETENTION_MS = 24 * 3_600_000
export const DEFAULT_APPLICATION_NAME = 'walreceiver'

/** A note that does not apply is ''. */
type Notes = Readonly<
  Record<
    | 'run' // identifies this run of the server, regardless of the address at which it is reached
    | 'clusterName'
    | 'application' // its cluster_name, and the application_name that it sends to its primary
    | 'slot'
    | 'upstream'
    | 'receivesSinceMs' // of the stream that it receives
    | 'feeds' // streams that it sends to members which connect to it by an unknown address
    | 'statusIntervalMs'
    | 'replay' // its wal_receiver_status_interval; 'paused' or 'delayed'
    | 'standbyTimeline'
    | 'pooler' // the timeline that it last followed in this run; 'yes' if it is reached through a pooler
    | 'reloadedAtMs' // of a standby, by its clock
    | 'capacities' // a primary's `CAPACITY_SETTINGS`
    | 'syncNames'
    | 'syncEndedAtMs', // its last non-empty synchronous_standby_names
    string
  >
>

/**
 * A cluster manager sets `managedAs`, the application_name that it gives the member, and `awaitsCopy` while the member
 * may be taking a base backup.
 */
export const noteOf = (member: KnownMember | undefined, name: keyof Notes | 'managedAs' | 'awaitsCopy'): string =>
  member?.notes?.[name] ?? ''

/** One status response, and the endpoint that returned it. */
export interface PollResult {
  readonly endpoint: string
  readonly status: Status
  readonly known: readonly KnownMember[]
  /** Set where a manager identifies the server. */
  readonly memberId?: string | undefined
  readonly isPooled?: boolean
  readonly diagnosis?: Diagnosis
}

export const digest = (...parts: readonly unknown[]): string =>
  createHash('sha256').update(parts.join('\n')).digest('hex').slice(0, 16)

/** True for loopback or a UNIX socket, which mean the machine of the reporting server. */
export const isLocalHost = (host: string | null): boolean =>
  host === null || /^(127\.[\d.]+|::1|localhost|[/@].*|)$/i.test(host)

/** False for default names. Packages give every server the same name, such as 15/main. */
const isDistinctiveName = (name: string): boolean =>
  name !== '' && name !== DEFAULT_APPLICATION_NAME && !/^[\d.]+\/main$/.test(name)

/** Returns the endpoint at which Quorate reaches what the server calls `host`. */
export const resolveReportedEndpoint = ({ endpoint }: PollResult, host: string | null, port: number | string): string =>
  joinHostPort(host === null || isLocalHost(host) ? splitEndpoint(endpoint).host : host, port)

/** Returns where a standby currently receives WAL from, or else the hosts in its primary_conninfo. */
export function upstreamEndpoints(poll: PollResult): string[] {
  const { receiver, standby, conninfo } = poll.status
  if (receiver !== null) return [resolveReportedEndpoint(poll, receiver.host, receiver.port ?? DEFAULTS.port)]
  if (standby === null || conninfo.trim() === '') return []
  return addressesOf(parseConninfo(conninfo)).map(({ host, port }) =>
    resolveReportedEndpoint(poll, host, port || DEFAULTS.port),
  )
}

/** Behind a forwarded port, the server's own loopback is not the host that Quorate connects to. */
export const isForwarded = ({ endpoint, status }: PollResult): boolean => splitEndpoint(endpoint).port !== status.port

/** A proxy on another host may use the server's port. A host name is not resolved, so it does not show that. */
export function isRelayed(poll: PollResult): boolean {
  const [{ host }, { address }] = [splitEndpoint(poll.endpoint), poll.status]
  const isElsewhere = isIPv4(host) && !isLocalHost(host) && isIPv4(address ?? '') && host !== address
  return poll.isPooled === true || isForwarded(poll) || isElsewhere
}

const runIdOf = ({ systemId, startedAt, port }: Status): string => digest(systemId, startedAt, port)

/** A running server is identified by its run ID, and after a restart by its address. */
export function memberIdOf({ endpoint, status, known, memberId }: PollResult): string {
  if (memberId !== undefined) return memberId
  const run = runIdOf(status)
  return (known.find((member) => noteOf(member, 'run') === run) ?? findMemberByAddress(known, endpoint))?.id ?? run
}

const streamKey = (id: string, sinceMs: number | string | null): string => `${id}@${sinceMs ?? ''}`

/** Returns the member that a standby streams from; undefined if that is not a known member. */
export function upstreamMember(poll: PollResult, id: string): KnownMember | undefined {
  const others = poll.known.filter((member) => member.id !== id)
  return (
    others.find((member) =>
      noteOf(member, 'feeds')
        .split(' ')
        .includes(streamKey(id, poll.status.receiver?.sinceMs ?? null)),
    ) ?? findMemberByAddress(others, upstreamEndpoints(poll)[0] ?? '')
  )
}

type MatchCriterion = (sender: WalSender, member: KnownMember) => boolean

/** Returns the sets of criteria that match a WAL sender to a member, strongest first. */
function matchCriteria(poll: PollResult, id: string): readonly (readonly MatchCriterion[])[] {
  const name: MatchCriterion = (sender, member) => sender.application === noteOf(member, 'application')
  const slot: MatchCriterion = (sender, member) =>
    sender.state === 'startup' || (sender.slot ?? '') === noteOf(member, 'slot')
  const host: MatchCriterion = (sender, member) =>
    member.addresses.some(
      (address) =>
        findMemberByAddress([member], resolveReportedEndpoint(poll, sender.address, splitEndpoint(address).port)) !==
        undefined,
    )
  const start: MatchCriterion = (sender, member) => {
    const afterMs = sender.sinceMs - Number(noteOf(member, 'receivesSinceMs') || NaN)
    return afterMs >= 0 && afterMs <= CONNECTS_WITHIN_MS
  }
  const notElsewhere: MatchCriterion = (_sender, member) =>
    noteOf(member, 'upstream') !== '' && (findMemberByAddress(poll.known, noteOf(member, 'upstream'))?.id ?? id) === id
  const distinctive: MatchCriterion = (sender) => sender.slot !== null || isDistinctiveName(sender.application)
  const remote: MatchCriterion = ({ address }) => !isLocalHost(address) && address !== poll.status.address
  const managed: MatchCriterion = (sender, member) =>
    sender.application !== '' && sender.application === noteOf(member, 'managedAs')
  return [
    [managed],
    [name, slot, host, start],
    [name, slot, host, remote, notElsewhere],
    [name, slot, start],
    [name, slot, distinctive, notElsewhere],
    [slot, host, start],
  ]
}

/** Returns the member that each WAL sender serves. `status.senders` is ordered oldest first. */
export function matchSendersToMembers(poll: PollResult, id: string): ReadonlyMap<WalSender, KnownMember> {
  const served = new Map<WalSender, KnownMember>()
  const sinceMs = (member: KnownMember | undefined): number => Number(noteOf(member, 'receivesSinceMs'))
  const unmatched = new Set(
    poll.known.filter((member) => member.id !== id).sort((one, other) => sinceMs(one) - sinceMs(other)),
  )
  for (const criteria of matchCriteria(poll, id)) {
    for (const sender of poll.status.senders.filter((each) => servesStandby(each) && !served.has(each))) {
      const candidates = [...unmatched].filter((member) => criteria.every((matches) => matches(sender, member)))
      const member = candidates.find((each) => sinceMs(candidates.at(-1)) - sinceMs(each) <= SIMULTANEOUS_START_MS)
      if (member === undefined) continue
      served.set(sender, member)
      unmatched.delete(member)
    }
  }
  return served
}

/** The first primary of CloudNativePG keeps the name of the job that made it, such as `pg-1-initdb`. */
function applicationNameOf({ conninfo, manager }: Status): string | undefined {
  const name = parseConninfo(conninfo)['application_name']?.slice(0, 63)
  return manager === 'CloudNativePG' ? name?.replace(/(?<=-\d+)-[a-z-]+$/, '') : name
}

function syncNotes(
  { syncNames, nowMs }: Status,
  before: KnownMember | undefined,
): Pick<Notes, 'syncNames' | 'syncEndedAtMs'> {
  const endedAtMs = noteOf(before, 'syncEndedAtMs') || String(nowMs)
  const isRetained =
    syncNames.trim() === '' && noteOf(before, 'syncNames') !== '' && nowMs - Number(endedAtMs) < SYNC_NAMES_RETENTION_MS
  return isRetained
    ? { syncNames: noteOf(before, 'syncNames'), syncEndedAtMs: endedAtMs }
    : { syncNames: syncNames.trim(), syncEndedAtMs: '' }
}

/**
 * Returns the member entry of the server that responded. Its name is one that no other member has, or else its address.
 */
export function buildOwnMember(poll: PollResult, id: string, served: ReadonlyMap<WalSender, KnownMember>): KnownMember {
  const { endpoint, status, known } = poll
  const { clusterName, receiver, standby, address, port } = status
  const before = known.find((member) => member.id === id)
  const usesUnknownAddress = (member: KnownMember): boolean =>
    findMemberByAddress(known, noteOf(member, 'upstream'))?.id !== id
  const notes: Notes = {
    run: runIdOf(status),
    clusterName,
    application: applicationNameOf(status) || clusterName || DEFAULT_APPLICATION_NAME,
    slot: receiver?.slot ?? '',
    upstream: receiver === null ? '' : (upstreamEndpoints(poll)[0] ?? '').slice(-300),
    receivesSinceMs: String(receiver?.sinceMs ?? ''),
    feeds: [...served.values()]
      .filter(usesUnknownAddress)
      .map((member) => streamKey(member.id, noteOf(member, 'receivesSinceMs')))
      .join(' ')
      .slice(0, 2_000),
    statusIntervalMs: String(status.statusIntervalMs),
    replay: standby?.isPaused ? 'paused' : standby?.delayMs ? 'delayed' : '',
    standbyTimeline:
      standby?.timeline.toString() ??
      (noteOf(before, 'run') === runIdOf(status) ? noteOf(before, 'standbyTimeline') : ''),
    pooler: poll.isPooled === true ? 'yes' : '',
    reloadedAtMs: String((standby && status.reloadedAtMs) ?? ''),
    capacities: standby === null ? status.capacities.join(' ') : '',
    ...syncNotes(status, before),
  }
  const own = (['clusterName', 'application'] as const).find(
    (note) =>
      isDistinctiveName(notes[note]) &&
      known.every((member) => member.id === id || noteOf(member, note) !== notes[note]),
  )
  return {
    id,
    name: own === undefined ? (before?.addresses[0] ?? endpoint) : notes[own],
    voter: true,
    addresses: address === null || isLocalHost(address) ? [] : [joinHostPort(address, port)],
    notes,
  }
}

/** cluster_name often names one server. It names the cluster if all members share it. */
export const clusterNameOf = ({ status: { clusterName }, known }: PollResult): string | undefined =>
  isDistinctiveName(clusterName) && known.every((member) => noteOf(member, 'clusterName') === clusterName)
    ? clusterName
    : undefined

/** Returns the ID and name of a WAL sender's client that is not a known member. Both are stable across reconnects. */
export function unknownPeerIdentity(
  { senders }: Status,
  sender: WalSender,
): { readonly id: string; readonly name: string } {
  const fingerprint = ({ application, address, slot }: WalSender): string => digest(application, address, slot)
  const ordinal = senders.filter((each) => fingerprint(each) === fingerprint(sender)).indexOf(sender)
  const name = isDistinctiveName(sender.application)
    ? sender.application
    : (sender.slot ?? `${sender.application || DEFAULT_APPLICATION_NAME}@${sender.address ?? 'localhost'}`)
  return { id: `peer-${fingerprint(sender)}-${ordinal}`, name: ordinal === 0 ? name : `${name} (${ordinal + 1})` }
}

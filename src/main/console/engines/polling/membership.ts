/**
 * Tracks which members a cluster is expected to have, and the endpoint at which each is polled. Pure. Engines forget
 * dead members, and each member knows only its own list. So a member is removed only when a majority reports it gone,
 * or by the user if the engine has no agreed member list.
 */
import { crc32 } from 'node:zlib'
import { diff, utf8Encode } from '#core/base'
import type { ExpectedMember, UntestedProduct } from '#core/observation'
import { MEMBERS_MAX, REMOVED_MAX } from '../limits'
import { memoized } from './text'

export interface KnownMember {
  readonly id: string
  readonly name: string
  /** The host:port of each client address that it advertises. */
  readonly addresses: readonly string[]
  readonly voter: boolean
  /** Data that the driver needs later and the engine does not retain, such as the member's group. Stored on disk. */
  readonly notes?: Readonly<Record<string, string>>
}

export interface Membership {
  /** The cluster id that the engine assigns; null until a member has responded. */
  readonly engineClusterId: string | null
  /** The endpoints as the user gave them. */
  readonly given: readonly string[]
  readonly members: readonly KnownMember[]
  /** By given endpoint: the member that last responded there, or `BOOTSTRAP_ENDPOINT`. */
  readonly answeredAt: Readonly<Record<string, string>>
  /** By member: the member list that it last reported. */
  readonly lists: Readonly<Record<string, readonly { readonly id: string; readonly voter: boolean }[]>>
  /** Members that a majority reported as removed, newest last. */
  readonly removed: readonly string[]
  /**
   * The allowlist of hosts that may receive passwords besides those in `given`, if the engine's addresses are
   * untrusted. Newest last.
   */
  readonly vouched?: readonly string[]
  /** The members that were polled, but have never responded. */
  readonly unreached?: readonly string[]
  /** The given endpoints whose servers have not joined the cluster. They are shown, but have no vote. */
  readonly outsiders?: readonly string[]
  /** The cluster was never seen working, so its id may be one that the operator has yet to replace. */
  readonly isUnformed?: true
  /** The members that are known never to have replicated. */
  readonly newcomers?: readonly string[]
  /** What members run in place of the engine. Stored, so that it is known while they are down. */
  readonly untested?: UntestedProduct
}

/** A member to poll, and its endpoint. `memberId` is null for a given endpoint that has not responded yet. */
export interface PollTarget {
  readonly nodeId: string
  readonly name: string
  readonly endpoint: string
  readonly memberId: string | null
}

const NODE_ID_CHARACTERS_MAX = 64
const ADDRESSES_MAX = 8
/** Marks a given endpoint that returned the member list without identifying its own member. */
export const BOOTSTRAP_ENDPOINT = '(entrance)'
/** The note with a guess at a member's address, or at its host. It counts only if the user gave that address. */
export const LIKELY_ADDRESS = 'likely'
/** The note with the address that its manager keeps for a member. Any other may come to lead elsewhere. */
export const FIXED_ADDRESS = 'fixedAddress'
/** The note with a member's rack, which places it while it does not respond. */
export const RACK_NOTE = 'rack'
export const endpointId = (endpoint: string): string => endpoint.slice(-NODE_ID_CHARACTERS_MAX)

/** Returns the id for a member that its engine identifies by name. The name may be too long for an id. */
export const memberIdFromName = (name: string): string =>
  name.length <= NODE_ID_CHARACTERS_MAX
    ? name
    : `${name.slice(0, NODE_ID_CHARACTERS_MAX - 9)}~${crc32(utf8Encode(name)).toString(16)}`

export const canonicalEndpoint = memoized((endpoint): string =>
  endpoint.toLowerCase().replace(/^(localhost|\[::1\])(?=:|$)/, '127.0.0.1'),
)
/** The host of an endpoint, for comparisons. */
export const canonicalHost = (endpoint: string): string => canonicalEndpoint(endpoint).replace(/:\d+$/, '')
const sameAddress = (a: string, b: string): boolean => canonicalEndpoint(a) === canonicalEndpoint(b)

/** Returns the known member that has this host:port. */
export const findMemberByAddress = (known: readonly KnownMember[], endpoint: string): KnownMember | undefined =>
  known.find(({ addresses }) => addresses.some((each) => sameAddress(each, endpoint)))

export const newMembership = (given: readonly string[]): Membership => ({
  engineClusterId: null,
  given: [...new Set(given)],
  members: [],
  answeredAt: {},
  lists: {},
  removed: [],
})

function endpointOf(membership: Membership, member: KnownMember): string {
  const fixed = member.addresses.find((each) => each === member.notes?.[FIXED_ADDRESS])
  if (fixed !== undefined) return fixed
  const responding = membership.given.find((endpoint) => membership.answeredAt[endpoint] === member.id)
  if (responding !== undefined) return responding
  const unclaimed = membership.given.filter((endpoint) => membership.answeredAt[endpoint] === undefined)
  const given = unclaimed.find((endpoint) => member.addresses.some((each) => sameAddress(each, endpoint)))
  const isLikely = (endpoint: string): boolean => {
    const host = canonicalHost(endpoint)
    const names = unclaimed.filter((each) => canonicalHost(each) === host).length > 1 ? [endpoint] : [endpoint, host]
    const [only, other] = membership.members.filter(({ addresses, notes }) =>
      [...addresses, notes?.[LIKELY_ADDRESS] ?? ''].some((each) => names.some((name) => sameAddress(each, name))),
    )
    return only === member && other === undefined
  }
  return given ?? member.addresses[0] ?? unclaimed.find(isLikely) ?? ''
}

/** Returns every member once, followed by the given endpoints that are not yet matched to a member. */
export function pollTargetsOf(membership: Membership): readonly PollTarget[] {
  const members = membership.members.map((member): PollTarget => {
    const endpoint = endpointOf(membership, member)
    return { nodeId: member.id, name: member.name === '' ? member.id : member.name, endpoint, memberId: member.id }
  })
  const taken = new Set(members.map((target) => canonicalEndpoint(target.endpoint)))
  const unidentified = membership.given
    .filter((endpoint) => membership.answeredAt[endpoint] === undefined && !taken.has(canonicalEndpoint(endpoint)))
    .map((endpoint): PollTarget => ({ nodeId: endpointId(endpoint), name: endpoint, endpoint, memberId: null }))
  return [...members, ...unidentified].slice(0, MEMBERS_MAX)
}

/** Returns the members, each including the given endpoints at which it responded. */
export const knownMembersOf = ({ members, given, answeredAt }: Membership): readonly KnownMember[] =>
  members.map((member) => ({
    ...member,
    addresses: [...given.filter((endpoint) => answeredAt[endpoint] === member.id), ...member.addresses],
  }))

/** Engines list members by id, but users expect n2 before n10. */
const BY_NAME = new Intl.Collator('en', { numeric: true })

/**
 * Returns the members to show: the given endpoints until a member list is known, then the members. An endpoint that
 * matches no member is still polled, but does not count as another voter. If the engine forgets members, the given
 * endpoints count as well. An outsider is always shown, and never counts.
 */
export function expectedMembersOf(membership: Membership, forgetsMembers = false): readonly ExpectedMember[] {
  const voterOf = new Map(membership.members.map((member) => [member.id, member.voter]))
  const isOutsider = ({ endpoint }: PollTarget): boolean => membership.outsiders?.includes(endpoint) === true
  return pollTargetsOf(membership)
    .filter((each) => forgetsMembers || each.memberId !== null || membership.members.length === 0 || isOutsider(each))
    .sort((one, other) => BY_NAME.compare(one.name, other.name))
    .map((target) => ({
      id: target.nodeId,
      name: target.name,
      endpoint: target.endpoint,
      voter: target.memberId === null ? !isOutsider(target) : (voterOf.get(target.memberId) ?? true),
    }))
}

export const withOutsider = (membership: Membership, endpoint: string): Membership =>
  membership.outsiders?.includes(endpoint) || !membership.given.includes(endpoint)
    ? membership
    : { ...membership, outsiders: [...(membership.outsiders ?? []), endpoint] }

type MemberList = Membership['lists'][string]
export const memberListKey = (list: MemberList): string =>
  list
    .map((each) => `${each.id}${each.voter ? '' : '*'}`)
    .sort()
    .join(' ')

/** Returns the member list that a majority of its own voters report; null if there is none. */
function confirmedList(lists: Membership['lists']): MemberList | null {
  for (const list of Object.values(lists)) {
    const voters = list.filter((each) => each.voter)
    const key = memberListKey(list)
    const agreeing = voters.filter(
      (voter) => Object.hasOwn(lists, voter.id) && memberListKey(lists[voter.id] ?? []) === key,
    )
    if (agreeing.length > voters.length / 2) return list
  }
  return null
}

export interface MembershipReport {
  readonly endpoint: string
  readonly clusterId: string | null
  readonly memberId: string
  /** Null if the member reports no list. */
  readonly members: readonly KnownMember[] | null
  readonly isListAgreed?: true | undefined
}

function applyMemberList(
  membership: Membership,
  { memberId, isListAgreed }: MembershipReport,
  reported: readonly KnownMember[],
): Membership {
  const lists = { ...membership.lists, [memberId]: reported.map(({ id, voter }) => ({ id, voter })) }
  const confirmed = isListAgreed ? reported : confirmedList(lists)
  const confirmedIds = confirmed === null ? null : new Set(confirmed.map((each) => each.id))
  const current = reported.filter(
    (member) => confirmedIds?.has(member.id) === true || !membership.removed.includes(member.id),
  )
  const reportedById = new Map(current.map((member) => [member.id, member]))
  const existing = membership.members.map((member) => {
    const now = reportedById.get(member.id) ?? member
    return now.addresses.length === 0 ? { ...now, addresses: member.addresses } : now
  })
  const added = [...reportedById.values()].filter((member) => !membership.members.some((each) => each.id === member.id))
  const all = [...existing, ...added]
  const remaining = confirmedIds === null ? all : all.filter((member) => confirmedIds.has(member.id))
  const members = remaining.slice(0, MEMBERS_MAX)
  const gone = all.filter((member) => !remaining.includes(member)).map((member) => member.id)
  const removed = [
    ...membership.removed.filter((id) => confirmedIds?.has(id) !== true && !gone.includes(id)),
    ...gone,
  ].slice(-REMOVED_MAX)
  const present = new Set(members.map((member) => member.id))
  return {
    ...membership,
    members,
    removed,
    lists: Object.fromEntries(Object.entries(lists).filter(([id]) => present.has(id))),
    answeredAt: Object.fromEntries(Object.entries(membership.answeredAt).filter(([, id]) => !removed.includes(id))),
  }
}

/**
 * Adds the reported members and removes none. A member's own report decides its name and notes, and the endpoint at
 * which it responded is tried first.
 */
function mergeMembers(membership: Membership, { memberId, endpoint, members: reported }: MembershipReport): Membership {
  const members = new Map(membership.members.map((member) => [member.id, member]))
  const add = ({ id, name, addresses, voter, notes }: KnownMember, isSelfReport: boolean): void => {
    const before = members.get(id)
    if (before === undefined && members.size >= MEMBERS_MAX) return
    const all = [...new Set([...(before?.addresses ?? []), ...addresses])].slice(0, ADDRESSES_MAX)
    members.set(
      id,
      before === undefined || isSelfReport
        ? { id, name, voter, addresses: all, ...(notes && { notes }) }
        : { ...before, addresses: all },
    )
  }
  const own = reported?.find(({ id }) => id === memberId) ??
    members.get(memberId) ?? { id: memberId, name: '', addresses: [], voter: true }
  add({ ...own, addresses: membership.given.includes(endpoint) ? own.addresses : [endpoint, ...own.addresses] }, true)
  for (const member of reported ?? []) add(member, false)
  return { ...membership, members: [...members.values()] }
}

/** Returns the membership without a member that the user has removed, and without the endpoints given for it. */
export function withoutMember(membership: Membership, nodeId: string): Membership {
  const endpoint = pollTargetsOf(membership).find((each) => each.nodeId === nodeId)?.endpoint
  const given = membership.given.filter(
    (each) => (membership.answeredAt[each] ?? (each === endpoint ? nodeId : '')) !== nodeId,
  )
  const members = membership.members.filter(({ id }) => id !== nodeId)
  // The members on the host of a dropped endpoint must still get their passwords.
  const [kept, inUse] = [given.map(canonicalHost), members.flatMap(({ addresses }) => addresses.map(canonicalHost))]
  const shared = membership.given.map(canonicalHost).filter((host) => !kept.includes(host) && inUse.includes(host))
  return {
    ...membership,
    given,
    members,
    ...(shared.length > 0 && { vouched: [...new Set([...(membership.vouched ?? []), ...shared])] }),
    answeredAt: Object.fromEntries(Object.entries(membership.answeredAt).filter(([, id]) => id !== nodeId)),
  }
}

/** Applies a member list from an endpoint that does not identify its own member. */
export function applyBootstrapResponse(
  membership: Membership,
  { endpoint, clusterId, members: reported }: Omit<MembershipReport, 'memberId'>,
): Membership {
  if (reported === null || reported.length === 0 || !membership.given.includes(endpoint)) return membership
  const members = [
    ...membership.members,
    ...reported.filter(({ id }) => !membership.members.some((each) => each.id === id)),
  ].slice(0, MEMBERS_MAX)
  return {
    ...membership,
    members,
    engineClusterId: membership.engineClusterId ?? clusterId,
    answeredAt: { ...membership.answeredAt, [endpoint]: BOOTSTRAP_ENDPOINT },
  }
}

/** Applies one member's report. Returns the same object if nothing changed. */
export function applyMembershipReport(
  membership: Membership,
  report: MembershipReport,
  forgetsMembers = false,
): Membership {
  const isGiven = membership.given.includes(report.endpoint)
  const located: Membership = {
    ...membership,
    engineClusterId: membership.engineClusterId ?? report.clusterId,
    // A member that advertises no address is polled at the hinted endpoint where it responded.
    members: membership.members.map((each) =>
      each.id === report.memberId && each.addresses.length === 0 && !isGiven && report.endpoint !== ''
        ? { ...each, addresses: [report.endpoint] }
        : each,
    ),
    answeredAt: isGiven ? { ...membership.answeredAt, [report.endpoint]: report.memberId } : membership.answeredAt,
    ...(membership.outsiders && { outsiders: membership.outsiders.filter((each) => each !== report.endpoint) }),
  }
  const ignoresList = report.members === null || membership.removed.includes(report.memberId)
  const next = forgetsMembers
    ? mergeMembers(located, report)
    : ignoresList
      ? located
      : applyMemberList(located, report, report.members ?? [])
  return diff(membership, next) === undefined ? membership : next
}

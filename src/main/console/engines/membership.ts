/**
 * Which members a cluster is expected to have, and at which endpoint each is asked. Pure. Engines forget the dead and
 * each member knows only its own member list; this remembers them, and lets a member go only on a majority's word, or
 * on the user's if the engine has no agreed list.
 */
import { crc32, diff, utf8Encode } from '../../../core/base'
import type { ExpectedMember } from '../../../core/observation'
import { MEMBERS_MAX, REMOVED_MAX } from './limits'

export interface KnownMember {
  readonly id: string
  readonly name: string
  /** host:port of each address that it announces to clients. */
  readonly addresses: readonly string[]
  readonly voter: boolean
  /** What the driver needs to know of it later and the engine does not keep, such as its group. Kept on disk. */
  readonly notes?: Readonly<Record<string, string>>
}

export interface Membership {
  /** The engine's own id of the cluster; null until a member answered. */
  readonly engineClusterId: string | null
  /** As the user gave them. */
  readonly given: readonly string[]
  readonly members: readonly KnownMember[]
  /** Which member last answered at a given endpoint, or `ENTRANCE`. */
  readonly answeredAt: Readonly<Record<string, string>>
  /** What each member last said the members are: ids, voters marked. */
  readonly lists: Readonly<Record<string, readonly { readonly id: string; readonly voter: boolean }[]>>
  /** Members that a majority said are gone; the newest last. */
  readonly removed: readonly string[]
  /** Hosts that may get the passwords beside those of `given`, if the engine has hearsay; the newest last. */
  readonly vouched?: readonly string[]
}

/** Whom to ask, and where. `memberId` is null for an endpoint of the user's list that has not answered yet. */
export interface Place {
  readonly nodeId: string
  readonly name: string
  readonly endpoint: string
  readonly memberId: string | null
}

const NODE_ID_CHARACTERS_MAX = 64
const ADDRESSES_MAX = 8
/** A given endpoint that led to the members, without telling which of them answers there. */
const ENTRANCE = '(entrance)'
export const endpointId = (endpoint: string): string => endpoint.slice(-NODE_ID_CHARACTERS_MAX)

/** The id of a member that its engine knows by a name, which may be too long for an id. */
export const idOfName = (name: string): string =>
  name.length <= NODE_ID_CHARACTERS_MAX
    ? name
    : `${name.slice(0, NODE_ID_CHARACTERS_MAX - 9)}~${crc32(utf8Encode(name)).toString(16)}`

export const canonical = (endpoint: string): string =>
  endpoint.toLowerCase().replace(/^(localhost|\[::1\]):/, '127.0.0.1:')
const sameAddress = (a: string, b: string): boolean => canonical(a) === canonical(b)

export const endpointAt = (host: string, port: number | string): string =>
  `${host.includes(':') && !host.startsWith('[') ? `[${host}]` : host}:${port}`

/** The member that another one means by this host:port. */
export const memberAt = (known: readonly KnownMember[], endpoint: string): KnownMember | undefined =>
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
  const answered = membership.given.find((endpoint) => membership.answeredAt[endpoint] === member.id)
  if (answered !== undefined) return answered
  const unclaimed = membership.given.filter((endpoint) => membership.answeredAt[endpoint] === undefined)
  const given = unclaimed.find((endpoint) => member.addresses.some((each) => sameAddress(each, endpoint)))
  return given ?? member.addresses[0] ?? ''
}

/** Every member once, then the given endpoints that no member is known to answer at yet. */
export function targetsOf(membership: Membership): readonly Place[] {
  const members = membership.members.map((member): Place => {
    const endpoint = endpointOf(membership, member)
    return { nodeId: member.id, name: member.name === '' ? member.id : member.name, endpoint, memberId: member.id }
  })
  const taken = new Set(members.map((target) => canonical(target.endpoint)))
  const strangers = membership.given
    .filter((endpoint) => membership.answeredAt[endpoint] === undefined && !taken.has(canonical(endpoint)))
    .map((endpoint): Place => ({ nodeId: endpointId(endpoint), name: endpoint, endpoint, memberId: null }))
  return [...members, ...strangers].slice(0, MEMBERS_MAX)
}

/** The members, each with the user's endpoints at which it answered. */
export const knownIn = ({ members, given, answeredAt }: Membership): readonly KnownMember[] =>
  members.map((member) => ({
    ...member,
    addresses: [...given.filter((endpoint) => answeredAt[endpoint] === member.id), ...member.addresses],
  }))

/** Engines list members by id. People look for n2 before n10. */
const BY_NAME = new Intl.Collator('en', { numeric: true })

/**
 * The members that must be shown. Before any member list is known, the endpoints given; afterwards the members: an
 * endpoint that is nobody's known address is asked on, but is not counted as one more voter. If the engine forgets
 * members, the user's list counts as well.
 */
export function expectedOf(membership: Membership, forgetsMembers = false): readonly ExpectedMember[] {
  const voterOf = new Map(membership.members.map((member) => [member.id, member.voter]))
  return targetsOf(membership)
    .filter((target) => forgetsMembers || target.memberId !== null || membership.members.length === 0)
    .sort((one, other) => BY_NAME.compare(one.name, other.name))
    .map((target) => ({
      id: target.nodeId,
      name: target.name,
      endpoint: target.endpoint,
      voter: target.memberId === null ? true : (voterOf.get(target.memberId) ?? true),
    }))
}

type List = Membership['lists'][string]
export const listKey = (list: List): string =>
  list
    .map((each) => `${each.id}${each.voter ? '' : '*'}`)
    .sort()
    .join(' ')

/** The member list that a majority of its own voters tell; null if there is none. */
function confirmedList(lists: Membership['lists']): List | null {
  for (const list of Object.values(lists)) {
    const voters = list.filter((each) => each.voter)
    const key = listKey(list)
    const tellers = voters.filter((voter) => Object.hasOwn(lists, voter.id) && listKey(lists[voter.id] ?? []) === key)
    if (tellers.length > voters.length / 2) return list
  }
  return null
}

export interface Heard {
  readonly endpoint: string
  readonly clusterId: string | null
  readonly memberId: string
  /** Null if it does not tell. */
  readonly members: readonly KnownMember[] | null
}

function withList(membership: Membership, teller: string, told: readonly KnownMember[]): Membership {
  const lists = { ...membership.lists, [teller]: told.map(({ id, voter }) => ({ id, voter })) }
  const confirmed = confirmedList(lists)
  const confirmedIds = confirmed === null ? null : new Set(confirmed.map((each) => each.id))
  const current = told.filter(
    (member) => confirmedIds?.has(member.id) === true || !membership.removed.includes(member.id),
  )
  const toldById = new Map(current.map((member) => [member.id, member]))
  const kept = membership.members.map((member) => {
    const now = toldById.get(member.id) ?? member
    return now.addresses.length === 0 ? { ...now, addresses: member.addresses } : now
  })
  const added = [...toldById.values()].filter((member) => !membership.members.some((each) => each.id === member.id))
  const all = [...kept, ...added]
  const staying = confirmedIds === null ? all : all.filter((member) => confirmedIds.has(member.id))
  const members = staying.slice(0, MEMBERS_MAX)
  const gone = all.filter((member) => !staying.includes(member)).map((member) => member.id)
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
 * Adds what a member tells, and drops nobody. A member's own word decides on its name and notes, and the endpoint at
 * which it answered is tried first.
 */
function withAdded(membership: Membership, { memberId, endpoint, members: told }: Heard): Membership {
  const members = new Map(membership.members.map((member) => [member.id, member]))
  const add = ({ id, name, addresses, voter, notes }: KnownMember, isOwnWord: boolean): void => {
    const before = members.get(id)
    if (before === undefined && members.size >= MEMBERS_MAX) return
    const all = [...new Set([...(before?.addresses ?? []), ...addresses])].slice(0, ADDRESSES_MAX)
    members.set(
      id,
      before === undefined || isOwnWord
        ? { id, name, voter, addresses: all, ...(notes && { notes }) }
        : { ...before, addresses: all },
    )
  }
  const own = told?.find(({ id }) => id === memberId) ??
    members.get(memberId) ?? { id: memberId, name: '', addresses: [], voter: true }
  add({ ...own, addresses: membership.given.includes(endpoint) ? own.addresses : [endpoint, ...own.addresses] }, true)
  for (const member of told ?? []) add(member, false)
  return { ...membership, members: [...members.values()] }
}

/** Without a member that the user has removed, and without the endpoints that were given for it. */
export function without(membership: Membership, nodeId: string): Membership {
  const endpoint = targetsOf(membership).find((each) => each.nodeId === nodeId)?.endpoint
  const given = membership.given.filter(
    (each) => (membership.answeredAt[each] ?? (each === endpoint ? nodeId : '')) !== nodeId,
  )
  return {
    ...membership,
    given,
    members: membership.members.filter(({ id }) => id !== nodeId),
    answeredAt: Object.fromEntries(Object.entries(membership.answeredAt).filter(([, id]) => id !== nodeId)),
  }
}

/** What is known after the members were named at an endpoint that does not tell whose it is. */
export function afterEntrance(
  membership: Membership,
  { endpoint, clusterId, members: told }: Omit<Heard, 'memberId'>,
): Membership {
  if (told === null || told.length === 0 || !membership.given.includes(endpoint)) return membership
  const members = [
    ...membership.members,
    ...told.filter(({ id }) => !membership.members.some((each) => each.id === id)),
  ].slice(0, MEMBERS_MAX)
  return {
    ...membership,
    members,
    engineClusterId: membership.engineClusterId ?? clusterId,
    answeredAt: { ...membership.answeredAt, [endpoint]: ENTRANCE },
  }
}

/** What is known after one member answered. The very same object where nothing changed. */
export function afterAnswer(membership: Membership, answer: Heard, forgetsMembers = false): Membership {
  const isGiven = membership.given.includes(answer.endpoint)
  const located: Membership = {
    ...membership,
    engineClusterId: membership.engineClusterId ?? answer.clusterId,
    // A member that announces no address is asked where a hint has led to it.
    members: membership.members.map((each) =>
      each.id === answer.memberId && each.addresses.length === 0 && !isGiven
        ? { ...each, addresses: [answer.endpoint] }
        : each,
    ),
    answeredAt: isGiven ? { ...membership.answeredAt, [answer.endpoint]: answer.memberId } : membership.answeredAt,
  }
  const unheard = answer.members === null || membership.removed.includes(answer.memberId)
  const next = forgetsMembers
    ? withAdded(located, answer)
    : unheard
      ? located
      : withList(located, answer.memberId, answer.members ?? [])
  return diff(membership, next) === undefined ? membership : next
}

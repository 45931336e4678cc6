/** Is each advertised address usable by peers and listened on, and do connections to it hang? */
import { accepts, formatAddress, isLoopback, staysOnHost } from './addresses'
import type { Address, AdvertisedPort } from './declaration'
import type { Listener, Outcome, Participant } from './evidence'
import {
  addressOf,
  areApart,
  hasJoined,
  isAmong,
  isJoiner,
  memberAt,
  othersListedBy,
  outerAddresses,
  portsOf,
  resolve,
} from './places'

/** A port to which `caller` must connect, so that one of the two can join. */
interface Route {
  readonly caller: Participant
  readonly owner: Participant
  readonly port: AdvertisedPort
  readonly address: Address
}

/**
 * A joiner needs the leader, all of a complete list, and a seed only if it has no other. A learned list lacks the very
 * members that it cannot reach, so there it also needs those that know it.
 */
function needs(joiner: Participant, member: Participant, all: readonly Participant[]): boolean {
  const listedBy = (lister: Participant) => othersListedBy(lister, all).map((entry) => memberAt(entry, lister, all))
  if (joiner.declaration?.peers?.isLearned && listedBy(member).includes(joiner)) return true
  const listed = listedBy(joiner)
  if (listed.length === 0) return member.standing === 'leader' || (isJoiner(member) && !all.some(hasJoined))
  return joiner.declaration?.peers?.isComplete ? listed.includes(member) : listed.every((each) => each === member)
}

function isNeeded(caller: Participant, owner: Participant, { purpose }: AdvertisedPort, all: readonly Participant[]) {
  // Nobody replicates from a member that has not joined, and a transfer goes to the joiner.
  if (isJoiner(owner) && (purpose === 'peer' || purpose === 'transfer')) return true
  const isSource = hasJoined(owner) || othersListedBy(caller, all).length > 0
  return (
    (purpose === 'peer' || (purpose === 'replication' && isSource)) && isJoiner(caller) && needs(caller, owner, all)
  )
}

/** Those to the joiners come first. */
const routesOf = (all: readonly Participant[]): Route[] =>
  [...all.filter(isJoiner), ...all.filter((each) => !isJoiner(each))].flatMap((owner) =>
    portsOf(owner).flatMap((port) => {
      const address = addressOf(port, owner)
      const callers = all.filter((caller) => caller !== owner && isNeeded(caller, owner, port, all))
      return address ? callers.map((caller) => ({ caller, owner, port, address })) : []
    }),
  )

/** An established connection outranks all other evidence: a proxy or NAT may stand in between. */
const isWorking = ({ caller, address }: Route): boolean =>
  isAmong(caller.network?.connected, address, caller) && !resolve(address.host, caller)?.some(staysOnHost)

const hangs = (caller: Participant, address: Address): boolean =>
  isAmong(caller.network?.hanging, address, caller) && !isAmong(caller.network?.connected, address, caller)

/** Two members cannot have the same port of one loopback. */
const sharesAddress = ({ caller, address }: Route): boolean =>
  portsOf(caller).some(({ host, port }) => host === address.host && port === address.port)

function checkListener({ caller, owner, port, address }: Route, ips: readonly string[]): Outcome | undefined {
  const { id: memberId, network } = owner
  if (network === null) return { memberId, lacks: 'network' }
  const isOwn = ips.some((ip) => staysOnHost(ip) || network.addresses.includes(ip))
  const onPort = network.listeners.filter((each) => each.port === address.port)
  const isLocalOnly = onPort.length > 0 && onPort.every(({ host }) => isLoopback(host))
  if (!isOwn && !(isLocalOnly && areApart(caller, owner))) return { memberId, lacks: 'translated' }
  if (onPort.some(({ host }) => ips.some((ip) => accepts(host, ip)))) return undefined
  if (port.host === null && isLocalOnly && !areApart(caller, owner)) return undefined
  if (port.purpose === 'transfer' && onPort.length === 0) return undefined
  // A process without any listener may still be starting. Its other advertised ports tell nothing of this one.
  const isUndeclared = (each: Listener): boolean => portsOf(owner).every((own) => own.port !== each.port)
  const found = onPort.length > 0 ? onPort : network.listeners.filter((each) => each.isOwn && isUndeclared(each))
  if (found.length === 0 || owner.isRunning !== true) return { memberId, lacks: 'listener' }
  const values = { declared: formatAddress(address), found: found.map(formatAddress).sort().join(', ') }
  return { kind: 'not-listening', memberId, ...values, setting: port.listenSetting }
}

/** An address that its host lacks may be translated, unless it is a peer's, or leads nowhere while its own is known. */
function isForeign({ caller, owner, address }: Route, ips: readonly string[], all: readonly Participant[]): boolean {
  const isOn = (member: Participant, list = ips): boolean => list.some((ip) => outerAddresses(member).includes(ip))
  if (owner.network === null || isOn(owner)) return false
  const isReachedDirectly = isOn(owner, resolve(owner.endpoint?.host ?? '', owner) ?? [])
  return isReachedDirectly && (all.some((each) => isOn(each) && areApart(each, owner)) || hangs(caller, address))
}

function checkRoute(route: Route, all: readonly Participant[]): Outcome | undefined {
  const { caller, owner, port, address } = route
  const ips = resolve(address.host, caller)
  if (ips === undefined) return { memberId: caller.id, lacks: caller.network ? 'name' : 'network' }
  if (port.host === null) return ips.length > 0 ? checkListener(route, ips) : undefined
  const values = { memberId: owner.id, peerId: caller.id, declared: formatAddress(address), setting: port.setting }
  const found = outerAddresses(owner).join(', ')
  // A container's name exists only while it runs.
  if (ips.length === 0) return owner.isRunning ? { kind: 'unresolved', ...values } : undefined
  if (ips.every(staysOnHost)) {
    const isApart = areApart(caller, owner) || (sharesAddress(route) && !(caller.network && owner.network))
    if (isApart) return { kind: 'loopback', ...values, ...(found && { found }) }
    if (caller.network === null) return { memberId: caller.id, lacks: 'network' }
  } else if (isForeign(route, ips, all)) return { kind: 'foreign-address', ...values, found }
  return checkListener(route, ips)
}

/** Of seeds, one that resolves is enough. */
function checkNames(joiner: Participant, all: readonly Participant[]): Outcome[] {
  const { setting, isComplete } = joiner.declaration?.peers ?? {}
  const entries = othersListedBy(joiner, all)
  const missing = entries.filter(
    (entry) => resolve(entry.host, joiner)?.length === 0 && memberAt(entry, joiner, all)?.isRunning !== false,
  )
  if (setting === undefined || (!isComplete && missing.length < entries.length)) return []
  const ids = { memberId: joiner.id, peerId: joiner.id }
  return missing.map((entry) => ({ kind: 'unresolved', ...ids, declared: formatAddress(entry), setting }))
}

export const checkAddresses = (all: readonly Participant[]): Outcome[] => [
  ...all.flatMap(({ id, declaration }) => (declaration ? [] : ({ memberId: id, lacks: 'declaration' } as const))),
  ...routesOf(all).flatMap((route) => (isWorking(route) ? [] : (checkRoute(route, all) ?? []))),
  ...all.filter(isJoiner).flatMap((joiner) => checkNames(joiner, all)),
]

/** Silence proves a blocked path only to a member that runs: its host may be down. */
export function checkConnections(all: readonly Participant[]): Outcome[] {
  const listed = all.filter(isJoiner).flatMap((caller) =>
    othersListedBy(caller, all).flatMap((address) => {
      const owner = memberAt(address, caller, all)
      const isRight = owner && (!owner.declaration || portsOf(owner).some(({ port }) => port === address.port))
      return isRight && address.name === undefined ? { caller, owner, address } : []
    }),
  )
  return [...routesOf(all), ...listed].flatMap(({ caller, owner, address }): Outcome | [] => {
    if (caller.network === null) return { memberId: caller.id, lacks: 'network' }
    if (!hangs(caller, address) || owner.isRunning !== true) return []
    return { kind: 'unreachable', memberId: caller.id, peerId: owner.id, declared: formatAddress(address) }
  })
}

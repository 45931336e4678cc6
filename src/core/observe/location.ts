/** Finds the failure domains of members: from their addresses, from their engines, and from each other. */
import { isKubernetesAddress, splitHostPort, THIS_MACHINE } from '../base'
import {
  DOMAIN_LEVELS,
  type ClusterMoment,
  type DomainLevel,
  type ExpectedMember,
  type MemberLocation,
} from '../observation'

export interface FailureDomain {
  readonly level: DomainLevel
  readonly name: string
}

interface Located {
  readonly id: string
  readonly location: MemberLocation
}

export const NOWHERE: MemberLocation = {}

const LOOPBACK = /^(|(::ffff:)?127(\.\d+){1,3}|0\.0\.0\.0|[0:]+1?|(.+\.)?localhost(\.localdomain)?\.?)$/

/** Returns the host of `host:port`; undefined for loopback, which names no machine. */
export function addressHostOf(endpoint: string): string | undefined {
  const host = splitHostPort(endpoint).host.toLowerCase()
  return LOOPBACK.test(host) ? undefined : host
}

/** Returns the host of an SSH destination. */
export const sshHostOf = (destination: string): string =>
  destination === THIS_MACHINE ? 'localhost' : destination.replace(/^(ssh:\/\/)?(.*@)?/, '')

export function locationOf({ host, rack, domain: zone, region }: ExpectedMember): MemberLocation {
  return (host ?? rack ?? zone ?? region) === undefined
    ? NOWHERE
    : { ...(host && { host }), ...(rack && { rack }), ...(zone && { zone }), ...(region && { region }) }
}

/**
 * Adds the failure domains to a member. Its host defaults to that of its address; loopback behind the SSH destination
 * `via` is that machine. The address of a pod names no machine.
 */
export function withLocation(member: ExpectedMember, known: MemberLocation | undefined, via?: string): ExpectedMember {
  const { zone, ...others } = known ?? NOWHERE
  const behind = via === undefined || member.endpoint === '' ? undefined : sshHostOf(via)
  const host = isKubernetesAddress(via) ? undefined : (addressHostOf(member.endpoint) ?? behind)
  return { ...(host && { host }), ...member, ...others, ...(zone && { domain: zone }) }
}

/** Places the members of a moment by their addresses and by what they report. */
export const withReportedLocations = (moment: ClusterMoment, via?: string): ClusterMoment => ({
  ...moment,
  expected: moment.expected.map((member) =>
    withLocation(member, moment.observations.find(({ nodeId }) => nodeId === member.id)?.location, via),
  ),
})

/** Returns the ids of the members in each domain of a level. */
export function domainsAt(level: DomainLevel, members: readonly Located[]): ReadonlyMap<string, readonly string[]> {
  const domains = new Map<string, string[]>()
  for (const { id, location } of members) {
    const name = location[level]
    if (name !== undefined && domains.get(name)?.push(id) === undefined) domains.set(name, [id])
  }
  return domains
}

/**
 * Returns the level to draw, preferring one that separates members. Hosts are drawn only if members share one, since
 * almost every member has a host.
 */
export function drawnLevelOf(members: readonly Located[]): DomainLevel | undefined {
  const drawable = (['zone', 'rack', 'host', 'region'] as const).flatMap((level) => {
    const sizes = [...domainsAt(level, members).values()].map(({ length }) => length)
    return sizes.some((size) => level !== 'host' || size > 1) ? [{ level, separates: sizes[0] !== members.length }] : []
  })
  return (drawable.find(({ separates }) => separates) ?? drawable[0])?.level
}

const NESTING = ['address', ...DOMAIN_LEVELS] as const
type Nested = MemberLocation & { readonly address?: string }

function nestedOf(member: ExpectedMember): Nested {
  const [address, { host, ...others }] = [addressHostOf(member.endpoint), locationOf(member)]
  return { ...others, ...(address && { address }), ...(host && host !== address && { host }) }
}

/**
 * Returns a function that completes a member's location from those of `all` members: an address is on one host, a host
 * in one rack, and so on. Nothing follows where members contradict each other.
 */
export function createLocator(all: readonly ExpectedMember[]): (member: ExpectedMember) => MemberLocation {
  const enclosing = new Map<string, string | null>()
  const keysOf = (nested: Nested, level: DomainLevel): string[] =>
    NESTING.slice(0, NESTING.indexOf(level)).flatMap((inner) =>
      nested[inner] === undefined ? [] : [`${level} ${inner === 'address' ? 'host' : inner} ${nested[inner]}`],
    )
  for (const nested of all.map(nestedOf))
    for (const level of DOMAIN_LEVELS) {
      const name = nested[level]
      for (const key of name === undefined ? [] : keysOf(nested, level))
        enclosing.set(key, !enclosing.has(key) || enclosing.get(key) === name ? (name ?? null) : null)
    }
  return (member) => {
    let nested = nestedOf(member)
    for (const level of DOMAIN_LEVELS) {
      const name = nested[level] ?? keysOf(nested, level).flatMap((key) => enclosing.get(key) ?? [])[0]
      if (name !== undefined) nested = { ...nested, [level]: name }
    }
    const { address, ...location } = nested
    return { ...(address && { host: address }), ...location }
  }
}

/**
 * A pod has several addresses, and its IP address changes when it is recreated. Drivers match members by address, so
 * they are told each member's current IP addresses, and what they report gets the name that outlasts the pod.
 */
import { isIP } from 'node:net'
import { joinHostPort } from '#core/base'
import type { MemberClient, MemberResponse, PollResult } from '../engine'
import type { KnownMember } from '../polling/membership'
import { isDialable } from '../polling/sanitize'
import type { PodReference, Tunnels } from '../ports'
import { splitEndpoint } from './transport'

/** A member may announce its new IP address this long before the API does. */
const ANNOUNCED_EARLY_MS = 10_000

export const podAtEndpoint = (tunnels: Tunnels | null, endpoint: string): PodReference | null =>
  (endpoint === '' ? null : tunnels?.podAt?.(splitEndpoint(endpoint))) ?? null

/** True if the endpoint is the pod's own name. A service may lead to another pod later, and so may an IP address. */
export function namesPod(endpoint: string, { name, stableHost }: PodReference): boolean {
  const [first] = splitEndpoint(endpoint).host.split('.')
  return first === name || first === stableHost?.split('.')[0]
}

function stableEndpointOf(tunnels: Tunnels, endpoint: string): string {
  const pod = podAtEndpoint(tunnels, endpoint)
  return pod?.stableHost && !namesPod(endpoint, pod) ? joinHostPort(pod.stableHost, pod.port) : endpoint
}

function withStableNames(tunnels: Tunnels, endpoint: string, response: MemberResponse): MemberResponse {
  const stable = (each: string): string => stableEndpointOf(tunnels, each)
  const both = (all: readonly string[]): string[] => [...new Set([...all.map(stable), ...all])]
  const own = stable(endpoint) === endpoint ? [] : [stable(endpoint)]
  const { memberId, members, hints, certainHints, allowedEndpoints } = response
  return {
    ...response,
    members:
      members?.map((each) => ({
        ...each,
        addresses: both([...each.addresses, ...(each.id === memberId ? own : [])]),
      })) ?? null,
    ...(hints && { hints: hints.map(stable) }),
    ...(certainHints && { certainHints: certainHints.map(stable) }),
    ...(allowedEndpoints && { allowedEndpoints: both([...allowedEndpoints, ...own]) }),
  }
}

/** A member that its engine names by its address is named after its pod. */
function withPodName(tunnels: Tunnels, member: KnownMember): KnownMember {
  const pod = isDialable(member.name) ? podAtEndpoint(tunnels, member.name) : null
  return pod === null ? member : { ...member, name: joinHostPort(pod.name, pod.port) }
}

function aliasesOf(tunnels: Tunnels, endpoint: string): string[] {
  const pod = podAtEndpoint(tunnels, endpoint)
  if (pod === null || pod.isGone) return []
  return [...pod.addresses, ...(pod.stableHost ? [pod.stableHost] : [])].map((host) => joinHostPort(host, pod.port))
}

export interface PodAddressOptions {
  /** False if certificates must match the addresses that the members announce. */
  readonly mayRename: boolean
  /** The engine has no agreed member list, so a known member at a new address may pass for a new one. */
  readonly forgetsMembers: boolean
}

export function withPodAddresses(
  tunnels: Tunnels,
  endpoint: string,
  { mayRename, forgetsMembers }: PodAddressOptions,
  poll: MemberClient['poll'],
): MemberClient['poll'] {
  let last = { known: [] as readonly KnownMember[], key: '', extended: [] as readonly KnownMember[] }
  /** By id: since when a new member has been reported at an IP address that no pod has. */
  let strangers = new Map<string, number>()
  const isPodless = (each: string): boolean =>
    isIP(splitEndpoint(each).host) !== 0 && podAtEndpoint(tunnels, each) === null

  /** Returns the same array while nothing changes, because a new one makes the driver read its member list again. */
  function extend(known: readonly KnownMember[]): readonly KnownMember[] {
    const aliases = known.map(({ addresses }) => addresses.flatMap((each) => aliasesOf(tunnels, each)))
    const key = aliases.join(' ')
    if (known === last.known && key === last.key) return last.extended
    const extended = known.map((each, at) => ({
      ...each,
      addresses: [...new Set([...each.addresses, ...(aliases[at] ?? [])])],
    }))
    return (last = { known, key, extended }).extended
  }

  /** Holds back addresses that the API does not know yet. They cannot be dialled, and may be those of known members. */
  function withoutStrangers(response: MemberResponse, known: readonly KnownMember[]): MemberResponse {
    const nowMs = performance.now()
    const isStranger = ({ id, addresses }: KnownMember): boolean =>
      id !== response.memberId &&
      !known.some((each) => each.id === id) &&
      addresses.length > 0 &&
      addresses.every(isPodless)
    const found = forgetsMembers && known.length > 0 ? (response.members?.filter(isStranger) ?? []) : []
    strangers = new Map(found.map(({ id }) => [id, strangers.get(id) ?? nowMs]))
    const members = response.members?.filter(({ id }) => nowMs - (strangers.get(id) ?? -Infinity) >= ANNOUNCED_EARLY_MS)
    return {
      ...response,
      members: members?.map((each) => withPodName(tunnels, each)) ?? null,
      ...(response.hints && { hints: response.hints.filter((each) => !isPodless(each)) }),
    }
  }

  return async (timeoutMs, known): Promise<PollResult> => {
    const extended = extend(known)
    const first = await poll(timeoutMs, extended)
    // If a pod changed meanwhile, the driver has matched its member by the old addresses.
    const outcome = first.ok && extend(known) !== extended ? await poll(timeoutMs, extend(known)) : first
    if (!outcome.ok) return outcome
    const response = withoutStrangers(outcome.response, known)
    return { ok: true, response: mayRename ? withStableNames(tunnels, endpoint, response) : response }
  }
}

/**
 * A pod has several addresses, and its IP address changes when it is recreated. Drivers match members by address, so
 * they are told each member's current IP addresses, and what they report gets the name that outlasts the pod.
 */
import type { MemberClient, MemberResponse } from '../engine'
import { joinHostPort, type KnownMember } from '../polling/membership'
import type { PodReference, Tunnels } from '../ports'
import { splitEndpoint } from './transport'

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
  const { memberId, members, hints, allowedEndpoints } = response
  return {
    ...response,
    members:
      members?.map((each) => ({
        ...each,
        addresses: both([...each.addresses, ...(each.id === memberId ? own : [])]),
      })) ?? null,
    ...(hints && { hints: hints.map(stable) }),
    ...(allowedEndpoints && { allowedEndpoints: both([...allowedEndpoints, ...own]) }),
  }
}

function aliasesOf(tunnels: Tunnels, endpoint: string): string[] {
  const pod = podAtEndpoint(tunnels, endpoint)
  if (pod === null || pod.isGone) return []
  return [...pod.addresses, ...(pod.stableHost ? [pod.stableHost] : [])].map((host) => joinHostPort(host, pod.port))
}

/** `mayRename` is false if certificates must match the addresses that the members announce. */
export function withPodAddresses(tunnels: Tunnels, endpoint: string, mayRename: boolean, poll: MemberClient['poll']) {
  let last = { known: [] as readonly KnownMember[], key: '', extended: [] as readonly KnownMember[] }
  return async (timeoutMs: number, known: readonly KnownMember[]): ReturnType<MemberClient['poll']> => {
    const aliases = known.map(({ addresses: [first = ''] }) => aliasesOf(tunnels, first))
    const key = aliases.join(' ')
    // A new array makes the driver read its member list again.
    if (known !== last.known || key !== last.key) {
      const extended = known.map((each, at) => ({
        ...each,
        addresses: [...new Set([...each.addresses, ...(aliases[at] ?? [])])],
      }))
      last = { known, key, extended }
    }
    const outcome = await poll(timeoutMs, last.extended)
    return outcome.ok && mayRename
      ? { ok: true, response: withStableNames(tunnels, endpoint, outcome.response) }
      : outcome
  }
}

/**
 * A container's address passes to another when they restart, so none is remembered. Drivers are told each member's
 * current addresses, and what they report is translated to the names of services.
 */
import type { ContainerTunnels } from '#main/docker'
import { withTimeoutOr } from '../../platform/time/with-timeout'
import type { MemberClient, MemberResponse } from '../engine'
import type { KnownMember } from '../polling/membership'
import { isDialable } from '../polling/sanitize'
import { splitEndpoint } from './transport'

/** How long a poll waits for Docker's list after a change. A slow daemon must not make a member time out. */
const LIST_WAIT_MS = 300
/** The default host name, which changes with each recreation. */
const CONTAINER_ID = /^[\da-f]{12}$/

export function withContainerAddresses(
  containers: ContainerTunnels,
  endpoint: string,
  forgetsMembers: boolean,
  poll: MemberClient['poll'],
): MemberClient['poll'] {
  let last = { known: [] as readonly KnownMember[], key: '', extended: [] as readonly KnownMember[] }
  const stable = (address: string): string => (isDialable(address) && containers.aliasesOf(address)[0]) || address
  /** Peers may go on listing the address of a container that no longer exists. */
  const isVacant = (address: string): boolean => containers.isInNetwork(splitEndpoint(address).host)
  const allStable = (addresses: readonly string[]): string[] =>
    [...new Set(addresses.map(stable))].filter((each) => !isVacant(each))

  /** Returns the same array while nothing changes, because a new one makes the driver read its member list again. */
  function extend(known: readonly KnownMember[]): readonly KnownMember[] {
    const all = known.map(({ addresses }) => [...addresses, ...addresses.flatMap((each) => containers.aliasesOf(each))])
    const key = all.join(' ')
    if (known !== last.known || key !== last.key)
      last = { known, key, extended: known.map((each, at) => ({ ...each, addresses: [...new Set(all[at])] })) }
    return last.extended
  }

  /** A known member stays with its service, whatever outdated address a peer has for it. */
  function translateMember(member: KnownMember, isSelf: boolean, known: readonly KnownMember[]): KnownMember[] {
    const before = known.find(({ id }) => id === member.id)
    const [home] = isSelf ? [stable(endpoint)] : (before?.addresses ?? []).flatMap((each) => containers.aliasesOf(each))
    const isAtHome = (address: string): boolean => !home || splitEndpoint(address).host === splitEndpoint(home).host
    const addresses = allStable(member.addresses).filter(isAtHome)
    if (forgetsMembers && !isSelf && !before && member.addresses.length > 0 && addresses.length === 0) return []
    const notes = Object.entries(member.notes ?? {}).map(([name, value]) => [name, stable(value)] as const)
    // Where an engine agrees on its members, or identifies them by name, commands need that name.
    const isLabel = forgetsMembers && member.name !== member.id && CONTAINER_ID.test(member.name)
    return [
      {
        ...member,
        name: isLabel || isDialable(member.name) ? (home ?? stable(member.name)) : member.name,
        addresses: addresses.length === 0 && home ? [home] : addresses,
        ...(member.notes && { notes: Object.fromEntries(notes) }),
      },
    ]
  }

  function translate(response: MemberResponse, known: readonly KnownMember[]): MemberResponse {
    const { memberId, members, hints = [], certainHints, allowedEndpoints = [], report } = response
    // Not every engine names a new replica of a scaled service, or vouches for it.
    const replicas = forgetsMembers && known.length > 1 ? containers.replicasOf(endpoint) : []
    const publishedAddress = report.clientAddress && containers.publishedAddressOf(report.clientAddress)
    return {
      ...response,
      members: members?.flatMap((each) => translateMember(each, each.id === memberId, known)) ?? null,
      hints: allStable([...hints, ...replicas]),
      allowedEndpoints: allStable([...allowedEndpoints, ...replicas]),
      ...(certainHints && { certainHints: allStable(certainHints) }),
      report: {
        ...report,
        ...(publishedAddress && { publishedAddress }),
        location: { ...report.location, host: containers.machineName },
      },
    }
  }

  return async (timeoutMs, known) => {
    await withTimeoutOr<unknown>(containers.project.current(), LIST_WAIT_MS, null)
    const extended = extend(known)
    const first = await poll(timeoutMs, extended)
    // If a container changed meanwhile, the driver has matched members by their old addresses.
    const outcome = first.ok && extend(known) !== extended ? await poll(timeoutMs, extend(known)) : first
    return outcome.ok ? { ok: true, response: translate(outcome.response, known) } : outcome
  }
}

/** Matches members with the hosts of an SSH configuration, without connecting to any. */
import { lookup } from 'node:dns/promises'
import { isIP } from 'node:net'
import type { KnownHost } from '#contract/hosts'
import { isKubernetesAddress, isSameName, splitHostPort } from '#core/base'
import type { ExpectedMember } from '#core/observation'
import { addressHostOf } from '#core/observe'
import { awaitWithin } from '#main/ssh'

const LOOKUPS_MS = 3_000

/** Looks up one name at a time, because polls need the same few threads. */
export async function resolveNames(names: readonly string[]): Promise<ReadonlyMap<string, string>> {
  const [addresses, untilMs] = [new Map<string, string>(), performance.now() + LOOKUPS_MS]
  for (const name of new Set(names)) {
    if (name === '' || isIP(name) || performance.now() >= untilMs) continue
    const found = await awaitWithin(
      lookup(name).catch(() => null),
      untilMs - performance.now(),
    )
    if (found) addresses.set(name, found.address)
  }
  return addresses
}

/** Without a match it returns the member's address, to which a pattern of the configuration may apply. */
export function suggestHost(
  member: ExpectedMember,
  hosts: readonly KnownHost[],
  via: string | undefined,
  resolved: ReadonlyMap<string, string>,
): string | undefined {
  if (isKubernetesAddress(via)) return undefined
  const [{ host }, machine] = [splitHostPort(member.endpoint), addressHostOf(member.endpoint)]
  const named = (among: readonly KnownHost[], ...names: (string | undefined)[]): KnownHost | undefined =>
    names.flatMap((name) => among.filter((each) => name && isSameName(each.name, name)))[0]
  const there = hosts.filter(({ address }) => isSameName(resolved.get(address) ?? address, resolved.get(host) ?? host))
  if (machine === undefined)
    return (
      named(hosts, member.host)?.name ?? via ?? (named(hosts, member.name) ?? (there[1] ? undefined : there[0]))?.name
    )
  const names = [member.host, host, isIP(host) ? undefined : host.split('.')[0], member.name]
  // Networks behind different jump hosts may use the same private addresses.
  const onRoute = there.find((each) => via !== undefined && [each.name, ...each.via].includes(via))
  const suggested = (named(there, ...names) ?? onRoute ?? there[0] ?? named(hosts, ...names))?.name
  return suggested ?? (/^[\w][\w.:-]*$/.test(machine) ? machine : undefined)
}

/**
 * A primary lists each replica at the address that the replica announces, which behind NAT or at a provider is not the
 * one at which it is polled. Pure.
 */
import { findMemberByAddress, type KnownMember } from '../../polling/membership'
import type { Fields } from './fields'
import { replicasOf } from './replica-list'

const portOf = (address: string): string => address.slice(address.lastIndexOf(':') + 1)

/** The notes by which its source recognises a replica: its port, and that source's ID or else its history. */
export const replicaNotes = (info: Fields, sourceId: string | undefined): Record<string, string> => ({
  follows: sourceId ?? info.get('master_replid') ?? '',
  port: info.get('tcp_port') ?? '',
})

/**
 * Returns the unknown addresses in the server's list that belong to known replicas: each with its member, or null if
 * those cannot be told apart.
 */
export function aliasesOf(
  info: Fields,
  memberId: string,
  members: readonly KnownMember[],
): ReadonlyMap<string, KnownMember | null> {
  const listed = replicasOf(info).map(({ address }) => ({ address, member: findMemberByAddress(members, address) }))
  const strange = listed.flatMap(({ address, member }) => (member === undefined ? [address] : []))
  const sources = info.get('role') === 'master' ? [memberId, info.get('master_replid')] : [memberId]
  const unlisted = members.filter(
    ({ id, notes }) =>
      id !== memberId && sources.includes(notes?.['follows'] ?? '') && !listed.some(({ member }) => member?.id === id),
  )
  return new Map(
    strange.flatMap((address) => {
      const port = portOf(address)
      const rivals = strange.filter((each) => portOf(each) === port).length
      const [first, ...others] = unlisted.filter(({ notes, addresses }) =>
        [notes?.['port'], ...addresses.map(portOf)].includes(port),
      )
      if (first !== undefined && others.length === 0 && rivals === 1) return [[address, first] as const]
      const isCovered = strange.length <= unlisted.length
      return isCovered ? [[address, unlisted.length === 1 ? (unlisted[0] ?? null) : null] as const] : []
    }),
  )
}

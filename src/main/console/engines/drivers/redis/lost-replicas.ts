/**
 * A replica becomes a member once it responds or a sentinel names it. Behind NAT neither may happen, and its primary
 * forgets it as soon as it disconnects. It then becomes a member that is down.
 */
import type { MemberResponse } from '../../engine'
import { findMemberByAddress, type KnownMember } from '../../polling/membership'
import { identifyMember } from './sentinel'

/** A replica that can be reached has responded by then. */
const LISTED_MS_MIN = 10_000
/** The id of the primary that has lost the member. The member's first response clears it. */
const LOST_BY = 'lostBy'

export class LostReplicas {
  /** By the address of each replica that is not a member: since when the primary has listed it. */
  #listedSinceMs: Map<string, number> | undefined

  /** `listed` has the addresses of the server's replicas. */
  addTo(
    response: MemberResponse,
    listed: readonly string[],
    known: readonly KnownMember[],
    nowMs: number,
  ): MemberResponse {
    const { memberId, members, certainHints = [], report } = response
    const before = this.#listedSinceMs
    this.#listedSinceMs = new Map(certainHints.map((address) => [address, before?.get(address) ?? nowMs]))
    if (memberId === null || report.groups[0]?.role !== 'primary') return response
    const lost = [...(before ?? [])]
      .filter(([address, sinceMs]) => nowMs - sinceMs >= LISTED_MS_MIN && !listed.includes(address))
      .filter(([address]) => findMemberByAddress(known, address) === undefined)
      .map(([address]) => ({ ...identifyMember(known, address), notes: { [LOST_BY]: memberId } }))
    const missing = [...known, ...lost]
      .filter((each) => each.notes?.[LOST_BY] === memberId)
      .filter((each) => !listed.some((address) => findMemberByAddress([each], address)))
      .map(({ id }) => id)
    if (missing.length === 0) return response
    // A recreated container returns at another address.
    const arrivals = certainHints.filter((address) => before?.has(address) === false).length
    const down = Object.fromEntries(missing.slice(arrivals).map((id) => [id, 'down' as const]))
    return {
      ...response,
      members: [...(members ?? []), ...lost],
      replaces: missing.slice(0, arrivals),
      report: { ...report, peerStatus: { ...report.peerStatus, ...down } },
    }
  }
}

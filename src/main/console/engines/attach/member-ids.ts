/**
 * Some engines give a member no lasting id, so a server names it after the run that it saw first. Highly available
 * servers must use the same ids, in pages, silences and plans, so the first to record one decides. Pure.
 */
import { canonicalEndpoint, pollTargetsOf, type Membership } from '../polling/membership'

export const AGREED_MAX = 500

/** Member ids by address, oldest first. The addresses are only compared, and never contacted. */
export type AgreedIds = readonly (readonly [address: string, id: string])[]

/** The members whose ids this server has chosen. A given endpoint comes last, since it may move with the primary. */
function chosenIds(membership: Membership): (readonly [id: string, addresses: string[]])[] {
  return membership.members.flatMap(({ id, addresses, notes }) => {
    const given = membership.given.filter((each) => membership.answeredAt[each] === id)
    const all = [...addresses, ...given].map(canonicalEndpoint)
    return notes?.['run'] !== undefined || all.includes(id) ? [[id, all] as const] : []
  })
}

/** `silent` are the ids of the members whose last poll has failed. Returns the same object if nothing changes. */
export function withAgreedIds(membership: Membership, agreed: AgreedIds, silent: readonly string[]): Membership {
  const [byAddress, recorded] = [new Map(agreed), new Set(agreed.map(([, id]) => id))]
  const taken = new Set(membership.members.map(({ id }) => id))
  const take = (addresses: readonly string[]): string[] => {
    const id = addresses.flatMap((each) => byAddress.get(each) ?? [])[0]
    if (id === undefined || taken.has(id)) return []
    taken.add(id)
    return [id]
  }
  const renamed = new Map(
    chosenIds(membership).flatMap(([id, addresses]) =>
      recorded.has(id) ? [] : take(addresses).map((to) => [id, to] as const),
    ),
  )
  // A member that was down before this server first ran.
  const unseen = pollTargetsOf(membership).flatMap(({ memberId, nodeId, endpoint }) =>
    memberId === null && silent.includes(nodeId)
      ? take([canonicalEndpoint(endpoint)]).map((id) => [endpoint, id] as const)
      : [],
  )
  if (renamed.size + unseen.length === 0) return membership
  const idOf = (id: string): string => renamed.get(id) ?? id
  return {
    ...membership,
    members: [
      ...membership.members.map((member) => ({ ...member, id: idOf(member.id) })),
      ...unseen.map(([name, id]) => ({ id, name, addresses: [], voter: true })),
    ],
    answeredAt: Object.fromEntries([
      ...Object.entries(membership.answeredAt).map(([endpoint, id]) => [endpoint, idOf(id)] as const),
      ...unseen,
    ]),
  }
}

/** Adds the ids of this server, after it has taken those of the others. */
export const withOwnIds = (agreed: AgreedIds, membership: Membership): [string, string][] =>
  [
    ...new Map([
      ...agreed,
      ...chosenIds(membership).flatMap(([id, addresses]) => addresses.map((each) => [each, id] as const)),
    ]),
  ].slice(-AGREED_MAX)

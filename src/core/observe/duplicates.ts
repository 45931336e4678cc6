/**
 * A member that failed before its first poll can appear twice: by the address that the user gave, and by the name that
 * its groups list. Nothing tells which address has which name, so only the addresses are reported.
 */
import type { GroupState } from './group-state'
import type { ClusterDerivation, GroupTotals } from './types'

/** Member IDs. Both lists have the same length, and their order means nothing. */
export interface Duplicates {
  readonly byAddress: readonly string[]
  readonly byName: readonly string[]
}

/** Finds none unless the dead addresses are exactly as many as the silent members that lack an address. */
export function duplicatesOf({ moment, byId, unobserved }: GroupState, totals: GroupTotals): Duplicates {
  const silent = moment.expected.filter(({ id }) => byId.get(id)?.answering === false)
  const isDead = (id: string): boolean =>
    !unobserved.has(id) && ['refused', 'timeout'].includes(byId.get(id)?.observation?.reachability ?? '')
  const byAddress = silent
    .filter(({ id, endpoint }) => id === endpoint && isDead(id) && !totals.members.some(({ nodeId }) => nodeId === id))
    .map(({ id }) => id)
  const byName = silent.filter(({ endpoint }) => endpoint === '').map(({ id }) => id)
  return byAddress.length === byName.length ? { byAddress, byName } : { byAddress: [], byName: [] }
}

type Topology = ClusterDerivation['topology']

export const withoutDuplicates = ({ nodes, links }: Topology, { byName }: Duplicates): Topology => ({
  nodes: nodes.filter(({ id }) => !byName.includes(id)),
  links: links.filter(({ from, to }) => !byName.includes(from) && !byName.includes(to)),
})

/** Detects network partitions from what both ends of each link report. */
import type { LinkObservation, NodeObservation } from '../observation'

export interface Partition {
  /** For each member, the members on its side. */
  readonly sideOf: ReadonlyMap<string, ReadonlySet<string>>
  /** False while the links between the sides are only suspect, and none is down yet. */
  readonly isCertain: boolean
}

const isLinkDown = ({ connected, silentForMs }: LinkObservation, limitMs: number): boolean =>
  connected === false || (typeof silentForMs === 'number' && silentForMs > limitMs)

/**
 * True if a link has been idle for half the timeout. Members notice a cut at different times, and disagree before any
 * link counts as down; this explains why.
 */
export const isLinkSuspect = (link: LinkObservation, downAfterMs: number): boolean => isLinkDown(link, downAfterMs / 2)

/** Returns null if all responding members are connected, in at least one direction and possibly through others. */
export function partitionOf(observations: readonly NodeObservation[], downAfterMs: number): Partition | null {
  if (!observations.some(({ links }) => links.some((link) => isLinkSuspect(link, downAfterMs)))) return null
  const neighbours = new Map(
    observations.filter(({ links }) => links.length > 0).map(({ nodeId }) => [nodeId, new Set<string>()]),
  )
  const links = observations.flatMap(({ nodeId, links: own }) =>
    own.filter(({ peerId }) => neighbours.has(peerId)).map((link) => ({ ...link, nodeId })),
  )
  for (const { nodeId, peerId } of links.filter((link) => !isLinkSuspect(link, downAfterMs))) {
    neighbours.get(nodeId)?.add(peerId)
    neighbours.get(peerId)?.add(nodeId)
  }
  const sideOf = new Map<string, Set<string>>()
  for (const first of neighbours.keys()) {
    if (sideOf.has(first)) continue
    const side = new Set([first])
    for (const id of side) {
      sideOf.set(id, side)
      for (const next of neighbours.get(id) ?? []) side.add(next)
    }
  }
  const across = links.filter(({ nodeId, peerId }) => sideOf.get(nodeId) !== sideOf.get(peerId))
  return across.length === 0 ? null : { sideOf, isCertain: across.some((link) => isLinkDown(link, downAfterMs)) }
}

export const areOnDifferentSides = (partition: Partition | null, one: string, other: string): boolean =>
  partition?.sideOf.has(other) === true && partition.sideOf.get(one)?.has(other) === false

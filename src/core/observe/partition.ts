/** Which members no longer hear each other, by what both ends of each link say. */
import type { LinkObservation, NodeObservation } from '../observation'

export interface Partition {
  /** By member, the members on its side. */
  readonly sideOf: ReadonlyMap<string, ReadonlySet<string>>
  /** False while the links between the sides are only quiet, and none is down yet. */
  readonly isCertain: boolean
}

const isSilent = ({ connected, silentForMs }: LinkObservation, limitMs: number): boolean =>
  connected === false || (typeof silentForMs === 'number' && silentForMs > limitMs)

/**
 * Half way to down. Members notice a cut one after the other, and disagree before any link counts as down: this tells
 * why.
 */
export const isQuiet = (link: LinkObservation, downAfterMs: number): boolean => isSilent(link, downAfterMs / 2)

/** Returns null if all members that answer are joined, in at least one direction and perhaps through others. */
export function partitionOf(answers: readonly NodeObservation[], downAfterMs: number): Partition | null {
  if (!answers.some(({ links }) => links.some((link) => isQuiet(link, downAfterMs)))) return null
  const neighbours = new Map(
    answers.filter(({ links }) => links.length > 0).map(({ nodeId }) => [nodeId, new Set<string>()]),
  )
  const links = answers.flatMap(({ nodeId, links: own }) =>
    own.filter(({ peerId }) => neighbours.has(peerId)).map((link) => ({ ...link, nodeId })),
  )
  for (const { nodeId, peerId } of links.filter((link) => !isQuiet(link, downAfterMs))) {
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
  return across.length === 0 ? null : { sideOf, isCertain: across.some((link) => isSilent(link, downAfterMs)) }
}

export const areApart = (partition: Partition | null, one: string, other: string): boolean =>
  partition?.sideOf.has(other) === true && partition.sideOf.get(one)?.has(other) === false

/** When a member may be restarted, which one is next, and when it is back. Pure. */
import { isUnknown, type NodeObservation } from '../../../core/observation'
import type { ClusterDerivation } from '../../../core/observe'

/** What the groups of a member make of its restart, at one moment. */
export interface Restart {
  /** It waits for the others, so that leadership moves once. */
  readonly comesLast: boolean
  readonly leads: boolean
  /** Every group keeps its quorum without it. */
  readonly isSpared: boolean
  /** So that writes need not wait for an election. Whatever comes of it, the member can be restarted. */
  readonly handOn: () => Promise<void>
  /** It has applied what was committed when this was first asked. */
  readonly isBack: () => boolean
}

/** Whoever leads comes last, so that leadership moves once. */
export function leaderLast(nodeIds: readonly string[], leader: string | null): readonly string[] {
  return [...nodeIds.filter((nodeId) => nodeId !== leader), ...nodeIds.filter((nodeId) => nodeId === leader)]
}

/** Those of the given that may lead, whether or not they answer: voters with data. */
export function electable(
  { topology }: Pick<ClusterDerivation, 'topology'>,
  prefer: readonly string[],
): readonly string[] {
  return prefer.filter((nodeId) =>
    topology.nodes.some(({ id, voter, role }) => id === nodeId && voter && role !== 'witness'),
  )
}

/** The first of those that are preferred that can lead now. */
export function preferredLeader(
  derivation: Pick<ClusterDerivation, 'topology'>,
  prefer: readonly string[],
): string | null {
  return (
    electable(derivation, prefer).find((nodeId) =>
      derivation.topology.nodes.some(({ id, reachability }) => id === nodeId && reachability === 'ok'),
    ) ?? null
  )
}

export function votes({ topology }: Pick<ClusterDerivation, 'topology'>, nodeId: string): boolean {
  // A member that nobody has told about may be a voter.
  return topology.nodes.find(({ id }) => id === nodeId)?.voter ?? true
}

/** Without it a quorum of voters still agrees. What is not known is no. */
export function canSpare(derivation: Pick<ClusterDerivation, 'topology' | 'margin'>, nodeId: string): boolean {
  const { canLose } = derivation.margin
  return canLose !== null && canLose >= (votes(derivation, nodeId) ? 1 : 0)
}

/** The furthest that anybody says to be committed; null where nobody says. */
export function committedAmong(observations: readonly NodeObservation[]): bigint | null {
  return observations.reduce<bigint | null>((furthest, { reachability, groups }) => {
    const committed =
      reachability === 'ok' ? groups.find(({ purpose }) => purpose === undefined)?.log.committed : undefined
    if (committed === undefined || isUnknown(committed)) return furthest
    return furthest === null || committed.value > furthest ? committed.value : furthest
  }, null)
}

/**
 * It answers, follows whom the others follow or leads itself, and has applied everything up to `target`. A witness has
 * nothing to apply.
 */
export function hasCaughtUp(
  observation: NodeObservation | undefined,
  leader: string | null,
  target: bigint | null,
): boolean {
  const group = observation?.reachability === 'ok' ? observation.groups[0] : undefined
  if (group === undefined) return false
  // A store has no log to follow: it serves as soon as it hears another member.
  if (group.store !== undefined)
    return group.refill === undefined && observation?.links.some(({ connected }) => connected === true) === true
  if (group.purpose === 'configuration') return typeof group.leaderId === 'string'
  const isLeftOut = group.rule === 'all' && group.role === 'learner'
  if (isLeftOut || leader === null || target === null || group.leaderId !== leader) return false
  const { applied } = group.log
  return group.role === 'witness' || (!isUnknown(applied) && applied.value >= target)
}

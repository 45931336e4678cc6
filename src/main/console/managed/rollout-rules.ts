/** Rules of a rolling restart: when a member may restart, which is next, and when it has caught up. Pure. */
import { isUnknown, type NodeObservation } from '#core/observation'
import type { ClusterDerivation } from '#core/observe'

/** The effect of restarting a member on its groups, at one moment. */
export interface RestartStatus {
  /** True if it restarts last, so that leadership moves only once. */
  readonly comesLast: boolean
  readonly leads: boolean
  /** True if every group retains its quorum without it. */
  readonly isSpared: boolean
  /**
   * Transfers its leadership so that writes need not wait for an election. The member can be restarted whatever the
   * outcome.
   */
  readonly transferLeadership: () => Promise<void>
  /** Returns true once it has applied what was committed at the first call. */
  readonly isCaughtUp: () => boolean
}

/** Moves the leader to the end, so that leadership moves only once. */
export function leaderLast(nodeIds: readonly string[], leader: string | null): readonly string[] {
  return [...nodeIds.filter((nodeId) => nodeId !== leader), ...nodeIds.filter((nodeId) => nodeId === leader)]
}

/** Returns the preferred members eligible to lead (voters with data), whether or not they respond. */
export function electable(
  { topology }: Pick<ClusterDerivation, 'topology'>,
  prefer: readonly string[],
): readonly string[] {
  return prefer.filter((nodeId) =>
    topology.nodes.some(({ id, voter, role }) => id === nodeId && voter && role !== 'witness'),
  )
}

/** Returns the first preferred member that can lead now. */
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

export function isVoter({ topology }: Pick<ClusterDerivation, 'topology'>, nodeId: string): boolean {
  // An unreported member may be a voter.
  return topology.nodes.find(({ id }) => id === nodeId)?.voter ?? true
}

/** Returns true if a quorum remains without this member. Unknown counts as false. */
export function keepsQuorumWithout(
  derivation: Pick<ClusterDerivation, 'topology' | 'margin'>,
  nodeId: string,
): boolean {
  const { canLose } = derivation.margin
  return canLose !== null && canLose >= (isVoter(derivation, nodeId) ? 1 : 0)
}

/** Returns the highest commit index reported, or null if there is none. */
export function highestCommitted(observations: readonly NodeObservation[]): bigint | null {
  return observations.reduce<bigint | null>((highest, { reachability, groups }) => {
    const committed =
      reachability === 'ok' ? groups.find(({ purpose }) => purpose === undefined)?.log.committed : undefined
    if (committed === undefined || isUnknown(committed)) return highest
    return highest === null || committed.value > highest ? committed.value : highest
  }, null)
}

/**
 * Returns true if the member responds, follows the current leader or is the leader, and has applied everything up to
 * `target`. A witness has nothing to apply.
 */
export function hasCaughtUp(
  observation: NodeObservation | undefined,
  leader: string | null,
  target: bigint | null,
): boolean {
  const group = observation?.reachability === 'ok' ? observation.groups[0] : undefined
  if (group === undefined) return false
  // A leaderless member has no log to follow: it serves as soon as it is connected to a peer.
  if (group.store !== undefined)
    return group.refill === undefined && observation?.links.some(({ connected }) => connected === true) === true
  if (group.purpose === 'configuration') return typeof group.leaderId === 'string'
  const isExcluded = group.rule === 'all' && group.role === 'learner'
  if (isExcluded || leader === null || target === null || group.leaderId !== leader) return false
  const { applied } = group.log
  return group.role === 'witness' || (!isUnknown(applied) && applied.value >= target)
}

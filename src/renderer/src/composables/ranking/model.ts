/** The rank of a cluster. Pure. */
import type { ClusterInfo } from '../../../../contract/clusters'
import type { Need } from '../../../../core/observe'

/** Worst first. */
export const NEEDS: readonly Need[] = ['needs-you', 'watch', 'well']
const STEADY_AFTER_MS = 2_000

export interface Rank {
  readonly need: Need
  readonly hasNoQuorum: boolean
}
export interface SteadyRank extends Rank {
  /** Since when the cluster has had another rank without a break; null if it has this one. */
  readonly differsSinceMs: number | null
}
export interface Ranked extends Rank {
  readonly cluster: ClusterInfo
  readonly isSilenced: boolean
}

export function steady(known: SteadyRank | undefined, now: Rank, nowMs: number): SteadyRank {
  const differsSinceMs = known?.differsSinceMs ?? nowMs
  const holds = known !== undefined && (known.need !== now.need || known.hasNoQuorum !== now.hasNoQuorum) && Math.abs(nowMs - differsSinceMs) < STEADY_AFTER_MS
  return holds ? { ...known, differsSinceMs } : { ...now, differsSinceMs: null }
}

export const worstFirst = (one: Ranked, other: Ranked): number =>
  NEEDS.indexOf(one.need) - NEEDS.indexOf(other.need) || Number(one.isSilenced) - Number(other.isSilenced) || Number(other.hasNoQuorum) - Number(one.hasNoQuorum)

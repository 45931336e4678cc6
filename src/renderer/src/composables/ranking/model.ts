/** Ranks clusters by urgency. Pure. */
import type { ClusterInfo } from '../../../../contract/clusters'
import type { AttentionLevel } from '../../../../core/observe'

/** Worst first. */
const SECTIONS = ['needs-you', 'watch', 'silenced', 'well', 'stopped'] as const
export type Section = (typeof SECTIONS)[number]
const RANK_DEBOUNCE_MS = 2_000

export interface Rank {
  readonly need: AttentionLevel
  readonly hasNoQuorum: boolean
  readonly isStopped: boolean
}
export interface DebouncedRank extends Rank {
  /** Since when the cluster has continuously had a different rank; null if it has this one. */
  readonly differsSinceMs: number | null
}
export interface RankedCluster extends Rank {
  readonly cluster: ClusterInfo
  readonly isSilenced: boolean
}

/** Returns the section in which a cluster is listed and counted. */
export const sectionOf = ({ need, isSilenced, isStopped }: RankedCluster): Section =>
  isStopped && need === 'well' ? 'stopped' : isSilenced ? 'silenced' : need

export function debounceRank(previous: DebouncedRank | undefined, now: Rank, nowMs: number): DebouncedRank {
  const differsSinceMs = previous?.differsSinceMs ?? nowMs
  const retainsPrevious =
    previous !== undefined &&
    !now.isStopped &&
    (previous.need !== now.need || previous.hasNoQuorum !== now.hasNoQuorum) &&
    Math.abs(nowMs - differsSinceMs) < RANK_DEBOUNCE_MS
  return retainsPrevious ? { ...previous, differsSinceMs } : { ...now, differsSinceMs: null }
}

export const worstFirst = (one: RankedCluster, other: RankedCluster): number =>
  SECTIONS.indexOf(sectionOf(one)) - SECTIONS.indexOf(sectionOf(other)) ||
  Number(other.hasNoQuorum) - Number(one.hasNoQuorum)

/** The rank of a cluster. Pure. */
import type { ClusterInfo } from '../../../../contract/clusters'
import type { Need } from '../../../../core/observe'

/** Worst first. */
const SECTIONS = ['needs-you', 'watch', 'silenced', 'well', 'stopped'] as const
export type Section = (typeof SECTIONS)[number]
const STEADY_AFTER_MS = 2_000

export interface Rank {
  readonly need: Need
  readonly hasNoQuorum: boolean
  readonly isStopped: boolean
}
export interface SteadyRank extends Rank {
  /** Since when the cluster has had another rank without a break; null if it has this one. */
  readonly differsSinceMs: number | null
}
export interface Ranked extends Rank {
  readonly cluster: ClusterInfo
  readonly isSilenced: boolean
}

/** Where a cluster is listed and counted. */
export const sectionOf = ({ need, isSilenced, isStopped }: Ranked): Section =>
  isStopped && need === 'well' ? 'stopped' : isSilenced ? 'silenced' : need

export function steady(known: SteadyRank | undefined, now: Rank, nowMs: number): SteadyRank {
  const differsSinceMs = known?.differsSinceMs ?? nowMs
  const holds =
    known !== undefined &&
    !now.isStopped &&
    (known.need !== now.need || known.hasNoQuorum !== now.hasNoQuorum) &&
    Math.abs(nowMs - differsSinceMs) < STEADY_AFTER_MS
  return holds ? { ...known, differsSinceMs } : { ...now, differsSinceMs: null }
}

export const worstFirst = (one: Ranked, other: Ranked): number =>
  SECTIONS.indexOf(sectionOf(one)) - SECTIONS.indexOf(sectionOf(other)) ||
  Number(other.hasNoQuorum) - Number(one.hasNoQuorum)

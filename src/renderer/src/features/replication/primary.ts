/** Builds the rows of the primary view from the reports of a primary and its standbys. Pure. */
import {
  isUnknown,
  knownOr,
  STAGES,
  type GroupObservation,
  type Measured,
  type NodeObservation,
  type Position,
  type Stage,
} from '#core/observation'
import { leaderOf, type ClusterDerivation, type FollowerLag } from '#core/observe'

type Unit = Position['unit']

/** The factor between adjacent grid lines. */
const STEP: Readonly<Record<Unit, number>> = { bytes: 1_024, entries: 100 }
/** A scale has at least this many steps, so that it does not change with every small lag. */
const STEPS_MIN = 3
/** A lag below this depends on when it is sampled, and has no trend. */
const NOISE: Readonly<Record<Unit, number>> = { bytes: 65_536, entries: 10 }
/** A trend counts only if it doubles or eliminates the lag within this time. */
const TREND_SECONDS_MAX = 3_600

export interface MemberReport {
  readonly nodeId: string
  readonly name: string
  readonly group: GroupObservation
}

/** Returns each member's report on the selected group. */
export const memberReportsOf = (
  { positions }: ClusterDerivation,
  observations: readonly NodeObservation[],
): MemberReport[] =>
  positions.flatMap(({ nodeId, name }) => {
    const group = observations.find((each) => each.nodeId === nodeId)?.groups.find(({ rule }) => rule === 'primary')
    return group === undefined ? [] : [{ nodeId, name, group }]
  })

/** Returns the unit of the primary's log; null if the group is not a primary with standbys. */
export function logUnitOf(derivation: ClusterDerivation, observations: readonly NodeObservation[]): Unit | null {
  const reports = derivation.configuration ? [] : memberReportsOf(derivation, observations)
  const positions = reports.flatMap(({ group: { log } }) =>
    [log.last, log.applied].flatMap((position) => (isUnknown(position) ? [] : [position])),
  )
  return reports.length === 0 ? null : (positions[0]?.unit ?? 'bytes')
}

/** Returns the primary that the standbys follow, even while its commits are blocked. */
export function primaryOf(derivation: ClusterDerivation, reports: readonly MemberReport[]): MemberReport | undefined {
  const primaries = reports.filter(
    ({ nodeId, group }) =>
      group.role === 'primary' && !derivation.topology.nodes.some(({ id, isDeposed }) => id === nodeId && isDeposed),
  )
  return primaries.find(({ nodeId }) => nodeId === leaderOf(derivation)) ?? primaries[0]
}

export const behindOf = (lag: FollowerLag, unit: Unit): Partial<Record<Stage, Measured<bigint>>> =>
  lag.behind ?? { [lag.stage]: lag[unit] }

export const stagesOf = (lags: readonly FollowerLag[], unit: Unit): Stage[] =>
  STAGES.filter((stage) => lags.some((lag) => stage in behindOf(lag, unit)))

export interface Scale {
  /** The lag values that have a grid line, largest first. */
  readonly ticks: readonly number[]
  /** Maps a lag to a horizontal position: 1 is the newest write, 0 the left edge. */
  readonly shareOf: (distance: number) => number
}

export function scaleOf(lags: readonly FollowerLag[], unit: Unit): Scale {
  const stepsTo = (distance: number): number => Math.log1p(distance) / Math.log(STEP[unit])
  const longest = Math.max(
    0,
    ...lags.flatMap((lag) => Object.values(behindOf(lag, unit)).map((distance) => Number(knownOr(distance, 0n)))),
  )
  const steps = Math.max(STEPS_MIN, Math.ceil(stepsTo(longest)))
  return {
    ticks: [...Array.from({ length: steps }, (_, at) => STEP[unit] ** (steps - at)), 0],
    shareOf: (distance) => Math.max(0, 1 - stepsTo(distance) / steps),
  }
}

/** Classifies the trend of a lag; null if it is unknown. */
export function lagTrendOf(lag: FollowerLag, unit: Unit): 'level' | 'steady' | 'falling' | 'gaining' | null {
  const { [unit]: distance, trendPerSecond } = lag
  if (distance === 0n) return 'level'
  if (isUnknown(distance) || isUnknown(trendPerSecond)) return null
  if (distance < NOISE[unit] || Math.abs(trendPerSecond) * TREND_SECONDS_MAX < distance) return 'steady'
  return trendPerSecond > 0 ? 'falling' : 'gaining'
}

/**
 * Returns why a member is not replicating from the primary, or null if it is. `group` is undefined if the member is
 * unreachable.
 */
export function standbyProblemOf(
  group: GroupObservation | undefined,
  primary: GroupObservation | undefined,
  hasStandbyIssue: boolean,
): 'silent' | 'rival' | 'left-behind' | 'detached' | null {
  if (group === undefined) return 'silent'
  if (primary === undefined || group === primary) return null
  if (group.role === 'primary') return 'rival'
  if (!hasStandbyIssue && group.leaderId !== null) return null
  return !isUnknown(group.fence) && !isUnknown(primary.fence) && group.fence.value < primary.fence.value
    ? 'left-behind'
    : 'detached'
}

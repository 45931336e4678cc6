/** From what a primary and its standbys say to the rows of their page. Pure. */
import {
  isUnknown,
  knownOr,
  STAGES,
  type GroupObservation,
  type Measured,
  type NodeObservation,
  type Position,
  type Stage,
} from '../../../../core/observation'
import { leaderOf, type ClusterDerivation, type FollowerLag } from '../../../../core/observe'

type Unit = Position['unit']

/** From one grid line to the next. */
const STEP: Readonly<Record<Unit, number>> = { bytes: 1_024, entries: 100 }
/** A scale has at least this many steps, so that it does not change with every small lag. */
const STEPS_MIN = 3
/** A lag below this comes and goes with the moment of asking, and has no trend. */
const NOISE: Readonly<Record<Unit, number>> = { bytes: 65_536, entries: 10 }
/** A trend holds if it doubles or ends the lag within this time. */
const TREND_SECONDS_MAX = 3_600

export interface Word {
  readonly nodeId: string
  readonly name: string
  readonly group: GroupObservation
}

/** What the members of the group that is shown say of it. */
export const wordsOf = ({ positions }: ClusterDerivation, observations: readonly NodeObservation[]): Word[] =>
  positions.flatMap(({ nodeId, name }) => {
    const group = observations.find((each) => each.nodeId === nodeId)?.groups.find(({ rule }) => rule === 'primary')
    return group === undefined ? [] : [{ nodeId, name, group }]
  })

/** Null if the group is no primary with standbys. */
export function logUnitOf(derivation: ClusterDerivation, observations: readonly NodeObservation[]): Unit | null {
  const words = derivation.configuration ? [] : wordsOf(derivation, observations)
  const positions = words.flatMap(({ group: { log } }) =>
    [log.last, log.applied].flatMap((position) => (isUnknown(position) ? [] : [position])),
  )
  return words.length === 0 ? null : (positions[0]?.unit ?? 'bytes')
}

/** The one that others follow, also while its commits wait. */
export function primaryOf(derivation: ClusterDerivation, words: readonly Word[]): Word | undefined {
  const primaries = words.filter(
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
  /** The distances that have a grid line, the largest first. */
  readonly ticks: readonly number[]
  /** 1 is the newest write, 0 the left edge. */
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

/** Null if the trend is not known. */
export function courseOf(lag: FollowerLag, unit: Unit): 'level' | 'steady' | 'falling' | 'gaining' | null {
  const { [unit]: distance, trendPerSecond } = lag
  if (distance === 0n) return 'level'
  if (isUnknown(distance) || isUnknown(trendPerSecond)) return null
  if (distance < NOISE[unit] || Math.abs(trendPerSecond) * TREND_SECONDS_MAX < distance) return 'steady'
  return trendPerSecond > 0 ? 'falling' : 'gaining'
}

/** What keeps a member from following; null if nothing does. `group` is missing if it does not answer. */
export function troubleOf(
  group: GroupObservation | undefined,
  primary: GroupObservation | undefined,
  isAstray: boolean,
): 'silent' | 'rival' | 'left-behind' | 'detached' | null {
  if (group === undefined) return 'silent'
  if (primary === undefined || group === primary) return null
  if (group.role === 'primary') return 'rival'
  if (!isAstray && group.leaderId !== null) return null
  return !isUnknown(group.fence) && !isUnknown(primary.fence) && group.fence.value < primary.fence.value
    ? 'left-behind'
    : 'detached'
}

/**
 * What came before a moment, as far as a derivation needs it: when each member last answered, when a quorum was last
 * seen, and the latest lag readings. Built from a list of moments or kept up to date moment by moment.
 */
import type { ClusterMoment, Measured } from '../observation'
import { isUnknown } from '../observation'
import { brokenRules } from './engine-issues'
import { lagReadings } from './lag-readings'
import { partOf, type Census, type GroupRow } from './group-table'
import { knownData, type KnownData } from './lost-data'
import { hasBeenLed, stateOf } from './margin'
import { beginningsOf, type Beginnings } from './since'
import { surveyOf } from './survey'
import { TREND_LIMITS } from './thresholds'
import type { Thresholds } from './types'
import { NO_EARLIER_VITALS, rememberVitals, type EarlierVitals } from './vital-issues'

export interface LagPoint {
  readonly atMs: number
  readonly value: number
}

export interface Earlier extends KnownData, Beginnings {
  /** Per member: its last answer. */
  readonly answeredAtMs: ReadonlyMap<string, number>
  /** When a quorum was last seen to hold; null: never. */
  readonly quorumAtMs: number | null
  /** The last state in which it was known whether writes go on; null if there was none. */
  readonly lastSeen: 'quorate' | 'at-risk' | 'no-quorum' | null
  /** Since when some round trip, lag or reading is over its limit without a break; null if none is. */
  readonly strainedSinceMs: number | null
  /** Directions that have been up, as "from>to". */
  readonly linked: ReadonlySet<string>
  /** Some member has named a leader, or holds entries that only a leader can have written. */
  readonly everLed: boolean
  /** Per follower, oldest first. */
  readonly lag: ReadonlyMap<string, readonly LagPoint[]>
  readonly vitals: EarlierVitals
  /** Which group all this is about; '' while no group is known. */
  readonly groupId: string
  /**
   * The last moment of a cluster of several groups; null for a cluster of one. The rest of this record then speaks of
   * members and links only.
   */
  readonly census: Census | null
  /** What came before in the worst groups. Of the others, the census tells one moment. */
  readonly groups: ReadonlyMap<string, Earlier>
}

export const linkKey = (fromId: string, toId: string): string => `${fromId}>${toId}`

export const NOTHING_EARLIER: Earlier = {
  answeredAtMs: new Map(),
  linked: new Set(),
  quorumAtMs: null,
  lastSeen: null,
  strainedSinceMs: null,
  everLed: false,
  lag: new Map(),
  words: new Map(),
  lost: new Map(),
  watchedAtMs: null,
  reigns: new Map(),
  outage: null,
  groupId: '',
  census: null,
  groups: new Map(),
  vitals: NO_EARLIER_VITALS,
}

function extendLag(
  known: Earlier['lag'],
  moment: ClusterMoment,
  readings: readonly { nodeId: string; atMs: number; value: number | null }[],
): Earlier['lag'] {
  const lag = new Map(known)
  for (const { nodeId, atMs, value } of readings) {
    if (value === null) continue
    const points = lag.get(nodeId) ?? []
    if ((points.at(-1)?.atMs ?? Number.NEGATIVE_INFINITY) >= atMs) continue
    const recent = points.filter((point) => moment.atMs - point.atMs <= TREND_LIMITS.windowMs)
    lag.set(nodeId, [...recent.slice(-(TREND_LIMITS.pointsMax - 1)), { atMs, value }])
  }
  return lag
}

/** The same set while nothing new is up: it is kept for every moment. */
function extendLinked(known: Earlier['linked'], moment: ClusterMoment): Earlier['linked'] {
  const fresh = moment.observations.flatMap(({ nodeId, links }) =>
    links.filter(({ connected }) => connected === true).map(({ peerId }) => linkKey(nodeId, peerId)),
  )
  return fresh.every((key) => known.has(key)) ? known : new Set([...known, ...fresh])
}

function withAnswers(known: Earlier['answeredAtMs'], moment: ClusterMoment): Earlier['answeredAtMs'] {
  const answeredAtMs = new Map(known)
  for (const { nodeId, reachability, atMs } of moment.observations) {
    if (reachability === 'ok') answeredAtMs.set(nodeId, Math.max(atMs, answeredAtMs.get(nodeId) ?? 0))
  }
  return answeredAtMs
}

/** What came before in the only group of a cluster. */
export function earlierOf(earlier: Earlier, groupId: string): Earlier {
  const isAboutIt = earlier.census === null && [groupId, ''].includes(earlier.groupId)
  return earlier.groups.get(groupId) ?? (isAboutIt || groupId === '' ? earlier : NOTHING_EARLIER)
}

/** What came before in one group of several. */
export function earlierOfRow(earlier: Earlier, { groupId, everLed, known }: GroupRow, thresholds: Thresholds): Earlier {
  const { census, answeredAtMs } = earlier
  const was = earlier.groups.has(groupId) ? undefined : census?.table.rows.get(groupId)
  const own =
    census && was ? rememberGroup(NOTHING_EARLIER, partOf(census.moment, was), thresholds) : earlierOf(earlier, groupId)
  return {
    ...own,
    ...known,
    everLed: own.everLed || everLed,
    answeredAtMs,
    census: null,
    groups: NOTHING_EARLIER.groups,
  }
}

/** Adds one more moment of one group. */
export function rememberGroup(earlier: Earlier, moment: ClusterMoment, thresholds: Thresholds): Earlier {
  const known = knownData(moment, earlier)
  const survey = surveyOf(moment, moment.atMs, thresholds, known.lost)
  const state = stateOf(survey, earlier)
  const readings = lagReadings(survey)
  const isSlow = ({ rttMs }: { readonly rttMs: Measured<number> }): boolean =>
    !isUnknown(rttMs) && rttMs > thresholds.highLatencyMs
  const isStrained =
    readings.some(({ entries }) => !isUnknown(entries) && entries > thresholds.lagEntries) ||
    moment.observations.some(
      (each) =>
        isSlow(each) ||
        each.links.some(isSlow) ||
        brokenRules(each, thresholds).some(([, { limit }]) => limit !== null),
    )
  return {
    ...earlier,
    ...known,
    answeredAtMs: withAnswers(earlier.answeredAtMs, moment),
    linked: extendLinked(earlier.linked, moment),
    quorumAtMs: survey.quorum ? moment.atMs : earlier.quorumAtMs,
    ...beginningsOf(survey, state, earlier),
    lastSeen: state === 'quorate' || state === 'at-risk' || state === 'no-quorum' ? state : earlier.lastSeen,
    strainedSinceMs: isStrained ? (earlier.strainedSinceMs ?? moment.atMs) : null,
    everLed: earlier.everLed || hasBeenLed(moment),
    vitals: rememberVitals(earlier.vitals, survey),
    lag: extendLag(
      earlier.lag,
      moment,
      readings.map(({ voice, atMs, distance }) => ({ nodeId: voice.id, atMs, value: distance })),
    ),
  }
}

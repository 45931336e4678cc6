/**
 * Tells, without a derivation, that a response leaves a healthy cluster as it was. Any difference is an event, unless
 * `MEASUREMENTS` lists its field. Whatever derivation compares with a limit must be compared here too.
 */
import { isUnknown, knownOr, type GroupObservation, type LogObservation, type NodeObservation } from '../observation'
import type { LagAge } from '../observation'
import { violatedRules } from './engine-issues'
import { isLeaderRole } from './group-state'
import { distanceBehind } from './lag-readings'
import { violatesMetricRule } from './metric-issues'
import { isLinkSuspect } from './partition'
import { latencyLimitOf } from './thresholds'
import type { Thresholds } from './types'

/** Which changes of a value are no event. That of an array holds for its items, and `*` for every field. */
type Tolerance = ((before: unknown, after: unknown) => boolean) | { readonly [field: string]: Tolerance }

/** A rate or percentile is missing while there is nothing to measure. */
const isAmount = (value: unknown): boolean =>
  typeof value === 'number' || typeof value === 'bigint' || value === undefined || value === null || isUnknown(value)

const gauge = (before: unknown, after: unknown): boolean => isAmount(before) && isAmount(after)

const counter: Tolerance = (before, after) => typeof before === 'bigint' && typeof after === 'bigint' && after > before

/** Engines write positions in hexadecimal. */
const withoutNumbers = (text: string): string => text.replaceAll(/[\da-f]+/gi, '0')

const numbersInText: Tolerance = (before, after) =>
  typeof before === 'string' && typeof after === 'string'
    ? withoutNumbers(before) === withoutNumbers(after)
    : gauge(before, after)

const ignored: Tolerance = () => true

const POSITION: Tolerance = { value: counter, streams: { counts: { '*': counter }, label: ignored } }

/** History leaves out rounds of a quiet cluster, and must not miss a peak. */
const LAG_STEP_MS_MAX = 1_000
const longestMs = (ages: unknown): number => Math.max(0, ...((ages ?? []) as readonly LagAge[]).map(({ ms }) => ms))
const steadyLag: Tolerance = (before, after) => Math.abs(longestMs(after) - longestMs(before)) < LAG_STEP_MS_MAX

const MEASUREMENTS = {
  atMs: gauge,
  graceMs: gauge,
  lagAges: steadyLag,
  rttMs: gauge,
  // It changes for all clusters at once, and waking them would deepen the overload that set it.
  isUntimed: ignored,
  latencyLimitMs: gauge,
  canary: { atMs: gauge, latencyMs: gauge },
  entryPoints: { latencyMs: gauge },
  // A finding makes the observation suspect.
  clientWrites: ignored,
  progress: { committedAtMs: gauge, limits: { usage: { used: gauge } } },
  persistence: { unsavedChanges: gauge, logBytes: gauge, keys: gauge },
  groups: {
    log: { '*': POSITION },
    peers: {
      position: POSITION,
      stages: { '*': POSITION },
      lag: { entries: gauge, bytes: gauge, seconds: gauge, silentForMs: gauge },
    },
    slots: { keptBytes: gauge },
    behindSeconds: gauge,
  },
  // The rules of consumers are readings. Partitions are listed by their lag.
  consumerGroups: {
    atMs: gauge,
    listed: { lag: gauge, trendPerSecond: gauge, stillForMs: gauge, partitions: ignored },
  },
  links: { rttMs: gauge, bytesPerSecond: gauge, messagesPerSecond: { '*': gauge }, silentForMs: gauge },
  readings: { value: gauge, detail: numbersInText, localized: ignored },
  storage: { usedBytes: gauge, inUseBytes: gauge },
  vitals: { '*': gauge },
  metrics: { '*': gauge },
  extras: { '*': numbersInText },
} satisfies { readonly [Field in keyof NodeObservation]?: Tolerance }

const hasFields = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null

function isTolerated(before: unknown, after: unknown, tolerance: Tolerance | undefined): boolean {
  if (Object.is(before, after)) return true
  if (typeof tolerance === 'function') return tolerance(before, after)
  if (Array.isArray(before) && Array.isArray(after))
    return before.length === after.length && before.every((each, at) => isTolerated(each, after[at], tolerance))
  if (!hasFields(before) || !hasFields(after)) return false
  const ofAll = tolerance?.['*']
  for (const field in after)
    if (before[field] !== after[field] && !isTolerated(before[field], after[field], ofAll ?? tolerance?.[field]))
      return false
  for (const field in before)
    if (!(field in after) && !isTolerated(before[field], undefined, ofAll ?? tolerance?.[field])) return false
  return true
}

/** True if it shows something that may become an issue by lasting, as the transactions and moves of shards do. */
const isSuspect = ({ reachability, progress, clientWrites, peerStatus = {}, groups }: NodeObservation): boolean =>
  reachability !== 'ok' ||
  (progress?.hasObstacle ?? progress?.findings ?? clientWrites?.failure) !== undefined ||
  (clientWrites?.coincidence ?? clientWrites?.slow ?? clientWrites?.hasOldWrite) !== undefined ||
  Object.values(peerStatus).includes('down') ||
  groups.some(({ shard }) => shard !== undefined)

/** An idle primary may not hear from its standbys for seconds. */
const hasLatePeer = ({ peers, rule }: GroupObservation, { lagEntries, staleAfterMs }: Thresholds): boolean =>
  peers.some(
    ({ lag }) =>
      knownOr(lag.entries, 0) > lagEntries || (rule !== 'primary' && knownOr(lag.silentForMs, 0) > staleAfterMs),
  )

function exceedsLimit(observation: NodeObservation, thresholds: Thresholds): boolean {
  const { rttMs, links, groups, progress } = observation
  const { highLatencyMs, staleAfterMs, limitShare } = thresholds
  return (
    knownOr(rttMs, 0) > latencyLimitOf(observation, thresholds) ||
    links.some((link) => knownOr(link.rttMs, 0) > highLatencyMs || isLinkSuspect(link, staleAfterMs)) ||
    groups.some((group) => hasLatePeer(group, thresholds)) ||
    progress?.limits?.some(({ usage }) => usage && usage.used / usage.max >= limitShare) === true ||
    violatesMetricRule(observation, thresholds)
  )
}

/** A healthy member may match some rules, such as those that describe its layout. */
const matchedRules = (observation: NodeObservation, thresholds: Thresholds): string =>
  violatedRules(observation, thresholds)
    .map(([{ rule }]) => rule)
    .join()

/** Compares two successive observations of one member. */
export const isUneventful = (before: NodeObservation, after: NodeObservation, thresholds: Thresholds): boolean =>
  !isSuspect(after) &&
  isTolerated(before, after, MEASUREMENTS) &&
  !exceedsLimit(after, thresholds) &&
  matchedRules(before, thresholds) === matchedRules(after, thresholds)

/** The one limit that takes two members' observations to check. They must be of the same round. */
export function hasLaggingFollower(round: readonly NodeObservation[], { lagEntries }: Thresholds): boolean {
  const leaders = new Map<string, LogObservation>()
  for (const { groups } of round)
    for (const group of groups) if (isLeaderRole(group)) leaders.set(group.groupId, group.log)
  const lags = ({ groupId, log }: GroupObservation): boolean => {
    const distance = distanceBehind(leaders.get(groupId) ?? log, log)
    return !isUnknown(distance) && distance.unit === 'entries' && distance.value > lagEntries
  }
  return round.some(({ groups }) => groups.some(lags))
}

/** Reads a stored incident of any release. */
import * as v from 'valibot'
import { clusterOfIncidentId } from '#contract/incident-groups'
import { sentenceSchema, type WriteStop } from './account'
import { incidentRecordSchema, RECORD_VERSION, type IncidentRecord } from './incident-record'
import type { Facts } from './judge/facts'
import { createStop } from './write-stops'

const time = v.nullable(v.number())
const bounds = v.object({ atLeastMs: v.number(), atMostMs: v.number() })

/** Version 1 had no number, and kept its stops of writes in these fields. */
const versionOne = v.looseObject({
  sinceMs: v.number(),
  keys: v.array(v.string()),
  needsYou: v.boolean(),
  head: v.looseObject({ cause: v.string(), nodeIds: v.array(v.string()), advice: v.string() }),
  cost: v.looseObject({ leaderlessMs: v.number(), leaderlessSinceMs: time }),
  refusal: v.optional(v.object({ sentence: sentenceSchema, sinceMs: time, forMs: v.number(), isWhole: v.boolean() })),
  downtime: v.optional(bounds),
  stop: v.optional(v.object({ earlier: bounds, afterMs: v.number(), provenMs: v.number() })),
  wasFoundStopped: v.optional(v.boolean()),
  facts: v.optional(
    v.looseObject({
      stop: v.optional(
        v.object({
          firstSinceMs: v.number(),
          sinceMs: v.number(),
          untilMs: time,
          isPartial: v.boolean(),
          outlasts: v.optional(v.picklist(['election', 'failover'])),
        }),
      ),
    }),
  ),
  past: v.optional(
    v.looseObject({
      kind: v.string(),
      gap: v.looseObject({ toMs: v.number() }),
      writes: v.string(),
      stoppedAtMs: time,
      resumedAtMs: time,
      downtime: v.nullable(bounds),
    }),
  ),
})
type VersionOne = v.InferOutput<typeof versionOne>

/** Only sums were stored, so the stops that had ended are laid end to end from the first one's start. */
function polledStopsOf({ sinceMs, cost, refusal, downtime, stop, facts, wasFoundStopped }: VersionOne): WriteStop[] {
  const seen = facts?.stop
  const firstMs = seen?.firstSinceMs ?? sinceMs
  const refusedMs = firstMs + cost.leaderlessMs
  const estimateMs = cost.leaderlessMs + (refusal?.forMs ?? 0)
  const total = downtime ?? (estimateMs > 0 ? { atLeastMs: estimateMs, atMostMs: estimateMs } : undefined)
  const ended = { source: seen ? 'poll' : 'estimate', afterMs: firstMs, isPartial: seen?.isPartial ?? false } as const
  const refused = refusal && { reason: refusal.sentence, isPartial: !refusal.isWhole }
  const present = { afterMs: stop?.afterMs ?? null, provenMs: stop?.provenMs ?? 0 }
  const stops = [
    cost.leaderlessMs > 0 && createStop('no-leader', firstMs, { ...ended, untilMs: refusedMs }),
    refusal &&
      (refusal.forMs > 0 || refusal.sinceMs === null) &&
      createStop('refused', refusedMs, { ...ended, ...refused, untilMs: firstMs + estimateMs }),
    (seen ?? total) &&
      createStop('failing', firstMs, {
        ...ended,
        isPartial: seen?.isPartial ?? refused?.isPartial ?? false,
        untilMs: firstMs,
        ...(total && { beforeMs: firstMs + total.atMostMs, provenMs: total.atLeastMs }),
      }),
    seen &&
      seen.sinceMs > firstMs &&
      createStop('failing', seen.sinceMs, { isPartial: seen.isPartial, untilMs: seen.untilMs }),
    cost.leaderlessSinceMs !== null && createStop('no-leader', cost.leaderlessSinceMs, present),
    refusal && refusal.sinceMs !== null && createStop('refused', refusal.sinceMs, { ...present, ...refused }),
  ].filter((each) => !!each)
  const last = stops.at(-1)
  if (last && seen?.outlasts) last.outlasts = seen.outlasts
  if (last && seen && seen.untilMs !== null) last.acceptedAtMs = seen.untilMs
  if (stops[0] && wasFoundStopped) stops[0].wasFound = true
  return stops
}

/** Its bounds were added to those of the polls, so they must not overlap theirs. */
function loggedStopsOf({ past }: VersionOne, polled: readonly WriteStop[]): WriteStop[] {
  if (past === undefined || (past.writes !== 'stopped' && past.writes !== 'resumed')) return []
  const { kind, gap, stoppedAtMs, resumedAtMs: untilMs, downtime } = past
  const beforeMs = Math.min(untilMs ?? gap.toMs, ...polled.map(({ afterMs }) => afterMs ?? Infinity))
  const limits = downtime && { afterMs: beforeMs - downtime.atMostMs, beforeMs, provenMs: downtime.atLeastMs }
  return [createStop(kind === 'fault' ? 'failing' : 'no-leader', stoppedAtMs, { source: 'log', untilMs, ...limits })]
}

/** The first releases stored no facts, only the alert that headed the incident. */
const factsOf = ({ head: { cause: code, nodeIds, advice }, needsYou }: VersionOne): Facts => ({
  members: [],
  symptoms: [{ code, nodeIds, advice, parameters: {}, isEffect: false, stopsWrites: false }],
  severity: needsYou ? 'critical' : 'warning',
  hasLostData: false,
  writes: 'accepted',
  hasLeader: false,
  verbs: [],
  lacksHostAccess: false,
})

function fromVersionOne(stored: unknown): unknown {
  if (!v.is(versionOne, stored)) return stored
  const { cost, refusal: _refusal, downtime: _downtime, stop: _stop, wasFoundStopped: _wasFound, ...record } = stored
  const { leaderlessMs: _leaderlessMs, leaderlessSinceMs: _leaderlessSinceMs, ...traits } = cost
  const { facts, past, keys } = record
  const polled = polledStopsOf(stored)
  const source = past && keys.length === 0 ? 'gap' : 'polls'
  return {
    ...record,
    ...traits,
    version: 2,
    source,
    stops: [...loggedStopsOf(stored, polled), ...polled],
    ...(source === 'polls' && { facts: facts ? omit(facts, ['stop']) : factsOf(stored) }),
    ...(past && {
      past: {
        ...omit(past, ['writes', 'stoppedAtMs', 'resumedAtMs', 'downtime']),
        isHarmless: past.writes === 'unaffected',
      },
    }),
  }
}

/** Version 2 kept copies of other clusters' records, each of which also has a row of its own, with `partOf`. */
const versionTwo = v.looseObject({
  version: v.literal(2),
  id: v.string(),
  clusterId: v.string(),
  partOf: v.optional(v.string()),
  dependents: v.optional(
    v.array(
      v.object({
        name: v.string(),
        storeName: v.string(),
        host: v.optional(v.string()),
        kept: v.object({ id: v.string() }),
      }),
    ),
  ),
})

function fromVersionTwo(stored: unknown): unknown {
  if (!v.is(versionTwo, stored)) return stored
  const { id, clusterId, partOf, dependents = [] } = stored
  const record = { ...omit(stored, ['partOf', 'dependents', 'hostFailure', 'current']), version: RECORD_VERSION }
  if (partOf !== undefined)
    return { ...record, [clusterOfIncidentId(partOf) === clusterId ? 'partOf' : 'groupId']: partOf }
  const [{ host, storeName } = {}] = dependents
  if (storeName === undefined) return record
  const accounts = [
    { id, name: host ? clusterId : storeName, isStore: dependents.some((each) => each.host === undefined) },
    ...dependents.map(({ name, kept }) => ({ id: kept.id, name, isStore: false })),
  ]
  const subject = host ? { kind: 'host', name: host, isSilent: false } : { kind: 'cluster', clusterId }
  return { ...record, groupId: id, group: { subject, accounts } }
}

const omit = (object: object, keys: readonly string[]): object =>
  Object.fromEntries(Object.entries(object).filter(([key]) => !keys.includes(key)))

/** Returns undefined for a corrupt row. */
export function upgradeIncident(stored: unknown): IncidentRecord | undefined {
  const record = fromVersionTwo(fromVersionOne(stored))
  return v.is(incidentRecordSchema, record) ? record : undefined
}

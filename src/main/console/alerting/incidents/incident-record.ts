/** The record of an incident, in memory and in the history. */
import * as v from 'valibot'
import type { AlertState } from '#contract/health'
import {
  acknowledgementSchema,
  gapSchema,
  incidentNoteSchema,
  INCIDENT_PART_KINDS,
  isSameAcknowledgement,
  NOTE_LIMITS,
  type IncidentPart,
} from '#contract/incidents'
import { diagnosisSchema } from '#contract/diagnosis'
import { writesOnHostSchema } from '#contract/lost-writes'
import type { ConsoleMessageKey } from '#contract/console-messages'
import { translationsSchema } from '#contract/texts'
import { truncate, type Text } from '#core/base'
import { message, type LocalizedMessage } from '#core/observe'
import { actionSchema, factsSchema, pagingSchema } from './judge/facts'
import { INCIDENT_LIMITS } from './limits'

/**
 * The kinds of failure. If two affect one member at the same time, the earlier one in this list is taken as the cause.
 * `lie` is Byzantine misbehaviour. `effect` follows from any other, and is the cause only if no other is present.
 * `planned` is a member that the user stopped or is starting.
 */
export const FAMILIES = [
  'space',
  'member',
  'lie',
  'network',
  'disk',
  'clock',
  'certificate',
  'other',
  'effect',
  'planned',
] as const
export type Family = (typeof FAMILIES)[number]

const number = v.pipe(v.number(), v.finite())
const texts = v.array(v.string())
const sentence = v.object({
  key: v.string(),
  parameters: v.record(v.string(), v.union([v.string(), number])),
  localized: v.exactOptional(v.record(v.string(), v.optional(translationsSchema))),
})

const flag = v.exactOptional(v.literal(true))
const lostWrites = v.object({
  groupId: v.string(),
  formerPrimaryId: v.nullable(v.string()),
  newPrimaryId: v.string(),
  verdict: v.picklist(['lost', 'none-known', 'unknown']),
  atLeast: v.nullable(number),
  unit: v.nullable(v.picklist(['bytes', 'entries'])),
  seenBeforeMs: v.nullable(number),
  atMostBytes: v.exactOptional(number),
  fork: v.exactOptional(
    v.object({ position: v.string(), formerEpoch: v.nullable(v.string()), newEpoch: v.nullable(v.string()) }),
  ),
})

const loss = v.object({
  atMs: number,
  finding: lostWrites,
  sentence,
  /** The missing log holds only the engine's own records, such as heartbeats. */
  isIdle: v.exactOptional(v.boolean()),
  /** What has become of the former primary. Omitted while it is down. */
  formerPrimary: v.exactOptional(v.picklist(['running', 'rejoined'])),
  /** Set once the former primary has been writable beside the new one: when that was first seen, and a warning. */
  split: v.exactOptional(v.object({ sinceMs: number, sentence })),
  onHost: v.exactOptional(writesOnHostSchema),
  /** An operator has listed the lost commits. */
  isListed: flag,
  /** The failover fell into a gap in observation. */
  isReconstructed: flag,
  /** The standby whose log proves the loss, if the failover was not observed. */
  holderId: v.exactOptional(v.string()),
  /** There was no failover: the leader came back from a restart with less than it had. */
  isWipe: flag,
  /** It also came back without a majority of its voters. */
  isForced: flag,
  /** Set once the loss is reported; null if the rule was disabled. */
  alertId: v.exactOptional(v.nullable(v.string())),
})
export type RecordedLoss = v.InferOutput<typeof loss>

const bounds = v.object({ atLeastMs: number, atMostMs: number })

/** What happened in a gap in observation. `Episode` documents the fields; the kind `fault` is a running member's. */
const past = v.object({
  gap: gapSchema,
  kind: v.string(),
  sinceMs: v.nullable(number),
  writes: v.picklist(['unaffected', 'stopped', 'resumed', 'unknown']),
  stoppedAtMs: v.nullable(number),
  resumedAtMs: v.nullable(number),
  downtime: v.nullable(bounds),
  mayLoseWrites: v.boolean(),
  /** The leader that had no successor yet at the end of the gap. */
  lostLeader: v.exactOptional(v.object({ nodeId: v.string(), name: v.string() })),
  takeovers: v.array(v.object({ atMs: number, sentence })),
  /** False while the logs are being read. */
  isFinal: v.exactOptional(v.boolean()),
})

const change = v.object({
  atMs: number,
  afterMs: v.exactOptional(number),
  kind: v.string(),
  metric: v.string(),
  nodeId: v.nullable(v.string()),
  sentence,
})

const baseRecordSchema = v.object({
  id: v.string(),
  clusterId: v.string(),
  sinceMs: number,
  untilMs: v.nullable(number),
  /** A draft is not published. It is discarded unless one of its symptoms is confirmed. */
  isDraft: v.boolean(),
  /** The best diagnosis so far. A lower rank is better. */
  head: v.object({
    rank: number,
    family: v.picklist(FAMILIES),
    cause: v.string(),
    nodeIds: texts,
    sentence,
    likelyCause: v.string(),
    advice: v.string(),
    stopsWrites: flag,
  }),
  /** The name of the cluster's manager, if it has a primary. */
  manager: v.optional(v.string()),
  /** The symptom keys, alerts and faults that the incident has had. */
  keys: texts,
  alertIds: texts,
  faultIds: texts,
  /** When a cause last started, and when one was last seen. */
  struckAtMs: number,
  causeAtMs: number,
  /** When it last had a failure, and when its fault was last seen to be absent. */
  graveAtMs: v.exactOptional(number),
  calmAtMs: v.exactOptional(number),
  /** Since when it has been healthy; null while any symptom holds it open. */
  wellSinceMs: v.nullable(number),
  /** How often its cause has occurred, and the longest interval between two occurrences. */
  times: number,
  pauseMs: number,
  outcome: v.nullable(sentence),
  laterOutcomes: v.exactOptional(v.array(sentence)),
  /** The number of groups in which writes stopped, according to the outcome. */
  stoppedGroups: v.exactOptional(number),
  /**
   * Writes that a leader refused: the reason, since when (null if it has ended), the earlier duration, and whether all
   * writes were refused.
   */
  refusal: v.exactOptional(v.object({ sentence, sinceMs: v.nullable(number), forMs: number, isWhole: v.boolean() })),
  /** The bounds of the stops of writes that have ended. Read it with `downtimeOf`. */
  downtime: v.exactOptional(bounds),
  /** What is known of the present stop, for the next run of the console. `downtime.ts` documents the fields. */
  stop: v.exactOptional(v.object({ earlier: bounds, afterMs: number, provenMs: number })),
  past: v.exactOptional(past),
  /** The fault was there at the first poll, and nothing dates it. */
  isStartUnknown: flag,
  /** Its first stop of writes was under way when a gap ended, so the polls do not date it. */
  wasFoundStopped: flag,
  /** Its stop of writes can be neither seen nor ruled out now. */
  isOutOfSight: v.exactOptional(v.boolean()),
  /** How long members were unobserved, and whether all of them were. While they are, `forMs` is as of `atMs`. */
  blindness: v.exactOptional(
    v.object({ forMs: number, isWhole: v.boolean(), members: sentence.entries.parameters, atMs: v.optional(number) }),
  ),
  /** The lost writes of each failover. `atMs` is when the new primary was first seen. */
  losses: v.exactOptional(v.array(loss)),
  /** The names of the first leader that was replaced, and of the latest one that took over. */
  failover: v.exactOptional(v.object({ from: v.string(), to: v.string() })),
  /** Its failed members that have not caught up, and whether all of those are back. */
  recovery: v.optional(v.object({ nodeIds: texts, areBack: v.boolean() })),
  /** What is wrong now, where that is no longer what `head` says. */
  current: v.optional(v.object({ advice: v.string(), likelyCause: v.string() })),
  /** The incident started as a planned switchover that became overdue. */
  isOverdue: flag,
  cost: v.object({
    leaderlessMs: number,
    leaderlessSinceMs: v.nullable(number),
    hasNoElections: flag,
    hasPrimary: flag,
    requests: v.nullable(v.object({ waited: number, failed: number, writesWaited: number, writesFailed: number })),
  }),
  unseenMs: number,
  /** It ended because the user stopped the cluster. */
  isCutShort: v.boolean(),
  /** It ended because the user detached the cluster. */
  isDetached: flag,
  /** The symptoms whose rules were disabled before they were seen to end. */
  abandonedKeys: v.exactOptional(texts),
  parts: v.array(
    v.object({
      atMs: number,
      kind: v.picklist(INCIDENT_PART_KINDS),
      sentence,
      alertId: v.exactOptional(v.string()),
      limitsSight: flag,
    }),
  ),
  counts: v.object(v.entriesFromList(INCIDENT_PART_KINDS, number)),
  notes: v.exactOptional(v.array(incidentNoteSchema)),
  acknowledgements: v.exactOptional(v.array(acknowledgementSchema)),
  /** The metrics that deviated. Earlier releases stored changed parameters here too. */
  changedFirst: v.exactOptional(v.array(change)),
  comparison: v.exactOptional(
    v.object({
      listed: v.array(change),
      omitted: number,
      uncompared: v.array(v.object({ sentence, grant: v.nullable(v.string()) })),
    }),
  ),
  diagnosis: v.exactOptional(diagnosisSchema),
  facts: v.exactOptional(factsSchema),
  actions: v.exactOptional(v.array(actionSchema)),
  paging: v.exactOptional(pagingSchema),
  /** One of its alerts reports lost data, and nobody has acknowledged that. */
  awaitsAcknowledgement: v.exactOptional(v.boolean()),
  /** Until then its card stays open, also after `untilMs`. Earlier releases closed it. */
  staysOpen: flag,
  needsYou: v.boolean(),
  isSilenced: v.boolean(),
  isNotified: v.boolean(),
  /** Its last notification reported that writes continue. */
  hasReassured: v.boolean(),
  /**
   * The id of the parent incident, whose card includes this one. It belongs to the coordination store that this cluster
   * depends on.
   */
  partOf: v.exactOptional(v.string()),
})
export const incidentRecordSchema = v.object({
  ...baseRecordSchema.entries,
  /**
   * The child incidents. `name` is the name of their cluster, `storeName` that of this cluster, and `kept` their
   * record. One that shares a `host` with this incident does not depend on this cluster.
   */
  dependents: v.exactOptional(
    v.array(
      v.object({ name: v.string(), storeName: v.string(), host: v.exactOptional(v.string()), kept: baseRecordSchema }),
    ),
  ),
  /** Says that all members on its host have failed. */
  hostFailure: v.exactOptional(sentence),
})
export type BaseIncidentRecord = v.InferOutput<typeof baseRecordSchema>
export type IncidentRecord = v.InferOutput<typeof incidentRecordSchema>
export type IncidentDiagnosis = IncidentRecord['head']

export const incidentMessage = (
  key: ConsoleMessageKey,
  values: Readonly<Record<string, Text | number>> = {},
): LocalizedMessage => message(key, values)

export const createDraftRecord = (
  id: string,
  clusterId: string,
  sinceMs: number,
  head: IncidentDiagnosis,
): IncidentRecord => ({
  id,
  clusterId,
  sinceMs,
  untilMs: null,
  isDraft: true,
  head,
  keys: [],
  alertIds: [],
  faultIds: [],
  struckAtMs: sinceMs,
  causeAtMs: sinceMs,
  wellSinceMs: null,
  times: 1,
  pauseMs: 0,
  outcome: null,
  cost: { leaderlessMs: 0, leaderlessSinceMs: null, requests: null },
  unseenMs: 0,
  isCutShort: false,
  parts: [],
  counts: { fault: 0, member: 0, election: 0, link: 0, alert: 0, unseen: 0 },
  needsYou: false,
  isSilenced: false,
  isNotified: false,
  hasReassured: false,
})

/** Returns false if the list already has the item. Evicts the oldest item if the list is full. */
export function addUnique(list: string[], item: string): boolean {
  if (list.includes(item)) return false
  if (list.push(item) > INCIDENT_LIMITS.keysMax) list.shift()
  return true
}

export function addPart({ parts, counts }: IncidentRecord, part: IncidentPart): void {
  counts[part.kind] += 1
  if (part.kind === 'link' && counts.link > INCIDENT_LIMITS.linkPartsMax) return
  if (parts.push(part) > INCIDENT_LIMITS.partsMax) parts.splice(INCIDENT_LIMITS.partsMax / 2, 1)
}

/** Returns false if the alert has no acknowledgement that the record lacks. Evicts the oldest if the list is full. */
export function addAcknowledgement(
  record: IncidentRecord,
  { acknowledged }: Pick<AlertState, 'acknowledged'>,
): boolean {
  if (acknowledged === null) return false
  const { acknowledgements = [], clusterId } = record
  const added = { ...acknowledged, clusterId, note: truncate(acknowledged.note.trim(), NOTE_LIMITS.charactersMax) }
  if (acknowledgements.some((each) => isSameAcknowledgement(each, added))) return false
  record.acknowledgements = [...acknowledgements, added].slice(-NOTE_LIMITS.countMax)
  return true
}

/** True if writes are stopped now, because there is no leader or because they are refused. */
export const isOutage = ({ cost, refusal }: BaseIncidentRecord): boolean =>
  (cost.leaderlessSinceMs ?? refusal?.sinceMs ?? null) !== null

/** Appends an outcome. The first one is never overwritten. */
export function addOutcome(record: IncidentRecord, outcome: LocalizedMessage): void {
  if (record.outcome === null) record.outcome = outcome
  else record.laterOutcomes = [...(record.laterOutcomes ?? []), outcome].slice(0, INCIDENT_LIMITS.laterOutcomesMax)
}

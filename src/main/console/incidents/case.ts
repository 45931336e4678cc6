/** What the console keeps of an incident, in memory and in the history. */
import * as v from 'valibot'
import { INCIDENT_PART_KINDS, type IncidentPart } from '../../../contract/incidents'
import type { ConsoleSentenceKey } from '../../../contract/console-sentences'
import type { Sentence } from '../../../core/observe'
import { INCIDENT_LIMITS } from './limits'

/**
 * What fails. Where two of these strike one member together, the earlier one is taken for the cause. `effect` follows
 * from any other, and is a cause only where no other shows. `planned` is a member that the user stopped or starts.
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
const sentence = v.object({ key: v.string(), parameters: v.record(v.string(), v.union([v.string(), number])) })

const flag = v.exactOptional(v.literal(true))
const lostWrites = v.object({
  groupId: v.string(),
  formerPrimaryId: v.nullable(v.string()),
  newPrimaryId: v.string(),
  verdict: v.picklist(['lost', 'none-known', 'unknown']),
  atLeast: v.nullable(number),
  unit: v.nullable(v.picklist(['bytes', 'entries'])),
  seenBeforeMs: v.nullable(number),
})

const ownSchema = v.object({
  id: v.string(),
  clusterId: v.string(),
  sinceMs: number,
  untilMs: v.nullable(number),
  /** Nobody is told of a draft. It goes without a trace unless one of its signs becomes sure. */
  isDraft: v.boolean(),
  /** The best explanation so far; a lower rank is a better one. */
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
  /** The signs, alerts and faults that it has had. */
  keys: texts,
  alertIds: texts,
  faultIds: texts,
  /** When a cause last began, and when one was last seen. */
  struckAtMs: number,
  causeAtMs: number,
  /** When it last showed anything graver than a warning that is an effect. */
  graveAtMs: v.exactOptional(number),
  /** Null while anything shows that holds it open. */
  wellSinceMs: v.nullable(number),
  /** How often its cause has come, and the longest pause between two times. */
  times: number,
  pauseMs: number,
  outcome: v.nullable(sentence),
  laterOutcomes: v.exactOptional(v.array(sentence)),
  /** In how many groups the outcome says that writes stopped. */
  stoppedGroups: v.exactOptional(number),
  /**
   * Writes that a leader refused: why, since when (null if it is over), for how long before that, and whether all of
   * them.
   */
  refusal: v.exactOptional(v.object({ sentence, sinceMs: v.nullable(number), forMs: number, isWhole: v.boolean() })),
  /** How long members were out of the console's sight, and whether all were. */
  blindness: v.exactOptional(v.object({ forMs: number, isWhole: v.boolean(), members: sentence.entries.parameters })),
  /** One for each failover. `atMs` is when the new primary was first seen. */
  losses: v.exactOptional(v.array(v.object({ atMs: number, finding: lostWrites, sentence }))),
  /** It began as a planned switchover. */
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
  parts: v.array(
    v.object({ atMs: number, kind: v.picklist(INCIDENT_PART_KINDS), sentence, alertId: v.exactOptional(v.string()) }),
  ),
  counts: v.object(v.entriesFromList(INCIDENT_PART_KINDS, number)),
  needsYou: v.boolean(),
  isSilenced: v.boolean(),
  isNotified: v.boolean(),
  /** Its last notification said that writes go on. */
  hasReassured: v.boolean(),
  /** The id of the incident, of the store that this cluster depends on, whose card shows this one. */
  partOf: v.exactOptional(v.string()),
})
export const caseSchema = v.object({
  ...ownSchema.entries,
  /** The incidents that are part of this one. `name` is that of their cluster, `storeName` that of this one. */
  dependents: v.exactOptional(v.array(v.object({ name: v.string(), storeName: v.string(), kept: ownSchema }))),
})
export type OwnCase = v.InferOutput<typeof ownSchema>
export type Case = v.InferOutput<typeof caseSchema>
export type Head = Case['head']

export const words = (key: ConsoleSentenceKey, parameters: Sentence['parameters'] = {}): Sentence => ({
  key,
  parameters,
})

export const draftOf = (id: string, clusterId: string, sinceMs: number, head: Head): Case => ({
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

/** Returns false if the list has the item already. The oldest item makes room. */
export function note(list: string[], item: string): boolean {
  if (list.includes(item)) return false
  if (list.push(item) > INCIDENT_LIMITS.keysMax) list.shift()
  return true
}

export function addPart({ parts, counts }: Case, part: IncidentPart): void {
  counts[part.kind] += 1
  if (part.kind === 'link' && counts.link > INCIDENT_LIMITS.linkPartsMax) return
  if (parts.push(part) > INCIDENT_LIMITS.partsMax) parts.splice(INCIDENT_LIMITS.partsMax / 2, 1)
}

/** Writes have stopped now, for want of a leader or because they are refused. */
export const isOutage = ({ cost, refusal }: OwnCase): boolean =>
  (cost.leaderlessSinceMs ?? refusal?.sinceMs ?? null) !== null

/** What was recorded stays: a further outcome follows the first. */
export function addOutcome(kept: Case, outcome: Sentence): void {
  if (kept.outcome === null) kept.outcome = outcome
  else kept.laterOutcomes = [...(kept.laterOutcomes ?? []), outcome].slice(0, INCIDENT_LIMITS.laterOutcomesMax)
}

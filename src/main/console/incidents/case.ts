/** What the console keeps of an incident, in memory and in the history, and the card that it makes of that. */
import * as v from 'valibot'
import { INCIDENT_PART_KINDS, type Incident, type IncidentPart } from '../../../contract/incidents'
import type { ConsoleSentenceKey } from '../../../contract/console-sentences'
import type { Sentence } from '../../../core/observe'
import { INCIDENT_LIMITS } from './limits'

/**
 * What fails. Where two of these strike one member together, the earlier one is taken for the cause. `effect` follows from any other, and is a cause only
 * where no other shows. `planned` is a member that the user stopped or starts.
 */
export const FAMILIES = ['space', 'member', 'lie', 'network', 'disk', 'clock', 'certificate', 'other', 'effect', 'planned'] as const
export type Family = (typeof FAMILIES)[number]

const number = v.pipe(v.number(), v.finite())
const texts = v.array(v.string())
const sentence = v.object({ key: v.string(), parameters: v.record(v.string(), v.union([v.string(), number])) })

export const caseSchema = v.object({
  id: v.string(), clusterId: v.string(), sinceMs: number, untilMs: v.nullable(number),
  /** Nobody is told of a draft. It goes without a trace unless one of its signs becomes sure. */
  isDraft: v.boolean(),
  /** The best explanation so far; a lower rank is a better one. */
  head: v.object({ rank: number, family: v.picklist(FAMILIES), cause: v.string(), nodeIds: texts, sentence, likelyCause: v.string(), advice: v.string() }),
  /** The signs, alerts and faults that it has had. */
  keys: texts, alertIds: texts, faultIds: texts,
  /** When a cause last began, and when one was last seen. */
  struckAtMs: number, causeAtMs: number,
  /** Null while anything of it shows. */
  wellSinceMs: v.nullable(number),
  /** How often its cause has come, and the longest pause between two times. */
  times: number, pauseMs: number,
  outcome: v.nullable(sentence),
  cost: v.object({
    leaderlessMs: number, leaderlessSinceMs: v.nullable(number), hasNoElections: v.exactOptional(v.literal(true)), hasPrimary: v.exactOptional(v.literal(true)),
    requests: v.nullable(v.object({ waited: number, failed: number, writesWaited: number, writesFailed: number })),
  }),
  unseenMs: number,
  /** It ended because the user stopped the cluster. */
  isCutShort: v.boolean(),
  /** It ended because the user detached the cluster. */
  isDetached: v.exactOptional(v.literal(true)),
  parts: v.array(v.object({ atMs: number, kind: v.picklist(INCIDENT_PART_KINDS), sentence, alertId: v.exactOptional(v.string()) })),
  counts: v.object(v.entriesFromList(INCIDENT_PART_KINDS, number)),
  needsYou: v.boolean(), isSilenced: v.boolean(), isNotified: v.boolean(),
  /** Its last notification said that writes go on. */
  hasReassured: v.boolean(),
})
export type Case = v.InferOutput<typeof caseSchema>
export type Head = Case['head']

export const words = (key: ConsoleSentenceKey, parameters: Sentence['parameters'] = {}): Sentence => ({ key, parameters })

export const draftOf = (id: string, clusterId: string, sinceMs: number, head: Head): Case => ({
  id, clusterId, sinceMs, untilMs: null, isDraft: true, head, keys: [], alertIds: [], faultIds: [], struckAtMs: sinceMs, causeAtMs: sinceMs, wellSinceMs: null,
  times: 1, pauseMs: 0, outcome: null, cost: { leaderlessMs: 0, leaderlessSinceMs: null, requests: null }, unseenMs: 0, isCutShort: false,
  parts: [], counts: { fault: 0, member: 0, election: 0, link: 0, alert: 0, unseen: 0 }, needsYou: false, isSilenced: false, isNotified: false, hasReassured: false,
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

function costInWords({ requests }: Case['cost']): Sentence | null {
  if (requests === null) return null
  const { writesWaited: count, writesFailed: failed } = requests
  return words(failed > 0 ? 'incident.cost.failed' : count > 0 ? 'incident.cost.waited' : 'incident.cost.none', { count, failed })
}

/** A case changes in place, so the card gets copies of what may change. */
export function cardOf(kept: Case): Incident {
  const { id, clusterId, sinceMs, untilMs, head, faultIds, alertIds, cost, parts, counts, isSilenced, times, unseenMs } = kept
  const what = [
    head.sentence,
    times > 1 ? words(head.family === 'network' ? 'incident.flaps' : 'incident.repeats', { count: times }) : null,
    cost.leaderlessSinceMs === null && cost.leaderlessMs >= INCIDENT_LIMITS.needMs ? words('incident.outage') : null,
    cost.leaderlessSinceMs === null ? kept.outcome : words(cost.hasNoElections ? 'incident.waiting' : cost.hasPrimary ? 'incident.leaderless.primary' : 'incident.leaderless'),
    costInWords(cost),
    unseenMs > 0 ? words('incident.unseen', { forMs: unseenMs }) : null,
    kept.isCutShort && untilMs !== null ? words('incident.cut-short') : null,
    kept.isDetached ? words('incident.detached') : null,
  ]
  return {
    id, clusterId, sinceMs, untilMs, need: kept.needsYou ? 'needs-you' : 'watch', cause: head.cause, nodeIds: [...head.nodeIds], faultIds: [...faultIds], alertIds: [...alertIds], what: what.filter((each) => each !== null),
    likelyCause: head.likelyCause, advice: head.advice, cost: { ...cost, requests: cost.requests && { ...cost.requests } }, parts: parts.toSorted((one, other) => one.atMs - other.atMs), counts: { ...counts }, isSilenced,
  }
}

/** The record of one cluster's part in an incident: its account, and what a console needs to track it. */
import * as v from 'valibot'
import type { AlertState } from '#contract/health'
import {
  acknowledgementSchema,
  incidentNoteSchema,
  INCIDENT_PART_KINDS,
  isSameAcknowledgement,
  NOTE_LIMITS,
  subjectSchema,
  type IncidentPart,
} from '#contract/incidents'
import type { ConsoleMessageKey } from '#contract/console-messages'
import { truncate, type Text } from '#core/base'
import { message, type LocalizedMessage } from '#core/observe'
import { accountSchema, createAccount, flag, number, texts, type Account } from './account'
import { pagingSchema } from './judge/facts'
import { INCIDENT_LIMITS } from './limits'

/** `upgradeIncident` converts earlier ones. */
export const RECORD_VERSION = 3

export const incidentRecordSchema = v.object({
  ...accountSchema.entries,
  version: v.literal(RECORD_VERSION),
  id: v.string(),
  /** A draft is not published. It is discarded unless one of its symptoms is confirmed. */
  isDraft: v.boolean(),
  alertIds: texts,
  /** When a cause last started, and when one was last seen. */
  struckAtMs: number,
  causeAtMs: number,
  /** When it last had a failure, and when its fault was last seen to be absent. */
  graveAtMs: v.exactOptional(number),
  calmAtMs: v.exactOptional(number),
  /** Writes worked at or after this time. It bounds a stop that only a later console finds. */
  workedAtMs: v.exactOptional(number),
  /** The longest interval between two occurrences of its cause. */
  pauseMs: number,
  /** Its stop of writes can be neither seen nor ruled out now. */
  isOutOfSight: v.exactOptional(v.boolean()),
  /** The incident started as a planned switchover that became overdue. */
  isOverdue: flag,
  /** The cluster holds no elections, or its writes have stopped while the primary remained. */
  hasNoElections: flag,
  /** Of the load generator. */
  requests: v.nullable(v.object({ waited: number, failed: number, writesWaited: number, writesFailed: number })),
  unseenMs: number,
  counts: v.object(v.entriesFromList(INCIDENT_PART_KINDS, number)),
  notes: v.exactOptional(v.array(incidentNoteSchema)),
  acknowledgements: v.exactOptional(v.array(acknowledgementSchema)),
  paging: v.exactOptional(pagingSchema),
  /** Until then its card stays open, also after `untilMs`. Earlier releases closed it. */
  staysOpen: flag,
  isSilenced: v.boolean(),
  isNotified: v.boolean(),
  /** Its last notification reported that writes continue. */
  hasReassured: v.boolean(),
  /** The id of the account of the same cluster into which it was merged. */
  partOf: v.exactOptional(v.string()),
  /** The id of the incident that it shares with other clusters, which is that of its first account. */
  groupId: v.exactOptional(v.string()),
  /** Only in that first account. `name` is that of the cluster. */
  group: v.exactOptional(
    v.object({
      subject: subjectSchema,
      accounts: v.array(v.object({ id: v.string(), name: v.string(), isStore: v.boolean() })),
    }),
  ),
})
export type IncidentRecord = v.InferOutput<typeof incidentRecordSchema>

export const incidentMessage = (
  key: ConsoleMessageKey,
  values: Readonly<Record<string, Text | number>> = {},
): LocalizedMessage => message(key, values)

export const recordOfAccount = (id: string, account: Account): IncidentRecord => ({
  ...account,
  version: RECORD_VERSION,
  id,
  isDraft: false,
  alertIds: [],
  struckAtMs: account.sinceMs,
  causeAtMs: account.sinceMs,
  pauseMs: 0,
  requests: null,
  unseenMs: 0,
  counts: countsOf(account),
  isSilenced: false,
  isNotified: false,
  hasReassured: false,
})

export const createDraftRecord = (
  id: string,
  clusterId: string,
  sinceMs: number,
  head: Account['head'],
): IncidentRecord => ({ ...recordOfAccount(id, createAccount(clusterId, 'polls', sinceMs, head)), isDraft: true })

export const countsOf = ({ parts }: Account): IncidentRecord['counts'] =>
  Object.fromEntries(
    INCIDENT_PART_KINDS.map((kind) => [kind, parts.filter((part) => part.kind === kind).length]),
  ) as IncidentRecord['counts']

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

/** Appends an outcome. The first one is never overwritten. */
export function addOutcome(record: IncidentRecord, outcome: LocalizedMessage): void {
  if (record.outcome === null) record.outcome = outcome
  else record.laterOutcomes = [...(record.laterOutcomes ?? []), outcome].slice(0, INCIDENT_LIMITS.laterOutcomesMax)
}

/** What is known of an incident in one cluster, whether polls or logs have shown it. The judge reads nothing else. */
import * as v from 'valibot'
import { changeSchema, diagnosisSchema } from '#contract/diagnosis'
import { gapSchema, INCIDENT_PART_KINDS } from '#contract/incidents'
import { writesOnHostSchema } from '#contract/lost-writes'
import { translationsSchema } from '#contract/texts'
import { actionSchema, factsSchema } from './judge/facts'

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

export const number = v.pipe(v.number(), v.finite())
export const texts = v.array(v.string())
export const sentenceSchema = v.object({
  key: v.string(),
  parameters: v.record(v.string(), v.union([v.string(), number])),
  localized: v.exactOptional(v.record(v.string(), v.optional(translationsSchema))),
})

const sentence = sentenceSchema

export const flag = v.exactOptional(v.literal(true))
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
  /** The former primary only fell silent, so it may have acknowledged writes after its last poll. */
  mayHaveRunOn: flag,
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

const writeStop = v.object({
  /** `estimate`: an earlier release has stored only how long it lasted. */
  source: v.picklist(['poll', 'log', 'estimate']),
  /** `failing`: no missing leader or refusal explains it. From a log, it counts only if the polls confirm it. */
  why: v.picklist(['no-leader', 'refused', 'failing']),
  reason: v.exactOptional(sentence),
  /** Only some clients, groups or objects were affected. */
  isPartial: v.boolean(),
  /** When it was noticed, and when it was seen to end. Null: no line dates it, or it lasts. */
  sinceMs: v.nullable(number),
  untilMs: v.nullable(number),
  /** When the polls next saw writes accepted. */
  acceptedAtMs: v.exactOptional(number),
  /** For clients, it began at or after the first of these times, and ended by the second. Null: nothing bounds it. */
  afterMs: v.nullable(number),
  beforeMs: v.nullable(number),
  /** How long writes have certainly been stopped. */
  provenMs: number,
  /** It has lasted for longer than an election, or than an automatic failover. */
  outlasts: v.exactOptional(v.picklist(['election', 'failover'])),
  /** It was under way when a gap ended, so the polls do not date it. */
  wasFound: flag,
})
export type WriteStop = v.InferOutput<typeof writeStop>

/** An entry point worked at `afterMs`, and failed from `sinceMs` until `untilMs`, which is null while it does. */
const entryStop = v.object({ address: v.string(), afterMs: number, sinceMs: number, untilMs: v.nullable(number) })
export type EntryStop = v.InferOutput<typeof entryStop>

/** What happened in a gap in observation. `Episode` documents the fields; the kind `fault` is a running member's. */
const past = v.object({
  gap: gapSchema,
  kind: v.string(),
  sinceMs: v.nullable(number),
  members: v.exactOptional(
    v.array(v.object({ nodeId: v.string(), name: v.string(), host: v.exactOptional(v.string()) })),
  ),
  /** Another member led throughout, and did not wait for them. */
  isHarmless: v.boolean(),
  mayLoseWrites: v.boolean(),
  /** The leader that had no successor yet at the end of the gap. */
  lostLeader: v.exactOptional(v.object({ nodeId: v.string(), name: v.string() })),
  takeovers: v.array(v.object({ atMs: number, sentence })),
  /** False while the logs are being read. */
  isFinal: v.exactOptional(v.boolean()),
})

export const accountSchema = v.object({
  clusterId: v.string(),
  /** `gap`: only the evidence on unobserved time has shown it. `files` claim nothing of the present. */
  source: v.picklist(['polls', 'gap', 'files']),
  sinceMs: number,
  untilMs: v.nullable(number),
  /** The best diagnosis so far. A lower rank is better. */
  head: v.object({
    rank: number,
    family: v.picklist(FAMILIES),
    cause: v.string(),
    nodeIds: texts,
    sentence,
    advice: v.string(),
    stopsWrites: flag,
    /** The lines of a file that prove it. */
    lineIds: v.exactOptional(texts),
  }),
  /** The name of the cluster's manager, if it has a primary. */
  manager: v.optional(v.string()),
  /** The cluster's leader is called the primary. */
  hasPrimary: flag,
  /** The symptom keys and faults that the incident has had. */
  keys: texts,
  faultIds: texts,
  /** Since when it has been healthy; null while any symptom holds it open. */
  wellSinceMs: v.nullable(number),
  /** How often its cause has occurred. */
  times: number,
  /** Oldest first. Later evidence narrows one or adds one. */
  stops: v.array(writeStop),
  entryStops: v.exactOptional(v.array(entryStop)),
  outcome: v.nullable(sentence),
  laterOutcomes: v.exactOptional(v.array(sentence)),
  /** The number of groups in which writes stopped, according to the outcome. */
  stoppedGroups: v.exactOptional(number),
  past: v.exactOptional(past),
  /** The fault was there at the first poll, and nothing dates it. */
  isStartUnknown: flag,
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
  diagnosis: v.exactOptional(diagnosisSchema),
  /** The metrics that deviated before it. Earlier releases stored changed parameters here too. */
  changedFirst: v.exactOptional(v.array(changeSchema)),
  /** What had changed on the members before it. */
  comparison: v.exactOptional(
    v.object({
      listed: v.array(changeSchema),
      omitted: number,
      uncompared: v.array(v.object({ sentence, grant: v.nullable(v.string()) })),
    }),
  ),
  /** As of the latest poll. Absent if no poll has seen it. */
  facts: v.exactOptional(factsSchema),
  actions: v.exactOptional(v.array(actionSchema)),
  /** One of its alerts reports lost data, and nobody has acknowledged that. */
  awaitsAcknowledgement: v.exactOptional(v.boolean()),
  needsYou: v.boolean(),
})
export type Account = v.InferOutput<typeof accountSchema>
export type IncidentDiagnosis = Account['head']

export const createAccount = (
  clusterId: string,
  source: Account['source'],
  sinceMs: number,
  head: IncidentDiagnosis,
): Account => ({
  clusterId,
  source,
  sinceMs,
  untilMs: null,
  head,
  keys: [],
  faultIds: [],
  wellSinceMs: null,
  times: 1,
  stops: [],
  outcome: null,
  isCutShort: false,
  parts: [],
  needsYou: false,
})

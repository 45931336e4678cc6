/** What a record holds for its judgement, so that history gives the same one. No value changes with every poll. */
import * as v from 'valibot'
import { REPAIR_STATES } from '#contract/judgement'
import { SEVERITIES } from '#contract/receivers'
import { translationsSchema } from '#contract/texts'
import { STAGES } from '#core/observation'

const optionalText = v.optional(v.string())
const lock = v.object({ table: optionalText, sessionId: optionalText, application: optionalText })

/** The kinds of a `ReturnRisk`. */
const RISKS = ['sets-back', 'loses-own', 'second-primary', 'data', 'role', 'own-writes', 'superseded'] as const

const member = v.object({
  nodeId: v.string(),
  name: v.string(),
  /** Null if it needs no repair. */
  state: v.nullable(v.picklist(REPAIR_STATES)),
  /** It is down, but may still run: nothing has refused a connection, or a replica streams from it. */
  mayRun: v.boolean(),
  /** Quorate has commands for other members, but none for this one. */
  lacksHostAccess: v.exactOptional(v.boolean()),
  /** The console has no current poll of the member. */
  isUnobserved: v.exactOptional(v.boolean()),
  /** The member accepts writes beside a primary that still serves. */
  isCopy: v.exactOptional(v.boolean()),
  /** The member is set to follow a source, and is trying to connect or to copy its data. */
  isConnecting: v.exactOptional(v.boolean()),
  /** It holds no data, like a sentinel. Set only while it is down. */
  isWatcher: v.exactOptional(v.boolean()),
  /** What its return puts at stake. This and the following verdicts are omitted unless the member was vetted. */
  risk: v.optional(v.picklist(RISKS)),
  /** The members that hold, or may hold, the writes at stake. */
  holderIds: v.optional(v.array(v.string())),
  /** The members that were declared lost, and whose writes its return would give up. */
  forfeitedIds: v.optional(v.array(v.string())),
  isDeclaredLost: v.optional(v.boolean()),
  /** Why a plan would refuse to start it, apart from `risk`, and what changes that. */
  startObjection: v.optional(translationsSchema),
  /** The name of the member that a rejoin would have it follow; null if there is none. */
  leader: v.optional(v.nullable(v.string())),
  /** Why a plan would refuse to rejoin or rebuild it, and what changes that. */
  objection: v.optional(translationsSchema),
  /** What a start would or may undo, such as a pause, and what to do first. */
  undoes: v.optional(translationsSchema),
  /** It claims to be the primary, and the resolver keeps another. */
  isRival: v.optional(v.boolean()),
  /** The name of a member that holds writes which this rival lacks. */
  behind: optionalText,
  /** It is the only primary that responds, and the last one holds nothing more or was declared lost. */
  isHeir: v.optional(v.boolean()),
})
export type MemberFact = v.InferOutput<typeof member>

const symptom = v.object({
  code: v.string(),
  nodeIds: v.array(v.string()),
  /** The key of its rule's advice, and the parameters that an advice or a verb may take. */
  advice: v.string(),
  parameters: v.record(v.string(), v.union([v.string(), v.number()])),
  isEffect: v.boolean(),
  stopsWrites: v.boolean(),
  /** It concerns one member, and the others respond. */
  isOnlyMember: v.optional(v.boolean()),
  /** It has only just been confirmed, so its evidence may not have been read yet. */
  isRecent: v.optional(v.boolean()),
  lock: v.optional(lock),
  isStall: v.optional(v.boolean()),
  /** The Lab or the members' links show a partition that separates its members from the others. */
  isCutOff: v.exactOptional(v.boolean()),
  /** The code of the symptom that tells why, where this one's rule can only guess. */
  explainedBy: optionalText,
})
export type SymptomFact = v.InferOutput<typeof symptom>

/** A member's lag at its peak. `LagStage` documents the fields. */
const lag = v.object({
  nodeId: v.string(),
  /** Of the alerts that have reported it. */
  codes: v.array(v.string()),
  atMs: v.number(),
  stage: v.exactOptional(v.picklist(STAGES)),
  share: v.exactOptional(v.number()),
  size: v.exactOptional(v.number()),
})
export type LagFact = v.InferOutput<typeof lag>

export const factsSchema = v.object({
  /** The members that the incident has involved. Controllers come first, then the latest leader. */
  members: v.array(member),
  /** The present ones, other than members that are down. The most telling comes first. */
  symptoms: v.array(symptom),
  /** One of its alerts still fires, so a fault that the latest poll did not show may not be over. */
  isFiring: v.exactOptional(v.boolean()),
  /** The worst of its alerts so far. */
  severity: v.picklist(SEVERITIES),
  /** A rule has found that data is gone. */
  hasLostData: v.boolean(),
  /** The leaders that failed, restarted or were replaced, while nothing proves that their writes were kept. */
  unprovenIds: v.exactOptional(v.array(v.string())),
  lags: v.exactOptional(v.array(lag)),
  /** The last lock queue. */
  lock: v.optional(lock),
  writes: v.picklist(['accepted', 'refused', 'partial', 'unknown']),
  /** One of its symptoms has left it unknown whether writes succeed. */
  wasInDoubt: v.optional(v.boolean()),
  hasLeader: v.boolean(),
  /** Set while the replicas of a group have no primary. */
  takeover: v.optional(
    v.object({
      /** The furthest replica; null if it cannot be promoted, or a replica still hears the primary. */
      candidate: v.nullable(v.object({ nodeId: v.string(), name: v.string() })),
      /** How the group fails over, such as `manual` or `automatic`. */
      mode: v.string(),
      shard: optionalText,
      /** The last primary, if that is known and does not respond. */
      primaryId: optionalText,
      /** Only the primary lists its replicas, and it has never responded. */
      mayLackReplicas: v.optional(v.boolean()),
      /** The members that do not respond, and may hold writes that the candidate lacks. */
      missingIds: v.optional(v.array(v.string())),
      /** Too few watchers respond for an automatic failover. */
      lacksWatchers: v.optional(v.boolean()),
    }),
  ),
  /** The plans that could not be applied, since the members last changed. */
  refusals: v.optional(
    v.array(
      v.object({
        verb: v.string(),
        memberId: v.nullable(v.string()),
        reason: translationsSchema,
        isUnknown: v.boolean(),
      }),
    ),
  ),
  /** The operation in progress, which may be older than the incident, and the verbs that have to wait for it. */
  run: v.optional(v.object({ id: v.string(), by: v.string(), blocks: v.array(v.string()) })),
  /** The operation that ended just before the incident, and when. */
  precedingRun: v.optional(v.object({ atMs: v.number(), title: translationsSchema })),
  /** The changed settings that the verb `set` would restore. */
  revertible: v.optional(v.array(v.string())),
  /** Quorate may run no operation on the cluster. */
  isReadOnly: v.optional(v.boolean()),
  /** The id of the engine, while all members are down and none has ever responded. */
  downEngine: optionalText,
  /** With `downEngine`, once the files of every member have been read. */
  positions: v.optional(
    v.object({ members: v.array(v.object({ name: v.string(), label: v.string() })), newest: optionalText }),
  ),
  /** Set while a cluster that needs a majority of its voters may have none. */
  majority: v.optional(
    v.object({
      engine: v.string(),
      needed: v.number(),
      voters: v.array(v.object({ nodeId: v.string(), name: v.string() })),
      /** No member has responded, so the voters are the attached addresses. */
      mayLackVoters: v.optional(v.boolean()),
    }),
  ),
  /** The logs of the time before the first poll are being read. */
  isCatchingUp: v.exactOptional(v.boolean()),
  isReadingFiles: v.exactOptional(v.boolean()),
  /** A console that has recorded the incident had seen a member respond. */
  wasObserved: v.optional(v.boolean()),
  storeId: optionalText,
  /** Those that the cluster offers, or would with host access. */
  verbs: v.array(v.string()),
  lacksHostAccess: v.boolean(),
  /** Its members are reached in their pods. */
  isInPods: v.exactOptional(v.boolean()),
})
export type Facts = v.InferOutput<typeof factsSchema>

export const actionSchema = v.object({
  atMs: v.number(),
  clusterId: v.string(),
  runId: v.string(),
  verb: v.string(),
  title: translationsSchema,
  subject: v.nullable(v.string()),
  by: v.string(),
  state: v.string(),
})

export const pagingSchema = v.object({
  /** Of the last alert that paged. */
  atMs: v.number(),
  wasLastCritical: v.boolean(),
  hasBeenCritical: v.boolean(),
  /** The alerts that have been considered, each with its severity. */
  seen: v.array(v.string()),
  escalationIds: v.array(v.string()),
})

/** Incidents: one per disruption, with all of its consequences. */
import * as v from 'valibot'
import type { MetricAnomaly } from '#core/foresight'
import type { AttentionLevel, LocalizedMessage } from '#core/observe'
import type { Diagnosis } from './diagnosis'
import type { Judgement } from './judgement'
import type { WritesOnHost } from './lost-writes'

export const INCIDENT_PART_KINDS = ['fault', 'member', 'election', 'link', 'alert', 'unseen'] as const
export type IncidentPartKind = (typeof INCIDENT_PART_KINDS)[number]

/** One entry in an incident's timeline. */
export interface IncidentPart {
  readonly atMs: number
  readonly kind: IncidentPartKind
  readonly sentence: LocalizedMessage
  /** The alert's id, for the kind `alert`. */
  readonly alertId?: string
  /** The alert is about Quorate's own access, such as a missing password, and no fault of the cluster. */
  readonly limitsSight?: true
  /** Set only in an incident that spans clusters. */
  readonly clusterId?: string
}

/** A metric that deviated before an incident, or a difference from the members' earlier state. */
export interface IncidentChange extends Pick<MetricAnomaly, 'metric' | 'nodeId'> {
  readonly atMs: number
  /** Set if the exact time is unknown: the change happened between this time and `atMs`. */
  readonly afterMs?: number
  /** The detector, or the kind of difference. */
  readonly kind: string
  readonly sentence: LocalizedMessage
}

/** Marks a time that is only an upper bound. */
export const changeTime = (
  { atMs, afterMs }: Pick<IncidentChange, 'atMs' | 'afterMs'>,
  format: (atMs: number) => string,
): string => (afterMs === undefined ? format(atMs) : `≤ ${format(atMs)}`)

/** A part of the members' state in which a change would go unnoticed. That is no fault. */
export interface Uncompared {
  readonly sentence: LocalizedMessage
  /** The commands that grant the optional privilege. Null if none is missing. */
  readonly grant: string | null
}

/** The result of comparing the members with their fingerprints. */
export interface Comparison {
  readonly listed: IncidentChange[]
  readonly omitted: number
  readonly uncompared: Uncompared[]
}

/** Returns what an incident's list of changes leaves out. */
export const changeCaveats = ({ omittedChanges, uncompared = [] }: Incident): Uncompared[] => [
  ...(omittedChanges
    ? [{ sentence: { key: 'change.omitted', parameters: { count: omittedChanges } }, grant: null }]
    : []),
  ...uncompared,
]

/**
 * Whether a failover lost writes. Compares the former primary's last seen position with the new primary's fork point.
 */
export interface LostWrites {
  readonly groupId: string
  readonly formerPrimaryId: string | null
  readonly newPrimaryId: string
  /** `none-known`: nothing that the console saw is missing. Later writes of the former primary may be. */
  readonly verdict: 'lost' | 'none-known' | 'unknown'
  /** These three are null if the verdict is `unknown`. Bytes are log bytes; entries are transactions. */
  readonly atLeast: number | null
  readonly unit: 'bytes' | 'entries' | null
  /** How long before its failure the former primary was last seen. */
  readonly seenBeforeMs: number | null
  /** The former primary has logged that it discarded at most this much log. */
  readonly atMostBytes?: number
  /** Where the logs part, in the engine's notation. An epoch is null if the engine has none. */
  readonly fork?: { readonly position: string; readonly formerEpoch: string | null; readonly newEpoch: string | null }
  /** What the former primary's own files hold. Omitted until its host has answered. */
  readonly onHost?: WritesOnHost
}

export interface IncidentCost {
  /** The total time without a leader, over the periods that have ended. */
  readonly leaderlessMs: number
  /** Null if there is a leader now. */
  readonly leaderlessSinceMs: number | null
  /**
   * The cluster holds no elections, or its primary stayed or refused writes. The two times above then measure write
   * downtime.
   */
  readonly hasNoElections?: true
  /** The leader is called the primary. */
  readonly hasPrimary?: true
  /** Counts of the load generator's requests, and of the writes among them. Null if no load was running. */
  readonly requests: {
    readonly waited: number
    readonly failed: number
    readonly writesWaited: number
    readonly writesFailed: number
  } | null
}

export const NOTE_LIMITS = { charactersMax: 1_000, countMax: 100 } as const

/** What a person wrote about an incident. Only those who see its cluster see it. */
export const incidentNoteSchema = v.object({
  atMs: v.number(),
  clusterId: v.string(),
  by: v.string(),
  text: v.string(),
})
export type IncidentNote = Readonly<v.InferOutput<typeof incidentNoteSchema>>

/** That a person has taken on an incident's alerts. `note` may be empty. */
export const acknowledgementSchema = v.object({
  atMs: v.number(),
  clusterId: v.string(),
  by: v.exactOptional(v.string()),
  note: v.string(),
})
export type Acknowledgement = Readonly<v.InferOutput<typeof acknowledgementSchema>>

/** An incident is acknowledged with one request for each of its alerts. */
const ONE_ACKNOWLEDGEMENT_MS = 60_000

export const isSameAcknowledgement = (one: Acknowledgement, other: Acknowledgement): boolean =>
  one.by === other.by && one.note === other.note && Math.abs(one.atMs - other.atMs) <= ONE_ACKNOWLEDGEMENT_MS

/** A period without polls: no console ran, it slept or reached no member, or the cluster was not attached yet. */
export const gapSchema = v.object({
  fromMs: v.number(),
  toMs: v.number(),
  reason: v.picklist(['closed', 'out-of-sight', 'unattached']),
})
export type Gap = Readonly<v.InferOutput<typeof gapSchema>>

/** The smallest failure that explains all accounts of an incident: that of hosts, or of a coordination store. */
export const subjectSchema = v.variant('kind', [
  /** `name` lists several hosts with commas. `isSilent`: nothing on them responds now. */
  v.object({ kind: v.literal('host'), name: v.string(), isSilent: v.boolean() }),
  v.object({ kind: v.literal('cluster'), clusterId: v.string() }),
])
export type IncidentSubject = Readonly<v.InferOutput<typeof subjectSchema>>

/** What an incident did to one cluster, worked out from that cluster alone. */
export interface IncidentAccount extends Incident {
  readonly clusterName: string
  /** Another cluster uses it as its coordination store. */
  readonly isStore: boolean
}

export interface Incident {
  readonly id: string
  readonly clusterId: string
  readonly sinceMs: number
  /** When its first symptom showed, if writes had stopped before that. */
  readonly noticedAtMs?: number
  /** The fault was there at the first poll, and nothing dates it: it began before `sinceMs`. */
  readonly isStartUnknown?: true
  /** Set if all or part of it happened in this gap, and is known from logs and the engine's own history. */
  readonly reconstructed?: Gap
  /** Null while it is open. */
  readonly untilMs: number | null
  readonly judgement: Judgement
  /** The names of the first leader that was replaced, and of the latest one that took over. */
  readonly failover?: { readonly from: string; readonly to: string }
  /**
   * Set if it spans clusters. Applications' clusters come before their stores, and then the worst comes first. What the
   * other fields cannot sum up, such as `clusterId` and `cause`, is that of the first account.
   */
  readonly accounts?: readonly IncidentAccount[]
  readonly subject?: IncidentSubject
  /** The alerts that made it worse after it had paged. Each pages on its own. */
  readonly escalationIds?: readonly string[]
  /** The highest attention level that it has reached. */
  readonly need: Exclude<AttentionLevel, 'well'>
  /**
   * For programs: `killed`, `partition`, `stepped-down`, or the code of an alert rule. docs/reference/json.md lists
   * them.
   */
  readonly cause: string
  /** The affected members. */
  readonly nodeIds: readonly string[]
  /** The members about whose lag it has had an alert. */
  readonly laggingIds?: readonly string[]
  /** The ids of the Lab faults that caused it, by which they can be removed. Empty if it was not injected. */
  readonly faultIds: readonly string[]
  /** The alerts that fired as part of it, including those that `parts` omits. */
  readonly alertIds: readonly string[]
  /** The messages of its card: the cause, the new leader, the impact, and what the console did not observe. */
  readonly what: readonly LocalizedMessage[]
  /** Writes had stopped, and the console has lost the means to see whether they still are. */
  readonly isOutOfSight?: true
  /** When its fault ended, while only a loss that nobody has acknowledged keeps it open. */
  readonly recoveredAtMs?: number
  /** Its failed members are back, but have not caught up. */
  readonly isRecovering?: true
  /** The message key of its rule's advice. The judgement says more. */
  readonly advice: string
  /** Omitted until the first evidence is read, and where none is captured. */
  readonly diagnosis?: Diagnosis
  readonly cost: IncidentCost
  /** Oldest first. For a long incident the middle is omitted; `counts` includes everything. */
  readonly parts: readonly IncidentPart[]
  readonly counts: Readonly<Record<IncidentPartKind, number>>
  /** True if silences match all of it. It is then not counted and sends no notifications. */
  readonly isSilenced: boolean
  /** Earliest first. Omitted if no change was found in its own cluster. */
  readonly changedFirst?: readonly IncidentChange[]
  /** How many further changes were found. */
  readonly omittedChanges?: number
  readonly uncompared?: readonly Uncompared[]
  /** Oldest first. */
  readonly notes?: readonly IncidentNote[]
  /** Oldest first. One that covers several of its clusters is listed for each. */
  readonly acknowledgements?: readonly Acknowledgement[]
  /** One for each failover of a primary. */
  readonly lostWrites?: readonly LostWrites[]
  /** The accounts after the first. Cards of release 0.7 have these, but no `accounts`. */
  readonly dependents?: readonly (Pick<IncidentCost, 'leaderlessMs' | 'leaderlessSinceMs'> &
    Pick<Incident, 'clusterId' | 'lostWrites'> & {
      /** The id of its account, which resolves to this incident. */
      readonly incidentId?: string
    })[]
  /** Only in the stream: the id of the incident that this one has become part of, or its own if it was withdrawn. */
  readonly partOf?: string
}

/** Returns the timeline of a report. Quorate's own troubles belong there only if they left something unknown. */
export function reportedParts({ parts, judgement, isOutOfSight }: Incident): readonly IncidentPart[] {
  const others = parts.filter(({ limitsSight }) => !limitsSight)
  const isInDoubt =
    isOutOfSight ?? (judgement.writes.state === 'unknown' || judgement.lostWrites?.verdict === 'unknown')
  return isInDoubt || others.length === 0 ? parts : others
}

/** Returns the clusters for which an incident is shown. */
export const affectedClusterIds = ({ clusterId, dependents = [] }: Incident): string[] => [
  ...new Set([clusterId, ...dependents.map((each) => each.clusterId)]),
]

export const accountsOf = (incident: Incident): readonly Incident[] => incident.accounts ?? [incident]

/**
 * Notifies that an incident needs attention (`critical`), or that such an incident has resolved. In the user's
 * language.
 */
export interface IncidentNotification {
  readonly title: string
  readonly body: string
  readonly clusterId: string
  readonly incidentId: string
  readonly critical: boolean
  /** For an incident that spans clusters. A reader who sees only some of them gets one of `alone` instead. */
  readonly spanning?: { readonly clusterIds: readonly string[]; readonly alone: readonly IncidentNotification[] }
}

export const INCIDENTS_LISTED_MAX = 1_000

export const REPORT_LANGUAGES = ['en', 'zh-CN'] as const
export type ReportLanguage = (typeof REPORT_LANGUAGES)[number]

const ABANDONING_MESSAGES = ['incident.detached', 'proof.rule-disabled']

/** True if the incident has ended without a recovery that anybody saw. */
export const isNoLongerObserved = ({ untilMs, what }: Incident): boolean =>
  untilMs !== null && what.some(({ key }) => ABANDONING_MESSAGES.includes(key))

/** Returns the incident with the end of its fault, which its evidence does not outlast. */
export const untilRecovery = (incident: Incident): Incident =>
  incident.recoveredAtMs === undefined ? incident : { ...incident, untilMs: incident.recoveredAtMs }

/** Returns how many timeline entries of a long incident were not stored. */
export const omittedPartCount = ({ counts, parts }: Incident): number =>
  Object.values(counts).reduce((sum, count) => sum + count, 0) - parts.length

/** Incidents: one for each disturbance, with everything that followed from it. */
import * as v from 'valibot'
import type { ClusterDerivation, Need, Sentence } from '../core/observe'
import { call, stream } from './define'
import { clusterId, timeMs } from './fields'

export const INCIDENT_PART_KINDS = ['fault', 'member', 'election', 'link', 'alert', 'unseen'] as const
export type IncidentPartKind = (typeof INCIDENT_PART_KINDS)[number]

/** One line of how an incident went. */
export interface IncidentPart {
  readonly atMs: number
  readonly kind: IncidentPartKind
  readonly sentence: Sentence
  /** Of the kind `alert`: which one. */
  readonly alertId?: string
  /** Left out unless it happened in a dependent cluster. */
  readonly clusterId?: string
}

/**
 * Whether one failover lost writes: the last seen position of the former primary, against the fork point of the new
 * one.
 */
export interface LostWrites {
  readonly groupId: string
  readonly formerPrimaryId: string | null
  readonly newPrimaryId: string
  /** `none-known`: nothing that the console saw is missing. What the former primary wrote after that may be. */
  readonly verdict: 'lost' | 'none-known' | 'unknown'
  /** These three are null if the verdict is `unknown`. Bytes are of the log; entries are transactions. */
  readonly atLeast: number | null
  readonly unit: 'bytes' | 'entries' | null
  /** How long before its failure the former primary was last seen. */
  readonly seenBeforeMs: number | null
}

export interface IncidentCost {
  /** Time without a leader, summed over the stretches that are over. */
  readonly leaderlessMs: number
  /** Null if somebody leads now. */
  readonly leaderlessSinceMs: number | null
  /**
   * The cluster elects nobody, or its primary stayed or refused writes: the two times above are times without writes.
   */
  readonly hasNoElections?: true
  /** The member that leads is called the primary. */
  readonly hasPrimary?: true
  /** Requests of the console's own load, and the writes among them; null if no load ran, so that nobody counted. */
  readonly requests: {
    readonly waited: number
    readonly failed: number
    readonly writesWaited: number
    readonly writesFailed: number
  } | null
}

export interface Incident {
  readonly id: string
  readonly clusterId: string
  readonly sinceMs: number
  /** Null while it lasts. */
  readonly untilMs: number | null
  /** The worst that it has been. */
  readonly need: Exclude<Need, 'well'>
  /** For programs: `killed`, `partition`, `stepped-down`, or the code of an alert rule. docs/json.md lists them. */
  readonly cause: string
  /** The members that it is about. */
  readonly nodeIds: readonly string[]
  /** The faults of the Lab that caused it, by the ids that undo them; empty if it came by itself. */
  readonly faultIds: readonly string[]
  /** The alerts that fired as part of it, also those that `parts` leaves out. */
  readonly alertIds: readonly string[]
  /** The card: first the cause, then who took over, what it cost, and what the console did not see. */
  readonly what: readonly Sentence[]
  /** Keys of sentences. */
  readonly likelyCause: string
  readonly advice: string
  readonly cost: IncidentCost
  /** Oldest first. Of a long incident the middle is left out; `counts` counts all. */
  readonly parts: readonly IncidentPart[]
  readonly counts: Readonly<Record<IncidentPartKind, number>>
  /** Silences match all of it: it is in no count and notifies nobody. */
  readonly isSilenced: boolean
  /** One for each failover of a primary. */
  readonly lostWrites?: readonly LostWrites[]
  /** The clusters that suffered because they depend on this one. Their alerts and parts are among those above. */
  readonly dependents?: readonly (Pick<IncidentCost, 'leaderlessMs' | 'leaderlessSinceMs'> &
    Pick<Incident, 'clusterId' | 'lostWrites'>)[]
  /** Only in the stream: it has turned out to be part of the incident of this id, and is no longer one of its own. */
  readonly partOf?: string
}

/** Writes have stopped, and nobody meant them to: for want of a quorum, or because the leader refuses them. */
export const hasOutage = ({
  state,
  writes,
  isReadOnly,
}: Pick<ClusterDerivation, 'state' | 'writes' | 'isReadOnly'>): boolean =>
  state === 'no-quorum' || (writes === 'refused' && isReadOnly !== true && (state === 'quorate' || state === 'at-risk'))

/** The clusters for which an incident is shown. */
export const clustersOf = ({ clusterId, dependents = [] }: Incident): string[] => [
  clusterId,
  ...dependents.map((each) => each.clusterId),
]

/** An incident needs somebody (`critical`), or one that did is over. In the user's language. */
export interface IncidentNotification {
  readonly title: string
  readonly body: string
  readonly clusterId: string
  readonly incidentId: string
  readonly critical: boolean
}

const NOTIFICATIONS_QUEUED_MAX = 32
export const INCIDENTS_LISTED_MAX = 1_000

export const REPORT_LANGUAGES = ['en', 'zh-CN'] as const
export type ReportLanguage = (typeof REPORT_LANGUAGES)[number]
const incidentId = v.pipe(v.string(), v.maxLength(256))

export const incidentsContract = {
  /** Incidents that lasted at some time from `fromMs` to `toMs` (null: now), newest first. */
  'incidents.list': call<readonly Incident[]>()(
    v.object({
      clusterId: v.nullable(clusterId),
      fromMs: timeMs,
      toMs: v.nullable(timeMs),
      limit: v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(INCIDENTS_LISTED_MAX)),
    }),
    [],
  ),
  'incidents.get': call<Incident>()(v.object({ incidentId }), []),
  /** One self-contained file with summary, timeline, topology and charts. */
  'incidents.report': call<{ readonly html: string }>()(
    v.object({ incidentId, language: v.picklist(REPORT_LANGUAGES) }),
    [],
  ),
  /** Of all clusters: first each open incident, then each one that begins, changes or ends. */
  'incidents.watch': stream<Incident>()(v.object({}), { policy: 'coalesce', itemsMax: INCIDENTS_LISTED_MAX }),
  /** Each notification from now on, for a browser to show. */
  'incidents.notifications': stream<IncidentNotification>()(v.object({}), {
    policy: 'drop-oldest',
    itemsMax: NOTIFICATIONS_QUEUED_MAX,
  }),
} as const

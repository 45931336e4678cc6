/** The calls and streams of incidents. */
import * as v from 'valibot'
import { call, NEEDS_NO_APPROVAL, READS_USER_DATA, stream, type Sees } from './define'
import { visibleEvidence, type Evidence, type UnreadSource } from './diagnosis'
import { clusterId, timeMs } from './fields'
import { visibleIncident } from './incident-groups'
import {
  INCIDENTS_LISTED_MAX,
  NOTE_LIMITS,
  REPORT_LANGUAGES,
  type Incident,
  type IncidentNote,
  type IncidentNotification,
} from './incidents'
import { marked } from './marks'

const CATCH_UP_TIMEOUT_MS = 300_000
const NOTIFICATIONS_QUEUED_MAX = 32

const incidentId = marked(v.pipe(v.string(), v.maxLength(256)), 'text')

function visibleNotification(notification: IncidentNotification, sees: Sees): IncidentNotification | undefined {
  const { clusterIds = [notification.clusterId], alone = [] } = notification.spanning ?? {}
  return clusterIds.every((id) => sees(id)) ? notification : alone.find(({ clusterId }) => sees(clusterId))
}

export const incidentsContract = {
  /** Lists incidents that were open at some time between `fromMs` and `toMs` (null: now), newest first. */
  'incidents.list': call<readonly Incident[]>('read', {
    scope: (incidents, sees) => incidents.flatMap((each) => visibleIncident(each, sees) ?? []),
  })(
    v.object({
      clusterId: v.nullable(clusterId),
      fromMs: timeMs,
      toMs: v.nullable(timeMs),
      limit: v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(INCIDENTS_LISTED_MAX)),
    }),
    [],
  ),
  'incidents.get': call<Incident>('read', { scope: visibleIncident })(v.object({ incidentId }), []),
  /** The saved logs, sessions and host state. They hold users' data, so a viewer may not read them. */
  'incidents.evidence': call<Evidence>('operate', { scope: visibleEvidence, ...READS_USER_DATA })(
    v.object({ incidentId }),
    [],
  ),
  /**
   * Resolves once the cluster's unobserved time has been examined, with the sources that could not be read. `sinceMs`
   * replaces the 24 hours before a first attach.
   */
  'incidents.catchUp': call<{ readonly unread: readonly UnreadSource[] }>('operate', NEEDS_NO_APPROVAL)(
    v.object({ clusterId, sinceMs: v.exactOptional(timeMs) }),
    [],
    CATCH_UP_TIMEOUT_MS,
  ),
  /**
   * Returns when a poll last showed a sign that becomes an issue if it lasts, such as a rising count of rejections,
   * and whether the files of stopped members are being read, or a log that alone would show failing writes.
   */
  'incidents.suspicion': call<{ readonly atMs: number | null; readonly isReading: boolean }>('read', {
    scope: 'cluster',
  })(v.object({ clusterId }), []),
  /** Adds a note under the caller's name, also to a resolved incident. */
  'incidents.note': call<IncidentNote>('operate', { scope: 'cluster' })(
    v.object({
      incidentId,
      text: marked(v.pipe(v.string(), v.trim(), v.minLength(1), v.maxLength(NOTE_LIMITS.charactersMax)), 'text'),
    }),
    ['unavailable'],
  ),
  /** One self-contained file with summary, timeline, topology and charts. */
  'incidents.report': call<{ readonly html: string }>('read', {
    scope: 'cluster',
    returnsPage: true,
    file: 'by-caller',
  })(v.object({ incidentId, language: v.picklist(REPORT_LANGUAGES) }), []),
  /** For all clusters: publishes each open incident, then each one that opens, changes or resolves. */
  'incidents.watch': stream<Incident>('read', { scope: visibleIncident })(v.object({}), {
    policy: 'coalesce',
    itemsMax: INCIDENTS_LISTED_MAX,
  }),
  /** Publishes each new notification, for a browser to show. */
  'incidents.notifications': stream<IncidentNotification>('read', { scope: visibleNotification })(v.object({}), {
    policy: 'drop-oldest',
    itemsMax: NOTIFICATIONS_QUEUED_MAX,
  }),
} as const

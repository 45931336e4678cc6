/** What a made-up console must answer to show the incident of a recorded fault. */
import { KNOWN_ENGINES } from '#console/engines/driver-table'
import type { AlertState } from '#contract/health'
import type { Incident } from '#contract/incidents'
import { t } from '#core/base'
import type { Script } from '#renderer/bridge/fake/serve'
import type { ReplayedIncident } from '../scenarios/incidents/replayed'

const VERBS = [
  { id: 'start', title: t`Start`, inputs: { member: 'required' } },
  { id: 'rejoin', title: t`Rejoin`, inputs: { member: 'required' } },
  { id: 'terminate', title: t`Terminate session`, inputs: { member: 'required', session: 'required' } },
].map((verb) => ({ ...verb, whyNot: null }))

/** A time at which an operator would look at it. */
export const seenAtMs = ({ incident, moment }: ReplayedIncident): number =>
  Math.max(moment?.atMs ?? incident.sinceMs + 90_000, incident.untilMs ?? 0)

const alertsOf = ({ clusterId, untilMs, parts, advice, judgement }: Incident): Partial<AlertState>[] =>
  parts
    .filter(({ alertId }) => alertId !== undefined && untilMs === null)
    .map(({ alertId, atMs, sentence }) => ({
      id: alertId,
      clusterId,
      sentence,
      advice,
      severity: judgement.severity,
      phase: 'firing',
      sinceMs: atMs,
      firedAtMs: atMs,
      resolvedAtMs: null,
      by: [],
      members: [],
      acknowledged: null,
      silencedUntilMs: null,
    }))

export const scriptOf = ({ incident, evidence }: ReplayedIncident, engines = KNOWN_ENGINES): Script => ({
  calls: {
    'engines.known': engines,
    'incidents.list': [incident],
    'incidents.get': incident,
    'incidents.evidence': evidence ?? { members: [], unrecognisedIds: [] },
    'operations.verbs': VERBS,
  },
  streams: {
    'clusters.watch': [
      { id: incident.clusterId, name: 'orders', kind: '', engine: '', isManaged: false, group: null, createdAtMs: 0 },
    ],
    'health.watch': alertsOf(incident),
  },
})

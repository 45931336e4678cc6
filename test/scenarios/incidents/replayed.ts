/** The incident of every recorded fault, for tests that read or draw them. */
import { globSync } from 'node:fs'
import path from 'node:path'
import type { Evidence } from '#contract/diagnosis'
import type { Incident } from '#contract/incidents'
import type { ClusterMoment } from '#core/observation'
import { Health } from '#console/alerting/health'
import { inMemoryCollections } from '#console/alerting/health/collections.fixture'
import { Incidents } from '#console/alerting/incidents'
import { toIncidentCard } from '#console/alerting/incidents/card'
import { diagnosed, failedOver, recordOf, SINCE_MS } from '#console/alerting/incidents/judge/records.fixture'
import { createSnapshots } from '#console/alerting/incidents/snapshots.fixture'
import { engineOf } from '#console/engines'
import { KEPT, loadRecording } from '../../bed/progress/recording'
import { replay } from '../../bed/progress/replay'
import { loadExhibits } from '../../tapes/exhibits'

export interface ReplayedIncident {
  readonly name: string
  readonly incident: Incident
  readonly evidence?: Evidence
  readonly moment?: ClusterMoment
}

const VERBS = ['start', 'rejoin', 'terminate'].map((id) => ({ id, whyNot: null }))

/** Passes recorded polls through alerts and incidents. Returns a card for each title and step that was shown. */
async function ofPolls(file: string): Promise<ReplayedIncident[]> {
  const recording = loadRecording(file)
  const shown = new Map<string, ReplayedIncident>()
  let moment: ClusterMoment | undefined
  const health = new Health({
    alerts: { open: () => [], save: () => true, resolved: () => [], at: () => [] },
    collections: inMemoryCollections(),
    isKnown: () => true,
    engineRules: () => engineOf({ engine: recording.driver })?.rules ?? [],
    nowMs: () => moment?.atMs ?? 0,
    isPaused: () => false,
    onTransition: () => undefined,
  })
  const no = (): boolean => false
  const incidents = new Incidents({ store: null, seenUntilMs: () => null, isSilenced: no, notifies: no, notify: no })
  const snapshotOf = createSnapshots()
  incidents.contexts.verbsOf = async () => VERBS
  incidents.watch((incident) => {
    const { title, nextStep } = incident.judgement
    const key = JSON.stringify([title, nextStep?.code, incident.untilMs])
    if (incident.partOf === undefined) shown.set(key, { name: recording.name, incident, moment })
  })
  for (const { derivation, ...claim } of replay(recording)) {
    moment = claim.moment
    health.observe(derivation)
    incidents.observe(snapshotOf({ moment, derivation, alerts: health.open(), pollIntervalMs: 500 }))
    await Promise.resolve()
  }
  return [...shown.values()]
}

export async function replayedIncidents(): Promise<ReplayedIncident[]> {
  const polled = globSync('*.br', { cwd: KEPT })
    .filter((file) => !file.includes('.harmless.'))
    .map((file) => ofPolls(path.join(KEPT, file)))
  // No recording has lost writes.
  const invented = [failedOver('on-disk'), { ...failedOver('saved'), untilMs: SINCE_MS + 90_000 }].map((each) => ({
    name: 'invented.lost-writes',
    incident: toIncidentCard(recordOf({ ...each, ...diagnosed('killed') })),
  }))
  return [...(await Promise.all(polled)).flat(), ...loadExhibits(), ...invented]
}

import { defineStore } from 'pinia'
import { computed, shallowReactive } from 'vue'
import { INCIDENTS_LISTED_MAX, type Incident } from '../../../../contract/incidents'
import { useConsole } from '../connection/console'
import { useStream } from '../connection/useStream'

const RECENT_MS = 7 * 24 * 3_600_000

/** The open incidents of all clusters and those of the last week, newest first. */
export const useIncidents = defineStore('incidents', () => {
  const byId = shallowReactive(new Map<string, Incident>())
  useStream('incidents.watch', {}, (incident) => byId.set(incident.id, incident))
  void useConsole().call('incidents.list', { clusterId: null, fromMs: Date.now() - RECENT_MS, toMs: null, limit: INCIDENTS_LISTED_MAX }).then((listed) => {
    for (const incident of listed.ok ? listed.value : []) if (!byId.has(incident.id)) byId.set(incident.id, incident)
  })
  const all = computed(() => [...byId.values()].sort((one, other) => other.sinceMs - one.sinceMs))
  const of = (clusterId: string): readonly Incident[] => all.value.filter((incident) => incident.clusterId === clusterId)
  return { all, of }
})

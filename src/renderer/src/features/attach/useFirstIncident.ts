import { defineStore } from 'pinia'
import { shallowRef, watch } from 'vue'
import { useRouter, type LocationQueryRaw } from 'vue-router'
import type { ClusterInfo } from '#contract/clusters'
import { useConsole, useIncidents } from '../../composables'
import { incidentRoute } from '../../composables/incidents/useIncidentText'

/** By then the user is reading the page, which must not change by itself. */
const FOLLOW_WITHIN_MS = 40_000
const FIRST_POLLS_MS = 3_000

/** Opens a cluster that was just attached, and then the incident of a fault that it had already. */
export const useFirstIncident = defineStore('firstIncident', () => {
  const client = useConsole()
  const incidents = useIncidents()
  const router = useRouter()
  const awaited = shallowRef<{ cluster: ClusterInfo; begunByMs: number; untilMs: number } | null>(null)

  function find() {
    if (awaited.value === null || performance.now() > awaited.value.untilMs) return undefined
    const { cluster, begunByMs } = awaited.value
    return incidents.of(cluster.id).find(({ sinceMs, untilMs }) => untilMs === null && sinceMs < begunByMs)
  }
  watch(find, (incident) => incident && router.push(incidentRoute(incident, awaited.value?.cluster.id)))
  watch(router.currentRoute, () => (awaited.value = null), { flush: 'sync' })

  async function open(cluster: ClusterInfo, query: LocationQueryRaw = {}): Promise<void> {
    const view = await client.call('clusters.view', { clusterId: cluster.id })
    await router.push({ name: 'topology', params: { clusterId: cluster.id }, query })
    const isBroken = view.ok && view.value.derivation.need !== 'well'
    const begunByMs = isBroken ? view.value.derivation.atMs + FIRST_POLLS_MS : cluster.createdAtMs
    awaited.value = { cluster, begunByMs, untilMs: performance.now() + FOLLOW_WITHIN_MS }
  }
  return { open }
})

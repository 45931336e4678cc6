import { shallowReactive, watch } from 'vue'
import type { NodeObservation } from '#core/observation'
import { useClusterMoment, useConsole, useTime } from '../../composables'

/** A member is declared down some polls after its last response. */
const BEFORE_EVENT_MS = [1_000, 10_000, 120_000]
const LOOKUPS_MAX = 20

/** Returns a function that gives the last report of a member that does not respond at the moment shown. */
export function useLastReports(clusterId: string): (nodeId: string) => NodeObservation | undefined {
  const [client, time, { moment }] = [useConsole(), useTime(), useClusterMoment(clusterId)]
  const reports = shallowReactive(new Map<string, NodeObservation | undefined>())

  async function lookUp(nodeId: string): Promise<void> {
    const filter = {
      clusterId,
      nodeIds: [nodeId],
      kinds: ['node-down'],
      severities: [],
      text: '',
      fromMs: null,
      toMs: time.viewMs && Math.round(time.viewMs),
    }
    const found = await client.call('history.events', { filter, beforeId: null, limit: 1 })
    const downAtMs = (found.ok ? found.value.events[0]?.atMs : undefined) ?? time.atMs
    for (const beforeMs of BEFORE_EVENT_MS) {
      const then = await client.call('history.moment', { clusterId, atMs: Math.round(downAtMs - beforeMs) })
      if (!then.ok || !reports.has(nodeId)) return
      const report = then.value.observations.find((each) => each.nodeId === nodeId && each.reachability === 'ok')
      if (report) return void reports.set(nodeId, report)
    }
  }

  watch(
    [moment, () => time.isLive],
    ([now, isLive], [before, wasLive]) => {
      if (isLive !== wasLive) reports.clear()
      for (const { nodeId, reachability, atMs } of now?.observations ?? []) {
        if (reachability === 'ok' || (reports.get(nodeId)?.atMs ?? 0) > atMs) reports.delete(nodeId)
        if (reachability === 'ok' || reports.has(nodeId)) continue
        const seen =
          isLive && wasLive
            ? before?.observations.find((each) => each.nodeId === nodeId && each.reachability === 'ok')
            : undefined
        reports.set(nodeId, seen)
        if (!seen && reports.size <= LOOKUPS_MAX) void lookUp(nodeId)
      }
    },
    { immediate: true },
  )
  return (nodeId) => reports.get(nodeId)
}

import { shallowRef, type ShallowRef } from 'vue'
import { HOST_POLL_INTERVAL_MS, HOSTS_HISTORY_ID } from '../../../../contract/hosts'
import { useConsole } from '../../composables'
import { useInterval } from '../../ui/clock'

export const TREND_MS = 5 * 60_000
const STEP_MS = 2 * HOST_POLL_INTERVAL_MS
/** Minimum number of points for a sparkline. */
const POINTS_MIN = 6

/** Returns the recent CPU usage of each host, by name: one value per step, null where there is no sample. */
export function useCpuTrends(): ShallowRef<ReadonlyMap<string, readonly (number | null)[]>> {
  const client = useConsole()
  const trends = shallowRef<ReadonlyMap<string, readonly (number | null)[]>>(new Map())
  async function load(): Promise<void> {
    const toMs = Date.now()
    const fromMs = toMs - TREND_MS
    const found = await client.call('history.series', {
      clusterId: HOSTS_HISTORY_ID,
      metrics: ['host-cpu-share'],
      nodeIds: null,
      fromMs,
      toMs,
      pointsMax: TREND_MS / HOST_POLL_INTERVAL_MS,
    })
    if (!found.ok) return
    trends.value = new Map(
      found.value.series
        .filter(({ atMs }) => atMs.length >= POINTS_MIN)
        .map(({ key, atMs, last }) => [
          key.nodeId,
          Array.from(
            { length: TREND_MS / STEP_MS },
            (_, step) => last[atMs.findIndex((at) => Math.floor((at - fromMs) / STEP_MS) === step)] ?? null,
          ),
        ]),
    )
  }
  void load()
  useInterval(STEP_MS, () => void load())
  return trends
}

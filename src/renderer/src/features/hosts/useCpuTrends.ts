import { shallowRef, type ShallowRef } from 'vue'
import { HOST_ASKED_EVERY_MS, HOSTS_HISTORY } from '../../../../contract/hosts'
import { useConsole } from '../../composables'
import { useEvery } from '../../ui/ticking'

export const TREND_MS = 5 * 60_000
const STEP_MS = 2 * HOST_ASKED_EVERY_MS
/** Fewer make no line. */
const POINTS_MIN = 6

/** How busy each host was lately, by its name: one value for each step, null where it said nothing. */
export function useCpuTrends(): ShallowRef<ReadonlyMap<string, readonly (number | null)[]>> {
  const client = useConsole()
  const trends = shallowRef<ReadonlyMap<string, readonly (number | null)[]>>(new Map())
  async function load(): Promise<void> {
    const toMs = Date.now()
    const fromMs = toMs - TREND_MS
    const found = await client.call('history.series', {
      clusterId: HOSTS_HISTORY,
      metrics: ['host-cpu-share'],
      nodeIds: null,
      fromMs,
      toMs,
      pointsMax: TREND_MS / HOST_ASKED_EVERY_MS,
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
  useEvery(STEP_MS, () => void load())
  return trends
}

import { onScopeDispose, shallowRef, watch, type Ref } from 'vue'
import { dayBoundaries, type DailyAvailability } from '#contract/availability'
import type { ClusterInfo } from '#contract/clusters'
import { UNIT_MS } from '#core/base'
import { useConnection, useConsole, useTime } from '../../composables'

export const DAYS = 30
/**
 * Rows that only scroll past, or follow a dragged time bar, fetch nothing. The others are staggered, so that they do
 * not all query the console at the same time.
 */
const REFRESH = { everyMs: 30_000, ofSiteEveryMs: 900_000, afterMsMin: 250, spreadMs: 600 } as const

/** A cluster's write availability up to the selected time; null while unknown. It is read again as `state` changes. */
export function useAvailability(
  { id: clusterId, site }: ClusterInfo,
  state: () => unknown,
): Readonly<Ref<DailyAvailability | null>> {
  const [client, connection, time] = [useConsole(), useConnection(), useTime()]
  const everyMs = site === undefined ? REFRESH.everyMs : REFRESH.ofSiteEveryMs
  const availability = shallowRef<DailyAvailability | null>(null)
  let timer: ReturnType<typeof setTimeout> | undefined
  async function read(): Promise<void> {
    const [own, toMs] = [timer, Math.ceil(time.atMs)]
    const boundaries = dayBoundaries({ fromMs: Math.max(0, toMs - DAYS * UNIT_MS.d), toMs })
    const found = await client.call('history.availability', { clusterId, boundaries })
    if (own === timer && found.ok) availability.value = found.value
  }
  watch(
    [() => Math.floor(time.atMs / everyMs), () => connection.state, state],
    () => {
      clearTimeout(timer)
      if (connection.state === 'connected')
        timer = setTimeout(() => void read(), REFRESH.afterMsMin + Math.random() * REFRESH.spreadMs)
    },
    { immediate: true },
  )
  onScopeDispose(() => clearTimeout(timer))
  return availability
}

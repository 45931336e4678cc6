import { computed, watch } from 'vue'
import { fullNameOf } from '#contract/sites'
import { desktopApi } from '../../bridge'
import { useClusters, useConnection, useRanking, useTime } from '../../composables'
import { saveLastKnown } from './storage'

/** Unchanged states are saved again at this interval, which bounds the error of their age. */
const REFRESH_MS = 60_000

/** Saves the live states for the next launch. A browser saves nothing: its next user may not be allowed to see them. */
export function useSavedClusters(): void {
  if (desktopApi() === null) return
  const clusters = useClusters()
  const connection = useConnection()
  const ranking = useRanking()
  const time = useTime()
  const isCurrent = computed(
    () =>
      connection.state === 'connected' &&
      time.isFleetLive &&
      clusters.list?.some(({ id }) => ranking.isLoading(id)) === false,
  )
  watch([isCurrent, () => ranking.ranked, () => Math.floor(time.nowMs / REFRESH_MS)], () => {
    // A hidden page gets no updates.
    if (!isCurrent.value || document.hidden) return
    const known = ranking.ranked.map(({ cluster, condition }) => ({ name: fullNameOf(cluster), condition }))
    saveLastKnown(known, Date.now())
  })
}

/** The forecast of the database that is nearest to its quota, as of the moment shown. */
import { computed } from 'vue'
import { roundUp } from '#core/foresight'
import { isUnknown } from '#core/observation'
import { tr } from '../../ui/i18n'
import { useFormat } from '../format/format'
import { useClusterMoment } from '../moments/moments'
import { useOutlook } from '../outlook/useOutlook'
import { useTime } from '../time/time'

export function useForecast(clusterId: string) {
  const format = useFormat()
  const time = useTime()
  const { moment } = useClusterMoment(clusterId)
  const items = useOutlook(clusterId)

  /** Null if no member reports a quota. */
  const forecast = computed(() => {
    const observations = moment.value?.observations ?? []
    const [fullest] = observations
      .flatMap(({ nodeId, storage: { usedBytes, quotaBytes } }) =>
        isUnknown(usedBytes) || isUnknown(quotaBytes)
          ? []
          : [{ nodeId, used: Number(usedBytes), quota: Number(quotaBytes) }],
      )
      .sort((one, other) => other.used / other.quota - one.used / one.quota)
    if (fullest === undefined) return null
    const isFull =
      fullest.used >= fullest.quota ||
      observations.some(({ alarms }) => alarms.some(({ code }) => /^no-?space$/i.test(code)))
    const item = isFull
      ? undefined
      : items.value.find(({ kind, nodeId }) => kind === 'quota' && nodeId === fullest.nodeId)
    return { ...fullest, isFull, item, fullAtMs: item?.forecast.kind === 'expected' ? item.forecast.atMs : null }
  })
  const text = computed(() => {
    if (forecast.value === null) return tr`no quota reported`
    if (forecast.value.isFull) return tr`full`
    const found = forecast.value.item?.forecast
    if (found?.kind !== 'expected')
      return found?.kind === 'not-in-sight' ? tr`no clear trend` : tr`too little history for a forecast`
    const left = (atMs: number): string => format.value.duration(Math.max(1_000, atMs - time.atMs))
    return found.latestMs === null
      ? tr`full in ${left(found.earliestMs)} or later`
      : tr`full in ${left(found.earliestMs)} to ${left(time.atMs + roundUp(found.latestMs - time.atMs))}`
  })
  return { items, forecast, text }
}

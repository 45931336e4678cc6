/** Limits for forecasting when the database nearest to its quota will be full, as of the moment shown. */
import { computed, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { isUnknown } from '../../../../core/observation'
import type { TimeRange } from '../charts/range'
import { useSeries } from '../charts/useSeries'
import { useTimeRange } from '../charts/useTimeRange'
import { useFormat } from '../format/format'
import { useClusterMoment } from '../moments/moments'
import { useTime } from '../time/time'
import { fullAtMs } from './forecast'
import { pointsOf } from './model'
import { DATABASE_ROW } from './rows'
import { dateFormat } from '../../ui/intl'

const DAY_MS = 86_400_000
const LIMITS = { backMs: 30 * DAY_MS, pointsMax: 200, membersMax: 9, readEveryMs: 10_000 } as const

export function useForecast(clusterId: string) {
  const { t, locale } = useI18n()
  const format = useFormat()
  const time = useTime()
  const { moment } = useClusterMoment(clusterId)
  const range = useTimeRange(LIMITS.backMs, clusterId)
  const throttledRange = computed<TimeRange>((before) =>
    before && time.isLive && Math.abs(range.value.toMs - before.toMs) < LIMITS.readEveryMs ? before : range.value,
  )
  const nearest = computed(() =>
    (moment.value?.observations ?? [])
      .flatMap(({ nodeId, storage: { usedBytes, quotaBytes } }) =>
        isUnknown(usedBytes) || isUnknown(quotaBytes)
          ? []
          : [{ nodeId, used: Number(usedBytes), quota: Number(quotaBytes) }],
      )
      .sort((one, other) => other.used / other.quota - one.used / one.quota)
      .slice(0, LIMITS.membersMax),
  )
  const { series } = useSeries(
    clusterId,
    shallowRef([DATABASE_ROW.metric]),
    throttledRange,
    () => nearest.value.map(({ nodeId }) => nodeId).sort(),
    () => LIMITS.pointsMax,
  )

  /** Null if no member reports a quota. */
  const forecast = computed(() => {
    const [fullest] = nearest.value
    if (fullest === undefined) return null
    const sizes = pointsOf(
      DATABASE_ROW,
      (series.value ?? []).filter(({ key }) => key.nodeId === fullest.nodeId),
    ).filter(({ x }) => x <= time.atMs)
    const isFull =
      fullest.used >= fullest.quota ||
      moment.value?.observations.some(({ alarms }) => alarms.some(({ code }) => /^no-?space$/i.test(code))) === true
    return { ...fullest, isFull, fullAtMs: isFull ? null : fullAtMs(sizes, fullest.quota) }
  })
  const text = computed(() => {
    if (forecast.value === null) return t('health.forecast.noQuota')
    const { isFull, fullAtMs: atMs } = forecast.value
    if (atMs === null) return t(`health.forecast.${isFull ? 'full' : 'noTrend'}`)
    if (atMs - time.atMs < DAY_MS) return t('health.forecast.fullIn', { span: format.value.duration(atMs - time.atMs) })
    return t('health.forecast.fullOn', { day: dateFormat(locale.value, { dateStyle: 'medium' }).format(atMs) })
  })
  return { range, forecast, text }
}

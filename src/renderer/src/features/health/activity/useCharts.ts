/** The four charts of Activity, as the properties of a `TimeChart`. Their table is made of the same. */
import { computed } from 'vue'
import type { ActivitySeries } from '#contract/activity'
import { lagText, latencyText, rateText, WAIT_LABELS } from '#contract/activity-fields'
import { WAITS } from '#core/observation'
import { useFormat } from '#renderer/composables'
import type { ChartSeries, ValueFormatter } from '#renderer/composables/charts/points'
import type { ScaleUnit } from '#renderer/composables/charts/scale'
import { pointsOf } from '#renderer/composables/charts/steps'
import { useMemberStyle } from '#renderer/composables/charts/useMemberStyle'
import { tr, translate } from '#renderer/ui/i18n'
import { comparableLags, lagPeaks, WAIT_COLOURS } from './model'

export interface ActivityChart {
  readonly label: string
  /** Empty if nothing is known. */
  readonly series: readonly ChartSeries[]
  readonly unit: ScaleUnit
  readonly ceilingAtLeast?: number
  readonly formatValue: ValueFormatter
}
export type ActivityCharts = Readonly<Record<'writes' | 'latency' | 'lag' | 'sessions', ActivityChart>>

/** Of the members that lag most. */
const LAG_LINES_MAX = 7
/** The jitter of a healthy replica must not fill the chart. */
const LAG_CEILING_MIN = { seconds: 1, bytes: 1_024, entries: 10 } as const

export function useCharts(
  clusterId: string,
  source: () => ActivitySeries,
  nameOf: (nodeId: string) => string,
  isLatencyEstimate: () => boolean,
) {
  const [format, styleOf] = [useFormat(), useMemberStyle(clusterId)]

  return computed((): ActivityCharts => {
    const series = source()
    const single = (id: 'writes' | 'latency', field: 'writesPerSecond' | 'latencyMs') => {
      const [values, peaks] = [series[field], series.peaks?.[field]]
      const label = id === 'writes' ? tr`Client writes` : tr`Write latency`
      const isKnown = values.some((value) => value !== null)
      const estimate = id === 'latency' && { isEstimateAt: isLatencyEstimate }
      const lines: ChartSeries[] = [{ id, label, colour: 'leader', points: pointsOf(series, values), ...estimate }]
      if (peaks)
        lines.push({
          id: 'peak',
          label: tr`${label}, peak`,
          colour: 'plain',
          points: pointsOf(series, peaks),
          ...estimate,
        })
      return { label, series: isKnown ? lines : [] }
    }
    const highestIds = lagPeaks(series, series).map(({ nodeId }) => nodeId)
    const lags = comparableLags(series).filter(({ nodeId }) => highestIds.indexOf(nodeId) < LAG_LINES_MAX)
    const lagUnit = lags[0]?.unit ?? 'seconds'
    return {
      writes: { ...single('writes', 'writesPerSecond'), unit: 'rate', formatValue: rateText },
      latency: {
        ...single('latency', 'latencyMs'),
        unit: 'ms',
        formatValue: (ms, isEstimate) => translate(latencyText(ms, isEstimate ? 'sampled' : 'measured')),
      },
      lag: {
        label: tr`Replication lag`,
        series: lags.map(({ nodeId, points, estimated = [] }) => ({
          id: nodeId,
          label: nameOf(nodeId),
          ...styleOf(nodeId),
          points: pointsOf(series, points),
          isEstimateAt: (atMs) => estimated.includes(Math.floor((atMs - series.fromMs) / series.stepMs)),
        })),
        unit: lagUnit,
        ceilingAtLeast: LAG_CEILING_MIN[lagUnit],
        // The axis has no room for the word "entries".
        formatValue: (value, isEstimate) =>
          lagUnit === 'entries' ? format.value.number(value) : translate(lagText(value, lagUnit, isEstimate)),
      },
      sessions: {
        label: tr`Active sessions`,
        series: WAITS.flatMap((id) => {
          const values = series.active?.[id]
          if (!values || (id !== 'cpu' && !values.some(Boolean))) return []
          return { id, label: translate(WAIT_LABELS[id]), colour: WAIT_COLOURS[id], points: pointsOf(series, values) }
        }),
        unit: 'count',
        formatValue: (value) => format.value.number(value, 1),
      },
    }
  })
}

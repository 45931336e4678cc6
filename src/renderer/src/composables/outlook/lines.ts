/** The lines that a forecast adds to a chart. */
import type { OutlookItem } from '#contract/outlook'
import { t } from '#core/base'
import { labelIn } from '../../ui/i18n'
import type { ChartSeries } from '../charts/points'

const OUTLOOK_LABELS = { median: t`Forecast`, earliest: t`Earliest`, latest: t.context('outlook')`Latest` }

/** From the last sample to the limit: the median, and both ends of the range. */
export function forecastLines({ trend, forecast }: OutlookItem): ChartSeries[] {
  if (!trend?.last || forecast.kind !== 'expected') return []
  const start = { x: trend.last.atMs, y: trend.last.value }
  const ends = [
    ['earliest', forecast.earliestMs, 'plain'],
    ['latest', forecast.latestMs, 'plain'],
    ['median', forecast.atMs, 'strong'],
  ] as const
  return ends.flatMap(([id, x, colour]) =>
    x === null
      ? []
      : [{ id, label: labelIn(OUTLOOK_LABELS, id), colour, dashed: true, points: [start, { x, y: trend.limit }] }],
  )
}

export const limitLine = (label: string, limit: number, fromMs: number, toMs: number): ChartSeries => ({
  id: 'limit',
  label,
  colour: 'risk',
  dashed: true,
  points: [fromMs, toMs].map((x) => ({ x, y: limit })),
})

/** The lines that a forecast adds to a chart. */
import type { OutlookItem } from '#contract/outlook'
import type { ChartSeries } from '../charts/points'

/** From the last sample to the limit: the median, and both ends of the range. */
export function forecastLines({ trend, forecast }: OutlookItem, t: (key: string) => string): ChartSeries[] {
  if (!trend?.last || forecast.kind !== 'expected') return []
  const start = { x: trend.last.atMs, y: trend.last.value }
  const ends = [
    ['earliest', forecast.earliestMs, 'plain'],
    ['latest', forecast.latestMs, 'plain'],
    ['median', forecast.atMs, 'strong'],
  ] as const
  return ends.flatMap(([id, x, colour]) =>
    x === null ? [] : [{ id, label: t(`outlook.${id}`), colour, dashed: true, points: [start, { x, y: trend.limit }] }],
  )
}

export const limitLine = (label: string, limit: number, fromMs: number, toMs: number): ChartSeries => ({
  id: 'limit',
  label,
  colour: 'risk',
  dashed: true,
  points: [fromMs, toMs].map((x) => ({ x, y: limit })),
})

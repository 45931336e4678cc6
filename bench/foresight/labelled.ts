/** The anomaly detectors on labelled series, scored by the standard profile of the Numenta Anomaly Benchmark. */
import { readFileSync } from 'node:fs'
import path from 'node:path'
import { pathToFileURL } from 'node:url'
import { findAnomalies, type DetectorParameters } from '#core/foresight/anomalies'

interface Scorer {
  utc(time: string): number
  rowsOf(file: string): string[][]
  scoreSeries(times: number[], windows: unknown, alarmRows: number[]): { readonly points: number }
  total(results: readonly unknown[]): unknown
}

const GRID: readonly DetectorParameters[] = [0, 0.01, 0.025, 0.05, 0.1].flatMap((spikeMargin) =>
  [0.25, 0.5, 1].flatMap((rhythmMargin) =>
    [30, 60, 120, 240].map((episodeSamples) => ({ spikeMargin, rhythmMargin, episodeSamples })),
  ),
)

/** `folder` holds the series, `windows.json` and `score.mjs`. */
export async function measureLabelled(folder: string): Promise<unknown> {
  const scorer = (await import(pathToFileURL(path.resolve(folder, 'score.mjs')).href)) as Scorer
  const labels = JSON.parse(readFileSync(path.join(folder, 'windows.json'), 'utf8')) as Record<string, unknown>
  const series = Object.entries(labels).map(([name, windows]) => {
    const rows = scorer.rowsOf(path.join(folder, name)).slice(1)
    const points = rows.map(([time = '', value]) => ({ atMs: scorer.utc(time), value: Number(value) }))
    return { windows, points, times: points.map(({ atMs }) => atMs) }
  })
  const score = (parameters?: DetectorParameters) =>
    series.map(({ windows, points, times }) =>
      scorer.scoreSeries(
        times,
        windows,
        findAnomalies(points, parameters).map(({ noticedAtMs }) => times.indexOf(noticedAtMs)),
      ),
    )
  const candidates = GRID.map(score)
  // Each series is scored with the parameters that do best on all the others.
  const heldOut = series.map((_, left) => {
    const sums = candidates.map((results) => results.reduce((sum, { points }, i) => sum + (i === left ? 0 : points), 0))
    return candidates[sums.indexOf(Math.max(...sums))]?.[left]
  })
  return { crossValidated: scorer.total(heldOut), asShipped: scorer.total(score()) }
}

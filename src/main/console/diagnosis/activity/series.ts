/** The charts of activity, on one grid of steps. */
import type { ActivitySeries, LagSeries } from '#contract/activity'
import type { Span } from '#contract/availability'
import { BUCKET_MS, sumOf, type MergedBucket } from '#core/activity'
import { WAITS, type Wait } from '#core/observation'
import { latencyOf, meanOf, writesPerSecondIn, type Period } from './period'

const STEPS_MAX = 360

export interface Grid extends Span {
  readonly stepMs: number
}

/** Both ends are multiples of the step, so that a chart that moves with the time keeps its points. */
export function gridOf({ fromMs, toMs }: Span, unitMs: number = BUCKET_MS, stepsMax: number = STEPS_MAX): Grid {
  const stepMs = unitMs * Math.max(1, Math.ceil((toMs - fromMs) / unitMs / stepsMax))
  return { fromMs: stepMs * Math.floor(fromMs / stepMs), toMs: stepMs * Math.ceil(toMs / stepMs), stepMs }
}

export const stepsOf = ({ fromMs, toMs, stepMs }: Grid): number[] =>
  Array.from({ length: (toMs - fromMs) / stepMs }, (_, at) => fromMs + at * stepMs)

const sessionsIn = ({ polls, clients }: MergedBucket, wait: Wait): number | undefined =>
  polls > 0 ? sumOf(clients, ({ active }) => active[wait] ?? 0) : undefined

export function seriesOf(grid: Grid, { buckets, commits }: Period, lag: readonly LagSeries[]): ActivitySeries {
  const stepOf = ({ fromMs }: MergedBucket): number => fromMs - (fromMs % grid.stepMs)
  const [bucketsAt, commitsAt] = [Map.groupBy(buckets, stepOf), Map.groupBy(commits, stepOf)]
  const steps = stepsOf(grid).map((atMs) => ({
    buckets: bucketsAt.get(atMs) ?? [],
    commits: commitsAt.get(atMs) ?? [],
  }))
  const active = WAITS.map((wait) => [
    wait,
    steps.map((step) => meanOf(step.buckets, (each) => sessionsIn(each, wait))),
  ])
  return {
    ...grid,
    writesPerSecond: steps.map((step) => writesPerSecondIn(step.buckets)),
    latencyMs: steps.map((step) => latencyOf(step)?.latencyMs ?? null),
    lag,
    active: buckets.some(({ polls }) => polls > 0) ? (Object.fromEntries(active) as ActivitySeries['active']) : null,
  }
}

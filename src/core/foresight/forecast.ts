/**
 * When a growing value reaches its limit. It simulates futures from whole blocks of the past (block bootstrap: Künsch,
 * 1989), which keeps a daily rhythm or the teeth of compaction, at rates drawn from `rate-model.ts`. For a value that
 * falls to a limit, negate both.
 */
import { seededRandom, UNIT_MS, type Random } from '../base'
import { blocksOf, type Block, type Blocks } from './blocks'
import { drawRates, fitRates, type RateModel } from './rate-model'
import { quantile, type Point } from './statistics'

export type Forecast =
  | { readonly kind: 'too-early' }
  | { readonly kind: 'reached' }
  /** Most futures stay below the limit until `untilMs`, which is as far as the history carries. */
  | { readonly kind: 'not-in-sight'; readonly untilMs: number }
  | {
      readonly kind: 'expected'
      /** The median. It and the range are never before `nowMs`. */
      readonly atMs: number
      /** The 10th and 90th percentile. `latestMs` is null if more than a tenth of the futures never reach the limit. */
      readonly earliestMs: number
      readonly latestMs: number | null
      /** When the rate probably changed; null if it probably did not. */
      readonly rateChangedAtMs: number | null
    }

/** Older samples are ignored. */
export const FORECAST_HISTORY_MS = 28 * UNIT_MS.d
const SAMPLES_MIN = 12
const FUTURES = 300
/** The horizon, in lengths of the history. */
const REACH = 20
/**
 * No history shows a change that is yet to come, so the range extends to each side by at least a share of the time
 * left. The share grows with the distance, from `near` to `far` at two lengths of the history.
 */
const SPREAD = { near: 0.1, far: 0.4 } as const
/** A series this many times further from its limit than it has ever moved needs no simulation. */
const FLAT_FACTOR = 500
/** A change in the last blocks is located with shorter ones. */
const RECENT_BLOCKS = 2

/** Returns the finite samples in time order. Where the clock was set back, the later ones count. */
function usable(points: readonly Point[], nowMs: number): Point[] {
  const kept: Point[] = []
  for (const point of points.toReversed()) {
    const isInOrder = point.atMs <= nowMs && point.atMs < (kept.at(-1)?.atMs ?? Infinity)
    if (isInOrder && point.atMs >= nowMs - FORECAST_HISTORY_MS && Number.isFinite(point.value)) kept.push(point)
  }
  return kept.reverse()
}

const durationOf = (blocks: readonly Block[]): number => blocks.reduce((sum, { durationMs }) => sum + durationMs, 0)

/** Returns the first block after the change of rate, if there probably was one. */
function likelyChange(models: readonly RateModel[]): number | null {
  const changed = models.filter(({ change }) => change > 0)
  if (changed.reduce((sum, { weight }) => sum + weight, 0) < 0.9) return null
  return changed.reduce((best, model) => (model.weight > best.weight ? model : best)).change
}

interface Goal {
  readonly limit: number
  /** Only crossings between these times count. */
  readonly afterMs: number
  readonly untilMs: number
}

/** Returns when one future reaches the limit; Infinity if it does not. */
function simulate({ blocks, end }: Blocks, models: readonly RateModel[], goal: Goal, random: Random): number {
  const { change, nextRate } = drawRates(models, random)
  let { atMs, value } = end
  while (atMs < goal.untilMs) {
    const block = blocks[random.integer(change, blocks.length)]
    if (block === undefined) break
    const rate = nextRate()
    const [room, rise] = [goal.limit - value, rate * block.durationMs]
    const crossing =
      Math.max(0, rise) + block.peak >= room &&
      block.shape.find((each) => each.value + rate * each.atMs >= room && atMs + each.atMs > goal.afterMs)
    if (crossing) return atMs + crossing.atMs
    atMs += block.durationMs
    value += rise
  }
  return Infinity
}

/** The same input gives the same forecast. `points` are in the order of their recording. */
export function forecast(points: readonly Point[], limit: number, nowMs: number): Forecast {
  const samples = usable(points, nowMs)
  const [first, last] = [samples[0], samples.at(-1)]
  if (first === undefined || last === undefined || !Number.isFinite(limit)) return { kind: 'too-early' }
  const spanMs = last.atMs - first.atMs
  const isStale = nowMs - last.atMs > spanMs / 4
  if (last.value >= limit && !isStale) return { kind: 'reached' }
  const past = isStale ? null : blocksOf(samples)
  const count = past?.blocks.reduce((sum, { shape }) => sum + shape.length, 1) ?? 0
  if (past === null || past.blocks.length < 2 || count < SAMPLES_MIN) return { kind: 'too-early' }

  const goal = { limit, afterMs: last.atMs, untilMs: last.atMs + REACH * durationOf(past.blocks) }
  const swing = samples.reduce((most, { value }) => Math.max(most, Math.abs(value - last.value)), 0)
  if (limit - last.value > FLAT_FACTOR * swing) return { kind: 'not-in-sight', untilMs: goal.untilMs }

  const models = fitRates(past.blocks.map(({ rate }) => rate))
  const change = likelyChange(models)
  const rateChangedAtMs = change === null ? null : past.end.atMs - durationOf(past.blocks.slice(change))
  if (past.unit === 'day' && change !== null && change >= past.blocks.length - RECENT_BLOCKS) {
    const recent = samples.filter(({ atMs }) => atMs > last.atMs - RECENT_BLOCKS * UNIT_MS.d)
    const closer = forecast(recent, limit, nowMs)
    if (closer.kind === 'expected') return { ...closer, rateChangedAtMs: closer.rateChangedAtMs ?? rateChangedAtMs }
  }

  const random = seededRandom(1)
  const crossings = Array.from({ length: FUTURES }, () => simulate(past, models, goal, random))
  const atMs = quantile(crossings, 0.5)
  if (atMs === Infinity) return { kind: 'not-in-sight', untilMs: goal.untilMs }
  const leftMs = atMs - last.atMs
  const share = SPREAD.near + (SPREAD.far - SPREAD.near) * Math.min(1, leftMs / spanMs / 2)
  // A crossing is seen only at the next sample.
  const spreadMs = Math.round(share * leftMs + spanMs / samples.length)
  const latestMs = Math.max(quantile(crossings, 0.9), atMs + spreadMs, nowMs + spreadMs)
  return {
    kind: 'expected',
    atMs: Math.max(nowMs, atMs),
    earliestMs: Math.max(nowMs, Math.min(quantile(crossings, 0.1), atMs - spreadMs)),
    latestMs: latestMs === Infinity ? null : latestMs,
    rateChangedAtMs,
  }
}

/** When a database reaches its quota. Pure. */
import type { ChartPoint } from '../charts/points'

const LIMITS = {
  pointsMin: 10,
  spanMsMin: 10 * 60_000,
  /** A fall to this share is a defragmentation: what came before says nothing. */
  shrunkShare: 0.95,
  /** The share of the variance that the line must explain. */
  fitMin: 0.9,
  /** How many times faster or slower the last quarter may grow. */
  paceRatioMax: 2,
  /** How many times further the line reaches ahead than back. */
  reachMax: 50,
} as const

/** Least squares. */
function lineThrough(points: readonly ChartPoint[]): { readonly slope: number; readonly fit: number } {
  const mean = (of: (point: ChartPoint) => number): number =>
    points.reduce((sum, point) => sum + of(point), 0) / points.length
  const [meanX, meanY] = [mean(({ x }) => x), mean(({ y }) => y)]
  const together = mean(({ x, y }) => (x - meanX) * (y - meanY))
  const slope = together / mean(({ x }) => (x - meanX) ** 2)
  return { slope, fit: (slope * together) / mean(({ y }) => (y - meanY) ** 2) }
}

/** Null if there is no clear trend. */
export function fullAtMs(sizes: readonly ChartPoint[], quota: number): number | null {
  const known = sizes.filter(({ y }) => !Number.isNaN(y))
  const points = known.slice(
    Math.max(
      0,
      known.findLastIndex(({ y }, index) => y < (known[index - 1]?.y ?? 0) * LIMITS.shrunkShare),
    ),
  )
  const [first, last] = [points[0], points.at(-1)]
  if (!first || !last || points.length < LIMITS.pointsMin || last.x - first.x < LIMITS.spanMsMin) return null
  const { slope, fit } = lineThrough(points)
  const pace = lineThrough(points.slice(-Math.ceil(points.length / 4))).slope / slope
  const leftMs = (quota - last.y) / slope
  const holds = slope > 0 && fit >= LIMITS.fitMin && pace <= LIMITS.paceRatioMax && pace >= 1 / LIMITS.paceRatioMax
  return holds && leftMs <= (last.x - first.x) * LIMITS.reachMax ? last.x + Math.max(0, leftMs) : null
}

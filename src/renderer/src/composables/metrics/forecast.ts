/** Limits for forecasting when a database reaches its quota. */
import type { ChartPoint } from '../charts/points'

const LIMITS = {
  pointsMin: 10,
  spanMsMin: 10 * 60_000,
  /** A drop below this fraction is a defragmentation; earlier points are ignored. */
  shrunkShare: 0.95,
  /** Minimum fraction of the variance that the line must explain (R²). */
  fitMin: 0.9,
  /** Maximum factor by which growth in the last quarter may be faster or slower than overall. */
  paceRatioMax: 2,
  /** Maximum ratio of the forecast horizon to the observed range. */
  reachMax: 50,
} as const

/** Fits a line by least squares. */
function linearRegression(points: readonly ChartPoint[]): { readonly slope: number; readonly fit: number } {
  const mean = (of: (point: ChartPoint) => number): number =>
    points.reduce((sum, point) => sum + of(point), 0) / points.length
  const [meanX, meanY] = [mean(({ x }) => x), mean(({ y }) => y)]
  const covariance = mean(({ x, y }) => (x - meanX) * (y - meanY))
  const slope = covariance / mean(({ x }) => (x - meanX) ** 2)
  return { slope, fit: (slope * covariance) / mean(({ y }) => (y - meanY) ** 2) }
}

/** Returns when the quota is reached; null if there is no clear trend. */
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
  const { slope, fit } = linearRegression(points)
  const recentSlopeRatio = linearRegression(points.slice(-Math.ceil(points.length / 4))).slope / slope
  const leftMs = (quota - last.y) / slope
  const isReliable =
    slope > 0 &&
    fit >= LIMITS.fitMin &&
    recentSlopeRatio <= LIMITS.paceRatioMax &&
    recentSlopeRatio >= 1 / LIMITS.paceRatioMax
  return isReliable && leftMs <= (last.x - first.x) * LIMITS.reachMax ? last.x + Math.max(0, leftMs) : null
}

/** Generated disks whose true time of filling up is known. */
import { seededRandom, UNIT_MS } from '../base'
import { normal, type Point } from './statistics'

export const DISK_KINDS = ['steady', 'changed-rate', 'wandering-rate', 'compaction'] as const

export interface Disk {
  readonly history: readonly Point[]
  readonly nowMs: number
  readonly limit: number
  readonly fullAtMs: number
}

const STEP_MS = 15 * UNIT_MS.min
const DAY = UNIT_MS.d / STEP_MS

/**
 * Has 3 to 21 days of history, noise, busy and quiet days, and half of the time a daily rhythm. The limit is what the
 * rate known today would reach in 2 to 14 days, so it says nothing about the drawn future.
 */
export function generateDisk(kind: (typeof DISK_KINDS)[number], seed: number): Disk {
  const random = seededRandom(seed)
  const between = (low: number, high: number): number => low + (high - low) * random.next()
  const now = Math.round(between(3, 21) * DAY)
  const [rhythm, phase] = [random.next() < 0.5 ? between(0.3, 1) : 0, between(0, 2 * Math.PI)]
  const [changeAt, factor] = [now * between(0.3, 0.9), random.next() < 0.5 ? between(2, 5) : between(0.2, 0.5)]
  const [cycle, freedShare] = [between(4, 24) * (DAY / 24), kind === 'compaction' ? between(0.5, 0.85) : 0]
  const history: Point[] = []
  let [value, rate, today, written, compactAt, peak, limit] = [10_000, 1, 1, 0, cycle, 0, Infinity]
  for (let step = 0; ; step++) {
    if (step % DAY === 0) today = Math.exp(0.1 * normal(random))
    if (kind === 'changed-rate' && step === Math.round(changeAt)) rate *= factor
    if (kind === 'wandering-rate') rate *= Math.exp((0.12 / Math.sqrt(DAY)) * normal(random))
    const growth = rate * today * (1 + rhythm * Math.sin((2 * Math.PI * step) / DAY + phase) + 0.5 * normal(random))
    value += growth
    written += growth
    if (step >= compactAt) {
      value -= freedShare * written
      written = 0
      compactAt += cycle * between(0.9, 1.1)
    }
    peak = Math.max(peak, value)
    if (step <= now) history.push({ atMs: step * STEP_MS, value })
    if (step === now) limit = peak + between(2, 14) * DAY * rate * (1 - freedShare)
    if (value >= limit || step > now + 365 * DAY)
      return { history, nowMs: now * STEP_MS, limit, fullAtMs: step * STEP_MS }
  }
}

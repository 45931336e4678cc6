/**
 * A model for the scenario on adaptive timeouts: a failure detector polls a member for one day, over a link whose
 * pauses grow longer. At the end of the day the member hangs.
 */
import { seededRandom, UNIT_MS } from '#core/base'
import { AdaptiveTimeout, normal } from '#core/foresight'

export interface NoisyDaySetup {
  /** The longest pause once the link is noisy. */
  readonly pauseMs: number
  readonly timeout: 'learnt' | 'fixed'
}

export interface NoisyDayRecord {
  /** `timeoutMs` is as of the end of the period. `suspicions` counts the responses that exceeded the timeout. */
  readonly periods: readonly { readonly slowestMs: number; readonly timeoutMs: number; readonly suspicions: number }[]
}

export const [PERIOD_MS, FIXED_TIMEOUT_MS] = [10 * UNIT_MS.min, 1_000]
const POLLS_PER_PERIOD = PERIOD_MS / UNIT_MS.s
/** Pauses grow from nothing at `fromMs` to their full length at `fullMs`. They delay `pauseShare` of the polls. */
const NOISE = { fromMs: 8 * UNIT_MS.h, fullMs: 12 * UNIT_MS.h, pauseShare: 0.05 } as const

export function runNoisyDay({ pauseMs, timeout }: NoisyDaySetup, seed: number): NoisyDayRecord {
  const [random, adaptive] = [seededRandom(seed), new AdaptiveTimeout()]
  const timeoutMs = (): number => (timeout === 'learnt' ? adaptive.timeoutMs : FIXED_TIMEOUT_MS)
  const periods = Array.from({ length: UNIT_MS.d / PERIOD_MS }, (_, period) => {
    const noise = Math.min(1, Math.max(0, (period * PERIOD_MS - NOISE.fromMs) / (NOISE.fullMs - NOISE.fromMs)))
    let [slowestMs, suspicions] = [0, 0]
    for (let poll = 0; poll < POLLS_PER_PERIOD; poll++) {
      const pausedMs = random.next() < NOISE.pauseShare ? noise * pauseMs * random.next() : 0
      // Log-normal with a median of 20 ms, plus the pause.
      const responseMs = 20 * Math.exp(0.4 * normal(random)) + pausedMs
      if (responseMs > timeoutMs()) suspicions += 1
      slowestMs = Math.max(slowestMs, Math.round(responseMs))
      adaptive.add(responseMs)
    }
    return { slowestMs, timeoutMs: timeoutMs(), suspicions }
  })
  return { periods }
}

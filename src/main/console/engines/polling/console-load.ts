/** Keeps the delays of an overloaded console from being blamed on a member. */
import { performance } from 'node:perf_hooks'
import { unknown } from '#core/observation'
import type { PollResult } from '../engine'

/** Above this event loop utilization, a response may have been waiting to be read for most of a poll. */
const SATURATED_SHARE = 0.8
/** An RTT up to this is reported however busy the console was. */
const HARMLESS_RTT_MS = 50

/**
 * Returns a function that tells whether the console has been saturated since now, and for long enough to explain a
 * delay.
 */
export function watchOwnLoad(): (delayMs: number) => boolean {
  const before = performance.eventLoopUtilization()
  return (delayMs) => {
    const { active, utilization } = performance.eventLoopUtilization(before)
    return utilization > SATURATED_SHARE && active > SATURATED_SHARE * delayMs
  }
}

/** Shorter bursts of work, such as the start, are no overload. */
const OVERLOAD_WINDOW_MS = 10_000
export const OVERLOAD_TIMEOUT_FACTOR = 5

/**
 * Returns a function that lengthens timeouts while the console is overloaded. A poll that times out is wasted and costs
 * a new connection, which would deepen the overload.
 */
export function createOverloadTimeouts(): (timeoutMs: number, isStarved?: boolean) => number {
  let [sinceMs, explains, factor] = [performance.now(), watchOwnLoad(), 1]
  return (timeoutMs, isStarved) => {
    if (performance.now() - sinceMs >= OVERLOAD_WINDOW_MS) {
      factor = explains(OVERLOAD_WINDOW_MS) ? OVERLOAD_TIMEOUT_FACTOR : 1
      sinceMs = performance.now()
      explains = watchOwnLoad()
    }
    return (isStarved ? OVERLOAD_TIMEOUT_FACTOR : factor) * timeoutMs
  }
}

/** This many event loop iterations, at least this far apart, give a poll time for a whole login. */
const ENOUGH_TURNS = { count: 30, everyMs: 100 } as const

/**
 * If the console was saturated during `poll`, a long RTT becomes unknown. A timeout then counts only after enough event
 * loop iterations, and a response whose request for the member list timed out is discarded. While it `isStarved`, no
 * request that failed is held against a member that responds.
 */
export async function discountingOwnLoad(
  timeoutMs: number,
  poll: () => Promise<PollResult>,
  isStarved = (): boolean => false,
): Promise<{ readonly outcome: PollResult; readonly isEvidence: boolean }> {
  const explains = watchOwnLoad()
  let turns = 0
  // A shorter timeout leaves no time for enough turns, and the timers of hundreds of hanging polls are costly.
  const countsTurns = timeoutMs >= ENOUGH_TURNS.count * ENOUGH_TURNS.everyMs
  const timer = countsTurns ? setInterval(() => (turns += 1), ENOUGH_TURNS.everyMs).unref() : undefined
  const outcome = await poll().finally(() => clearInterval(timer))
  if (!outcome.ok) {
    // The timeouts of a starved console are excused for a limited time, which discarding them would make endless.
    const isInDoubt = outcome.connectionError.reachability === 'timeout' && turns < ENOUGH_TURNS.count && !isStarved()
    return { outcome, isEvidence: !isInDoubt || !explains(timeoutMs) }
  }
  const { response } = outcome
  const requests = response.progress?.requests ?? []
  const hasFailedRequest = requests.some(({ error }) => error !== null)
  if (hasFailedRequest && response.members === null && explains(timeoutMs)) return { outcome, isEvidence: false }
  if (hasFailedRequest && isStarved()) {
    const progress = { ...response.progress, requests: requests.filter(({ error }) => error === null) }
    return { outcome: { ...outcome, response: { ...response, progress } }, isEvidence: response.members !== null }
  }
  const { rttMs } = response.report
  if (typeof rttMs !== 'number' || rttMs <= HARMLESS_RTT_MS || !explains(rttMs)) return { outcome, isEvidence: true }
  const report = { ...response.report, rttMs: unknown('not-measured') }
  return { outcome: { ...outcome, response: { ...response, report } }, isEvidence: true }
}

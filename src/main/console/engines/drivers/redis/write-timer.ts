/**
 * Estimates how long a primary's writes take. Redis times only their execution, which takes microseconds, and not their
 * wait for the server's only thread or for replicas. Pure.
 */
import { ACTIVITY_LIMITS, type TimedWrites } from '#core/observation'
import { WAIT } from './client-list'
import { totalOf, type StatsByCommand } from './command-stats'

/** A poll that is this late has the command statistics read for a while. */
const DELAY = { suspectMs: 50, watchedMs: 10_000 } as const
/** With each poll, so that a longer route becomes the usual one. */
const FLOOR_RISE_MS = 0.1
/** Quick commands take microseconds, however many there are. */
const SLOW_CALL_USEC = 100

export interface TimedPoll {
  readonly atMs: number
  /** Of INFO, which queues like any command. */
  readonly rttMs: number
  readonly hasWritten: boolean
  /** The clients that are blocked in WAIT; undefined if they were not listed. */
  readonly waiters: number | undefined
  readonly stats: StatsByCommand | undefined
}

function slowCommandMs(before: StatsByCommand, now: StatsByCommand): number {
  let totalUsec = 0
  for (const [name, { calls, usec }] of now) {
    const earlier = before.get(name) ?? { calls: 0, usec: 0 }
    if (usec - earlier.usec >= SLOW_CALL_USEC * (calls - earlier.calls)) totalUsec += usec - earlier.usec
  }
  return totalUsec / 1_000
}

export class WriteTimer {
  #floorMs = Infinity
  #delayedAtMs = -Infinity
  #last: TimedPoll | undefined
  /** The time in WAIT that no counted call has taken yet. */
  #waitedMs = 0

  /** Call it with each poll, before `time`. */
  needsStats(rttMs: number, atMs: number): boolean {
    this.#floorMs = Math.min(rttMs, this.#floorMs + FLOOR_RISE_MS)
    if (rttMs - this.#floorMs >= DELAY.suspectMs) this.#delayedAtMs = atMs
    return atMs - this.#delayedAtMs < DELAY.watchedMs
  }

  time(now: TimedPoll): TimedWrites | undefined {
    const last = this.#last
    this.#last = now
    const delayMs = now.rttMs - this.#floorMs
    // The network or the console may have caused a long delay, unless slow commands have run meanwhile.
    const isOfServer =
      delayMs < ACTIVITY_LIMITS.slowWriteMs ||
      (last?.stats && now.stats && slowCommandMs(last.stats, now.stats) >= delayMs / 2)
    const queuedMs = isOfServer ? delayMs : 0
    const waits = last && this.#waitsBetween(last, now)
    if (waits) return { ...waits, totalMs: waits.totalMs + waits.count * queuedMs }
    return now.hasWritten && isOfServer && !now.waiters ? { count: 1, totalMs: delayMs } : undefined
  }

  /** By Little's law: the waiters that a poll sees stand for the whole time since the last one. */
  #waitsBetween(last: TimedPoll, { atMs, waiters, stats }: TimedPoll): TimedWrites | undefined {
    if (waiters === undefined || stats === undefined || last.stats === undefined) {
      this.#waitedMs = 0
      return undefined
    }
    this.#waitedMs += waiters * (atMs - last.atMs)
    const count = totalOf(stats, 'calls', WAIT) - totalOf(last.stats, 'calls', WAIT)
    if (count <= 0) return undefined
    const totalMs = this.#waitedMs
    this.#waitedMs = 0
    return { count, totalMs, standbyMs: totalMs }
  }
}

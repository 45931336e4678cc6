/** Notices when the wall clock is set, by comparing it with the monotonic clock, and tells that from system sleep. */
import { uptime } from 'node:os'
import { createTopic } from '#wire/topic'

export const CLOCK_LIMITS = {
  /** Smaller steps are ordinary corrections. */
  jumpMsMin: 2_000,
  /** A clock that was set ahead is trusted after this much running time. */
  settleMs: 6 * 3_600_000,
} as const

export interface ClockJump {
  /** Negative if the clock was set back. */
  readonly byMs: number
  /** By the clock as it is now. */
  readonly atMs: number
}

export interface ClockSources {
  /** May stand still while the system sleeps. */
  readonly monotonicMs: () => number
  /** Includes sleep, but is coarse and slow to read. */
  readonly uptimeMs: () => number
}

const SYSTEM: ClockSources = { monotonicMs: () => performance.now(), uptimeMs: () => uptime() * 1_000 }

/** Returns the time to compare a deadline with. Without one, it is the wall clock. */
export type ExpiryClock = (deadlineMs?: number) => number

export type Clock = ReturnType<typeof createClock>

export function createClock(wallMs: () => number, { monotonicMs, uptimeMs }: ClockSources = SYSTEM) {
  const jumps = createTopic<ClockJump>()
  const anchorers: (() => void)[] = []
  let wallLeadMs = wallMs() - monotonicMs()
  let uptimeLeadMs = uptimeMs() - monotonicMs()
  /** The sum of all jumps. */
  let offsetMs = 0
  /** The lowest recent offset, and the monotonic time until which it counts. */
  let doubt = { offsetMs: 0, untilMs: -Infinity }

  const settledOffsetMs = (): number => (monotonicMs() < doubt.untilMs ? Math.min(doubt.offsetMs, offsetMs) : offsetMs)

  /** Every reading looks for a jump first, so that none uses a time that was not checked. */
  function read(): number {
    const [beforeMs, atMs, runningMs] = [monotonicMs(), wallMs(), monotonicMs()]
    // The process was stopped between the readings.
    if (runningMs - beforeMs > CLOCK_LIMITS.jumpMsMin / 2) return read()
    const stepMs = atMs - runningMs - wallLeadMs
    wallLeadMs += stepMs
    if (Math.abs(stepMs) < CLOCK_LIMITS.jumpMsMin) return atMs
    const sleptMs = uptimeMs() - runningMs - uptimeLeadMs
    uptimeLeadMs += sleptMs
    const byMs = Math.round(stepMs - (sleptMs < CLOCK_LIMITS.jumpMsMin / 2 ? 0 : sleptMs))
    if (Math.abs(byMs) < CLOCK_LIMITS.jumpMsMin) return atMs
    doubt = { offsetMs: settledOffsetMs(), untilMs: runningMs + CLOCK_LIMITS.settleMs }
    for (const anchor of anchorers) anchor()
    offsetMs += byMs
    queueMicrotask(() => jumps.publish({ byMs, atMs }))
    return atMs
  }

  return {
    /** For durations: the time as if the clock had not been set since the start. It includes sleep. */
    steadyMs: (): number => read() - offsetMs,
    /** For deletion by age: the wall clock, without the jumps ahead that have not settled. */
    settledMs: (): number => read() - offsetMs + settledOffsetMs(),
    /** The sum of all jumps so far. */
    offsetMs: (): number => {
      read()
      return offsetMs
    },
    /**
     * For what expires. A deadline follows a later jump ahead while that lasts, but no jump back prolongs or revives
     * it. `deadlines` lists those that exist.
     */
    expiry: (deadlines: () => readonly number[]): ExpiryClock => {
      /** The offset under which each was set, if there was a jump since. */
      let anchors = new Map<number | undefined, number>()
      anchorers.push(() => (anchors = new Map(deadlines().map((each) => [each, anchors.get(each) ?? offsetMs]))))
      return (deadlineMs) => read() + Math.max(0, (anchors.get(deadlineMs) ?? offsetMs) - offsetMs)
    },
    /** Sleep is no jump. Returns the unsubscribe function. */
    onJump: (listener: (jump: ClockJump) => void): (() => void) => jumps.subscribe(listener),
  }
}

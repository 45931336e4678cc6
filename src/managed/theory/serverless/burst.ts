/**
 * A model for the serverless scenario: a burst of events invokes one function, scheduled by the console's real backlog.
 * One crash interrupts the running instances.
 */
import { Backlog, backoffMs, type BacklogItem } from '#core/backlog'
import { seededRandom } from '#core/base'

export interface BurstSetup {
  /** The maximum number of concurrent instances. */
  readonly limit: number
  /** What becomes of an event whose run is interrupted. */
  readonly interrupted: 'retried' | 'dropped'
}

/** One invocation of the function. It is incomplete if the crash interrupted it. */
export interface BurstRun {
  /** The event's number, from 1. */
  readonly event: number
  readonly fromMs: number
  readonly toMs: number
  readonly isComplete: boolean
}

export interface BurstRecord {
  readonly limit: number
  readonly runs: readonly BurstRun[]
  /** One for each step. */
  readonly samples: readonly { readonly instances: number; readonly waiting: number }[]
  /** Metered from the instance count at each step, independently of `runs`. */
  readonly billedMs: number
}

export const [EVENTS, STEP_MS, CRASH_AT_MS] = [1_000, 50, 6_000]
const ARRIVAL = { fromMs: 2_000, perStep: 20 }
const RUN_STEPS = { least: 2, most: 8 }
/** How long the recording continues after the last work. */
const IDLE_MS = 3_000

type Item = BacklogItem & { readonly event: number }

export function runBurst({ limit, interrupted }: BurstSetup, seed: number): BurstRecord {
  const [random, backlog] = [seededRandom(seed), new Backlog<Item>()]
  const [runs, samples]: [BurstRun[], BurstRecord['samples'][number][]] = [[], []]
  const running = new Map<Item, { readonly fromMs: number; readonly dueMs: number }>()
  let [arrived, billedMs, busyUntilMs] = [0, 0, ARRIVAL.fromMs]
  for (let nowMs = 0; nowMs < busyUntilMs + IDLE_MS; nowMs += STEP_MS) {
    for (const [item, { fromMs, dueMs }] of running) {
      const isComplete = dueMs <= nowMs
      if (!isComplete && nowMs !== CRASH_AT_MS) continue
      runs.push({ event: item.event, fromMs, toMs: nowMs, isComplete })
      running.delete(item)
      backlog.release(item)
      if (!isComplete && interrupted === 'retried') backlog.add({ ...item, dueMs: nowMs + backoffMs(1) })
    }
    for (let i = 0; i < ARRIVAL.perStep && nowMs >= ARRIVAL.fromMs && arrived < EVENTS; i += 1) {
      arrived += 1
      // The backlog is a work queue that limits concurrency for each owner, and runs each lane serially. Here there is
      // one owner, and each event has its own lane.
      backlog.add({ owner: '', lane: String(arrived), dueMs: 0, event: arrived })
    }
    for (let item; (item = backlog.take(nowMs, { overall: limit, of: () => limit }));)
      running.set(item, { fromMs: nowMs, dueMs: nowMs + STEP_MS * random.integer(RUN_STEPS.least, RUN_STEPS.most) })
    const waiting = backlog.waiting('')
    samples.push({ instances: running.size, waiting })
    billedMs += running.size * STEP_MS
    if (running.size + waiting > 0) busyUntilMs = nowMs
  }
  return { limit, runs, samples, billedMs }
}

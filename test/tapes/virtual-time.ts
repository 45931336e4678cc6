/** Replaces the timers, clocks and load readings of this process for good. Work takes no time, and waits cost none. */
import files from 'node:fs/promises'
import { syncBuiltinESMExports } from 'node:module'
import timerPromises from 'node:timers/promises'
import v8 from 'node:v8'

/** Between two runs, so that whatever a module remembers of the last one has expired. */
const GAP_MS = 86_400_000
const REAL_WORK = /Req|Immediate/

/** The next one is last. Timers with the same time fire in the order of their creation. */
let queue: Timer[] = []
let monotonicMs = 0
let wallLeadMs = 0
let pendingFileCalls = 0

class Timer {
  dueMs = 0
  readonly #work: () => void
  readonly #delayMs: number
  readonly #repeats: boolean

  constructor(work: () => void, delayMs: number, repeats: boolean) {
    this.#work = work
    this.#delayMs = delayMs >= 1 ? Math.ceil(delayMs) : 1
    this.#repeats = repeats
    this.#schedule()
  }

  fire(): void {
    if (this.#repeats) this.#schedule()
    this.#work()
  }

  refresh(): this {
    clear(this)
    this.#schedule()
    return this
  }

  ref(): this {
    return this
  }

  unref(): this {
    return this
  }

  #schedule(): void {
    this.dueMs = monotonicMs + this.#delayMs
    queue.splice(queue.findLastIndex(({ dueMs }) => dueMs > this.dueMs) + 1, 0, this)
  }
}

function clear(timer: Timer): void {
  const at = queue.lastIndexOf(timer)
  if (at >= 0) queue.splice(at, 1)
}

const scheduler =
  (repeats: boolean) =>
  (work: (...values: unknown[]) => void, delayMs = 0, ...values: unknown[]): Timer =>
    new Timer(() => work(...values), delayMs, repeats)

/** Node does not list every file operation among its active resources: it omits `readFile`, for one. */
function countFileCalls(): void {
  const counted =
    (call: (...values: unknown[]) => unknown) =>
    (...values: unknown[]): unknown => {
      const result = call(...values)
      if (!(result instanceof Promise)) return result
      pendingFileCalls += 1
      return result.finally(() => (pendingFileCalls -= 1))
    }
  for (const [name, call] of Object.entries(files))
    if (typeof call === 'function') Object.assign(files, { [name]: counted(call as never) })
}

export function installVirtualTime(): void {
  Date.now = () => wallLeadMs + monotonicMs
  globalThis.Date = new Proxy(Date, {
    construct: (real, values) => Reflect.construct(real, values.length > 0 ? values : [real.now()]),
  })
  Object.assign(globalThis, { clearTimeout: clear, clearInterval: clear, setTimeout: scheduler(false) })
  performance.now = () => monotonicMs
  performance.eventLoopUtilization = () => ({ active: 0, idle: monotonicMs, utilization: 0 })
  AbortSignal.timeout = (delayMs) => {
    const controller = new AbortController()
    setTimeout(() => controller.abort(new DOMException('The operation timed out.', 'TimeoutError')), delayMs)
    return controller.signal
  }
  timerPromises.setTimeout = (delayMs, value, { signal } = {}) =>
    new Promise((resolve, reject) => {
      signal?.throwIfAborted()
      signal?.addEventListener('abort', () => reject(signal.reason))
      setTimeout(resolve, delayMs, value)
    })
  // The console limits its heap, and each full collection discards the code that earlier replays have optimized.
  v8.setFlagsFromString = () => undefined
  countFileCalls()
  syncBuiltinESMExports()
}

/** Time stands still while files are read or written, so the speed of the machine changes nothing. */
async function settle(): Promise<void> {
  do await timerPromises.setImmediate()
  while (pendingFileCalls > 0 || process.getActiveResourcesInfo().some((kind) => REAL_WORK.test(kind)))
}

/** Sets the clock to `startMs`, and fires timers until `work` has ended. Throws if it outlasts `limitMs`. */
export async function onVirtualTime<Value>(startMs: number, limitMs: number, work: () => Promise<Value>) {
  queue = []
  monotonicMs += 2 * GAP_MS - (monotonicMs % GAP_MS)
  wallLeadMs = startMs - monotonicMs
  // The console keeps one shared timer for each `setInterval`.
  Object.assign(globalThis, { setInterval: scheduler(true) })
  let hasEnded = false
  const result = work().finally(() => (hasEnded = true))
  result.catch(() => undefined)
  for (await settle(); !hasEnded; await settle()) {
    const timer = queue.pop()
    if (timer === undefined) continue
    monotonicMs = timer.dueMs
    if (Date.now() > limitMs) throw new Error('The replay did not end with its tape.')
    timer.fire()
  }
  return result
}

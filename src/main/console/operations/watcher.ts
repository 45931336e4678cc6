/** Repeats the recovery of each run that has one, for as long as the console runs. */
import { isRunning, type Run } from '#contract/plans'
import { backoff } from '#core/base'
import { sleep } from '../platform/time/wait'

const INTERVAL_MS = { min: 500, max: 600_000 }
/** Tries that send something grow the journal, so the interval doubles with each of them beyond this many. */
const EAGER_TRIES = 8

export interface WatcherPorts {
  readonly runOf: (id: string) => Run | null
  /** Resolves to true if the try has journaled anything. Never rejects. */
  readonly recover: (id: string, signal: AbortSignal) => Promise<boolean>
}

export class Watcher {
  readonly #ports: WatcherPorts
  readonly #watched = new Set<string>()
  readonly #tries = new Map<string, { readonly controller: AbortController; readonly ended: Promise<boolean> }>()
  readonly #closed = new AbortController()

  constructor(ports: WatcherPorts) {
    this.#ports = ports
  }

  consider({ plan: { id }, recovery }: Run): void {
    if (recovery !== undefined && !this.#watched.has(id)) void this.#watch(id)
  }

  /** Ends the try in progress, because the user takes over. */
  async interrupt(id: string): Promise<void> {
    const current = this.#tries.get(id)
    current?.controller.abort()
    await current?.ended
  }

  close(): void {
    this.#closed.abort()
  }

  async #watch(id: string): Promise<void> {
    const { signal } = this.#closed
    this.#watched.add(id)
    for (let costlyTries = 0; ;) {
      await sleep(backoff(INTERVAL_MS.min, Math.max(0, costlyTries - EAGER_TRIES), INTERVAL_MS.max), signal)
      const run = this.#ports.runOf(id)
      if (signal.aborted || run?.recovery === undefined) break
      if (isRunning(run)) continue
      const controller = new AbortController()
      const ended = this.#ports.recover(id, controller.signal)
      this.#tries.set(id, { controller, ended })
      costlyTries = Math.max(0, costlyTries + ((await ended) ? 1 : -1))
      this.#tries.delete(id)
    }
    this.#watched.delete(id)
  }
}

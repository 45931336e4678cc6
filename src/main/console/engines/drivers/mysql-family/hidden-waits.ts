/** Infers waiting writes from status counters, for a user who may not see the threads of others. Pure. */
import type { WaitingWrites } from '#core/observation'

/** All but `running` count since the server started. */
export interface Work {
  /** The statements of clients that run now, and wait for no row lock. */
  readonly running: number
  /** A write statement counts when it begins. */
  readonly begun: number
  /** A transaction is prepared twice before its commit: by InnoDB, and by the log. */
  readonly prepares: number
  readonly commits: number
  readonly rowsChanged: number
  readonly rowsRead: number
}

/** Fewer statements of unknown kind that touch no row are ordinary: a sleep, or an advisory lock. */
const SUSPECTS_MIN = 3

export class HiddenWaits {
  #before: Work | null = null
  /** Of the running statements: those that are no writes, those that are, and those that have reached their commit. */
  #others = 0
  #writes = 0
  #committing = 0
  /** Those that were seen to stand still, with no change since. What others read says nothing of them. */
  #still = 0

  /** Call it once per poll. */
  infer(now: Work): WaitingWrites[] {
    const [before, { running }] = [this.#before ?? now, now]
    this.#before = now
    const rise = (counter: keyof Work): number => Math.max(0, now[counter] - before[counter])
    const arrived = (count: number): number => Math.max(0, Math.min(rise('running'), Math.floor(count)))
    const isChanging = rise('rowsChanged') > 0
    if (rise('commits') > 0 || (isChanging && rise('begun') === 0))
      this.#writes = this.#committing = arrived(rise('prepares') / 2 - rise('commits'))
    else {
      this.#writes = Math.min(running, this.#writes + arrived(rise('begun')))
      this.#committing = Math.min(running, this.#committing + arrived(rise('prepares')))
    }
    this.#others = Math.min(running, this.#others + arrived(rise('running') - rise('begun')))
    this.#still = rise('commits') > 0 || isChanging ? 0 : Math.min(this.#still, running)
    if (rise('commits') > 0) return []

    const reason = { detail: `Threads_running ${running}; GRANT PROCESS shows their states` }
    if (this.#committing > 1) return [{ on: 'commit', count: this.#committing, reason }]
    const suspects = rise('rowsRead') === 0 ? running - this.#others : 0
    if (before !== now && !isChanging) this.#still = Math.max(this.#still, suspects)
    const isStill = (rise('rowsRead') === 0 && this.#writes > 0) || Math.max(suspects, this.#still) >= SUSPECTS_MIN
    return this.#committing > 0 || (!isChanging && (this.#writes > 1 || isStill))
      ? [{ on: 'commit', isUncertain: true, reason }]
      : []
  }
}

/**
 * A page that may be large or slow. It is read in the background, so that no round of questions depends on it, and the
 * more rarely the longer it takes.
 */

/** A member spends at most a tenth of its time on the page. */
const REST_FOR_EACH_MS = 9
const REST_MS_MAX = 60_000
/** A reading hangs if it takes this long, and this many times as long as the last one. */
const HANGS_AFTER = { ms: 10_000, times: 3 } as const

/** A page is read again after `rounds` rounds or `msMax` milliseconds, whichever comes first. */
const PACES = {
  figures: { rounds: 4, msMax: 20_000 },
  /** For settings and lists of members, whose changes show in other answers too. */
  rarely: { rounds: 12, msMax: 60_000 },
} as const

/**
 * Paces a page that is costly or rarely changes. The returned function is called once in each round. It is true in the
 * first and then at the pace. It is also true if one of `signs` differs from the round before: the page may have
 * changed with it.
 */
export function everyFewRounds(pace: keyof typeof PACES = 'figures'): (...signs: readonly unknown[]) => boolean {
  const { rounds, msMax } = PACES[pace]
  let last = { rounds: Infinity, atMs: 0, signs: [] as readonly unknown[] }
  return (...signs) => {
    last.rounds += 1
    if (
      last.rounds < rounds &&
      performance.now() - last.atMs < msMax &&
      signs.every((sign, i) => sign === last.signs[i])
    )
      return false
    last = { rounds: 0, atMs: performance.now(), signs }
    return true
  }
}

export interface Taken<Value> {
  readonly value: Value
  /** When the reading began, by `performance.now()`. */
  readonly askedAtMs: number
}

export class Paced<Value> {
  /** The last reading that succeeded; null if none has. */
  latest: Taken<Value> | null = null
  /** Why the last reading failed; null if it did not. */
  failure: Error | null = null
  /** Settles when the reading that is under way ends; null if there is none. Never rejects. */
  reading: Promise<void> | null = null
  readonly #read: () => Promise<Value>
  readonly #restMsMin: () => number
  #dueAtMs = 0
  #askedAtMs = 0
  #tookMs = Infinity
  #isHurried = false

  /** `restMsMin` spares the console, if a member sends a large page quickly. */
  constructor(read: () => Promise<Value>, restMsMin = () => 0) {
    this.#read = read
    this.#restMsMin = restMsMin
  }

  /** No reading has ended yet. */
  get isNew(): boolean {
    return this.latest === null && this.failure === null
  }

  /** The reading that is under way is overdue, so the last one may no longer be true. */
  get hangs(): boolean {
    return (
      this.reading !== null &&
      performance.now() - this.#askedAtMs > Math.max(HANGS_AFTER.ms, HANGS_AFTER.times * this.#tookMs)
    )
  }

  /** The last reading, unless it began longer ago than this. */
  within(ageMsMax: number): Taken<Value> | null {
    return this.latest !== null && performance.now() - this.latest.askedAtMs <= ageMsMax ? this.latest : null
  }

  /** Makes the next reading due at once. */
  hurry(): void {
    this.#isHurried = true
  }

  /** Begins a reading if one is due, and settles when that one ends. Never rejects. */
  async refresh(): Promise<void> {
    const askedAtMs = performance.now()
    if (this.reading !== null || (askedAtMs < this.#dueAtMs && !this.#isHurried)) return
    this.#isHurried = false
    this.#askedAtMs = askedAtMs
    this.reading = this.#read()
      .then(
        (value) => {
          ;[this.latest, this.failure] = [{ value, askedAtMs }, null]
        },
        (error: unknown) => {
          this.failure = error instanceof Error ? error : new Error(String(error))
        },
      )
      .finally(() => {
        const tookMs = performance.now() - askedAtMs
        // One slow reading tells of a stall. Two tell of a large page.
        const restMs = this.#tookMs === Infinity ? 0 : REST_FOR_EACH_MS * Math.min(tookMs, this.#tookMs)
        this.#dueAtMs = performance.now() + Math.min(REST_MS_MAX, Math.max(restMs, this.#restMsMin()))
        this.#tookMs = tookMs
        this.reading = null
      })
    await this.reading
  }
}

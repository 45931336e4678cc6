/**
 * Flow control for a slot move: adapts the page size to latency, and detects whether the copy is catching up with
 * concurrent writes.
 *
 * A move copies entries from a source group to a target in batches (pages). Entries written meanwhile are dirty, and
 * are copied again. Once few are left, the source freezes: it stops serving the slots. A step is one command in the
 * target's log. The source numbers its changes; a page's `readAt` is the latest number when it was read.
 */
import { SLOTS } from '#core/observation/slots'
import { changeAt } from './source'
import { PAGE_BYTES_MAX, type Page } from './steps'

export const PACE_LIMITS = {
  pageBytesMin: 16 * 1024,
  pageBytesMax: PAGE_BYTES_MAX,
  /**
   * Pages shrink if one takes this much longer than a step without data, because writes wait behind it. They grow below
   * half of it.
   */
  pageDelayMs: 80,
  /**
   * The source freezes after a round of changes that fits one page, or that is at most this large and no longer
   * shrinks.
   */
  fewBytes: 128 * 1024,
  /**
   * The move is rolled back after this many rounds that do not shrink by a tenth. A round far above `fewBytes` counts
   * twice.
   */
  stalledRoundsMax: 6,
  /** It is also rolled back if writes outpace the copy in this many consecutive checks. */
  losingChecksMax: 6,
}
type PaceLimits = Readonly<typeof PACE_LIMITS>

export const bytesOf = ({ entries }: Page): number =>
  entries.reduce((sum, { name, value }) => sum + name.length + (value?.length ?? 0), 0)

export class PageSize {
  bytes: number
  /** How long a step without data takes at the target. */
  stepMs = Infinity
  readonly #limits: PaceLimits
  #urgentBytes: number

  constructor(limits: PaceLimits) {
    this.#limits = limits
    this.bytes = Math.min(2 * limits.pageBytesMin, limits.pageBytesMax)
    this.#urgentBytes = limits.pageBytesMax
  }

  /** The size of a page while writes wait for the copy, or outrun it. */
  get urgentBytes(): number {
    return Math.max(this.bytes, this.#urgentBytes)
  }

  /** Returns true if a small page was slow. Then all commits may be slow, and `stepMs` must be measured again. */
  isSuspect(tookMs: number): boolean {
    return this.bytes <= 4 * this.#limits.pageBytesMin && tookMs > this.stepMs + this.#limits.pageDelayMs
  }

  /** Adapts the size to how long the target took to commit a page. */
  loaded(tookMs: number): void {
    const { pageDelayMs, pageBytesMax } = this.#limits
    this.stepMs = Math.min(this.stepMs, tookMs)
    if (tookMs > this.stepMs + pageDelayMs) this.bytes = this.#halfOf(this.bytes)
    else if (tookMs < this.stepMs + pageDelayMs / 2) this.bytes = Math.min(2 * this.bytes, pageBytesMax)
  }

  /** Halves the page sizes after a timeout: a slow link may never carry the current size in time. */
  timedOut(): void {
    this.bytes = this.#halfOf(this.bytes)
    this.#urgentBytes = this.#halfOf(this.#urgentBytes)
  }

  #halfOf(bytes: number): number {
    return Math.max(Math.ceil(bytes / 2), this.#limits.pageBytesMin)
  }
}

/**
 * Tracks one attempt to catch up with the source. The first round copies the slots. Each later round copies the entries
 * that were dirty when it began.
 */
export class CatchUp {
  readonly #limits: PaceLimits
  /** The change number at which this round ends (-1 in the first), and the bytes that it has copied. */
  #round = { until: -1, bytes: 0 }
  #previousRoundBytes = Infinity
  /** Stalled rounds count from zero again after a round of half this size. */
  #referenceRoundBytes = Infinity
  #stalledRounds = 0
  /** The source's dirty bytes when the copy last kept up, and the bytes copied since. */
  #baseline: { readonly dirtyBytes: number; copiedBytes: number } | null = null
  /** Changes at the source minus entries copied, since the last check. */
  #surplus = 0
  #readAt: number | null = null
  #losingChecks = 0

  constructor(limits: PaceLimits) {
    this.#limits = limits
  }

  get isFallingBehind(): boolean {
    return this.#stalledRounds > 0 || this.#losingChecks > 0
  }

  get hasFailed(): boolean {
    return this.#stalledRounds >= this.#limits.stalledRoundsMax || this.#losingChecks >= this.#limits.losingChecksMax
  }

  setBaseline(dirtyBytes: number): void {
    this.#baseline ??= { dirtyBytes, copiedBytes: 0 }
  }

  /**
   * Detects falling behind within a round, which can take minutes for large slots. Writes are ahead if the dirty set
   * grew by more than was copied. It stops growing once every entry is dirty, so from then on the number of changes
   * shows whether writes continue.
   */
  check(dirtyBytes: number): void {
    const isLosing =
      this.#baseline !== null &&
      dirtyBytes - this.#baseline.dirtyBytes > this.#baseline.copiedBytes &&
      this.#surplus > 0
    this.#losingChecks = isLosing ? this.#losingChecks + 1 : 0
    this.#surplus = 0
    if (!isLosing) this.#baseline = { dirtyBytes, copiedBytes: 0 }
  }

  /** Accounts for a copied page. Returns true if few enough changes are left to freeze the source. */
  copied(page: Page, pageBytes: number): boolean {
    const { fewBytes } = this.#limits
    const { until } = this.#round
    const bytes = (this.#round.bytes += bytesOf(page))
    if (this.#baseline) this.#baseline.copiedBytes += bytesOf(page)
    this.#surplus += page.readAt - (this.#readAt ?? page.readAt) - page.entries.length
    this.#readAt = page.readAt
    // The round continues while the cursor is in the slots, or in the dirty set before the round's end.
    if (page.to.slot < SLOTS || (!page.isLast && changeAt(page.to) < until)) return false
    const hasShrunk = bytes < 0.9 * this.#previousRoundBytes
    if (page.isLast && bytes <= fewBytes && (bytes <= pageBytes || !hasShrunk)) return true
    this.#round = { until: page.readAt, bytes: 0 }
    if (until < 0) return false
    this.#previousRoundBytes = bytes
    if (2 * bytes < this.#referenceRoundBytes) [this.#referenceRoundBytes, this.#stalledRounds] = [bytes, 0]
    else if (!hasShrunk) this.#stalledRounds += bytes > 4 * fewBytes ? 2 : 1
    return false
  }
}

/** What the watches of this folder share. */
import { localize, mapText, truncate } from '../base'
import type { ProgressFinding, FindingKind, ProgressReason } from '../observation'

export const PATIENCE_MS = {
  writes: 15_000,
  /** After this long behind a lock, without a commit, writes are no longer said to go on. */
  doubt: 5_000,
  /** For writes that fail at a follower. The leader's finding, which says more, comes first. */
  forwarded: 25_000,
  /** Longer than the 30 s for which a PostgreSQL standby lets a query hold up replay by default. */
  member: 35_000,
  request: 15_000,
  /** With the poll's own timeout, this stays below 30 s. */
  unobserved: 22_000,
  /** For a failure that applications meet too. */
  client: 3_000,
  /** A burst may fill a limit, or be turned away by it, and clients try again. */
  limit: 15_000,
  contents: 10_000,
  /** The engine's own failure detector has waited before. */
  stranded: 8_000,
  /** The shortest watch that confirms what the first sample showed. */
  confirmation: 1_000,
  /** The longest that a first look waits for work to move. */
  firstLook: 3_000,
  /** How long a finding stands while its facts cannot be read. */
  unread: 30_000,
} as const

/** The time of a cached sample varies by less than this from poll to poll. */
export const SAME_SAMPLE_MS = 250

export interface Sample {
  readonly atMs: number
  /**
   * How much later than usual it was taken, because its cluster was quiet. A sign that takes two samples to show is
   * dated back by this, so that a fault waits for one rest and not for two.
   */
  readonly restMs: number
  /** Asks a first look for another sample. */
  readonly askAgain: () => void
  /** Reports what becomes a finding if it lasts, and does not show in the observation until then. */
  readonly suspect: () => void
}

const TEXT_CHARACTERS_MAX = 300

/** Makes one short line of a peer's text. */
export function shortened(text: string): string {
  const line = truncate(text, 2 * TEXT_CHARACTERS_MAX)
    .replaceAll(/[\s\p{Cc}]+/gu, ' ')
    .trim()
  return line.length > TEXT_CHARACTERS_MAX ? `${line.slice(0, TEXT_CHARACTERS_MAX).replace(/ \S*$/, '')}…` : line
}

export const findingOf = (
  kind: FindingKind,
  sinceMs: number,
  { rule, isClusterWide, subject, detail, blocker }: ProgressReason = {},
  count?: number,
): ProgressFinding => ({
  kind,
  sinceMs: Math.round(sinceMs),
  ...(rule && { rule }),
  ...(rule && isClusterWide && { isClusterWide }),
  ...(subject && { subject: shortened(subject) }),
  ...(detail && localize({ detail: mapText(detail, shortened) })),
  ...(blocker && {
    blocker: { ...blocker, ...(blocker.application && { application: shortened(blocker.application) }) },
  }),
  ...(count !== undefined && { count }),
})

/** Returns the entry of `key`, which is created at its first use. */
export function entryOf<Value>(map: Map<string, Value>, key: string, create: () => Value): Value {
  const value = map.get(key) ?? create()
  map.set(key, value)
  return value
}

/** Longer than the timeout after which most clients try again. */
const RISE_GAP_MS = 15_000

/** Follows a counter of failures. */
export class Rise {
  #total = Infinity
  /** Null unless it keeps rising. */
  span: { readonly sinceMs: number; readonly lastMs: number } | null = null

  record(total: number | undefined, atMs: number): void {
    if (total !== undefined && total > this.#total) this.span = { sinceMs: this.span?.sinceMs ?? atMs, lastMs: atMs }
    else if (atMs - (this.span?.lastMs ?? atMs) > RISE_GAP_MS) this.span = null
    this.#total = total ?? this.#total
  }
}

/** Detects members that have pending work and make no progress, as when a disk hangs. */

export const STALLED_AFTER_MS = 3_000

export interface StalledMembers {
  readonly ids: ReadonlySet<string>
  /** When a one-off check should poll again, if a member may turn out to be stalled. */
  readonly recheckInMs: number | null
}

export class StallDetector {
  #waiting: ReadonlyMap<string, { readonly index: bigint; readonly sinceMs: number }> | null = null

  /** `behind` holds the position of each member that has pending work. */
  update(behind: ReadonlyMap<string, bigint>, nowMs: number): StalledMembers {
    const isFirst = this.#waiting === null
    this.#waiting = new Map(
      [...behind].map(([id, index]) => {
        const before = this.#waiting?.get(id)
        return [id, before?.index === index ? before : { index, sinceMs: nowMs }]
      }),
    )
    const waits = [...this.#waiting].map(([id, { sinceMs }]) => ({ id, forMs: nowMs - sinceMs }))
    // Most waits end within milliseconds, so the first checks come soon.
    const rechecks = waits.flatMap(({ forMs }) =>
      (isFirst || forMs > 0) && forMs < STALLED_AFTER_MS
        ? [10 + Math.min(100 + 3 * forMs, STALLED_AFTER_MS - forMs)]
        : [],
    )
    return {
      ids: new Set(waits.flatMap(({ id, forMs }) => (forMs >= STALLED_AFTER_MS ? [id] : []))),
      recheckInMs: rechecks.length === 0 ? null : Math.min(...rechecks),
    }
  }

  reset(): void {
    this.#waiting = null
  }
}

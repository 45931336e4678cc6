/** How far an overloaded console is behind with one cluster. It counts rounds, so that a sleep adds nothing. */

/** An observation goes stale after six intervals, so it has room for this many skipped rounds. */
const HARMLESS_SKIPS = 2

export class Backlog {
  /** Since the last poll began, and between the two before. */
  #skips = { current: 0, previous: 0 }

  onSkip(): void {
    this.#skips.current += 1
  }

  onPoll(): void {
    this.#skips = { current: 0, previous: this.#skips.current }
  }

  /** By how much the age limit of observations grows, so that a member is not blamed for not being asked. */
  get slowdown(): number {
    return 1 + Math.floor(Math.max(this.#skips.current, this.#skips.previous) / (HARMLESS_SKIPS + 1))
  }
}

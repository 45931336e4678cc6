/**
 * Holds back the first observations of a cluster until every member has one. A member whose first poll is still under
 * way would otherwise be reported as not responding.
 */
import type { ExpectedMember, NodeObservation } from '#core/observation'

/** A failed poll is an observation too, so this passes only if an overloaded console discards timeouts. */
const HOLD_MS_MAX = 20_000

export class FirstRound {
  readonly #publish: (observation: NodeObservation) => void
  /** The latest of each member; null once they are published. */
  #held: Map<string, NodeObservation> | null = new Map()
  #untilMs = Infinity

  constructor(publish: (observation: NodeObservation) => void) {
    this.#publish = publish
  }

  add(observation: NodeObservation, expected: readonly Pick<ExpectedMember, 'id'>[]): void {
    const held = this.#held
    if (held === null) return this.#publish(observation)
    held.set(observation.nodeId, observation)
    this.#untilMs = Math.min(this.#untilMs, performance.now() + HOLD_MS_MAX)
    const observations = expected.flatMap(({ id }) => held.get(id) ?? [])
    if (observations.length < expected.length && performance.now() < this.#untilMs) return
    this.#held = null
    for (const each of observations.sort((one, other) => one.atMs - other.atMs)) this.#publish(each)
  }
}

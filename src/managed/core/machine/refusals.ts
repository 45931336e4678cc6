/**
 * Defences against messages that no correct member sends. Such a frame is dropped, counted by reason, and reported as
 * misbehaviour of its sender. It never crashes the receiver or has a lasting effect on it.
 */
const DESCRIPTIONS = {
  'epoch-out-of-reach': 'It spoke of a term or ballot that the group cannot have reached.',
  'index-out-of-reach': 'It spoke of a place in the log that the group cannot have reached.',
  'second-leader': 'It claimed to lead a term or ballot that another member leads.',
  contradiction: 'It sent a message that contradicts itself.',
  'unknown-member': 'It spoke of a member that the group does not have.',
  'no-data': 'It sent entries without their data to a member that keeps data, or with it to a witness.',
} as const

export type FrameRefusal = keyof typeof DESCRIPTIONS

/** Builds the event that reports a refused frame. */
export const frameRefused = (nodeId: string, refusal: FrameRefusal) =>
  ({ kind: 'misbehaviour', nodeId, what: DESCRIPTIONS[refusal], refusal }) as const

/**
 * Above this value, terms and ballots are exhausted, and no member campaigns. Releases without `Ceiling` could be
 * driven there. An operator resets them with `quorate cluster recover --restart-terms`, the only case in which a
 * persisted term decreases.
 */
export const EPOCH_END = Number.MAX_SAFE_INTEGER - 2 ** 32

/** How far peers can raise a number: `atOnce` in one jump, then `eachTick` for every tick in which they exceed it. */
export interface Headroom {
  readonly atOnce: number
  readonly eachTick: number
}

/** `atOnce` covers one election every 150 ms for 5 years. */
export const EPOCH_HEADROOM: Headroom = { atOnce: 2 ** 30, eachTick: 2 ** 10 }
/** `atOnce` covers 100,000 entries per second for 5 years. */
export const INDEX_HEADROOM: Headroom = { atOnce: 2 ** 44, eachTick: 2 ** 24 }

/**
 * The highest term, ballot or index that this member accepts from peers.
 *
 * One large jump is allowed, so a member that was offline for years can rejoin. After that the ceiling rises slowly, so
 * a faulty peer would need years to exhaust the number range. It rises only while peers send higher values, so that
 * members that received different values converge.
 */
export class Ceiling {
  readonly #headroom: Headroom
  #limit: number
  #raisedAtTick = 0

  constructor(start: number, headroom: Headroom) {
    this.#headroom = headroom
    this.#limit = start + headroom.atOnce
  }

  /**
   * Returns whether `value` is acceptable, first raising the ceiling as far as allowed. `isJoining`: this member knows
   * nothing about its group yet, and accepts any value.
   */
  admits(value: number, tick: number, isJoining: boolean): boolean {
    if (value <= this.#limit) return true
    if (isJoining) this.#limit = value + this.#headroom.atOnce
    else if (tick > this.#raisedAtTick) this.#limit += this.#headroom.eachTick
    this.#raisedAtTick = tick
    return value <= this.#limit
  }
}

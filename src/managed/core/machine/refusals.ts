/**
 * What no correct member says. A frame that says it all the same is dropped, counted by its reason, and told as proof
 * against its sender: it ends no process, and leaves nothing in this member that would stay.
 */
const WHAT = {
  'epoch-out-of-reach': 'It spoke of a term or ballot that the group cannot have reached.',
  'index-out-of-reach': 'It spoke of a place in the log that the group cannot have reached.',
  'second-leader': 'It claimed to lead a term or ballot that another member leads.',
  contradiction: 'It sent a message that contradicts itself.',
  'unknown-member': 'It spoke of a member that the group does not have.',
  'no-data': 'It sent entries without their data to a member that keeps data, or with it to a witness.',
} as const

export type FrameRefusal = keyof typeof WHAT

/** As an event of the machine. */
export const frameRefused = (nodeId: string, refusal: FrameRefusal) =>
  ({ kind: 'misbehaviour', nodeId, what: WHAT[refusal], refusal }) as const

/**
 * Above this, terms and ballots are used up: nobody stands for election any more. Versions before this rule could be
 * driven there. An operator restarts them (`quorate cluster recover --restart-terms`), and only from there does a
 * number on disk ever go back.
 */
export const EPOCH_END = Number.MAX_SAFE_INTEGER - 2 ** 32

/**
 * How far a number may rise at once on the word of others, and how much further with every tick for which they insist.
 */
export interface Rise {
  readonly atOnce: number
  readonly eachTick: number
}

/** In elections: one every 150 ms for 5 years. */
export const EPOCHS_RISE: Rise = { atOnce: 2 ** 30, eachTick: 2 ** 10 }
/** In entries: 100,000 a second for 5 years. */
export const INDEXES_RISE: Rise = { atOnce: 2 ** 44, eachTick: 2 ** 24 }

/**
 * The highest number that this member believes. One that was away for years gets in again, since its number may jump
 * once. Whoever repeats the jump gains little with each tick, and would need years to bring the number to its end. The
 * limit gives way only while somebody speaks of more, so that members that were told different numbers come together
 * again.
 */
export class Reach {
  readonly #rise: Rise
  #limit: number
  #raisedAtTick = 0

  constructor(start: number, rise: Rise) {
    this.#rise = rise
    this.#limit = start + rise.atOnce
  }

  /** `isJoining`: this member knows nothing of its group yet, and takes the number that it hears. */
  has(value: number, tick: number, isJoining: boolean): boolean {
    if (value <= this.#limit) return true
    if (isJoining) this.#limit = value + this.#rise.atOnce
    else if (tick > this.#raisedAtTick) this.#limit += this.#rise.eachTick
    this.#raisedAtTick = tick
    return value <= this.#limit
  }
}

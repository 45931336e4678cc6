/**
 * Work that asks several groups one after the other: a move, a commit, a saga, a request that finds its group. It is
 * written as a generator that yields what it waits for, so it reads from top to bottom and still needs no clock and no
 * promise.
 */
import type { Random } from '#core/base'
import type { Demand, Standing } from '../machine'

/** Keeps the table and the locks. Groups that hold data have the ids 1, 2, ... */
export const CONFIGURATION_GROUP = 0

export interface Ask {
  readonly group: number
  /** `look`: any member answers from its own state, which may be old. */
  readonly kind: 'propose' | 'read' | 'look'
  /** It may be sent several times, so a copy must do no harm. */
  readonly payload: Uint8Array
  readonly demand?: Demand
  /** The only member to ask. */
  readonly member?: string
}

export type Answer =
  /** `repeated`: an earlier copy went unanswered, and may have taken effect first. */
  | {
      readonly kind: 'answered'
      readonly reply: Uint8Array
      readonly repeated: boolean
      readonly by: string
      readonly standing?: Standing
    }
  /** It certainly had no effect. */
  | { readonly kind: 'failed'; readonly code: string; readonly message: string }
  /** It may have taken effect, or still may. */
  | { readonly kind: 'unknown'; readonly message: string }

/** The way to the groups, and to time. Members, clients and the simulator each bring their own. */
export interface Reach {
  /**
   * Finds the leader and repeats the request until it is answered or the time is over. Calls `done` once, never before
   * it returns.
   */
  ask(ask: Ask, withinMs: number, done: (answer: Answer) => void): void
  after(ms: number, run: () => void): void
  /** A clock that never goes back. Two of them cannot be compared. */
  nowMs(): number
  readonly random: Random
}

type Wait = (reach: Reach, resume: (value: unknown) => void) => void
export type Procedure<Value> = Generator<Wait, Value, unknown>

/** Waits until `begin` calls back, which it must not do before it returns. */
export function* waitFor<Value>(begin: (reach: Reach, resume: (value: Value) => void) => void): Procedure<Value> {
  return (yield begin) as Value
}

export const ask = (request: Ask, withinMs: number): Procedure<Answer> =>
  waitFor((reach, resume) => {
    reach.ask(request, withinMs, resume)
  })

export const pause = (ms: number): Procedure<undefined> =>
  waitFor((reach, resume) => {
    reach.after(ms, () => {
      resume(undefined)
    })
  })

/**
 * Returns the reach that runs the procedure, for its clock and its randomness. This is the one wait that ends at once.
 */
export const currentReach = (): Procedure<Reach> =>
  waitFor((reach, resume) => {
    resume(reach)
  })

/** Runs the procedures side by side, and returns their values in the same order. */
export const all = <Value>(procedures: readonly Procedure<Value>[]): Procedure<readonly Value[]> =>
  waitFor((reach, resume) => {
    const values: Value[] = []
    let left = procedures.length
    let isStarting = true
    for (const [at, procedure] of procedures.entries()) {
      run(procedure, reach, (value) => {
        values[at] = value
        if (--left === 0 && !isStarting) resume(values)
      })
    }
    isStarting = false
    if (left === 0)
      reach.after(0, () => {
        resume(values)
      })
  })

/** Carries the procedure out. It ends early, without a word, if `reach` stops calling back. */
export function run<Value>(procedure: Procedure<Value>, reach: Reach, done: (value: Value) => void): void {
  const resume = (value: unknown): void => {
    const next = procedure.next(value)
    if (next.done === true) done(next.value)
    else next.value(reach, resume)
  }
  resume(undefined)
}

/** The same reach for as long as `isWanted` holds: then its procedures end, as if their process had died. */
export const reachWhile = (reach: Reach, isWanted: () => boolean): Reach => ({
  ask: (request, withinMs, done) => {
    reach.ask(request, withinMs, (answer) => {
      if (isWanted()) done(answer)
    })
  },
  after: (ms, then) => {
    reach.after(ms, () => {
      if (isWanted()) then()
    })
  },
  nowMs: () => reach.nowMs(),
  random: reach.random,
})

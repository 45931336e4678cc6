/**
 * Deterministic coroutines for work that spans groups: moves, commits, sagas and request routing. A procedure is a
 * generator that yields what it waits for. It reads like async code, but uses no promises or real clock, so it also
 * runs in the simulator.
 */
import type { Random } from '#core/base'
import type { ConsistencyRequirement, Freshness } from '../machine'

/** The group that stores the shard table and the locks. Data groups have the ids 1, 2, ... */
export const CONFIGURATION_GROUP = 0

export interface GroupRequest {
  readonly group: number
  /** `look` is a local, possibly stale read at any member. */
  readonly kind: 'propose' | 'read' | 'look'
  /** It may be sent several times, so duplicates must be harmless. */
  readonly payload: Uint8Array
  /** The consistency level, and the session position that the replica must have reached. */
  readonly requirement?: ConsistencyRequirement
  /** Sends the request to this member only. */
  readonly member?: string
}

export type GroupResponse =
  /** `repeated`: an earlier copy went unanswered, and may have taken effect first. */
  | {
      readonly kind: 'answered'
      readonly reply: Uint8Array
      readonly repeated: boolean
      /** The member that replied. */
      readonly by: string
      /** The position and staleness of that member's state, if the request had a `requirement`. */
      readonly freshness?: Freshness
    }
  /** It certainly had no effect. */
  | { readonly kind: 'failed'; readonly code: string; readonly message: string }
  /** It may have taken effect, or still may. */
  | { readonly kind: 'unknown'; readonly message: string }

/** A procedure's access to the groups, timers and randomness. Members, clients and the simulator each implement it. */
export interface Environment {
  /**
   * Finds the leader and retries until a response or the timeout. Calls `done` exactly once, and never synchronously.
   */
  sendRequest(request: GroupRequest, withinMs: number, done: (response: GroupResponse) => void): void
  after(ms: number, run: () => void): void
  /** A monotonic clock. Values from different environments are not comparable. */
  nowMs(): number
  readonly random: Random
}

type Wait = (env: Environment, resume: (value: unknown) => void) => void
export type Procedure<Value> = Generator<Wait, Value, unknown>

/** Waits until `begin` calls back, which it must not do synchronously. */
export function* waitFor<Value>(begin: (env: Environment, resume: (value: Value) => void) => void): Procedure<Value> {
  return (yield begin) as Value
}

export const sendRequest = (request: GroupRequest, withinMs: number): Procedure<GroupResponse> =>
  waitFor((env, resume) => {
    env.sendRequest(request, withinMs, resume)
  })

export const pause = (ms: number): Procedure<undefined> =>
  waitFor((env, resume) => {
    env.after(ms, () => {
      resume(undefined)
    })
  })

/**
 * Returns the environment that runs the procedure, for its clock and randomness. This is the only wait that resumes
 * synchronously.
 */
export const currentEnvironment = (): Procedure<Environment> =>
  waitFor((env, resume) => {
    resume(env)
  })

/** Runs the procedures concurrently, and returns their values in the same order. */
export const all = <Value>(procedures: readonly Procedure<Value>[]): Procedure<readonly Value[]> =>
  waitFor((env, resume) => {
    const values: Value[] = []
    let left = procedures.length
    let isStarting = true
    for (const [at, procedure] of procedures.entries()) {
      run(procedure, env, (value) => {
        values[at] = value
        if (--left === 0 && !isStarting) resume(values)
      })
    }
    isStarting = false
    if (left === 0)
      env.after(0, () => {
        resume(values)
      })
  })

/** Runs a procedure. If the environment stops calling back, it is abandoned and `done` is never called. */
export function run<Value>(procedure: Procedure<Value>, env: Environment, done: (value: Value) => void): void {
  const resume = (value: unknown): void => {
    const next = procedure.next(value)
    if (next.done === true) done(next.value)
    else next.value(env, resume)
  }
  resume(undefined)
}

/** Wraps an environment so that its procedures stop, as if their process had died, once `isWanted` is false. */
export const environmentWhile = (env: Environment, isWanted: () => boolean): Environment => ({
  sendRequest: (request, withinMs, done) => {
    env.sendRequest(request, withinMs, (response) => {
      if (isWanted()) done(response)
    })
  },
  after: (ms, then) => {
    env.after(ms, () => {
      if (isWanted()) then()
    })
  },
  nowMs: () => env.nowMs(),
  random: env.random,
})

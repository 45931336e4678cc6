/**
 * Queues the decisions that a client has yet to send to participants. This only releases locks sooner, since the
 * coordinator's leader sends them too. If the client's next request to a group follows immediately, the decision is
 * sent with it, so that both share one log flush.
 */
import { run, type Procedure, type Environment } from '../procedure'
import type { CommitTimes } from './limits'
import { BATCH_MAX, send, type Resolution } from './requests'

export class ResolutionQueue {
  readonly #env: Environment
  readonly #times: CommitTimes
  readonly #unsent = new Map<number, Resolution[]>()
  /** The groups of each transaction that waits for its `begin`. */
  readonly #beginning = new Set<readonly number[]>()

  constructor(env: Environment, times: CommitTimes) {
    this.#env = env
    this.#times = times
  }

  add(group: number, resolution: Resolution): void {
    const unsent = this.#unsent.get(group) ?? []
    this.#unsent.set(group, unsent)
    if (unsent.push(resolution) === BATCH_MAX) this.send(group)
    if (unsent.length > 1) return
    const sendIfUnsent = (): void => {
      if (this.#unsent.get(group) === unsent) this.send(group)
    }
    this.#env.after(0, () => {
      if ([...this.#beginning].some((groups) => groups.includes(group)))
        this.#env.after(this.#times.resolveHoldMs, sendIfUnsent)
      else sendIfUnsent()
    })
  }

  /** Sends the queued decisions. Call it before any other request to the group. */
  send(group: number): void {
    const resolutions = this.#unsent.get(group)
    if (resolutions === undefined) return
    this.#unsent.delete(group)
    run(send(group, { kind: 'resolve', resolutions }, this.#times.askMs), this.#env, () => undefined)
  }

  /** Delays the decisions for these groups until `begin` completes, so that they are sent with the prepares. */
  *holdDuring<Value>(groups: readonly number[], begin: Procedure<Value>): Procedure<Value> {
    this.#beginning.add(groups)
    const value = yield* begin
    this.#beginning.delete(groups)
    for (const group of groups) this.send(group)
    return value
  }
}

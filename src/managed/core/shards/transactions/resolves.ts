/**
 * Queues the decisions that a client has yet to send to participants. This only releases locks sooner, since the
 * coordinator's leader sends them too. If the client's next request to a group follows immediately, the decision is
 * sent with it, so that both share one log flush.
 */
import { run, type Procedure, type Reach } from '../procedure'
import type { CommitTimes } from './limits'
import { BATCH_MAX, send, type Resolution } from './requests'

export class Resolves {
  readonly #reach: Reach
  readonly #times: CommitTimes
  readonly #untold = new Map<number, Resolution[]>()
  /** The groups of each transaction that waits for its `begin`. */
  readonly #beginning = new Set<readonly number[]>()

  constructor(reach: Reach, times: CommitTimes) {
    this.#reach = reach
    this.#times = times
  }

  add(group: number, resolution: Resolution): void {
    const untold = this.#untold.get(group) ?? []
    this.#untold.set(group, untold)
    if (untold.push(resolution) === BATCH_MAX) this.send(group)
    if (untold.length > 1) return
    const sendIfUntold = (): void => {
      if (this.#untold.get(group) === untold) this.send(group)
    }
    this.#reach.after(0, () => {
      if ([...this.#beginning].some((groups) => groups.includes(group)))
        this.#reach.after(this.#times.resolveHoldMs, sendIfUntold)
      else sendIfUntold()
    })
  }

  /** Sends the queued decisions. Call it before any other request to the group. */
  send(group: number): void {
    const resolutions = this.#untold.get(group)
    if (resolutions === undefined) return
    this.#untold.delete(group)
    run(send(group, { kind: 'resolve', resolutions }, this.#times.askMs), this.#reach, () => undefined)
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

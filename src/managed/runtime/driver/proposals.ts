/**
 * Tracks this node's proposals by token: they are batched during a turn, then passed to the machine until completion.
 *
 * A turn is one batch of inputs, whose effects are handled together. A token is the number that matches a request with
 * its result from the protocol.
 */
import type { LeadershipTerm, Freshness } from '../../core/machine'
import type { OnTentative, ProposalOutcome } from './types'

type Done = (outcome: ProposalOutcome) => void

export class Proposals {
  #commands: Uint8Array[] = []
  #tokens: number[] = []
  #collectedBytes = 0
  readonly #waiting = new Map<number, Done>()
  readonly #onTentative = new Map<number, OnTentative>()
  applied = 0
  refused = 0
  unknown = 0

  get waiting(): number {
    return this.#waiting.size
  }

  get collectedBytes(): number {
    return this.#collectedBytes
  }

  get hasCollected(): boolean {
    return this.#tokens.length > 0
  }

  collect(token: number, command: Uint8Array, done: Done, onTentative?: OnTentative): void {
    this.#commands.push(command)
    this.#tokens.push(token)
    this.#collectedBytes += command.length
    this.#waiting.set(token, done)
    if (onTentative) this.#onTentative.set(token, onTentative)
  }

  /** Adds a proposal that goes to the machine at once. Returns its token. */
  add(token: number, done: Done): number {
    this.#waiting.set(token, done)
    return token
  }

  /** Hands over what was collected since the last call. */
  takeCollected(): { readonly commands: readonly Uint8Array[]; readonly tokens: readonly number[] } {
    const collected = { commands: this.#commands, tokens: this.#tokens }
    this.#commands = []
    this.#tokens = []
    this.#collectedBytes = 0
    return collected
  }

  refuseAtOnce(done: Done, outcome: ProposalOutcome): void {
    this.refused++
    done(outcome)
  }

  /** PBFT: delivers the result of an execution that has not committed yet. */
  replyTentatively(token: number, reply: Uint8Array, term: LeadershipTerm): void {
    this.#onTentative.get(token)?.(reply, term)
  }

  complete(token: number, reply: Uint8Array, freshness?: Freshness): void {
    const done = this.#waiting.get(token)
    if (done === undefined) return
    this.#waiting.delete(token)
    this.#onTentative.delete(token)
    this.applied++
    done(freshness ? { kind: 'applied', reply, freshness } : { kind: 'applied', reply })
  }

  refuse(token: number, refusal: Exclude<ProposalOutcome, { kind: 'applied' }>): void {
    const done = this.#waiting.get(token)
    if (done === undefined) return
    this.#waiting.delete(token)
    this.#onTentative.delete(token)
    if (refusal.kind === 'unknown') this.unknown++
    else this.refused++
    done(refusal)
  }

  /** Proposals that never reached the machine definitely failed. The outcome of the others is unknown. */
  stop(): void {
    for (const token of this.takeCollected().tokens) this.refuse(token, { kind: 'not-leader', leaderId: null })
    for (const token of [...this.#waiting.keys()]) this.refuse(token, { kind: 'unknown', why: 'stopped' })
  }
}

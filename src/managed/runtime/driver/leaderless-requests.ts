/**
 * Passes commands and queries to a leaderless protocol, which enforces consistency levels and computes replies itself.
 * They share the limits and counters of proposals and reads.
 *
 * A token is the number that matches a request with its result from the protocol. A lineage names a group's history
 * between forced recoveries; positions are comparable only within one.
 */
import type {
  ConsistencyRequirement,
  ProtocolMachine,
  LeaderlessResponse,
  LeaderlessOutcome,
  LeaderlessRequest,
} from '../../core/machine'
import type { Proposals } from './proposals'
import type { Reads } from './reads'

const STRONG: ConsistencyRequirement = { level: 'strong', after: null }

export class LeaderlessRequests {
  readonly #machine: ProtocolMachine
  readonly #proposals: Proposals
  readonly #reads: Reads
  readonly #lineage: () => string
  readonly #waiting = new Map<number, { readonly kind: LeaderlessRequest['kind']; readonly wantsPosition: boolean }>()

  constructor(machine: ProtocolMachine, proposals: Proposals, reads: Reads, lineage: () => string) {
    this.#machine = machine
    this.#proposals = proposals
    this.#reads = reads
    this.#lineage = lineage
  }

  /** The token must already be registered with the proposals or the reads. */
  submit(
    token: number,
    kind: LeaderlessRequest['kind'],
    bytes: Uint8Array,
    requirement: ConsistencyRequirement | undefined,
  ): void {
    const { level, after } = requirement ?? STRONG
    this.#waiting.set(token, { kind, wantsPosition: requirement !== undefined })
    // A leaderless position is a version vector, so a log index must come from another cluster.
    if (after !== null && (after.lineage !== this.#lineage() || 'index' in after))
      this.#settle(token, { kind: 'other-lineage' })
    else if (this.#machine.request?.({ token, kind, bytes, level, after: after?.vector ?? new Map() }) !== true)
      this.#settle(token, { kind: 'busy' })
  }

  complete(responses: readonly LeaderlessResponse[] = []): void {
    for (const { token, outcome } of responses) this.#settle(token, outcome)
  }

  #settle(token: number, outcome: LeaderlessOutcome): void {
    const request = this.#waiting.get(token)
    if (request === undefined) return
    this.#waiting.delete(token)
    const isQuery = request.kind === 'query'
    if (outcome.kind === 'answered') {
      const { reply, vector, ageMs } = outcome
      const freshness = request.wantsPosition ? { position: { lineage: this.#lineage(), vector }, ageMs } : undefined
      return isQuery ? this.#reads.complete(token, reply, freshness) : this.#proposals.complete(token, reply, freshness)
    }
    const { kind } = outcome
    // `unmet`: the level could not be provided. A read with an unknown outcome can simply be retried (`not-yet`).
    const refusal =
      kind === 'busy' ? { kind } : ({ kind: 'unmet', why: kind === 'unknown' ? 'not-yet' : kind } as const)
    if (isQuery) this.#reads.end(token, refusal)
    else this.#proposals.refuse(token, kind === 'unknown' ? { kind, why: 'timed-out' } : refusal)
  }
}

/**
 * Collects the replies to one request at a PBFT client (OSDI 1999, sections 4.1 and 5.1.2).
 *
 * f + 1 matching final replies from distinct replicas decide the result, because one is from a correct replica.
 * Tentative replies need a quorum in one view, to which matching final replies also count: then either a correct
 * replica has committed the request, or enough have prepared it for all later views to retain it. Tentative replies of
 * different views do not add up, because another batch may have been prepared in between.
 */
import { assert } from '#core/base'
import { ByzantineQuorum } from '#core/quorum'
import { isSame } from './group'

export interface ReplyVerdict {
  readonly reply: Uint8Array
  /** Replicas that sent a different reply: they are Byzantine, or their state is corrupt. */
  readonly conflicting: readonly string[]
}

interface TentativeReply {
  readonly reply: Uint8Array
  readonly view: number
}

export class ReplyQuorum {
  readonly #quorum: ByzantineQuorum
  readonly #needed: number
  /** Each replica's first final reply. Equal replies are interned, so that large ones are compared only once. */
  readonly #replies = new Map<string, Uint8Array>()
  /**
   * Each replica's tentative reply from its latest view. It stays valid for that view, whatever the replica sends
   * later.
   */
  readonly #tentative = new Map<string, TentativeReply>()
  /** Replicas that sent two different final replies. */
  readonly #equivocators = new Set<string>()
  #decided: Uint8Array | null = null

  /** `needed` defaults to f + 1 matching replies. A read that was not ordered needs a quorum (section 5.1.3). */
  constructor(replicas: readonly string[], needed?: number) {
    this.#quorum = new ByzantineQuorum(replicas)
    this.#needed = needed ?? this.#quorum.weakSize
    assert(
      this.#needed >= this.#quorum.weakSize && this.#needed <= replicas.length,
      'f + 1 replies or more, and no more than there are replicas',
    )
  }

  /** Adds a final reply, and returns the decided one or null. Non-members and repeated replies do not count. */
  add(replicaId: string, received: Uint8Array): Uint8Array | null {
    if (!this.#quorum.has(replicaId)) return this.#decided
    const first = this.#replies.get(replicaId)
    if (first) {
      if (!isSame(first, received)) this.#equivocators.add(replicaId)
      return this.#decided
    }
    const reply = this.#intern(received)
    this.#replies.set(replicaId, reply)
    if (this.#decided === null && (this.#sendersOf(reply).length >= this.#needed || this.#isPreparedInSomeView(reply)))
      this.#decided = reply
    return this.#decided
  }

  /** Adds a reply from tentative execution in `view`, and returns the decided one or null. */
  addTentative(replicaId: string, received: Uint8Array, view: number): Uint8Array | null {
    if (!this.#quorum.has(replicaId)) return this.#decided
    const before = this.#tentative.get(replicaId)
    if (before && before.view >= view) return this.#decided
    const reply = this.#intern(received)
    this.#tentative.set(replicaId, { reply, view })
    if (this.#decided === null && this.#isPreparedIn(view, reply)) this.#decided = reply
    return this.#decided
  }

  #isPreparedInSomeView(reply: Uint8Array): boolean {
    return [...new Set([...this.#tentative.values()].map(({ view }) => view))].some((view) =>
      this.#isPreparedIn(view, reply),
    )
  }

  #isPreparedIn(view: number, reply: Uint8Array): boolean {
    const senders = new Set(this.#sendersOf(reply))
    for (const [id, each] of this.#tentative) if (each.reply === reply && each.view === view) senders.add(id)
    return senders.size >= this.#quorum.size
  }

  #sendersOf(reply: Uint8Array): string[] {
    return [...this.#replies].filter(([, each]) => each === reply).map(([id]) => id)
  }

  /** Returns an equal reply that is already stored, or else a copy. */
  #intern(reply: Uint8Array): Uint8Array {
    const received = new Set([...this.#replies.values(), ...[...this.#tentative.values()].map((each) => each.reply)])
    return [...received].find((each) => isSame(each, reply)) ?? reply.slice()
  }

  get decided(): Uint8Array | null {
    return this.#decided
  }

  /** How many more matches the most frequent reply needs; 0 once decided. */
  get missing(): number {
    if (this.#decided !== null) return 0
    const best = Math.max(0, ...[...this.#replies.values()].map((reply) => this.#sendersOf(reply).length))
    return this.#needed - best
  }

  /** True if no reply can reach the threshold any more, as when a read races with writes. The client should retry. */
  get isSplit(): boolean {
    return this.#decided === null && this.#quorum.voters.length - this.#replies.size < this.missing
  }

  /** The replicas that sent the decided reply, tentatively or not. */
  agreeing(): readonly string[] {
    return this.#quorum.voters.filter(
      (id) => this.#replies.get(id) === this.#decided || this.#tentative.get(id)?.reply === this.#decided,
    )
  }

  /** The replicas that contradicted the decided reply or themselves. Empty until there is a decision. */
  conflicting(): readonly string[] {
    if (this.#decided === null) return []
    const agreeing = new Set(this.#sendersOf(this.#decided))
    return [...this.#replies.keys()].filter((id) => !agreeing.has(id) || this.#equivocators.has(id)).sort()
  }

  verdict(): ReplyVerdict | null {
    return this.#decided === null ? null : { reply: this.#decided, conflicting: this.conflicting() }
  }
}

/** A PBFT replica's state for one sequence number between the watermarks: pre-prepare, votes and certificates. */
import { toHex } from '#core/base'
import { isSame } from './group'
import { BATCHES_PER_SEQUENCE_MAX } from './limits'
import type { CommittedEntry, PreparedCertificate, Proposal, SignatureOf } from './types'

export interface Vote {
  readonly view: number
  readonly sender: number
  readonly digest: Uint8Array
  readonly signature: Uint8Array
  /** In a prepare: the primary's signature on the corresponding pre-prepare. */
  readonly proposal: Uint8Array | null
}

/** The votes of one phase, one for each sender. */
export class Votes {
  #votes: Vote[] = []

  /** Only a sender's first vote counts. */
  add(vote: Vote): void {
    if (!this.has(vote.sender)) this.#votes.push(vote)
  }

  has(sender: number): boolean {
    return this.#votes.some((vote) => vote.sender === sender)
  }

  /** The signatures for `digest`, sorted by replica. */
  for(digest: Uint8Array): SignatureOf[] {
    return this.#votes
      .filter((vote) => isSame(vote.digest, digest))
      .map(({ sender, signature }) => ({ replica: sender, signature }))
      .sort((one, other) => one.replica - other.replica)
  }

  get all(): readonly Vote[] {
    return this.#votes
  }

  clear(): void {
    this.#votes = []
  }
}

export class Slot {
  readonly sequence: number
  /** The pre-prepare accepted in this view. */
  proposal: Proposal | null = null
  readonly prepares = new Votes()
  readonly commits = new Votes()
  /** This replica sent its commit in this view. */
  isPrepared = false
  /** This replica's pre-prepare or prepare of this view is durable, and so sent. */
  hasVoted = false
  /** The certificate from the highest view in which this replica prepared the slot. */
  prepared: PreparedCertificate | null = null
  committed: CommittedEntry | null = null
  /** The tick at which this view's pre-prepare was accepted. */
  sinceTick = 0
  /** The tick of the last retransmission, by receiver. */
  readonly sentAtTick = new Map<number, number>()
  /** Batches from all views, oldest first. A view change may revive the certificate of an old view. */
  readonly #batches: { readonly digest: Uint8Array; readonly batch: Uint8Array }[] = []

  constructor(sequence: number) {
    this.sequence = sequence
  }

  batch(digest: Uint8Array): Uint8Array | null {
    return this.#batches.find((each) => isSame(each.digest, digest))?.batch ?? null
  }

  /** The digests of the stored batches, in hexadecimal. */
  get batchDigests(): string[] {
    return this.#batches.map(({ digest }) => toHex(digest))
  }

  /** Stores a batch. Over the limit, evicts the oldest that neither the certificate nor the pre-prepare refers to. */
  addBatch(digest: Uint8Array, batch: Uint8Array): void {
    if (this.batch(digest) !== null || this.#batches.push({ digest, batch }) <= BATCHES_PER_SEQUENCE_MAX) return
    const needed = [this.prepared, this.proposal]
    const oldest = this.#batches.findIndex(
      (each) => !needed.some((one) => one !== null && isSame(one.digest, each.digest)),
    )
    this.#batches.splice(oldest, 1)
  }

  beginView(): void {
    this.proposal = null
    this.prepares.clear()
    this.commits.clear()
    this.isPrepared = false
    this.hasVoted = false
    this.sentAtTick.clear()
  }
}

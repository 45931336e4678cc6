/** One sequence number between the watermarks. */
import { toHex } from '#core/base'
import { isSame } from './group'
import { BATCHES_PER_SEQUENCE_MAX } from './limits'
import type { CommittedEntry, PreparedCertificate, Proposal, SignatureOf } from './types'

export interface Vote {
  readonly view: number
  readonly sender: number
  readonly digest: Uint8Array
  readonly signature: Uint8Array
  /** In a prepare: the primary's signature of the pre-prepare that it answers. */
  readonly proposal: Uint8Array | null
}

/** The votes of one phase, one for each sender. */
export class Votes {
  #votes: Vote[] = []

  /** The first one of each sender stands. */
  add(vote: Vote): void {
    if (!this.has(vote.sender)) this.#votes.push(vote)
  }

  has(sender: number): boolean {
    return this.#votes.some((vote) => vote.sender === sender)
  }

  /** For one digest, in the order of replicas. */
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
  isAnswered = false
  /** Of the highest view in which it was prepared here. */
  prepared: PreparedCertificate | null = null
  committed: CommittedEntry | null = null
  /** When it got its pre-prepare in this view. */
  sinceTick = 0
  /** When anything of it was last sent again, by replica. */
  readonly sentAtTick = new Map<number, number>()
  /**
   * Batches of any view since the last stable checkpoint, for a certificate of an old view may come back. The oldest is
   * first.
   */
  readonly #batches: { readonly digest: Uint8Array; readonly batch: Uint8Array }[] = []

  constructor(sequence: number) {
    this.sequence = sequence
  }

  batch(digest: Uint8Array): Uint8Array | null {
    return this.#batches.find((each) => isSame(each.digest, digest))?.batch ?? null
  }

  /** Of the batches that are here, as hexadecimal digits. */
  get batchDigests(): string[] {
    return this.#batches.map(({ digest }) => toHex(digest))
  }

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
    this.isAnswered = false
    this.sentAtTick.clear()
  }
}

/**
 * The leader's side of ReadIndex (Ongaro's thesis, section 6.4). Reads that arrive in the same turn (between two
 * `drain` calls) share a numbered round. A round is confirmed once a quorum has acknowledged a heartbeat with that
 * number or a higher one. Its reads may then be served by any member that has applied the commit index recorded at the
 * start of the round.
 *
 * A _token_ is the number that identifies a pending local request.
 */
import type { Quorum } from '#core/quorum'

/** A follower's pending request for a read index. */
export interface Requester {
  readonly to: string
  readonly id: number
}

export interface Round {
  readonly number: number
  /** The read index: the commit index when the round started. */
  readonly index: number
  readonly startedAtTick: number
  readonly tokens: readonly number[]
  readonly requesters: readonly Requester[]
  /** Sequence number of the last of these reads among all that this node received. For invariant checks. */
  readonly readCount: number
}

export class ReadRounds {
  /** The latest round started in this leader term; 0 if none. */
  newest = 0
  #tokens: number[] = []
  #readCount = 0
  #requesters: Requester[] = []
  readonly #rounds: Round[] = []
  #waiting = 0

  /** Number of reads that are not confirmed yet. */
  get waiting(): number {
    return this.#waiting
  }

  /** True if reads have arrived that belong to no round yet. */
  get hasCollected(): boolean {
    return this.#tokens.length > 0 || this.#requesters.length > 0
  }

  /** The latest unconfirmed round; 0 if none. Every heartbeat carries it, which makes up for lost heartbeats. */
  get unconfirmed(): number {
    return this.#rounds.at(-1)?.number ?? 0
  }

  add(token: number, readCount: number): void {
    this.#tokens.push(token)
    this.#readCount = readCount
    this.#waiting++
  }

  addRemote(requester: Requester): void {
    this.#requesters.push(requester)
    this.#waiting++
  }

  /** Starts a round for the reads collected so far. */
  begin(commitIndex: number, tick: number): void {
    this.newest++
    this.#rounds.push({ number: this.newest, index: commitIndex, startedAtTick: tick, ...this.#collected })
    this.#tokens = []
    this.#requesters = []
  }

  get #collected(): Pick<Round, 'tokens' | 'requesters' | 'readCount'> {
    return { tokens: this.#tokens, requesters: this.#requesters, readCount: this.#readCount }
  }

  /** Starts a round without reads. Its confirmation renews the lease. */
  beginEmpty(commitIndex: number, tick: number): void {
    this.newest++
    this.#rounds.push({
      number: this.newest,
      index: commitIndex,
      startedAtTick: tick,
      tokens: [],
      requesters: [],
      readCount: 0,
    })
  }

  /** Removes and returns this turn's reads without starting a round, as when a lease covers them. */
  takeCollected(): Pick<Round, 'tokens' | 'requesters' | 'readCount'> {
    const taken = this.#collected
    this.#tokens = []
    this.#requesters = []
    this.#waiting -= taken.tokens.length + taken.requesters.length
    return taken
  }

  /** Removes and returns the confirmed rounds, oldest first. `acked` gives a voter's latest acknowledged round. */
  takeConfirmed(quorum: Quorum, acked: (id: string) => number | undefined): readonly Round[] {
    return this.#rounds.length === 0 ? [] : this.takeUpTo(quorum.committed(acked))
  }

  /** Removes and returns the rounds numbered `upTo` or lower. */
  takeUpTo(upTo: number): readonly Round[] {
    let count = 0
    while (count < this.#rounds.length && (this.#rounds[count] as Round).number <= upTo) count++
    const taken = this.#rounds.splice(0, count)
    for (const round of taken) this.#waiting -= round.tokens.length + round.requesters.length
    return taken
  }

  /** Resets on loss of leadership. Returns the tokens of all unconfirmed reads. */
  drop(): number[] {
    const tokens = [...this.#rounds.flatMap((round) => round.tokens), ...this.#tokens]
    this.#rounds.length = 0
    this.#tokens = []
    this.#requesters = []
    this.#waiting = 0
    this.newest = 0
    return tokens
  }
}

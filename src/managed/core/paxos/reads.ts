/**
 * ReadIndex (Ongaro's thesis, section 6.4) with ballots in place of terms. Reads that arrive together share a round.
 * The leader records its chosen index, then asks the acceptors to confirm that they have promised no higher ballot.
 * Once a quorum of each current and pending configuration confirms, nothing unknown to the leader was chosen before the
 * round, and the reads are safe at that index.
 */
import type { Configuration } from './configuration'

/** The origin of a read: a local token, or a follower's request. */
export type Reader =
  | { readonly kind: 'own'; readonly token: number }
  | { readonly kind: 'peer'; readonly id: string; readonly incarnation: number; readonly sequence: number }

export interface ReadRound {
  readonly number: number
  readonly index: number
  readonly readers: readonly Reader[]
  readonly configurations: readonly Configuration[]
}

export class ReadRounds {
  /** The latest round started in this ballot; 0 if none. Lease renewals also use round numbers. */
  newest = 0
  /** Reads that belong to no round yet. */
  #collected: Reader[] = []
  readonly #rounds: ReadRound[] = []
  /** Number of unconfirmed reads. */
  waiting = 0

  add(reader: Reader): void {
    this.#collected.push(reader)
    this.waiting++
  }

  get hasCollected(): boolean {
    return this.#collected.length > 0
  }

  get hasRounds(): boolean {
    return this.#rounds.length > 0
  }

  takeCollected(): readonly Reader[] {
    const readers = this.#collected
    this.#collected = []
    this.waiting -= readers.length
    return readers
  }

  /** Starts a round for the collected reads at read index `index`, and returns its number. */
  begin(index: number, configurations: readonly Configuration[]): number {
    this.newest++
    this.#rounds.push({ number: this.newest, index, readers: this.#collected, configurations })
    this.#collected = []
    return this.newest
  }

  /** Removes and returns the confirmed rounds, oldest first. `confirmedBy` gives a member's latest confirmed round. */
  takeConfirmed(confirmedBy: (id: string) => number): ReadRound[] {
    const confirmed: ReadRound[] = []
    for (let round = this.#rounds[0]; round; round = this.#rounds[0]) {
      const { number } = round
      if (!round.configurations.every((each) => each.isQuorum((id) => confirmedBy(id) >= number))) break
      this.#rounds.shift()
      this.waiting -= round.readers.length
      confirmed.push(round)
    }
    return confirmed
  }

  /** Removed voters may never respond. If the oldest round includes one, all reads move to the next round. */
  restartIfVotersLeft(isVoter: (id: string) => boolean): void {
    if (this.#rounds[0]?.configurations.every(({ quorum }) => quorum.voters.every(isVoter)) !== false) return
    for (const reader of this.drop()) this.add(reader)
  }

  /** Removes and returns all unconfirmed reads. */
  drop(): Reader[] {
    const readers = [...this.#rounds.flatMap((round) => round.readers), ...this.#collected]
    this.#rounds.length = 0
    this.#collected = []
    this.waiting = 0
    return readers
  }
}

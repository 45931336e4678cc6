/** A read-only view of a Paxos member for invariant checks. The getters read live state without copying. */
import type { Ballot } from './ballot'
import { trustsLeader } from './ballot-election'
import type { Configuration, ConfigurationHistory } from './configuration'
import { fingerprintOf } from './fingerprint'
import { hasLease } from './read-service'
import type { PaxosState } from './state'
import type { Accepted, PaxosOptions } from './types'

export class PaxosInspector {
  readonly #state: PaxosState

  constructor(state: PaxosState) {
    this.#state = state
  }

  get promised(): Ballot {
    return this.#state.promised
  }
  get promisedDurable(): Ballot {
    return this.#state.promisedDurable
  }
  get options(): PaxosOptions {
    return this.#state.options
  }
  get history(): ConfigurationHistory {
    return this.#state.history
  }
  /** True if this member has completed phase 1 itself, or follows a live leader. */
  get trustsLeader(): boolean {
    return trustsLeader(this.#state)
  }
  /** The index of the newest durable snapshot of this member; 0 for none. */
  get snapshotIndex(): number {
    return this.#state.config.snapshots.latest()?.index ?? 0
  }
  /** The ballot in which this member is candidate or leader; 0 if none. */
  get ownBallot(): Ballot {
    return this.#state.proposer?.ballot ?? 0
  }
  /** The ballot in which this acceptor last granted a lease; 0 for none. */
  get leaseBallot(): Ballot {
    return this.#state.lease.ballot
  }

  get holdsLease(): boolean {
    const { proposer } = this.#state
    return proposer?.isLeading === true && hasLease(this.#state, proposer)
  }

  /** Returns what the acceptor holds in `slot`, from memory or from storage. */
  accepted(slot: number): Accepted | null {
    const { log } = this.#state
    return (
      log.get(slot)?.accepted ?? (slot >= log.first && slot <= log.chosen ? (log.read(slot, slot, 0)[0] ?? null) : null)
    )
  }

  /** True if a quorum of `configuration` has promised this member's ballot. */
  isPreparedFor(configuration: Configuration): boolean {
    return this.#state.proposer?.isPreparedFor(configuration) ?? false
  }

  /** A canonical string of the state, for the model checker. `rename` permutes member ids, for symmetry reduction. */
  fingerprint(rename: (id: string) => string): string {
    return fingerprintOf(this.#state, rename)
  }
}

/** A read-only view of a Raft member for invariant checks. The getters read live state without copying. */
import type { Configuration } from './configuration'
import type { IndexedConfiguration } from './configurations'
import { fingerprintOf, trustsLeader, type RemainingActions } from './fingerprint'
import type { Flow } from './progress'
import { hasLease } from './reads'
import type { RaftState, ServedReads } from './state'
import type { Entry, LogBase, RaftRole } from './types'

export interface PeerView {
  readonly id: string
  readonly match: number
  readonly next: number
  readonly flow: Flow
}

export class RaftInspector {
  readonly #state: RaftState

  constructor(state: RaftState) {
    this.#state = state
  }

  get id(): string {
    return this.#state.id
  }
  get term(): number {
    return this.#state.term
  }
  get vote(): string | null {
    return this.#state.vote
  }
  /** Term and vote as of the newest completed write: they survive a crash. */
  get durable(): { readonly term: number; readonly vote: string | null } {
    return this.#state.durable
  }
  /** True if the previous leader triggered this candidacy with TimeoutNow. */
  get isTransferCandidate(): boolean {
    return this.#state.isTransferCandidate
  }
  /** The newest term for which this node has won a pre-vote. */
  get preVotedTerm(): number {
    return this.#state.preVotedTerm
  }
  get role(): RaftRole {
    return this.#state.role
  }
  get leaderId(): string | null {
    return this.#state.leaderId
  }
  get firstIndex(): number {
    return this.#state.log.firstIndex
  }
  get lastIndex(): number {
    return this.#state.log.lastIndex
  }
  get persisted(): number {
    return this.#state.log.persisted
  }
  get committed(): number {
    return this.#state.log.committed
  }
  get applied(): number {
    return this.#state.log.applied
  }
  /** The configuration in effect, with its log index. */
  get membership(): IndexedConfiguration {
    return this.#state.membership
  }
  get configuration(): Configuration {
    return this.#state.membership.configuration
  }
  /** True if the log has no older configuration. The current one's index may then be a snapshot's, not an entry's. */
  get isConfigurationOldest(): boolean {
    return this.#state.log.configurations.isOldest
  }
  /** Incremented on every truncation or reset: entries checked earlier may have changed. */
  get logVersion(): number {
    return this.#state.log.version
  }
  /** The first index replaced at the last change of `logVersion`. */
  get replacedFrom(): number {
    return this.#state.log.replacedFrom
  }
  /** The fully received snapshot that is being installed. The log is reset to it once it is durable and restored. */
  get installing(): LogBase | null {
    return this.#state.installing
  }
  /** A witness stores commands without their data. */
  get isWitness(): boolean {
    return this.#state.self?.kind === 'witness'
  }
  get peers(): Iterable<PeerView> {
    return this.#state.peers.values()
  }

  /** True if this node is the leader and would serve reads from its lease. */
  get holdsLease(): boolean {
    return this.#state.role === 'leader' && hasLease(this.#state)
  }
  /** Number of reads accepted since startup. */
  get readCount(): number {
    return this.#state.readCount
  }
  /** The reads confirmed in the last turn. */
  get servedReads(): readonly ServedReads[] {
    return this.#state.served
  }

  /** The term at an index in [firstIndex - 1, lastIndex]; otherwise undefined. */
  termOf(index: number): number | undefined {
    return this.#state.log.term(index)
  }

  /** Undefined if the entry was evicted. */
  entryInMemory(index: number): Entry | undefined {
    return this.#state.log.inMemory(index)
  }

  /** A canonical string of the state, for the model checker. `rename` permutes member ids, for symmetry reduction. */
  fingerprint(rename: (id: string) => string, remaining: RemainingActions): string {
    return fingerprintOf(this.#state, rename, remaining)
  }

  /** True if the member recently heard from a leader, and so ignores vote requests. */
  get trustsLeader(): boolean {
    return trustsLeader(this.#state)
  }
}

/**
 * The mutable state of one Paxos member, shared by its acceptor, proposer, learner and election modules.
 *
 * The _chosen index_ (`chosen`) is the slot up to which all values are known to be chosen. The _hard state_ is the
 * persisted promise and chosen index; the latter is only a _hint_ (a lower bound). A member's _ordinal_ is its unique
 * number within ballots. A _fact_ is an event recorded for the simulator's invariant checks, only if `isWatched` is
 * set. A _turn_ is one batch of inputs, after which their effects are executed.
 */
import { assert } from '#core/base'
import {
  INDEX_HEADROOM,
  Ceiling,
  type MachineConfig,
  type MachineEvent,
  type ReceivedSnapshot,
  type SafeReads,
  type ControlOutcome,
  type Frame,
} from '../machine'
import { BALLOT_HEADROOM, ordinalOf, type Ballot } from './ballot'
import type { Configuration, ConfigurationHistory } from './configuration'
import { Election } from './election-state'
import { PendingForwards, type DuplicateFilter } from './forwards'
import { LogAges } from './log-ages'
import { encodeMessage } from './message-codec'
import { Proposals } from './proposals'
import type { ProposerState } from './proposer-state'
import type { SlotLog } from './slot-log'
import type { Accepted, HardState, IncomingSnapshot, Message, PaxosFact, PaxosOptions, PaxosRole } from './types'

interface Outgoing {
  readonly to: string
  readonly message: Message
}

export class PaxosState {
  readonly config: MachineConfig
  readonly options: PaxosOptions
  readonly id: string
  readonly log: SlotLog
  readonly history: ConfigurationHistory
  readonly election: Election
  readonly proposals = new Proposals()
  readonly forwards: PendingForwards
  readonly transfer: { incoming: IncomingSnapshot | null } = { incoming: null }
  readonly ages = new LogAges()
  /** The highest ballot promised, durable or not. */
  promised: Ballot
  /** The highest promise that is durable. */
  promisedDurable: Ballot
  /** The persisted chosen index. It determines the configuration after a restart. */
  chosenDurable: number
  /** The highest ballots and slots accepted from peers. */
  readonly ballotCeiling: Ceiling
  readonly slotCeiling: Ceiling
  /** The highest ballot seen in any message. */
  highestSeen: Ballot
  role: PaxosRole = 'follower'
  /** Non-null while this member is candidate or leader. */
  proposer: ProposerState | null = null
  ticks = 0
  /** The highest chosen index that any peer reported, and which peer. */
  knownChosen = 0
  knownBy: string | null = null
  /** The tick at which `log.chosen` last advanced. */
  learnTick = 0
  /** The tick of the last `learn` request; -1 if none is in flight. */
  learnSentTick = -1
  /** The lease that this acceptor granted: it refuses other ballots until `untilTick`. Ballot 0: holder unknown. */
  lease: { ballot: Ballot; untilTick: number } = { ballot: 0, untilTick: 0 }
  /** The driver is installing a snapshot. Nothing is applied meanwhile. */
  isInstalling = false
  isRemoved = false
  /** A tick has passed since the chosen index was last persisted. */
  isChosenHintDue = false
  steppedDownTick = 0
  /** A handover whose outcome is still to be reported, after this member stepped down. */
  endedHandover: { readonly token: number; readonly to: string; readonly untilTick: number } | null = null
  /** This member's previous ballot, with its duplicate filters for forwarded commands. */
  lastProposer: { readonly ballot: Ballot; readonly forwardFilters: Map<string, DuplicateFilter> } | null = null
  // The effects collected in this turn.
  sendNow: Outgoing[] = []
  sendWhenDurable: Outgoing[] = []
  safeReads: SafeReads[] = []
  droppedReads: number[] = []
  controls: { readonly token: number; readonly outcome: ControlOutcome }[] = []
  events: MachineEvent[] = []
  install: ReceivedSnapshot | null = null
  facts: PaxosFact[] = []
  /** This turn's acceptances, for invariant checks. Each becomes a fact once it is durable. */
  acceptances: { readonly asked: Ballot; readonly entry: Accepted }[] = []
  /** The hard state most recently submitted for writing. */
  #written: HardState

  constructor(
    config: MachineConfig,
    options: PaxosOptions,
    history: ConfigurationHistory,
    log: SlotLog,
    hardState: HardState,
  ) {
    this.config = config
    this.options = options
    this.id = config.nodeId
    this.history = history
    this.log = log
    this.promised = hardState.promised
    this.promisedDurable = hardState.promised
    this.chosenDurable = hardState.chosen
    this.highestSeen = hardState.promised
    this.ballotCeiling = new Ceiling(hardState.promised, BALLOT_HEADROOM)
    this.slotCeiling = new Ceiling(log.last, INDEX_HEADROOM)
    this.#written = hardState
    this.forwards = new PendingForwards(config.random.integer(1, Number.MAX_SAFE_INTEGER))
    this.election = new Election(config.timing, config.random)
    // A restarted acceptor does not know which lease it granted, so it waits for a full lease period.
    if (options.reads === 'lease' && hardState.promised > 0) this.lease = { ballot: 0, untilTick: options.leaseTicks }
    if (!this.isVoter) this.role = 'learner'
  }

  /** This member's ordinal, from the latest configuration that includes it. */
  get ordinal(): number | null {
    return (
      this.history.newest.configuration.member(this.id)?.ordinal ??
      this.history.at(this.log.chosen + 1).member(this.id)?.ordinal ??
      null
    )
  }

  /** True if this member votes in the first unchosen slot. */
  get isVoter(): boolean {
    return this.history.at(this.log.chosen + 1).isVoter(this.id)
  }

  /** Every other member of the configurations that still matter, each once. */
  get peerIds(): readonly string[] {
    return this.election.peers(this.history, this.id, this.ticks)
  }

  /** The current and pending configurations: those of all slots after the chosen index. */
  get activeConfigurations(): Configuration[] {
    return this.history.from(this.log.chosen + 1)
  }

  /** Records a peer's report that all slots up to `index` are chosen. */
  observeChosen(index: number, from: string): void {
    if (index < this.knownChosen || (index === this.knownChosen && this.knownBy !== null)) return
    this.knownChosen = index
    this.knownBy = from
  }

  /**
   * The only member to learn from, if any: the leader of the highest ballot, while it is alive and up to date. It knows
   * every choice, so a member that claims more holds values that a majority has lost. Learning those would spread the
   * divergence.
   */
  get #soleSource(): string | null {
    const { leaderId, leaderBallot } = this.election
    if (leaderId === null || leaderBallot < this.highestSeen) return null
    const isUpToDate = this.proposer ? !this.proposer.isBehindReports : this.election.isAlive(leaderId, this.ticks)
    return isUpToDate ? leaderId : null
  }

  /** Requests chosen values from a member known to have more, preferably the leader. */
  sendLearn(): void {
    const { election, log, ticks } = this
    const isAhead = (id: string | null): id is string =>
      id !== null &&
      id !== this.id &&
      election.isAlive(id, ticks) &&
      (election.lastContact.get(id)?.heartbeat?.chosen ?? 0) > log.chosen
    const reportedBy = this.proposer?.reportedBy ?? null
    const source =
      [election.leaderId, reportedBy, this.knownBy, ...this.peerIds].find(isAhead) ?? reportedBy ?? this.knownBy
    if (source === null || source === this.id || source !== (this.#soleSource ?? source)) return
    this.learnSentTick = ticks
    this.send(source, { kind: 'learn', from: log.chosen + 1 })
  }

  /** Until a granted lease expires, this acceptor promises no other ballot, and does not campaign. */
  get isLeaseGranted(): boolean {
    return this.options.reads === 'lease' && this.ticks < this.lease.untilTick
  }

  /**
   * True if a granted lease forbids promising `ballot`. The holder is exempt, and so is its successor in a handover,
   * which passes the holder's ballot as `released`.
   */
  isBlockedByLease(ballot: Ballot, released: Ballot): boolean {
    return (
      this.isLeaseGranted &&
      (this.lease.ballot === 0 || (this.lease.ballot !== ballot && this.lease.ballot !== released))
    )
  }

  /** The proposer of `ballot`; null if unknown. */
  ownerOf(ballot: Ballot): string | null {
    return ballot === 0 ? null : this.history.owner(ordinalOf(ballot))
  }

  send(to: string, message: Message): void {
    this.sendNow.push({ to, message })
  }

  /** Sends a message once all writes so far are durable. */
  sendDurable(to: string, message: Message): void {
    this.sendWhenDurable.push({ to, message })
  }

  /** Encodes messages. Consecutive sends of the same message object share one encoding. */
  frames(outgoing: readonly Outgoing[]): Frame[] {
    let last: Message | null = null
    let bytes: Uint8Array
    return outgoing.map(({ to, message }) => {
      if (message !== last) bytes = encodeMessage(message)
      last = message
      return { to, kind: message.kind, bytes }
    })
  }

  fact(fact: PaxosFact): void {
    if (this.options.isWatched) this.facts.push(fact)
  }

  observeBallot(ballot: Ballot): void {
    if (ballot > this.highestSeen) this.highestSeen = ballot
  }

  /** Nothing below `ballot` is accepted from now on. */
  promise(ballot: Ballot): void {
    assert(ballot >= this.promised, 'a promise never goes back')
    if (ballot === this.promised) return
    this.promised = ballot
    this.observeBallot(ballot)
    this.events.push({ kind: 'term-changed', term: ballot })
  }

  /** Returns the hard state to persist, or null if no write is needed. `isWriting`: values are being written anyway. */
  takeHardState(isWriting: boolean): HardState | null {
    const isChanged = this.isHardStateChanged
    // Cap at the durable index: a write that replaces values may be torn, and the hint must not cover the old ones.
    const chosen = Math.min(this.log.chosen, this.log.durable)
    if (!isChanged && !(isWriting && this.isChosenHintDue && chosen > this.#written.chosen)) return null
    this.isChosenHintDue = false
    this.#written = { promised: this.promised, chosen: Math.max(chosen, this.#written.chosen) }
    return this.#written
  }

  /** The hard state to rewrite after a snapshot. */
  get hardState(): HardState {
    return { promised: this.promised, chosen: Math.min(this.log.chosen, this.log.durable) }
  }

  get isHardStateChanged(): boolean {
    return this.promised !== this.#written.promised || this.#areMembersUnwritten
  }

  /**
   * True if a new configuration took effect after the persisted chosen index. Without a write, a restart would need the
   * old members, which may be gone by then.
   */
  get #areMembersUnwritten(): boolean {
    const { chosen } = this.hardState
    // A joining node may know only the configuration of later slots. The first condition prevents endless rewrites.
    return chosen > this.#written.chosen && this.history.since(chosen + 1) > this.#written.chosen + 1
  }

  setRole(role: PaxosRole, why: string): void {
    const next = role === 'follower' && !this.isVoter ? 'learner' : role
    if (this.role === next) return
    this.role = next
    this.events.push({ kind: 'role-changed', role: next, term: this.proposer?.ballot ?? this.promised, why })
  }

  setLeader(id: string | null, ballot: Ballot): void {
    if (!this.election.setLeader(id, ballot, this.ticks)) return
    this.events.push({ kind: 'leader-changed', leaderId: id, term: ballot })
  }
}

/**
 * The state of one member; acceptor.ts, proposer.ts, learner.ts, ballot-election.ts and the files beside them act on
 * it.
 */
import { assert } from '#core/base'
import {
  INDEXES_RISE,
  Reach,
  type MachineConfig,
  type MachineEvent,
  type ReceivedSnapshot,
  type SafeReads,
  type ControlOutcome,
  type Frame,
} from '../machine'
import { BALLOTS_RISE, ordinalOf, type Ballot } from './ballot'
import type { Configuration, ConfigurationHistory } from './configuration'
import { Election } from './election-state'
import { Forwards, type TakenNumbers } from './forwards'
import { LogAges } from './log-ages'
import { encodeMessage } from './message-codec'
import { Proposals } from './proposals'
import type { Reign } from './reign'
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
  readonly forwards: Forwards
  readonly transfer: { incoming: IncomingSnapshot | null } = { incoming: null }
  readonly ages = new LogAges()
  /** The highest ballot promised, durable or not. */
  promised: Ballot
  /** The highest promise that is durable. */
  promisedDurable: Ballot
  /** By what is on disk, every slot up to here is chosen: who the members are after a restart. */
  chosenDurable: number
  /** How far ballots and slots that others speak of are believed. */
  readonly ballots: Reach
  readonly slots: Reach
  /** No ballot above this one was ever seen. */
  highestSeen: Ballot
  role: PaxosRole = 'follower'
  /** While candidate or leader. */
  reign: Reign | null = null
  ticks = 0
  /** The largest chosen index that anyone told of, and who. */
  knownChosen = 0
  knownBy: string | null = null
  /** The tick at which `log.chosen` last moved, or something was last asked for. */
  learnTick = 0
  /** The tick of the last request for chosen values; -1 for none under way. */
  learnAskedTick = -1
  /** Lease granted by this acceptor: other ballots are refused until this tick. Ballot 0: to whom is not known. */
  lease: { ballot: Ballot; untilTick: number } = { ballot: 0, untilTick: 0 }
  /** A snapshot was handed out to be installed: nothing is applied until it is. */
  isInstalling = false
  isRemoved = false
  isChosenHintDue = false
  reignEndedTick = 0
  /** What became of the leadership is told to whoever asked to hand it over. */
  endedHandover: { readonly token: number; readonly to: string; readonly untilTick: number } | null = null
  /** The forwarded commands that the last reign took. */
  lastReign: { readonly ballot: Ballot; readonly taken: Map<string, TakenNumbers> } | null = null
  sendNow: Outgoing[] = []
  sendWhenDurable: Outgoing[] = []
  safeReads: SafeReads[] = []
  droppedReads: number[] = []
  controls: { readonly token: number; readonly outcome: ControlOutcome }[] = []
  events: MachineEvent[] = []
  install: ReceivedSnapshot | null = null
  facts: PaxosFact[] = []
  /** Accepted in this turn, for whoever checks the protocol: becomes a fact once it is durable. */
  acceptances: { readonly asked: Ballot; readonly entry: Accepted }[] = []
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
    this.ballots = new Reach(hardState.promised, BALLOTS_RISE)
    this.slots = new Reach(log.last, INDEXES_RISE)
    this.#written = hardState
    this.forwards = new Forwards(config.random.integer(1, Number.MAX_SAFE_INTEGER))
    this.election = new Election(config.timing, config.random)
    // What this member granted before it stopped, and to whom, is not known: it waits for as long as any lease can
    // last.
    if (options.reads === 'lease' && hardState.promised > 0) this.lease = { ballot: 0, untilTick: options.leaseTicks }
    if (!this.isVoter) this.role = 'learner'
  }

  /** Of this member, in the newest configuration that knows it. */
  get ordinal(): number | null {
    return (
      this.history.newest.configuration.member(this.id)?.ordinal ??
      this.history.at(this.log.chosen + 1).member(this.id)?.ordinal ??
      null
    )
  }

  /** In the configuration of the next slot. */
  get isVoter(): boolean {
    return this.history.at(this.log.chosen + 1).isVoter(this.id)
  }

  /** Every other member of the configurations that still matter, each once. */
  get peerIds(): readonly string[] {
    return this.election.peers(this.history, this.id, this.ticks)
  }

  /** The configurations that decide about the slots that this member would propose next. */
  get window(): Configuration[] {
    return this.history.from(this.log.chosen + 1)
  }

  /** Someone says that all slots up to `index` are chosen. */
  noteChosen(index: number, from: string): void {
    if (index < this.knownChosen || (index === this.knownChosen && this.knownBy !== null)) return
    this.knownChosen = index
    this.knownBy = from
  }

  /**
   * The leader of the latest ballot, while it is heard and has all that was reported to it. It knows every choice, so a
   * member that claims more holds values which a majority has lost. Learning those would spread its divergence.
   */
  get #soleSource(): string | null {
    const { leaderId, leaderBallot } = this.election
    if (leaderId === null || leaderBallot < this.highestSeen) return null
    const isUpToDate = this.reign ? !this.reign.isBehindReports : this.election.hears(leaderId, this.ticks)
    return isUpToDate ? leaderId : null
  }

  /** Asks a member that is known to have more chosen slots, the leader first. */
  askToLearn(): void {
    const { election, log, ticks } = this
    const has = (id: string | null): id is string =>
      id !== null &&
      id !== this.id &&
      election.hears(id, ticks) &&
      (election.heard.get(id)?.heartbeat?.chosen ?? 0) > log.chosen
    const reportedBy = this.reign?.reportedBy ?? null
    const source =
      [election.leaderId, reportedBy, this.knownBy, ...this.peerIds].find(has) ?? reportedBy ?? this.knownBy
    if (source === null || source === this.id || source !== (this.#soleSource ?? source)) return
    this.learnAskedTick = ticks
    this.send(source, { kind: 'learn', from: log.chosen + 1 })
  }

  /**
   * An acceptor that granted a lease promises nothing to others until the lease has run out, and does not campaign
   * either.
   */
  get isLeaseGranted(): boolean {
    return this.options.reads === 'lease' && this.ticks < this.lease.untilTick
  }

  /**
   * Until then only the holder of the lease may have a promise, and the member that the holder hands over to:
   * `released` is the ballot it did so in.
   */
  isLeaseInTheWay(ballot: Ballot, released: Ballot): boolean {
    return (
      this.isLeaseGranted &&
      (this.lease.ballot === 0 || (this.lease.ballot !== ballot && this.lease.ballot !== released))
    )
  }

  ownerOf(ballot: Ballot): string | null {
    return ballot === 0 ? null : this.history.owner(ordinalOf(ballot))
  }

  send(to: string, message: Message): void {
    this.sendNow.push({ to, message })
  }

  sendDurable(to: string, message: Message): void {
    this.sendWhenDurable.push({ to, message })
  }

  /** Members that keep up get the very same message: it is encoded once. */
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

  saw(ballot: Ballot): void {
    if (ballot > this.highestSeen) this.highestSeen = ballot
  }

  /** Nothing below `ballot` is accepted from now on. */
  promise(ballot: Ballot): void {
    assert(ballot >= this.promised, 'a promise never goes back')
    if (ballot === this.promised) return
    this.promised = ballot
    this.saw(ballot)
    this.events.push({ kind: 'term-changed', term: ballot })
  }

  /** The hard state to write, or null where the last one written still stands. */
  takeHardState(isWriting: boolean): HardState | null {
    const isChanged = this.isHardStateChanged
    // Only what is durable: a write that replaces values may be torn, and the hint must never speak for the old ones.
    const chosen = Math.min(this.log.chosen, this.log.durable)
    if (!isChanged && !(isWriting && this.isChosenHintDue && chosen > this.#written.chosen)) return null
    this.isChosenHintDue = false
    this.#written = { promised: this.promised, chosen: Math.max(chosen, this.#written.chosen) }
    return this.#written
  }

  /** What is known for certain, for a record that stands behind a snapshot. */
  get hardState(): HardState {
    return { promised: this.promised, chosen: Math.min(this.log.chosen, this.log.durable) }
  }

  get isHardStateChanged(): boolean {
    return this.promised !== this.#written.promised || this.#areMembersUnwritten
  }

  /**
   * Other members have come into force since the chosen index was written. Those before them, who may be gone by then,
   * would be asked after a restart.
   */
  get #areMembersUnwritten(): boolean {
    const { chosen } = this.hardState
    // A node that joins may know members only of later slots: writing the same index again would change nothing,
    // without end.
    return chosen > this.#written.chosen && this.history.since(chosen + 1) > this.#written.chosen + 1
  }

  setRole(role: PaxosRole, why: string): void {
    const next = role === 'follower' && !this.isVoter ? 'learner' : role
    if (this.role === next) return
    this.role = next
    this.events.push({ kind: 'role-changed', role: next, term: this.reign?.ballot ?? this.promised, why })
  }

  setLeader(id: string | null, ballot: Ballot): void {
    if (!this.election.setLeader(id, ballot, this.ticks)) return
    this.events.push({ kind: 'leader-changed', leaderId: id, term: ballot })
  }
}

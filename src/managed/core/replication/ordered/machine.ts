/**
 * Primary-backup and chain replication as a `ProtocolMachine`. They differ only in the route of entries: a star around
 * the primary, or a line from head to tail. Inputs update the state, and `drain` produces the effects once per turn.
 * See docs/internals/protocols/primary-backup.md.
 *
 * A separate Raft group, the _configuration group_, decides the membership. A member adopts a configuration once it is
 * `received` and then `durable`. An _epoch_ is the period of one configuration, like a Raft term. A member is
 * _stranded_ if its epoch has been unable to commit for an election timeout. A _token_ is the number that identifies a
 * pending local request. A turn is one batch of a node's inputs, whose effects are handled together.
 */
import { ok, present } from '#core/base'
import { entryBytes, EntryLocations, type Entry } from '../../log'
import type {
  Committed,
  Control,
  Effects,
  LogEntryView,
  LogRecord,
  MachineStatus,
  Protocol,
  ProtocolMachine,
  ReadAdmission,
  RecordLocation,
  SnapshotHead,
} from '../../machine'
import type { GroupObservation, ReportedMember } from '#core/observation'
import { beginControl, settleControl } from './controls'
import { describe } from './describe'
import { tickJoining } from './joining'
import type { Write } from './journal'
import { decodeMessage, encodeNumber } from './messages'
import { isDiskStuck, syncPeers, sendHeartbeats, tickStuck } from './failure-detector'
import { read, serveReads, tickReads } from './reads'
import { receive } from './receive'
import { adoptConfiguration, proposeIfPeerExited, tickReconfiguration, receiveConfiguration } from './reconfiguration'
import { encodeRecord, Recovery } from './records'
import { commitAndAcknowledge, replicate, propose, tickReplication } from './replication'
import { installed } from './snapshots'
import { OrderedState, Output } from './state'

const ROUTES = { 'primary-backup': 'star', chain: 'line' } as const
export type OrderedName = keyof typeof ROUTES

export const orderedProtocol = (name: OrderedName): Protocol<OrderedMachine> => ({
  name,
  recover: (config) => {
    const locations = new EntryLocations(config.storage)
    const recovery = new Recovery(locations)
    return {
      record: (record) => recovery.record(record),
      snapshot: (head) => recovery.snapshot(head),
      finish: () => {
        const recovered = recovery.finish()
        return recovered.ok
          ? ok(new OrderedMachine(new OrderedState(config, ROUTES[name], recovered.value, locations), locations))
          : recovered
      },
    }
  },
})

export class OrderedMachine implements ProtocolMachine {
  readonly mayQuiesce = true
  readonly #state: OrderedState
  readonly #locations: EntryLocations
  #hasInput = false

  constructor(state: OrderedState, locations: EntryLocations) {
    this.#state = state
    this.#locations = locations
    syncPeers(state)
    // The configuration on disk may name members that this process was not started with.
    if (state.epoch.number > 0)
      this.#stateForInput().out.events.push({
        kind: 'members-changed',
        members: this.members,
        index: state.log.committed,
      })
  }

  /** Internal state, exposed for invariant checks. */
  get inspect(): Readonly<Pick<OrderedState, 'epoch' | 'log' | 'route'>> {
    return this.#state
  }

  /** Returns the state, and notes that the next `drain` may have effects. */
  #stateForInput(): OrderedState {
    this.#hasInput = true
    return this.#state
  }

  tick(): void {
    const state = this.#stateForInput()
    const isHeartbeat = state.ticks++ % state.config.timing.heartbeatTicks === 0
    const isStuck = isDiskStuck(state)
    state.ages.sample(state.ticks, state.log.lastIndex)
    tickReads(state, isHeartbeat && !isStuck)
    settleControl(state)
    if (state.isStranded) state.failProposals()
    if (isStuck) return tickStuck(state)
    if (isHeartbeat) sendHeartbeats(state)
    tickReplication(state, isHeartbeat)
    state.log.hintIfIdleSince(state.ticks - state.config.timing.electionTicks)
    tickJoining(state)
    tickReconfiguration(state)
  }

  /** Handles a hint that a member's process has exited. It counts only for a peer that has sent a heartbeat. */
  gone(memberId: string): void {
    const peer = this.#state.peers.get(memberId)
    if (peer?.alive) peer.hasExited = true
    proposeIfPeerExited(this.#stateForInput())
  }

  receive(from: string, bytes: Uint8Array): string | null {
    const message = decodeMessage(bytes)
    if (message !== null) receive(this.#stateForInput(), from, message)
    return message?.kind ?? null
  }

  propose(commands: readonly Uint8Array[], tokens: readonly number[]): void {
    const state = this.#stateForInput()
    for (const [i, command] of commands.entries()) propose(state, command, tokens[i] as number)
  }

  /** Starts a linearizable read. `here`: serve it on this member instead of redirecting the client. */
  read(token: number, here = false): ReadAdmission {
    return read(this.#stateForInput(), token, here)
  }

  control(token: number, control: Control): void {
    beginControl(this.#stateForInput(), token, control)
  }

  receiveConfiguration(configuration: Uint8Array): void {
    receiveConfiguration(this.#stateForInput(), configuration)
    // The process that exited may also have led the configuration group. That group delivers the configuration again
    // when it has a new leader, so retry now.
    proposeIfPeerExited(this.#state)
  }

  /** Records where in storage the records of a write were placed. */
  located(completion: unknown, locations: readonly RecordLocation[]): void {
    this.#locations.addAll((completion as Write).marks, locations)
  }

  persisted(): void {
    const state = this.#stateForInput()
    state.durable = state.log.written() ?? state.durable
  }

  applied(index: number): void {
    this.#state.log.appliedTo(index)
  }

  snapshotMeta(index: number): Uint8Array {
    return encodeNumber(present(this.#state.log.term(index), 'what was just applied is in the log'))
  }

  snapshotDurable(head: SnapshotHead): void {
    const { log, config } = this.#state
    log.compact(head.index, config.limits.trailingEntriesMax)
    this.#locations.forgetBefore(log.firstIndex)
  }

  installed(head: SnapshotHead): void {
    this.#stateForInput().isInstalling = false
    installed(this.#state, head)
    this.#locations.clear()
  }

  installRefused(): void {
    this.#stateForInput().isInstalling = false
  }

  hardRecords(): readonly LogRecord[] {
    return [encodeRecord({ kind: 'configuration', configuration: this.#state.received })]
  }

  oldestNeeded(): RecordLocation | null {
    return this.#locations.oldest()
  }

  get hasEffects(): boolean {
    return this.#hasInput || (this.#state.log.hasToApply && !this.#state.isInstalling)
  }

  drain(): Effects {
    const state = this.#state
    const {
      log,
      isInstalling,
      config: { limits },
    } = state
    if (!isInstalling && state.durable.epoch > state.epoch.number) adoptConfiguration(state)
    if (!isInstalling && state.epoch.isParticipating) {
      commitAndAcknowledge(state)
      replicate(state)
    }
    serveReads(state)
    const { send, reconfigure, install, refused, safeReads, droppedReads, controls, events } = state.out
    const apply = isInstalling ? [] : log.takeCommitted(limits.applyBytesMax).map((entry) => this.#toCommitted(entry))
    state.out = new Output()
    this.#hasInput = false
    return {
      persist: log.takeWrite(state.ticks, limits.appendBytesMax),
      send,
      reconfigure,
      install,
      apply,
      checkpoint: false,
      refused,
      safeReads,
      droppedReads,
      controls,
      events,
    }
  }

  #toCommitted(entry: Entry): Committed {
    const state = this.#state
    const token = state.proposals.get(entry.index) ?? 0
    if (state.proposals.delete(entry.index)) state.proposedBytes -= entryBytes(entry)
    return { index: entry.index, command: commandOf(entry), token }
  }

  get members(): readonly ReportedMember[] {
    return this.#state.epoch.reportedMembers
  }

  status(): MachineStatus {
    const { log, epoch, role, leaderId, acceptsWrites } = this.#state
    return {
      role,
      isLeader: acceptsWrites,
      term: epoch.number,
      leaderId,
      firstIndex: log.firstIndex,
      lastIndex: log.lastIndex,
      lastTerm: log.lastTerm,
      persistedIndex: log.persisted,
      committedIndex: log.committed,
      appliedIndex: log.applied,
    }
  }

  describe(): GroupObservation {
    return describe(this.#state)
  }

  entries(from: number, to: number): readonly LogEntryView[] {
    const { log } = this.#state
    const [first, end] = [Math.max(from, log.firstIndex), Math.min(to, log.lastIndex + 1)]
    const views: LogEntryView[] = []
    while (first + views.length < end) {
      for (const entry of log.slice(first + views.length, end, Infinity))
        views.push({ index: entry.index, term: entry.term, kind: entry.kind, command: commandOf(entry) })
    }
    return views
  }
}

const commandOf = ({ kind, data }: Entry): Uint8Array | null => (kind === 'command' ? data : null)

/**
 * Multi-Paxos as a pure `ProtocolMachine`. In each turn the driver feeds in inputs, then calls `drain` for the effects.
 * Inputs of a turn share one write and its messages; this batching provides the throughput.
 *
 * Safety depends on five rules:
 *
 * - A promise or acceptance is sent only after its write is durable (`persist.thenSend`).
 * - A ballot has one proposer, which never reuses it after a restart: prepares wait until its own promise is durable.
 * - In each slot, the proposer proposes the highest-ballot value that phase 1 reported.
 * - A value is chosen by a majority of the slot's configuration in one ballot. The proposer's own acceptor counts only
 *   once its write is durable.
 * - A value is identified by its slot and the ballot that first proposed it, so a client's proposal is completed only
 *   by its own value.
 *
 * A _token_ is the number that identifies a pending local request. `state.proposer` is non-null only on a candidate or
 * leader. It is _prepared_ once a quorum has promised, and _leading_ once it may run phase 2. The _chosen index_
 * (`chosen`) is the slot up to which all values are known to be chosen. `alpha` is the pipeline window: a membership
 * change chosen in slot i takes effect at slot i + alpha. A _fact_ is an event recorded for the simulator's invariant
 * checks, only if `isWatched` is set.
 */
import { assert, unreachable } from '#core/base'
import { frameRefused } from '../machine'
import type {
  Committed,
  Control,
  Effects,
  LogEntryView,
  LogRecord,
  MachineStatus,
  Persist,
  ProtocolMachine,
  ReadAdmission,
  RecordLocation,
  SnapshotHead,
} from '../machine'
import type { GroupObservation, ReportedMember } from '#core/observation'
import type { Ballot } from './ballot'
import { memberGone, sendHeartbeats, tickElection } from './ballot-election'
import { decodeSnapshotMeta, encodeSnapshotMeta } from './configuration-codec'
import { describe, leaderIdOf } from './describe'
import { splitIntoRuns } from './entry-codec'
import { forwardProposals, forwardRead, tickForwards } from './forwarding'
import { tickEndedHandover, tickHandover, transferLeadership } from './handover'
import { PaxosInspector } from './inspect'
import { advanceChosen, tickLearner } from './learner'
import { receive } from './dispatch'
import { decodeMessage } from './message-codec'
import { ownPromiseDurable, stepDown, windowMoved } from './phase-one'
import { canFillSlots, fillSlots, ownAcceptDurable, replicate, tickProposer } from './proposer'
import { canServeReads, serveReads, tickReads } from './read-service'
import { changeMembers, checkMembership, tickMembers } from './reconfiguration'
import { acceptedRecord, decodeForwarded, hardStateRecord } from './record-codec'
import { entryBytes } from './slot-log'
import { refusalOf } from './refusal'
import { tickSnapshotTransfer } from './snapshot-transfer'
import type { PaxosState } from './state'
import type { Accepted, PaxosFact } from './types'

/** Election timeouts after stepping down until proposals in undecided slots are reported as unknown. */
const SETTLE_TIMEOUTS = 4

/** The completion handle of one write: what becomes durable with it. */
interface Write {
  readonly promised: Ballot
  /** The chosen index that the write records; 0 if none. */
  readonly chosen: number
  /** Each record's slots; null for a record without any. */
  readonly slots: readonly ({ readonly from: number; readonly to: number; readonly ballot: Ballot } | null)[]
  /** For invariant checks: the accepted values, each with the ballot of its accept message (`asked`). */
  readonly acceptances: readonly { readonly asked: Ballot; readonly entry: Accepted }[]
}

export class PaxosMachine implements ProtocolMachine {
  readonly #state: PaxosState
  readonly inspect: PaxosInspector
  /** The events of the last drained turn, for invariant checks. Empty unless `isWatched` is set. */
  facts: readonly PaxosFact[] = []

  constructor(state: PaxosState) {
    this.#state = state
    this.inspect = new PaxosInspector(state)
  }

  tick(): void {
    const state = this.#state
    state.ticks++
    state.isChosenHintDue = true
    tickElection(state)
    tickLearner(state)
    tickSnapshotTransfer(state)
    tickForwards(state)
    tickEndedHandover(state)
    const { proposer } = state
    if (proposer) {
      tickProposer(state, proposer)
      if (proposer.isLeading) {
        state.ages.sample(state.ticks, state.log.last)
        tickReads(state, proposer)
        tickHandover(state, proposer)
        tickMembers(state, proposer)
        checkMembership(state)
      }
    } else if (
      state.proposals.hasPlaced &&
      state.ticks - state.steppedDownTick >= SETTLE_TIMEOUTS * state.config.timing.electionTicks
    ) {
      state.proposals.forget(Number.MAX_SAFE_INTEGER, 'leadership-lost')
    }
  }

  /** Handles a hint that a member's process has exited. */
  gone(memberId: string): void {
    memberGone(this.#state, memberId)
  }

  /** An idle group may slow its ticks, unless they measure a lease. */
  get mayQuiesce(): boolean {
    return this.#state.options.reads !== 'lease'
  }

  receive(from: string, bytes: Uint8Array): string | null {
    const message = from === this.#state.id ? null : decodeMessage(bytes)
    if (message === null) return null
    const refusal = refusalOf(this.#state, from, message)
    if (refusal === null) receive(this.#state, from, message)
    else this.#state.events.push(frameRefused(from, refusal))
    return message.kind
  }

  propose(commands: readonly Uint8Array[], tokens: readonly number[]): void {
    const state = this.#state
    const { proposals, proposer } = state
    if (!proposer?.isLeading) {
      if (!proposer && forwardProposals(state, commands, tokens)) return
      for (const token of tokens) proposals.refuse(token, { kind: 'not-leader', leaderId: leaderIdOf(state) })
      return
    }
    for (const [i, data] of commands.entries()) {
      const token = tokens[i] as number
      if (proposer.handover || !proposals.hasRoom(state.config.limits)) proposals.refuse(token, { kind: 'busy' })
      else proposals.enqueue({ kind: 'command', data, token })
    }
  }

  /** Starts a linearizable read. `here`: a follower serves it with the leader's read index instead of redirecting. */
  read(token: number, here = false): ReadAdmission {
    const state = this.#state
    const { proposer } = state
    const { readsWaitingMax } = state.config.limits
    if (proposer?.isLeading) {
      if (proposer.reads.waiting >= readsWaitingMax) return { kind: 'busy' }
      proposer.reads.add({ kind: 'own', token })
      return { kind: 'waiting' }
    }
    if (state.forwards.reads.size >= readsWaitingMax) return { kind: 'busy' }
    if (!proposer && (here || state.options.forwarding) && forwardRead(state, token)) return { kind: 'waiting' }
    return { kind: 'not-leader', leaderId: leaderIdOf(state) }
  }

  control(token: number, control: Control): void {
    switch (control.kind) {
      case 'transfer-leadership':
        return transferLeadership(this.#state, token, control.to)
      case 'change-members':
        return changeMembers(this.#state, token, control.changes, control.mode)
      default:
        return unreachable(control)
    }
  }

  /** Records where in storage the records of a write were placed. */
  located(completion: unknown, locations: readonly RecordLocation[]): void {
    const { slots } = completion as Write
    for (const [i, run] of slots.entries()) if (run) this.#state.log.located(run.from, run.to, locations[i] as number)
  }

  persisted(completion: unknown): void {
    const state = this.#state
    const { promised, chosen, slots, acceptances } = completion as Write
    if (promised > state.promisedDurable) {
      state.promisedDurable = promised
      state.fact({ kind: 'promised', ballot: promised })
    }
    for (const run of slots) if (run) state.log.persisted(run.from, run.to, run.ballot)
    for (const { asked, entry } of acceptances) state.fact({ kind: 'accepted', asked, entry })
    if (state.proposer && state.promisedDurable >= state.proposer.ballot) ownPromiseDurable(state)
    for (const run of slots) if (run) ownAcceptDurable(state, run.from, run.to, run.ballot)
    state.chosenDurable = Math.max(state.chosenDurable, chosen)
  }

  applied(index: number): void {
    this.#state.log.appliedTo(index)
    this.#state.history.trim(index + 1)
  }

  snapshotMeta(index: number, _state: Uint8Array): Uint8Array {
    const { history, options, log } = this.#state
    assert(index <= log.applied, 'a snapshot covers only applied slots')
    const current = history.at(index + 1)
    // Exclude configurations that were chosen in slots after `index`.
    const steps = history.steps.filter(
      ({ from, configuration }) => configuration === current || (from > index + 1 && from <= index + options.alpha),
    )
    return encodeSnapshotMeta({ alpha: options.alpha, steps })
  }

  snapshotDurable(head: SnapshotHead): void {
    const { log, config } = this.#state
    log.trim(Math.min(head.index, log.applied) - config.limits.trailingEntriesMax + 1)
  }

  installed(head: SnapshotHead): void {
    const state = this.#state
    state.isInstalling = false
    if (head.index <= state.log.applied) return
    const meta = decodeSnapshotMeta(head.meta)
    assert(meta !== null, 'a snapshot that was accepted can be read')
    const { proposer, log, history } = state
    // A snapshot does not record the ballots of its slots. This leader's proposals in them may have lost to a higher
    // ballot.
    if (proposer?.isLeading && proposer.nextSlot > log.chosen + 1 && head.index > log.chosen)
      stepDown(state, 'others chose without this leader')
    state.proposals.forget(head.index, 'leadership-lost')
    log.installed(head.index)
    // Later slots may have been learnt while the snapshot was being installed.
    const laterSteps = history.steps.filter(({ from }) => from > head.index + state.options.alpha)
    history.reset([...meta.steps, ...laterSteps])
    state.events.push({
      kind: 'members-changed',
      members: state.history.newest.configuration.reportedMembers(),
      index: head.index,
    })
    state.learnTick = state.ticks
    state.learnSentTick = -1
    checkMembership(state)
    advanceChosen(state)
    windowMoved(state)
  }

  /** The driver rejected the snapshot, so another one will be requested. */
  installRefused(_head: SnapshotHead): void {
    this.#state.isInstalling = false
    this.#state.learnSentTick = this.#state.ticks
  }

  hardRecords(): readonly LogRecord[] {
    return [hardStateRecord(this.#state.hardState)]
  }

  oldestNeeded(): RecordLocation | null {
    return this.#state.log.locations.oldest()
  }

  get hasEffects(): boolean {
    const state = this.#state
    return (
      state.log.hasUnwritten ||
      state.isHardStateChanged ||
      state.sendNow.length > 0 ||
      state.sendWhenDurable.length > 0 ||
      (state.log.hasToApply && !state.isInstalling) ||
      state.install !== null ||
      state.safeReads.length > 0 ||
      state.droppedReads.length > 0 ||
      state.proposals.refused.length > 0 ||
      state.controls.length > 0 ||
      state.events.length > 0 ||
      canServeReads(state) ||
      state.facts.length > 0 ||
      canFillSlots(state)
    )
  }

  drain(): Effects {
    const state = this.#state
    const { proposer } = state
    if (proposer?.isLeading) {
      fillSlots(state, proposer)
      replicate(state, proposer)
      serveReads(state, proposer)
    }
    if (state.election.isHeartbeatDue) sendHeartbeats(state)
    // Comes first, because a proposal that lost its slot is added to `refused`.
    const apply = this.#takeChosen()
    const persist = this.#takePersist()
    const effects: Effects = {
      persist,
      apply,
      send: state.frames(state.sendNow),
      install: state.install,
      checkpoint: false,
      refused: state.proposals.refused,
      safeReads: state.safeReads,
      droppedReads: state.droppedReads,
      controls: state.controls.filter(({ token }) => token > 0),
      events: state.events,
    }
    state.sendNow = []
    state.install = null
    state.proposals.refused = []
    state.safeReads = []
    state.droppedReads = []
    state.controls = []
    state.events = []
    this.facts = state.facts
    state.facts = []
    return effects
  }

  #takePersist(): Persist | null {
    const state = this.#state
    const isWriting = state.log.hasUnwritten
    const hardState = state.takeHardState(isWriting)
    const records: LogRecord[] = []
    const slots: Write['slots'][number][] = []
    if (hardState) {
      records.push(hardStateRecord(hardState))
      slots.push(null)
    }
    for (const run of splitIntoRuns(state.log.takeUnwritten())) {
      for (const part of splitRun(run, state.config.limits.appendBytesMax)) {
        const first = part[0] as Accepted
        records.push(acceptedRecord(part))
        slots.push({ from: first.slot, to: first.slot + part.length - 1, ballot: first.ballot })
      }
    }
    if (records.length === 0 && state.sendWhenDurable.length === 0) return null
    const completion: Write = {
      promised: state.promised,
      chosen: hardState?.chosen ?? 0,
      slots,
      acceptances: state.acceptances,
    }
    const thenSend = state.frames(state.sendWhenDurable)
    state.sendWhenDurable = []
    state.acceptances = []
    return { records, thenSend, completion }
  }

  /**
   * Removes and returns the chosen values to apply, each with the token of the local proposal that it completes, or 0.
   */
  #takeChosen(): Committed[] {
    const state = this.#state
    if (state.isInstalling) return []
    return state.log.takeChosen(state.config.limits.applyBytesMax).map((accepted) => {
      const { slot: index, origin, kind, data } = accepted
      const token = state.proposals.settle(index, origin, leaderIdOf(state))
      if (kind === 'command') return { index, command: data, token }
      if (kind !== 'forwarded') return { index, command: null, token: 0 }
      const forwarded = decodeForwarded(data)
      if (!forwarded) return { index, command: null, token: 0 }
      const isOwn = forwarded.nodeId === state.id && forwarded.incarnation === state.forwards.incarnation
      return {
        index,
        command: forwarded.command,
        token: isOwn ? state.forwards.take('proposals', forwarded.sequence) : 0,
      }
    })
  }

  get members(): readonly ReportedMember[] {
    return this.#state.history.newest.configuration.reportedMembers()
  }

  status(): MachineStatus {
    const state = this.#state
    const { log } = state
    return {
      role: state.role,
      isLeader: state.role === 'leader',
      term: state.promised,
      leaderId: leaderIdOf(state),
      firstIndex: log.first,
      lastIndex: log.last,
      highestTerm: log.highestBallot,
      persistedIndex: log.durable,
      committedIndex: log.chosen,
      appliedIndex: log.applied,
    }
  }

  describe(): GroupObservation {
    return describe(this.#state)
  }

  entries(from: number, to: number): readonly LogEntryView[] {
    const { log } = this.#state
    const views: LogEntryView[] = []
    for (let slot = Math.max(from, log.first); slot < to && slot <= log.last; slot++) {
      const accepted = this.inspect.accepted(slot)
      if (accepted) views.push(viewOf(accepted))
    }
    return views
  }
}

function viewOf({ slot, ballot, kind, data }: Accepted): LogEntryView {
  const forwarded = kind === 'forwarded' ? decodeForwarded(data) : null
  const command = kind === 'command' ? data : (forwarded?.command ?? null)
  return { index: slot, term: ballot, kind: kind === 'forwarded' ? 'command' : kind, command }
}

/** Splits a run into parts of at most `bytesMax`, but at least one entry each. */
function splitRun(run: readonly Accepted[], bytesMax: number): (readonly Accepted[])[] {
  const parts: (readonly Accepted[])[] = []
  let start = 0
  let bytes = 0
  for (const [i, entry] of run.entries()) {
    bytes += entryBytes(entry)
    if (i === start || bytes <= bytesMax) continue
    parts.push(run.slice(start, i))
    start = i
    bytes = entryBytes(entry)
  }
  parts.push(start === 0 ? run : run.slice(start))
  return parts
}

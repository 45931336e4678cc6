/**
 * Drives one protocol machine through a sequence of inputs, with an in-memory log as its disk. The model checker
 * restores a node's state by replaying its inputs here from the first start.
 *
 * The `Subject` adapts a protocol. Its `campaignMessages` make a member campaign, `preVoteReply` grants pre-votes at
 * once, and `trustsLeader` means that a follower still ignores candidates.
 */
import { assert, present, utf8Encode, type Random } from '#core/base'
import type {
  Frame,
  LogRecord,
  MachineConfig,
  MachineLimits,
  ProtocolMachine,
  RecoveredRecord,
  SnapshotSource,
} from '../../core/machine'
import type { Subject } from './types'

export type NodeInput =
  | { readonly kind: 'deliver'; readonly from: string; readonly bytes: Uint8Array }
  /** The election timeout expires. */
  | { readonly kind: 'timeout' }
  /** A heartbeat interval passes at a leader. */
  | { readonly kind: 'beat' }
  | { readonly kind: 'propose'; readonly number: number }
  | { readonly kind: 'crash' }

export interface NodeStep {
  readonly input: NodeInput
  /**
   * The process crashes before this input's write is durable. Messages that do not wait for the write are still sent.
   */
  readonly isWriteLost: boolean
}

/** Far beyond what a search can reach, because fingerprints do not record how close a limit is. */
const LIMITS: MachineLimits = {
  commandBytesMax: 1024,
  readsWaitingMax: 16,
  appendBytesMax: 1 << 16,
  inflightMessagesMax: 64,
  inflightBytesMax: 1 << 16,
  uncommittedBytesMax: 1 << 16,
  logWindowBytesMax: 1 << 20,
  applyBytesMax: 1 << 16,
  trailingEntriesMax: 64,
  snapshotChunkBytes: 1024,
  snapshotBytesMax: 4096,
}
/** The limit on a scope's terms plus proposals. Below it, no log fills a window of `LIMITS`. */
export const ENTRIES_MAX = 16
const HEARTBEAT_TICKS = 1
/** A timeout input that has had no effect after this many ticks is abandoned. */
const TIMEOUT_TICKS_MAX = 64
/** A machine must run out of effects within this many drains. */
const TURNS_MAX = 100
const NO_SNAPSHOTS: SnapshotSource = { latest: () => null, read: () => null }
/** Always returns the largest integer, so that the search, not chance, decides when a node campaigns. */
const LARGEST: Random = { next: () => 0, integer: (low, high) => Math.max(low, high - 1) }

export class NodeRun<Machine extends ProtocolMachine> {
  readonly #subject: Subject<Machine>
  readonly #config: MachineConfig
  readonly #ids: readonly string[]
  /** Every durable record. A record's location is its index here. */
  readonly #records: LogRecord[] = []
  machine: Machine
  /** Sent by the last step. */
  sent: Frame[] = []
  /** Whether the last step requested a write. */
  hasWritten = false
  /** Whether the last step delivered a message that no correct member could have sent to this one. */
  hasRejected = false
  #token = 0

  constructor(subject: Subject<Machine>, ids: readonly string[], nodeId: string) {
    this.#subject = subject
    this.#ids = ids
    this.#config = {
      groupId: 'g',
      nodeId,
      members: ids.map((id) => ({ id, name: id, address: id, voter: true })),
      timing: { tickMs: 1, electionTicks: subject.electionTicks, heartbeatTicks: HEARTBEAT_TICKS },
      random: LARGEST,
      storage: { read: (location) => present(this.#records[location], 'a record exists at the location') },
      snapshots: NO_SNAPSHOTS,
      limits: LIMITS,
    }
    this.machine = this.#recover()
    this.#drainRecovery()
  }

  /** A new machine, recovered from the current contents of the disk. */
  get restarted(): Machine {
    return this.#recover()
  }

  #recover(): Machine {
    const recovery = this.#subject.protocol(this.#config.nodeId).recover(this.#config)
    for (const [location, record] of this.#records.entries()) {
      const found: RecoveredRecord = { ...record, location }
      assert(recovery.record(found).ok, 'a record that was written can be read')
    }
    const finished = recovery.finish()
    if (!finished.ok) throw new Error(finished.error.message)
    return finished.value
  }

  /** Executes one step and all its effects. */
  take({ input, isWriteLost }: NodeStep): void {
    this.sent = []
    this.hasWritten = false
    this.hasRejected = false
    switch (input.kind) {
      case 'deliver':
        this.machine.receive(input.from, input.bytes)
        break
      case 'timeout':
        this.#timeOut()
        break
      case 'beat':
        for (let i = 0; i < HEARTBEAT_TICKS; i++) this.machine.tick()
        break
      case 'propose':
        this.machine.propose([utf8Encode(`c${input.number}`)], [++this.#token])
        break
      case 'crash':
        break
    }
    this.#drain(isWriteLost)
    if (isWriteLost || input.kind === 'crash') {
      this.machine = this.#recover()
      this.#drainRecovery()
    }
    this.#expireStickiness()
  }

  /** Ticks until the node enters a new term or starts a pre-vote. */
  #timeOut(): void {
    const { preVoteReply, campaignMessages, isQuietUntilTimeout } = this.#subject
    const { nodeId } = this.#config
    const before = this.machine.status()
    for (let ticks = 0; ticks < TIMEOUT_TICKS_MAX; ticks++) {
      for (const { from, bytes } of campaignMessages?.(this.#ids, nodeId) ?? []) this.machine.receive(from, bytes)
      this.machine.tick()
      const { role, term } = this.machine.status()
      if (term !== before.term || (role !== before.role && role !== 'follower')) break
      if (isQuietUntilTimeout && this.machine.hasEffects) break
    }
    if (!preVoteReply) return
    const effects = this.machine.drain()
    assert(effects.persist === null, 'a pre-vote writes nothing')
    for (const { to, kind, bytes } of effects.send) {
      const reply = preVoteReply(kind, bytes)
      if (reply) this.machine.receive(to, reply)
    }
  }

  /** Ticks until a follower's leader stickiness has expired, so that it would grant a vote again. */
  #expireStickiness(): void {
    const ticksMax = 2 * this.#config.timing.electionTicks
    for (
      let ticks = 0;
      this.machine.status().role === 'follower' && this.#subject.trustsLeader(this.machine);
      ticks++
    ) {
      assert(ticks < ticksMax, 'leader stickiness ends with an election timeout')
      this.machine.tick()
      this.#drain(false)
    }
  }

  /** Runs the effects of a newly recovered machine, if it has any. */
  #drainRecovery(): void {
    if (this.machine.hasEffects) this.#drain(false)
  }

  /**
   * Drains effects as the real driver does: once after every input and write, then until none are left. With
   * `isWriteLost`, no write becomes durable, and the messages that wait for one are never sent.
   */
  #drain(isWriteLost: boolean): void {
    for (let turns = 0, isDue = true; isDue; turns++) {
      assert(turns < TURNS_MAX, 'a machine runs out of effects')
      const { persist, send, apply, install, events } = this.machine.drain()
      assert(install === null, 'there are no snapshots in this scope')
      this.sent.push(...send)
      this.hasRejected ||= events.some((event) => event.kind === 'misbehaviour' && event.refusal !== undefined)
      const last = apply.at(-1)
      if (last) this.machine.applied(last.index)
      isDue = persist !== null || this.machine.hasEffects
      if (!persist) continue
      this.hasWritten = true
      if (isWriteLost) return
      const first = this.#records.length
      this.#records.push(...persist.records)
      if (persist.records.length > 0)
        this.machine.located(
          persist.completion,
          persist.records.map((_, i) => first + i),
        )
      this.sent.push(...persist.thenSend)
      this.machine.persisted(persist.completion)
    }
  }
}

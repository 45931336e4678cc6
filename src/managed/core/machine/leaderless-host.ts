/**
 * Adapts a leaderless protocol (`LeaderlessMachine`) to `ProtocolMachine`, so that the driver can run it. The adapter
 * numbers the protocol's records, which gives snapshots an index, and withholds all messages and replies until the
 * records written before them are durable.
 *
 * The _driver_ is the runtime that feeds a machine its inputs and performs its disk and network I/O.
 */
import { ByteReader, ByteWriter, fail, ok, present, t } from '#core/base'
import type { Alarm, GroupObservation, ReportedMember } from '#core/observation'
import type { Control, ControlOutcome } from './control'
import type {
  Effects,
  Frame,
  MachineEvent,
  MachineRecovery,
  MachineStatus,
  Protocol,
  ProtocolMachine,
  ProtocolName,
} from './machine'
import type { LogRecord } from './records'
import type { SnapshotHead } from './snapshot'
import type { LeaderlessConfig, LeaderlessMachine, LeaderlessOutput } from './leaderless'
import type { LeaderlessResponse, LeaderlessRequest } from './leaderless-requests'

/** Backpressure: while more bytes than this wait for the disk, the protocol gets no inputs. */
const HELD_BYTES_MAX = 32 * 1024 * 1024
/** Memory cost of a frame or reply, in addition to its payload. */
const OVERHEAD_BYTES = 128
const ALARM_TTL_MS = 60_000
const NONE: readonly never[] = []
const NO_CONTROL: ControlOutcome = {
  kind: 'refused',
  code: 'not-supported',
  message: 'This cluster has no leader, and its members are fixed.',
}

type OpenMachine<Machine> = (config: LeaderlessConfig, out: LeaderlessOutput) => Machine

/** The records, messages and replies produced between two `drain` calls. */
class Turn {
  readonly records: LogRecord[] = []
  readonly frames: Frame[] = []
  readonly answers: LeaderlessResponse[] = []
  readonly controls: Effects['controls'][number][] = []
  bytes = 0
}

export class LeaderlessHost<Machine extends LeaderlessMachine = LeaderlessMachine> implements ProtocolMachine {
  /** The hosted protocol's machine. */
  readonly store: Machine
  readonly #config: LeaderlessConfig
  #turn = new Turn()
  /** Durable turns whose replies the driver has not drained yet. */
  #released: Turn[] = []
  #events: MachineEvent[] = []
  readonly #alarms = new Map<string, { readonly text: string; readonly untilTick: number }>()
  #ticks = 0
  #hasInputs = false
  #heldBytes = 0
  /** Record numbers: the last written, the last durable, and the last included in a snapshot. */
  #written = 0
  #durable = 0
  #compacted = 0

  constructor(config: LeaderlessConfig, open: OpenMachine<Machine>) {
    this.#config = config
    this.store = open(config, {
      write: ({ type, payload }) => {
        this.#hold(payload.length).records.push({
          type,
          payload: new ByteWriter().varint(++this.#written).raw(payload).bytes,
        })
      },
      send: (frame) => {
        this.#hold(frame.bytes.length).frames.push(frame)
      },
      respond: (token, outcome) => {
        this.#hold('reply' in outcome ? outcome.reply.length : 0).answers.push({ token, outcome })
      },
      emit: (event) => {
        this.#events.push(event)
      },
      alarm: (code, text) => {
        this.#alarms.set(code, { text, untilTick: this.#ticks + ALARM_TTL_MS / config.timing.tickMs })
      },
    })
  }

  /**
   * Restores the machine at startup. Records are interleaved with a snapshot's chunks, so only their numbers show which
   * of them it includes.
   */
  recovery(): MachineRecovery<this> {
    let recovered: (LogRecord & { readonly index: number })[] = []
    return {
      state: this.store,
      record: ({ type, payload }) => {
        const reader = new ByteReader(payload)
        recovered.push({ type, index: reader.varint(), payload: reader.raw(reader.left) })
        return ok()
      },
      snapshot: (head) => {
        recovered = recovered.filter(({ index }) => index > head.index)
        this.#written = this.#compacted = head.index
        return ok()
      },
      finish: () => {
        if (!recovered.splice(0).every((record) => record.index === ++this.#written && this.store.replay(record))) {
          return fail(
            'corrupt',
            t`Record ${this.#written} of the log is missing or cannot be read.`,
            t`Rebuild this member from the others.`,
          )
        }
        this.#durable = this.#written
        this.store.start()
        return ok(this)
      },
    }
  }

  /** Counts `bytes` as waiting for the disk, and returns the current turn. */
  #hold(bytes: number): Turn {
    this.#turn.bytes += bytes + OVERHEAD_BYTES
    this.#heldBytes += bytes + OVERHEAD_BYTES
    return this.#turn
  }

  get #isFull(): boolean {
    return this.#heldBytes > HELD_BYTES_MAX
  }

  tick(): void {
    this.#ticks++
    if (this.#isFull) return
    this.store.tick()
    this.store.endTurn?.()
  }

  /** Returns the message kind for metrics: `unread` if backpressure dropped it, null if it is malformed. */
  receive(from: string, bytes: Uint8Array): string | null {
    if (this.#isFull) return 'unread'
    this.#hasInputs = true
    return this.store.receive(from, bytes)
  }

  /** Returns false if backpressure rejects the request. */
  request(request: LeaderlessRequest): boolean {
    if (this.#isFull) return false
    this.#hasInputs = true
    this.store.request(request)
    return true
  }

  control(token: number, control: Control): void {
    this.#hold(0).controls.push({ token, outcome: this.store.control?.(control) ?? NO_CONTROL })
  }

  persisted(completion: unknown): void {
    const turn = completion as Turn
    this.#durable += turn.records.length
    this.#heldBytes -= turn.bytes
    if (turn.answers.length + turn.controls.length > 0) this.#released.push(turn)
  }

  get hasEffects(): boolean {
    return this.#hasInputs || this.#turn.bytes > 0 || this.#released.length + this.#events.length > 0
  }

  drain(): Effects {
    if (this.#hasInputs) this.store.endTurn?.()
    this.#hasInputs = false
    const [turn, released, events] = [this.#turn, this.#released, this.#events]
    if (turn.bytes > 0) this.#turn = new Turn()
    this.#released = []
    this.#events = []
    return {
      persist: turn.bytes === 0 ? null : { records: turn.records, thenSend: turn.frames, completion: turn },
      // There is nothing to execute. This only advances the driver's applied index, at which it takes snapshots.
      apply: turn.records.length === 0 ? NONE : [{ index: this.#written, command: null, token: 0 }],
      answers: released.length === 0 ? NONE : released.flatMap(({ answers }) => answers),
      controls: released.length === 0 ? NONE : released.flatMap(({ controls }) => controls),
      events,
      send: NONE,
      install: null,
      checkpoint: false,
      refused: NONE,
      safeReads: NONE,
      droppedReads: NONE,
    }
  }

  snapshotDurable(head: SnapshotHead): void {
    this.#compacted = head.index
  }

  get members(): readonly ReportedMember[] {
    return this.store.members ?? this.#config.members
  }

  /** The indexes count this member's own records, and are not comparable between members. */
  status(): MachineStatus {
    return {
      role: 'replica',
      isLeader: false,
      term: 0,
      leaderId: null,
      firstIndex: this.#compacted + 1,
      lastIndex: this.#written,
      persistedIndex: this.#durable,
      committedIndex: this.#durable,
      appliedIndex: this.#durable,
    }
  }

  describe(): GroupObservation {
    return this.store.describe()
  }

  alarms(): readonly Alarm[] {
    return [...this.#alarms].flatMap(([code, { text, untilTick }]) => (this.#ticks < untilTick ? [{ code, text }] : []))
  }

  // The remaining methods concern a replicated log, which a leaderless group does not have.
  readonly propose = noop
  readonly read = () => ({ kind: 'busy' }) as const
  readonly located = noop
  readonly applied = noop
  readonly installed = noop
  readonly snapshotMeta = () => new Uint8Array(0)
  readonly hardRecords = () => NONE
  readonly oldestNeeded = () => null
  readonly entries = () => NONE
}

const noop = (): void => undefined

export const hostLeaderless = <Machine extends LeaderlessMachine>(
  name: ProtocolName,
  open: OpenMachine<Machine>,
): Protocol<LeaderlessHost<Machine>> => ({
  name,
  recover: (config) =>
    new LeaderlessHost(
      { ...config, wallMs: present(config.wallMs, 'a leaderless protocol is given a wall clock') },
      open,
    ).recovery(),
})

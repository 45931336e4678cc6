/** The state of one simulated node: a process that can crash and restart, and a disk that outlives it. */
import type { Random } from '#core/base'
import type { LogRecord, ProtocolMachine } from '../core/machine'
import type { Driver } from '../runtime/driver'
import type { CountedMachine } from './application'
import type { SimulatedDisk } from './disk'
import type { NodeView } from './invariant'

/** An input buffered for a paused process. */
export type BufferedInput =
  | { readonly kind: 'message'; readonly from: string; readonly bytes: Uint8Array }
  | { readonly kind: 'request'; readonly run: (node: SimulatedNode) => void }

export class SimulatedNode implements NodeView {
  /** Its identity; twins share one. */
  readonly id: string
  readonly index: number
  /** 0, or 1 for the second of two twins. */
  readonly copy: number
  readonly isByzantine: boolean
  readonly disk: SimulatedDisk
  durable: LogRecord[] = []
  released = 0
  readonly random: Random
  /** How often its process has been started. */
  incarnation = 0
  isUp = false
  isPaused = false
  /** Recovery found its disk corrupt, so it no longer starts. */
  hasDetectedCorruption = false
  /** It was removed from the group, and its process and its disk are gone for good. */
  isGone = false
  /** A fault has damaged its disk, whether or not the node has noticed. */
  isDamaged = false
  /** How often it was rebuilt from an empty disk. */
  rebuilds = 0
  /** How far its wall clock has jumped. */
  jumpedMs = 0
  /** It has fail-stopped after a storage error and must send nothing more. */
  hasStopped = false
  /** The number of active faults that keep it down; `pausedBy` is the same for pauses. */
  downBy = 0
  pausedBy = 0
  driver: Driver | null = null
  application: CountedMachine | null = null
  committed = 0
  firstIndex = 0
  replacements = 0
  /** How fast its clock runs. */
  rate = 1
  /** After a backward clock jump, its ticks are suspended until this time. */
  silentUntilMs = 0
  isFlushDue = false
  isTurnPlanned = false
  missedTicks = 0
  /** The latencies of scripted writes since its last report; null unless its metrics are read. */
  commitsMs: number[] | null = null
  readonly inbox: BufferedInput[] = []
  #machine: ProtocolMachine | null = null

  constructor(
    id: string,
    index: number,
    copy: number,
    isByzantine: boolean,
    random: Random,
    makeDisk: (node: SimulatedNode) => SimulatedDisk,
  ) {
    this.id = id
    this.index = index
    this.copy = copy
    this.isByzantine = isByzantine
    this.random = random
    this.disk = makeDisk(this)
  }

  /** The machine of the running incarnation, or of the last one while the node is down. */
  get machine(): ProtocolMachine {
    if (this.#machine === null) throw new Error(`${this.id} has never started`)
    return this.#machine
  }

  set machine(machine: ProtocolMachine) {
    this.#machine = machine
  }

  /** Starts a new incarnation and resets the volatile state. */
  beginProcess(): void {
    this.incarnation++
    this.hasStopped = false
    this.isFlushDue = false
    this.isTurnPlanned = false
    this.missedTicks = 0
    this.committed = 0
    this.firstIndex = 0
    this.replacements = 0
  }

  endProcess(): void {
    this.isUp = false
    this.isPaused = false
    this.driver = null
    this.inbox.length = 0
  }

  get hasStarted(): boolean {
    return this.#machine !== null
  }

  /** Twins are two processes under one identity, which together act as a Byzantine member. */
  get isSecondTwin(): boolean {
    return this.copy !== 0
  }

  get wasRebuilt(): boolean {
    return this.rebuilds > 0
  }

  get isRunning(): boolean {
    return this.isUp && !this.isPaused
  }
}

/**
 * The configuration group: a Raft group that says who belongs to other groups. One key for each group holds its
 * configuration as bytes, and changes by compare-and-swap only. Pure and synchronous like the driver, so the simulator
 * runs it too.
 */
import { ok, toHex, type Result } from '#core/base'
import type { GroupObservation } from '#core/observation'
import { raftProtocol, type RaftOptions } from '../../core/raft'
import {
  decodeReply,
  encodeCommand,
  encodeQuery,
  ReplicatedMachine,
  type Query,
  type Reply,
} from '../../core/statemachine'
import { Driver } from './driver'
import type { DriverLimits } from './limits'
import type { DriverOptions } from './types'

export interface ConfigurationGroupOptions extends Omit<
  DriverOptions,
  'protocol' | 'stateMachine' | 'groupId' | 'levels' | 'onApply' | 'onRestored'
> {
  /** Only in a recovery that an operator asked for. */
  readonly forcedMembers?: RaftOptions['forcedMembers']
  /** The keys of the groups that this member is told of. */
  readonly keys: readonly string[]
  /**
   * Called from `flush` after each decision, also after a restart. The value may be out of date, or the same as before.
   */
  readonly told: (key: string, configuration: Uint8Array) => void
}

interface Request {
  readonly expected: Uint8Array | null
  readonly next: Uint8Array
}

/** A read and then a swap, under way for one key. */
interface Attempt {
  /** The newest one. */
  request: Request
  readonly term: number
  readonly untilTick: number
}

const LIMITS: Partial<DriverLimits> = { snapshotAfterEntries: 1_000, trailingEntriesMax: 100, proposalsWaitingMax: 256 }

export class ConfigurationGroup {
  /** Takes frames, controls and `stop`. Ticks and flushes go through this class. */
  readonly driver: Driver
  readonly #options: ConfigurationGroupOptions
  readonly #attempts = new Map<string, Attempt>()
  #ticks = 0
  #toldIndex = 0

  /** All voters keep the configurations and may lead, also the witnesses of the cluster. */
  static open(options: ConfigurationGroupOptions): Result<ConfigurationGroup, 'corrupt'> {
    const opened = Driver.open({
      ...options,
      groupId: 'configuration',
      protocol: raftProtocol({
        forwardProposals: true,
        followerReads: true,
        forcedMembers: options.forcedMembers ?? null,
      }),
      stateMachine: new ReplicatedMachine(),
      members: options.members.map(({ witness: _, ...member }) => member),
      limits: { ...LIMITS, ...options.limits },
    })
    return opened.ok ? ok(new ConfigurationGroup(opened.value, options)) : opened
  }

  private constructor(driver: Driver, options: ConfigurationGroupOptions) {
    this.driver = driver
    this.#options = options
  }

  /**
   * Asks for `next` if the key holds `expected` (null: nothing yet). The request may be lost or late; the machine
   * repeats it while it wants the change. A strong read comes first: a member that is cut off would leave out all
   * others, and that wish must not wait in a log until the partition heals.
   */
  propose(key: string, expected: Uint8Array | null, next: Uint8Array): void {
    const { term } = this.driver.machine.status()
    const earlier = this.#attempts.get(key)
    // A new leader is asked at once: the member that is to be left out may have been the last one.
    if (earlier?.term === term) {
      earlier.request = { expected, next }
      return
    }
    const attempt = { request: { expected, next }, term, untilTick: this.#ticks + this.#options.timing.electionTicks }
    const isCurrent = (): boolean => this.#attempts.get(key) === attempt
    const end = (): void => {
      if (isCurrent()) this.#attempts.delete(key)
    }
    this.#attempts.set(key, attempt)
    this.driver.read(encodeQuery({ kind: 'get', key }), ({ kind }) => {
      if (kind === 'answered' && isCurrent()) this.driver.propose(this.#commandOf(key, attempt.request), end)
      else end()
    })
  }

  tick(): void {
    this.#ticks++
    for (const [key, { untilTick }] of this.#attempts) if (this.#ticks > untilTick) this.#attempts.delete(key)
    this.driver.tick()
  }

  flush(): void {
    this.driver.flush()
    const { appliedIndex, isLeader } = this.driver.machine.status()
    if (appliedIndex === this.#toldIndex) return
    this.#toldIndex = appliedIndex
    // The heartbeats of a read carry the decision to the others a tick sooner.
    if (isLeader) this.driver.read(encodeQuery({ kind: 'place' }), () => undefined)
    for (const key of this.#options.keys) {
      const held = this.#ask({ kind: 'get', key })
      if (held?.kind === 'value') this.#options.told(key, held.value)
    }
  }

  describe(): GroupObservation {
    return { ...this.driver.describe(), purpose: 'configuration' }
  }

  /** A copy does no harm: a key never holds the same configuration twice. */
  #commandOf(key: string, { expected, next }: Request): Uint8Array {
    const clientId = toHex(Uint8Array.from({ length: 8 }, () => this.#options.random.integer(0, 256)))
    const place = this.#ask({ kind: 'place' })
    return encodeCommand({
      kind: 'once',
      clientId,
      after: place?.kind === 'number' ? place.value : 0,
      operation: { kind: 'compare-and-swap', key, expected, value: next },
    })
  }

  #ask(query: Query): Reply | null {
    return decodeReply(this.driver.state.query(encodeQuery(query))) ?? null
  }
}

/**
 * The configuration group: a Raft group that stores the membership of other groups, for primary-backup and chain
 * replication. Each group's configuration is the value of one key, and changes only by compare-and-swap. It is pure and
 * synchronous like the driver, so the simulator runs it too.
 *
 * A forced recovery restarts a group from a survivor after quorum loss, and may lose writes.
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
  /** Set only in a forced recovery. */
  readonly forcedMembers?: RaftOptions['forcedMembers']
  /** The keys that this member watches. */
  readonly keys: readonly string[]
  /** Called from `flush` whenever entries were applied, also after a restart. The value may be stale or unchanged. */
  readonly onConfiguration: (key: string, configuration: Uint8Array) => void
}

interface Request {
  readonly expected: Uint8Array | null
  readonly next: Uint8Array
}

/** A read followed by a compare-and-swap, in flight for one key. */
interface Attempt {
  /** The latest request for the key. */
  request: Request
  readonly term: number
  readonly untilTick: number
}

const LIMITS: Partial<DriverLimits> = { snapshotAfterEntries: 1_000, trailingEntriesMax: 100, proposalsWaitingMax: 256 }

export class ConfigurationGroup {
  /** Use it directly for frames, controls and `stop`. Ticks and flushes go through this class. */
  readonly driver: Driver
  readonly #options: ConfigurationGroupOptions
  readonly #attempts = new Map<string, Attempt>()
  #ticks = 0
  #notifiedIndex = 0

  /** All voters store the configurations and may lead, including the cluster's witnesses. */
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
   * Proposes `next` if the key holds `expected` (null: unset). The request may be lost or late, so the caller repeats
   * it while it wants the change. A linearizable read comes first: a partitioned member would propose to evict all
   * others, and that proposal must not sit in a log until the partition heals.
   */
  propose(key: string, expected: Uint8Array | null, next: Uint8Array): void {
    const { term } = this.driver.machine.status()
    const earlier = this.#attempts.get(key)
    // Only a new term starts a new attempt, and does so at once: the member to evict may have been the previous leader.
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
    if (appliedIndex === this.#notifiedIndex) return
    this.#notifiedIndex = appliedIndex
    // A dummy read triggers heartbeats, which carry the commit index to the followers a tick sooner.
    if (isLeader) this.driver.read(encodeQuery({ kind: 'place' }), () => undefined)
    for (const key of this.#options.keys) {
      const stored = this.#queryLocal({ kind: 'get', key })
      if (stored?.kind === 'value') this.#options.onConfiguration(key, stored.value)
    }
  }

  describe(): GroupObservation {
    return { ...this.driver.describe(), purpose: 'configuration' }
  }

  /**
   * Encodes the compare-and-swap as a command without a session (`once`), dated with the state machine's logical clock
   * (the query `place`). A duplicate is harmless, because a key never holds the same configuration twice.
   */
  #commandOf(key: string, { expected, next }: Request): Uint8Array {
    const clientId = toHex(Uint8Array.from({ length: 8 }, () => this.#options.random.integer(0, 256)))
    const place = this.#queryLocal({ kind: 'place' })
    return encodeCommand({
      kind: 'once',
      clientId,
      after: place?.kind === 'number' ? place.value : 0,
      operation: { kind: 'compare-and-swap', key, expected, value: next },
    })
  }

  #queryLocal(query: Query): Reply | null {
    return decodeReply(this.driver.state.query(encodeQuery(query))) ?? null
  }
}

/**
 * The configuration group: a Raft group that says who belongs to other groups. One key for each group holds its configuration as bytes, and
 * changes by compare-and-swap only. Pure and synchronous like the driver, so the simulator runs it too.
 */
import { ok, toHex, type Result } from '../../core/base'
import type { GroupObservation } from '../../core/observation'
import { raftProtocol } from '../../core/raft'
import { decodeReply, encodeCommand, encodeQuery, ReplicatedMachine, type Query, type Reply } from '../../core/statemachine'
import { Driver } from './driver'
import type { DriverLimits } from './limits'
import type { DriverOptions } from './types'

export interface ConfigurationGroupOptions extends Omit<DriverOptions, 'protocol' | 'stateMachine' | 'groupId' | 'levels' | 'onApply' | 'onRestored'> {
  /** The keys of the groups that this member runs; none on a witness. */
  readonly keys: readonly string[]
  /** Called from `flush` after each decision, also after a restart. The value may be out of date, or the same as before. */
  readonly told: (key: string, configuration: Uint8Array) => void
}

interface Request {
  readonly expected: Uint8Array | null
  readonly next: Uint8Array
  readonly untilTick: number
  /** The term in which a leader last got it; null if it has to be sent. */
  sentInTerm: number | null
}

/** A request outlasts this many election timeouts. After that the machine asks again, if it still wants the change. */
const REQUEST_ELECTIONS = 3
const LIMITS: Partial<DriverLimits> = { snapshotAfterEntries: 1_000, trailingEntriesMax: 100, proposalsWaitingMax: 256 }

export class ConfigurationGroup {
  /** Takes frames, controls and `stop`. Ticks and flushes go through this class. */
  readonly driver: Driver
  readonly #options: ConfigurationGroupOptions
  /** The newest request for each key. */
  readonly #requests = new Map<string, Request>()
  #ticks = 0
  #toldIndex = 0

  /** All voters keep the configurations and may lead, also the witnesses of the cluster. */
  static open(options: ConfigurationGroupOptions): Result<ConfigurationGroup, 'corrupt'> {
    const opened = Driver.open({
      ...options, groupId: 'configuration', protocol: raftProtocol({ forwardProposals: true }), stateMachine: new ReplicatedMachine(),
      members: options.members.map(({ witness: _, ...member }) => member), limits: { ...LIMITS, ...options.limits },
    })
    return opened.ok ? ok(new ConfigurationGroup(opened.value, options)) : opened
  }

  private constructor(driver: Driver, options: ConfigurationGroupOptions) {
    this.driver = driver
    this.#options = options
  }

  /** Asks for `next` if the key holds `expected` (null: nothing yet). The request may be lost, or take effect much later. */
  propose(key: string, expected: Uint8Array | null, next: Uint8Array): void {
    this.#requests.set(key, { expected, next, untilTick: this.#ticks + REQUEST_ELECTIONS * this.#options.timing.electionTicks, sentInTerm: null })
    this.#send()
  }

  tick(): void {
    this.#ticks++
    for (const [key, { untilTick }] of this.#requests) if (this.#ticks > untilTick) this.#requests.delete(key)
    this.driver.tick()
  }

  flush(): void {
    this.#send()
    this.driver.flush()
    const { appliedIndex } = this.driver.machine.status()
    if (appliedIndex === this.#toldIndex) return
    this.#toldIndex = appliedIndex
    for (const key of this.#options.keys) {
      const held = this.#ask({ kind: 'get', key })
      if (held?.kind === 'value') this.#options.told(key, held.value)
    }
  }

  describe(): GroupObservation {
    return { ...this.driver.describe(), purpose: 'configuration' }
  }

  /** Each new leader gets the requests at once: the member that is to be left out may have been the last leader. */
  #send(): void {
    const { leaderId, term } = this.driver.machine.status()
    for (const [key, request] of leaderId === null ? [] : this.#requests) {
      if (request.sentInTerm === term) continue
      request.sentInTerm = term
      this.driver.propose(this.#commandOf(key, request), ({ kind }) => {
        if (kind === 'applied' && this.#requests.get(key) === request) this.#requests.delete(key)
      })
    }
  }

  /** A copy does no harm: a key never holds the same configuration twice. */
  #commandOf(key: string, { expected, next }: Request): Uint8Array {
    const clientId = toHex(Uint8Array.from({ length: 8 }, () => this.#options.random.integer(0, 256)))
    const place = this.#ask({ kind: 'place' })
    return encodeCommand({ kind: 'once', clientId, after: place?.kind === 'number' ? place.value : 0, operation: { kind: 'compare-and-swap', key, expected, value: next } })
  }

  #ask(query: Query): Reply | null {
    return decodeReply(this.driver.state.query(encodeQuery(query))) ?? null
  }
}

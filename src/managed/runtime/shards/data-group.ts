/**
 * This process's replica of a data group (a shard), and its background work as leader: finishing transactions,
 * maintaining slots, and reconciling members and leadership with the shard table.
 *
 * Keys hash to slots, and the shard table assigns each slot to a group. The ledger is a group's replicated state of
 * transactions and sagas. A `Procedure` is a coroutine that yields to wait for replies and timers. A turn is one batch
 * of a node's inputs, whose effects are handled together.
 */
import type { Control, MachineEvent } from '../../core/machine'
import type { GroupObservation, ShardEntry, ShardTable } from '#core/observation'
import {
  sendRequest,
  CONFIGURATION_GROUP,
  decodeTable,
  encodeTableChange,
  finishWork,
  groupOf,
  isForMembersOnly,
  needsReconciling,
  ownerOf,
  pause,
  TABLE_QUERY,
  reconcileShard,
  TransactionWatch,
  waitFor,
  type Procedure,
  type Environment,
  type ShardMachine,
} from '../../core/shards'
import type { Driver } from '../driver'
import { Leadership } from './leadership'
import type { MemberLimits } from './limits'
import { InSyncTracker, nextStep } from './steering'
import type { MemberOptions } from './types'

export interface GroupHost extends Pick<MemberOptions, 'nodeId' | 'timing' | 'commitTimes'> {
  readonly limits: MemberLimits
  /** RPC to other groups, timers and the clock. */
  readonly env: Environment
  /** The local, possibly stale copy of the shard table. */
  readonly table: () => ShardTable
  readonly addressOf: (memberId: string) => string
}

export class DataGroup {
  readonly id: number
  readonly driver: Driver
  readonly #machine: ShardMachine
  readonly #host: GroupHost
  /** Times the pending transactions and sagas. */
  readonly #watch: TransactionWatch
  readonly #inSync: InSyncTracker
  /** The last index at start. Replaying entries up to it does not count towards the write rate. */
  readonly #recoveredIndex: number
  /** Runs named background procedures, one per name, until this leader's term ends. Null on a follower. */
  #leadership: Leadership | null = null
  /** The index of the latest membership change. */
  #membersIndex = 0
  #hasSeenOtherLeader = false
  /** No leadership transfer before `untilMs`, unless the table's preferred leader changes. */
  #transferHold: { readonly preferredLeader: string | undefined; readonly untilMs: number } | null = null
  /** Client writes in the current window, and the rate of the previous one. */
  #writes: { count: number; readonly sinceMs: number; readonly perSecond?: number }

  constructor(id: number, driver: Driver, machine: ShardMachine, host: GroupHost) {
    this.id = id
    this.driver = driver
    this.#machine = machine
    this.#host = host
    this.#watch = new TransactionWatch(id, host.commitTimes)
    this.#inSync = new InSyncTracker(host.limits, host.timing.electionTicks * host.timing.tickMs)
    this.#recoveredIndex = driver.machine.status().lastIndex
    this.#writes = { count: 0, sinceMs: host.env.nowMs() }
  }

  get isBusy(): boolean {
    return this.#leadership?.isBusy === true
  }

  /** Counts an applied command towards the write rate, unless it is replayed or internal. */
  applied(index: number, command: Uint8Array): void {
    if (index > this.#recoveredIndex && !isForMembersOnly(command)) this.#writes.count++
  }

  handleEvent(event: MachineEvent): void {
    if (event.kind === 'members-changed') this.#membersIndex = event.index
    if (event.kind !== 'leader-changed' || event.leaderId === null) return
    if (event.leaderId !== this.#host.nodeId) this.#hasSeenOtherLeader = true
    // An operator may have chosen this leader, so do not hand over to the preferred one at once.
    else if (this.#hasSeenOtherLeader) this.#holdTransfer()
  }

  /** Called after each turn, so that a saga proceeds without delay. */
  flushed(): void {
    if (!this.#machine.ledger.hasWork) return
    this.#activeLeadership()?.start('transactions', () =>
      finishWork({ ledger: () => this.#machine.ledger, watch: this.#watch, table: this.#host.table }),
    )
  }

  /** Begins the work that is due. */
  reconcile(): void {
    const { table, env, limits } = this.#host
    const nowMs = env.nowMs()
    const { count, sinceMs } = this.#writes
    if (nowMs - sinceMs >= limits.rateWindowMs)
      this.#writes = { count: 0, sinceMs: nowMs, perSecond: Math.round((count * 1000) / (nowMs - sinceMs)) }
    const leadership = this.#activeLeadership()
    const entry = this.#tableEntry()
    if (leadership === null) return
    if (needsReconciling(this.#machine, table())) leadership.start('tend', () => reconcileShard(this.#machine, table))
    if (entry === undefined) return
    this.#inSync.update(entry.preferredLeader === this.#host.nodeId ? [] : this.driver.describe().peers, nowMs)
    // Wait until the latest membership change is committed.
    if (this.#membersIndex > this.driver.machine.status().committedIndex) return
    const members = this.driver.machine.members.map(({ id }) => id)
    const matchesTable = members.length === entry.members.length && members.every((id) => entry.members.includes(id))
    if (!matchesTable) leadership.start('report', () => this.#reportMembers(members))
    if (this.#nextControl(entry) !== null) leadership.start('steer', () => this.#reconcileMembers())
  }

  describe(): GroupObservation {
    const { table, env } = this.#host
    const { perSecond } = this.#writes
    const transactions = this.#watch.observe(this.#machine.ledger, env.nowMs(), (slot) => ownerOf(table(), slot))
    return {
      ...this.driver.describe(),
      kind: 'shard',
      shard: {
        ...this.#machine.describe(),
        ...transactions,
        ...(perSecond !== undefined && { writesPerSecond: perSecond }),
      },
    }
  }

  stop(): void {
    this.#leadership?.end()
    this.driver.stop()
  }

  /** Returns null unless this member leads and has applied all entries of earlier terms. */
  #activeLeadership(): Leadership | null {
    this.#leadership = Leadership.of(this.driver, this.#host.env, this.#leadership)
    return this.#leadership?.isCaughtUp === true ? this.#leadership : null
  }

  #tableEntry(): ShardEntry | undefined {
    return groupOf(this.#host.table(), this.id)
  }

  #holdTransfer(): void {
    this.#transferHold = {
      preferredLeader: this.#tableEntry()?.preferredLeader,
      untilMs: this.#host.env.nowMs() + this.#host.limits.transferHoldMs,
    }
  }

  /** The next membership change or leadership transfer towards the table's entry; null if none is due. */
  #nextControl(entry: ShardEntry): Control | null {
    const { nodeId, addressOf, env } = this.#host
    const nowMs = env.nowMs()
    const mayTransfer =
      this.#transferHold?.preferredLeader !== entry.preferredLeader || nowMs >= this.#transferHold.untilMs
    return nextStep(entry, {
      nodeId,
      addressOf,
      mayTransfer,
      members: this.driver.machine.members,
      isInSync: (id) => this.#inSync.has(id, nowMs),
    })
  }

  *#reportMembers(members: readonly string[]): Procedure<void> {
    const { tableCallMs, reconcileEveryMs } = this.#host.limits
    yield* sendRequest(
      {
        group: CONFIGURATION_GROUP,
        kind: 'propose',
        payload: encodeTableChange({ kind: 'members', group: this.id, members }),
      },
      tableCallMs,
    )
    yield* pause(reconcileEveryMs)
  }

  /** Reads the table linearizably first: with a stale one, this leader would undo its predecessor's changes. */
  *#reconcileMembers(): Procedure<void> {
    const { tableCallMs, reconcileEveryMs } = this.#host.limits
    const response = yield* sendRequest({ group: CONFIGURATION_GROUP, kind: 'read', payload: TABLE_QUERY }, tableCallMs)
    const table = response.kind === 'answered' ? decodeTable(response.reply) : null
    const entry = table ? groupOf(table, this.id) : undefined
    const step = entry ? this.#nextControl(entry) : null
    if (step === null) return yield* pause(reconcileEveryMs)
    // A transfer blocks writes, so a failed one is not retried soon.
    if (step.kind === 'transfer-leadership') this.#holdTransfer()
    yield* waitFor((env, resume) => {
      this.driver.control(step, () => {
        env.after(reconcileEveryMs, () => {
          resume(undefined)
        })
      })
    })
  }
}

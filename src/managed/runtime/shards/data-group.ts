/**
 * This process's replica of a data group (a shard), and its background work as leader: finishing transactions,
 * maintaining slots, and reconciling members and leadership with the shard table.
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
  readonly reach: Environment
  /** The local, possibly stale copy of the shard table. */
  readonly table: () => ShardTable
  readonly addressOf: (memberId: string) => string
}

export class DataGroup {
  readonly id: number
  readonly driver: Driver
  readonly #machine: ShardMachine
  readonly #host: GroupHost
  readonly #watch: TransactionWatch
  readonly #inSync: InSyncTracker
  /** The last index at start. Replaying entries up to it does not count towards the write rate. */
  readonly #recoveredIndex: number
  #leadership: Leadership | null = null
  /** The index of the latest membership change. */
  #membersIndex = 0
  #hasSeenOtherLeader = false
  /** No leadership transfer before `untilMs`, unless the table's preferred leader changes. */
  #transferHold: { readonly preferredLeader: string | undefined; readonly untilMs: number } | null = null
  #writes: { count: number; readonly sinceMs: number; readonly perSecond?: number }

  constructor(id: number, driver: Driver, machine: ShardMachine, host: GroupHost) {
    this.id = id
    this.driver = driver
    this.#machine = machine
    this.#host = host
    this.#watch = new TransactionWatch(id, host.commitTimes)
    this.#inSync = new InSyncTracker(host.limits, host.timing.electionTicks * host.timing.tickMs)
    this.#recoveredIndex = driver.machine.status().lastIndex
    this.#writes = { count: 0, sinceMs: host.reach.nowMs() }
  }

  get isBusy(): boolean {
    return this.#leadership?.isBusy === true
  }

  applied(index: number, command: Uint8Array): void {
    if (index > this.#recoveredIndex && !isForMembersOnly(command)) this.#writes.count++
  }

  handleEvent(event: MachineEvent): void {
    if (event.kind === 'members-changed') this.#membersIndex = event.index
    if (event.kind !== 'leader-changed' || event.leaderId === null) return
    if (event.leaderId !== this.#host.nodeId) this.#hasSeenOtherLeader = true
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
    const { table, reach, limits } = this.#host
    const nowMs = reach.nowMs()
    const { count, sinceMs } = this.#writes
    if (nowMs - sinceMs >= limits.rateWindowMs)
      this.#writes = { count: 0, sinceMs: nowMs, perSecond: Math.round((count * 1000) / (nowMs - sinceMs)) }
    const leadership = this.#activeLeadership()
    const entry = this.#entry()
    if (leadership === null) return
    if (needsReconciling(this.#machine, table())) leadership.start('tend', () => reconcileShard(this.#machine, table))
    if (entry === undefined) return
    this.#inSync.update(entry.preferredLeader === this.#host.nodeId ? [] : this.driver.describe().peers, nowMs)
    if (this.#membersIndex > this.driver.machine.status().committedIndex) return
    const members = this.driver.machine.members.map(({ id }) => id)
    const isReported = members.length === entry.members.length && members.every((id) => entry.members.includes(id))
    if (!isReported) leadership.start('report', () => this.#reportMembers(members))
    if (this.#stepFor(entry) !== null) leadership.start('steer', () => this.#reconcileMembers())
  }

  describe(): GroupObservation {
    const { table, reach } = this.#host
    const { perSecond } = this.#writes
    const transactions = this.#watch.observe(this.#machine.ledger, reach.nowMs(), (slot) => ownerOf(table(), slot))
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
    this.#leadership = Leadership.of(this.driver, this.#host.reach, this.#leadership)
    return this.#leadership?.isCaughtUp === true ? this.#leadership : null
  }

  #entry(): ShardEntry | undefined {
    return groupOf(this.#host.table(), this.id)
  }

  #holdTransfer(): void {
    this.#transferHold = {
      preferredLeader: this.#entry()?.preferredLeader,
      untilMs: this.#host.reach.nowMs() + this.#host.limits.transferHoldMs,
    }
  }

  #stepFor(entry: ShardEntry): Control | null {
    const { nodeId, addressOf, reach } = this.#host
    const nowMs = reach.nowMs()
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
    const step = entry ? this.#stepFor(entry) : null
    if (step === null) return yield* pause(reconcileEveryMs)
    // A transfer blocks writes, so a failed one is not retried soon.
    if (step.kind === 'transfer-leadership') this.#holdTransfer()
    yield* waitFor((reach, resume) => {
      this.driver.control(step, () => {
        reach.after(reconcileEveryMs, () => {
          resume(undefined)
        })
      })
    })
  }
}

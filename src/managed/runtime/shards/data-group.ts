/** A group with data that runs in this process, and the work that it does while it leads. */
import type { Control, MachineEvent } from '../../core/machine'
import type { GroupObservation, ShardEntry, ShardTable } from '#core/observation'
import {
  ask,
  CONFIGURATION_GROUP,
  decodeTable,
  encodeTableChange,
  finishWork,
  groupOf,
  isForMembersOnly,
  needsTending,
  ownerOf,
  pause,
  TABLE_QUERY,
  tendShard,
  TransactionWatch,
  waitFor,
  type Procedure,
  type Reach,
  type ShardMachine,
} from '../../core/shards'
import type { Driver } from '../driver'
import { Leadership } from './leadership'
import type { MemberLimits } from './limits'
import { InStep, nextStep } from './steering'
import type { MemberOptions } from './types'

export interface GroupHost extends Pick<MemberOptions, 'nodeId' | 'timing' | 'commitTimes'> {
  readonly limits: MemberLimits
  readonly reach: Reach
  /** The table as this process knows it. It may be old. */
  readonly table: () => ShardTable
  readonly addressOf: (memberId: string) => string
}

export class DataGroup {
  readonly id: number
  readonly driver: Driver
  readonly #machine: ShardMachine
  readonly #host: GroupHost
  readonly #watch: TransactionWatch
  readonly #inStep: InStep
  /** Entries up to here were in the log at the start: applying them is no write. */
  readonly #foundIndex: number
  #leadership: Leadership | null = null
  /** The index of the entry that changed the members last. */
  #membersIndex = 0
  #hasSeenOtherLeader = false
  /** Until when this member keeps the leadership from the one that was preferred then. */
  #stays: { readonly despite: string | undefined; readonly untilMs: number } | null = null
  #writes: { count: number; readonly sinceMs: number; readonly perSecond?: number }

  constructor(id: number, driver: Driver, machine: ShardMachine, host: GroupHost) {
    this.id = id
    this.driver = driver
    this.#machine = machine
    this.#host = host
    this.#watch = new TransactionWatch(id, host.commitTimes)
    this.#inStep = new InStep(host.limits, host.timing.electionTicks * host.timing.tickMs)
    this.#foundIndex = driver.machine.status().lastIndex
    this.#writes = { count: 0, sinceMs: host.reach.nowMs() }
  }

  get isBusy(): boolean {
    return this.#leadership?.isBusy === true
  }

  applied(index: number, command: Uint8Array): void {
    if (index > this.#foundIndex && !isForMembersOnly(command)) this.#writes.count++
  }

  noticed(event: MachineEvent): void {
    if (event.kind === 'members-changed') this.#membersIndex = event.index
    if (event.kind !== 'leader-changed' || event.leaderId === null) return
    if (event.leaderId !== this.#host.nodeId) this.#hasSeenOtherLeader = true
    else if (this.#hasSeenOtherLeader) this.#stay()
  }

  /** Called after each turn: a saga goes on without delay. */
  flushed(): void {
    if (!this.#machine.ledger.hasWork) return
    this.#lead()?.carryOut('transactions', () =>
      finishWork({ ledger: () => this.#machine.ledger, watch: this.#watch, table: this.#host.table }),
    )
  }

  /** Begins the work that is due. */
  review(): void {
    const { table, reach, limits } = this.#host
    const nowMs = reach.nowMs()
    const { count, sinceMs } = this.#writes
    if (nowMs - sinceMs >= limits.rateWindowMs)
      this.#writes = { count: 0, sinceMs: nowMs, perSecond: Math.round((count * 1000) / (nowMs - sinceMs)) }
    const leadership = this.#lead()
    const entry = this.#entry()
    if (leadership === null) return
    if (needsTending(this.#machine, table())) leadership.carryOut('tend', () => tendShard(this.#machine, table))
    if (entry === undefined) return
    this.#inStep.note(entry.preferredLeader === this.#host.nodeId ? [] : this.driver.describe().peers, nowMs)
    if (this.#membersIndex > this.driver.machine.status().committedIndex) return
    const members = this.driver.machine.members.map(({ id }) => id)
    const isReported = members.length === entry.members.length && members.every((id) => entry.members.includes(id))
    if (!isReported) leadership.carryOut('report', () => this.#report(members))
    if (this.#stepFor(entry) !== null) leadership.carryOut('steer', () => this.#steer())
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

  /** Returns null unless this member leads and knows all that earlier leaders did. */
  #lead(): Leadership | null {
    this.#leadership = Leadership.of(this.driver, this.#host.reach, this.#leadership)
    return this.#leadership?.isCaughtUp === true ? this.#leadership : null
  }

  #entry(): ShardEntry | undefined {
    return groupOf(this.#host.table(), this.id)
  }

  #stay(): void {
    this.#stays = {
      despite: this.#entry()?.preferredLeader,
      untilMs: this.#host.reach.nowMs() + this.#host.limits.leaderStaysMs,
    }
  }

  #stepFor(entry: ShardEntry): Control | null {
    const { nodeId, addressOf, reach } = this.#host
    const nowMs = reach.nowMs()
    const mayHandOver = this.#stays?.despite !== entry.preferredLeader || nowMs >= this.#stays.untilMs
    return nextStep(entry, {
      nodeId,
      addressOf,
      mayHandOver,
      members: this.driver.machine.members,
      isInStep: (id) => this.#inStep.has(id, nowMs),
    })
  }

  *#report(members: readonly string[]): Procedure<void> {
    const { tableCallMs, reviewEveryMs } = this.#host.limits
    yield* ask(
      {
        group: CONFIGURATION_GROUP,
        kind: 'propose',
        payload: encodeTableChange({ kind: 'members', group: this.id, members }),
      },
      tableCallMs,
    )
    yield* pause(reviewEveryMs)
  }

  /** Reads the table first: by an old one this leader would undo what the one before it did. */
  *#steer(): Procedure<void> {
    const { tableCallMs, reviewEveryMs } = this.#host.limits
    const answer = yield* ask({ group: CONFIGURATION_GROUP, kind: 'read', payload: TABLE_QUERY }, tableCallMs)
    const table = answer.kind === 'answered' ? decodeTable(answer.reply) : null
    const entry = table ? groupOf(table, this.id) : undefined
    const step = entry ? this.#stepFor(entry) : null
    if (step === null) return yield* pause(reviewEveryMs)
    // Writes wait during a transfer, so one that fails is not tried again soon.
    if (step.kind === 'transfer-leadership') this.#stay()
    yield* waitFor((reach, resume) => {
      this.driver.control(step, () => {
        reach.after(reviewEveryMs, () => {
          resume(undefined)
        })
      })
    })
  }
}

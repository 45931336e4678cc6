/**
 * One process of a sharded cluster. It runs the configuration group, whose shard table determines which data groups it
 * opens, closes and deletes.
 *
 * A group must never restart from an empty log on a process where it has run before. So its log is retained until the
 * group's removal is durable in the configuration group's log. After a restart that log is replayed from an older
 * table, so no group log is created until the replay is complete.
 */
import { ok, present, type Failure, type Result } from '#core/base'
import { lineageOf, type ControlOutcome } from '../../core/machine'
import type { GroupObservation, ReportedMember, MoveProgress, ShardEntry, ShardTable } from '#core/observation'
import {
  executePlan,
  CONFIGURATION_GROUP,
  ConfigurationMachine,
  decodeChanged,
  groupOf,
  isForMembersOnly,
  isPlanRunning,
  membersOf,
  ShardMachine,
  type GroupRequest,
} from '../../core/shards'
import type { StateMachine } from '../../core/statemachine'
import { Driver } from '../driver'
import type { StorageFailureCode } from '../ports'
import { CALLS, Calls, type Outcome } from './calls'
import { DataGroup } from './data-group'
import { Leadership } from './leadership'
import { MEMBER_LIMITS, type MemberLimits } from './limits'
import { DiskSpace } from './disk-space'
import type { GroupLog, MemberOptions } from './types'

export class ShardMember {
  readonly #options: MemberOptions
  readonly #limits: MemberLimits
  readonly #configuration: ConfigurationMachine
  readonly #calls: Calls
  readonly #space: DiskSpace
  readonly #drivers = new Map<number, Driver>()
  readonly #groups = new Map<number, DataGroup>()
  /** The groups that have a log here, open or not. */
  readonly #logs: Set<number>
  /** The groups whose log is being opened, closed or deleted. */
  readonly #changing = new Set<number>()
  #leadership: Leadership | null = null
  #progress: MoveProgress | null = null
  /** The last index of the configuration group's log at the start. */
  #recoveredIndex = 0
  #reconciled: { readonly table: ShardTable; readonly atMs: number } | null = null
  #isStopped = false

  static open(options: MemberOptions): Result<ShardMember, 'corrupt'> {
    const member = new ShardMember(options)
    const opened = member.#openExisting()
    if (!opened.ok) member.stop()
    return opened.ok ? ok(member) : opened
  }

  private constructor(options: MemberOptions) {
    this.#options = options
    this.#limits = { ...MEMBER_LIMITS, ...options.memberLimits }
    this.#configuration = new ConfigurationMachine(options.firstTable, options.sessionLimits)
    this.#logs = new Set(options.logs.found.keys())
    this.#space = new DiskSpace(options, this.#limits)
    this.#calls = new Calls({
      ...options,
      limits: this.#limits,
      after: (ms, run) => {
        options.after(ms, () => {
          if (!this.#isStopped) run()
        })
      },
      serve: (request, done) => {
        this.#execute(request, done)
      },
      leaderOf: (group) => this.driverOf(group)?.machine.status().leaderId ?? null,
      candidatesOf: (group) => this.#candidatesOf(group),
    })
  }

  /** The local, possibly stale copy of the shard table. */
  get table(): ShardTable {
    return this.#configuration.table
  }

  /** Undefined if the group does not run here. */
  driverOf(group: number): Driver | undefined {
    return this.#drivers.get(group)
  }

  tick(): void {
    for (const driver of this.#drivers.values()) driver.tick()
    if (this.#options.nowMs() - (this.#reconciled?.atMs ?? -Infinity) >= this.#limits.reconcileEveryMs)
      this.#reconcile()
  }

  /**
   * A frame of a group that does not run here is dropped: members learn of a change of the table at different times.
   */
  receive(from: string, frame: Uint8Array, group: number): void {
    if (group !== CALLS) this.driverOf(group)?.receive(from, frame)
    else if (!this.#isStopped && !this.#space.receive(from, frame)) this.#calls.receive(from, frame)
  }

  gone(memberId: string): void {
    for (const driver of this.#drivers.values()) driver.gone(memberId)
    this.#calls.gone(memberId)
  }

  /** Ends the turn of one group. */
  flush(group: number): void {
    this.driverOf(group)?.flush()
    if (this.#isStopped) return
    this.#groups.get(group)?.flushed()
    if (group === CONFIGURATION_GROUP && this.#reconciled?.table !== this.table) this.#reconcile()
  }

  /** Executes a client's request. `done` is called exactly once, possibly before `serve` returns. */
  serve(request: GroupRequest, done: (outcome: Outcome | { readonly kind: 'malformed' }) => void): void {
    if (request.kind === 'propose' && isForMembersOnly(request.payload)) done({ kind: 'malformed' })
    else this.#execute(request, done)
  }

  /**
   * Returns a member to redirect a client to, for a group that does not run here. Null if the table lacks the group.
   */
  memberOf(group: number): string | null {
    const others = groupOf(this.table, group)?.members.filter((id) => id !== this.#options.nodeId) ?? []
    return others[this.#options.random.integer(0, others.length)] ?? null
  }

  /** Proposes an operator's change of the table to the configuration group. */
  changeTable(command: Uint8Array, done: (outcome: ControlOutcome) => void): void {
    this.#main.propose(command, (outcome) => {
      if (outcome.kind === 'not-leader' || outcome.kind === 'unknown') return done(outcome)
      if (outcome.kind !== 'applied')
        return done({
          kind: 'refused',
          code: 'not-ready',
          message: 'The configuration group is too busy to change the table.',
        })
      const changed = decodeChanged(outcome.reply)
      done(changed.ok ? { kind: 'done' } : { kind: 'refused', code: 'not-supported', message: changed.error.message })
    })
  }

  /** The configuration group comes first. */
  describe(): readonly GroupObservation[] {
    const progress = this.#progress !== null && this.#main.machine.status().isLeader ? [this.#progress] : []
    const groups = [...this.#groups.values()].sort((one, other) => one.id - other.id)
    return [
      { ...this.#main.describe(), kind: 'meta', placement: { table: this.table, progress } },
      ...groups.map((group) => group.describe()),
    ]
  }

  /** Completes pending requests, and accepts no more. The owner closes the logs. */
  stop(): void {
    this.#isStopped = true
    for (const driver of this.#drivers.values()) driver.stop()
  }

  get #main(): Driver {
    return present(this.driverOf(CONFIGURATION_GROUP), 'every process runs the configuration group')
  }

  #execute({ group, kind, payload, demand }: GroupRequest, done: (outcome: Outcome) => void): void {
    const driver = this.driverOf(group)
    if (driver === undefined)
      done(kind === 'look' ? { kind: 'unmet', why: 'no-data' } : { kind: 'not-leader', leaderId: this.memberOf(group) })
    else if (kind === 'look') done({ kind: 'answered', reply: driver.state.query(payload) })
    else if (kind === 'read') driver.read(payload, done, undefined, demand)
    else driver.propose(payload, done, undefined, demand)
  }

  /** A group that the table does not know yet may run on any process. */
  #candidatesOf(group: number): readonly string[] {
    const entry = groupOf(this.table, group)
    return entry ? membersOf(entry) : this.#main.machine.members.map(({ id }) => id)
  }

  #addressOf(memberId: string): string {
    return (
      [...this.#main.machine.members, ...this.#options.members].find(({ id }) => id === memberId)?.address ?? memberId
    )
  }

  /** Groups with a log here run before the table is known: their keys do not depend on the configuration group. */
  #openExisting(): Result<unknown, 'corrupt'> {
    const { configurationLog, members, logs, onOpened } = this.#options
    const opened = this.#openDriver(CONFIGURATION_GROUP, configurationLog, members, this.#configuration)
    if (!opened.ok) return opened
    this.#recoveredIndex = opened.value.machine.status().lastIndex
    onOpened?.(CONFIGURATION_GROUP, opened.value, this.#configuration)
    for (const [id, log] of logs.found) {
      const running = this.#startGroup(id, log.founders, log)
      if (!running.ok) return running
    }
    return ok()
  }

  #openDriver(
    group: number,
    log: GroupLog,
    members: readonly ReportedMember[],
    stateMachine: StateMachine,
  ): Result<Driver, 'corrupt'> {
    const {
      clusterId,
      nodeId,
      timing,
      random,
      nowMs,
      protocol,
      recoveries,
      send,
      requestFlush,
      limits,
      onBusy,
      onEvent,
      onApply,
      onRestored,
    } = this.#options
    const isMain = group === CONFIGURATION_GROUP
    const opened = Driver.open({
      storage: log.storage,
      recovered: log.recovered,
      groupId: isMain ? 'configuration' : String(group),
      nodeId,
      members,
      timing,
      random,
      stateMachine,
      onBusy,
      nowMs,
      protocol: protocol(group),
      limits: { commandBytesMax: this.#limits.commandBytesMax, ...limits },
      levels: { lineage: () => lineageOf(isMain ? clusterId : `${clusterId}/${group}`, recoveries?.(group)), nowMs },
      transport: {
        send: (to, frame, kind) => {
          send(to, group, frame, kind)
        },
        statistics: () => [],
      },
      requestFlush: () => {
        requestFlush(group)
      },
      onEvent: (event) => {
        this.#groups.get(group)?.handleEvent(event)
        onEvent?.(event, group)
        // A new leader looks for its work at the next tick.
        if (event.kind === 'role-changed') this.#reconciled = null
      },
      onApply: (index, command, reply) => {
        this.#groups.get(group)?.applied(index, command)
        onApply?.(group, index, command, reply)
      },
      onRestored: (index) => {
        onRestored?.(group, index)
      },
      onStopped: (failure) => {
        this.#fail(failure)
      },
    })
    if (opened.ok) this.#drivers.set(group, opened.value)
    return opened
  }

  #startGroup(id: number, founders: readonly string[], log: GroupLog): Result<unknown, 'corrupt'> {
    const { firstTable, sessionLimits, ledgerLimits, onOpened } = this.#options
    const machine = new ShardMachine(id, firstTable, sessionLimits, ledgerLimits)
    const opened = this.#openDriver(id, log, this.#initialMembers(founders), machine)
    if (!opened.ok) return opened
    const host = {
      ...this.#options,
      limits: this.#limits,
      reach: this.#calls,
      table: () => this.table,
      addressOf: (member: string) => this.#addressOf(member),
    }
    this.#groups.set(id, new DataGroup(id, opened.value, machine, host))
    onOpened?.(id, opened.value, machine)
    return opened
  }

  /** The members before the first entry of the log. A member that joins later begins as a learner. */
  #initialMembers(founders: readonly string[]): readonly ReportedMember[] {
    return [...new Set([...founders, this.#options.nodeId])].map((each) => ({
      id: each,
      name: each,
      address: this.#addressOf(each),
      voter: founders.includes(each),
    }))
  }

  #reconcile(): void {
    if (this.#isStopped) return
    this.#reconciled = { table: this.table, atMs: this.#options.nowMs() }
    for (const id of new Set([...this.#logs, ...this.table.groups.map((entry) => entry.id)]))
      if (!this.#changing.has(id)) this.#reconcileGroup(id)
    const groups = [...this.#groups.values()]
    for (const group of groups) group.reconcile()
    const before = this.#leadership
    this.#leadership = Leadership.of(this.#main, this.#calls, before)
    if (this.#leadership !== before) this.#progress = null
    if (this.#leadership?.isCaughtUp === true && isPlanRunning(this.table))
      this.#leadership.start('moves', () =>
        executePlan({
          table: () => this.table,
          report: (progress) => {
            this.#progress = progress
          },
          limits: { ...this.#options.moveLimits },
          hasSpace: (group, bytes) => this.#space.hasRoom(this.#candidatesOf(group), bytes),
        }),
      )
    if (this.#leadership?.isBusy === true || groups.some(({ isBusy }) => isBusy)) this.#options.onBusy?.()
  }

  /** Opens, closes or deletes one group, to match the table. */
  #reconcileGroup(id: number): void {
    const { nodeId, logs } = this.#options
    const { appliedIndex, persistedIndex, lastIndex } = this.#main.machine.status()
    const isReplayed = appliedIndex >= Math.min(this.#recoveredIndex, lastIndex)
    const entry = groupOf(this.table, id)
    const isRemoved = entry === undefined && id < this.table.nextGroupId
    const isAssigned = entry !== undefined && membersOf(entry).includes(nodeId)
    const group = this.#groups.get(id)
    if (group === undefined) {
      if (isAssigned && (isReplayed || this.#logs.has(id))) this.#open(entry)
      else if (isRemoved && persistedIndex >= appliedIndex)
        this.#changeLog(
          id,
          (done) => {
            logs.remove(id, done)
          },
          () => this.#logs.delete(id),
        )
      return
    }
    if (isAssigned) return
    // A replica that is still in its own membership closes only if the table is current, and it has no leader to learn
    // of its removal from.
    const isMember = group.driver.machine.members.some((member) => member.id === nodeId)
    const isOrphaned =
      isReplayed && this.#main.machine.status().leaderId !== null && group.driver.machine.status().leaderId === null
    if (isRemoved || !isMember || isOrphaned) this.#close(group)
  }

  #changeLog(id: number, begin: (done: () => void) => void, then?: () => void): void {
    this.#changing.add(id)
    begin(() => {
      this.#changing.delete(id)
      then?.()
    })
  }

  #open({ id, founders }: ShardEntry): void {
    this.#changeLog(id, (done) => {
      this.#options.logs.open(id, founders, (opened) => {
        if (this.#isStopped) return
        // The other groups keep running. A move to this group is rolled back for the same lack of space.
        if (!opened.ok && opened.error.code === 'no-space') return this.#calls.after(this.#limits.createRetryMs, done)
        const running = opened.ok ? this.#startGroup(id, founders, opened.value) : opened
        if (!running.ok) return this.#fail(running.error)
        this.#logs.add(id)
        done()
      })
    })
  }

  #close(group: DataGroup): void {
    const { id } = group
    group.stop()
    this.#groups.delete(id)
    this.#drivers.delete(id)
    this.#options.onClosed?.(id)
    this.#changeLog(id, (done) => {
      this.#options.logs.close(id, done)
    })
  }

  #fail(failure: Failure<StorageFailureCode>): void {
    if (this.#isStopped) return
    if (failure.code === 'no-space') this.#space.reportFull(this.#main.machine.members.map(({ id }) => id))
    this.stop()
    this.#options.onStopped(failure)
  }
}

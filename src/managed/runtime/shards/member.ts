/**
 * One process of a sharded cluster. It runs the configuration group, whose shard table determines which data groups it
 * opens, closes and deletes.
 *
 * A group must never restart from an empty log on a process where it has run before. So its log is retained until the
 * group's removal is durable in the configuration group's log. After a restart that log is replayed from an older
 * table, so no group log is created until the replay is complete.
 *
 * Keys hash to slots. The table assigns slots and members to data groups; its plan is the list of slot moves that an
 * operator's change needs. Each group's replica is run by a `Driver`, in turns: the inputs between two flushes. A turn
 * is one batch of a node's inputs, whose effects are handled together.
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
  readonly #configurationState: ConfigurationMachine
  /** RPC to any group, for background work. Its frames carry the reserved group id `CALLS`. */
  readonly #calls: Calls
  /** Exchanges free disk space with the other members, also under `CALLS`. */
  readonly #space: DiskSpace
  readonly #drivers = new Map<number, Driver>()
  readonly #dataGroups = new Map<number, DataGroup>()
  /** The groups that have a log here, open or not. */
  readonly #groupsWithLog: Set<number>
  /** The groups whose log is being opened, closed or deleted. */
  readonly #pendingLogs = new Set<number>()
  /** Runs the slot moves while this member leads the configuration group; otherwise null. */
  #leadership: Leadership | null = null
  /** The progress of the slot move that this member drives; null if it drives none. */
  #progress: MoveProgress | null = null
  /** The last index of the configuration group's log at the start. */
  #recoveredIndex = 0
  /** The table and time of the last `#reconcile`. Null forces one at the next tick. */
  #lastReconcile: { readonly table: ShardTable; readonly atMs: number } | null = null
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
    this.#configurationState = new ConfigurationMachine(options.firstTable, options.sessionLimits)
    this.#groupsWithLog = new Set(options.logs.found.keys())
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
    return this.#configurationState.table
  }

  /** Undefined if the group does not run here. */
  driverOf(group: number): Driver | undefined {
    return this.#drivers.get(group)
  }

  tick(): void {
    for (const driver of this.#drivers.values()) driver.tick()
    if (this.#options.nowMs() - (this.#lastReconcile?.atMs ?? -Infinity) >= this.#limits.reconcileEveryMs)
      this.#reconcile()
  }

  /**
   * A frame of a group that does not run here is dropped: members learn of a change of the table at different times.
   */
  receive(from: string, frame: Uint8Array, group: number): void {
    if (group !== CALLS) this.driverOf(group)?.receive(from, frame)
    else if (!this.#isStopped && !this.#space.receive(from, frame)) this.#calls.receive(from, frame)
  }

  /** Passes on a hint that a member's process has exited. */
  gone(memberId: string): void {
    for (const driver of this.#drivers.values()) driver.gone(memberId)
    this.#calls.gone(memberId)
  }

  /** Ends the turn of one group. */
  flush(group: number): void {
    this.driverOf(group)?.flush()
    if (this.#isStopped) return
    this.#dataGroups.get(group)?.flushed()
    if (group === CONFIGURATION_GROUP && this.#lastReconcile?.table !== this.table) this.#reconcile()
  }

  /** Executes a client's request. `done` is called exactly once, possibly before `serve` returns. */
  serve(request: GroupRequest, done: (outcome: Outcome | { readonly kind: 'malformed' }) => void): void {
    // Clients must not send the internal commands that members exchange, such as the steps of a move.
    if (request.kind === 'propose' && isForMembersOnly(request.payload)) done({ kind: 'malformed' })
    else this.#execute(request, done)
  }

  /**
   * Returns a member to redirect a client to, for a group that does not run here. Null if the table lacks the group.
   */
  redirectTarget(group: number): string | null {
    const others = groupOf(this.table, group)?.members.filter((id) => id !== this.#options.nodeId) ?? []
    return others[this.#options.random.integer(0, others.length)] ?? null
  }

  /** Proposes an operator's change of the table to the configuration group. */
  changeTable(command: Uint8Array, done: (outcome: ControlOutcome) => void): void {
    this.#configurationDriver.propose(command, (outcome) => {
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

  /** Reports all local groups to the console: first the configuration group, whose kind is `meta` there. */
  describe(): readonly GroupObservation[] {
    const progress =
      this.#progress !== null && this.#configurationDriver.machine.status().isLeader ? [this.#progress] : []
    const groups = [...this.#dataGroups.values()].sort((one, other) => one.id - other.id)
    return [
      { ...this.#configurationDriver.describe(), kind: 'meta', placement: { table: this.table, progress } },
      ...groups.map((group) => group.describe()),
    ]
  }

  /** Completes pending requests, and accepts no more. The owner closes the logs. */
  stop(): void {
    this.#isStopped = true
    for (const driver of this.#drivers.values()) driver.stop()
  }

  get #configurationDriver(): Driver {
    return present(this.driverOf(CONFIGURATION_GROUP), 'every process runs the configuration group')
  }

  /**
   * Passes a request to its group's driver. `look` is a local, possibly stale read, which is refused (`unmet`) without
   * a replica.
   */
  #execute({ group, kind, payload, requirement }: GroupRequest, done: (outcome: Outcome) => void): void {
    const driver = this.driverOf(group)
    if (driver === undefined)
      done(
        kind === 'look'
          ? { kind: 'unmet', why: 'no-data' }
          : { kind: 'not-leader', leaderId: this.redirectTarget(group) },
      )
    else if (kind === 'look') done({ kind: 'answered', reply: driver.state.query(payload) })
    else if (kind === 'read') driver.read(payload, done, undefined, requirement)
    else driver.propose(payload, done, undefined, requirement)
  }

  /** The members that may run a group: all of them, if the local table does not list it yet. */
  #candidatesOf(group: number): readonly string[] {
    const entry = groupOf(this.table, group)
    return entry ? membersOf(entry) : this.#configurationDriver.machine.members.map(({ id }) => id)
  }

  #addressOf(memberId: string): string {
    return (
      [...this.#configurationDriver.machine.members, ...this.#options.members].find(({ id }) => id === memberId)
        ?.address ?? memberId
    )
  }

  /**
   * Opens every group that has a log here. Data groups start before the table is known, so that they serve their keys
   * even if the configuration group is down.
   */
  #openExisting(): Result<unknown, 'corrupt'> {
    const { configurationLog, members, logs, onOpened } = this.#options
    const opened = this.#openDriver(CONFIGURATION_GROUP, configurationLog, members, this.#configurationState)
    if (!opened.ok) return opened
    this.#recoveredIndex = opened.value.machine.status().lastIndex
    onOpened?.(CONFIGURATION_GROUP, opened.value, this.#configurationState)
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
    const isConfiguration = group === CONFIGURATION_GROUP
    const opened = Driver.open({
      storage: log.storage,
      recovered: log.recovered,
      groupId: isConfiguration ? 'configuration' : String(group),
      nodeId,
      members,
      timing,
      random,
      stateMachine,
      onBusy,
      nowMs,
      protocol: protocol(group),
      limits: { commandBytesMax: this.#limits.commandBytesMax, ...limits },
      // A lineage names a group's history between forced recoveries. Log indexes are comparable only within one.
      levels: {
        lineage: () => lineageOf(isConfiguration ? clusterId : `${clusterId}/${group}`, recoveries?.(group)),
        nowMs,
      },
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
        this.#dataGroups.get(group)?.handleEvent(event)
        onEvent?.(event, group)
        // A new leader looks for its work at the next tick.
        if (event.kind === 'role-changed') this.#lastReconcile = null
      },
      onApply: (index, command, reply) => {
        this.#dataGroups.get(group)?.applied(index, command)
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

  /** Runs a data group on its open log. `founders` are the members that the group was created with. */
  #startGroup(id: number, founders: readonly string[], log: GroupLog): Result<unknown, 'corrupt'> {
    const { firstTable, sessionLimits, ledgerLimits, onOpened } = this.#options
    const machine = new ShardMachine(id, firstTable, sessionLimits, ledgerLimits)
    const opened = this.#openDriver(id, log, this.#initialMembers(founders), machine)
    if (!opened.ok) return opened
    const host = {
      ...this.#options,
      limits: this.#limits,
      env: this.#calls,
      table: () => this.table,
      addressOf: (member: string) => this.#addressOf(member),
    }
    this.#dataGroups.set(id, new DataGroup(id, opened.value, machine, host))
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

  /** Makes the local groups match the table, and starts the leaders' background work. */
  #reconcile(): void {
    if (this.#isStopped) return
    this.#lastReconcile = { table: this.table, atMs: this.#options.nowMs() }
    for (const id of new Set([...this.#groupsWithLog, ...this.table.groups.map((entry) => entry.id)]))
      if (!this.#pendingLogs.has(id)) this.#reconcileGroup(id)
    const groups = [...this.#dataGroups.values()]
    for (const group of groups) group.reconcile()
    const before = this.#leadership
    this.#leadership = Leadership.of(this.#configurationDriver, this.#calls, before)
    if (this.#leadership !== before) this.#progress = null
    if (this.#leadership?.isCaughtUp === true && isPlanRunning(this.table))
      this.#leadership.start('moves', () =>
        executePlan({
          table: () => this.table,
          report: (progress) => {
            this.#progress = progress
          },
          limits: { ...this.#options.moveLimits },
          hasSpace: (group, bytes) => this.#space.hasSpace(this.#candidatesOf(group), bytes),
        }),
      )
    if (this.#leadership?.isBusy === true || groups.some(({ isBusy }) => isBusy)) this.#options.onBusy?.()
  }

  /** Opens, closes or deletes one group, to match the table. */
  #reconcileGroup(id: number): void {
    const { nodeId, logs } = this.#options
    const { appliedIndex, persistedIndex, lastIndex } = this.#configurationDriver.machine.status()
    const isReplayed = appliedIndex >= Math.min(this.#recoveredIndex, lastIndex)
    const entry = groupOf(this.table, id)
    // Ids are never reused, so an allocated id that the table lacks belongs to a removed group.
    const isRemoved = entry === undefined && id < this.table.nextGroupId
    const isAssigned = entry !== undefined && membersOf(entry).includes(nodeId)
    const group = this.#dataGroups.get(id)
    if (group === undefined) {
      if (isAssigned && (isReplayed || this.#groupsWithLog.has(id))) this.#open(entry)
      else if (isRemoved && persistedIndex >= appliedIndex)
        this.#runLogOperation(
          id,
          (done) => {
            logs.remove(id, done)
          },
          () => this.#groupsWithLog.delete(id),
        )
      return
    }
    if (isAssigned) return
    // A replica that is still in its own membership closes only if the table is current, and it has no leader to learn
    // of its removal from.
    const isMember = group.driver.machine.members.some((member) => member.id === nodeId)
    const isOrphaned =
      isReplayed &&
      this.#configurationDriver.machine.status().leaderId !== null &&
      group.driver.machine.status().leaderId === null
    if (isRemoved || !isMember || isOrphaned) this.#close(group)
  }

  /** Runs an asynchronous open, close or delete of a log. The group is not reconciled until it completes. */
  #runLogOperation(id: number, begin: (done: () => void) => void, then?: () => void): void {
    this.#pendingLogs.add(id)
    begin(() => {
      this.#pendingLogs.delete(id)
      then?.()
    })
  }

  #open({ id, founders }: ShardEntry): void {
    this.#runLogOperation(id, (done) => {
      this.#options.logs.open(id, founders, (opened) => {
        if (this.#isStopped) return
        // The other groups keep running. A move to this group is rolled back for the same lack of space.
        if (!opened.ok && opened.error.code === 'no-space') return this.#calls.after(this.#limits.createRetryMs, done)
        const running = opened.ok ? this.#startGroup(id, founders, opened.value) : opened
        if (!running.ok) return this.#fail(running.error)
        this.#groupsWithLog.add(id)
        done()
      })
    })
  }

  #close(group: DataGroup): void {
    const { id } = group
    group.stop()
    this.#dataGroups.delete(id)
    this.#drivers.delete(id)
    this.#options.onClosed?.(id)
    this.#runLogOperation(id, (done) => {
      this.#options.logs.close(id, done)
    })
  }

  #fail(failure: Failure<StorageFailureCode>): void {
    if (this.#isStopped) return
    if (failure.code === 'no-space')
      this.#space.reportFull(this.#configurationDriver.machine.members.map(({ id }) => id))
    this.stop()
    this.#options.onStopped(failure)
  }
}

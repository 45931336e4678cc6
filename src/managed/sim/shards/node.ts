/**
 * One simulated host of a sharded cluster: a process that can crash and restart, a monotonic clock, and a log for each
 * group.
 *
 * A turn is one batch of a node's inputs, whose effects are handled together.
 */
import { fail, ok, type Result } from '#core/base'
import type { StateMachine } from '../../core/statemachine'
import type { GroupLog, GroupLogs, ShardMember } from '../../runtime/shards'
import { SimulatedDisk } from '../disk'
import { streamOf } from '../streams'
import type { Trace } from '../trace'
import type { ShardPlan } from './plan'

/** Models the socket buffers of a paused process. */
const INBOX_MAX = 4096
/** Small, so that a run fills several. */
const SEGMENT_BYTES = 16 * 1024
/** In units of a move's smallest page. The largest page must fit into one segment. */
const PAGES_PER_SEGMENT = 8

export interface NodeEnvironment {
  readonly plan: ShardPlan
  readonly nowMs: number
  readonly trace: Trace
  call(atMs: number, run: () => void): void
  /** The code of the node has thrown. */
  onException(node: ShardNode, error: unknown): void
}

export class ShardNode {
  readonly id: string
  readonly disks = new Map<number, SimulatedDisk>()
  /** The initial members of each data group, persisted with its log. */
  readonly founders = new Map<number, readonly string[]>()
  /** The state machine of each group that was opened here last. */
  readonly machines = new Map<number, StateMachine>()
  /** Null while the process is down. */
  member: ShardMember | null = null
  /** Rises whenever the process ends. */
  incarnation = 0
  /** The number of active faults of each kind; `low` is low disk space. */
  readonly activeFaults = { down: 0, paused: 0, low: 0 }
  /** Groups whose drivers wait for the end of the turn. */
  readonly due = new Set<number>()
  readonly #world: NodeEnvironment
  readonly #inbox: (() => void)[] = []
  /** Rises whenever the log of a group is closed. */
  readonly #logGenerations = new Map<number, number>()
  #clock: { readonly sinceMs: number; readonly readingMs: number; readonly rate: number }

  constructor(id: string, world: NodeEnvironment) {
    this.id = id
    this.#world = world
    const { rate = 1, skewMs = 0 } = world.plan.clocks.find(({ node }) => node === id) ?? {}
    this.#clock = { sinceMs: 0, readingMs: skewMs, rate }
  }

  get clockMs(): number {
    const { sinceMs, readingMs, rate } = this.#clock
    return readingMs + (this.#world.nowMs - sinceMs) * rate
  }

  get rate(): number {
    return this.#clock.rate
  }

  setClock(rate: number, aheadMs = 0): void {
    this.#clock = { sinceMs: this.#world.nowMs, readingMs: this.clockMs + aheadMs, rate }
  }

  /** Runs one turn of the process. A paused process runs it later, and one that is down never. */
  turn(input: (member: ShardMember) => void): void {
    const { member } = this
    if (member === null) return
    if (this.activeFaults.paused > 0) {
      if (this.#inbox.length < INBOX_MAX)
        this.#inbox.push(() => {
          this.turn(input)
        })
      return
    }
    try {
      input(member)
      for (const group of this.due) {
        this.due.delete(group)
        member.flush(group)
        this.disks.get(group)?.endTurn()
      }
    } catch (error) {
      this.#world.onException(this, error)
    }
  }

  /** Runs a turn at this true time, unless the process has ended by then. */
  turnAt(atMs: number, input: (member: ShardMember) => void): void {
    const { incarnation } = this
    this.#world.call(atMs, () => {
      if (this.incarnation === incarnation) this.turn(input)
    })
  }

  resume(): void {
    for (const waiting of this.#inbox.splice(0)) waiting()
  }

  end(): void {
    this.member = null
    this.incarnation++
    this.due.clear()
    this.#inbox.length = 0
    for (const disk of this.disks.values()) disk.crash()
  }

  /** Opens the log of a group, and creates it if there is none. */
  openLog(group: number): Result<GroupLog, 'corrupt'> {
    const disk = this.disks.get(group) ?? this.#newDisk(group)
    const recovered = disk.start()
    return recovered.ok
      ? ok({ storage: disk.log, recovered: recovered.value })
      : fail('corrupt', recovered.error.message)
  }

  logs(found: GroupLogs['found']): GroupLogs {
    const soon = (run: () => void): void => {
      this.turnAt(this.#world.nowMs + this.#world.plan.disk.flushMinMs, run)
    }
    const close = (group: number): void => {
      this.#logGenerations.set(group, (this.#logGenerations.get(group) ?? 0) + 1)
      this.disks.get(group)?.crash()
    }
    return {
      found,
      open: (group, founders, done) => {
        soon(() => {
          if (!this.founders.has(group)) this.founders.set(group, founders)
          done(this.openLog(group))
        })
      },
      close: (group, done) => {
        close(group)
        soon(done)
      },
      remove: (group, done) => {
        close(group)
        soon(() => {
          this.disks.delete(group)
          this.founders.delete(group)
          done()
        })
      },
    }
  }

  #newDisk(group: number): SimulatedDisk {
    const { plan } = this.#world
    const name = `${this.id} group ${group}`
    const disk: SimulatedDisk = new SimulatedDisk(
      name,
      plan.disk,
      streamOf(plan.seed, `disk ${name}`),
      () => this.#world.nowMs,
      (atMs, run) => {
        const generation = this.#logGenerations.get(group)
        this.turnAt(atMs, () => {
          if (this.#logGenerations.get(group) !== generation) return
          const { flushes } = disk
          run()
          this.#world.trace.counts.flushes += disk.flushes - flushes
          disk.endTurn()
        })
      },
      undefined,
      Math.max(SEGMENT_BYTES, PAGES_PER_SEGMENT * plan.pageBytes),
    )
    this.disks.set(group, disk)
    return disk
  }
}

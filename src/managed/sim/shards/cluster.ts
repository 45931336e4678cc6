/**
 * The processes of a sharded cluster, and the network between them and their clients.
 *
 * Keys hash to slots. The shard table, stored by the configuration group, assigns slots to Raft groups, and a move
 * transfers some. A fault hits its target (`whom`) at a time, or `after` a named step of a slot move, commit or saga. A
 * turn is one iteration of a node's event loop, and `founders` are a group's initial members.
 */
import { AssertionError, assert, type Random } from '#core/base'
import type { MachineEvent } from '../../core/machine'
import type { ReportedMember, ShardTable } from '#core/observation'
import { RAFT_OPTIONS, raftProtocol } from '../../core/raft'
import { CONFIGURATION_GROUP, firstTable } from '../../core/shards'
import { ShardMember, type GroupLog, type MemberOptions } from '../../runtime/shards'
import type { InvariantFailure } from '../applied-log'
import { Network } from '../network'
import { EventQueue } from '../queue'
import { quantise, streamOf } from '../streams'
import { Trace } from '../trace'
import type { Violation } from '../types'
import { ShardNode } from './node'
import type { ShardFault, ShardPlan } from './plan'
import { StepTriggers } from './step-triggers'
import type { ShardEvent } from './types'
import { describeGroup } from './describe'

export const CLUSTER_ID = 'simulated'
/** The operator's address, also used by the client that preloads keys, runs the script and does the final reads. */
export const OPERATOR = 'operator'
const RAFT = raftProtocol({ ...RAFT_OPTIONS, promoteWithinEntries: 20 })
const SOURCE = 'docs/internals/simulator.md, what is always checked'

type DelayFault = Extract<ShardFault, { lateMs: number }>

export interface Watcher {
  applied(node: ShardNode, group: number, index: number, command: Uint8Array, reply: Uint8Array): void
}

export class ShardCluster {
  readonly plan: ShardPlan
  readonly queue = new EventQueue<null>()
  readonly trace = new Trace(null)
  readonly steps = new StepTriggers((atMs, run) => {
    this.call(atMs, run)
  })
  readonly network: Network
  readonly nodes: readonly ShardNode[]
  /** The network addresses of the nodes, the clients and the operator. */
  readonly addresses: readonly string[]
  readonly firstTable: ShardTable
  /** The frame handler of each client, by address. */
  readonly clients = new Map<string, (from: string, frame: Uint8Array) => void>()
  /** The faults in force that make requests late. */
  readonly delayFaults = new Set<DelayFault>()
  /** The first violation of each invariant, in the order in which they were found. */
  readonly violations: Violation[] = []
  watcher: Watcher | null = null
  nowMs = 0
  /** When a data group last took a step of a move. */
  movedAtMs = -Infinity
  /** When the last late request arrives. */
  lateUntilMs = 0
  readonly #members: readonly ReportedMember[]
  readonly #byId: ReadonlyMap<string, ShardNode>
  readonly #delayRandom: Random
  readonly #onEvent: ((event: ShardEvent) => void) | undefined

  constructor(plan: ShardPlan, onEvent?: (event: ShardEvent) => void) {
    this.plan = plan
    this.#onEvent = onEvent
    this.nodes = Array.from({ length: plan.nodes }, (_, i) => new ShardNode(`n${i + 1}`, this))
    this.#byId = new Map(this.nodes.map((node) => [node.id, node]))
    this.addresses = [
      ...this.#byId.keys(),
      OPERATOR,
      ...Array.from({ length: plan.workload.clients }, (_, i) => `c${i + 1}`),
    ]
    this.network = new Network(plan.network, plan.synchrony, this.addresses, plan.seed)
    this.#members = this.nodes.map(({ id }, i) => ({ id, name: id, address: id, voter: i < (plan.nodes >= 5 ? 5 : 3) }))
    this.#delayRandom = streamOf(plan.seed, 'lateness')
    const table = firstTable(
      plan.groups,
      this.nodes.map(({ id }) => ({ id, zone: null })),
      plan.commit,
    )
    assert(table.ok, 'a plan has 3 nodes or more, and 1 to 32 groups')
    this.firstTable = table.value
  }

  call(atMs: number, run: () => void): void {
    this.queue.push(quantise(Math.max(atMs, this.nowMs)), 0, null, 0, 0, '', run)
  }

  emit(kind: ShardEvent['kind'], text: string, details?: Omit<ShardEvent, 'kind' | 'atMs' | 'text'>): void {
    this.trace.hash.text(text)
    this.#onEvent?.({ kind, atMs: this.nowMs, text, ...details })
  }

  fail(failure: InvariantFailure, nodeId: string | null = null): void {
    if (this.violations.some(({ invariant }) => invariant === failure.invariant)) return
    this.violations.push({ ...failure, atMs: this.nowMs, nodeId })
    this.emit('violated', `${failure.invariant} does not hold: ${failure.message}`)
  }

  /** Reports an exception in a node or a client as a violation. */
  onException(node: ShardNode | null, error: unknown): void {
    if (!(error instanceof Error)) throw error
    const where = (error.stack ?? '').split('\n')[1]?.trim().split(' (')[0] ?? ''
    const invariant = error instanceof AssertionError ? 'Assertion' : 'No Exception'
    this.fail(
      { invariant, source: 'the code itself', message: `${node?.id ?? 'A client'}: ${error.message} ${where}` },
      node?.id ?? null,
    )
    if (node !== null) this.crash(node)
  }

  /** Returns the member that leads in the highest term, or null if none does. */
  leaderOf(group: number): ShardNode | null {
    const termOf = ({ member }: ShardNode): number => {
      const status = member?.driverOf(group)?.machine.status()
      return status?.isLeader === true ? status.term : 0
    }
    return this.nodes.reduce<ShardNode | null>(
      (best, node) => (termOf(node) > (best ? termOf(best) : 0) ? node : best),
      null,
    )
  }

  /** Returns a group's voters according to its leader, or else to any member. */
  votersOf(group: number): readonly ShardNode[] {
    const driver = (this.leaderOf(group) ?? this.nodes.find(({ member }) => member?.driverOf(group)))?.member?.driverOf(
      group,
    )
    return driver?.machine.members.flatMap(({ id, voter }) => (voter ? (this.#byId.get(id) ?? []) : [])) ?? []
  }

  /** Returns by how long a fault in force delays this request or a copy of it; null if none does. */
  sampleExtraDelayMs(kind: DelayFault['kind']): number | null {
    const fault = [...this.delayFaults].find((each) => each.kind === kind)
    if (fault === undefined || this.#delayRandom.next() >= fault.share) return null
    const lateMs = this.#delayRandom.next() * fault.lateMs
    this.lateUntilMs = Math.max(this.lateUntilMs, this.nowMs + lateMs)
    return lateMs
  }

  send(from: string, to: string, group: number, frame: Uint8Array, kind?: string): void {
    const { hash, counts } = this.trace
    if (!this.network.has(from, to)) return
    counts.messagesSent++
    hash.time(this.nowMs)
    hash.text(to)
    hash.bytes(frame)
    const sent = this.network.send(from, to, this.nowMs)
    if (sent.kind === 'lost') return void counts.messagesDropped++
    const arrive = (): void => {
      if (this.network.isCut(from, to)) return void counts.messagesDropped++
      counts.messagesDelivered++
      this.clients.get(to)?.(from, frame)
      this.#byId.get(to)?.turn((member) => {
        member.receive(from, frame, group)
      })
    }
    const lateMs =
      (kind === 'call'
        ? this.sampleExtraDelayMs('late-requests')
        : this.clients.has(to)
          ? this.sampleExtraDelayMs('late-answers')
          : null) ?? 0
    this.call(sent.delivery.atMs + lateMs, arrive)
    if (sent.delivery.isReordered) counts.messagesReordered++
    if (sent.duplicate === null) return
    counts.messagesDuplicated++
    this.call(sent.duplicate.atMs, arrive)
  }

  start(node: ShardNode): void {
    if (node.member !== null) return
    if (node.incarnation > 0) this.trace.counts.restarts++
    try {
      this.#start(node)
    } catch (error) {
      this.onException(node, error)
    }
  }

  crash(node: ShardNode): void {
    if (node.member === null) return
    this.trace.counts.crashes++
    node.end()
  }

  #start(node: ShardNode): void {
    const failRecovery = (why: string): void => {
      this.fail(
        {
          invariant: 'Crash Recovery',
          source: SOURCE,
          message: `${node.id} does not start on an undamaged disk: ${why}`,
        },
        node.id,
      )
    }
    const configurationLog = node.openLog(CONFIGURATION_GROUP)
    if (!configurationLog.ok) return failRecovery(configurationLog.error.message)
    const found = new Map<number, GroupLog & { readonly founders: readonly string[] }>()
    for (const [group, founders] of node.founders) {
      const log = node.openLog(group)
      if (!log.ok) return failRecovery(log.error.message)
      found.set(group, { ...log.value, founders })
    }
    const random = streamOf(this.plan.seed, `member ${node.id} ${node.incarnation}`)
    const opened = ShardMember.open({
      ...this.#portsOf(node),
      random,
      configurationLog: configurationLog.value,
      logs: node.logs(found),
      onStopped: ({ message }) => {
        failRecovery(message)
      },
    })
    if (!opened.ok) return failRecovery(opened.error.message)
    node.member = opened.value
    const { incarnation } = node
    const tick = (): void => {
      if (node.incarnation !== incarnation) return
      this.call(this.nowMs + this.plan.timing.tickMs / node.rate, tick)
      if (node.activeFaults.paused === 0)
        node.turn((member) => {
          member.tick()
        })
    }
    this.call(this.nowMs + random.next() * this.plan.timing.tickMs, tick)
  }

  #portsOf(node: ShardNode): Omit<MemberOptions, 'random' | 'configurationLog' | 'logs' | 'onStopped'> {
    const { timing, snapshotAfterEntries, pageBytes, commitTimes } = this.plan
    const { id, incarnation } = node
    return {
      clusterId: CLUSTER_ID,
      nodeId: id,
      members: this.#members,
      firstTable: this.firstTable,
      timing,
      commitTimes,
      protocol: () => RAFT,
      limits: {
        snapshotAfterEntries,
        snapshotExpansion: 0,
        trailingEntriesMax: Math.ceil(snapshotAfterEntries / 4),
        snapshotChunkBytes: 2_000,
      },
      moveLimits: { pageBytesMin: pageBytes, pageBytesMax: 4 * pageBytes, fewBytes: 4 * pageBytes },
      nowMs: () => node.clockMs,
      after: (ms, run) => {
        node.turnAt(this.nowMs + ms / node.rate, run)
      },
      freeBytes: () => (node.activeFaults.low > 0 ? 0 : null),
      requestFlush: (group) => {
        node.due.add(group)
      },
      send: (to, group, frame, kind) => {
        // A fault triggered by a step is injected before the reply to that step is sent.
        if (this.steps.hasPendingTrigger)
          this.call(this.nowMs, () => {
            if (node.incarnation === incarnation) this.send(id, to, group, frame, kind)
          })
        else this.send(id, to, group, frame, kind)
      },
      onOpened: (group, _driver, machine) => {
        node.machines.set(group, machine)
      },
      onApply: (group, index, command, reply) => {
        this.watcher?.applied(node, group, index, command, reply)
      },
      onRestored: () => {
        if (node.member !== null) this.trace.cover('group-snapshot-installed')
      },
      onEvent: (event, group) => {
        this.#onMachineEvent(id, group, event)
      },
    }
  }

  #onMachineEvent(id: string, group: number, event: MachineEvent): void {
    if (event.kind === 'role-changed' && event.role === 'leader')
      this.emit('leader', `${id} leads ${describeGroup(group)}`, { group })
  }
}

/**
 * The nemesis, as in Jepsen: injects each fault of the simulation's plan, and undoes it when it ends.
 *
 * A fault is due at `atMs`. If it has a trigger (`when`), it then waits for an event or a phase of the cluster, such as
 * an election. Test coverage counts each fault under the one phase that `phases.sampler` reports at its injection; a
 * trigger `in-PHASE` waits for exactly that phase. Explicit faults occur only in hand-written plans, and are not
 * counted. `cluster.call` schedules a callback in virtual time.
 */
import { unreachable } from '#core/base'
import type { Cluster } from '../cluster'
import { NetworkFaultInjector } from '../network'
import type { SimulatedNode } from '../node'
import type { ClockFault, DiskFault, FaultEvent, NodeName, ProcessFault, Trigger } from '../plan'
import { injectExplicit, isExplicit } from './explicit'
import { changeMembers, leaderOf, transferLeadership } from './operator'
import { describeEffect, describeFault } from './describe'

/** Triggers are polled at least this often. */
const POLL_INTERVAL_TICKS = 0.25
/** A fault whose trigger has not fired after this time is injected anyway. */
const WAIT_MAX_MS = 20_000

type Undo = () => void
/** A fault that affects a single node. */
type NodeFault = Exclude<ProcessFault, { kind: 'power-loss' }> | ClockFault | DiskFault

export class Nemesis {
  readonly #cluster: Cluster
  /** The faults in effect, by their index in the plan. */
  readonly #active = new Map<number, { readonly undo: Undo; readonly fault: FaultEvent }>()
  #waiting: { readonly fault: FaultEvent; readonly index: number; readonly sinceMs: number }[] = []
  readonly #networkFaults: NetworkFaultInjector
  isStopped = false
  /** Elections and commits since a fault last began to wait for its trigger. */
  #elections = 0
  #commits = 0

  constructor(cluster: Cluster) {
    this.#cluster = cluster
    this.#networkFaults = new NetworkFaultInjector(cluster.network, cluster.ids)
    cluster.listeners.push({
      onEvent: (_node, event) => {
        if (event.kind === 'role-changed' && event.role === 'leader') this.#elections++
        this.#checkTriggers()
      },
      onCommitted: () => {
        this.#commits++
        this.#checkTriggers()
      },
    })
  }

  begin(): void {
    for (const [index, fault] of this.#cluster.plan.faults.entries())
      this.#cluster.call(fault.atMs, () => {
        this.#onDue(fault, index)
      })
    this.#poll()
  }

  #poll(): void {
    const cluster = this.#cluster
    if (this.isStopped || !cluster.plan.faults.some((fault) => fault.when !== undefined)) return
    this.#checkTriggers()
    cluster.call(cluster.nowMs + cluster.plan.timing.tickMs * POLL_INTERVAL_TICKS, () => {
      this.#poll()
    })
  }

  #onDue(fault: FaultEvent, index: number): void {
    if (this.isStopped) return
    if (fault.when === undefined) this.#inject(fault, index)
    else {
      this.#waiting.push({ fault, index, sinceMs: this.#cluster.nowMs })
      this.#elections = 0
      this.#commits = 0
    }
  }

  #checkTriggers(): void {
    if (this.#waiting.length === 0) return
    const { nowMs } = this.#cluster
    const ready = this.#waiting.filter(
      ({ fault, sinceMs }) => nowMs - sinceMs > WAIT_MAX_MS || this.#isTriggered(fault.when as Trigger, fault),
    )
    if (ready.length === 0) return
    this.#waiting = this.#waiting.filter((each) => !ready.includes(each))
    // Deferred: the node that fired the trigger is still handling its inputs.
    for (const { fault, index } of ready)
      this.#cluster.call(nowMs, () => {
        if (!this.isStopped) this.#inject(fault, index)
      })
  }

  #isTriggered(trigger: Trigger, fault: FaultEvent): boolean {
    const cluster = this.#cluster
    switch (trigger) {
      case 'elected':
        return this.#elections > 0
      case 'committed':
        return this.#commits > 0
      case 'write-in-flight':
        return 'node' in fault
          ? this.#node(fault.node)?.disk.isFlushing === true
          : cluster.nodes.some((node) => node.disk.isFlushing)
      case 'in-idle':
      case 'in-election':
      case 'in-snapshot':
      case 'in-reconfiguration':
      case 'in-state-transfer':
        return this.#canTakeEffect(fault) && trigger === `in-${cluster.phases.sampler.now(cluster.nowMs)}`
      default:
        return cluster.phases.isActive(trigger, cluster.nowMs)
    }
  }

  #inject(planned: FaultEvent, index: number): void {
    const cluster = this.#cluster
    const { trace, nowMs } = cluster
    const fault = this.#withNodeIds(planned)
    const phase = cluster.phases.sampler.now(nowMs)
    const takesEffect = this.#takesEffectNow(fault)
    const undo = this.#apply(fault, index)
    if (undo === null) return
    if (takesEffect && !isExplicit(fault)) trace.faultBegan(fault.kind, phase)
    trace.hash.text(fault.kind)
    trace.emit({ kind: 'fault-began', atMs: nowMs, fault: index, what: fault, phase, text: describeFault(fault).en })
    // Other faults may be waiting for a reconfiguration.
    if (fault.kind === 'change-members') this.#checkTriggers()
    if (!('untilMs' in fault)) return
    this.#active.set(index, { undo, fault })
    cluster.call(nowMs + Math.max(0, fault.untilMs - fault.atMs), () => {
      this.#end(index)
    })
  }

  #end(index: number): void {
    const active = this.#active.get(index)
    if (active === undefined) return
    this.#active.delete(index)
    active.undo()
    this.#cluster.trace.emit({
      kind: 'fault-ended',
      atMs: this.#cluster.nowMs,
      fault: index,
      what: active.fault,
      text: describeEffect(active.fault).en,
    })
  }

  /** Ends all active faults and injects no more. */
  stop(): void {
    this.isStopped = true
    this.#waiting = []
    for (const index of [...this.#active.keys()]) this.#end(index)
  }

  /** Resolves an id, `leader` or `follower`. Null if no node matches. */
  #node(name: NodeName): SimulatedNode | null {
    const cluster = this.#cluster
    const up = cluster.nodes.filter((node) => node.isUp && !node.isSecondTwin)
    if (name === 'leader' || name === 'follower') {
      // In a leaderless group, the first two nodes that are up take these roles.
      if (cluster.isLeaderless) return up[name === 'leader' ? 0 : 1] ?? null
      const leaders = up
        .filter((node) => !node.isByzantine && node.machine.status().isLeader)
        .sort((a, b) => b.machine.status().term - a.machine.status().term)
      if (name === 'leader') return leaders[0] ?? null
      return up.find((node) => !node.isByzantine && node !== leaders[0]) ?? null
    }
    return cluster.nodes.find((node) => node.id === name) ?? null
  }

  #idOf(name: NodeName): string {
    return this.#node(name)?.id ?? name
  }

  /** Replaces roles with node ids now, since the leader may have changed by the time the fault is reported. */
  #withNodeIds(fault: FaultEvent): FaultEvent {
    switch (fault.kind) {
      case 'partition':
        return fault.shape === 'isolate'
          ? { ...fault, node: this.#idOf(fault.node) }
          : fault.shape === 'bridge'
            ? { ...fault, bridge: this.#idOf(fault.bridge) }
            : fault.shape === 'one-way'
              ? { ...fault, from: fault.from.map((id) => this.#idOf(id)), to: fault.to.map((id) => this.#idOf(id)) }
              : fault.shape === 'groups'
                ? { ...fault, groups: fault.groups.map((group) => group.map((id) => this.#idOf(id))) }
                : fault
      // A clog holds back the messages of one link, and delivers them when it ends.
      case 'clog':
        return { ...fault, from: this.#idOf(fault.from), to: this.#idOf(fault.to) }
      case 'transfer-leadership':
        return fault.to === null ? fault : { ...fault, to: this.#idOf(fault.to) }
      default:
        return 'node' in fault ? { ...fault, node: this.#idOf(fault.node) } : fault
    }
  }

  /** Returns a function that undoes the fault, or null if it could not be injected. */
  #apply(fault: FaultEvent, index: number): Undo | null {
    if (isExplicit(fault)) return injectExplicit(this.#cluster, fault)
    switch (fault.kind) {
      case 'crash':
      case 'pause':
      case 'clock-jump':
      case 'clock-drift':
      case 'torn-write':
      case 'bit-rot':
      case 'misdirected-write':
      case 'misdirected-read':
      case 'fsync-error':
      case 'disk-full':
      case 'disk-stall': {
        const node = this.#node(fault.node)
        return node === null || !node.hasStarted ? null : this.#applyToNode(fault, node)
      }
      case 'power-loss': {
        const down = this.#cluster.nodes
          .filter((node) => node.hasStarted)
          .map((node) => {
            const undo = this.#takeDown(node, 'the power fails')
            node.disk.losePower()
            return undo
          })
        return () => {
          for (const undo of down) undo()
        }
      }
      case 'transfer-leadership':
        return transferLeadership(this.#cluster, fault.to)
      case 'change-members':
        return changeMembers(this.#cluster, fault.changes, fault.mode)
      case 'partition':
      case 'loss':
      case 'duplication':
      case 'reordering':
      case 'clog':
      case 'delay':
      case 'drop':
        return this.#networkFaults.begin(fault, index, this.#cluster.nowMs)
      default:
        return unreachable(fault)
    }
  }

  /** A fault with an `in-` trigger also waits until it can have an effect, so that coverage counts it in that phase. */
  #canTakeEffect(fault: FaultEvent): boolean {
    switch (fault.kind) {
      case 'torn-write':
        return this.#node(fault.node)?.disk.isFlushing === true
      case 'transfer-leadership':
      case 'change-members':
        return leaderOf(this.#cluster) !== null
      case 'drop':
      case 'fsync-error':
      case 'misdirected-write':
      case 'misdirected-read':
        // These only arm themselves for a later message, flush or read, so there is nothing to wait for.
        return true
      default:
        return this.#takesEffectNow(fault)
    }
  }

  /** False if the target is already down, or if the fault only arms itself for a later message, flush or read. */
  #takesEffectNow(fault: FaultEvent): boolean {
    switch (fault.kind) {
      case 'crash':
      case 'clock-jump':
        return this.#node(fault.node)?.isUp === true
      case 'pause':
        return this.#node(fault.node)?.isRunning === true
      case 'power-loss':
        return this.#cluster.nodes.some((node) => node.isUp)
      case 'loss':
      case 'duplication':
      case 'reordering':
        return fault.share > 0
      case 'drop':
      case 'fsync-error':
      case 'misdirected-write':
      case 'misdirected-read':
        return false
      default:
        return true
    }
  }

  /** Crashes the node. It restarts when the last of the faults that keep it down (`downBy`) has ended. */
  #takeDown(node: SimulatedNode, why: string): Undo {
    node.downBy++
    this.#cluster.crash(node, why)
    return () => {
      node.downBy--
      this.#startUnlessHeldDown(node)
    }
  }

  /** Does nothing to a node that is up. Disk faults end with this, since a storage error stops the process. */
  #startUnlessHeldDown(node: SimulatedNode): void {
    if (node.downBy === 0) this.#cluster.start(node)
  }

  #applyToNode(fault: NodeFault, node: SimulatedNode): Undo | null {
    const cluster = this.#cluster
    const { disk } = node
    switch (fault.kind) {
      case 'crash':
        return this.#takeDown(node, 'it is killed')
      case 'torn-write':
        return disk.isFlushing ? this.#takeDown(node, 'it is killed in the middle of a write') : null
      case 'pause':
        node.pausedBy++
        cluster.pause(node)
        return () => {
          node.pausedBy--
          if (node.pausedBy === 0) cluster.resume(node)
        }
      case 'clock-jump':
        node.jumpedMs += fault.byMs
        cluster.jumpClock(node, fault.byMs)
        return () => undefined
      case 'clock-drift': {
        const { rate } = node
        node.rate = fault.rate
        return () => {
          node.rate = rate
        }
      }
      case 'bit-rot':
        disk.flipBit()
        node.isDamaged = true
        // Restart the node, so that recovery reads the damaged log.
        return this.#takeDown(node, 'its machine is restarted')
      case 'misdirected-write':
        node.isDamaged = true
        disk.isMisdirectingNext = true
        return () => {
          disk.isMisdirectingNext = false
          // As with bit rot, make recovery read the damaged log.
          cluster.crash(node, 'its machine is restarted')
          this.#startUnlessHeldDown(node)
        }
      case 'misdirected-read':
        disk.isMisreadingNext = true
        return () => {
          disk.isMisreadingNext = false
          this.#startUnlessHeldDown(node)
        }
      case 'fsync-error':
        disk.isFailingNext = true
        return () => {
          disk.isFailingNext = false
          this.#startUnlessHeldDown(node)
        }
      case 'disk-full':
        disk.isFull = true
        return () => {
          disk.isFull = false
          this.#startUnlessHeldDown(node)
        }
      case 'disk-stall':
        disk.stalledUntilMs = cluster.nowMs + fault.untilMs - fault.atMs
        return () => undefined
      default:
        return unreachable(fault)
    }
  }
}

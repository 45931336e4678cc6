/**
 * Creates each node's state machine, and checks and traces the commands it applies and the snapshots it takes or
 * installs.
 *
 * `order` counts applied commands, and `appliedLog` is the global sequence that all nodes must match. `trace.cover`
 * counts an event for test coverage.
 */
import { CountedMachine } from './application'
import type { CheckedCluster } from './checks'
import { SOURCES, type AppliedLog } from './applied-log'
import type { SimulatedNode } from './node'
import type { PhaseTracker } from './phase-tracker'
import type { SimulationPlan } from './plan'

interface MonitoredCluster extends CheckedCluster {
  readonly plan: SimulationPlan
  readonly appliedLog: AppliedLog
  readonly phases: PhaseTracker
  readonly describeCommand: (command: Uint8Array) => string
}

/** One-byte replies have no payload. They include those that report that the original reply was evicted. */
const isEvictedReply = (reply: Uint8Array): boolean => reply.length === 1

export class StateMachineMonitor {
  readonly #cluster: MonitoredCluster

  constructor(cluster: MonitoredCluster) {
    this.#cluster = cluster
  }

  /** The state machine of a new process of `node`. */
  newApplication(node: SimulatedNode): CountedMachine {
    const { plan, trace } = this.#cluster
    const application: CountedMachine = new CountedMachine(
      {
        sessionsMax: plan.workload.sessionsMax,
        ...(plan.script && { endedMax: plan.workload.sessionsMax }),
        onUndone:
          plan.options.tentative === true
            ? () => {
                trace.cover('tentative-undone')
              }
            : null,
      },
      (order, command, reply, hash) => {
        this.applied(node, order, command, reply, hash)
      },
      (order) => {
        this.restored(node, application, order)
      },
      () => {
        this.snapshotTaken(node)
      },
    )
    return application
  }

  applied(node: SimulatedNode, order: number, command: Uint8Array, reply: Uint8Array, hash: () => string): void {
    if (node.isByzantine) return
    const cluster = this.#cluster
    const { appliedLog, trace } = cluster
    const failure =
      appliedLog.applied(node.id, order, command, reply, isEvictedReply) ??
      (appliedLog.isHashDue(order) || cluster.plan.script ? appliedLog.checkState(node.id, order, hash()) : null)
    if (appliedLog.isRepeated) trace.cover('duplicate-reply')
    if (failure !== null) cluster.fail(failure, node.id)
    if (trace.hasListener)
      trace.emit({
        kind: 'applied',
        atMs: cluster.nowMs,
        node: node.id,
        order,
        command: cluster.describeCommand(command),
      })
  }

  /** Counts log compactions, and truncations by a new leader. */
  logChanged(node: SimulatedNode, firstIndex: number): void {
    const { trace, adapter } = this.#cluster
    if (firstIndex > node.firstIndex) {
      if (node.firstIndex > 0) trace.cover('log-compacted')
      // A leaderless member manages its own state, so its snapshots are visible only here.
      if (node.firstIndex > 0 && adapter.isLeaderless) this.snapshotTaken(node)
      node.firstIndex = firstIndex
    }
    const replacements = adapter.replacements(node.machine)
    if (replacements === node.replacements) return
    if (replacements > node.replacements) trace.cover('truncation')
    node.replacements = replacements
  }

  snapshotTaken(node: SimulatedNode): void {
    const { phases, trace, nowMs } = this.#cluster
    phases.snapshot(nowMs)
    trace.cover('snapshot-taken')
    if (trace.hasListener)
      trace.emit({
        kind: 'snapshot',
        atMs: nowMs,
        node: node.id,
        index: node.machine.status().appliedIndex,
        what: 'taken',
      })
  }

  installed(node: SimulatedNode, index: number): void {
    const { phases, trace, nowMs } = this.#cluster
    phases.installing(nowMs)
    trace.cover('snapshot-installed')
    trace.cover('state-transfer')
    trace.emit({ kind: 'snapshot', atMs: nowMs, node: node.id, index, what: 'installed' })
  }

  restored(node: SimulatedNode, application: CountedMachine, order: number): void {
    const { appliedLog, trace } = this.#cluster
    trace.hash.number(order)
    if (node.isByzantine) return
    const failure =
      order > appliedLog.length
        ? {
            invariant: 'State Machine Safety',
            source: SOURCES.stateMachineSafety,
            message: `${node.id} restored a state of ${order} commands; only ${appliedLog.length} were ever applied.`,
          }
        : appliedLog.checkState(node.id, order, application.hash())
    if (failure !== null) this.#cluster.fail(failure, node.id)
  }
}

/**
 * Runs the protocol's invariant checks during one simulation, and reports their failures to the cluster.
 *
 * A check returns a description of the violation, or null. The event `forgot` means that a node lost acknowledged
 * entries.
 */
import type { MachineEvent, Position } from '../core/machine'
import type { LeaderlessOperation } from '../core/replication/keys'
import type { InvariantCheck, World } from './invariant'
import type { InvariantFailure } from './applied-log'
import type { SimulatedNode } from './node'
import type { Adapter } from './protocols'
import type { Trace } from './trace'

/** The part of the simulated cluster that checkers need. */
export interface CheckedCluster {
  readonly adapter: Adapter
  readonly trace: Trace
  readonly nowMs: number
  node(id: string): SimulatedNode
  fail(failure: InvariantFailure, nodeId: string | null): void
}

export class Checks {
  readonly #cluster: CheckedCluster
  readonly #checks: { readonly name: string; readonly source: string; readonly check: InvariantCheck }[] = []

  constructor(cluster: CheckedCluster) {
    this.#cluster = cluster
  }

  /** `world.nodes` grows when a node runs for the first time. */
  begin(world: World, isWatched: (name: string) => boolean): void {
    for (const invariant of this.#cluster.adapter.invariants) {
      if (isWatched(invariant.name))
        this.#checks.push({ name: invariant.name, source: invariant.source, check: invariant.begin(world) })
    }
  }

  /** Returns false if an invariant is violated. Only the first violation is reported. */
  afterStep(node: SimulatedNode): boolean {
    this.#cluster.trace.counts.invariantEvaluations += this.#checks.length
    for (const { name, source, check } of this.#checks) {
      const message = check.afterStep(node)
      if (message === null) continue
      this.#cluster.fail({ invariant: name, source, message }, node.id)
      return false
    }
    return true
  }

  /** A node may report lost entries only if its disk was damaged, and may accuse only Byzantine members. */
  afterEvent(node: SimulatedNode, event: MachineEvent): void {
    const source = 'docs/internals/simulator.md, what is always checked'
    if (event.kind === 'forgot' && !node.isDamaged) {
      this.#cluster.fail(
        {
          invariant: 'Durability',
          source,
          message: `${node.id} has lost entry ${event.index}, which it had acknowledged.`,
        },
        node.id,
      )
    }
    if (event.kind === 'misbehaviour' && !node.isByzantine && !this.#cluster.node(event.nodeId).isByzantine) {
      this.#cluster.fail(
        {
          invariant: 'No False Accusation',
          source,
          message: `${node.id} says of ${event.nodeId}, which is correct: ${event.what}`,
        },
        node.id,
      )
    }
  }

  afterRestart(node: SimulatedNode): void {
    if (!node.isByzantine) this.#runAll(node, (check) => check.afterRestart?.(node))
  }

  afterAcknowledged(node: SimulatedNode, operation: LeaderlessOperation, position: Position): void {
    if ('vector' in position) this.#runAll(node, (check) => check.afterAcknowledged?.(node, operation, position.vector))
  }

  #runAll(node: SimulatedNode, evaluate: (check: InvariantCheck) => string | null | undefined): void {
    for (const { name, source, check } of this.#checks) {
      const message = evaluate(check) ?? null
      if (message !== null) this.#cluster.fail({ invariant: name, source, message }, node.id)
    }
  }
}

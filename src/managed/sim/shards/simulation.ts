/**
 * One run of a sharded cluster: a pure function of its plan.
 *
 * The plan has the settings, workload and faults. The oracle replays all groups' logs and checks them. After the faults
 * end, all work must finish and the replicas converge.
 */
import { unreachableObservation, unknown, type ClusterMoment, type NodeObservation } from '#core/observation'
import { CONFIGURATION_GROUP } from '../../core/shards'
import type { LinearizabilityVerdict, Violation } from '../types'
import { Clients } from './clients'
import { CLUSTER_ID, ShardCluster } from './cluster'
import { ShardNemesis } from './nemesis'
import type { ShardNode } from './node'
import { SOURCE } from './oracle/contents'
import { Oracle } from './oracle/replay'
import type { ShardPlan } from './plan'
import { findDivergence, findUnfinished } from './liveness'
import type { ShardReport, ShardSimulationOptions } from './types'

const POLL_INTERVAL_MS = 200

export class ShardSimulation {
  readonly plan: ShardPlan
  readonly #cluster: ShardCluster
  readonly #oracle: Oracle
  readonly #clients: Clients
  readonly #continuesAfterViolation: boolean
  #verdict: LinearizabilityVerdict = 'not-checked'
  #hasReadAll = false
  #isOver = false

  constructor(plan: ShardPlan, { onEvent, continuesAfterViolation = false }: ShardSimulationOptions = {}) {
    this.plan = plan
    this.#continuesAfterViolation = continuesAfterViolation
    const cluster = new ShardCluster(plan, onEvent)
    this.#cluster = cluster
    this.#oracle = new Oracle(cluster)
    cluster.watcher = this.#oracle
    for (const node of cluster.nodes) cluster.start(node)
    this.#clients = new Clients(cluster, this.#oracle)
    const nemesis = new ShardNemesis(cluster, () => this.#clients.crash())
    cluster.call(plan.durationMs, () => {
      cluster.steps.stop()
      cluster.call(nemesis.endsAtMs, () => {
        cluster.emit('phase', 'No more faults: everything must end now')
        Object.assign(cluster.network.conditions, { lossShare: 0, clogShare: 0 })
        cluster.network.isBounded = true
        this.#awaitConvergence(this.nowMs + plan.livenessMs)
      })
    })
  }

  get nowMs(): number {
    return this.#cluster.nowMs
  }

  get isDone(): boolean {
    return this.#isOver || (!this.#continuesAfterViolation && this.#cluster.violations.length > 0)
  }

  /** Executes one event. Returns false once the run is over. */
  step(): boolean {
    if (this.isDone) return false
    const cluster = this.#cluster
    const event = cluster.queue.pop()
    const execute = event.data as () => void
    cluster.nowMs = event.atMs
    cluster.trace.counts.steps++
    cluster.queue.release(event)
    try {
      execute()
    } catch (error) {
      cluster.onException(null, error)
    }
    return true
  }

  runUntil(atMs: number): void {
    while (this.#cluster.queue.nextAtMs <= atMs && this.step());
    if (!this.isDone) this.#cluster.nowMs = Math.max(this.nowMs, atMs)
  }

  run(): ShardReport {
    while (this.step());
    return this.report()
  }

  report(): ShardReport {
    const { plan } = this
    const { trace, violations } = this.#cluster
    const { table, commits, contents } = this.#oracle
    const first: Violation | null = violations[0] ?? null
    // Three-phase commit is atomic only under bounded delays.
    const isExpected =
      first?.invariant === 'Atomic' && plan.commit === 'three-phase' && plan.synchrony.kind !== 'synchronous'
    return {
      plan,
      violation: isExpected ? null : first,
      mixedOutcome: isExpected ? first : null,
      violations: [...violations],
      virtualMs: this.nowMs,
      replayHash: trace.hash.toString(),
      counts: { ...trace.counts },
      coverage: trace.coverage(),
      linearizability: this.#verdict,
      stateHash: this.#isOver
        ? [CONFIGURATION_GROUP, ...table.groups.map(({ id }) => id)]
            .map((group) => this.#oracle.hashOf(group))
            .join(' ')
        : null,
      figures: {
        ...commits.metrics,
        table,
        keysMoved: contents.keysMoved,
        writeMsMax: this.#clients.writeMsMax,
        answers: [...this.#clients.answers],
        keysByGroup: Object.fromEntries(table.groups.map(({ id }) => [id, this.#oracle.shard(id).describe().keys])),
      },
    }
  }

  isLed(group: number): boolean {
    return this.#cluster.leaderOf(group) !== null
  }

  /** Returns the current status of every node, in the form that the console's widgets display. */
  moment(): ClusterMoment {
    const { nodes } = this.#cluster
    return {
      clusterId: CLUSTER_ID,
      atMs: this.nowMs,
      expected: nodes.map(({ id }) => ({ id, name: id, endpoint: id, voter: true })),
      observations: nodes.map((node) => this.#observe(node)),
    }
  }

  #observe({ id, member, activeFaults }: ShardNode): NodeObservation {
    const { nodes, network } = this.#cluster
    const identity = {
      clusterId: CLUSTER_ID,
      nodeId: id,
      name: id,
      atMs: this.nowMs,
      source: { endpoint: id, path: 'simulated' as const },
    }
    if (member === null) return unreachableObservation(identity, 'ended', 'Its process has ended.')
    if (activeFaults.paused > 0) return unreachableObservation(identity, 'timeout', 'It is paused.')
    const [none, unsupported] = [unknown('not-measured'), unknown('not-supported')]
    return {
      ...identity,
      rttMs: none,
      reachability: 'ok',
      groups: member.describe(),
      alarms: [],
      version: unsupported,
      extras: {},
      storage: { usedBytes: none, inUseBytes: unsupported, quotaBytes: unsupported },
      links: nodes
        .filter((other) => other.id !== id)
        .map((other) => ({
          peerId: other.id,
          connected: other.member !== null && !network.isCut(id, other.id),
          rttMs: none,
          bytesPerSecond: none,
          messagesPerSecond: {},
          silentForMs: none,
        })),
    }
  }

  #awaitConvergence(untilMs: number): void {
    const [cluster, oracle] = [this.#cluster, this.#oracle]
    const unfinished = findUnfinished(cluster, oracle, this.#clients)
    const stuck = unfinished ?? (this.#hasReadAll ? null : 'a new client cannot read all keys')
    const divergence = stuck === null ? findDivergence(cluster, oracle) : null
    if ((stuck ?? divergence) !== null && this.nowMs < untilMs) {
      if (unfinished === null && !this.#hasReadAll)
        this.#clients.readAll((allSucceeded) => {
          this.#hasReadAll = allSucceeded
        })
      return cluster.call(this.nowMs + POLL_INTERVAL_MS, () => {
        this.#awaitConvergence(untilMs)
      })
    }
    this.#isOver = true
    if ((stuck ?? divergence) !== null) {
      return cluster.fail({
        invariant: stuck === null ? 'Convergence' : 'Progress',
        source: SOURCE,
        message: `${this.plan.livenessMs / 1000} s after the last fault, ${stuck ?? divergence}.`,
      })
    }
    cluster.emit('phase', 'Everything has ended, no key is locked, and all replicas are equal')
    oracle.sagas.checkFinalStates()
    const { verdict, broken } = this.#clients.histories.check()
    this.#verdict = verdict
    if (broken !== null) cluster.fail(broken)
  }
}

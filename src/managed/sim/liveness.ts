/**
 * The liveness phase. Faults end and a random quorum, the "core", is healed; the other nodes stay down, partitioned or
 * unchanged. Within time bounds a new request must complete (Progress), leadership must stabilise (Bounded Elections),
 * and after clients stop, the whole core must reach the same state (Convergence).
 *
 * `cluster.configuration` is the membership service of primary-backup and chain replication, whose `roster` lists all
 * nodes that should hold data. A node `isDamaged` if its disk is corrupt, detected or not, and `isGone` if removed for
 * good. An application's `order` counts its applied commands.
 */
import type { Cluster } from './cluster'
import type { Nemesis } from './nemesis'
import type { SimulatedNode } from './node'
import { whyNotConverged } from './leaderless/converged'
import { rebuild } from './leaderless/rebuild'
import { shuffled, streamOf } from './streams'
import type { Workload } from './workload'

export const LIVENESS_LIMITS = {
  /** From the healing to the first commit of a later request, in longest election timeouts. */
  progressElections: 40,
  /** From the moment when clients stop to equal states, in longest election timeouts. */
  convergenceElections: 60,
  /** Elections that succeed in the whole phase. */
  electionsMax: 12,
  /** How long clients continue after the first progress, in longest election timeouts; longer if a node flaps. */
  steadyElections: 3,
  flappingElections: 10,
  /**
   * Successful elections after the first progress. Even a flapping node should cause none (Ongaro 2014, thesis, section
   * 9.6).
   */
  steadyElectionsMax: 3,
  /** How long a flapping node is isolated and connected in turn, in longest election timeouts. */
  isolatedElections: 2,
  connectedElections: 1,
} as const

const SOURCE = 'docs/internals/simulator.md, the liveness phase'

/** `progress`: waiting for a completed request. `steady`: clients continue. `quiet`: waiting for convergence. */
type Stage = 'before' | 'progress' | 'steady' | 'quiet' | 'done'

export class Liveness {
  readonly #cluster: Cluster
  readonly #nemesis: Nemesis
  readonly #workload: Workload
  readonly #longestElectionMs: number
  stage: Stage = 'before'
  core: readonly SimulatedNode[] = []
  progressAfterMs: number | null = null
  convergedAfterMs: number | null = null
  stateHash: string | null = null
  elections = 0
  #electionsBefore = 0
  #hasFlappingNode = false
  #beganAtMs = 0
  #stageAtMs = 0
  #fewestPending = Infinity
  #pendingShrankAtMs = 0

  constructor(cluster: Cluster, nemesis: Nemesis, workload: Workload) {
    this.#cluster = cluster
    this.#nemesis = nemesis
    this.#workload = workload
    const { tickMs, electionTicks } = cluster.plan.timing
    const slowest = Math.min(1, ...cluster.plan.clocks.map((clock) => clock.rate))
    this.#longestElectionMs = (2 * electionTicks * tickMs) / slowest
    cluster.listeners.push({
      onEvent: (_node, event) => {
        if (this.stage !== 'before' && event.kind === 'role-changed' && event.role === 'leader') this.elections++
      },
      onCommitted: () => undefined,
    })
    if (!cluster.plan.script)
      cluster.call(cluster.plan.durationMs, () => {
        this.#begin()
      })
  }

  #begin(): void {
    const cluster = this.#cluster
    this.#nemesis.stop()
    this.core = this.#chooseCore()
    if (this.core.length === 0) {
      // In some node's configuration no healthy quorum is left, so liveness cannot be required.
      this.#enter('done')
      return
    }
    const random = streamOf(cluster.plan.seed, 'liveness')
    for (const node of cluster.nodes) {
      if (this.core.includes(node)) this.#heal(node)
      else this.#degrade(node, random.integer(0, 5))
    }
    const { conditions } = cluster.network
    Object.assign(conditions, {
      lossShare: 0,
      duplicationShare: 0,
      reorderingShare: 0,
      clogShare: 0,
      delayFactor: 1,
      delayShape: cluster.plan.network.delay.shape,
    })
    cluster.network.isBounded = true
    this.#beganAtMs = cluster.nowMs
    this.#enter('progress')
    cluster.trace.emit({
      kind: 'phase',
      atMs: cluster.nowMs,
      phase: 'liveness',
      core: this.core.map((node) => node.id),
    })
    this.#poll()
  }

  /**
   * Picks correct, undamaged members that form a quorum in every node's configuration, randomly dropping surplus ones.
   */
  #chooseCore(): readonly SimulatedNode[] {
    const cluster = this.#cluster
    const random = streamOf(cluster.plan.seed, 'core')
    const { store, nodes } = cluster.plan
    if (store) {
      for (const node of cluster.nodes) if (node.isDamaged || node.hasDetectedCorruption) rebuild(cluster, node)
      // A rebuilding member needs all others, and a new one needs a majority.
      const needed = cluster.nodes.some((node) => node.wasRebuilt)
        ? nodes
        : Math.max(store.read, store.write, (nodes >> 1) + 1)
      return shuffled(random, cluster.nodes).slice(0, needed)
    }
    const voterSets = cluster.nodes
      .filter((node) => node.hasStarted && !node.isByzantine && !node.isGone)
      .map((node) => node.machine.members.filter((member) => member.voter).map(({ id }) => id))
    const isQuorum = (ids: ReadonlySet<string>): boolean =>
      cluster.configuration?.canProgress(ids) ??
      voterSets.every(
        (voters) =>
          voters.length === 0 ||
          voters.filter((id) => ids.has(id)).length >= voters.length - cluster.adapter.faultsMax(voters.length),
      )
    const healthy = cluster.nodes.filter(
      (node) =>
        !node.isByzantine &&
        !node.hasDetectedCorruption &&
        !node.isGone &&
        node.hasStarted &&
        !this.#hasLatentDamage(node),
    )
    const core = new Set(healthy.map(({ id }) => id))
    if (!isQuorum(core)) return []
    // An in-flight membership change may make any of them necessary.
    const isChanging = cluster.plan.faults.some((fault) => fault.kind === 'change-members')
    for (const node of isChanging ? [] : shuffled(random, healthy)) {
      if (random.next() < 0.5) continue
      core.delete(node.id)
      if (!isQuorum(core)) core.add(node.id)
    }
    return healthy.filter((node) => core.has(node.id))
  }

  /** A node stays down once it detects the damage on its disk. */
  #hasLatentDamage(node: SimulatedNode): boolean {
    return node.isDamaged
  }

  #heal(node: SimulatedNode): void {
    const cluster = this.#cluster
    const { disk } = node
    disk.isFailingNext = false
    disk.isFull = false
    disk.isMisreadingNext = false
    disk.stalledUntilMs = 0
    node.silentUntilMs = 0
    node.pausedBy = 0
    node.downBy = 0
    cluster.resume(node)
    // A pending disk fault may have fired just now, when the node resumed.
    if (disk.hasFailed) cluster.crash(node, 'its storage has failed')
    cluster.start(node)
    for (const other of this.core) {
      if (other === node) continue
      cluster.network.heal(node.id, other.id)
    }
  }

  /**
   * Treats a node outside the core. `mode` 0: crashed, 1: inbound links cut, 2: isolated, 3: unchanged, 4: flapping.
   */
  #degrade(node: SimulatedNode, mode: number): void {
    const cluster = this.#cluster
    if (!node.hasStarted || node.isByzantine) return
    const others = cluster.ids.filter((id) => id !== node.id)
    if (mode === 0) cluster.crash(node, 'it stays down')
    // It can send but not receive, and must not disrupt the others.
    if (mode === 1) for (const id of others) cluster.network.cut(id, node.id)
    if (mode === 4) {
      this.#hasFlappingNode = true
      this.#flap(node, true)
    }
    if (mode === 2) {
      for (const id of others) {
        cluster.network.cut(id, node.id)
        cluster.network.cut(node.id, id)
      }
    }
  }

  /** Isolates and reconnects the node in turn until the clients stop. */
  #flap(node: SimulatedNode, isIsolated: boolean): void {
    const cluster = this.#cluster
    if (this.stage === 'quiet' || this.stage === 'done') return
    for (const id of cluster.ids) {
      if (id === node.id) continue
      if (isIsolated) {
        cluster.network.cut(id, node.id)
        cluster.network.cut(node.id, id)
      } else {
        cluster.network.heal(id, node.id)
        cluster.network.heal(node.id, id)
      }
    }
    const { isolatedElections, connectedElections } = LIVENESS_LIMITS
    cluster.call(
      cluster.nowMs + (isIsolated ? isolatedElections : connectedElections) * this.#longestElectionMs,
      () => {
        this.#flap(node, !isIsolated)
      },
    )
  }

  #enter(stage: Stage): void {
    if (stage === 'steady') this.#electionsBefore = this.elections
    // A leaderless group garbage-collects only what all members hold, so all are healed.
    if (stage === 'quiet' && this.#cluster.isLeaderless) {
      this.core = this.#cluster.nodes
      for (const node of this.core) this.#heal(node)
    }
    this.stage = stage
    this.#stageAtMs = this.#cluster.nowMs
  }

  /**
   * True while a Byzantine member starves the first client, which has not been served since the healing. The other
   * clients must continue meanwhile: an idle group would expose the starvation by itself.
   */
  #isStarving(): boolean {
    const isPlanned = this.#cluster.plan.byzantine.some((each) => each.kind === 'liar' && each.behaviour === 'starve')
    return isPlanned && this.#workload.firstServedMs < this.#beganAtMs
  }

  #poll(): void {
    const cluster = this.#cluster
    if (this.stage === 'done' || cluster.violation !== null) return
    // A late reconfiguration may leave all data outside the core; then liveness cannot be required.
    if (cluster.configuration?.canProgress(new Set(this.core.map(({ id }) => id))) === false) return this.#enter('done')
    const sinceMs = cluster.nowMs - this.#stageAtMs
    const {
      progressElections,
      convergenceElections,
      steadyElections,
      flappingElections,
      steadyElectionsMax,
      electionsMax,
    } = LIVENESS_LIMITS
    if (this.elections > electionsMax)
      this.#fail(
        'Bounded Elections',
        `${this.elections} leaders were elected after the healing; ${electionsMax} at most are expected.`,
      )
    else if (this.stage === 'progress') {
      if (this.#workload.completedInvokedAtMs >= this.#beganAtMs) {
        this.progressAfterMs = cluster.nowMs - this.#beganAtMs
        this.#enter('steady')
      } else if (sinceMs > progressElections * this.#longestElectionMs)
        this.#fail(
          'Progress',
          `Nothing that was asked for after the healing was done within ${Math.round(sinceMs)} ms.`,
        )
    } else if (this.stage === 'steady') {
      const elections = this.elections - this.#electionsBefore
      if (elections > steadyElectionsMax)
        this.#fail(
          'Bounded Elections',
          `${elections} leaders were elected while nothing but one node came and went; ${steadyElectionsMax} at most are expected.`,
        )
      else if (this.#isStarving()) {
        if (sinceMs > progressElections * this.#longestElectionMs)
          this.#fail(
            'Progress',
            `Others are served, and nothing that the first client asked for after the healing was done within ${Math.round(sinceMs)} ms.`,
          )
      } else if (sinceMs > (this.#hasFlappingNode ? flappingElections : steadyElections) * this.#longestElectionMs) {
        this.#workload.isStopped = true
        this.#enter('quiet')
        cluster.trace.emit({
          kind: 'phase',
          atMs: cluster.nowMs,
          phase: 'quiet',
          core: this.core.map((node) => node.id),
        })
      }
    } else if (this.stage === 'quiet') {
      const divergence = this.#whyNotConverged() ?? this.#describePending()
      // A command that was acknowledged tentatively may not be committed yet.
      const { unapplied } = cluster.appliedLog
      if (divergence === null && unapplied === 0) return this.#finish()
      if (Math.min(sinceMs, cluster.nowMs - this.#pendingShrankAtMs) > convergenceElections * this.#longestElectionMs) {
        if (divergence === null)
          this.#failDurability(`Clients were told that ${unapplied} commands are done which the core does not have.`)
        else
          this.#fail(
            'Convergence',
            `After ${Math.round(sinceMs)} ms without new commands the core is not in one state: ${divergence}`,
          )
      }
    }
    cluster.call(cluster.nowMs + cluster.plan.timing.tickMs, () => {
      this.#poll()
    })
  }

  #fail(invariant: string, message: string): void {
    this.#cluster.fail({ invariant, source: SOURCE, message }, null)
  }

  #failDurability(message: string): void {
    this.#cluster.fail(
      { invariant: 'Durability', source: 'docs/internals/simulator.md, what is always checked', message },
      null,
    )
  }

  /** The core's data-bearing members, according to the core node with the highest commit index. */
  #members(): readonly SimulatedNode[] {
    let best: SimulatedNode | undefined
    for (const node of this.core)
      if (best === undefined || node.machine.status().committedIndex > best.machine.status().committedIndex) best = node
    const dataMemberIds = new Set(
      this.#cluster.configuration?.roster ??
        best?.machine.members.filter((member) => member.voter && member.witness !== true).map(({ id }) => id),
    )
    return this.core.filter((node) => dataMemberIds.has(node.id))
  }

  /**
   * Describes the requests that the core has not replied to; null if there are none. Every request must get an outcome,
   * even "unknown", also after its client has stopped. In a slow cluster retries form a long queue, so the deadline is
   * extended while the queue shrinks.
   */
  #describePending(): string | null {
    let proposals = 0
    let reads = 0
    for (const { driver } of this.core) {
      const statistics = driver?.statistics()
      proposals += statistics?.proposals.waiting ?? 0
      reads += statistics?.reads.waiting ?? 0
    }
    if (proposals + reads < this.#fewestPending) {
      this.#fewestPending = proposals + reads
      this.#pendingShrankAtMs = this.#cluster.nowMs
    }
    return proposals + reads === 0 ? null : `it still owes an answer to ${proposals} proposals and ${reads} reads.`
  }

  /** Returns why the core has not converged; null if it has. */
  #whyNotConverged(): string | null {
    if (this.#workload.waiting > 0) return `${this.#workload.waiting} clients still wait.`
    if (this.#cluster.isLeaderless) {
      const why = whyNotConverged(this.core)
      this.stateHash = why === null ? (this.core[0]?.driver?.state.hash() ?? null) : null
      return why
    }
    const nodes = this.#members()
    let commonHash = ''
    let commonCommitIndex = ''
    let leaderAndTerm = ''
    for (const node of nodes) {
      if (!node.isUp || node.application === null) return `${node.id} is down.`
      const { order } = node.application
      if (order < this.#cluster.appliedLog.length)
        return `${node.id} has applied ${order} of ${this.#cluster.appliedLog.length} commands.`
      const { appliedIndex, committedIndex, leaderId, term } = node.machine.status()
      // A node that has the state but is excluded from the configuration adds no fault tolerance.
      if (this.#cluster.configuration?.members.includes(node.id) === false) return `${node.id} is left out.`
      if (leaderId === null) return `${node.id} follows nobody.`
      if (leaderAndTerm !== '' && leaderAndTerm !== `${leaderId} ${term}`)
        return `${node.id} follows ${leaderId} in ${term}, another one ${leaderAndTerm}.`
      leaderAndTerm = `${leaderId} ${term}`
      if (appliedIndex < committedIndex)
        return `${node.id} has committed ${committedIndex} and applied ${appliedIndex}.`
      const hash = node.application.hash()
      if (commonHash !== '' && commonHash !== hash)
        return `${node.id} is in state ${hash}, another one in ${commonHash}.`
      if (commonCommitIndex !== '' && commonCommitIndex !== String(committedIndex))
        return `${node.id} has committed ${committedIndex}, another one ${commonCommitIndex}.`
      commonHash = hash
      commonCommitIndex = String(committedIndex)
    }
    this.stateHash = commonHash === '' ? null : commonHash
    return null
  }

  #finish(): void {
    const cluster = this.#cluster
    this.convergedAfterMs = cluster.nowMs - this.#stageAtMs
    this.#enter('done')
    const order = Math.max(0, ...this.core.map((node) => node.application?.order ?? 0))
    if (cluster.appliedLog.acknowledged > order)
      this.#failDurability(
        `A client was told that command ${cluster.appliedLog.acknowledged} is done; the core has ${order} commands.`,
      )
    cluster.trace.emit({ kind: 'phase', atMs: cluster.nowMs, phase: 'ended', core: this.core.map((node) => node.id) })
  }
}

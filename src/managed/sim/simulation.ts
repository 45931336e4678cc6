/**
 * One deterministic run of a plan: wires up the cluster, clients, nemesis and checks, and steps the event queue.
 *
 * A plan is the input of a simulation: its settings, workload and faults. Faults end at `durationMs`; then a healed
 * quorum (the "core") must progress and converge. `plan.store` is set only for a leaderless group. A Byzantine member
 * is a `liar` with a scripted behaviour, or twins: two copies under one identity, whose routing is reshuffled.
 */
import type { ClusterMoment } from '#core/observation'
import { Cluster } from './cluster'
import { Meter } from './compare/meter'
import { checkHistory } from './check-history'
import { Liveness } from './liveness'
import { MemberMeters, PROBE_EVERY_MS, REPORT_EVERY_MS } from './member-meters'
import { momentOf } from './observation'
import { Nemesis } from './nemesis'
import type { SimulatedNode } from './node'
import type { FaultEvent, SimulationPlan } from './plan'
import { adapterOf } from './protocols'
import { EventQueue } from './queue'
import { Script } from './script/script'
import { groupEnvironment, realSessions } from './sessions'
import { LeaderlessClient } from './leaderless/client'
import { LeaderlessHistory } from './leaderless/history'
import { rebuildCorruptNodes } from './leaderless/rebuild'
import { Trace } from './trace'
import type {
  LinearizabilityVerdict,
  LogRow,
  NodeSummary,
  SimulationOptions,
  SimulationReport,
  Violation,
} from './types'
import { clientsOf, Workload } from './workload'

export class Simulation {
  readonly plan: SimulationPlan
  readonly meter: Meter | null
  readonly script: Script | null
  readonly #queue = new EventQueue<SimulatedNode>()
  readonly #trace: Trace
  readonly #cluster: Cluster
  readonly #workload: Workload
  /** Null unless the group is leaderless. */
  readonly #leaderlessHistory: LeaderlessHistory | null
  readonly #liveness: Liveness
  readonly #continuesAfterViolation: boolean
  #verdict: LinearizabilityVerdict = 'not-checked'
  #isOver = false

  constructor(plan: SimulationPlan, options: SimulationOptions = {}) {
    this.plan = plan
    this.#continuesAfterViolation = options.continuesAfterViolation === true
    this.#trace = new Trace(options.onEvent ?? null)
    const cluster = new Cluster(plan, options.adapter ?? adapterOf(plan.protocol), this.#queue, this.#trace)
    this.#cluster = cluster
    this.#workload = new Workload(cluster)
    const nemesis = new Nemesis(cluster)
    this.#liveness = new Liveness(cluster, nemesis, this.#workload)
    cluster.listeners.push({
      onEvent: (_node, event) => {
        // Clients keep contacting an excluded member, which may not know that it is excluded.
        if (event.kind === 'members-changed')
          this.#workload.membersChanged(
            cluster.configuration?.roster ?? event.members.filter((member) => member.voter).map(({ id }) => id),
            event.index,
          )
      },
      onCommitted: () => undefined,
    })
    cluster.bootstrap()
    if (cluster.twins.exist) this.#reshuffle()
    for (const member of plan.byzantine) {
      if (member.kind !== 'liar') continue
      cluster.call(member.fromMs, () => {
        cluster.protocolUnderTest.behave(member.node, member.behaviour)
        if (member.behaviour === 'equivocate') this.#trace.cover('equivocation')
      })
      cluster.call(member.untilMs, () => {
        cluster.protocolUnderTest.behave(member.node, null)
      })
    }
    const history = plan.store ? new LeaderlessHistory(cluster, this.#workload, plan.store) : null
    this.#leaderlessHistory = history
    this.#workload.begin(
      history
        ? Array.from({ length: plan.workload.clients }, (_, i) => new LeaderlessClient(i, cluster, history))
        : [
            ...clientsOf(cluster, this.#workload),
            ...realSessions(
              groupEnvironment(cluster, () => this.#workload.isStopped),
              plan.workload.realSessions,
            ),
          ],
    )
    if (history) rebuildCorruptNodes(cluster)
    this.meter = plan.meter ? new Meter(cluster, plan.meter) : null
    this.script = plan.script ? new Script(cluster, plan.script) : null
    nemesis.begin()
  }

  get nowMs(): number {
    return this.#cluster.nowMs
  }

  /** The end of the liveness phase at the latest. */
  get endMs(): number {
    return this.plan.durationMs + this.plan.livenessMs
  }

  get isDone(): boolean {
    return this.#isOver
  }

  get violation(): Violation | null {
    return this.#cluster.violation
  }

  /** Running hash over the trace so far; needs no `onEvent`. */
  get replayHash(): string {
    return this.#trace.hash.toString()
  }

  /** Executes one event. Returns false once the run is over. */
  step(): boolean {
    if (this.#isOver) return false
    const queue = this.#queue
    if (
      queue.length === 0 ||
      queue.nextAtMs > this.endMs ||
      this.#liveness.stage === 'done' ||
      (this.violation !== null && !this.#continuesAfterViolation)
    ) {
      this.#end()
      return false
    }
    const event = queue.pop()
    const cluster = this.#cluster
    cluster.nowMs = event.atMs
    this.#trace.counts.steps++
    cluster.execute(event)
    queue.release(event)
    return true
  }

  runUntil(atMs: number, afterStep?: () => void): void {
    while (!this.#isOver && this.#queue.nextAtMs <= atMs) {
      if (!this.step()) return
      afterStep?.()
    }
    if (!this.#isOver && this.#queue.nextAtMs > atMs && atMs <= this.endMs)
      this.#cluster.nowMs = Math.max(this.nowMs, atMs)
  }

  run(): SimulationReport {
    while (this.step());
    return this.report()
  }

  #reshuffle(): void {
    const { twins } = this.#cluster
    twins.reshuffle()
    this.#cluster.call(this.nowMs + twins.reshuffleMs, () => {
      this.#reshuffle()
    })
  }

  #end(): void {
    if (this.#isOver) return
    this.#isOver = true
    if (this.script) return
    const cluster = this.#cluster
    if (this.violation === null && this.#liveness.stage !== 'done') {
      cluster.fail(
        {
          invariant: this.#liveness.stage === 'quiet' ? 'Convergence' : 'Progress',
          source: 'docs/internals/simulator.md, the liveness phase',
          message: `The simulation ended at ${Math.round(this.nowMs)} ms, and the core had not come together.`,
        },
        null,
      )
    }
    if (this.violation !== null && !this.#continuesAfterViolation) return
    const checked = this.#leaderlessHistory?.check() ?? checkHistory(this.#workload.history())
    this.#verdict = checked.verdict
    const broken = checked.broken ?? this.#workload.levels.check()
    if (broken !== null) cluster.fail(broken, null)
  }

  report(): SimulationReport {
    const { counts } = this.#trace
    const { core, progressAfterMs, convergedAfterMs, elections, stateHash } = this.#liveness
    return {
      plan: this.plan,
      violation: this.violation,
      virtualMs: this.nowMs,
      replayHash: this.replayHash,
      stateHash,
      counts: { ...counts },
      coverage: this.#trace.coverage(),
      linearizability: this.#verdict,
      liveness: { core: core.map(({ id }) => id), progressAfterMs, convergedAfterMs, elections },
    }
  }

  /** The current status of every node, in the form that the console's widgets display. */
  moment(): ClusterMoment {
    return momentOf(this.#cluster)
  }

  /** Runs to `durationMs`, and yields an observation each second, with the metrics that real members report. */
  *metered(): Generator<ClusterMoment> {
    const meters = new MemberMeters(this.#cluster)
    for (let atMs = PROBE_EVERY_MS; atMs <= this.plan.durationMs && !this.#isOver; atMs += PROBE_EVERY_MS) {
      this.runUntil(atMs)
      meters.probe()
      if (atMs % REPORT_EVERY_MS === 0) yield meters.report(this.moment())
    }
  }

  nodes(): readonly NodeSummary[] {
    return this.#cluster.nodes
      .filter((node) => !node.isSecondTwin)
      .map((node) => {
        const status = node.isUp ? node.machine.status() : null
        return {
          id: node.id,
          isUp: node.isUp,
          isPaused: node.isPaused,
          hasDetectedCorruption: node.hasDetectedCorruption,
          isByzantine: node.isByzantine,
          role: status?.role ?? null,
          term: status?.term ?? null,
        }
      })
  }

  /** The log of a node from index `from` up to but not including `to`. */
  log(nodeId: string, from: number, to: number): readonly LogRow[] {
    const node = this.#cluster.node(nodeId)
    if (!node.hasStarted) return []
    const { persistedIndex, committedIndex, appliedIndex } = node.machine.status()
    const stateOf = (index: number): LogRow['state'] => {
      if (index <= appliedIndex) return 'applied'
      if (index <= committedIndex) return 'committed'
      return index <= persistedIndex ? 'persisted' : 'volatile'
    }
    const entries = node.disk.inspect(() => node.machine.entries(from, to)) ?? []
    return entries.map(({ index, term, kind, command }) => ({
      index,
      epoch: this.#cluster.adapter.epochText(node.machine, term),
      kind,
      command: command === null ? null : this.#cluster.describeCommand(command),
      state: stateOf(index),
    }))
  }

  /** Returns the plan with `fault` added at the current time. To fork, run a new simulation of it up to this time. */
  inject(fault: FaultEvent): SimulationPlan {
    const lengthMs = 'untilMs' in fault ? fault.untilMs - fault.atMs : 0
    const now = {
      ...fault,
      atMs: this.nowMs,
      ...('untilMs' in fault ? { untilMs: this.nowMs + lengthMs } : {}),
    } as FaultEvent
    return { ...this.plan, faults: [...this.plan.faults, now] }
  }
}

/**
 * Limits of a session, which seeks forwards and backwards in one simulation and forks it. A simulation is a pure
 * function of its plan, so seeking backwards replays it from the start, and only events beyond the furthest point are
 * new. The recording is shown until the replay reaches the target.
 */
import type { ClusterMoment, NodeObservation } from '#core/observation'
import { startTimeline, type TimelineBuilder } from '#core/observe'
import {
  explain,
  shrink,
  Simulation,
  type FaultEvent,
  type LinearizabilityVerdict,
  type SimulationPlan,
  type TraceEvent,
  type Violation,
} from '#managed/sim'
import { planAllowing } from './faults'
import type { NodeLog, RunOutline, ShortestRun, SimulatorFrame } from './messages'
import { ROUTINE_EVENT_KINDS, RunRecording, type Sample } from './recording'

export const SESSION_LIMITS = {
  /** Number of entries shown of each log. */
  logRowsMax: 14,
  /** Maximum interval between timeline samples of every node, in virtual milliseconds. */
  sampleEveryMs: 250,
  /** Maximum number of events that one step runs while waiting for a notable one. */
  stepEventsMax: 20_000,
  shrinkRunsMax: 250,
} as const

/** A member not seen for this long is drawn as a gap; in a simulation every sample includes every member. */
const STALE_AFTER_MS = 3_600_000

const FAULT_START_MARGIN_MS = 1

const STATE_KINDS = new Set<TraceEvent['kind']>([
  'role',
  'term',
  'leader',
  'members',
  'crash',
  'restart',
  'rotten',
  'fault-began',
  'fault-ended',
])

export class SimulatorSession {
  readonly #originMs: number
  readonly #plan: SimulationPlan
  #simulation: Simulation
  /** Number of events of the running simulation so far; those beyond the recording are new. */
  #count = 0
  readonly #recording = new RunRecording()
  readonly #timeline: TimelineBuilder
  #simulatedToMs = 0
  #sampledMs = -Infinity
  #isSampleDue = false
  #violation: Violation | null = null
  #verdict: LinearizabilityVerdict | null = null

  constructor(plan: SimulationPlan, originMs: number) {
    this.#plan = plan
    this.#originMs = originMs
    this.#simulation = this.#createSimulation()
    this.#timeline = startTimeline(this.#moment(), originMs, STALE_AFTER_MS)
    this.#sample()
  }

  #createSimulation(): Simulation {
    this.#count = 0
    return new Simulation(this.#plan, {
      onEvent: (event) => {
        this.#onEvent(event)
      },
    })
  }

  #onEvent(event: TraceEvent): void {
    this.#count++
    if (this.#count <= this.#recording.length) return
    this.#recording.add(event)
    if (STATE_KINDS.has(event.kind)) this.#isSampleDue = true
  }

  get nowMs(): number {
    return this.#simulation.nowMs
  }

  get simulatedToMs(): number {
    return this.#simulatedToMs
  }

  get isDone(): boolean {
    return this.#simulation.isDone
  }

  get simulation(): Simulation {
    return this.#simulation
  }

  /** All events recorded so far. */
  get events(): readonly TraceEvent[] {
    return this.#recording.between(0, this.#recording.length)
  }

  goTo(atMs: number): void {
    while (!this.advance(atMs));
  }

  /** Advances one increment towards `atMs`, which must be the same in every call; returns true once it is reached. */
  advance(atMs: number): boolean {
    if (atMs < this.#simulation.nowMs) this.#simulation = this.#createSimulation()
    if (!this.#isAt(atMs)) {
      // Sample each change as it happens, so that the timeline does not depend on playback speed.
      this.#simulation.runUntil(Math.min(atMs, this.#simulation.nowMs + SESSION_LIMITS.sampleEveryMs), () => {
        if (this.#isSampleDue) this.#sample()
      })
      this.#sample()
    }
    return this.#isAt(atMs)
  }

  #isAt(atMs: number): boolean {
    return this.#simulation.isDone || this.#simulation.nowMs >= atMs
  }

  /** Advances to the next notable event or message delivery. */
  step(): void {
    const before = this.#count
    for (let i = 0; i < SESSION_LIMITS.stepEventsMax && !this.#simulation.isDone; i++) {
      if (!this.#simulation.step()) break
      const fresh = this.#recording.between(before, this.#count)
      if (fresh.some((event) => event.kind === 'delivered' || !ROUTINE_EVENT_KINDS.has(event.kind))) break
    }
    this.#sample()
  }

  /** Returns a new session that continues from now with one more fault. This session is unchanged. */
  fork(fault: FaultEvent): SimulatorSession {
    const forked = new SimulatorSession(planAllowing(fault, this.#simulation.inject(fault)), this.#originMs)
    // The event queue rounds times up, so advance slightly to make sure that the fault has started.
    forked.goTo(this.nowMs + FAULT_START_MARGIN_MS)
    return forked
  }

  /** Returns what is known about the whole run. */
  outline(): RunOutline {
    return {
      plan: this.#plan,
      simulatedToMs: this.#simulatedToMs,
      violation: this.#violation,
      timeline: this.#timeline.until(this.#originMs + this.#simulatedToMs),
    }
  }

  explain(): ShortestRun | null {
    if (!this.#violation) return null
    const { plan, runs, steps } = shrink(this.#plan, this.#violation, { runsMax: SESSION_LIMITS.shrinkRunsMax })
    return { plan, runs, steps, explanation: explain(plan) }
  }

  #sample(): void {
    const { nowMs } = this.#simulation
    if (this.#count < this.#recording.length) return
    this.#violation ??= this.#simulation.violation
    if (this.#simulation.isDone && this.#violation === null) this.#verdict = this.#simulation.report().linearizability
    this.#simulatedToMs = Math.max(this.#simulatedToMs, nowMs)
    if (!this.#isSampleDue && nowMs - this.#sampledMs < SESSION_LIMITS.sampleEveryMs) return
    this.#isSampleDue = false
    this.#sampledMs = nowMs
    const sample = this.#snapshot()
    this.#recording.addSample(sample)
    for (const observation of sample.moment.observations) this.#timeline.add(observation)
  }

  #snapshot(): Sample {
    const simulation = this.#simulation
    const moment = this.#moment()
    return {
      nowMs: simulation.nowMs,
      isDone: simulation.isDone,
      moment,
      nodes: simulation.nodes(),
      logs: this.#logs(moment),
      counts: simulation.report().counts,
    }
  }

  #moment(): ClusterMoment {
    const moment = this.#simulation.moment()
    const shift = (observation: NodeObservation): NodeObservation => ({
      ...observation,
      atMs: observation.atMs + this.#originMs,
    })
    return { ...moment, atMs: moment.atMs + this.#originMs, observations: moment.observations.map(shift) }
  }

  frame(): SimulatorFrame {
    return this.#buildFrame(this.#snapshot(), this.#simulation.nowMs, this.#count, true)
  }

  /**
   * Returns the recorded frame for a time already simulated: messages, events and faults are exact; the rest comes from
   * the preceding sample.
   */
  recorded(atMs: number): SimulatorFrame | null {
    const sample = atMs <= this.#simulatedToMs ? this.#recording.sampleAt(atMs) : null
    return sample === null ? null : this.#buildFrame(sample, atMs, this.#recording.countAt(atMs), false)
  }

  #buildFrame(
    { isDone, moment, nodes, logs, counts }: Sample,
    nowMs: number,
    count: number,
    isSettled: boolean,
  ): SimulatorFrame {
    return {
      nowMs,
      endMs: this.#simulation.endMs,
      isDone,
      isSettled,
      ...this.outline(),
      verdict: this.#verdict,
      moment,
      nodes,
      messages: this.#recording.messagesAt(nowMs),
      logs,
      events: this.#recording.eventsUpTo(count),
      faults: this.#recording.faultsUpTo(count),
      counts,
    }
  }

  /** Returns the same index range of all logs, ending at the highest index in any of them. */
  #logs(moment: ClusterMoment): NodeLog[] {
    const positions = moment.observations.map((observation) => ({
      nodeId: observation.nodeId,
      log: observation.groups[0]?.log,
    }))
    const valueOf = (position: unknown): number | null =>
      typeof position === 'object' && position !== null && 'value' in position && typeof position.value === 'bigint'
        ? Number(position.value)
        : null
    const last = Math.max(0, ...positions.map(({ log }) => valueOf(log?.last) ?? 0))
    const from = Math.max(1, last - SESSION_LIMITS.logRowsMax + 1)
    return positions.map(({ nodeId, log }) => ({
      nodeId,
      firstIndex: valueOf(log?.firstAvailable) ?? 1,
      rows: this.#simulation.log(nodeId, from, last + 1),
    }))
  }
}

/**
 * The worker's service for the Theory page: runs scenarios until they have a verdict, and records their runs for
 * playback.
 */
import { assert, present } from '#core/base'
import type { ScriptedOperation, SimulationPlan, TraceEvent } from '#managed/sim'
import type { EvaluationOptions, Scenario, Settings, Verdict } from '#managed/theory'
import '#managed/theory/chinese'
// Not imported through the index: scenarios arrive as data, so the worker's bundle need not include them.
import { Evaluation } from '#managed/theory/evaluation'
import type { ShardFork } from '#managed/theory/shards/types'
import { checkPlans, shardTrial, type PlannedSide, type Trial } from '#managed/theory/trial'
import { ORIGIN_MS, type InFlightMessage, type SimulatorFrame } from './messages'
import { SimulatorSession } from './session'

/** Time that a scenario check runs before it reports progress. */
const SLICE_MS = 120
const NOTABLE_EVENT_KINDS: ReadonlySet<TraceEvent['kind']> = new Set([
  'invoked',
  'completed',
  'fault-began',
  'fault-ended',
  'role',
  'restart',
  'misbehaviour',
  'violated',
])

/** A complete run, for playback. */
export interface RunReplay {
  readonly endMs: number
  readonly operations: readonly ScriptedOperation[]
  readonly messages: readonly InFlightMessage[]
  /** Times of the notable events. */
  readonly stopsMs: readonly number[]
}

function replayOf(session: SimulatorSession): RunReplay {
  const { simulation } = session
  session.goTo(simulation.endMs)
  const { events } = session
  const lost = new Set(events.flatMap((event) => (event.kind === 'dropped' ? [event.id] : [])))
  const sent = events.filter((event) => event.kind === 'sent')
  return {
    endMs: simulation.nowMs,
    operations: simulation.script?.operations() ?? [],
    stopsMs: events.filter(({ kind }) => NOTABLE_EVENT_KINDS.has(kind)).map(({ atMs }) => atMs),
    messages: sent.map(({ id, from, to, message, atMs, deliverAtMs }) => ({
      id,
      from,
      to,
      message,
      sentMs: atMs,
      arrivesMs: deliverAtMs,
      lost: lost.has(id),
    })),
  }
}

const verdictOf = (scenario: Scenario, settings: Settings, trial: Trial): Verdict => ({
  ...new Evaluation(scenario, { half: 'holds', settings }).add(trial),
  isDone: true,
})

export class Trials {
  readonly #nowMs: () => number
  #inquiry: Evaluation | null = null
  #sessions: readonly SimulatorSession[] = []

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  /** Starts checking a scenario, replacing the previous check. */
  start(scenario: Scenario, question: EvaluationOptions): Verdict {
    this.#inquiry = new Evaluation(scenario, question)
    return this.resume()
  }

  /** Continues the check for one time slice. */
  resume(): Verdict {
    const inquiry = present(this.#inquiry, 'an inquiry has begun')
    const untilMs = this.#nowMs() + SLICE_MS
    let verdict = inquiry.step()
    while (!verdict.isDone && this.#nowMs() < untilMs) verdict = inquiry.step()
    return verdict
  }

  /** Returns the verdict of one run with user-supplied plans. */
  judge(scenario: Scenario, settings: Settings, sides: readonly PlannedSide[]): Verdict {
    return verdictOf(scenario, settings, checkPlans(scenario, settings, sides))
  }

  /** Returns the verdict of one sharded run with user-supplied faults. */
  forkShards(scenario: Scenario, settings: Settings, seed: number, forks: readonly ShardFork[]): Verdict {
    assert(scenario.runs.kind === 'shards', 'the scenario has shards')
    return verdictOf(scenario, settings, shardTrial(scenario.runs, settings, seed, forks))
  }

  /** Runs each plan to its end, and retains the runs for `framesAt`. */
  record(plans: readonly SimulationPlan[]): readonly RunReplay[] {
    this.#sessions = plans.map((plan) => new SimulatorSession(plan, ORIGIN_MS))
    return this.#sessions.map(replayOf)
  }

  /** Returns one frame of each plan last passed to `record`. */
  framesAt(atMs: number): readonly SimulatorFrame[] {
    return this.#sessions.map((session) => {
      session.goTo(Math.min(atMs, session.simulation.endMs))
      return session.frame()
    })
  }
}

export interface TrialsCall {
  readonly method: keyof Trials
  readonly values: readonly unknown[]
}
export type TrialsResponse = { readonly value: unknown } | { readonly failure: string }

export function handleTrialsCall(trials: Trials, { method, values }: TrialsCall): TrialsResponse {
  try {
    return { value: (trials[method] as (...values: readonly unknown[]) => unknown)(...values) }
  } catch (error) {
    return { failure: error instanceof Error ? error.message : String(error) }
  }
}

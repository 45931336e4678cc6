/** What the worker does for the page Theory: it runs scenarios until they have a verdict, and films their runs. */
import { assert, present } from '../../../../core/base'
import type { ScriptedOperation, SimulationPlan, TraceEvent } from '../../../../sim'
import type { Question, Scenario, Settings, Verdict } from '../../../../theory'
// Not through the index: the scenarios come as data, and the worker's bundle need not hold them.
import { Inquiry } from '../../../../theory/inquiry'
import type { ShardFork } from '../../../../theory/shards/types'
import { judgePlans, shardTrial, type PlannedSide, type Trial } from '../../../../theory/trial'
import { ORIGIN_MS, type MessageUnderWay, type SimulatorFrame } from './messages'
import { SimulatorSession } from './session'

/** An inquiry goes on for so long before it says how far it is. */
const STRETCH_MS = 120
const STOPS: ReadonlySet<TraceEvent['kind']> = new Set([
  'invoked',
  'completed',
  'fault-began',
  'fault-ended',
  'role',
  'restart',
  'misbehaviour',
  'violated',
])

/** A whole run. */
export interface Reel {
  readonly endMs: number
  readonly operations: readonly ScriptedOperation[]
  readonly messages: readonly MessageUnderWay[]
  /** When something happens that a reader looks at. */
  readonly stopsMs: readonly number[]
}

function reelOf(session: SimulatorSession): Reel {
  const { simulation } = session
  session.goTo(simulation.endMs)
  const { events } = session
  const lost = new Set(events.flatMap((event) => (event.kind === 'dropped' ? [event.id] : [])))
  const sent = events.filter((event) => event.kind === 'sent')
  return {
    endMs: simulation.nowMs,
    operations: simulation.script?.operations() ?? [],
    stopsMs: events.filter(({ kind }) => STOPS.has(kind)).map(({ atMs }) => atMs),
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
  ...new Inquiry(scenario, { half: 'holds', settings }).add(trial),
  isDone: true,
})

export class Trials {
  readonly #nowMs: () => number
  #inquiry: Inquiry | null = null
  #sessions: readonly SimulatorSession[] = []

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  /** Takes the place of the inquiry before. */
  begin(scenario: Scenario, question: Question): Verdict {
    this.#inquiry = new Inquiry(scenario, question)
    return this.goOn()
  }

  goOn(): Verdict {
    const inquiry = present(this.#inquiry, 'an inquiry has begun')
    const untilMs = this.#nowMs() + STRETCH_MS
    let verdict = inquiry.step()
    while (!verdict.isDone && this.#nowMs() < untilMs) verdict = inquiry.step()
    return verdict
  }

  /** The verdict of one run with plans of the reader's own. */
  judge(scenario: Scenario, settings: Settings, sides: readonly PlannedSide[]): Verdict {
    return verdictOf(scenario, settings, judgePlans(scenario, settings, sides))
  }

  /** The verdict of one run with shards, and with faults of the reader's own. */
  forkShards(scenario: Scenario, settings: Settings, seed: number, forks: readonly ShardFork[]): Verdict {
    assert(scenario.runs.kind === 'shards', 'the scenario has shards')
    return verdictOf(scenario, settings, shardTrial(scenario.runs, settings, seed, forks))
  }

  film(plans: readonly SimulationPlan[]): readonly Reel[] {
    this.#sessions = plans.map((plan) => new SimulatorSession(plan, ORIGIN_MS))
    return this.#sessions.map(reelOf)
  }

  /** One frame of each plan that was filmed last. */
  show(atMs: number): readonly SimulatorFrame[] {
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
export type TrialsAnswer = { readonly value: unknown } | { readonly failure: string }

export function answerOf(trials: Trials, { method, values }: TrialsCall): TrialsAnswer {
  try {
    return { value: (trials[method] as (...values: readonly unknown[]) => unknown)(...values) }
  } catch (error) {
    return { failure: error instanceof Error ? error.message : String(error) }
  }
}

/**
 * Answers what the page asks, at once: where the simulation has to run first, what was recorded of the moment wanted,
 * or how far it has come. Then it runs in stretches, hears what is asked meanwhile, and tells the frame of that very
 * moment once it is there.
 */
import { Simulation, type SimulationPlan } from '../../../../sim'
import { Branches, FIRST_BRANCH } from './branches'
import type { SimulatorSession } from './session'
import type { FromSimulator, ToSimulator } from './messages'

export const PURSUIT_LIMITS = {
  /** What takes no longer than this is waited for before anything is shown. */
  patienceMs: 16,
  /** It runs for so long before it hears what was asked meanwhile. */
  stretchMs: 40,
  /** The page is told at least so often how far it is. */
  tellEveryMs: 250,
} as const

export interface Surroundings {
  readonly tell: (message: FromSimulator) => void
  readonly nowMs: () => number
  /** Calls back once what has been asked meanwhile was heard. */
  readonly later: (run: () => void) => void
}

export class Pursuit {
  readonly #around: Surroundings
  #branches: Branches | null = null
  /** Where the simulation still has to get to. */
  #wantedMs: number | null = null
  #toldMs = 0
  #isScheduled = false

  constructor(around: Surroundings) {
    this.#around = around
  }

  receive(request: ToSimulator): void {
    try {
      if (request.kind === 'measure') this.#measure(request.plan)
      else this.#answer(request)
    } catch (error) {
      this.#broke(error)
    }
  }

  #measure(plan: SimulationPlan): void {
    const simulation = new Simulation(plan)
    simulation.runUntil(plan.durationMs)
    this.#around.tell({ kind: 'measured', run: { plan, figures: simulation.meter?.figures ?? null } })
  }

  #answer(request: ToSimulator): void {
    if (request.kind === 'open' || request.kind === 'reopen') {
      this.#wantedMs = null
      this.#branches = new Branches(
        request.kind === 'open' ? [{ name: FIRST_BRANCH, plan: request.plan, isShown: true }] : request.branches,
        request.originMs,
      )
    }
    const branches = this.#branches
    if (!branches) return
    const { session } = branches
    if (request.kind === 'go-to' || request.kind === 'switch') {
      this.#wantedMs = request.kind === 'go-to' ? request.atMs : (this.#wantedMs ?? session.nowMs)
      if (request.kind === 'switch') branches.show(request.number)
      this.#run(branches, PURSUIT_LIMITS.patienceMs)
      return this.#show(branches, true)
    }
    // Beyond what was seen nothing was shown yet of where it is going: it stays where it is.
    if (this.#wantedMs !== null && this.#wantedMs > session.seenToMs) this.#wantedMs = session.seenToMs
    if (request.kind === 'explain') return this.#explain(session)
    if (request.kind !== 'stay') this.#arrive(session)
    if (request.kind === 'step') session.step()
    else if (request.kind === 'inject') branches.fork(request.fault)
    this.#show(branches, true)
  }

  /** It asks for no frame: the one on its way goes on its way. */
  #explain(session: SimulatorSession): void {
    const shortest = session.explain()
    if (shortest) this.#around.tell({ kind: 'explained', shortest })
  }

  #arrive(session: SimulatorSession): void {
    if (this.#wantedMs !== null) session.goTo(this.#wantedMs)
    this.#wantedMs = null
  }

  #run(branches: Branches, forMs: number): void {
    const endMs = this.#around.nowMs() + forMs
    while (this.#wantedMs !== null) {
      if (branches.advance(this.#wantedMs)) this.#wantedMs = null
      else if (this.#around.nowMs() >= endMs) break
    }
    this.#goOnLater()
  }

  #goOnLater(): void {
    if (this.#wantedMs === null || this.#isScheduled) return
    this.#isScheduled = true
    this.#around.later(() => {
      this.#isScheduled = false
      try {
        this.#goOn()
      } catch (error) {
        this.#broke(error)
      }
    })
  }

  #goOn(): void {
    const branches = this.#branches
    if (!branches || this.#wantedMs === null) return
    this.#run(branches, PURSUIT_LIMITS.stretchMs)
    if (this.#wantedMs === null || this.#around.nowMs() >= this.#toldMs + PURSUIT_LIMITS.tellEveryMs)
      this.#show(branches, false)
  }

  #show(branches: Branches, isAnswer: boolean): void {
    const { session } = branches
    const recorded = this.#wantedMs === null ? null : session.recorded(this.#wantedMs)
    this.#toldMs = this.#around.nowMs()
    this.#around.tell({
      kind: 'frame',
      isAnswer,
      branches: branches.outlines(),
      frame: recorded ?? { ...session.frame(), isSettled: this.#wantedMs === null },
    })
  }

  #broke(error: unknown): void {
    this.#wantedMs = null
    this.#around.tell({ kind: 'failed', message: error instanceof Error ? error.message : String(error) })
  }
}

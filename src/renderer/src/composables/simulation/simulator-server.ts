/**
 * The worker responds to each request immediately; if the simulation must run first, with the recorded frame or the
 * progress so far. It then runs in time slices, handles requests between them, and publishes the exact frame once it
 * reaches the target.
 */
import { Simulation, type SimulationPlan } from '#managed/sim'
import { Branches, FIRST_BRANCH } from './branches'
import type { SimulatorSession } from './session'
import type { FromSimulator, ToSimulator } from './messages'

export const SIMULATOR_SERVER_LIMITS = {
  /** A seek that finishes within this time is completed before anything is shown. */
  initialBudgetMs: 16,
  /** Time to run before handling queued requests. */
  sliceMs: 40,
  /** Maximum interval between progress updates. */
  progressIntervalMs: 250,
} as const

export interface WorkerEnvironment {
  readonly publish: (message: FromSimulator) => void
  readonly nowMs: () => number
  /** Calls `run` after the queued requests have been handled. */
  readonly defer: (run: () => void) => void
}

export class SimulatorServer {
  readonly #environment: WorkerEnvironment
  #branches: Branches | null = null
  /** Target of the seek in progress. */
  #targetMs: number | null = null
  #lastPublishedMs = 0
  #isScheduled = false

  constructor(environment: WorkerEnvironment) {
    this.#environment = environment
  }

  receive(request: ToSimulator): void {
    try {
      if (request.kind === 'measure') this.#measure(request.plan)
      else this.#respond(request)
    } catch (error) {
      this.#fail(error)
    }
  }

  #measure(plan: SimulationPlan): void {
    const simulation = new Simulation(plan)
    simulation.runUntil(plan.durationMs)
    this.#environment.publish({ kind: 'measured', run: { plan, figures: simulation.meter?.metrics ?? null } })
  }

  #respond(request: ToSimulator): void {
    if (request.kind === 'open' || request.kind === 'reopen') {
      this.#targetMs = null
      this.#branches = new Branches(
        request.kind === 'open' ? [{ name: FIRST_BRANCH, plan: request.plan, isShown: true }] : request.branches,
        request.originMs,
      )
    }
    const branches = this.#branches
    if (!branches) return
    const { session } = branches
    if (request.kind === 'go-to' || request.kind === 'switch') {
      this.#targetMs = request.kind === 'go-to' ? request.atMs : (this.#targetMs ?? session.nowMs)
      if (request.kind === 'switch') branches.show(request.number)
      this.#run(branches, SIMULATOR_SERVER_LIMITS.initialBudgetMs)
      return this.#publishFrame(branches, true)
    }
    // Nothing beyond the simulated range has been shown yet, so the seek stops at its end.
    if (this.#targetMs !== null && this.#targetMs > session.simulatedToMs) this.#targetMs = session.simulatedToMs
    if (request.kind === 'explain') return this.#explain(session)
    if (request.kind !== 'stay') this.#finishSeek(session)
    if (request.kind === 'step') session.step()
    else if (request.kind === 'inject') branches.fork(request.fault)
    this.#publishFrame(branches, true)
  }

  /** Publishes no frame; a seek in progress continues. */
  #explain(session: SimulatorSession): void {
    const shortest = session.explain()
    if (shortest) this.#environment.publish({ kind: 'explained', shortest })
  }

  #finishSeek(session: SimulatorSession): void {
    if (this.#targetMs !== null) session.goTo(this.#targetMs)
    this.#targetMs = null
  }

  #run(branches: Branches, forMs: number): void {
    const endMs = this.#environment.nowMs() + forMs
    while (this.#targetMs !== null) {
      if (branches.advance(this.#targetMs)) this.#targetMs = null
      else if (this.#environment.nowMs() >= endMs) break
    }
    this.#scheduleSlice()
  }

  #scheduleSlice(): void {
    if (this.#targetMs === null || this.#isScheduled) return
    this.#isScheduled = true
    this.#environment.defer(() => {
      this.#isScheduled = false
      try {
        this.#runSlice()
      } catch (error) {
        this.#fail(error)
      }
    })
  }

  #runSlice(): void {
    const branches = this.#branches
    if (!branches || this.#targetMs === null) return
    this.#run(branches, SIMULATOR_SERVER_LIMITS.sliceMs)
    if (
      this.#targetMs === null ||
      this.#environment.nowMs() >= this.#lastPublishedMs + SIMULATOR_SERVER_LIMITS.progressIntervalMs
    )
      this.#publishFrame(branches, false)
  }

  #publishFrame(branches: Branches, isResponse: boolean): void {
    const { session } = branches
    const recorded = this.#targetMs === null ? null : session.recorded(this.#targetMs)
    this.#lastPublishedMs = this.#environment.nowMs()
    this.#environment.publish({
      kind: 'frame',
      isAnswer: isResponse,
      branches: branches.outlines(),
      frame: recorded ?? { ...session.frame(), isSettled: this.#targetMs === null },
    })
  }

  #fail(error: unknown): void {
    this.#targetMs = null
    this.#environment.publish({ kind: 'failed', message: error instanceof Error ? error.message : String(error) })
  }
}

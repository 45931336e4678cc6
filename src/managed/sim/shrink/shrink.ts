/**
 * Shrinks a failing plan. Each candidate is run, and adopted if it violates the same invariant. Every node, link,
 * client and disk has its own random stream, so removing one thing leaves the other random choices unchanged.
 *
 * A plan is the input of a simulation: its settings, workload and faults.
 */
import type { FaultEvent, SimulationPlan } from '../plan'
import { Simulation } from '../simulation'
import type { ShrinkBudget, ShrinkResult, Violation } from '../types'
import { minimise } from './reduce'
import { simplerFaults, SIMPLIFICATIONS } from './simplify'

/** Shorter plans leave no time for client requests. */
const DURATION_MS_MIN = 500
/** With more lost messages than this, the loss rate is not turned into explicit drops. */
const DROPS_MAX = 400

export function shrink(plan: SimulationPlan, violation: Violation, budget: ShrinkBudget): ShrinkResult {
  return new Shrinker(plan, violation, budget).run()
}

class Shrinker {
  readonly #budget: ShrinkBudget
  #plan: SimulationPlan
  #violation: Violation
  #runs = 0
  readonly #steps: string[] = []

  constructor(plan: SimulationPlan, violation: Violation, budget: ShrinkBudget) {
    this.#plan = plan
    this.#violation = violation
    this.#budget = budget
  }

  run(): ShrinkResult {
    // Everything after the violation is irrelevant.
    this.#truncate()
    for (let before = Infinity; this.#size() < before && !this.#isOutOfBudget();) {
      before = this.#size()
      this.#fewerFaults()
      this.#simplify()
      this.#makeLossesExplicit()
      this.#simplifyFaults()
      this.#truncate()
    }
    return { plan: this.#plan, violation: this.#violation, runs: this.#runs, steps: this.#steps }
  }

  #isOutOfBudget(): boolean {
    return this.#runs >= this.#budget.runsMax
  }

  /**
   * A heuristic cost, dominated by faults. Shrinking repeats while it falls, and each adopted step lowers it slightly.
   */
  #size(): number {
    const { faults, workload, nodes, network, durationMs } = this.#plan
    return (
      faults.length * 1000 +
      workload.clients * 10 +
      nodes * 10 +
      (network.lossShare > 0 ? 500 : 0) +
      this.#steps.length * -0.001 +
      durationMs / 1e6
    )
  }

  /** Runs a candidate. If it violates the same invariant, adopts it and returns true. */
  #adoptIfFailing(plan: SimulationPlan): boolean {
    if (this.#isOutOfBudget()) return false
    this.#runs++
    const simulation = new Simulation(plan)
    while (simulation.step());
    const { violation } = simulation
    if (violation === null || violation.invariant !== this.#violation.invariant) return false
    this.#plan = plan
    this.#violation = violation
    return true
  }

  #try(plan: SimulationPlan | null, text: string): boolean {
    if (plan === null || !this.#adoptIfFailing(plan)) return false
    this.#steps.push(text)
    return true
  }

  #truncate(): void {
    const { durationMs, faults } = this.#plan
    const atMs = Math.ceil(this.#violation.atMs)
    if (atMs >= durationMs) {
      if (durationMs > DURATION_MS_MIN)
        this.#try(
          {
            ...this.#plan,
            durationMs: Math.round(durationMs / 2),
            faults: faults.filter((fault) => fault.atMs < durationMs / 2),
          },
          `half as long`,
        )
      return
    }
    if (atMs + 1 < durationMs || faults.some((fault) => fault.atMs > atMs)) {
      this.#try(
        { ...this.#plan, durationMs: atMs + 1, faults: faults.filter((fault) => fault.atMs <= atMs) },
        `nothing after ${atMs} ms`,
      )
    }
  }

  #fewerFaults(): void {
    const before = this.#plan.faults.length
    minimise(
      this.#plan.faults,
      (faults) => this.#adoptIfFailing({ ...this.#plan, faults }),
      () => this.#isOutOfBudget(),
    )
    const after = this.#plan.faults.length
    if (after < before) this.#steps.push(`${after} of ${before} faults`)
  }

  #simplify(): void {
    for (const { text, apply } of SIMPLIFICATIONS) this.#try(apply(this.#plan), text)
  }

  #simplifyFaults(): void {
    for (let at = 0; at < this.#plan.faults.length; at++) {
      const fault = this.#plan.faults[at] as FaultEvent
      for (const form of simplerFaults(fault)) {
        if (
          this.#try(
            { ...this.#plan, faults: this.#plan.faults.map((each, i) => (i === at ? form : each)) },
            'a plainer fault',
          )
        )
          break
      }
    }
  }

  /** Replaces the loss rate with explicit drops of the messages that it lost, then minimises those. */
  #makeLossesExplicit(): void {
    if (this.#plan.network.lossShare === 0) return
    const drops = lossesOf(this.#plan)
    if (drops.length > DROPS_MAX) return
    const { faults, network } = this.#plan
    const explicit = { ...this.#plan, network: { ...network, lossShare: 0 }, faults: [...faults, ...drops] }
    if (!this.#try(explicit, `${drops.length} lost messages by name`)) return
    minimise(
      drops,
      (part) => this.#adoptIfFailing({ ...explicit, faults: [...faults, ...part] }),
      () => this.#isOutOfBudget(),
    )
  }
}

function lossesOf(plan: SimulationPlan): readonly FaultEvent[] {
  const sent = new Map<string, number>()
  const losses: FaultEvent[] = []
  const simulation = new Simulation(plan, {
    onEvent: (event) => {
      if (event.kind === 'sent' && !event.isDuplicate)
        sent.set(`${event.from} ${event.to}`, (sent.get(`${event.from} ${event.to}`) ?? 0) + 1)
      if (event.kind === 'dropped' && event.why === 'loss') {
        losses.push({
          kind: 'drop',
          atMs: 0,
          from: event.from,
          to: event.to,
          nth: sent.get(`${event.from} ${event.to}`) ?? 1,
        })
      }
    },
  })
  while (simulation.step());
  return losses
}

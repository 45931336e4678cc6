/**
 * Tells how many runs in a row have caused an event. A cluster does not say why it changed, so the cause is inferred:
 * from an operation that began during a run, or from the same thing happening again just after each run.
 */
import { isRunning, type Run } from '#contract/plans'
import { isStepTrigger } from '#contract/triggers'
import type { Delivery } from './store'

/** A change shows within this many poll intervals. */
const EFFECT_POLLS = 2

export interface LoopPorts {
  readonly nowMs: () => number
  readonly pollIntervalMs: () => number
  readonly running: () => readonly Delivery[]
}

/** The runs of one function for one cluster that followed each other without a quiet time. */
interface Chain {
  endedAtMs: number
  ended: number
  /** By what happened: its depth, and how many runs had begun by then. */
  readonly seen: Map<string, { readonly depth: number; readonly runs: number }>
}

export class Loops {
  readonly #ports: LoopPorts
  readonly #chains = new Map<string, Chain>()
  readonly #operations = new Map<string, { readonly id: string; readonly depth: number; endedAtMs: number }>()

  constructor(ports: LoopPorts) {
    this.#ports = ports
  }

  onOperation(run: Run): void {
    const { id, clusterId } = run.plan
    const causes = this.#ports
      .running()
      .filter((each) => !isStepTrigger(each.trigger) && (each.clusterId ?? clusterId) === clusterId)
    const known = this.#operations.get(clusterId)
    const depth = known?.id === id ? known.depth : Math.max(0, ...causes.map((each) => each.depth + 1))
    this.#operations.set(clusterId, { id, depth, endedAtMs: isRunning(run) ? Infinity : this.#ports.nowMs() })
  }

  onEnd({ owner, clusterId }: Delivery): void {
    const chain = this.#chains.get(`${owner} ${clusterId}`)
    if (chain) Object.assign(chain, { endedAtMs: this.#ports.nowMs(), ended: chain.ended + 1 })
  }

  /** `what` is the same for each recurrence of an event. */
  depthOf(owner: string, clusterId: string | null, what: string): number {
    const { nowMs, pollIntervalMs, running } = this.#ports
    const sinceMs = nowMs() - EFFECT_POLLS * pollIntervalMs()
    const [key, operation] = [`${owner} ${clusterId}`, this.#operations.get(clusterId ?? '')]
    if (operation !== undefined && operation.endedAtMs >= sinceMs) return operation.depth
    const isBusy = running().some((each) => each.owner === owner && each.clusterId === clusterId)
    const last = this.#chains.get(key)
    const chain: Chain =
      last && (isBusy || last.endedAtMs >= sinceMs) ? last : { endedAtMs: -Infinity, ended: 0, seen: new Map() }
    const [before, runs] = [chain.seen.get(what), chain.ended + Number(isBusy)]
    const depth = before === undefined ? 0 : before.depth + Number(runs > before.runs)
    chain.seen.set(what, { depth, runs })
    this.#chains.set(key, chain)
    return depth
  }
}

/** Injects network faults into the simulated network, and undoes them. */
import { unreachable } from '#core/base'
import type { NetworkFault } from '../plan'
import type { Conditions, Network } from './network'
import { cutsOf, type Pair } from './partition'

type Undo = () => void

export class NetworkFaultInjector {
  readonly #network: Network
  readonly #ids: readonly string[]
  /** The plan's network conditions, which active faults override. */
  readonly #base: Conditions
  readonly #overrides = new Map<number, Partial<Conditions>>()

  /** Partitions divide the nodes `ids`. */
  constructor(network: Network, ids: readonly string[]) {
    this.#network = network
    this.#ids = ids
    this.#base = { ...network.conditions }
  }

  /**
   * Returns a function that undoes the fault, or null if its link does not exist. `index` is its index in the schedule.
   */
  begin(fault: NetworkFault, index: number, nowMs: number): Undo | null {
    const network = this.#network
    switch (fault.kind) {
      case 'partition':
        return this.cut(cutsOf(fault, this.#ids))
      case 'loss':
        return this.#override(index, { lossShare: fault.share })
      case 'duplication':
        return this.#override(index, { duplicationShare: fault.share })
      case 'reordering':
        return this.#override(index, { reorderingShare: fault.share })
      case 'clog':
        if (!network.has(fault.from, fault.to)) return null
        network.clog(fault.from, fault.to, nowMs + fault.untilMs - fault.atMs)
        return () => undefined
      case 'delay':
        return this.#override(index, { delayFactor: fault.factor, delayShape: fault.shape })
      case 'drop':
        if (!network.has(fault.from, fault.to)) return null
        network.dropNth(fault.from, fault.to, fault.nth, index)
        return () => undefined
      default:
        return unreachable(fault)
    }
  }

  cut(links: readonly Pair[]): Undo {
    for (const [from, to] of links) this.#network.cut(from, to)
    return () => {
      for (const [from, to] of links) this.#network.uncut(from, to)
    }
  }

  /** If faults overlap, the one that began last wins. */
  #override(index: number, change: Partial<Conditions>): Undo {
    this.#overrides.set(index, change)
    const recompute = (): void => {
      Object.assign(this.#network.conditions, this.#base, ...this.#overrides.values())
    }
    recompute()
    return () => {
      this.#overrides.delete(index)
      recompute()
    }
  }
}

/** Brings faults of the network about. */
import { unreachable } from '#core/base'
import type { NetworkFault } from '../plan'
import type { Conditions, Network } from './network'
import { cutsOf, type Pair } from './partition'

type Undo = () => void

export class Disturbances {
  readonly #network: Network
  readonly #ids: readonly string[]
  /** Conditions of the network as the plan has them, and what faults in force make of them. */
  readonly #base: Conditions
  readonly #overrides = new Map<number, Partial<Conditions>>()

  /** Partitions divide the nodes `ids`. */
  constructor(network: Network, ids: readonly string[]) {
    this.#network = network
    this.#ids = ids
    this.#base = { ...network.conditions }
  }

  /** Returns what takes the fault back, or null if it names no link. `at` is its place in the schedule. */
  begin(fault: NetworkFault, at: number, nowMs: number): Undo | null {
    const network = this.#network
    switch (fault.kind) {
      case 'partition':
        return this.cut(cutsOf(fault, this.#ids))
      case 'loss':
        return this.#override(at, { lossShare: fault.share })
      case 'duplication':
        return this.#override(at, { duplicationShare: fault.share })
      case 'reordering':
        return this.#override(at, { reorderingShare: fault.share })
      case 'clog':
        if (!network.has(fault.from, fault.to)) return null
        network.clog(fault.from, fault.to, nowMs + fault.untilMs - fault.atMs)
        return () => undefined
      case 'delay':
        return this.#override(at, { delayFactor: fault.factor, delayShape: fault.shape })
      case 'drop':
        if (!network.has(fault.from, fault.to)) return null
        network.dropNth(fault.from, fault.to, fault.nth, at)
        return () => undefined
      default:
        return unreachable(fault)
    }
  }

  cut(links: readonly Pair[]): Undo {
    for (const [from, to] of links) this.#network.cut(from, to)
    return () => {
      for (const [from, to] of links) this.#network.join(from, to)
    }
  }

  /** Of faults that overlap, the last one to begin is in force. */
  #override(at: number, change: Partial<Conditions>): Undo {
    this.#overrides.set(at, change)
    const settle = (): void => {
      Object.assign(this.#network.conditions, this.#base, ...this.#overrides.values())
    }
    settle()
    return () => {
      this.#overrides.delete(at)
      settle()
    }
  }
}

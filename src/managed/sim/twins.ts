/**
 * Twins (Bano et al. 2021): two copies of a correct node run under one identity. Both send to everyone, but each peer's
 * messages reach only one copy, and the routing is reshuffled periodically. This produces equivocation, double votes
 * and amnesia without any attack code.
 */
import { seededRandom } from '#core/base'
import type { SimulatedNode } from './node'
import type { SimulationPlan } from './plan'
import { seedOf } from './streams'

export class Twins {
  readonly #second = new Map<string, SimulatedNode>()
  /** By twin and sender: the copy that receives. */
  readonly #receivers = new Map<string, 0 | 1>()
  readonly #halves = new Map<string, readonly [readonly string[], readonly string[]]>()
  readonly #seed: number
  readonly reshuffleMs: number
  #round = 0

  constructor(plan: SimulationPlan, make: (id: string) => SimulatedNode) {
    this.#seed = plan.seed
    let reshuffleMs = Infinity
    for (const each of plan.byzantine) {
      if (each.kind !== 'twins') continue
      this.#second.set(each.node, make(each.node))
      if (each.halves) this.#halves.set(each.node, each.halves)
      reshuffleMs = Math.min(reshuffleMs, each.reshuffleMs)
    }
    this.reshuffleMs = reshuffleMs
  }

  get exist(): boolean {
    return this.#second.size > 0
  }

  reshuffle(): void {
    this.#round++
    this.#receivers.clear()
  }

  /** Both copies of a twin, or the node alone. */
  copies(node: SimulatedNode): readonly SimulatedNode[] {
    const second = this.#second.get(node.id)
    return second === undefined || second === node ? [node] : [node, second]
  }

  /** False if the sending copy is confined to the half that does not contain `to`. */
  canReach(from: SimulatedNode, to: string): boolean {
    const halves = this.#halves.get(from.id)
    return halves === undefined || this.#halves.has(to) || halves[from.isSecondTwin ? 1 : 0].includes(to)
  }

  /** The copy of `addressee` that receives from copy `sender` of `from`. */
  receiver(addressee: SimulatedNode, from: string, sender: number): SimulatedNode {
    const second = this.#second.get(addressee.id)
    if (second === undefined) return addressee
    const halves = this.#halves.get(addressee.id)
    if (halves) return (this.#halves.has(from) ? sender === 0 : halves[0].includes(from)) ? addressee : second
    const name = `${addressee.id} ${from}`
    let copy = this.#receivers.get(name)
    if (copy === undefined) {
      copy = seededRandom(seedOf(this.#seed, `twins ${name} ${this.#round}`)).next() < 0.5 ? 0 : 1
      this.#receivers.set(name, copy)
    }
    return copy === 0 ? addressee : second
  }
}

/** The configuration group as one register with compare-and-swap. Only a node on the side of a majority reaches it. */
import { present, toHex } from '#core/base'
import type { Reconfiguration } from '../../core/machine'
import type { SimulatedNode } from '../node'
import { streamOf } from '../streams'
import { Decisions } from './decisions'

/** How late a late request or answer is at most, in election timeouts. */
const LATE_ELECTIONS = { request: 6, answer: 2 }

export class Register extends Decisions {
  readonly #random = streamOf(this.cluster.plan.seed, 'register')
  readonly #plan = present(this.cluster.plan.configuration, 'the plan has a configuration group')
  #held: Uint8Array | null = null

  started(node: SimulatedNode): void {
    this.#tell(node, this.#delayMs('answer'))
  }

  describe(): [] {
    return []
  }

  /** A request that is under way takes effect whatever becomes of its sender. */
  protected submit(node: SimulatedNode, request: Reconfiguration): void {
    const { cluster } = this
    if (!this.#reaches(node) || this.#happens(this.#plan.lossShare)) return
    const copies = this.#happens(this.#plan.duplicationShare) ? 2 : 1
    for (let copy = 0; copy < copies; copy++)
      cluster.call(cluster.nowMs + this.#delayMs('request'), () => {
        this.#swap(request)
      })
  }

  #swap({ expected, next }: Reconfiguration): void {
    if ((expected && toHex(expected)) !== (this.#held && toHex(this.#held))) return
    this.#held = next
    this.decided(next)
    for (const node of this.cluster.nodes) this.#tell(node, this.#delayMs('answer'))
  }

  #tell(node: SimulatedNode, afterMs: number): void {
    const { cluster } = this
    const held = this.#held
    if (held === null) return
    cluster.callIn(node, cluster.nowMs + afterMs, () => {
      if (this.#reaches(node)) node.driver?.told(held)
      else if (held === this.#held) this.#tell(node, cluster.plan.timing.tickMs)
    })
  }

  /** True if the node speaks with one that could lead the group. */
  #reaches(node: SimulatedNode): boolean {
    const { cluster } = this
    const { network } = cluster
    const speak = (one: string, other: string): boolean =>
      cluster.node(other).isRunning && (one === other || !(network.isCut(one, other) || network.isCut(other, one)))
    return cluster.ids.some((leader) => speak(node.id, leader) && this.isMajority((id) => speak(leader, id)))
  }

  #happens(share: number): boolean {
    return this.#random.next() < share && this.cluster.nowMs < this.cluster.plan.durationMs
  }

  #delayMs(what: keyof typeof LATE_ELECTIONS): number {
    const { network, timing } = this.cluster.plan
    const spreadMs = this.#happens(this.#plan.lateShare)
      ? LATE_ELECTIONS[what] * timing.electionTicks * timing.tickMs
      : network.delay.meanMs
    return network.delay.meanMs + this.#random.next() * spreadMs
  }
}

/**
 * Models the configuration group as one compare-and-swap register, reachable only from the majority side of a
 * partition.
 *
 * The register holds the membership for primary-backup and chain replication. `cluster.call` schedules a callback in
 * virtual time.
 */
import { present, toHex } from '#core/base'
import type { Reconfiguration } from '../../core/machine'
import type { SimulatedNode } from '../node'
import { streamOf } from '../streams'
import { ConfigurationService } from './service'

/** The maximum delay of a late request or response, in election timeouts. */
const LATE_ELECTIONS = { request: 6, answer: 2 }

export class Register extends ConfigurationService {
  readonly #random = streamOf(this.cluster.plan.seed, 'register')
  readonly #plan = present(this.cluster.plan.configuration, 'the plan has a configuration group')
  #value: Uint8Array | null = null

  started(node: SimulatedNode): void {
    this.#notify(node, this.#delayMs('answer'))
  }

  describe(): [] {
    return []
  }

  /** An in-flight request takes effect even if its sender crashes. */
  protected submit(node: SimulatedNode, request: Reconfiguration): void {
    const { cluster } = this
    if (!this.#reaches(node) || this.#happens(this.#plan.lossShare)) return
    const copies = this.#happens(this.#plan.duplicationShare) ? 2 : 1
    for (let copy = 0; copy < copies; copy++)
      cluster.call(cluster.nowMs + this.#delayMs('request'), () => {
        this.#compareAndSwap(request)
      })
  }

  #compareAndSwap({ expected, next }: Reconfiguration): void {
    if ((expected && toHex(expected)) !== (this.#value && toHex(this.#value))) return
    this.#value = next
    this.decided(next)
    for (const node of this.cluster.nodes) this.#notify(node, this.#delayMs('answer'))
  }

  #notify(node: SimulatedNode, afterMs: number): void {
    const { cluster } = this
    const value = this.#value
    if (value === null) return
    cluster.callIn(node, cluster.nowMs + afterMs, () => {
      if (this.#reaches(node)) node.driver?.setConfiguration(value)
      else if (value === this.#value) this.#notify(node, cluster.plan.timing.tickMs)
    })
  }

  /** True if the node is connected to one that could lead the group. */
  #reaches(node: SimulatedNode): boolean {
    const { cluster } = this
    const { network } = cluster
    const areConnected = (one: string, other: string): boolean =>
      cluster.node(other).isRunning && (one === other || !(network.isCut(one, other) || network.isCut(other, one)))
    return cluster.ids.some(
      (leader) => areConnected(node.id, leader) && this.isMajority((id) => areConnected(leader, id)),
    )
  }

  /** True with probability `share`, and never after the period of faults has ended. */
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

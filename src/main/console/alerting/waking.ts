/**
 * After sleep, the network and the VPN return later than the console. After a start, it has yet to connect to the hosts
 * of managed clusters. Until then, silence says nothing of a member.
 */
import type { ManagedNode } from '#contract/managed'
import type { NodeObservation } from '#core/observation'

export const WAKING_LIMITS = {
  /** A shorter gap is a stall of the console, which leaves the network up. */
  sleptMsMin: 15_000,
  /** For a cluster of which no member responds. */
  networkMs: 60_000,
  /** For the other members, once one has responded. */
  reconnectMs: 15_000,
  /** For the first connection to a host. After an upgrade, it includes the upload of the new programs. */
  connectMs: 30_000,
} as const

const SILENT: readonly NodeObservation['reachability'][] = ['timeout', 'tunnel-down', 'unknown']

export class Waking {
  #wokeAtMs = -Infinity
  /** The end of the grace period, for the clusters that have responded. */
  readonly #untilMs = new Map<string, number>()
  /** By cluster, from `performance.now()`. */
  readonly #connectingSinceMs = new Map<string, number>()

  /** True while the first attempt to reach a member's host has neither succeeded nor failed. */
  isConnecting(clusterId: string, nodes: readonly Pick<ManagedNode, 'state' | 'reason'>[], nowMs: number): boolean {
    if (!nodes.some(({ state, reason }) => state === 'unknown' && reason === undefined)) return false
    const sinceMs = this.#connectingSinceMs.get(clusterId) ?? nowMs
    this.#connectingSinceMs.set(clusterId, sinceMs)
    return nowMs - sinceMs < WAKING_LIMITS.connectMs
  }

  onWake(fromMs: number, toMs: number): void {
    if (toMs - fromMs < WAKING_LIMITS.sleptMsMin) return
    this.#wokeAtMs = toMs
    this.#untilMs.clear()
  }

  /** True while a cluster is being reconnected, up to and including the moment in which the last member responds. */
  isReconnecting(
    clusterId: string,
    observations: readonly Pick<NodeObservation, 'atMs' | 'reachability'>[],
    nowMs: number,
  ): boolean {
    const untilMs = this.#untilMs.get(clusterId) ?? this.#wokeAtMs + WAKING_LIMITS.networkMs
    if (nowMs < this.#wokeAtMs || nowMs >= untilMs) return false
    const heard = observations.filter((each) => each.atMs >= this.#wokeAtMs && !SILENT.includes(each.reachability))
    if (heard.length === observations.length) this.#untilMs.set(clusterId, nowMs)
    else if (heard.length > 0) this.#untilMs.set(clusterId, Math.min(untilMs, nowMs + WAKING_LIMITS.reconnectMs))
    return true
  }
}

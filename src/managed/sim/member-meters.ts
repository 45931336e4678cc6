/**
 * Produces for simulated members the metrics that real ones report. The log and the driver are real and have their own
 * counters. The transport is not, so its probes are modelled outside the run and do not affect the trace hash.
 */
import type { Random } from '#core/base'
import { quantile } from '#core/foresight'
import { unknown, type ClusterMoment, type MemberMetrics, type NodeObservation } from '#core/observation'
import { rounded } from '#core/series'
import type { Cluster } from './cluster'
import type { SimulatedNode } from './node'
import { streamOf } from './streams'

/** As in `runtime/tcp`. */
export const PROBE_EVERY_MS = 200
const PROBE_TIMEOUT_MS = 800
const RTT_GAIN = 0.25
export const REPORT_EVERY_MS = 1_000

/** What a member knows of one peer. */
interface Peer {
  rttMs: number | null
  receivedAtMs: number
  pongAtMs: number
  received: number
  missing: number
}

/** The counters of one process at its last report. */
interface Counters {
  readonly flushes: number
  readonly requests: number
  readonly failed: number
}

export class MemberMeters {
  readonly #cluster: Cluster
  readonly #random: Random
  readonly #peers = new Map<string, Map<string, Peer>>()
  readonly #counters = new WeakMap<object, Counters>()

  constructor(cluster: Cluster) {
    this.#cluster = cluster
    this.#random = streamOf(cluster.plan.seed, 'probes')
    for (const node of cluster.nodes) {
      node.commitsMs = []
      const peer = (): Peer => ({ rttMs: null, receivedAtMs: 0, pongAtMs: 0, received: 0, missing: 0 })
      this.#peers.set(node.id, new Map(cluster.ids.filter((id) => id !== node.id).map((id) => [id, peer()])))
    }
  }

  /** Each running member pings every other. */
  probe(): void {
    const cluster = this.#cluster
    for (const [from, peers] of this.#peers)
      for (const [to, peer] of peers) {
        if (!cluster.node(from).isRunning || !cluster.node(to).isRunning) continue
        const pingMs = this.#send(from, to)
        const pongMs = pingMs === null ? null : this.#send(to, from)
        if (pingMs === null || pongMs === null) continue
        peer.rttMs = (1 - RTT_GAIN) * (peer.rttMs ?? pingMs + pongMs) + RTT_GAIN * (pingMs + pongMs)
        peer.pongAtMs = cluster.nowMs
      }
  }

  report(moment: ClusterMoment): ClusterMoment {
    return { ...moment, observations: moment.observations.map((each) => this.#withMetrics(each)) }
  }

  #send(from: string, to: string): number | null {
    const { network, nowMs } = this.#cluster
    const [delayMs, sender] = [network.probe(from, to, nowMs, this.#random), this.#peers.get(to)?.get(from)]
    if (sender === undefined) return null
    if (delayMs === null) sender.missing++
    else Object.assign(sender, { received: sender.received + 1, receivedAtMs: nowMs })
    return delayMs
  }

  #withMetrics(observation: NodeObservation): NodeObservation {
    if (observation.reachability !== 'ok') return observation
    const { nodeId, atMs } = observation
    const extras: Record<string, NodeObservation['extras'][string]> = { ...observation.extras, resting: false }
    const links = observation.links.map((link) => {
      const peer = this.#peers.get(nodeId)?.get(link.peerId)
      if (peer === undefined) return link
      extras[`framesReceived.${link.peerId}`] = peer.received
      extras[`framesMissing.${link.peerId}`] = peer.missing
      const connected = atMs - peer.pongAtMs <= PROBE_TIMEOUT_MS
      const rttMs = connected ? rounded(peer.rttMs) : unknown('not-measured')
      return { ...link, connected, rttMs, silentForMs: atMs - peer.receivedAtMs }
    })
    return { ...observation, links, extras, vitals: this.#metrics(this.#cluster.node(nodeId)) }
  }

  #metrics({ driver, disk, commitsMs }: SimulatedNode): MemberMetrics {
    if (driver === null) return {}
    const { proposals, reads } = driver.statistics()
    const before = this.#counters.get(driver) ?? { flushes: 0, requests: 0, failed: 0 }
    const flushes = disk.log.flushesAfter(before.flushes)
    const requests = proposals.applied + proposals.refused + proposals.unknown + reads.answered + reads.refused
    this.#counters.set(driver, { flushes: before.flushes + flushes.count, requests, failed: proposals.unknown })
    const commits = commitsMs?.splice(0) ?? []
    const commitMs = (share: number) => rounded(commits.length === 0 ? null : quantile(commits, share))
    return {
      'flush-p50-ms': rounded(flushes.p50Ms),
      'flush-p99-ms': rounded(flushes.p99Ms),
      'commit-p50-ms': commitMs(0.5),
      'commit-p99-ms': commitMs(0.99),
      'requests-per-second': requests - before.requests,
      'proposals-pending': proposals.waiting,
      'proposals-failed-per-second': proposals.unknown - before.failed,
    }
  }
}

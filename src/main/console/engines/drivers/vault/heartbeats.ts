/**
 * An active node that stalls, as while it restores a snapshot, misses the standbys' heartbeats. They then report an
 * unhealthy connection until their next one, although writes go on.
 */
import type { ConnectionConfig } from '../../engine'
import type { Leader } from './responses'

/** A standby sends a heartbeat every 5 s, and waits 2 s for the reply. */
const HEARTBEAT = { intervalMs: 5_000, timeoutMs: 2_000 } as const
/** An active node that is always slow must not hide a standby that is cut off. */
const GRACE_EVERY_MS = 60_000

class Heartbeats {
  /** By endpoint: the start of the oldest poll without a response. */
  readonly #waitingSinceMs = new Map<string, number>()
  #resumed = { address: '', atMs: -Infinity }

  onPoll(endpoint: string): void {
    if (!this.#waitingSinceMs.has(endpoint)) this.#waitingSinceMs.set(endpoint, performance.now())
  }

  onResponse(endpoint: string, leader: Leader | null): void {
    const atMs = performance.now()
    const hasStalled = atMs - (this.#waitingSinceMs.get(endpoint) ?? atMs) > HEARTBEAT.timeoutMs
    if (leader?.is_self && hasStalled && atMs - this.#resumed.atMs > GRACE_EVERY_MS)
      this.#resumed = { address: leader.leader_cluster_address, atMs }
    this.#waitingSinceMs.delete(endpoint)
  }

  /** True if the active node that a standby names has resumed too recently to have answered its heartbeat. */
  isPending(leader: Leader | null): boolean {
    const { address, atMs } = this.#resumed
    return (
      leader?.leader_cluster_address === address &&
      performance.now() - atMs < HEARTBEAT.intervalMs + HEARTBEAT.timeoutMs
    )
  }
}

const BY_CLUSTER = new WeakMap<object, Heartbeats>()

export function heartbeatsOf(access: ConnectionConfig): Heartbeats {
  const scope = access.scope ?? access
  const heartbeats = BY_CLUSTER.get(scope) ?? new Heartbeats()
  BY_CLUSTER.set(scope, heartbeats)
  return heartbeats
}

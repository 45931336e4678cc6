/** Follows how current one broker's metadata is, and has it renew the cluster's when that is due. */
import type { KafkaClient } from './client'
import type { Cluster, Peer } from './cluster'
import { isOlder, readMetadata, type Metadata } from './metadata'
import { HANGS_AFTER_MS, Task } from './task'

/** 50,000 partitions are read every 5 s at most. */
const RENEWAL = { minMs: 100, perPartitionMs: 0.1 } as const
/** The shortest interval at which a broker is asked although others have renewed the metadata. */
const RECHECK_MS = 2_000
const STALE_AFTER_MS = 3_000
/** Metadata that cannot be renewed for this long is no longer shown. */
const EXPIRES_AFTER_MS = 45_000

export class MetadataWatch {
  readonly task: Task
  readonly #client: KafkaClient
  readonly #cluster: Cluster
  readonly #peer: Peer
  /** Only while it is older than the cluster's. */
  #own: Metadata | null = null
  /** The offset that another broker had at `sinceMs`, and that this one has yet to reach. */
  #behind: { readonly offset: bigint; readonly sinceMs: number } | null = null

  constructor(client: KafkaClient, cluster: Cluster, peer: Peer) {
    this.task = new Task('Metadata', client)
    this.#client = client
    this.#cluster = cluster
    this.#peer = peer
  }

  /** What this broker tells its clients; null if that is unknown. */
  get metadata(): Metadata | null {
    if (performance.now() - this.#cluster.overdueSinceMs > EXPIRES_AFTER_MS) return null
    return (this.#peer.isStale ? this.#own : null) ?? this.#cluster.metadata
  }

  get behindMs(): number {
    return this.#behind === null ? 0 : performance.now() - this.#behind.sinceMs
  }

  /** `offset` is the one that the broker has just reported. */
  async refresh(offset: bigint | null): Promise<void> {
    const [cluster, nowMs] = [this.#cluster, performance.now()]
    if (offset !== null) this.#track(offset, nowMs)
    this.#peer.isStale = this.behindMs >= STALE_AFTER_MS
    const { metadata, renewal } = cluster
    const everyMs = RENEWAL.minMs + RENEWAL.perPartitionMs * (metadata?.partitions.length ?? 0)
    const read = (): Promise<void> => this.#read(offset)
    if (this.#peer.isStale || (offset === null && this.#own !== null)) {
      if (offset === null || offset !== this.#own?.offset) await this.task.run(Math.max(RECHECK_MS, everyMs), read)
      return
    }
    const mayBeNewer = offset === null || offset > (metadata?.offset ?? -1n) || this.#isOrphaned(metadata)
    if (mayBeNewer && nowMs - renewal.atMs >= everyMs + (renewal.running === null ? 0 : HANGS_AFTER_MS))
      return this.task.run(0, () => {
        const own: Cluster['renewal'] = { atMs: nowMs, running: null }
        const reading = read().finally(() => (own.running = null))
        own.running = reading.catch(() => undefined)
        cluster.renewal = own
        cluster.overdueSinceMs = Math.min(cluster.overdueSinceMs, nowMs)
        return reading
      })
    await renewal.running
    if (offset === null) await this.task.run(Math.max(RECHECK_MS, everyMs * cluster.peers.size), read)
  }

  /** True if no broker has reached its metadata offset, as after the storage was reformatted. */
  #isOrphaned(metadata: Metadata | null): boolean {
    return (metadata?.offset ?? -1n) > this.#cluster.newestOffset
  }

  #track(offset: bigint, nowMs: number): void {
    const { newestOffset, quorum, metadata } = this.#cluster
    if (offset > newestOffset && this.#peer.offset !== null) quorum.advancedAtMs = nowMs
    this.#peer.offset = offset
    if (offset >= newestOffset && offset === metadata?.offset) this.#cluster.overdueSinceMs = Infinity
    if (offset < newestOffset && offset < (this.#behind?.offset ?? 0n)) return
    this.#behind = offset < newestOffset ? { offset: newestOffset, sinceMs: nowMs } : null
    this.#own = null
  }

  async #read(offset: bigint | null): Promise<void> {
    const cluster = this.#cluster
    const read = await readMetadata(this.#client, offset, cluster.minimums, () => cluster.metadata)
    const newest = cluster.metadata
    this.#own = newest !== null && isOlder(read, newest) && !this.#isOrphaned(newest) ? read : null
    if (offset === null) this.#behind = this.#own && (this.#behind ?? { offset: 0n, sinceMs: performance.now() })
    this.#peer.isStale = this.behindMs >= STALE_AFTER_MS
    if (this.#own !== null) return
    cluster.metadata = read
    cluster.overdueSinceMs = Infinity
  }
}

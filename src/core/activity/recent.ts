/** The latest buckets of one cluster. They outlive its leaders, and so do the baselines that come from them. */
import type { ActivitySample } from '../observation'
import { OpenBucket, type ActivityBucket } from './bucket'

const KEPT_MS = 600_000

export class RecentActivity {
  /** Oldest first. */
  #closed: ActivityBucket[] = []
  readonly #open = new Map<string, OpenBucket>()
  readonly #onClosed: (bucket: ActivityBucket) => void

  constructor(onClosed: (bucket: ActivityBucket) => void) {
    this.#onClosed = onClosed
  }

  get closed(): readonly ActivityBucket[] {
    return this.#closed
  }

  /** With those that are still open. */
  get all(): ActivityBucket[] {
    return [...this.#closed, ...[...this.#open.values()].map((each) => each.close())]
  }

  /** Returns the member's open bucket. */
  add(nodeId: string, atMs: number, takesWrites: boolean, sample: ActivitySample): OpenBucket {
    if (this.#open.get(nodeId)?.covers(atMs, takesWrites) === false) this.#close(nodeId)
    const open = this.#open.get(nodeId) ?? new OpenBucket(nodeId, atMs, takesWrites)
    this.#open.set(nodeId, open)
    open.add(sample, atMs)
    return open
  }

  /** For a poll that brought nothing. */
  closeIfOver(nodeId: string, atMs: number): void {
    if (this.#open.get(nodeId)?.isOver(atMs)) this.#close(nodeId)
  }

  closeAll(): void {
    for (const nodeId of this.#open.keys()) this.#close(nodeId)
  }

  #close(nodeId: string): void {
    const bucket = this.#open.get(nodeId)?.close()
    if (bucket === undefined) return
    this.#open.delete(nodeId)
    this.#closed = [...this.#closed.filter(({ fromMs }) => Math.abs(bucket.fromMs - fromMs) < KEPT_MS), bucket]
    this.#onClosed(bucket)
  }
}

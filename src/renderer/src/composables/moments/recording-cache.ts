/** Memory-bounded cache of the recordings of all clusters. Pure. */
import type { Recording } from './recording'

/** Total across all clusters. An observation takes about 3 KB. */
export const CACHED_OBSERVATIONS_MAX = 15_000
const RECORDINGS_PER_CLUSTER_MAX = 24

const weightOf = ({ changes, checkpoints }: Recording): number =>
  1 + changes.length + (checkpoints[0]?.moment.observations.length ?? 0)

export class RecordingCache {
  /** Oldest first. */
  readonly byCluster = new Map<string, readonly Recording[]>()
  private readonly owners = new Map<Recording, string>()
  private observations = 0

  of(clusterId: string): readonly Recording[] {
    return this.byCluster.get(clusterId) ?? []
  }

  /**
   * Adds a recording and evicts the oldest. The newest of each cluster is retained, or it would be refetched endlessly.
   */
  add(clusterId: string, recording: Recording): void {
    this.byCluster.set(clusterId, [...this.of(clusterId), recording])
    this.owners.set(recording, clusterId)
    this.observations += weightOf(recording)
    for (const old of this.of(clusterId).slice(0, -RECORDINGS_PER_CLUSTER_MAX)) this.remove(clusterId, old)
    for (const [old, owner] of this.owners) {
      if (this.observations <= CACHED_OBSERVATIONS_MAX) break
      if (old !== this.of(owner).at(-1)) this.remove(owner, old)
    }
  }

  private remove(clusterId: string, recording: Recording): void {
    this.byCluster.set(
      clusterId,
      this.of(clusterId).filter((each) => each !== recording),
    )
    this.owners.delete(recording)
    this.observations -= weightOf(recording)
  }
}

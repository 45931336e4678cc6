/**
 * Tracks diverged members: those that committed entries which a later leader lacks. The logs show this only until the
 * leader has written past those entries, so the evidence is stored in the cluster file and added to the member's
 * observations until it is replaced.
 */
import type { ClusterMoment, NodeObservation } from '#core/observation'
import { advanceDataLossState, INITIAL_DERIVATION_STATE, type DataLossState } from '#core/observe'
import type { ClusterFile } from './cluster-file'

type FileNode = ClusterFile['nodes'][number]

export interface DivergenceContext {
  readonly file: ClusterFile
  moment(): ClusterMoment
  updateFile(file: ClusterFile): void
}

const without = <Value>(known: ReadonlyMap<string, Value>, nodeId: string): ReadonlyMap<string, Value> =>
  new Map([...known].filter(([id]) => id !== nodeId))

export class DivergenceTracker {
  readonly #host: DivergenceContext
  #known: DataLossState = INITIAL_DERIVATION_STATE

  constructor(host: DivergenceContext) {
    this.#host = host
  }

  /**
   * Returns the observation with any proven divergence added. Members of a sharded cluster detect this themselves, per
   * group.
   */
  annotate(observation: NodeObservation): NodeObservation {
    if (this.#host.file.shards !== undefined || observation.reachability !== 'ok') return observation
    const moment = this.#host.moment()
    const { highWaterMarks, lost } = advanceDataLossState(
      { ...moment, observations: [...moment.observations, observation] },
      this.#known,
    )
    // A member whose own disk lost data no longer holds what it reported earlier.
    const hasLostOwnData = lost.get(observation.nodeId)?.leaderId === null
    this.#known = hasLostOwnData
      ? { highWaterMarks: without(highWaterMarks, observation.nodeId), lost: without(lost, observation.nodeId) }
      : { highWaterMarks, lost }
    this.#mark(({ nodeId, lackedBy }) => {
      const proved = lost.get(nodeId)
      return proved !== undefined && 'had' in proved
        ? proved.leaderId === null
          ? undefined
          : (lackedBy ?? proved.leaderId)
        : lackedBy
    })
    const lackedBy = this.lackedBy(observation.nodeId)
    return lackedBy === undefined
      ? observation
      : {
          ...observation,
          groups: observation.groups.map((group) => (group.purpose === undefined ? { ...group, lackedBy } : group)),
        }
  }

  /** Returns the leader that lacked this member's entries, or undefined if no divergence is proven. */
  lackedBy(nodeId: string): string | undefined {
    return this.#host.file.nodes.find((each) => each.nodeId === nodeId)?.lackedBy
  }

  /**
   * Clears the mark after a forced recovery continues from this member's data, also on all members that diverged from
   * the same leader.
   */
  markAuthoritative(nodeId: string): void {
    const cleared = this.lackedBy(nodeId)
    this.#known = INITIAL_DERIVATION_STATE
    this.#mark(({ lackedBy }) => (lackedBy === cleared ? undefined : lackedBy))
  }

  #mark(markOf: (node: FileNode) => string | undefined): void {
    const { file } = this.#host
    if (file.nodes.every((each) => markOf(each) === each.lackedBy)) return
    const nodes = file.nodes.map((each) => {
      const [{ lackedBy: _, ...node }, lackedBy] = [each, markOf(each)]
      return lackedBy === undefined ? node : { ...node, lackedBy }
    })
    this.#host.updateFile({ ...file, nodes })
  }
}

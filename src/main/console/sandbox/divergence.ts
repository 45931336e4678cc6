/**
 * A member that has committed what a later leader lacks holds other data than the rest. The logs show that only until
 * the leader has written past it, so the proof is kept in the cluster's file, and told with the member's word until the
 * member is replaced.
 */
import type { ClusterMoment, NodeObservation } from '../../../core/observation'
import { knownData, NOTHING_EARLIER, type KnownData } from '../../../core/observe'
import type { ClusterFile } from './cluster-file'

type FileNode = ClusterFile['nodes'][number]

export interface DivergenceHost {
  readonly file: ClusterFile
  moment(): ClusterMoment
  remember(file: ClusterFile): void
}

const without = <Value>(known: ReadonlyMap<string, Value>, nodeId: string): ReadonlyMap<string, Value> =>
  new Map([...known].filter(([id]) => id !== nodeId))

export class Divergence {
  readonly #host: DivergenceHost
  #known: KnownData = NOTHING_EARLIER

  constructor(host: DivergenceHost) {
    this.#host = host
  }

  /**
   * Returns the word with what is proved of its member. Members of a sharded cluster find such a loss by themselves,
   * group by group.
   */
  judged(said: NodeObservation): NodeObservation {
    if (this.#host.file.shards !== undefined || said.reachability !== 'ok') return said
    const moment = this.#host.moment()
    const { words, lost } = knownData({ ...moment, observations: [...moment.observations, said] }, this.#known)
    // A member whose own disk forgot no longer holds what it once said.
    const hasForgotten = lost.get(said.nodeId)?.leaderId === null
    this.#known = hasForgotten
      ? { words: without(words, said.nodeId), lost: without(lost, said.nodeId) }
      : { words, lost }
    this.#mark(({ nodeId, lackedBy }) => {
      const proved = lost.get(nodeId)
      return proved !== undefined && 'had' in proved
        ? proved.leaderId === null
          ? undefined
          : (lackedBy ?? proved.leaderId)
        : lackedBy
    })
    const lackedBy = this.lackedBy(said.nodeId)
    return lackedBy === undefined
      ? said
      : { ...said, groups: said.groups.map((group) => (group.purpose === undefined ? { ...group, lackedBy } : group)) }
  }

  /** Returns the leader that lacked what this member holds; undefined if nothing is proved of it. */
  lackedBy(nodeId: string): string | undefined {
    return this.#host.file.nodes.find((each) => each.nodeId === nodeId)?.lackedBy
  }

  /**
   * A forced recovery goes on with the data of this member, and so with that of all who hold what the same leader
   * lacked.
   */
  prevails(nodeId: string): void {
    const cleared = this.lackedBy(nodeId)
    this.#known = NOTHING_EARLIER
    this.#mark(({ lackedBy }) => (lackedBy === cleared ? undefined : lackedBy))
  }

  #mark(markOf: (node: FileNode) => string | undefined): void {
    const { file } = this.#host
    if (file.nodes.every((each) => markOf(each) === each.lackedBy)) return
    const nodes = file.nodes.map((each) => {
      const [{ lackedBy: _, ...node }, lackedBy] = [each, markOf(each)]
      return lackedBy === undefined ? node : { ...node, lackedBy }
    })
    this.#host.remember({ ...file, nodes })
  }
}

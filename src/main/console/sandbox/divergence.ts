/**
 * A member that has committed what a later leader lacks holds other data than the rest. The logs show that only until the leader has written past it,
 * so the proof is kept in the cluster's file, and told with the member's word until the member is replaced.
 */
import type { ClusterMoment, NodeObservation } from '../../../core/observation'
import { knownData, NOTHING_EARLIER, type KnownData } from '../../../core/observe'
import type { ClusterFile } from './cluster-file'

export interface DivergenceHost {
  readonly file: ClusterFile
  moment(): ClusterMoment
  remember(file: ClusterFile): void
}

const without = <Value>(known: ReadonlyMap<string, Value>, nodeId: string): ReadonlyMap<string, Value> => new Map([...known].filter(([id]) => id !== nodeId))

export class Divergence {
  readonly #host: DivergenceHost
  #known: KnownData = NOTHING_EARLIER

  constructor(host: DivergenceHost) {
    this.#host = host
  }

  /** Returns the word with what is proved of its member. Members of a sharded cluster find such a loss by themselves, group by group. */
  judged(said: NodeObservation): NodeObservation {
    if (this.#host.file.shards !== undefined || said.reachability !== 'ok') return said
    const [moment, before] = [this.#host.moment(), this.#known]
    this.#known = knownData({ ...moment, observations: [...moment.observations, said] }, before)
    // A member that comes back may have gone on with the leader before its first answer.
    const proved = this.#known.lost.get(said.nodeId) ?? before.lost.get(said.nodeId)
    // A member whose own disk forgot no longer holds what it once said.
    if (proved?.leaderId === null) this.#known = { words: without(this.#known.words, said.nodeId), lost: without(this.#known.lost, said.nodeId) }
    const marked = this.#host.file.nodes.find(({ nodeId }) => nodeId === said.nodeId)?.lackedBy
    const lackedBy = marked ?? (proved !== undefined && 'had' in proved ? proved.leaderId : null)
    if (lackedBy === null) return said
    if (marked === undefined) this.#mark(said.nodeId, { lackedBy })
    return { ...said, groups: said.groups.map((group) => (group.purpose === undefined ? { ...group, lackedBy } : group)) }
  }

  /** A forced recovery goes on with the data of this member. */
  prevails(nodeId: string): void {
    this.#known = NOTHING_EARLIER
    this.#mark(nodeId, {})
  }

  #mark(nodeId: string, mark: { readonly lackedBy?: string }): void {
    const { file } = this.#host
    const marked = ({ lackedBy: _, ...node }: ClusterFile['nodes'][number]) => ({ ...node, ...mark })
    this.#host.remember({ ...file, nodes: file.nodes.map((each) => (each.nodeId === nodeId ? marked(each) : each)) })
  }
}

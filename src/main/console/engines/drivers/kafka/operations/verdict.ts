/** Which node may stop, and in which order. Pure. */
import { QUORUM_GROUP } from '../identity'

export interface Partition {
  readonly topic: string
  readonly index: number
  readonly leader: string | null
  /** The first is the preferred leader. */
  readonly replicas: readonly string[]
  readonly inSync: readonly string[]
  /** `min.insync.replicas`; undefined if it is hidden, or was not read. */
  readonly minimum?: number | undefined
}

export interface State {
  /** Empty on ZooKeeper. */
  readonly voters: readonly string[]
  readonly controller: string
  /** The nodes that have fetched metadata, or responded, since the reading began. */
  readonly running: ReadonlySet<string>
  /** Those whose metadata is current. */
  readonly current: ReadonlySet<string>
  /** The brokers that respond, are current and are not fenced. */
  readonly serving: ReadonlySet<string>
  /** The brokers that are not fenced. */
  readonly listed: ReadonlySet<string>
  readonly partitions: readonly Partition[]
}

/** The metadata log is judged like a partition whose minimum is a majority. */
const quorumOf = ({ voters, controller, current }: State): Partition => ({
  topic: QUORUM_GROUP,
  index: 0,
  leader: controller,
  replicas: voters,
  inSync: voters.filter((id) => current.has(id)),
  minimum: Math.floor(voters.length / 2) + 1,
})

/** Where the minimum is hidden, or leaves no spare, all other replicas have to stay. */
const isNeeded = (id: string, partition: Partition, counted: ReadonlySet<string>): boolean =>
  partition.leader !== null &&
  partition.inSync.includes(id) &&
  partition.inSync.filter((each) => each !== id && counted.has(each)).length <
    Math.min(partition.minimum ?? Infinity, partition.replicas.length - 1)

export const quorumNeeds = (state: State, id: string): boolean => isNeeded(id, quorumOf(state), state.current)

/** A dead broker stays in the ISR until it is fenced, so only serving ones count. */
export const partitionsNeeding = (state: State, id: string): Partition[] =>
  state.partitions.filter((each) => isNeeded(id, each, state.serving))

/** Those that stop taking writes without one of these nodes, even in a healthy cluster. */
export const withoutSpare = (state: State, ids: readonly string[]): Partition[] =>
  [quorumOf(state), ...state.partitions].filter(
    ({ replicas, minimum = 1 }) =>
      replicas.length <= minimum &&
      replicas.some((id) => ids.includes(id) && (state.running.has(id) || state.listed.has(id))),
  )

/** A partition without a leader has nobody to catch up with. */
const outOfSync = ({ partitions }: State, id: string): Partition[] =>
  partitions.filter(({ leader, replicas, inSync }) => leader !== null && replicas.includes(id) && !inSync.includes(id))

const isBroker = ({ voters, listed, partitions }: State, id: string): boolean =>
  !voters.includes(id) || listed.has(id) || partitions.some(({ replicas }) => replicas.includes(id))

/** A broker follows the metadata while it recovers its logs, and is fenced until it is done. */
export const mayBeRecovering = (state: State, id: string): boolean =>
  isBroker(state, id) && state.running.has(id) && !state.listed.has(id)

export const isReady = (state: State, id: string): boolean =>
  (isBroker(state, id) ? state.serving : state.current).has(id) && outOfSync(state, id).length === 0

/** Those that prefer this broker, and that it could lead now. */
export const electable = ({ partitions, serving }: State, id: string): Partition[] =>
  partitions.filter(
    ({ leader, replicas, inSync }) => replicas[0] === id && leader !== id && inSync.includes(id) && serving.has(id),
  )

/** Standby controllers, the active one, then brokers; in each class the unready first. */
export function restartOrder(state: State, ids: readonly string[]): string[] {
  const rankOf = (id: string): number =>
    4 * Number(!state.voters.includes(id)) + 2 * Number(id === state.controller) + Number(isReady(state, id))
  return ids
    .map((id) => ({ id, rank: rankOf(id) }))
    .sort((one, other) => one.rank - other.rank || Number(one.id) - Number(other.id))
    .map(({ id }) => id)
}

/**
 * Brings all groups in line with the nodes of the cluster: replicas leave the nodes that go, and the configuration
 * group gets its three or five voters.
 */
import { fail, ok, type Result } from '../../../../core/base'
import type { MemberChange } from '../../../../core/machine'
import type { NodeObservation, ShardEntry } from '../../../../core/observation'
import { placementIn } from '../../../../core/observe'
import { CONFIGURATION_GROUP, placeGroups, REPLICAS, type ShardNode } from '../../../../core/shards'
import type { Cluster } from '../cluster'
import { memberAddress } from '../joining'
import { answeringIn, groupIn, groupOfEntry } from './groups'
import { hindranceOf, patience, type Hindrance } from './progress'
import { nodesOf, sendChange } from './table'
import { votersAmong } from './voters'

export interface Regrouping {
  readonly leaving: readonly string[]
  /** The node that gets the replicas of the one that leaves. Left out: they are spread. */
  readonly by?: string | undefined
  /** The nodes that leave are lost for good: no group is waited for, and a group with no other member is given up. */
  readonly isForced?: boolean
}

/** Returns the groups that need other members, with those. `nodes` stay and answer. */
export function reassigned(
  groups: readonly ShardEntry[],
  nodes: readonly ShardNode[],
  { leaving, by }: Regrouping,
): readonly ShardEntry[] {
  const isDue = ({ wanted }: ShardEntry): boolean =>
    wanted.some((id) => leaving.includes(id)) || wanted.length < Math.min(REPLICAS, nodes.length)
  const swapped = (id: string): string => (leaving.includes(id) ? (by ?? id) : id)
  const due = groups.filter(isDue)
  if (by !== undefined && due.some(({ wanted }) => wanted.some((id) => leaving.includes(id)))) {
    return due.map((group) => ({
      ...group,
      wanted: [...new Set(group.wanted.map(swapped))],
      preferredLeader: swapped(group.preferredLeader),
    }))
  }
  if (nodes.length >= REPLICAS)
    return due.length === 0
      ? []
      : placeGroups(groups, nodes, isDue).filter(({ id }) => due.some((each) => each.id === id))
  const wanted = nodes.map(({ id }) => id)
  return due.map((group) => ({ ...group, wanted, preferredLeader: wanted[group.id % wanted.length] ?? '' }))
}

/**
 * Returns a function that does what is due, and says whether all is done. An earlier console may have done some of it.
 */
export function regrouping(
  cluster: Cluster,
  how: Regrouping,
): () => Promise<Result<boolean, 'wrong-state' | 'unknown-outcome'>> {
  const isOver = patience()
  return async () => {
    const { observations } = await cluster.observeAnew()
    if (cluster.phase !== 'running')
      return fail('wrong-state', 'The cluster was stopped meanwhile.', 'Start it, then ask for the change again.')
    const hindrance =
      (await moveReplicas(cluster, observations, how)) ?? (await chooseVoters(cluster, observations, how))
    return hindrance !== null && isOver(hindrance)
      ? fail('unknown-outcome', hindrance.text, 'Bring the members back, then ask for the change again.')
      : ok(hindrance === null)
  }
}

const staying = (cluster: Cluster, { leaving }: Regrouping): readonly ShardNode[] =>
  nodesOf(cluster).filter(({ id }) => !leaving.includes(id))

async function moveReplicas(
  cluster: Cluster,
  observations: readonly NodeObservation[],
  how: Regrouping,
): Promise<Hindrance | null> {
  const [table, answering] = [placementIn(observations)?.table, answeringIn(observations)]
  const nodes = staying(cluster, how).filter(({ id }) => answering.includes(id))
  if (table === undefined || nodes.length === 0) return { text: 'No member answers.', isStuck: true }
  const { version } = table
  const groups = reassigned(table.groups, nodes, how)
  if (groups.length > 0) {
    // A member that is late for a moment must not cost a group its third replica.
    if (how.isForced !== true && how.by === undefined && nodes.length < REPLICAS)
      return { text: `Fewer than ${REPLICAS} of the other nodes answer.`, isStuck: true }
    const isGone = (entry: ShardEntry): boolean =>
      groupOfEntry(observations, entry).words.length === 0 && entry.members.some((id) => how.leaving.includes(id))
    const gone = how.isForced === true ? groups.find(isGone) : undefined
    const sent = await sendChange(
      cluster,
      gone ? { kind: 'give-up', version, group: gone.id, members: gone.wanted } : { kind: 'assign', version, groups },
    )
    return { text: sent.ok ? 'The table does not show the new members.' : sent.error.message, isStuck: true }
  }
  const changing = table.groups
    .map((entry) => ({ entry, group: groupOfEntry(observations, entry) }))
    .filter(
      ({ entry, group }) =>
        group.members.some((id) => how.leaving.includes(id)) || group.voters.length < entry.wanted.length,
    )
  return how.isForced === true
    ? null
    : (changing.flatMap(({ entry, group }) => hindranceOf(group, entry.wanted, answering) ?? [])[0] ?? null)
}

/** A node leaves this group last: until then it needs the table. */
async function chooseVoters(
  cluster: Cluster,
  observations: readonly NodeObservation[],
  how: Regrouping,
): Promise<Hindrance | null> {
  const [nodes, group] = [staying(cluster, how), groupIn(observations, CONFIGURATION_GROUP)]
  const voters = votersAmong(
    nodes,
    group.voters,
    nodes.map(({ id }) => id).filter((id) => !answeringIn(observations).includes(id)),
  )
  const changes: readonly MemberChange[] = [
    ...nodes.map(
      ({ id }) =>
        ({
          kind: 'set',
          id,
          address: memberAddress(cluster, id),
          member: voters.includes(id) ? 'voter' : 'learner',
          promote: false,
        }) as const,
    ),
    ...how.leaving.filter((id) => group.members.includes(id)).map((id) => ({ kind: 'remove', id }) as const),
  ]
  const changed = await cluster.control({ kind: 'change-members', mode: 'auto', changes })
  return changed.ok
    ? null
    : { text: `The configuration group has not changed its members: ${changed.error.message}`, isStuck: true }
}

/**
 * Reconciles all groups with the cluster's nodes: moves replicas off departing nodes, and gives the configuration group
 * its three or five voters.
 */
import { fail, ok, t, textOf, type Result } from '#core/base'
import type { MemberChange } from '#managed/core/machine'
import type { NodeObservation, ShardEntry } from '#core/observation'
import { placementIn } from '#core/observe'
import { CONFIGURATION_GROUP, placeGroups, REPLICAS, type ShardNode } from '#managed/core/shards'
import type { Cluster } from '../cluster'
import { memberAddress } from '../add-remove-member'
import { respondingNodes, groupIn, groupOfEntry } from './groups'
import { blockerOf, blockerTimeout, type Blocker } from './progress'
import { nodesOf, sendChange } from './table'
import { selectVoters } from './voters'

export interface ReconcileOptions {
  readonly leaving: readonly string[]
  /** The node that receives the departing node's replicas. If absent, they are spread across nodes. */
  readonly by?: string | undefined
  /**
   * True if the departing nodes are permanently lost: no group is waited for, and a group with no other member is
   * abandoned.
   */
  readonly isForced?: boolean
}

/**
 * Returns the groups that need different members, with their new assignment. `nodes` are the remaining nodes that
 * respond.
 */
export function reassignGroups(
  groups: readonly ShardEntry[],
  nodes: readonly ShardNode[],
  { leaving, by }: ReconcileOptions,
): readonly ShardEntry[] {
  const needsReassignment = ({ wanted }: ShardEntry): boolean =>
    wanted.some((id) => leaving.includes(id)) || wanted.length < Math.min(REPLICAS, nodes.length)
  const swapped = (id: string): string => (leaving.includes(id) ? (by ?? id) : id)
  const affected = groups.filter(needsReassignment)
  if (by !== undefined && affected.some(({ wanted }) => wanted.some((id) => leaving.includes(id)))) {
    return affected.map((group) => ({
      ...group,
      wanted: [...new Set(group.wanted.map(swapped))],
      preferredLeader: swapped(group.preferredLeader),
    }))
  }
  if (nodes.length >= REPLICAS)
    return affected.length === 0
      ? []
      : placeGroups(groups, nodes, needsReassignment).filter(({ id }) => affected.some((each) => each.id === id))
  const wanted = nodes.map(({ id }) => id)
  return affected.map((group) => ({ ...group, wanted, preferredLeader: wanted[group.id % wanted.length] ?? '' }))
}

/**
 * Returns a function that performs the next action and reports whether reconciliation is complete. An earlier console
 * may have done part of it.
 */
export function groupReconciler(
  cluster: Cluster,
  options: ReconcileOptions,
): () => Promise<Result<boolean, 'wrong-state' | 'unknown-outcome'>> {
  const hasTimedOut = blockerTimeout()
  return async () => {
    const { observations } = await cluster.refresh()
    if (cluster.phase !== 'running')
      return fail(
        'wrong-state',
        t`The cluster was stopped in the meantime.`,
        t`Start the cluster, then request the change again.`,
      )
    const blocker =
      (await moveReplicas(cluster, observations, options)) ?? (await chooseVoters(cluster, observations, options))
    return blocker !== null && hasTimedOut(blocker)
      ? fail('unknown-outcome', blocker.text, t`Bring the members back, then request the change again.`)
      : ok(blocker === null)
  }
}

const remainingNodes = (cluster: Cluster, { leaving }: ReconcileOptions): readonly ShardNode[] =>
  nodesOf(cluster).filter(({ id }) => !leaving.includes(id))

async function moveReplicas(
  cluster: Cluster,
  observations: readonly NodeObservation[],
  options: ReconcileOptions,
): Promise<Blocker | null> {
  const [table, responding] = [placementIn(observations)?.table, respondingNodes(observations)]
  const nodes = remainingNodes(cluster, options).filter(({ id }) => responding.includes(id))
  if (table === undefined || nodes.length === 0) return { text: t`No member is responding.`, isStuck: true }
  const { version } = table
  const groups = reassignGroups(table.groups, nodes, options)
  if (groups.length > 0) {
    // A briefly slow member must not cost a group its third replica.
    if (options.isForced !== true && options.by === undefined && nodes.length < REPLICAS)
      return { text: t`Fewer than ${REPLICAS} of the other nodes are responding.`, isStuck: true }
    const isGone = (entry: ShardEntry): boolean =>
      groupOfEntry(observations, entry).observations.length === 0 &&
      entry.members.some((id) => options.leaving.includes(id))
    const gone = options.isForced === true ? groups.find(isGone) : undefined
    const sent = await sendChange(
      cluster,
      gone ? { kind: 'give-up', version, group: gone.id, members: gone.wanted } : { kind: 'assign', version, groups },
    )
    return {
      text: sent.ok ? t`The slot table does not show the new members.` : textOf(sent.error, 'message'),
      isStuck: true,
    }
  }
  const changing = table.groups
    .map((entry) => ({ entry, group: groupOfEntry(observations, entry) }))
    .filter(
      ({ entry, group }) =>
        group.members.some((id) => options.leaving.includes(id)) || group.voters.length < entry.wanted.length,
    )
  return options.isForced === true
    ? null
    : (changing.flatMap(({ entry, group }) => blockerOf(group, entry.wanted, responding) ?? [])[0] ?? null)
}

/** Updates the configuration group. A node leaves this group last, because it needs the table until then. */
async function chooseVoters(
  cluster: Cluster,
  observations: readonly NodeObservation[],
  options: ReconcileOptions,
): Promise<Blocker | null> {
  const [nodes, group] = [remainingNodes(cluster, options), groupIn(observations, CONFIGURATION_GROUP)]
  const voters = selectVoters(
    nodes,
    group.voters,
    nodes.map(({ id }) => id).filter((id) => !respondingNodes(observations).includes(id)),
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
    ...options.leaving.filter((id) => group.members.includes(id)).map((id) => ({ kind: 'remove', id }) as const),
  ]
  const changed = await cluster.control({ kind: 'change-members', mode: 'auto', changes })
  return changed.ok
    ? null
    : {
        text: t`The configuration group has not changed its members: ${textOf(changed.error, 'message')}`,
        isStuck: true,
      }
}

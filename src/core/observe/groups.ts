/**
 * A cluster of several replication groups (queues, shards, streams), taken apart: a moment of its own for each group, so that everything is derived for
 * each by the same functions. A cluster of one group is its own only part.
 */
import type { ClusterMoment, GroupObservation, NodeObservation } from '../observation'
import { isUnknown } from '../observation'

const holdsData = ({ purpose }: GroupObservation): boolean => purpose === undefined

/** A configuration group is no part of its own: it is derived together with the group that it serves. */
export const dataGroups = ({ groups }: NodeObservation): readonly GroupObservation[] => (groups.every(holdsData) ? groups : groups.filter(holdsData))

/** The configuration group, as if it were a cluster of its own; null if no member tells of one. */
export function configurationPart(moment: ClusterMoment): ClusterMoment | null {
  if (moment.observations.every(({ groups }) => groups.every(holdsData))) return null
  return { ...moment, observations: moment.observations.map((each) => ({ ...each, groups: each.groups.flatMap(({ purpose, ...group }) => (purpose === undefined ? [] : [group])) })) }
}

/** The member votes on who belongs, and holds no data. */
export const onlyVotes = (said: NodeObservation): boolean => !said.groups.every(holdsData) && dataGroups(said).every(({ role }) => role === 'witness')

/** The members of each group, as far as they were ever heard of. */
export type GroupMembers = ReadonlyMap<string, { readonly memberIds: readonly string[] }>

/** By group, or one part under '' while no group is known. A group that nobody speaks of stays while one of its members does not answer. */
export function partsOf(moment: ClusterMoment, earlier: GroupMembers): ReadonlyMap<string, ClusterMoment> {
  const [first = '', ...others] = earlier.size > 0 ? [] : new Set(moment.observations.flatMap((each) => dataGroups(each).map(({ groupId }) => groupId)))
  if (earlier.size === 0 && others.length === 0) return new Map([[first, moment]])
  const answers = moment.observations.filter(({ reachability }) => reachability === 'ok')
  const silent = new Set(moment.observations.flatMap(({ nodeId, reachability }) => (reachability === 'ok' ? [] : [nodeId])))
  const remembered = [...earlier].filter(([, { memberIds }]) => memberIds.some((id) => silent.has(id)))
  const ids = new Set([...remembered.map(([groupId]) => groupId), ...answers.flatMap((each) => dataGroups(each).map(({ groupId }) => groupId))])
  if (ids.size < 2) return new Map([[[...ids][0] ?? '', moment]])
  /** By group, what each of its members says of it; null if it says nothing. */
  const said = new Map([...ids].map((groupId) => [groupId, new Map<string, GroupObservation | null>(earlier.get(groupId)?.memberIds.map((id) => [id, null]))]))
  for (const { nodeId, groups } of answers) {
    for (const group of groups.filter(holdsData)) {
      const words = said.get(group.groupId)?.set(nodeId, group)
      if (!isUnknown(group.members)) for (const { id } of group.members) if (words?.has(id) === false) words.set(id, null)
    }
  }
  const expected = new Map(moment.expected.map((each) => [each.id, each]))
  const observed = new Map(moment.observations.map((each) => [each.nodeId, each]))
  return new Map([...said].map(([groupId, words]) => [groupId, {
    ...moment, expected: [...words.keys()].flatMap((id) => expected.get(id) ?? []),
    observations: [...words].flatMap(([id, group]) => {
      const observation = observed.get(id)
      return observation === undefined ? [] : [{ ...observation, groups: group === null ? [] : [group] }]
    }),
  }]))
}

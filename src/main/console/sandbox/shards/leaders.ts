/**
 * Leadership in the groups of a sharded cluster is handed on: because an operator asks, or before a node is restarted.
 */
import { fail, ok, type Result } from '../../../../core/base'
import type { NodeObservation } from '../../../../core/observation'
import { placementIn } from '../../../../core/observe'
import { CONFIGURATION_GROUP, groupOf, rangesOf } from '../../../../core/shards'
import type { Cluster } from '../cluster'
import type { ControlCode } from '../controls'
import { committedAmong, hasCaughtUp, type Restart } from '../rollout-rules'
import { groupIn, groupsIn, spares } from './groups'
import { sendChange, steadyWords } from './table'

const transfer = (cluster: Cluster, group: number, to: string | null): Promise<Result<null, ControlCode>> =>
  cluster.askLeader({ group, control: { kind: 'transfer-leadership', to } })

/** The table then prefers the new leader. Else the group would soon go back to the old one. */
export async function transferInGroup(
  cluster: Cluster,
  id: number,
  to: string | null,
): Promise<Result<null, ControlCode | 'not-found'>> {
  const ids = groupsIn((await cluster.observeAnew()).observations).map((group) => group.id)
  if (!ids.includes(id))
    return fail(
      'not-found',
      `There is no group ${id}.`,
      `Choose one of the groups ${rangesOf(ids)}. Group 0 is the configuration group.`,
    )
  const handed = await transfer(cluster, id, to)
  if (!handed.ok || id === CONFIGURATION_GROUP) return handed
  const observations = await steadyWords(cluster)
  const [table, preferredLeader] = [placementIn(observations)?.table, to ?? groupIn(observations, id).leaderId]
  const wanted = (table && groupOf(table, id)?.wanted) ?? []
  if (
    table &&
    preferredLeader !== null &&
    wanted.includes(preferredLeader) &&
    groupIn(observations, CONFIGURATION_GROUP).leaderId !== null
  ) {
    await sendChange(cluster, { kind: 'assign', version: table.version, groups: [{ id, wanted, preferredLeader }] })
  }
  return ok(null)
}

/** Returns a function that says what all groups of a node make of its restart. */
export function restartInGroups(
  cluster: Cluster,
  nodeId: string,
): (observations: readonly NodeObservation[]) => Restart {
  /** By group: what was committed when the node was back. */
  const targets = new Map<number, bigint | null>()
  return (observations) => {
    const groups = groupsIn(observations)
    const led = groups.filter(({ leaderId }) => leaderId === nodeId)
    return {
      comesLast: led[0]?.id === CONFIGURATION_GROUP,
      leads: led.length > 0,
      isSpared: groups.every((group) => spares(group, nodeId)),
      handOn: async () => void (await Promise.all(led.map(({ id }) => transfer(cluster, id, null)))),
      isBack: () =>
        groups
          .filter(({ id, members }) => id === CONFIGURATION_GROUP || members.includes(nodeId))
          .map(({ id, words, leaderId }) => {
            targets.set(id, targets.get(id) ?? committedAmong(words))
            return hasCaughtUp(
              words.find((each) => each.nodeId === nodeId),
              leaderId,
              targets.get(id) ?? null,
            )
          })
          .every(Boolean),
    }
  }
}

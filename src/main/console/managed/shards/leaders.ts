/** Leadership transfer in the groups of a sharded cluster, on operator request or before a node restart. */
import { fail, ok, t, type Result } from '#core/base'
import type { NodeObservation } from '#core/observation'
import { placementIn } from '#core/observe'
import { CONFIGURATION_GROUP, groupOf } from '#managed/core/shards'
import { rangesOf } from '#core/observation/slots'
import type { Cluster } from '../cluster'
import type { ControlCode } from '../control-requests'
import { highestCommitted, hasCaughtUp, type RestartStatus } from '../rollout-rules'
import { groupIn, groupsIn, groupKeepsQuorumWithout } from './groups'
import { sendChange, stableObservations } from './table'

const transfer = (cluster: Cluster, group: number, to: string | null): Promise<Result<null, ControlCode>> =>
  cluster.sendToLeader({ group, control: { kind: 'transfer-leadership', to } })

/**
 * Transfers leadership and records the new leader as preferred in the table. Otherwise the group would soon switch
 * back.
 */
export async function transferInGroup(
  cluster: Cluster,
  id: number,
  to: string | null,
): Promise<Result<null, ControlCode | 'not-found'>> {
  const ids = groupsIn((await cluster.refresh()).observations).map((group) => group.id)
  if (!ids.includes(id))
    return fail(
      'not-found',
      t`There is no group ${id}.`,
      t`Choose one of the groups ${rangesOf(ids)}. Group 0 is the configuration group.`,
    )
  const transferred = await transfer(cluster, id, to)
  if (!transferred.ok || id === CONFIGURATION_GROUP) return transferred
  const observations = await stableObservations(cluster)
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

/** Returns a function that evaluates a node's restart across all its groups. */
export function restartInGroups(
  cluster: Cluster,
  nodeId: string,
): (observations: readonly NodeObservation[]) => RestartStatus {
  /** Each group's commit index at the time the node came back. */
  const targets = new Map<number, bigint | null>()
  return (observations) => {
    const groups = groupsIn(observations)
    const led = groups.filter(({ leaderId }) => leaderId === nodeId)
    return {
      comesLast: led[0]?.id === CONFIGURATION_GROUP,
      leads: led.length > 0,
      isSpared: groups.every((group) => groupKeepsQuorumWithout(group, nodeId)),
      transferLeadership: async () => void (await Promise.all(led.map(({ id }) => transfer(cluster, id, null)))),
      isCaughtUp: () =>
        groups
          .filter(({ id, members }) => id === CONFIGURATION_GROUP || members.includes(nodeId))
          .map(({ id, observations, leaderId }) => {
            targets.set(id, targets.get(id) ?? highestCommitted(observations))
            return hasCaughtUp(
              observations.find((each) => each.nodeId === nodeId),
              leaderId,
              targets.get(id) ?? null,
            )
          })
          .every(Boolean),
    }
  }
}

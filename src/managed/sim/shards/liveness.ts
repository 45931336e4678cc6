/**
 * The liveness conditions of a sharded cluster. After the last fault, all moves and transactions must finish, no key
 * may stay locked, and all replicas must converge.
 *
 * Keys hash to slots. The shard table, stored by the configuration group, assigns slots to Raft groups, and a move
 * transfers some. The oracle has the newest state of every group. The table's `plan` is its current rebalancing,
 * `wanted` a group's target members, and a `ledger` its transaction records.
 */
import { CONFIGURATION_GROUP, isPlanRunning, ownerOf } from '../../core/shards'
import { SLOTS } from '#core/observation/slots'
import type { Clients } from './clients'
import type { ShardCluster } from './cluster'
import type { Oracle } from './oracle/replay'
import { describeGroup } from './describe'

/** Describes some unfinished work; null if there is none. */
export function findUnfinished(cluster: ShardCluster, oracle: Oracle, clients: Clients): string | null {
  const { table } = oracle
  if (clients.isBusy) return 'a client still waits for an answer'
  if (cluster.nowMs <= cluster.lateUntilMs) return 'a late request is still on its way'
  if (isPlanRunning(table)) return `the plan to ${table.plan.kind} has not ended`
  for (const { id, wanted, members } of table.groups) {
    const shard = oracle.shard(id)
    if (shard.ledger.hasWork) return `group ${id} has not ended its transactions and sagas`
    if (shard.status().move !== null) return `group ${id} still has a part in a move`
    const voters = cluster.votersOf(id).map((node) => node.id)
    if ([voters, members].some((each) => each.length !== wanted.length || !wanted.every((node) => each.includes(node))))
      return `group ${id} does not have the members ${wanted.join(', ')}`
  }
  for (let slot = 0; slot < SLOTS; slot++)
    if (oracle.contents.ownerOf(slot) !== ownerOf(table, slot))
      return `group ${ownerOf(table, slot)} does not serve its slot ${slot}`
  for (const { id } of table.groups) {
    const leftover = oracle.contents.audit(oracle.shard(id))
    if (leftover !== null) return `group ${id} has not forgotten ${leftover}`
  }
  return oracle.commits.unresolved
}

/** Describes a difference between a node and the newest state; null if there is none. */
export function findDivergence(cluster: ShardCluster, oracle: Oracle): string | null {
  const { groups } = oracle.table
  for (const { id, member, disks } of cluster.nodes) {
    for (const group of new Set([CONFIGURATION_GROUP, ...groups.map((each) => each.id), ...disks.keys()])) {
      const entry = groups.find((each) => each.id === group)
      const driver = member?.driverOf(group)
      if (group === CONFIGURATION_GROUP || entry?.wanted.includes(id) === true) {
        if (driver?.state.hash() !== oracle.hashOf(group))
          return `${id} does not have the newest state of ${describeGroup(group)}`
      } else if (driver !== undefined) return `${id} still runs group ${group}`
      else if (entry === undefined) return `${id} still keeps the log of group ${group}, which has ended`
    }
  }
  return null
}

/** Asks before a host name in primary_conninfo gives way to what may be the address of a container. */
import { isIP } from 'node:net'
import { joined, remedy, t } from '#core/base'
import { addressOf } from '#console/operations/repair/address'
import { ATTACH_PROJECT } from '#console/operations/repair/host'
import { OperationError, type ClusterSnapshot } from '#console/operations/verb'
import { addressesOf } from '../conninfo'
import { isLocalHost } from '../identity'
import type { PgCondition } from './promotion-conditions'
import type { Succession } from './succession'

const CODE = 'lasting-address'
/** Docker takes its first networks from here. Ordinary hosts use this range too, so alone it only warns. */
const CONTAINER_RANGE = /^172\.(1[7-9]|2\d|30)\./

export function lastingAddressConditions(
  cluster: ClusterSnapshot,
  { successor, followers: [follower] }: Succession,
): PgCondition[] {
  const host = addressesOf(follower?.conninfo ?? {})[0]?.host ?? ''
  const usesServiceNames = addressesOf(successor.server.conninfo).some((each) => /^[a-z][\w-]*$/i.test(each.host))
  const isLikelyContainer =
    cluster.services[successor.id]?.container !== undefined || isLocalHost(addressOf(cluster, successor.id).host)
  const mayBeContainer = isLikelyContainer || CONTAINER_RANGE.test(host)
  if (!isIP(host) || isLocalHost(host) || !usesServiceNames || !mayBeContainer) return []
  const check = (): never => {
    throw new OperationError({
      message: t`The standbys connect by host name, but Quorate knows ${successor.name} only as ${host}. If that is a container’s address, it may be reassigned to another container.`,
      advice: joined(ATTACH_PROJECT, t`If the address is permanent, skip this check: ${remedy.waive(CODE)}`),
    })
  }
  return [
    {
      code: CODE,
      text: t`The standbys will get a stable address for ${successor.name}`,
      canWaive: true,
      ...(!isLikelyContainer && { onlyWarns: true }),
      check,
    },
  ]
}

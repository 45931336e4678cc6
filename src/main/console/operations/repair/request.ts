/** What the verbs of a repair derive from their request. Pure. */
import path from 'node:path'
import { isOnVolume } from '#contract/deployment'
import type { Refusal } from '#contract/operations'
import type { Explanation } from '#contract/plans'
import { remedy, t } from '#core/base'
import { lacksCommands } from '../restart'
import { argumentFor, memberName, type ClusterSnapshot, type VerbRequest } from '../verb'
import { rateOf } from './replace-data'
import type { Repair } from './hook'
import { leaderFor } from './leader'

export const whyNoCommands = ({ services, moment }: ClusterSnapshot): Explanation | null =>
  Object.keys(services).length > 0 ? null : lacksCommands(moment.expected.map(({ name }) => name).join(', '))

export function repairOf(cluster: ClusterSnapshot, request: VerbRequest): Repair | Refusal {
  const { member: id = '', maxRate, saveTo } = request
  const [name, service] = [memberName(cluster, id), cluster.services[id]]
  if (maxRate !== undefined && rateOf(request) === null)
    return {
      code: 'bad-argument',
      message: t`${remedy.flag('--max-rate')} must be a rate in bytes per second, from 32K to 1G, such as 50M.`,
    }
  if (saveTo !== undefined && !/^\/\P{Cc}*$/u.test(saveTo))
    return {
      code: 'bad-argument',
      message: t`${remedy.flag('--save-to')} must be an absolute path on the member’s host.`,
    }
  if (service === undefined) return { code: 'not-offered', ...lacksCommands(name) }
  if (saveTo !== undefined && service.deployment && !isOnVolume(service.deployment, path.posix.normalize(saveTo)))
    return {
      code: 'bad-argument',
      message: t`${remedy.flag('--save-to')} must be a path on one of the container’s volumes.`,
    }
  const stamp = new Date(cluster.moment.atMs).toISOString().replace(/[-:]/g, '')
  return { cluster, member: { id, name }, service, leader: leaderFor(cluster, id), request, stamp }
}

export function useRejoin({ cluster: { info }, member }: Repair): Explanation['message'] {
  const cluster = argumentFor(info)
  return t`Rejoin the member instead, which saves its lost writes first${remedy.by('plan', cluster, 'rejoin', member.name)}`
}

/** `quorate consumers`: consumer groups and their lag. */
import { Command } from 'commander'
import { consumerGroupsOf } from '#core/observe'
import type { ConsoleClient } from '#wire/client'
import { publicConsumerGroups } from '../public-json/consumer-groups'
import { consumedPartitionLines, consumerGroupLines } from './consumer-lines'
import { EXIT } from './exit-codes'
import { findPolledCluster } from './find-cluster'
import { dataOption, jsonOption } from './flags'
import { withOperations } from './operations/commands'
import { failed, printed, type Finish, type Outcome } from './outcome'

async function showConsumers(client: ConsoleClient, cluster: string, group: string | undefined): Promise<Outcome> {
  const found = await findPolledCluster(client, cluster)
  if (!found.ok) return failed(found.error)
  const { id: clusterId, name } = found.value
  const view = await client.call('clusters.view', { clusterId })
  if (!view.ok) return failed(view.error)
  const { moment, derivation } = view.value
  if (!moment.observations.some(({ reachability }) => reachability === 'ok'))
    return failed({ code: 'unreachable', message: `No member of ${name} responds.` })
  if (derivation.consumerGroups === undefined)
    return failed({ code: 'not-found', message: `No member of ${name} reports consumer groups.` })
  const all = consumerGroupsOf(moment, derivation)
  const one = all.rows.find((row) => row.name === group)
  if (group !== undefined && one === undefined)
    return failed({
      code: 'not-found',
      message: `No consumer group called ${group} is listed.`,
      hint: 'Omit the name to list the groups.',
    })
  const shown = one ? { rows: [one], omitted: 0, silent: [] } : all
  const lines = [...consumerGroupLines(shown), ...(one ? ['', ...consumedPartitionLines(one)] : [])]
  return printed(lines.join('\n'), EXIT.ok, { cluster: name, ...publicConsumerGroups(shown) })
}

export const consumersCommand = (dataDirectory: string, finish: Finish): Command =>
  new Command('consumers')
    .description('show consumer groups with their lag and its trend')
    .argument('<cluster>', 'name or id of the cluster')
    .argument('[group]', 'show the partitions of this consumer group')
    .addOption(jsonOption())
    .addOption(dataOption(dataDirectory))
    .addHelpText('after', '\nExamples:\n  $ quorate consumers events\n  $ quorate consumers events billing --json')
    .action(async (cluster: string, group: string | undefined, flags: { readonly data: string }) =>
      finish(await withOperations(flags, true, ({ client }) => showConsumers(client, cluster, group))),
    )

/** `quorate consumers`: consumer groups and their lag. */
import type { Command } from 'commander'
import { consumerGroupsOf } from '#core/observe'
import { publicConsumerGroups } from '../public-json/consumer-groups'
import { consumedPartitionLines, consumerGroupLines } from './consumer-lines'
import type { Context } from './context'
import { defineCommand } from './define-command'
import { EXIT } from './exit-codes'
import { polledCluster } from './find-cluster'
import { failed, printed, type Outcome } from './outcome'

async function showConsumers({ call }: Context, cluster: string, group: string | undefined): Promise<Outcome> {
  const { id: clusterId, name } = polledCluster(await call('clusters.status', {}), cluster)
  const view = await call('clusters.view', { clusterId })
  const { moment, derivation } = view
  if (!moment.observations.some(({ reachability }) => reachability === 'ok'))
    return failed({ code: 'unreachable', message: `No member of ${name} is responding.` })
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

export const consumersCommand = (): Command =>
  defineCommand({
    name: 'consumers',
    description: 'show consumer groups with their lag and its trend',
    console: 'existing',
    run: showConsumers,
  })
    .argument('<cluster>', 'name or id of the cluster')
    .argument('[group]', 'show the partitions of this consumer group')
    .addHelpText('after', '\nExamples:\n  $ quorate consumers events\n  $ quorate consumers events billing --json')

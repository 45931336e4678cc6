/** `quorate alerts receivers`: the webhooks and commands that get the alerts. */
import path from 'node:path'
import type { Command } from 'commander'
import type { NewReceiver, Receiver } from '../../../contract/receivers'
import { fail, ok, type Result } from '../../../core/base'
import type { Finish } from '../fault-command'
import type { Outcome } from '../outcome'
import { localTime, onRecords, recordsCommand, said, table, type Records } from './records'

const stateOf = ({ failure, deliveredAtMs }: Receiver): string =>
  failure
    ? `failed ${localTime(failure.atMs)}: ${failure.reason}`
    : deliveredAtMs === null
      ? '-'
      : `delivered ${localTime(deliveredAtMs)}`

async function list({ client, nameOf }: Records): Promise<Result<Outcome>> {
  const listed = await client.call('receivers.list', {})
  if (!listed.ok) return listed
  const rows = listed.value.map((each) => [
    each.id,
    nameOf(each.clusterId) ?? 'all clusters',
    each.name,
    String(each.waiting),
    stateOf(each),
  ])
  return ok(
    table(['ID', 'CLUSTER', 'TO', 'WAITING', 'LAST'], rows, 'Alerts go to no webhook and no command.', {
      receivers: listed.value,
    }),
  )
}

async function add(
  url: string | undefined,
  [program = '', ...words]: readonly string[],
  { client, clusterId }: Records,
): Promise<Result<Outcome>> {
  if ((url === undefined) === (program === ''))
    return fail('usage', 'A receiver is a webhook or a command.', 'Give --webhook URL, or a program after --.')
  // The console runs in another folder.
  const command = [path.basename(program) === program ? program : path.resolve(program), ...words]
  const target: NewReceiver['target'] = url === undefined ? { kind: 'command', command } : { kind: 'webhook', url }
  const added = await client.call('receivers.add', { clusterId, target })
  return added.ok
    ? said(`Receiver ${added.value.id}: alerts go to ${added.value.name}`, { receiver: added.value })
    : added
}

export function receiversCommand(dataDirectory: string, finish: Finish): Command {
  const onOne = (name: 'test' | 'remove', description: string, done: string): Command =>
    recordsCommand(name, description, dataDirectory)
      .argument('<id>', 'as `quorate alerts receivers` lists it')
      .action(async (receiverId: string, _given: unknown, own: Command) =>
        finish(
          await onRecords(own, undefined, async ({ client }) => {
            const result = await client.call(`receivers.${name}`, { receiverId })
            return result.ok ? said(done, { receiverId }) : result
          }),
        ),
      )
  const adding = recordsCommand('add', 'send alerts to a webhook, or to the standard input of a program', dataDirectory)
    .argument('[command...]', 'after --: a program and its arguments; no shell reads them')
    .option('--webhook <url>', 'an address that takes the format of Alertmanager, version 4')
    .option('--cluster <name>', 'only the alerts of this cluster')
    .action(async (command: string[], given: { webhook?: string; cluster?: string }, own: Command) =>
      finish(await onRecords(own, given.cluster, (records) => add(given.webhook, command, records), { adds: true })),
    )
  return recordsCommand('receivers', 'list the webhooks and commands that get the alerts', dataDirectory)
    .action(async (_given: unknown, own: Command) => finish(await onRecords(own, undefined, list)))
    .addCommand(adding)
    .addCommand(onOne('test', 'send one made-up alert', 'The test was delivered.'))
    .addCommand(onOne('remove', 'send no more alerts there', 'The receiver was removed.'))
    .addHelpText(
      'after',
      `
Examples:
  $ quorate alerts receivers add --webhook https://pager.example/hook
  $ quorate alerts receivers add --cluster orders -- ./page.sh --team storage`,
    )
}

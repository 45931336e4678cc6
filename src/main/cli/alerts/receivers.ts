/** `quorate alerts receivers`: the webhooks and commands that receive alerts. */
import path from 'node:path'
import type { Command } from 'commander'
import type { NewReceiver, Receiver } from '../../../contract/receivers'
import { fail, ok, type Result } from '../../../core/base'
import type { Outcome, Finish } from '../outcome'
import {
  localTime,
  withHistory,
  historyCommand,
  messageOutcome,
  tableOutcome,
  type HistoryContext,
} from './history-access'

const stateOf = ({ failure, deliveredAtMs }: Receiver): string =>
  failure
    ? `failed ${localTime(failure.atMs)}: ${failure.reason}`
    : deliveredAtMs === null
      ? '-'
      : `delivered ${localTime(deliveredAtMs)}`

async function list({ client, clusterId, nameOf }: HistoryContext): Promise<Result<Outcome>> {
  const listed = await client.call('receivers.list', {})
  if (!listed.ok) return listed
  const receivers = listed.value.filter((each) => clusterId === null || (each.clusterId ?? clusterId) === clusterId)
  const rows = receivers.map((each) => [
    each.id,
    nameOf(each.clusterId) ?? 'all clusters',
    each.name,
    String(each.waiting),
    stateOf(each),
  ])
  return ok(
    tableOutcome(['ID', 'CLUSTER', 'TO', 'WAITING', 'LAST'], rows, 'Alerts go to no webhook and no command.', {
      receivers,
    }),
  )
}

async function add(
  url: string | undefined,
  [program = '', ...args]: readonly string[],
  { client, clusterId }: HistoryContext,
): Promise<Result<Outcome>> {
  if ((url === undefined) === (program === ''))
    return fail('usage', 'A receiver is a webhook or a command.', 'Give --webhook URL, or a program after --.')
  // Resolves a relative path, because the console has a different working directory.
  const command = [path.basename(program) === program ? program : path.resolve(program), ...args]
  const target: NewReceiver['target'] = url === undefined ? { kind: 'command', command } : { kind: 'webhook', url }
  const added = await client.call('receivers.add', { clusterId, target })
  return added.ok
    ? messageOutcome(`Receiver ${added.value.id}: alerts go to ${added.value.name}`, { receiver: added.value })
    : added
}

export function receiversCommand(dataDirectory: string, finish: Finish): Command {
  const receiverSubcommand = (name: 'test' | 'remove', description: string, done: string): Command =>
    historyCommand(name, description, dataDirectory)
      .argument('<id>', 'as `quorate alerts receivers` lists it')
      .action(async (receiverId: string, _flags: unknown, self: Command) =>
        finish(
          await withHistory(
            self,
            async ({ client }) => {
              const result = await client.call(`receivers.${name}`, { receiverId })
              return result.ok ? messageOutcome(done, { receiverId }) : result
            },
            { savesChanges: name === 'remove' },
          ),
        ),
      )
  const addSubcommand = historyCommand(
    'add',
    'send alerts to a webhook, or to the standard input of a program',
    dataDirectory,
  )
    .argument('[command...]', 'after --: a program and its arguments; they are not passed to a shell')
    .option('--webhook <url>', 'a URL that accepts the Alertmanager webhook format, version 4')
    .option('--cluster <name>', 'only the alerts of this cluster')
    .action(async (command: string[], flags: { webhook?: string }, self: Command) =>
      finish(await withHistory(self, (records) => add(flags.webhook, command, records), { adds: true })),
    )
  return historyCommand('receivers', 'list the webhooks and commands that receive alerts', dataDirectory)
    .option('--cluster <name>', 'only the receivers of this cluster')
    .action(async (_flags: unknown, self: Command) => finish(await withHistory(self, list)))
    .addCommand(addSubcommand)
    .addCommand(receiverSubcommand('test', 'send a test alert', 'The test was delivered.'))
    .addCommand(receiverSubcommand('remove', 'remove a receiver', 'The receiver was removed.'))
    .addHelpText(
      'after',
      `
Examples:
  $ quorate alerts receivers add --webhook https://pager.example/hook
  $ quorate alerts receivers add --cluster orders -- ./page.sh --team storage`,
    )
}

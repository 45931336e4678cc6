/** `quorate service`: registers the user's own services, whether or not a console runs. */
import { Command } from 'commander'
import * as v from 'valibot'
import {
  ADDRESS_RULE,
  instanceAddress,
  LABEL_RULE,
  parseInstance,
  serviceName,
  type InstanceStatus,
} from '#contract/discovery'
import { fail, formatExactly, ok, parseDuration, type Result } from '#core/base'
import { publicInstance } from '../../public-json/discovery'
import {
  historyCommand,
  messageOutcome,
  tableOutcome,
  withHistory,
  type HistoryContext,
} from '../alerts/history-access'
import type { Finish, Outcome } from '../outcome'

type RegisterFlags = Partial<Record<'check' | 'ttl' | 'interval' | 'timeout' | 'rise' | 'fall', string>> & {
  readonly tag?: readonly string[]
}

function checkText({ check }: InstanceStatus): string {
  if (check.kind === 'none') return 'none'
  if (check.kind === 'ttl') return `TTL ${formatExactly(check.ttlMs)}`
  return `${check.kind === 'http' ? check.url : `tcp://${check.address}`} every ${formatExactly(check.intervalMs)}`
}

const healthText = ({ health, error, enabled }: InstanceStatus): string =>
  enabled === false ? 'disabled' : error === null ? health : `${health} (${error})`

function checkKey(name: string, address?: string): Result<never> | null {
  if (!v.is(serviceName, name)) return fail('usage', 'The name is not valid.', LABEL_RULE)
  return address === undefined || v.is(instanceAddress, address)
    ? null
    : fail('usage', 'The address is not valid.', ADDRESS_RULE)
}

async function register(
  { client, isLive, warn }: HistoryContext,
  name: string,
  address: string,
  flags: RegisterFlags,
): Promise<Result<Outcome>> {
  const times: Partial<Record<'ttlMs' | 'intervalMs' | 'timeoutMs', number>> = {}
  for (const key of ['ttl', 'interval', 'timeout'] as const) {
    const parsed = flags[key] === undefined ? null : parseDuration(flags[key])
    if (parsed?.ok === false) return parsed
    if (parsed) times[`${key}Ms`] = parsed.value
  }
  const [rise, fall] = [flags.rise, flags.fall].map((each) => (each === undefined ? undefined : Number(each)))
  const instance = parseInstance({ name, address, tags: flags.tag, check: flags.check, rise, fall, ...times })
  const registered = instance.ok ? await client.call('services.register', instance.value) : instance
  if (!registered.ok) return registered
  const status = registered.value
  if (!isLive) warn('No console is running. The instance is checked and served once one is.')
  const next =
    status.check.kind === 'ttl' && status.health === 'pending' && status.enabled !== false
      ? ' It is healthy from its first heartbeat.'
      : ''
  return messageOutcome(`Registered ${status.name} at ${status.address}: ${healthText(status)}.${next}`, {
    instance: publicInstance(status),
  })
}

async function list({ client }: HistoryContext): Promise<Result<Outcome>> {
  const listed = await client.call('services.list', {})
  if (!listed.ok) return listed
  const rows = listed.value.map((each) => [
    each.name,
    each.address,
    each.tags.join(',') || '-',
    healthText(each),
    checkText(each),
  ])
  const document = { instances: listed.value.map(publicInstance) }
  return ok(
    tableOutcome(['SERVICE', 'ADDRESS', 'TAGS', 'HEALTH', 'CHECK'], rows, 'No service is registered.', document),
  )
}

async function deregister({ client }: HistoryContext, name: string, address?: string): Promise<Result<Outcome>> {
  const removed =
    checkKey(name, address) ?? (await client.call('services.deregister', { name, ...(address && { address }) }))
  if (!removed.ok) return removed
  return messageOutcome(`Deregistered ${name} at ${removed.value.join(', ')}.`, { deregistered: removed.value })
}

async function heartbeat({ client, isLive }: HistoryContext, name: string, address: string): Promise<Result<Outcome>> {
  if (!isLive) return fail('no-console', 'No console is running.', 'Open the window, or run `quorate serve`.')
  const sent = checkKey(name, address) ?? (await client.call('services.heartbeat', { name, address }))
  return sent.ok ? messageOutcome(`${name} at ${address} is passing.`, { instance: publicInstance(sent.value) }) : sent
}

export const serviceCommand = (dataDirectory: string, finish: Finish): Command =>
  new Command('service')
    .description('register your own services, whose healthy instances resolve like members')
    .addCommand(
      historyCommand('register', 'add an instance, or replace the one at that address', dataDirectory)
        .argument('<name>', 'the service: letters, digits and hyphens')
        .argument('<address>', 'HOST:PORT, as clients reach it')
        .option('--check <target>', 'an HTTP address, tcp://HOST:PORT or none (default: a TCP check of the address)')
        .option('--ttl <duration>', 'instead of a check: the longest time between two heartbeats')
        .option('--tag <tag>', 'a label for queries and routes; may be repeated', (tag, all: string[] = []) => [
          ...all,
          ...tag.split(','),
        ])
        .option('--interval <duration>', 'time between checks (default: 2s)')
        .option('--timeout <duration>', 'how long a check may take (default: 2s)')
        .option('--rise <count>', 'successes in a row that make it healthy again (default: 2)')
        .option('--fall <count>', 'failures in a row that make it unhealthy (default: 2)')
        .addHelpText(
          'after',
          '\nExample:\n  $ quorate service register web 127.0.0.1:8081 --check http://127.0.0.1:8081/health --tag v2',
        )
        .action(async (name: string, address: string, flags: RegisterFlags, command: Command) =>
          finish(await withHistory(command, (context) => register(context, name, address, flags), { adds: true })),
        ),
    )
    .addCommand(
      historyCommand('list', 'list the instances and their health', dataDirectory).action(
        async (_flags: unknown, command: Command) => finish(await withHistory(command, list)),
      ),
    )
    .addCommand(
      historyCommand('deregister', 'remove an instance, or a whole service', dataDirectory)
        .argument('<name>', 'the service')
        .argument('[address]', 'the instance (default: all)')
        .action(async (name: string, address: string | undefined, _flags: unknown, command: Command) =>
          finish(await withHistory(command, (context) => deregister(context, name, address), { savesChanges: true })),
        ),
    )
    .addCommand(
      historyCommand('heartbeat', 'keep an instance with a TTL healthy', dataDirectory)
        .argument('<name>', 'the service')
        .argument('<address>', 'the instance')
        .action(async (name: string, address: string, _flags: unknown, command: Command) =>
          finish(await withHistory(command, (context) => heartbeat(context, name, address))),
        ),
    )

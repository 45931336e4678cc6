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
import { formatExactly, parseDuration } from '#core/base'
import { publicInstance } from '../../public-json/discovery'
import type { Context } from '../context'
import { defineCommand } from '../define-command'
import { tableOutcome, messageOutcome, abort, must, type Outcome } from '../outcome'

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

function checkKey(name: string, address?: string): void {
  if (!v.is(serviceName, name)) abort('usage', 'The name is not valid.', LABEL_RULE)
  if (address !== undefined && !v.is(instanceAddress, address))
    abort('usage', 'The address is not valid.', ADDRESS_RULE)
}

async function register(
  { call, scope, warn, flags }: Context<RegisterFlags>,
  name: string,
  address: string,
): Promise<Outcome> {
  const { isLive } = await scope()
  const times: Partial<Record<'ttlMs' | 'intervalMs' | 'timeoutMs', number>> = {}
  for (const key of ['ttl', 'interval', 'timeout'] as const) {
    const parsed = flags[key] === undefined ? null : must(parseDuration(flags[key]))
    if (parsed !== null) times[`${key}Ms`] = parsed
  }
  const [rise, fall] = [flags.rise, flags.fall].map((each) => (each === undefined ? undefined : Number(each)))
  const instance = must(parseInstance({ name, address, tags: flags.tag, check: flags.check, rise, fall, ...times }))
  const registered = await call('services.register', instance)
  const status = registered
  if (!isLive) warn('No console is running. The instance will be checked and served once a console starts.')
  const next =
    status.check.kind === 'ttl' && status.health === 'pending' && status.enabled !== false
      ? ' The instance will become healthy when it sends its first heartbeat.'
      : ''
  return messageOutcome(`Registered ${status.name} at ${status.address}: ${healthText(status)}.${next}`, {
    instance: publicInstance(status),
  })
}

async function list({ call }: Context): Promise<Outcome> {
  const listed = await call('services.list', {})
  const rows = listed.map((each) => [
    each.name,
    each.address,
    each.tags.join(',') || '-',
    healthText(each),
    checkText(each),
  ])
  const document = { instances: listed.map(publicInstance) }
  return tableOutcome(['SERVICE', 'ADDRESS', 'TAGS', 'HEALTH', 'CHECK'], rows, 'No service is registered.', document, [
    'CHECK',
    'TAGS',
  ])
}

async function deregister({ call }: Context, name: string, address?: string): Promise<Outcome> {
  checkKey(name, address)
  const removed = await call('services.deregister', { name, ...(address && { address }) })
  return messageOutcome(`Deregistered ${name} at ${removed.join(', ')}.`, { deregistered: removed })
}

async function heartbeat({ call, scope }: Context, name: string, address: string): Promise<Outcome> {
  const { isLive } = await scope()
  if (!isLive) return abort('no-console', 'No console is running.', 'Open the window, or run `quorate serve`.')
  checkKey(name, address)
  const sent = await call('services.heartbeat', { name, address })
  return messageOutcome(`${name} at ${address} is passing.`, { instance: publicInstance(sent) })
}

export const serviceCommand = (): Command =>
  new Command('service')
    .description('register your own services, so that their healthy instances can be resolved')
    .addCommand(
      defineCommand({
        name: 'register',
        description: 'add an instance, or replace the one at that address',
        console: 'history',
        intent: 'adds',
        run: register,
      })
        .argument('<name>', 'service name: letters, digits and hyphens')
        .argument('<address>', 'the HOST:PORT that clients connect to')
        .option(
          '--check <target>',
          'the health check: an HTTP address, tcp://HOST:PORT or none (default: a TCP check of the address)',
        )
        .option(
          '--ttl <duration>',
          'use heartbeats instead of a health check, and allow at most this long between them',
        )
        .option(
          '--tag <tag>',
          'a tag that queries and routes can use to select this instance; may be repeated',
          (tag, all: string[] = []) => [...all, ...tag.split(',')],
        )
        .option('--interval <duration>', 'time between checks (default: 2s)')
        .option('--timeout <duration>', 'how long a check may take (default: 2s)')
        .option('--rise <count>', 'consecutive successes before the instance is healthy again (default: 2)')
        .option('--fall <count>', 'consecutive failures before the instance is unhealthy (default: 2)')
        .addHelpText(
          'after',
          '\nExample:\n  $ quorate service register web 127.0.0.1:8081 --check http://127.0.0.1:8081/health --tag v2',
        ),
    )
    .addCommand(
      defineCommand({
        name: 'list',
        description: 'list the instances and their health',
        console: 'history',
        run: list,
      }),
    )
    .addCommand(
      defineCommand({
        name: 'deregister',
        description: 'remove an instance, or a whole service',
        console: 'history',
        intent: 'saves',
        run: deregister,
      })
        .argument('<name>', 'the service')
        .argument('[address]', 'the instance (default: all)'),
    )
    .addCommand(
      defineCommand({
        name: 'heartbeat',
        description: 'send a heartbeat for an instance that has a TTL',
        console: 'history',
        run: heartbeat,
      })
        .argument('<name>', 'the service')
        .argument('<address>', 'the instance'),
    )

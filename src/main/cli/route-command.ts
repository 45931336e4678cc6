/** `quorate route`: ports that always lead to the right member. */
import { Command, InvalidArgumentError, Option } from 'commander'
import * as v from 'valibot'
import { LISTEN_RULE, parseLagLimit, serviceName } from '#contract/discovery'
import {
  isRouteName,
  needsConsole,
  parseListen,
  parseSplit,
  ROUTE_LIMITS,
  ROUTE_NAME_RULE,
  type Route,
  type RouteStatus,
  type RouteTarget,
} from '#contract/routes'
import { english, fail, ok, oneLine, type Result } from '#core/base'
import { SERVICE_ROLES } from '#core/observe'
import type { ConsoleClient } from '#wire/client'
import { formatInEnglish } from '#console/engines/messages'
import { publicRoute } from '../public-json/routes'
import { formatColumns } from './columns'
import { acquireConsole, noConsoleFailure } from './console-connection'
import { EXIT } from './exit-codes'
import { findCluster } from './find-cluster'
import { dataOption, jsonOption } from './flags'
import { meshCommands, parseIdentity } from './mesh-commands'
import { failed, printed, type Finish, type Outcome } from './outcome'
import { acceptNewOption, allowCommandsOption, sshOptions, type SshFlags } from './ssh-options'
import { withTunnels } from './tunnels'

interface AddFlags
  extends
    SshFlags,
    Pick<
      Route,
      'listen' | 'group' | 'maxLag' | 'fallback' | 'split' | 'http' | 'host' | 'copyKey' | 'serveAs' | 'callAs'
    > {
  readonly data: string
  readonly name?: string
  readonly to?: Route['to']
  readonly check: boolean
}

type Work = (client: ConsoleClient, nameOf: (clusterId: string | null) => string | null) => Promise<Result<Outcome>>

const NO_CONSOLE =
  '! No console is running, so a route follows a change only if its proxy asks the engine itself. Those of a configuration file are not listed.\n'
const SLOW = { timeoutMs: ROUTE_LIMITS.changeTimeoutMs }

async function withConsole(data: string, isReadOnly: boolean, work: Work): Promise<Outcome> {
  const acquired = await acquireConsole(data, { isNeeded: true, isReadOnly, startsNoMember: true })
  if (acquired?.ok !== true) return failed(acquired?.error ?? noConsoleFailure(data))
  const { client, release, isEmbedded } = acquired.value
  try {
    const listed = await client.call('clusters.list', {})
    const result = listed.ok
      ? await work(client, (clusterId) => listed.value.find(({ id }) => id === clusterId)?.name ?? clusterId)
      : listed
    if (!result.ok) return failed(result.error)
    const { stderr = '' } = result.value
    return isEmbedded === true && isReadOnly ? { ...result.value, stderr: NO_CONSOLE + stderr } : result.value
  } finally {
    await release()
  }
}

const describeTarget = ({ name, share }: RouteTarget): string =>
  share === 1 ? name : `${name} ${Math.round(share * 100)}%`
const targetsOf = ({ targets }: RouteStatus): string =>
  targets
    .filter(({ share }) => share > 0)
    .map(describeTarget)
    .join(', ')
const placeOf = ({ listen, host }: Route): string => (host === undefined ? listen : `${listen} on ${host}`)

function warningsOf({ name, state, problem, targets, reasons, failover, enabled }: RouteStatus): string[] {
  if (enabled === false) return state === 'stopped' ? [] : [`! ${name}: It is disabled, but its proxy may still run.\n`]
  return [
    ...(problem ? [`${problem.message} ${problem.hint ?? ''}`] : []),
    ...(state === 'stopped' ? ['Its proxy does not run. The window or `quorate serve` starts it.'] : []),
    ...reasons.filter(({ key }) => state === 'empty' || key === 'route.ignored').map(formatInEnglish),
    ...(failover && needsConsole({ failover })
      ? [formatInEnglish({ key: `route.failover.${failover}`, parameters: {} })]
      : []),
    ...targets.flatMap((each) =>
      each.problem === null ? [] : `The proxy does not use ${each.name}: ${each.problem}.`,
    ),
  ].map((text) => `! ${oneLine(`${name}: ${text}`.trim())}\n`)
}

async function add(target: string, flags: AddFlags): Promise<Outcome> {
  const { data, check, to, acceptNew, allowCommands, listen, name, host } = flags
  const { group, maxLag, fallback, split, http, copyKey, serveAs, callAs } = flags
  const given = Object.entries({
    name,
    group,
    maxLag,
    fallback,
    split,
    http,
    host,
    copyKey,
    serveAs,
    callAs,
    sshConfig: sshOptions(flags).sshConfig,
  })
  const fields = {
    listen,
    ...(!check && { check }),
    ...Object.fromEntries(given.filter(([, each]) => each !== undefined)),
  }
  const work: Work = async (client, nameOf) => {
    const listed = await client.call('clusters.list', {})
    if (!listed.ok) return listed
    const cluster = findCluster(listed.value, target, undefined, 'cluster or service')
    const service = v.safeParse(serviceName, target)
    const names = await client.call('discovery.names', {})
    const isService = names.ok && names.value.some((each) => each.clusterId === null && each.label === service.output)
    if (!cluster.ok && !isService && callAs === undefined) return cluster
    const subject =
      cluster.ok && callAs === undefined
        ? { clusterId: cluster.value.id, to: to ?? 'primary' }
        : { clusterId: null, service: target, to: to ?? 'any' }
    const added = await client.call('routes.add', { ...fields, ...subject }, SLOW)
    if (!added.ok) return added
    const route = added.value
    const text = `Added route ${route.name}: ${placeOf(route)}${route.state === 'serving' ? ` leads to ${targetsOf(route)}` : ''}.`
    return ok({ ...printed(text, EXIT.ok, { route: publicRoute(route, nameOf) }), stderr: warningsOf(route).join('') })
  }
  const request = (): Promise<Outcome> => withConsole(data, false, work)
  // A first connection from this process records the host's key, or the consent, for the console.
  return host !== undefined && (acceptNew === true || allowCommands === true)
    ? withTunnels({ via: host, ...sshOptions(flags) }, flags, data, request)
    : request()
}

const list: Work = async (client, nameOf) => {
  const listed = await client.call('routes.list', {})
  if (!listed.ok) return listed
  const rows = listed.value.map((route) => {
    const { name, service, clusterId, group, to, state, traffic } = route
    const subject = service ?? `${to} of ${nameOf(clusterId) ?? ''}${group === undefined ? '' : `/${group}`}`
    const latencyMs = traffic?.latencyMs ?? null
    return [
      name,
      route.serveAs === undefined ? placeOf(route) : `${placeOf(route)} as ${route.serveAs}`,
      route.callAs === undefined ? subject : `${subject}, as ${route.callAs}`,
      route.enabled === false ? 'disabled' : state === 'serving' && route.isStale ? 'serving (stale)' : state,
      targetsOf(route) || '-',
      String(traffic?.connections ?? '-'),
      String(traffic?.errors ?? '-'),
      latencyMs === null ? '-' : `${latencyMs} ms`,
    ]
  })
  const text =
    rows.length === 0
      ? 'There are no routes. Add one with `quorate route add CLUSTER --to primary --listen PORT`.'
      : formatColumns([['ROUTE', 'LISTENS', 'TO', 'STATE', 'TARGETS', 'CONNECTIONS', 'ERRORS', 'LATENCY'], ...rows])
  const routes = listed.value.map((each) => publicRoute(each, nameOf))
  return ok({ ...printed(text, EXIT.ok, { routes }), stderr: listed.value.flatMap(warningsOf).join('') })
}

const remove =
  (text: string): Work =>
  async (client, nameOf) => {
    const listed = await client.call('routes.list', {})
    if (!listed.ok) return listed
    const named = listed.value.filter(({ name }) => name === text)
    const [route, ...others] =
      named.length > 0
        ? named
        : listed.value.filter(
            ({ service, clusterId, listen }) =>
              [service, nameOf(clusterId)].includes(text) || listen === parseListen(text),
          )
    if (route === undefined) return fail('not-found', `There is no route ${text}.`, 'See: quorate route list')
    const { name } = route
    if (others.length > 0)
      return fail(
        'usage',
        `${text} has several routes.`,
        `Name one of: ${[route, ...others].map((each) => each.name).join(', ')}.`,
      )
    const removed = await client.call('routes.remove', { name }, SLOW)
    if (!removed.ok) return removed
    const { isStopped } = removed.value
    return ok({
      ...printed(`Removed route ${name}.`, EXIT.ok, { removed: name, isStopped }),
      ...(!isStopped && { stderr: '! Its proxy could not be stopped yet. A running console keeps trying.\n' }),
    })
  }

function parseName(text: string): string {
  if (isRouteName(text)) return text
  throw new InvalidArgumentError(english(ROUTE_NAME_RULE))
}

function parseAddress(text: string): string {
  const listen = parseListen(text)
  if (listen !== null) return listen
  throw new InvalidArgumentError(english(LISTEN_RULE))
}

function parseLag(text: string): string {
  const limit = parseLagLimit(text)
  if (limit.ok) return text
  throw new InvalidArgumentError(limit.error.hint ?? '')
}

function parseShares(text: string, before: Route['split'] = {}): Route['split'] {
  const split = parseSplit([...Object.entries(before).map((each) => each.join('=')), text].join())
  if (split !== null) return split
  throw new InvalidArgumentError('Give each tag once, with a whole percentage, at most 100 in all: v2=5')
}

export function routeCommand(dataDirectory: string, finish: Finish): Command {
  const command = (name: string, description: string): Command =>
    new Command(name).description(description).addOption(jsonOption()).addOption(dataOption(dataDirectory))
  const route = new Command('route')
    .description('give applications a port that always leads to the right member, through HAProxy')
    .addCommand(
      command('add', 'start a proxy for a cluster or a registered service')
        .argument('<target>', 'the cluster or the service')
        .requiredOption('--listen <address>', 'the port, or IP:PORT; a port alone is on 127.0.0.1', parseAddress)
        .addOption(new Option('--to <role>', 'the members to lead to; default: primary').choices(SERVICE_ROLES))
        .option('--name <name>', "the route's name; default: TARGET-ROLE", parseName)
        .option('--group <id>', 'the shard, queue or stream, in a cluster of many groups')
        .option('--max-lag <lag>', 'leave out replicas that lag more: 5s, 16MB or 1000entries', parseLag)
        .option('--fallback', 'with --to replica: use the primary while no replica qualifies')
        .option(
          '--split <tag=percent>',
          "the share of a service's instances with this tag; may be repeated",
          parseShares,
        )
        .option('--http', 'balance HTTP requests instead of TCP connections')
        .option('--copy-key', "with --host: copy the cluster's client key there, for the proxy's checks")
        .option('--no-check', 'do not let HAProxy check the members itself')
        .option('--serve-as <identity>', 'accept only callers of the mesh, by mutual TLS', parseIdentity)
        .option('--call-as <identity>', 'call through the mesh; the target is the identity to call', parseIdentity)
        .option('--host <host>', "run the proxy on this SSH host instead of the console's machine")
        .option('--ssh-config <file>', 'use this SSH configuration instead of yours, like `ssh -F`')
        .addOption(acceptNewOption())
        .addOption(allowCommandsOption())
        .addHelpText(
          'after',
          `
The proxy goes on when the console stops. \`quorate route remove\` stops it.

Examples:
  $ quorate route add orders --to primary --listen 127.0.0.1:6432
  $ quorate route add orders --to replica --listen 6433 --max-lag 5s --fallback
  $ quorate route add web --listen 0.0.0.0:8080 --http --split v2=5 --host edge1
  $ quorate route add web --serve-as web --listen 10.0.0.5:9443 --host web1
  $ quorate route add web --call-as shop --listen 8080 --host shop1`,
        )
        .action(async (target: string, flags: AddFlags) => finish(await add(target, flags))),
    )
    .addCommand(
      command('list', 'list the routes, where each leads, and its traffic').action(async ({ data }: { data: string }) =>
        finish(await withConsole(data, true, list)),
      ),
    )
    .addCommand(
      command('remove', 'stop a proxy, which closes its connections')
        .argument('<route>', 'its name or port, or a cluster or service that has only one')
        .action(async (text: string, { data }: { data: string }) =>
          finish(await withConsole(data, false, remove(text))),
        ),
    )
  for (const each of meshCommands(command, async (...request) => finish(await withConsole(...request))))
    route.addCommand(each)
  return route
}

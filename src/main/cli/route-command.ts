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
import { english, oneLine } from '#core/base'
import { SERVICE_ROLES } from '#core/observe'
import { formatInEnglish } from '#console/engines/messages'
import { publicRoute } from '../public-json/routes'
import { formatTable } from './columns'
import type { Context } from './context'
import { defineCommand } from './define-command'
import { EXIT } from './exit-codes'
import { findCluster } from './find-cluster'
import { meshCommands, parseIdentity, warnIfNoConsole } from './mesh-commands'
import { abort, failed, printed, type Outcome } from './outcome'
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
const SLOW = { timeoutMs: ROUTE_LIMITS.changeTimeoutMs }

const describeTarget = ({ name, share }: RouteTarget): string =>
  share === 1 ? name : `${name} ${Math.round(share * 100)}%`
const targetsOf = ({ targets }: RouteStatus): string =>
  targets
    .filter(({ share }) => share > 0)
    .map(describeTarget)
    .join(', ')
const placeOf = ({ listen, host }: Route): string => (host === undefined ? listen : `${listen} on ${host}`)

function warningsOf({ name, state, problem, targets, reasons, failover, enabled }: RouteStatus): string[] {
  if (enabled === false)
    return state === 'stopped' ? [] : [`! ${name}: The route is disabled, but its proxy may still be running.\n`]
  return [
    ...(problem ? [`${problem.message} ${problem.hint ?? ''}`] : []),
    ...(state === 'stopped'
      ? ["The route's proxy is not running. Open the window or run `quorate serve` to start it."]
      : []),
    ...reasons.filter(({ key }) => state === 'empty' || key === 'route.ignored').map(formatInEnglish),
    ...(failover && needsConsole({ failover })
      ? [formatInEnglish({ key: `route.failover.${failover}`, parameters: {} })]
      : []),
    ...targets.flatMap((each) =>
      each.problem === null ? [] : `The proxy is not using ${each.name}: ${each.problem}.`,
    ),
  ].map((text) => `! ${oneLine(`${name}: ${text}`.trim())}\n`)
}

async function add(context: Context<AddFlags>, target: string): Promise<Outcome> {
  const { flags } = context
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
  const request = async (): Promise<Outcome> => {
    const listed = await context.call('clusters.list', {})
    const nameOf = (clusterId: string | null) => listed.find(({ id }) => id === clusterId)?.name ?? clusterId
    const cluster = findCluster(listed, target, undefined, 'cluster or service')
    const service = v.safeParse(serviceName, target)
    const names = await context.attempt('discovery.names', {})
    const isService = names.ok && names.value.some((each) => each.clusterId === null && each.label === service.output)
    if (!cluster.ok && !isService && callAs === undefined) return failed(cluster.error)
    const subject =
      cluster.ok && callAs === undefined
        ? { clusterId: cluster.value.id, to: to ?? 'primary' }
        : { clusterId: null, service: target, to: to ?? 'any' }
    const added = await context.call('routes.add', { ...fields, ...subject }, SLOW)
    const route = added
    const text = `Added route ${route.name}: ${placeOf(route)}${route.state === 'serving' ? ` leads to ${targetsOf(route)}` : ''}.`
    return { ...printed(text, EXIT.ok, { route: publicRoute(route, nameOf) }), stderr: warningsOf(route).join('') }
  }

  // A first connection from this process records the host's key, or the consent, for the console.
  return host !== undefined && (acceptNew === true || allowCommands === true)
    ? withTunnels({ via: host, ...sshOptions(flags) }, flags, data, request)
    : request()
}

async function list(context: Context): Promise<Outcome> {
  await warnIfNoConsole(context)
  const { nameOf } = await context.scope()
  const listed = await context.call('routes.list', {})
  const rows = listed.map((route) => {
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
      : formatTable(
          [['ROUTE', 'LISTENS', 'TO', 'STATE', 'TARGETS', 'CONNECTIONS', 'ERRORS', 'LATENCY'], ...rows],
          ['LATENCY', 'ERRORS', 'CONNECTIONS', 'TO'],
        )
  const routes = listed.map((each) => publicRoute(each, nameOf))
  return { ...printed(text, EXIT.ok, { routes }), stderr: listed.flatMap(warningsOf).join('') }
}

async function remove({ scope, call }: Context, text: string): Promise<Outcome> {
  const { nameOf } = await scope()
  const listed = await call('routes.list', {})
  const named = listed.filter(({ name }) => name === text)
  const [route, ...others] =
    named.length > 0
      ? named
      : listed.filter(
          ({ service, clusterId, listen }) =>
            [service, nameOf(clusterId)].includes(text) || listen === parseListen(text),
        )
  if (route === undefined) return abort('not-found', `There is no route ${text}.`, 'See: quorate route list')
  const { name } = route
  if (others.length > 0)
    return abort(
      'usage',
      `${text} has several routes.`,
      `Specify one of: ${[route, ...others].map((each) => each.name).join(', ')}.`,
    )
  const removed = await call('routes.remove', { name }, SLOW)
  const { isStopped } = removed
  return {
    ...printed(`Removed route ${name}.`, EXIT.ok, { removed: name, isStopped }),
    ...(!isStopped && {
      stderr: "! The route's proxy could not be stopped yet. The console will keep trying as long as it is running.\n",
    }),
  }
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
  throw new InvalidArgumentError(
    'Specify each tag once, with a whole-number percentage. The total must not exceed 100. For example: v2=5',
  )
}

export function routeCommand(): Command {
  const route = new Command('route')
    .description('give applications a port that always routes to the right member, through HAProxy')
    .addCommand(
      defineCommand({
        name: 'add',
        description: 'start a proxy for a cluster or a registered service',
        console: 'embedded',
        intent: 'operates',
        run: add,
      })
        .argument('<target>', 'the cluster or the service')
        .requiredOption('--listen <address>', 'the port, or IP:PORT; a port alone listens on 127.0.0.1', parseAddress)
        .addOption(new Option('--to <role>', 'the members to route to; default: primary').choices(SERVICE_ROLES))
        .option('--name <name>', "the route's name; default: TARGET-ROLE", parseName)
        .option('--group <id>', 'the shard, queue or stream to route to, if the cluster has several groups')
        .option('--max-lag <lag>', 'exclude replicas that lag more than this: 5s, 16MB or 1000entries', parseLag)
        .option('--fallback', 'with --to replica: fall back to the primary when no replica qualifies')
        .option(
          '--split <tag=percent>',
          'send this percentage of traffic to service instances with this tag; may be repeated',
          parseShares,
        )
        .option('--http', 'balance HTTP requests instead of TCP connections')
        .option('--copy-key', "with --host: copy the cluster's client key to that host, for the proxy's checks")
        .option('--no-check', "disable HAProxy's own health checks of the members")
        .option('--serve-as <identity>', 'accept only callers in the mesh, using mutual TLS', parseIdentity)
        .option(
          '--call-as <identity>',
          'make calls through the mesh as this identity; the target is then the identity to call',
          parseIdentity,
        )
        .option('--host <host>', "run the proxy on this SSH host instead of the console's machine")
        .option('--ssh-config <file>', 'use this SSH configuration instead of yours, like `ssh -F`')
        .addOption(acceptNewOption())
        .addOption(allowCommandsOption())
        .addHelpText(
          'after',
          `
The proxy keeps running when the console stops. \`quorate route remove\` stops it.

Examples:
  $ quorate route add orders --to primary --listen 127.0.0.1:6432
  $ quorate route add orders --to replica --listen 6433 --max-lag 5s --fallback
  $ quorate route add web --listen 0.0.0.0:8080 --http --split v2=5 --host edge1
  $ quorate route add web --serve-as web --listen 10.0.0.5:9443 --host web1
  $ quorate route add web --call-as shop --listen 8080 --host shop1`,
        ),
    )
    .addCommand(
      defineCommand({
        name: 'list',
        description: 'list the routes, with their targets and traffic',
        console: 'embedded',
        run: list,
      }),
    )
    .addCommand(
      defineCommand({
        name: 'remove',
        description: 'stop a proxy, which closes its connections',
        console: 'embedded',
        intent: 'operates',
        run: remove,
      }).argument('<route>', "the route's name or port, or a cluster or service that has only one route"),
    )
  for (const each of meshCommands()) route.addCommand(each)
  return route
}

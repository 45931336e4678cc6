/** Finds the clusters at `compose://PROJECT` or `container://NAME`. Changes nothing. */
import type { ProjectRequest } from '#contract/containers'
import { isUnverifiedStep, type ConnectionErrorCode, type Route, type Target } from '#contract/engines'
import { CLUSTER_NAME_CHARACTERS_MAX } from '#contract/fields'
import { fail, ok, parseContainerAddress, t, type Failure, type Result } from '#core/base'
import { defaultEndpoint, type Container, type ContainerTunnels } from '#main/docker'
import { listGroups } from '#main/docker/groups'
import { splitEndpoint } from '../connection/transport'
import { MEMBERS_MAX } from '../limits'
import { findServers, type Server, type SourcedLogin } from './servers'

export interface FoundCluster {
  readonly name: string
  readonly target: Target
  /** Why none of its running members can be observed; null if one can, or if all are down. */
  readonly failure: Failure | null
  readonly hasUnusedPassword: boolean
  readonly isUnverified: boolean
}

type Group = readonly [Server, ...Server[]]
export type ProjectRoute = Route & Required<Pick<Route, 'compose'>>

/** The variables that name a server's peers. Others may be shared by the whole project. */
const PEER_VARIABLES = /MASTER|PRIMARY|LEADER|REPLICA|CLUSTER|SEED|PEER|NODES|SERVERS|VOTERS|UPSTREAM/

/** Names the daemon, so that an attached cluster does not follow `docker context use`. */
export async function routeOf(
  { address, via, sshConfig, daemon, relay }: ProjectRequest,
  environment: NodeJS.ProcessEnv,
): Promise<Result<ProjectRoute, 'invalid-input' | 'unreachable'>> {
  const parsed = parseContainerAddress(address)
  if (parsed === null)
    return fail(
      'invalid-input',
      t`The address does not specify a project.`,
      t`Use the form compose://PROJECT or container://NAME.`,
    )
  const named = (via ?? daemon) === undefined ? await defaultEndpoint(environment) : ok(daemon)
  if (!named.ok) return named
  const compose = { project: parsed.project, ...(named.value && { daemon: named.value }), ...(relay && { relay }) }
  return ok({ compose, ...(via && { via }), ...(sshConfig && { sshConfig }) })
}

function mentions({ command, environment }: Container, { service, containerName, hostname }: Container): boolean {
  const values = [...environment].flatMap(([name, value]) => (PEER_VARIABLES.test(name) ? value : []))
  // A service may be named like a program or a directory.
  const words = [...command.slice(1), ...values].join(' ').split(/:\/\/|[^\w./-]+/)
  return [service, containerName, hostname].some((each) => each !== '' && words.includes(each))
}

const shapeOf = ({ imageId, command, environment }: Container): string =>
  JSON.stringify([imageId, command.length, [...environment.keys()].sort()])
const responds = ({ report }: Server): boolean => report?.reachable === true
const names = ({ report }: Server, other: Server): boolean =>
  report?.membersFound.some(({ endpoint }) =>
    responds(other) && other.engine.forgetsMembers
      ? endpoint === other.endpoint
      : splitEndpoint(endpoint).host === other.container.name,
  ) === true
const mayJoin = ({ engine }: Server, silent: Server): boolean =>
  engine === silent.engine || engine.id === silent.engine.fork
const isConfiguredWith = (one: Server, other: Server): boolean =>
  mentions(one.container, other.container) || mentions(other.container, one.container)

/** A former primary that runs on its own is named by nobody, but the Compose file still ties it to its replicas. */
const arePeers = (one: Server, other: Server): boolean =>
  one.engine === other.engine &&
  (names(one, other) ||
    names(other, one) ||
    (one.report?.clusterId === other.report?.clusterId && isConfiguredWith(one, other)))

/** The addresses that a server reports on. That of a removed primary belongs to no container. */
const reportedBy = ({ report }: Server): string[] =>
  [
    ...(report?.membersFound ?? []).map(({ endpoint }) => endpoint),
    ...(report?.observations ?? []).flatMap(({ readings = [] }) => readings.flatMap(({ subject }) => subject ?? [])),
  ].filter((each) => /:\d+$/.test(each))

/** Replicas know only their primary, so while that is down, none of them names another. */
const shareUpstream = (one: Server, other: Server, silent: readonly Server[]): boolean =>
  one.engine === other.engine &&
  one.report?.clusterId === other.report?.clusterId &&
  (reportedBy(one).some((each) => reportedBy(other).includes(each)) ||
    silent.some(
      (upstream) =>
        mayJoin(one, upstream) &&
        [one, other].every((each) => names(each, upstream) || mentions(each.container, upstream.container)),
    ))

/** From the strongest evidence to the weakest: where a server belongs that cannot say so itself. */
const AFFINITIES: readonly ((member: Server, silent: Server) => boolean)[] = [
  names,
  isConfiguredWith,
  (member, silent) => shapeOf(member.container) === shapeOf(silent.container),
  (member, silent) => member.container.name.replace(/\d+$/, '') === silent.container.name.replace(/\d+$/, ''),
  (member) => !responds(member),
]

export function groupServers(servers: readonly Server[]): Group[] {
  const silent = servers.filter((each) => !responds(each))
  let groups: [Server, ...Server[]][] = []
  for (const server of servers.filter(responds)) {
    const joined = groups.filter((group) =>
      group.some((each) => arePeers(each, server) || shareUpstream(each, server, silent)),
    )
    groups = [...groups.filter((each) => !joined.includes(each)), [server, ...joined.flat()]]
  }
  for (const server of silent) {
    const alike = groups.filter(([first]) => mayJoin(first, server))
    const [group] = AFFINITIES.flatMap((holds) => alike.filter((all) => all.some((each) => holds(each, server))))
    if (group === undefined) groups.push([server])
    // An engine with an agreed member list names its dead members itself.
    else if (server.engine.forgetsMembers || !responds(group[0])) group.push(server)
  }
  // Data servers listen on lower ports than their watchers, and their login is the cluster's.
  const rank = (server: Server): number => splitEndpoint(server.endpoint).port * 2 + Number(!responds(server))
  return groups.map((all) =>
    all.sort((one, other) => rank(one) - rank(other) || servers.indexOf(one) - servers.indexOf(other)),
  )
}

function targetOf(group: Group, route: ProjectRoute): Target {
  const { engine, tls, options, dbAuth } = group.find(responds) ?? group[0]
  const logins = (group.some(responds) ? group.filter(responds) : group).flatMap(({ auth }) => auth ?? [])
  const auth = logins.find(({ password }) => password) ?? logins[0]
  const second = engine.secondPassword && logins.find(({ password }) => password && password !== auth?.password)
  const plain = ({ user, password }: SourcedLogin) => ({ user, password })
  const passwords = {
    ...(auth?.source && { password: auth.source }),
    ...(second?.source && { secondPassword: second.source }),
    ...(dbAuth?.source && { dbPassword: dbAuth.source }),
  }
  return {
    ...route,
    compose: { ...route.compose, ...(Object.keys(passwords).length > 0 && { passwords }) },
    engine: engine.id,
    endpoints: group.map(({ endpoint }) => endpoint).slice(0, MEMBERS_MAX),
    tls,
    ...(options && { options }),
    auth: auth ? { ...plain(auth), ...(second && { secondPassword: second.password }) } : null,
    ...(dbAuth && { dbAuth: plain(dbAuth) }),
  }
}

function nameOf(prefix: string, [{ engine, container }]: Group, groups: readonly Group[]): string {
  const isOnlyOfEngine = groups.filter(([first]) => first.engine === engine).length === 1
  const suffix = groups.length === 1 ? '' : `-${isOnlyOfEngine ? engine.id : container.name}`
  return (prefix + suffix).slice(-CLUSTER_NAME_CHARACTERS_MAX)
}

async function notFound({ project }: ContainerTunnels, address: string): Promise<Result<never, 'not-found'>> {
  const groups = await listGroups(project.client)
  const others = (groups.ok ? groups.value : []).slice(0, 20).map((each) => each.address)
  return fail(
    'not-found',
    t`${address} was not found in Docker at ${project.client.endpoint}.`,
    others.length > 0
      ? t`Specify one of: ${others.join(', ')}.`
      : t`Start the containers, or check DOCKER_HOST and the Docker context.`,
  )
}

export async function scanContainers(
  tunnels: ContainerTunnels,
  route: ProjectRoute,
  request: ProjectRequest,
): Promise<Result<FoundCluster[], ConnectionErrorCode | 'not-found'>> {
  const { project } = tunnels
  const listed = await project.refresh()
  if (!listed.ok) return listed
  const sought = parseContainerAddress(request.address)?.name ?? ''
  const named = project.named(sought)
  if (sought === '' ? project.containers.length === 0 : !named) return notFound(tunnels, request.address)
  // Containers without a project have nothing in common, so only the likely peers of the named one are examined.
  const isRelated = (each: Container): boolean =>
    project.name !== '' ||
    (named?.networkMode === each.networkMode && (each.imageId === named.imageId || mentions(each, named)))
  const all = groupServers(await findServers(tunnels, project.containers.filter(isRelated), request))
  const groups = all.filter((group) => !named || group.some(({ container }) => container.name === named.name))
  if (groups.length === 0)
    return fail(
      'not-found',
      t`No supported engine was found in ${request.address}.`,
      t`If the servers are still starting, try again in a moment.`,
    )
  return ok(
    groups.map((group) => {
      const failures = group.flatMap(({ failure }) => failure ?? [])
      const rejected = failures.find(({ code }) => code === 'auth-failed')
      return {
        name:
          (named && request.name) ??
          nameOf(request.name ?? (project.name || sought), group, project.name ? all : groups),
        target: targetOf(group, route),
        failure: rejected ?? (group.some(responds) ? null : (failures[0] ?? null)),
        isUnverified: group.some(({ report }) => report?.steps.some(isUnverifiedStep)),
        hasUnusedPassword: !request.usePasswords && group.some(({ hasPassword }) => hasPassword),
      }
    }),
  )
}

/** Finds the servers in a project's containers, a login for each, and the peers that each names. */
import type { ProjectRequest } from '#contract/containers'
import type { ConnectionTestReport, Login, Target } from '#contract/engines'
import { joinHostPort, type Failure } from '#core/base'
import type { Container, ContainerTunnels } from '#main/docker'
import { ContainerPlace } from '../../hosts/places/container'
import { withActualEngine } from '../attach/actual-engine'
import { runConnectionTest, withAllMembers } from '../attach/connection-test'
import { detectEngine } from '../attach/detect-engine'
import { loadEngineParsers } from '../attach/parse-input'
import { negotiatesTls } from '../connection/tls-mode'
import { UNVERIFIED } from '../connection/tls'
import { withTunnel } from '../connection/tunnel'
import { engineOf, ENGINES } from '../driver-table'
import type { Engine } from '../engine'
import { candidatesIn, CONTENTS_SCRIPT, type Candidate } from './candidates'
import { loginsIn, readPassword, userIn, type FoundLogin } from './passwords'

const CONTENTS = { timeoutMs: 10_000, charactersMax: 1024 * 1024 } as const
/** Servers lock an account after repeated failures. */
const PASSWORDS_TRIED_MAX = 3
const LOGIN_CODES: readonly (string | undefined)[] = ['auth-failed', 'no-rights']
const SYSTEM_TLS = { ca: null, certificate: null, key: null, serverName: null }

export type Credentials = Pick<ProjectRequest, 'auth' | 'dbAuth' | 'tls' | 'usePasswords'>
/** `source` is set if the password is a container's. */
export type SourcedLogin = Login & { readonly source?: string }

export interface Server {
  readonly engine: Engine
  readonly container: Container
  readonly endpoint: string
  readonly tls: Target['tls']
  readonly options?: Target['options']
  readonly auth: SourcedLogin | null
  readonly dbAuth: SourcedLogin | undefined
  /** Null if it did not accept a connection. */
  readonly report: ConnectionTestReport | null
  readonly failure: Failure | null
  readonly hasPassword: boolean
}

interface Search {
  readonly tunnels: ContainerTunnels
  readonly credentials: Credentials
  readonly candidates: readonly Candidate[]
}

/** Its own come first. A replica often has only the password for replication, so those of its project follow. */
function loginsFor({ parser, container }: Candidate, search: Search, kind: 'logins' | 'dbLogins'): FoundLogin[] {
  const all = search.candidates.flatMap((each) => [each, each.managed ?? []].flat())
  const peers = all.filter((each) => each.parser === parser && container.project !== '')
  return [container, ...peers.map((each) => each.container)].flatMap((each) => loginsIn(each, parser.image?.[kind]))
}

async function withPasswords(found: readonly FoundLogin[], { tunnels, credentials }: Search): Promise<SourcedLogin[]> {
  const logins: SourcedLogin[] = []
  for (const { user, source } of credentials.usePasswords ? found : []) {
    const password = logins.length < PASSWORDS_TRIED_MAX ? await readPassword(tunnels.project, source) : null
    if (password && !logins.some((each) => each.user === user && each.password === password))
      logins.push({ user, password, source })
  }
  return logins
}

/** The first login that is not rejected counts. */
async function logIn(server: Server, logins: readonly Server['auth'][], tunnels: ContainerTunnels): Promise<Server> {
  let tried = server
  for (const auth of logins) {
    const { endpoint, tls, options, dbAuth } = server
    const given = {
      engine: server.engine.id,
      endpoints: [endpoint],
      tls,
      auth,
      ...(options && { options }),
      ...(dbAuth && { dbAuth }),
    }
    const target = await withActualEngine(given, tunnels, Date.now())
    const engine = engineOf(target) ?? server.engine
    const tested = await runConnectionTest(engine, target, Date.now, tunnels)
    if (!tested.ok) return { ...server, failure: tested.error }
    const { report, failure } = tested.value
    tried = { ...server, engine, options: target.options, auth, report, failure }
    if (failure === null) return { ...tried, report: await withAllMembers(report, engine, target, Date.now, tunnels) }
    if (!LOGIN_CODES.includes(failure.code)) break
  }
  return tried
}

/** No password is sent to a port before it has greeted as the engine. */
async function examine(candidate: Candidate, search: Search): Promise<Server[]> {
  const { parser, container, ports, isServer } = candidate
  const { tunnels, credentials } = search
  const { engine, image } = parser
  const [found, foundForDb] = [loginsFor(candidate, search, 'logins'), loginsFor(candidate, search, 'dbLogins')]
  const own = await withPasswords(found, search)
  const named = image?.logins?.find(({ mayBeEmpty }) => mayBeEmpty)
  const anonymous = named ? { user: userIn(container, named), password: '' } : null
  const user = credentials.auth?.user ?? anonymous?.user ?? engine.defaultUser
  const given = credentials.auth && user ? { user, password: credentials.auth.password } : null
  const logins = given ? [anonymous, given, ...own] : [...own, anonymous]
  // Each connection leads to a known container, but the published ports of a daemon on TCP are on an open network.
  const isVouchedFor = !tunnels.project.client.endpoint.startsWith('tcp:')
  const silent: Server = {
    engine,
    container,
    endpoint: joinHostPort(container.name, ports[0] ?? engine.defaultPort),
    tls: null,
    options: isVouchedFor ? image?.trustingOptions : undefined,
    auth: given ?? own[0] ?? anonymous,
    dbAuth: engine.takesDbAuth && (credentials.dbAuth ?? (await withPasswords(foundForDb, search))[0]),
    report: null,
    failure: null,
    hasPassword: found.length > 0,
  }
  const engines = ENGINES.filter((each) => each === engine || each.id === engine.fork)
  const failed: Server[] = []
  for (const port of container.status === 'running' ? ports : []) {
    const endpoint = joinHostPort(container.name, port)
    const greeted = await withTunnel(tunnels, endpoint, (tunnel) =>
      detectEngine(endpoint, { tls: null, tunnel }, engines),
    )
    if (greeted.engine === null && !(greeted.isSecure && isServer)) continue
    const ofScheme = isVouchedFor ? UNVERIFIED : SYSTEM_TLS
    const unstated = !engine.startsPlain && negotiatesTls(engine, silent) ? null : ofScheme
    const tls = greeted.isSecure ? (credentials.tls ?? unstated) : (engine.startsPlain && credentials.tls) || null
    const server = await logIn({ ...silent, endpoint, tls }, logins, tunnels)
    if (server.failure === null) return [server]
    failed.push(server)
  }
  return [...failed, ...(isServer ? [silent] : [])].slice(0, 1)
}

export async function findServers(
  tunnels: ContainerTunnels,
  containers: readonly Container[],
  credentials: Credentials,
): Promise<Server[]> {
  const parsers = await loadEngineParsers(ENGINES)
  const look = async (container: Container): Promise<Candidate[]> => {
    const place = new ContainerPlace(tunnels.project, container.name)
    const read = await place.read(CONTENTS_SCRIPT, AbortSignal.timeout(CONTENTS.timeoutMs), CONTENTS.charactersMax)
    return candidatesIn(container, read.ok ? read.value.output : '', parsers)
  }
  const candidates = (await Promise.all(containers.map(look))).flat()
  const search = { tunnels, credentials, candidates }
  const examineOrManaged = async (candidate: Candidate): Promise<Server[]> => {
    const own = await examine(candidate, search)
    return own.length === 0 && candidate.managed ? examine(candidate.managed, search) : own
  }
  const servers = await Promise.all(candidates.map(examineOrManaged))
  // Of the guesses about one port, the one that responded counts.
  return [...Map.groupBy(servers.flat(), ({ endpoint }) => endpoint).values()].flatMap(
    (same) => same.find(({ report }) => report?.reachable) ?? same.find(({ report }) => report) ?? same.slice(0, 1),
  )
}

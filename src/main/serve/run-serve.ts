/** Runs the console headless until it is stopped. Used by `quorate serve`, and by `npm start` without a display. */
import path from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { joinHostPort, type Result } from '#core/base'
import { fail, ok } from '#core/base'
import type { Config } from '../config'
import { childProcesses } from '#console/hosts'
import { findKeyFiles } from '#console/platform/stored-secret/key-file'
import { hostOf, isLoopbackHost, TOKEN_PARAMETER } from '#contract/loopback'
import { METRICS_PATH } from '#contract/metrics'
import { MEMORY_ONLY_SECRET_STORE, type Log } from '#contract/ports'
import { createConsole, type ConsoleOptions, type ConsoleService } from '#console/service'
import { newToken } from '../listening'
import { findBuildPaths, type BuildPaths } from './build-paths'
import { CertificateWatcher } from './certificate'
import { isExposed, publicUrlOf, type Endpoint } from './endpoint'
import { startServer, type RunningServer } from './server'
import { readCertificate, resolveEndpoint, signInSettings, type EndpointFlags } from './settings'
import { postQuantumFailure } from '#trust/key-exchange'

export interface ServeOptions {
  readonly dataDirectory: string
  readonly version: string
  readonly flags: EndpointFlags
  readonly discovery?: ConsoleOptions['discovery']
  /** On a fresh data directory a local cluster is created and started. */
  readonly firstCluster: boolean
  readonly log: Log
  readonly nativeBinding?: string | null
  /** The paths of the agent and the renderer. By default they are found next to the bundle. */
  readonly places?: BuildPaths
  readonly token?: string
  readonly config?: Config
}

export interface HeadlessConsole {
  readonly console: ConsoleService
  readonly port: number
  /** Unless the server is shared, its fragment has the token of this run. Show that only to the user who started it. */
  readonly url: string
  /** The startup banner: the address, and the locations of the metrics and their token. */
  readonly greeting: string
  /** Reads the configuration file and the certificate again. */
  reload(): Promise<void>
  stop(): Promise<void>
}

export type ServeCode =
  | 'in-use'
  | 'not-usable'
  | 'newer-format'
  | 'port-in-use'
  | 'listen-failed'
  | 'window-missing'
  | 'not-built'
  | 'invalid-config'
  | 'usage'

const SESSIONS_FILE = 'sign-ins.json'

/** A shared server has no token of its run: that would have all rights, name nobody, and end up in a journal. */
const isSharedServer = (endpoint: Endpoint, config: Config | undefined): boolean =>
  config !== undefined || isExposed(endpoint)

export async function runServe(options: ServeOptions): Promise<Result<HeadlessConsole, ServeCode>> {
  const buildPaths = options.places ?? findBuildPaths()
  if (!buildPaths) return fail('not-built', 'The build is missing: no agent.js was found.', 'Run `npm run build`.')
  const { dataDirectory, version, firstCluster, log, nativeBinding = null } = options
  const resolved = resolveEndpoint(options.flags, options.config?.server)
  if (!resolved.ok) return resolved
  const endpoint = resolved.value
  const certificate = endpoint.tls ? await readCertificate(endpoint.tls) : ok(undefined)
  if (!certificate.ok) return certificate
  const runToken = isSharedServer(endpoint, options.config) ? null : (options.token ?? newToken())
  const opened = await createConsole({
    dataDirectory,
    version,
    firstCluster: firstCluster && !options.config,
    ...(options.config && { config: options.config }),
    ...(options.discovery && { discovery: options.discovery }),
    log,
    nativeBinding,
    transport: 'loopback',
    forkAgent: childProcesses({ agentEntry: buildPaths.agentEntry, log }),
    programs: path.dirname(buildPaths.agentEntry),
    secrets: MEMORY_ONLY_SECRET_STORE,
    keyFiles: findKeyFiles(),
    nowMs: Date.now,
    notify: ({ title, body }) => log.info(`${title}: ${body}`),
  })
  if (!opened.ok) return opened
  const console = opened.value
  const unmet = endpoint.tls && postQuantumFailure()
  if (unmet) {
    await console.stop()
    return fail('usage', unmet.message, unmet.hint)
  }
  // A server with a file has clusters to watch, so it reports a port that is in use, and keeps trying.
  const { errors, declared } = console.discovery.publishers.status()
  const [unopened] = (['dns', 'checks'] as const).flatMap((each) =>
    declared.includes(each) ? (errors[each] ?? []) : [],
  )
  if (unopened !== undefined && !options.config) {
    await console.stop()
    return fail('listen-failed', unopened, 'Stop the process that has it, or choose another address.')
  }
  let isStopping = false
  const server = await startServer({
    endpoint,
    certificate: certificate.value,
    rendererDirectory: buildPaths.rendererDirectory,
    version,
    log,
    runToken,
    authenticate: (token, channel) => console.authenticate(token, channel),
    signIn: signInSettings(options.config),
    sessionsFile: path.join(console.dataDirectory, SESSIONS_FILE),
    nowMs: Date.now,
    isReady: () => !isStopping,
    onChannel: (channel, caller) => console.connect(channel, caller),
    onApi: async (...request) =>
      (await import('./api')).serveApi(...request, (channel, caller) => console.connect(channel, caller)),
    drainGuard: console.drainGuard,
    onMetrics: console.metrics.handleRequest,
  })
  if (!server.ok) {
    await console.stop()
    return server
  }
  const { port } = server.value
  console.reloader.applied.subscribe((config) => server.value.auth.configure(signInSettings(config)))
  const pageUrl = publicUrlOf({ ...endpoint, port })
  console.setAddress(pageUrl.href)
  if (pageUrl.protocol === 'http:' && !isLoopbackHost(hostOf(pageUrl)))
    log.warn(`${pageUrl.href} is not HTTPS, so tokens and sessions cross the network unencrypted.`)
  console.ha.advertise(publicUrlOf({ ...endpoint, port, url: null }).href)
  const watcher =
    endpoint.tls && certificate.value
      ? new CertificateWatcher(endpoint.tls, certificate.value, { console, log, use: server.value.setCertificate })
      : null
  return ok({
    console,
    port,
    ...greet(console, pageUrl, joinHostPort(endpoint.host, port), runToken),
    reload: createReload(console, server.value, watcher, endpoint, options),
    stop: async () => {
      isStopping = true
      watcher?.close()
      await Promise.all([server.value.close(), console.stop()])
    },
  })
}

function greet(
  { metrics }: ConsoleService,
  pageUrl: URL,
  address: string,
  runToken: string | null,
): Pick<HeadlessConsole, 'url' | 'greeting'> {
  const url = runToken === null ? pageUrl.href : `${pageUrl.href}#${TOKEN_PARAMETER}=${runToken}`
  const token = metrics.token()
  const lines = [
    `Quorate is at ${url}${runToken === null ? ` and listens on ${address}` : ''}`,
    token.ok
      ? `Metrics are at ${new URL(`.${METRICS_PATH}`, pageUrl).href}, with the bearer token in ${metrics.tokenFile}`
      : `Metrics are off. ${token.error.message}`,
    ...(runToken === null ? ['A token to sign in with comes from: quorate token create NAME --role ROLE'] : []),
  ]
  return { url, greeting: `${lines.join('\n')}\n` }
}

function createReload(
  console: ConsoleService,
  server: RunningServer,
  watcher: CertificateWatcher | null,
  running: Endpoint,
  { flags, log }: ServeOptions,
): () => Promise<void> {
  let { tls } = running
  const fixedPart = (endpoint: Endpoint): unknown => ({
    ...endpoint,
    url: endpoint.url?.href,
    tls: endpoint.tls !== null,
  })
  const reload = async (): Promise<void> => {
    const config = await console.reloadConfig()
    if (config) {
      const wanted = resolveEndpoint(flags, config.server)
      if (tls && wanted.ok) tls = wanted.value.tls ?? tls
      if (!wanted.ok || !isDeepStrictEqual(fixedPart(wanted.value), fixedPart(running)))
        log.warn('A change of the listen address, the URL, the proxies or the use of TLS applies at the next start.')
    }
    // A mistake in the configuration file must not keep a renewed certificate out.
    await watcher?.reload(tls)
  }
  let last = Promise.resolve()
  return () => (last = last.then(reload, reload))
}

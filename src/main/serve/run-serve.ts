/** Runs the console headless until it is stopped. Used by `quorate serve`, and by `npm start` without a display. */
import path from 'node:path'
import type { Result } from '../../core/base'
import { fail, ok } from '../../core/base'
import type { Config } from '../config'
import { childProcesses } from '../console/hosts'
import { METRICS_PATH } from '../../contract/metrics'
import { MEMORY_ONLY_SECRET_STORE, type Log } from '../../contract/ports'
import { createConsole, type ConsoleService } from '../console/service'
import { findBuildPaths, type BuildPaths } from './build-paths'
import { startServer } from './server'

export interface ServeOptions {
  readonly dataDirectory: string
  readonly version: string
  /** 0 selects a free port. */
  readonly port: number
  readonly host?: '127.0.0.1' | '::1'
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
  /** Contains the token of this run in its fragment. Show it only once, to the user who started the server. */
  readonly url: string
  /** The startup banner: the address, and the locations of the metrics and their token. */
  readonly greeting: string
  /** Reads the configuration file again. */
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

export async function runServe(options: ServeOptions): Promise<Result<HeadlessConsole, ServeCode>> {
  const buildPaths = options.places ?? findBuildPaths()
  if (!buildPaths) return fail('not-built', 'The build is missing: no agent.js was found.', 'Run `npm run build`.')
  const { dataDirectory, version, firstCluster, log, nativeBinding = null } = options
  const opened = await createConsole({
    dataDirectory,
    version,
    firstCluster: firstCluster && !options.config,
    ...(options.config && { config: options.config }),
    log,
    nativeBinding,
    transport: 'loopback',
    forkAgent: childProcesses({ agentEntry: buildPaths.agentEntry, log }),
    programs: path.dirname(buildPaths.agentEntry),
    secrets: MEMORY_ONLY_SECRET_STORE,
    nowMs: Date.now,
    notify: ({ title, body }) => log.info(`${title}: ${body}`),
  })
  if (!opened.ok) return opened
  const console = opened.value
  const server = await startServer({
    host: options.host ?? '127.0.0.1',
    port: options.port,
    rendererDirectory: buildPaths.rendererDirectory,
    onChannel: (channel) => console.connect(channel),
    onMetrics: console.metrics.handleRequest,
    ...(options.token === undefined ? {} : { token: options.token }),
  })
  if (!server.ok) {
    await console.stop()
    return server
  }
  const { port, url } = server.value
  const token = console.metrics.token()
  const metrics = token.ok
    ? `Metrics are at ${new URL(METRICS_PATH, url).href}, with the bearer token in ${console.metrics.tokenFile}`
    : `Metrics are off. ${token.error.message}`
  return ok({
    console,
    port,
    url,
    greeting: `Quorate is at ${url}\n${metrics}\n`,
    reload: async () => {
      await console.reloadConfig()
    },
    stop: async () => {
      await Promise.all([server.value.close(), console.stop()])
    },
  })
}

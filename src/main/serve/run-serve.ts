/** Runs the console headless until it is told to stop. For `npm start` without a display and for `quorate serve`. */
import path from 'node:path'
import type { Result } from '../../core/base'
import { fail, ok } from '../../core/base'
import { childProcesses } from '../console/hosts'
import { METRICS_PATH } from '../../contract/metrics'
import { MEMORY_ONLY, type Log } from '../../contract/ports'
import { createConsole, type ConsoleService } from '../console/service'
import { builtPlaces, type BuiltPlaces } from './places'
import { startServer } from './server'

export interface ServeOptions {
  readonly dataDirectory: string
  readonly version: string
  /** 0: a free one. */
  readonly port: number
  readonly host?: '127.0.0.1' | '::1'
  /** On a fresh data directory a local cluster is created and started. */
  readonly firstCluster: boolean
  readonly log: Log
  readonly nativeBinding?: string | null
  /** Where the agent and the window lie; found beside the bundle where they are not given. */
  readonly places?: BuiltPlaces
  readonly token?: string
}

export interface Serving {
  readonly console: ConsoleService
  readonly port: number
  /** Holds the token of this run in its fragment: show it once, to the person who started it. */
  readonly url: string
  /** Lines for the person who started it: the address, and where the metrics and their token are. */
  readonly greeting: string
  stop(): Promise<void>
}

export type ServeCode = 'in-use' | 'not-usable' | 'port-in-use' | 'listen-failed' | 'window-missing' | 'not-built'

export async function runServe(options: ServeOptions): Promise<Result<Serving, ServeCode>> {
  const places = options.places ?? builtPlaces()
  if (!places) return fail('not-built', 'The build is missing: no agent.js was found.', 'Run `npm run build`.')
  const { dataDirectory, version, firstCluster, log, nativeBinding = null } = options
  const opened = await createConsole({
    dataDirectory,
    version,
    firstCluster,
    log,
    nativeBinding,
    transport: 'loopback',
    forkAgent: childProcesses({ agentEntry: places.agentEntry, log }),
    programs: path.dirname(places.agentEntry),
    secrets: MEMORY_ONLY,
    nowMs: Date.now,
    notify: ({ title, body }) => log.info(`${title}: ${body}`),
  })
  if (!opened.ok) return opened
  const console = opened.value
  const server = await startServer({
    host: options.host ?? '127.0.0.1',
    port: options.port,
    rendererDirectory: places.rendererDirectory,
    onChannel: (channel) => console.connect(channel),
    onMetrics: console.metrics.answer,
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
    stop: async () => {
      await Promise.all([server.value.close(), console.stop()])
    },
  })
}

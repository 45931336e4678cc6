/** Connects to the running console, or embeds one in this process until the command completes or the user stops it. */
import path from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { isOperationInProgress } from '#contract/managed-change'
import { MEMORY_ONLY_SECRET_STORE, type Log } from '#contract/ports'
import { fail, ok, type Failure, type Result } from '#core/base'
import type { ClusterMoment } from '#core/observation'
import type { ClusterState } from '#core/observe'
import { channelPair } from '#wire/channel'
import { clientOver, type ConsoleClient } from '#wire/client'
import { connectToConsole } from '#console/command-socket'
import { checkFormat } from '#console/platform/data-directory/format'
import { childProcesses } from '#console/hosts'
import { findKeyFiles } from '#console/platform/stored-secret/key-file'
import { readClusterFiles } from '#console/managed/cluster-file'
import type { ConsoleMode, ConsoleOptions, Notification } from '#console/options'
import { nativeBinding } from '../installed'
import { findBuildPaths } from '../serve/build-paths'
import { readVersion } from '../serve/version'
import { output } from '../terminal/output'
import { failureOf } from './outcome'
import { connectToRunning, connectToServer } from './running-console'
import { handleConsolePrompts } from './ssh-prompts'

export interface ConsoleConnection {
  readonly client: ConsoleClient
  /** Closes the connection, and stops the console if it was started for this command. */
  readonly release: () => Promise<void>
  /** The console runs in this process. */
  readonly isEmbedded?: boolean
}

export const connectionOf = (client: ConsoleClient): ConsoleConnection => ({
  client,
  release: () => Promise.resolve(client.close()),
})

export interface EmbeddedConsoleOptions extends Pick<ConsoleOptions, 'onlyReads' | 'config'> {
  readonly dataDirectory: string
  readonly mode: ConsoleMode
  readonly startsNoMember?: boolean
  readonly log: Log
  readonly notify: (notification: Notification) => void
}

/** Commands on one data directory share a console. Each waits at most this long for the others. */
const SHARE_TIMEOUT_MS = 30_000
const SHARE_POLL_MS = 20
const AUDIT_WARNING =
  '! This command is missing from the audit log, because the log cannot be written. Check the free space and the permissions of the data directory.\n'

export async function openEmbeddedConsole(options: EmbeddedConsoleOptions): Promise<Result<ConsoleConnection>> {
  const buildPaths = findBuildPaths()
  if (buildPaths === null)
    return fail('not-built', 'The build is missing: no agent.js was found.', 'Run `npm run build`.')
  const { agentEntry } = buildPaths
  const programs = path.dirname(agentEntry)
  // Imported lazily: most commands use a console that is already running.
  const { createConsole } = await import('#console/service')
  const opened = await createConsole({
    ...options,
    version: readVersion(programs),
    transport: 'loopback',
    forkAgent: childProcesses({ agentEntry, log: options.log }),
    programs,
    secrets: MEMORY_ONLY_SECRET_STORE,
    keyFiles: findKeyFiles(),
    nativeBinding: nativeBinding(),
    firstCluster: false,
    nowMs: Date.now,
  })
  if (!opened.ok) return opened
  const [clientEnd, consoleEnd] = channelPair()
  opened.value.connect(consoleEnd, 'terminal')
  return ok(
    withSshPrompts({
      client: clientOver(clientEnd),
      isEmbedded: true,
      release: async () => {
        clientEnd.close()
        // Another command may have connected to this console.
        for (
          const endMs = performance.now() + SHARE_TIMEOUT_MS;
          options.mode !== 'full' && opened.value.channels.size > 0 && performance.now() < endMs;
        )
          await sleep(SHARE_POLL_MS)
        await opened.value.stop()
        if (opened.value.notices.list().some(({ id }) => id === 'audit-failed')) output.err(AUDIT_WARNING)
      },
    }),
  )
}

const READY_TIMEOUT_MS = 10_000
/** How long to wait for the remaining members after the first responses. */
const SLOW_MEMBER_GRACE_MS = 2_000
/** The hosts of a stopped cluster may be powered off. They delay a command by at most this long. */
const STOPPED_TIMEOUT_MS = 4_000
const POLL_INTERVAL_MS = 100
export const NO_LOG: Log = { info: () => undefined, warn: () => undefined, error: () => undefined }

export const noConsoleFailure = (dataDirectory: string): Failure => ({
  code: 'no-console',
  message: `No console is running on ${dataDirectory}.`,
  hint: 'Open the window, run `quorate serve` or `quorate cluster up`, or specify another data directory with --data DIR.',
})

export interface AcquireConsoleOptions {
  /** Starts an embedded console even if no cluster on remote hosts exists yet. */
  readonly isNeeded?: boolean
  /** A console embedded for this command starts no member. */
  readonly startsNoMember?: boolean
  /**
   * The command changes no process, so an embedded console also records no observation and raises no alert.
   */
  readonly isReadOnly?: boolean
  /** The command stores something, although it `isReadOnly`. An older data directory is then migrated. */
  readonly savesChanges?: boolean
  /** Setup that runs before anything else. Without it the hosts may be unreachable. */
  readonly first?: (client: ConsoleClient) => Promise<void>
}

/**
 * Connects to the selected server, or to the console of a data directory. Clusters on remote hosts need no running
 * console: for them one is embedded until the command completes. Returns null if none runs and none is needed.
 */
export async function acquireConsole(
  dataDirectory: string,
  options: AcquireConsoleOptions = {},
): Promise<Result<ConsoleConnection> | null> {
  const remote = await connectToServer()
  if (remote !== null) return remote.ok ? runSetup(withSshPrompts(connectionOf(remote.value)), options.first) : remote
  const format = checkFormat(dataDirectory)
  if (!format.ok) return format
  for (const endMs = performance.now() + READY_TIMEOUT_MS; ; await sleep(POLL_INTERVAL_MS)) {
    const connection = await tryAcquireConsole(dataDirectory, options)
    // Retries while the console of another command is starting or stopping.
    if (connection?.ok !== false || connection.error.code !== 'in-use' || performance.now() > endMs) return connection
  }
}

/** Connects to the console of a data directory, or opens its recorded history if none runs. */
export async function acquireConsoleOrHistory(
  dataDirectory: string,
  onlyReads: boolean,
): Promise<Result<ConsoleConnection>> {
  for (const endMs = performance.now() + SHARE_TIMEOUT_MS; ; await sleep(POLL_INTERVAL_MS)) {
    const running = await connectToRunning(dataDirectory)
    if (running !== null) return running.ok ? ok(connectionOf(running.value)) : running
    const opened = await openEmbeddedConsole({
      dataDirectory,
      mode: 'history',
      onlyReads,
      log: NO_LOG,
      notify: () => undefined,
    })
    if (opened.ok || opened.error.code !== 'in-use' || performance.now() > endMs) return opened
  }
}

async function tryAcquireConsole(
  dataDirectory: string,
  { isNeeded = false, isReadOnly = false, savesChanges = false, startsNoMember = false, first }: AcquireConsoleOptions,
): Promise<Result<ConsoleConnection> | null> {
  const running = await connectToConsole(dataDirectory)
  const { files } = await readClusterFiles(path.join(dataDirectory, 'sandboxes'))
  const remoteClusters = files.filter(({ nodes }) => nodes.some(({ host }) => host !== undefined))
  const status = remoteClusters.length === 0 ? undefined : await running?.call('system.status', {})
  if (running !== null && (status?.ok !== false || status.error.code !== 'disconnected')) {
    const joined = await runSetup(withSshPrompts(connectionOf(running)), first)
    const isRecentlyStarted = status?.ok === true && Date.now() - status.value.startedAtMs < READY_TIMEOUT_MS
    if (joined.ok && isRecentlyStarted)
      await Promise.all(
        remoteClusters.flatMap(({ clusterId, running: wasRunning }) =>
          wasRunning ? [waitUntilObserved(running, clusterId)] : [],
        ),
      )
    return joined
  }
  running?.close()
  if (remoteClusters.length === 0 && !isNeeded) return null
  const opened = await openEmbeddedConsole({
    dataDirectory,
    mode: isReadOnly ? 'read-only' : 'command',
    onlyReads: isReadOnly && !savesChanges,
    startsNoMember,
    log: NO_LOG,
    notify: () => undefined,
  })
  if (!opened.ok) return opened
  const { client } = opened.value
  const connection = await runSetup(opened.value, first)
  if (connection.ok)
    await Promise.all(
      remoteClusters.map(async ({ clusterId, running: wasRunning }) =>
        wasRunning || (await wasStarted(client, clusterId)) ? waitUntilObserved(client, clusterId) : undefined,
      ),
    )
  return connection
}

/** Checks whether another console has started a cluster that this data directory records as stopped. */
async function wasStarted(client: ConsoleClient, clusterId: string): Promise<boolean> {
  await client.call('sandbox.look', { clusterId }, { timeoutMs: STOPPED_TIMEOUT_MS })
  const state = await client.call('sandbox.state', { clusterId })
  return state.ok && state.value.phase !== 'stopped'
}

async function runSetup(
  connection: ConsoleConnection,
  first: AcquireConsoleOptions['first'],
): Promise<Result<ConsoleConnection>> {
  try {
    await first?.(connection.client)
    return ok(connection)
  } catch (error) {
    await connection.release()
    return { ok: false, error: failureOf(error) }
  }
}

/** Shows the console's SSH prompts in the terminal until the connection is released. */
export function withSshPrompts(connection: ConsoleConnection): ConsoleConnection {
  const stopPrompts = handleConsolePrompts(connection.client)
  return {
    ...connection,
    release: () => {
      stopPrompts()
      return connection.release()
    },
  }
}

const KNOWN_STATES: readonly ClusterState[] = ['quorate', 'at-risk', 'no-quorum', 'stopped']

/**
 * Checks whether every member is accounted for and the tunnel to at least one is down. The state may then stay unknown.
 */
const isBehindBrokenTunnel = ({ expected, observations }: ClusterMoment): boolean =>
  observations.filter(({ reachability }) => reachability !== 'unknown').length >= expected.length &&
  observations.some(({ reachability }) => reachability === 'tunnel-down')

/**
 * Waits until members have responded, so that a command does not see a cluster that was loaded but not yet observed.
 */
async function waitUntilObserved(client: ConsoleClient, clusterId: string): Promise<void> {
  let knownAtMs = Infinity
  for (const endMs = performance.now() + READY_TIMEOUT_MS; performance.now() < endMs;) {
    const [state, view] = await Promise.all([
      client.call('sandbox.state', { clusterId }),
      client.call('clusters.view', { clusterId }),
    ])
    const isCutOff = view.ok && isBehindBrokenTunnel(view.value.moment)
    if (isCutOff || (view.ok && KNOWN_STATES.includes(view.value.derivation.state)))
      knownAtMs = Math.min(knownAtMs, performance.now())
    const haveAllResponded =
      view.ok &&
      view.value.moment.expected.every(({ id }) =>
        view.value.moment.observations.some((each) => each.nodeId === id && each.reachability === 'ok'),
      )
    const isKnown =
      knownAtMs < Infinity &&
      view.ok &&
      view.value.moment.observations.length >= view.value.moment.expected.length &&
      (haveAllResponded || performance.now() - knownAtMs > SLOW_MEMBER_GRACE_MS)
    // A move that an earlier console started may have finished long ago. Only its first observation shows that.
    const isMoveUnobserved =
      state.ok &&
      state.value.operation?.kind === 'shards' &&
      isOperationInProgress(state.value.operation) &&
      state.value.operation.shards === undefined
    if (
      !state.ok ||
      (isKnown &&
        !isMoveUnobserved &&
        (state.value.phase === 'running' || (view.ok && view.value.derivation.state === 'stopped')))
    )
      return
    await sleep(POLL_INTERVAL_MS)
  }
}

/** A console in this process: for as long as a command takes, or until the person at the terminal ends it. */
import path from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { isUnderWay } from '../../contract/operations'
import { MEMORY_ONLY, type Log } from '../../contract/ports'
import { fail, ok, type Result } from '../../core/base'
import type { ClusterMoment } from '../../core/observation'
import type { ClusterState } from '../../core/observe'
import { channelPair } from '../../wire/channel'
import { clientOver, type ConsoleClient } from '../../wire/client'
import { connectToConsole } from '../console/command-socket'
import { childProcesses } from '../console/hosts'
import { readClusterFiles } from '../console/sandbox/cluster-file'
import type { Notification } from '../console/service'
import { nativeBinding } from '../installed'
import { builtPlaces } from '../serve/places'
import { readVersion } from '../serve/version'
import { attendConsole } from './attend'

export interface Reached {
  readonly client: ConsoleClient
  /** Ends the connection, and the console if it was started for it. */
  readonly release: () => Promise<void>
}

export interface HereOptions {
  readonly dataDirectory: string
  /** Clusters of this machine stay as they are: they would end with the command. */
  readonly onlyHosts: boolean
  readonly startsNoMember?: boolean
  readonly onlyLooks?: boolean
  readonly onlyRecords?: boolean
  readonly log: Log
  readonly notify: (notification: Notification) => void
}

/** Commands on one data folder share a console. Each waits at most this long for the others. */
const SHARE_TIMEOUT_MS = 30_000
const SHARE_LOOK_MS = 20

export async function openHere(options: HereOptions): Promise<Result<Reached>> {
  const places = builtPlaces()
  if (places === null) return fail('not-built', 'The build is missing: no agent.js was found.', 'Run `npm run build`.')
  const { agentEntry } = places
  const programs = path.dirname(agentEntry)
  // Most commands talk to a console that runs already, and need not load one.
  const { createConsole } = await import('../console/service')
  const opened = await createConsole({
    ...options,
    version: readVersion(programs),
    transport: 'loopback',
    forkAgent: childProcesses({ agentEntry, log: options.log }),
    programs,
    secrets: MEMORY_ONLY,
    nativeBinding: nativeBinding(),
    firstCluster: false,
    nowMs: Date.now,
  })
  if (!opened.ok) return opened
  const [near, far] = channelPair()
  opened.value.connect(far, 'terminal')
  return ok(
    attended({
      client: clientOver(near),
      release: async () => {
        near.close()
        // Another command may have joined this console.
        for (
          const endMs = performance.now() + SHARE_TIMEOUT_MS;
          options.onlyHosts && opened.value.channels.size > 0 && performance.now() < endMs;
        )
          await sleep(SHARE_LOOK_MS)
        await opened.value.stop()
      },
    }),
  )
}

const SETTLE_TIMEOUT_MS = 10_000
/** After the first answers, the others have so long. */
const LATECOMERS_MS = 2_000
/** The hosts of a stopped cluster may be switched off, and hold up a command for at most this long. */
const STOPPED_TIMEOUT_MS = 4_000
const LOOK_MS = 100
const QUIET: Log = { info: () => undefined, warn: () => undefined, error: () => undefined }

export interface ReachOptions {
  /** There may be no cluster on other hosts yet. */
  readonly isNeeded?: boolean
  /** A console that runs only for this command starts no member. */
  readonly startsNoMember?: boolean
  /** The command changes no process: such a console also records no observation and raises no alert. */
  readonly onlyLooks?: boolean
  /** Comes before anything else: without it the hosts may be out of reach. */
  readonly first?: (client: ConsoleClient) => Promise<Result<unknown>>
}

/**
 * The console that runs on a data directory. Clusters on other hosts need none: for them one runs here until the
 * command is done. Null: none runs, and none is needed.
 */
export async function reachConsole(dataDirectory: string, options: ReachOptions = {}): Promise<Result<Reached> | null> {
  for (const endMs = performance.now() + SETTLE_TIMEOUT_MS; ; await sleep(LOOK_MS)) {
    const reached = await reachOnce(dataDirectory, options)
    // The console of another command is just starting or ending.
    if (reached?.ok !== false || reached.error.code !== 'in-use' || performance.now() > endMs) return reached
  }
}

/** The console that runs on a data directory, or else what it has recorded there. */
export async function reachRecords(dataDirectory: string): Promise<Result<Reached & { readonly isLive: boolean }>> {
  for (const endMs = performance.now() + SHARE_TIMEOUT_MS; ; await sleep(LOOK_MS)) {
    const client = await connectToConsole(dataDirectory)
    if (client !== null) return ok({ client, isLive: true, release: () => Promise.resolve(client.close()) })
    const opened = await openHere({
      dataDirectory,
      onlyHosts: true,
      onlyRecords: true,
      log: QUIET,
      notify: () => undefined,
    })
    if (opened.ok) return ok({ ...opened.value, isLive: false })
    if (opened.error.code !== 'in-use' || performance.now() > endMs) return opened
  }
}

async function reachOnce(
  dataDirectory: string,
  { isNeeded = false, onlyLooks = false, startsNoMember = false, first = () => Promise.resolve(ok()) }: ReachOptions,
): Promise<Result<Reached> | null> {
  const running = await connectToConsole(dataDirectory)
  const { files } = await readClusterFiles(path.join(dataDirectory, 'sandboxes'))
  const elsewhere = files.filter(({ nodes }) => nodes.some(({ host }) => host !== undefined))
  const status = elsewhere.length === 0 ? undefined : await running?.call('system.status', {})
  if (running !== null && (status?.ok !== false || status.error.code !== 'disconnected')) {
    const joined = await prepared(attended({ client: running, release: () => Promise.resolve(running.close()) }), first)
    const isYoung = status?.ok === true && Date.now() - status.value.startedAtMs < SETTLE_TIMEOUT_MS
    if (joined.ok && isYoung)
      await Promise.all(elsewhere.flatMap(({ clusterId, running: ran }) => (ran ? [settled(running, clusterId)] : [])))
    return joined
  }
  running?.close()
  if (elsewhere.length === 0 && !isNeeded) return null
  const opened = await openHere({
    dataDirectory,
    onlyHosts: true,
    onlyLooks,
    startsNoMember,
    log: QUIET,
    notify: () => undefined,
  })
  if (!opened.ok) return opened
  const { client } = opened.value
  const reached = await prepared(opened.value, first)
  if (reached.ok)
    await Promise.all(
      elsewhere.map(async ({ clusterId, running: ran }) =>
        ran || (await wasStarted(client, clusterId)) ? settled(client, clusterId) : undefined,
      ),
    )
  return reached
}

/** Whether another console has started a cluster that this data folder knows as stopped. */
async function wasStarted(client: ConsoleClient, clusterId: string): Promise<boolean> {
  await client.call('sandbox.look', { clusterId }, { timeoutMs: STOPPED_TIMEOUT_MS })
  const state = await client.call('sandbox.state', { clusterId })
  return state.ok && state.value.phase !== 'stopped'
}

async function prepared(reached: Reached, first: NonNullable<ReachOptions['first']>): Promise<Result<Reached>> {
  const done = await first(reached.client)
  if (done.ok) return ok(reached)
  await reached.release()
  return done
}

/** The person who gave the command answers what hosts ask until it is done. */
export function attended({ client, release }: Reached): Reached {
  const end = attendConsole(client)
  return {
    client,
    release: () => {
      end()
      return release()
    },
  }
}

const KNOWN: readonly ClusterState[] = ['quorate', 'at-risk', 'no-quorum', 'stopped']

/** Every member is accounted for, and the route to some is broken: the state may stay unknown. */
const isOutOfSight = ({ expected, observations }: ClusterMoment): boolean =>
  observations.filter(({ reachability }) => reachability !== 'unknown').length >= expected.length &&
  observations.some(({ reachability }) => reachability === 'tunnel-down')

/** Waits until members have answered, so that a command does not see a cluster that has just been found. */
async function settled(client: ConsoleClient, clusterId: string): Promise<void> {
  let knownAtMs = Infinity
  for (const endMs = performance.now() + SETTLE_TIMEOUT_MS; performance.now() < endMs;) {
    const [state, view] = await Promise.all([
      client.call('sandbox.state', { clusterId }),
      client.call('clusters.view', { clusterId }),
    ])
    const isCutOff = view.ok && isOutOfSight(view.value.moment)
    if (isCutOff || (view.ok && KNOWN.includes(view.value.derivation.state)))
      knownAtMs = Math.min(knownAtMs, performance.now())
    const haveAllAnswered =
      view.ok &&
      view.value.moment.expected.every(({ id }) =>
        view.value.moment.observations.some((each) => each.nodeId === id && each.reachability === 'ok'),
      )
    const isKnown =
      knownAtMs < Infinity &&
      view.ok &&
      view.value.moment.observations.length >= view.value.moment.expected.length &&
      (haveAllAnswered || performance.now() - knownAtMs > LATECOMERS_MS)
    // A move that an earlier console began may have ended long ago. The first look at it says.
    const isUnseen =
      state.ok &&
      state.value.operation?.kind === 'shards' &&
      isUnderWay(state.value.operation) &&
      state.value.operation.shards === undefined
    if (
      !state.ok ||
      (isKnown &&
        !isUnseen &&
        (state.value.phase === 'running' || (view.ok && view.value.derivation.state === 'stopped')))
    )
      return
    await sleep(LOOK_MS)
  }
}

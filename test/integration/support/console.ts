import path from 'node:path'
import { inspect } from 'node:util'
import { onTestFinished } from 'vitest'
import { fail, ok, type Result } from '#core/base'
import type { ClusterInfo } from '#contract/clusters'
import { LOOPBACK_SOCKET_PATH, loopbackProtocols, tokenInFragment } from '#contract/loopback'
import type { EventFilter, RecordedEvent } from '#contract/history'
import type { ManagedClusterState } from '#contract/managed'
import type { ClusterMoment } from '#core/observation'
import type { ProtocolName } from '#managed/core/machine'
import type { ClusterDerivation } from '#core/observe'
import { MEMORY_ONLY_SECRET_STORE } from '#contract/ports'
import { createConsole, type ConsoleOptions, type ConsoleService, type Notification } from '#console/service'
import { childProcesses } from '#console/hosts'
import { createClient, type Client } from '#managed/runtime/client'
import { channelPair, webSocketChannel } from '#wire/channel'
import { clientOver, createConsoleClient, type ConsoleClient } from '#wire/client'
import { CALM_TIMING, credentialsIn } from './agent-process'
import { built } from './built'
import { signerIn } from './cluster'
import { temporaryFolder } from './folders'
import { until } from './until'

export const value = <Value>(result: Result<Value>): Value => {
  if (!result.ok) throw new Error(`${result.error.code}: ${result.error.message}`)
  return result.value
}

export interface RunningConsole {
  readonly service: ConsoleService
  readonly client: ConsoleClient
  readonly logged: readonly string[]
  readonly notified: readonly Notification[]
}

/** A console in this process, its nodes as child processes, and a window's client joined to it in memory. */
export async function startConsole(
  dataDirectory = temporaryFolder(),
  change: Partial<ConsoleOptions> = {},
  whenOver: (end: () => Promise<void>) => void = onTestFinished,
): Promise<RunningConsole> {
  const logged: string[] = []
  const notified: Notification[] = []
  const add = (text: string): void => void logged.push(text)
  const log = { info: add, warn: add, error: add }
  const service = value(
    await createConsole({
      dataDirectory,
      version: '0.0.0-test',
      transport: 'loopback',
      forkAgent: childProcesses({ agentEntry: built.agentEntry, log }),
      programs: path.dirname(built.agentEntry),
      secrets: MEMORY_ONLY_SECRET_STORE,
      nativeBinding: null,
      firstCluster: false,
      log,
      nowMs: Date.now,
      notify: (each) => void notified.push(each),
      ...change,
    }),
  )
  const [near, far] = channelPair()
  service.connect(far)
  const client = clientOver(near)
  whenOver(async () => {
    client.close()
    await service.stop()
  })
  return { service, client, logged, notified }
}

/** For stories in which the leader changes only when the story says so. */
export const CALM: Pick<ConsoleOptions, 'forkAgent'> = {
  forkAgent: async (name) => {
    const forked = value(await childProcesses({ agentEntry: built.agentEntry, log: console })(name))
    return ok({
      ...forked,
      post: (message) => forked.post(message.kind === 'start-node' ? { ...message, timing: CALM_TIMING } : message),
    })
  },
}

export const startCalmConsole = (dataDirectory = temporaryFolder()): Promise<RunningConsole> =>
  startConsole(dataDirectory, CALM)

/** A client as a browser's page would be, from the address that was printed. */
export function clientOf(url: string): ConsoleClient {
  const { host, hash } = new URL(url)
  const client = createConsoleClient(
    (signal) =>
      new Promise((resolve) => {
        const socket = new WebSocket(`ws://${host}${LOOPBACK_SOCKET_PATH}`, [
          ...loopbackProtocols(tokenInFragment(hash) ?? ''),
        ])
        socket.addEventListener('open', () => resolve(ok(webSocketChannel(socket))))
        socket.addEventListener('error', () => resolve(fail('disconnected', 'The connection was refused.')))
        signal.addEventListener('abort', () => socket.close())
      }),
  )
  onTestFinished(() => client.close())
  return client
}

/** A cluster whose members have all elected the leader that it names. */
export async function createCluster(
  client: ConsoleClient,
  nodes: 1 | 3 | 4 | 5 | 7,
  name = `Cluster of ${nodes}`,
  protocol: ProtocolName = 'raft',
): Promise<ClusterInfo & { readonly leader: string }> {
  const info = value(await client.call('sandbox.create', { name, nodes, protocol }))
  return { ...info, leader: leaderOf(await untilState(client, info.id, 'quorate')) }
}

/** The newest first. */
export async function eventsOf(
  client: ConsoleClient,
  only: Partial<EventFilter> = {},
): Promise<readonly RecordedEvent[]> {
  const filter = {
    clusterId: null,
    nodeIds: [],
    kinds: [],
    severities: [],
    text: '',
    fromMs: null,
    toMs: null,
    ...only,
  }
  return value(await client.call('history.events', { filter, beforeId: null, limit: 200 })).events
}

export const stateOf = async (client: ConsoleClient, clusterId: string): Promise<ManagedClusterState> =>
  value(await client.call('sandbox.state', { clusterId }))
export const momentOf = async (client: ConsoleClient, clusterId: string): Promise<ClusterMoment> =>
  value(await client.call('clusters.view', { clusterId })).moment
export const derivationOf = async (client: ConsoleClient, clusterId: string): Promise<ClusterDerivation> =>
  value(await client.call('clusters.view', { clusterId })).derivation

/** A client of the cluster that decides, and signs, as it asks. */
export async function clientOn(console: ConsoleClient, clusterId: string): Promise<Client> {
  const { nodes, protocol, clientKeyFile, credentialsFile, shards } = await stateOf(console, clusterId)
  const signing = clientKeyFile === undefined ? {} : { signCommand: signerIn(clientKeyFile) }
  const client = createClient({
    credentials: credentialsIn(credentialsFile),
    members: nodes.map(({ nodeId, address, port }) => ({ nodeId, host: address, port })),
    protocol,
    isSharded: shards !== undefined,
    ...signing,
  })
  onTestFinished(() => {
    client.close()
  })
  return client
}

/** What the console knows of a cluster, for the message of a wait that failed. */
async function describeCluster(client: ConsoleClient, clusterId: string): Promise<string> {
  const { moment, derivation } = value(await client.call('clusters.view', { clusterId }))
  const managed = await client.call('sandbox.state', { clusterId })
  const line = (each: unknown): string => inspect(each, { depth: 4, breakLength: Infinity, compact: true })
  return [
    `state: ${derivation.state}`,
    ...derivation.issues.map(({ key, sentence }) => `issue ${key}: ${line(sentence)}`),
    `operation: ${line(managed.ok ? managed.value.operation : null)}`,
    ...moment.observations.map(
      ({ nodeId, reachability, groups, reason }) => `${nodeId}: ${reachability} ${line(groups[0] ?? reason)}`,
    ),
  ].join('\n')
}

/** Waits for a state of the cluster, and gives the leader. */
export async function untilState(
  client: ConsoleClient,
  clusterId: string,
  wanted: ClusterDerivation['state'],
  timeoutMs = 60_000,
): Promise<ClusterDerivation> {
  return until(
    `cluster to be ${wanted}`,
    timeoutMs,
    async () => {
      const derivation = await derivationOf(client, clusterId)
      return derivation.state === wanted ? derivation : undefined
    },
    () => describeCluster(client, clusterId),
  )
}

/** Waits until so many members have answered from now on, all with the same state. */
export async function untilLevel(client: ConsoleClient, clusterId: string, members: number): Promise<void> {
  const sinceMs = Date.now()
  await until(`equal states on ${members} members`, 60_000, async () => {
    const fresh = (await momentOf(client, clusterId)).observations.filter(
      ({ reachability, atMs }) => reachability === 'ok' && atMs > sinceMs,
    )
    return fresh.length === members && new Set(fresh.map(({ extras }) => extras['appliedHash'])).size === 1
  })
}

/** Waits until the console sees another leader than `dead`, in a cluster that is at risk. */
export const untilSucceeded = (client: ConsoleClient, clusterId: string, dead: string): Promise<ClusterDerivation> =>
  until(`a leader after ${dead}`, 60_000, async () => {
    const each = await derivationOf(client, clusterId)
    return each.state === 'at-risk' && 'value' in each.leader && ![null, dead].includes(each.leader.value) && each
  })

export function leaderOf(derivation: ClusterDerivation): string {
  const { leader } = derivation
  if ('unknown' in leader || leader.value === null) throw new Error('there is no leader')
  return leader.value
}

export { isAlive } from './alive'

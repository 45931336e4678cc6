/** Fake host and agents for the tests in this folder. Folders are real, ports are not. */
import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { fail, ok, present, type Result } from '#core/base'
import type { FromAgent, ToAgent } from '#contract/agent'
import type { ControlOutcome, MemberKind, ProtocolName } from '#managed/core/machine'
import { unreachableObservation, unknown, type NodeObservation } from '#core/observation'
import type { ProtocolOptions } from '#managed/core/protocols'
import type { ManagedClusterState } from '#contract/managed'
import { localFolder, type Agent, type AgentExit, type AgentSignal, type Host } from '../hosts'
import type { ClusterInfo, ClusterView } from '#contract/clusters'
import { derive } from '#core/observe'
import { NO_FLEET } from '../operations/gate/fleet.fixture'
import { Operations, type OperableCluster, type Participant } from '../operations'
import { ManagedCommands } from './commands'
import { resumeInterrupted } from './interrupted'
import { operableManagedCluster } from './verbs'
import type { ManagedClustersOptions } from './dependencies'
import { ManagedClusters } from './managed-clusters'

/** An in-memory process with configurable behaviour. Records the messages it receives. */
export class FakeAgent implements Agent {
  readonly startedWith = null
  readonly pid: number
  readonly name: string
  readonly received: ToAgent[] = []
  readonly signals: AgentSignal[] = []
  responds = true
  startsWith: FromAgent | null = { kind: 'ready', port: 1, recoveredEntries: 0 }
  stopsOnRequest = true
  /** Its response to a control request, or null for no response. */
  outcome: ControlOutcome | null = { kind: 'done' }
  /** Its response to an observe request. */
  observation: NodeObservation = baseObservation
  alive = true
  private readonly listeners: ((message: FromAgent) => void)[] = []
  private readonly exitListeners: ((exit: AgentExit) => void)[] = []

  constructor(pid: number, name: string) {
    this.pid = pid
    this.name = name
  }

  post(message: ToAgent): void {
    if (!this.alive) return
    this.received.push(message)
    setImmediate(() => this.react(message))
  }

  onMessage(listener: (message: FromAgent) => void): void {
    this.listeners.push(listener)
  }

  onExit(listener: (exit: AgentExit) => void): void {
    this.exitListeners.push(listener)
  }

  async signal(signal: AgentSignal): Promise<Result<null, 'wrong-state'>> {
    if (!this.alive) return fail('wrong-state', 'The process has just exited.')
    this.signals.push(signal)
    if (signal === 'SIGKILL') this.end({ code: null, signal })
    return ok(null)
  }

  emit(message: FromAgent): void {
    for (const listener of this.listeners) listener(message)
  }

  end(exit: AgentExit): void {
    if (!this.alive) return
    this.alive = false
    for (const listener of this.exitListeners) listener(exit)
  }

  private react(message: ToAgent): void {
    if (!this.alive) return
    if (message.kind === 'start-node' && this.startsWith) {
      this.emit(this.startsWith)
      if (this.startsWith.kind === 'failed') this.end({ code: 1, signal: null })
    } else if (message.kind === 'observe' && this.responds)
      this.emit({ kind: 'observation', id: message.id, observation: this.observation })
    else if (message.kind === 'control' && this.outcome)
      this.emit({ kind: 'control-outcome', id: message.id, outcome: this.outcome })
    else if (message.kind === 'stop' && this.stopsOnRequest) this.end({ code: 0, signal: null })
  }
}

export const baseObservation: NodeObservation = {
  ...unreachableObservation(
    { clusterId: 'other', nodeId: 'other', name: 'other', atMs: 0, source: { endpoint: 'none', path: 'simulated' } },
    'unknown',
    '',
  ),
  reachability: 'ok',
}

export function fakeHost(directory: string, start: Host['start'], change: Partial<Host> = {}): Host {
  let port = 20_000
  return {
    name: 'nowhere',
    address: '127.0.0.1',
    via: 'process',
    keepsAgents: false,
    start,
    close: () => {},
    setLock: async () => true,
    uninstall: async () => {},
    checkReachability: async () => ({ why: null, tookMs: 0 }),
    holdPort: async () => ok(null),
    portOwner: async () => null,
    folder: (name) => localFolder(path.join(directory, name)),
    folders: async () => ok(existsSync(directory) ? readdirSync(directory) : []),
    freePort: async () => ok((port += 1)),
    ...change,
  }
}

/** Returns the observation of a Raft member with 100 committed entries. */
export function raftObservation(
  nodeId: string,
  leaderId: string | null,
  members: Iterable<readonly [string, MemberKind]>,
  applied = 100n,
): NodeObservation {
  const at = (value: bigint) => ({ unit: 'entries', lineage: 'g', value }) as const
  const none = unknown('not-reported')
  return {
    ...baseObservation,
    nodeId,
    groups: [
      {
        groupId: 'g',
        role: nodeId === leaderId ? 'leader' : 'follower',
        fence: { kind: 'raft-term', value: 2n },
        leaderId,
        peers: [],
        members: [...members].map(([id, kind]) => ({
          id,
          name: id,
          address: 'a:1',
          voter: kind !== 'learner',
          ...(kind === 'witness' ? { witness: true } : {}),
        })),
        log: { firstAvailable: none, last: none, persisted: none, committed: at(100n), applied: at(applied) },
      },
    ],
  }
}

export type FakeConsole = ManagedClusters &
  Pick<ManagedCommands, keyof ManagedCommands> & {
    readonly operations: Operations
    readonly participants: Participant[]
  }

const ignore = (): void => {}
const EVENTS = { member: ignore, recovery: ignore, terms: ignore, options: ignore, upgrade: ignore, shards: ignore }

function operable(managed: ManagedClusters, clusterId: string): OperableCluster | null {
  const cluster = managed.cluster(clusterId)
  if (cluster === undefined) return null
  const info = { id: clusterId, name: cluster.file.name, isManaged: true, critical: false } as ClusterInfo
  const view = (moment = cluster.moment()) => ({ moment, derivation: derive(moment, moment.atMs) }) as ClusterView
  const resolveHost = async () => fail('host-not-found', 'There are no hosts.')
  return operableManagedCluster(info, () => view(), { managed, events: EVENTS, resolveHost })
}

/** Creates `ManagedClusters` with their operations and commands. Callbacks are no-ops unless given in `overrides`. */
export function managedClustersIn(
  directory: string,
  hostOf: ManagedClustersOptions['hostOf'],
  overrides: Partial<ManagedClustersOptions> = {},
): FakeConsole {
  const shared = { nowMs: Date.now, log: { info: ignore, warn: ignore, error: ignore } }
  const participants: Participant[] = []
  const managed: ManagedClusters = new ManagedClusters({
    ...shared,
    directory,
    hostOf,
    zoneOf: () => null,
    onObservation: ignore,
    onState: ignore,
    onMembers: ignore,
    onStarted: (clusterId) => resumeInterrupted(present(managed.cluster(clusterId), 'it has started'), operations),
    onLoadState: ignore,
    onLoadSample: ignore,
    ...overrides,
  })
  const operations = new Operations({
    ...shared,
    directory: path.join(directory, '.operations'),
    fleet: NO_FLEET,
    cluster: async (clusterId) => operable(managed, clusterId),
    settings: () => ({ mode: 'operate', services: {}, operatorUser: null, replicationUser: null, lacksSecret: false }),
    logins: async () => ({ operator: null, replication: null }),
    shell: () => Promise.reject(new Error('There are no hosts.')),
    participants: () => participants,
    requireApproval: () => null,
    audit: ignore,
  })
  operations.subscribe((run) => managed.cluster(run.plan.clusterId)?.operations.follow(run))
  operations.watch()
  const close = managed.close.bind(managed)
  return Object.assign(managed, new ManagedCommands(managed, operations, 'ann'), {
    operations,
    participants,
    close: () => operations.close().then(close),
  })
}

/** Registers a cleanup function: vitest's `onTestFinished`. */
type AtEnd = (end: () => Promise<void> | void) => void

/** Like `managedClustersIn`, but polled until the test ends. */
export function polledManagedClusters(atEnd: AtEnd, ...given: Parameters<typeof managedClustersIn>): FakeConsole {
  const clusters = managedClustersIn(...given)
  const rounds = setInterval(() => clusters.poll(), 20)
  atEnd(async () => {
    clearInterval(rounds)
    await clusters.close()
  })
  return clusters
}

/** Creates a temporary folder and a fake host for one test. `agents` lists the processes that the host has started. */
export function fakeEnvironment<Made extends FakeAgent>(
  atEnd: AtEnd,
  make: (pid: number, name: string) => Made,
  onStart: (agent: Made) => void = () => {},
) {
  const directory = mkdtempSync(path.join(tmpdir(), 'quorate-sandbox-'))
  atEnd(() => rmSync(directory, { recursive: true, force: true }))
  const agents: FakeAgent[] = []
  const host = fakeHost(directory, async (name) => {
    const agent = make(agents.length, name)
    agents.push(agent)
    onStart(agent)
    return agent.alive ? ok(agent) : fail('start-failed', 'The system has no processes left.')
  })
  return { directory, host, agents }
}

export async function startCluster(
  clusters: ManagedClusters,
  protocol: ProtocolName = 'raft',
  nodes = 3,
  options?: ProtocolOptions,
): Promise<string> {
  const created = await clusters.create('Story', nodes, protocol, options)
  const started = created.ok ? await clusters.start(created.value.clusterId) : created
  if (!created.ok || !started.ok) throw new Error(JSON.stringify(started))
  return created.value.clusterId
}

export function stateIn(clusters: ManagedClusters, clusterId: string): ManagedClusterState {
  const state = clusters.state(clusterId)
  if (!state.ok) throw new Error(state.error.message)
  return state.value
}

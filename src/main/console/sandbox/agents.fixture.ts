/** A host and its agents, made up for the tests of this folder. Folders are real, ports are not. */
import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { fail, ok, type Result } from '../../../core/base'
import type { FromAgent, ToAgent } from '../../../contract/agent'
import type { ControlOutcome, MemberKind, ProtocolName } from '../../../core/machine'
import { silentObservation, unknown, type NodeObservation } from '../../../core/observation'
import type { ProtocolOptions } from '../../../core/protocols'
import type { SandboxState } from '../../../contract/sandbox'
import { localFolder, type Agent, type AgentExit, type AgentSignal, type Host } from '../hosts'
import type { SandboxOptions } from './owner'
import { Sandbox } from './sandbox'

/** A process made up in memory: it does what its behaviour says, and keeps what was said to it. */
export class FakeAgent implements Agent {
  readonly startedWith = null
  readonly pid: number
  readonly name: string
  readonly heard: ToAgent[] = []
  readonly signals: AgentSignal[] = []
  answers = true
  startsWith: FromAgent | null = { kind: 'ready', port: 1, recoveredEntries: 0 }
  stopsWhenAsked = true
  /** What it answers to a control; null for nothing. */
  outcome: ControlOutcome | null = { kind: 'done' }
  /** What it says of itself when observed. */
  word: NodeObservation = said
  alive = true
  private readonly listeners: ((message: FromAgent) => void)[] = []
  private readonly exitListeners: ((exit: AgentExit) => void)[] = []

  constructor(pid: number, name: string) {
    this.pid = pid
    this.name = name
  }

  post(message: ToAgent): void {
    if (!this.alive) return
    this.heard.push(message)
    setImmediate(() => this.react(message))
  }

  onMessage(listener: (message: FromAgent) => void): void {
    this.listeners.push(listener)
  }

  onExit(listener: (exit: AgentExit) => void): void {
    this.exitListeners.push(listener)
  }

  async signal(signal: AgentSignal): Promise<Result<null, 'wrong-state'>> {
    if (!this.alive) return fail('wrong-state', 'The process has just ended.')
    this.signals.push(signal)
    if (signal === 'SIGKILL') this.end({ code: null, signal })
    return ok(null)
  }

  say(message: FromAgent): void {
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
      this.say(this.startsWith)
      if (this.startsWith.kind === 'failed') this.end({ code: 1, signal: null })
    } else if (message.kind === 'observe' && this.answers)
      this.say({ kind: 'observation', id: message.id, observation: this.word })
    else if (message.kind === 'control' && this.outcome)
      this.say({ kind: 'control-outcome', id: message.id, outcome: this.outcome })
    else if (message.kind === 'stop' && this.stopsWhenAsked) this.end({ code: 0, signal: null })
  }
}

export const said: NodeObservation = {
  ...silentObservation(
    { clusterId: 'other', nodeId: 'other', name: 'other', atMs: 0, source: { endpoint: 'none', path: 'simulated' } },
    'unknown',
    '',
  ),
  reachability: 'ok',
}

export function madeUpHost(directory: string, start: Host['start'], change: Partial<Host> = {}): Host {
  let port = 20_000
  return {
    name: 'nowhere',
    address: '127.0.0.1',
    via: 'process',
    keepsAgents: false,
    start,
    close: () => {},
    claim: async () => true,
    leave: async () => {},
    tryReach: async () => ({ why: null, tookMs: 0 }),
    holdPort: async () => ok(null),
    portOwner: async () => null,
    folder: (name) => localFolder(path.join(directory, name)),
    folders: async () => ok(existsSync(directory) ? readdirSync(directory) : []),
    freePort: async () => ok((port += 1)),
    ...change,
  }
}

/** What a member of a Raft group says while 100 entries are committed. */
export function wordOf(
  nodeId: string,
  leaderId: string | null,
  members: Iterable<readonly [string, MemberKind]>,
  applied = 100n,
): NodeObservation {
  const at = (value: bigint) => ({ unit: 'entries', lineage: 'g', value }) as const
  const none = unknown('not-reported')
  return {
    ...said,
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

/** The local clusters of a console that hears only what is named in `heard`. */
export const sandboxIn = (
  directory: string,
  hostOf: SandboxOptions['hostOf'],
  heard: Partial<SandboxOptions> = {},
): Sandbox =>
  new Sandbox({
    directory,
    hostOf,
    zoneOf: () => null,
    nowMs: Date.now,
    log: { info: () => {}, warn: () => {}, error: () => {} },
    onObservation: () => {},
    onState: () => {},
    onMembers: () => {},
    onLoadState: () => {},
    onLoadSample: () => {},
    ...heard,
  })

/** Does something at the end of a test: `onTestFinished` of vitest. */
type AtEnd = (end: () => Promise<void> | void) => void

/** The same, asked in rounds for as long as the test takes. */
export function askedSandbox(atEnd: AtEnd, ...given: Parameters<typeof sandboxIn>): Sandbox {
  const sandbox = sandboxIn(...given)
  const rounds = setInterval(() => sandbox.ask(), 20)
  atEnd(async () => {
    clearInterval(rounds)
    await sandbox.close()
  })
  return sandbox
}

/** A folder and a host that go with the test. `agents` are the processes that the host has started. */
export function madeUpHome<Made extends FakeAgent>(
  atEnd: AtEnd,
  make: (pid: number, name: string) => Made,
  onStart: (agent: Made) => void = () => {},
) {
  const directory = mkdtempSync(path.join(tmpdir(), 'quorate-sandbox-'))
  atEnd(() => rmSync(directory, { recursive: true, force: true }))
  const agents: FakeAgent[] = []
  const host = madeUpHost(directory, async (name) => {
    const agent = make(agents.length, name)
    agents.push(agent)
    onStart(agent)
    return agent.alive ? ok(agent) : fail('start-failed', 'The system has no processes left.')
  })
  return { directory, host, agents }
}

export async function startCluster(
  sandbox: Sandbox,
  protocol: ProtocolName = 'raft',
  nodes = 3,
  options?: ProtocolOptions,
): Promise<string> {
  const created = await sandbox.create('Story', nodes, protocol, options)
  const started = created.ok ? await sandbox.start(created.value.clusterId) : created
  if (!created.ok || !started.ok) throw new Error(JSON.stringify(started))
  return created.value.clusterId
}

export function stateIn(sandbox: Sandbox, clusterId: string): SandboxState {
  const state = sandbox.state(clusterId)
  if (!state.ok) throw new Error(state.error.message)
  return state.value
}

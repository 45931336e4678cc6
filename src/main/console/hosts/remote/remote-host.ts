/** A remote machine as a `Host`, accessed through its host daemon. Responses are untrusted and are validated. */
import * as v from 'valibot'
import { localizedSchema } from '#contract/texts'
import { english, fail, localize, ok, t, textOf, type Failure, type Result, type Text } from '#core/base'
import {
  AGENT_LIMITS,
  parseFromAgent,
  parseToAgent,
  type FromAgent,
  type NodeStart,
  type ToAgent,
} from '#contract/agent'
import type { CallName, InputOf } from '#contract/define'
import type { EndedAgent, HostDaemonContract, HostDaemonEvent } from '#contract/host-daemon'
import { isUnsupportedRelease, OLDEST_PEER } from '#contract/releases'
import type { Channel } from '#wire/channel'
import { createClient, type ClientOf } from '#wire/client'
import {
  isHostAccessError,
  type Agent,
  type AgentExit,
  type AgentSignal,
  type Folder,
  type Host,
  type HostCode,
  type HostAccessCode,
  type Route,
  type ReachabilityResult,
} from '../host'
import { readBacklog } from './backlog'
import { DaemonRoute } from './daemon-route'
import { isWithin } from './paths'
import {
  exitReason,
  newerBuild,
  readStartRecord,
  replaceStartRecord,
  rebootReason,
  type StartRecord,
} from './start-record'
import { waitUntil } from '../../platform/time/wait'

export interface RemoteHostOptions {
  readonly name: string
  readonly address: string
  /** Directory that holds the cluster folders, in the host's path syntax. */
  readonly directory: string
  /** Returns the version of the programs that this console installs. */
  readonly program: () => Promise<string>
  /** Returns their build, for the start records in the member folders. If absent, no records are written. */
  readonly build?: () => Promise<string>
  /** Connects to the host daemon. Called again after every disconnect. */
  /** Its failures name the host, or the jump host that failed. */
  readonly connectDaemon: () => Promise<Result<Channel>>
  /** Checks the SSH connections on the route. Absent if there are none. */
  readonly findBreak?: Route['findBreak']
  readonly log: { warn(text: string): void }
}

const count = v.pipe(v.number(), v.integer(), v.minValue(1))
const text = v.pipe(v.string(), v.maxLength(64 * 1024))
const ended = { name: text, pid: count, code: v.nullable(v.number()), signal: v.nullable(text) }
/** Invalid events tolerated before the daemon is quarantined. */
const INVALID_EVENTS_MAX = 20
const QUARANTINE_MS = 60_000
/** Well above the number of clusters on a host. */
const FOLDERS_MAX = 1_024
const AGENTS_MAX = 1_024
/** Check interval while waiting for an agent to stop. */
const STOP_CHECK_INTERVAL_MS = 20
const daemonEventSchema: v.GenericSchema<unknown, HostDaemonEvent> = v.variant('kind', [
  v.object({
    kind: v.literal('here'),
    bootId: text,
    running: v.array(v.object({ name: text, pid: count })),
    ended: v.array(v.object(ended)),
    checksPrograms: v.exactOptional(v.literal(true)),
  }),
  v.object({ kind: v.literal('said'), name: text, pid: count, message: v.unknown() }),
  v.object({ kind: v.literal('ended'), ...ended }),
])
const startedSchema = v.object({ pid: count, program: text, startedWith: v.unknown(), ready: v.unknown() })

const accessFailure = (failure: Failure, message = textOf(failure, 'message')): Result<never, HostAccessCode> =>
  fail(isHostAccessError(failure.code) ? failure.code : 'unreachable', message, textOf(failure, 'hint'))

// These count as failures of access: the member runs on, in a state that this console does not know.
const oldDaemon = (host: string): Result<never, HostAccessCode> =>
  fail(
    'unreachable',
    t`The host daemon on ${host} is older than Quorate ${OLDEST_PEER}: stop the clusters on that host, close their consoles for a minute, and start the clusters again.`,
  )
const oldAgent = (host: string, { build }: StartRecord): Result<never, HostAccessCode> =>
  fail(
    'unreachable',
    t`The member on ${host} runs Quorate ${build.replace(/,.*/, '')}, which is too old: upgrade the cluster with Quorate ${OLDEST_PEER}, or stop it and start it again.`,
  )

export class RemoteHost implements Host {
  readonly via = 'ssh'
  readonly keepsAgents = true
  readonly route: DaemonRoute
  private readonly options: RemoteHostOptions
  private readonly agents = new Map<string, RemoteAgent>()
  /** Exited agents by name. Another console may restart them. */
  private readonly exitedAgents = new Map<string, RemoteAgent>()
  private invalidEvents = 0
  private quarantinedUntilMs = 0
  private bootId: string | null = null
  /** A daemon states no release. One that does not verify the programs that it starts is too old. */
  private isDaemonTooOld = false
  /** PID of each running agent, as reported by the daemon. */
  private running = new Map<string, number>()
  /** Agents that had already exited when the connection was established. Null until then. */
  private exitedBeforeConnect: readonly EndedAgent[] | null = null
  private client: ClientOf<HostDaemonContract> | null = null
  /** Result of the last connection attempt. */
  private lastConnectResult: Promise<Result<unknown>> = Promise.resolve(ok(null))

  constructor(options: RemoteHostOptions) {
    this.options = options
    this.route = new DaemonRoute(options.name, options.findBreak ?? (() => Promise.resolve(null)))
  }

  get name(): string {
    return this.options.name
  }

  get address(): string {
    return this.options.address
  }

  folder(name: string): Folder {
    const at = (file?: string): string =>
      [this.options.directory, name, ...(file === undefined ? [] : [file])].join('/')
    return {
      path: at,
      readPrivate: async (file) => {
        const read = await this.call('folder.readPrivate', { folder: name, file }, v.nullable(text))
        return read.ok ? read.value : null
      },
      write: (file, content) => this.call('folder.write', { folder: name, file, text: content }, v.null()),
      makeKey: (file, type) => this.call('folder.makeKey', { folder: name, file, type }, text),
      protect: (file) =>
        this.call('folder.protect', { folder: name, file }, v.picklist(['missing', 'private', 'open'])),
      remove: async (except = []) => {
        const stopped = await this.stopAgents(name)
        return stopped.ok ? this.call('folder.remove', { folder: name, kept: [...except] }, v.null()) : stopped
      },
    }
  }

  folders(): Promise<Result<readonly string[], HostCode>> {
    return this.call(
      'folders.list',
      {},
      v.pipe(v.array(v.pipe(v.string(), v.regex(/^[a-z0-9][a-z0-9-]{0,63}$/))), v.maxLength(FOLDERS_MAX)),
    )
  }

  /** An unreachable host counts as granting the lock, so it blocks no console. */
  async setLock(name: string, isHeld: boolean): Promise<boolean> {
    const locked = await this.call('folder.claim', { folder: name, isHeld }, v.boolean())
    return !locked.ok || locked.value
  }

  freePort(taken: ReadonlySet<number>): Promise<Result<number, HostCode>> {
    return this.call('port.free', { address: this.address, taken: [...taken] }, v.pipe(count, v.maxValue(65_535)))
  }

  async checkReachability(address: string, port: number): Promise<ReachabilityResult> {
    const checked = await this.call(
      'port.try',
      { address, port },
      v.object({ why: v.nullable(text), localized: localizedSchema, tookMs: v.pipe(v.number(), v.minValue(0)) }),
    )
    return checked.ok ? checked.value : localize({ why: textOf(checked.error, 'message'), tookMs: 0 })
  }

  holdPort(port: number, isHeld: boolean): Promise<Result<null, HostCode>> {
    return this.call('port.hold', { address: this.address, port, isHeld }, v.null())
  }

  async portOwner(port: number): Promise<string | null> {
    const owner = await this.call('port.owner', { port }, v.nullable(text))
    return owner.ok ? owner.value : null
  }

  start(name: string): ReturnType<Host['start']> {
    return this.startOrAdopt(name, false)
  }

  async find(name: string): ReturnType<Host['start']> {
    const startRecord = await readStartRecord(this, name)
    if (this.exitedBeforeConnect === null || this.running.has(name)) return this.startOrAdopt(name, true)
    return fail('start-failed', this.whyDown(name, startRecord) ?? t`The process was stopped.`)
  }

  /** Returns why the agent is down, or null if it was stopped on request. */
  private whyDown(name: string, startRecord: StartRecord | null): Text | null {
    return (
      rebootReason(startRecord, this, this.bootId) ??
      exitReason(
        this.exitedBeforeConnect?.find((each) => each.name === name),
        this,
      )
    )
  }

  async stopAgents(folder: string): Promise<Result<null, HostCode>> {
    // The daemon reports its running agents before it responds to any request.
    const reached = await this.folders()
    if (!reached.ok) return reached
    const remaining = () => [...this.running].flatMap(([name, pid]) => (isWithin(folder, name) ? [{ name, pid }] : []))
    for (const signal of ['SIGCONT', 'SIGKILL'] as const) {
      for (const { name, pid } of remaining())
        void Promise.all([
          this.call('agent.signal', { name, pid, signal }, v.null()),
          this.send(name, pid, { kind: 'stop' }),
        ])
      await waitUntil(() => remaining().length === 0, {
        timeoutMs: AGENT_LIMITS.stopTimeoutMs,
        intervalMs: STOP_CHECK_INTERVAL_MS,
      })
    }
    return remaining().length === 0
      ? ok(null)
      : this.unreachable({ code: 'unreachable', ...localize({ message: t`a process on the host did not exit.` }) })
  }

  private async startOrAdopt(name: string, onlyLooks: boolean): ReturnType<Host['start']> {
    const wanted = await this.options.program()
    if (this.isDaemonTooOld) return oldDaemon(this.name)
    const started = await this.call('agent.start', { name, program: wanted, onlyLooks }, startedSchema)
    // On a new connection, the daemon describes itself only just before this response.
    if (this.isDaemonTooOld) return oldDaemon(this.name)
    if (!started.ok)
      return {
        ok: false,
        error: { ...started.error, code: isHostAccessError(started.error.code) ? started.error.code : 'start-failed' },
      }
    const { pid, program, startedWith, ready } = started.value
    const before = parseToAgent(startedWith)
    const agent = new RemoteAgent({
      pid,
      isOutdated: program !== wanted,
      startedWith: typeof before !== 'string' && before.kind === 'start-node' ? before : null,
      ready: parseFromAgent(ready),
      send: (message) => this.send(name, pid, message),
      signal: async (signal) => {
        const sent = await this.call('agent.signal', { name, pid, signal }, v.null())
        return sent.ok || !isHostAccessError(sent.error.code)
          ? (sent as Awaited<ReturnType<Agent['signal']>>)
          : fail('wrong-state', textOf(sent.error, 'message'), textOf(sent.error, 'hint'))
      },
    })
    this.agents.set(name, agent)
    this.exitedAgents.delete(name)
    const build = await this.options.build?.()
    if (build === undefined) return ok(agent)
    if (program !== wanted) {
      const record = await readStartRecord(this, name)
      if (record?.program === program && isUnsupportedRelease(record.build)) {
        this.agents.delete(name)
        return oldAgent(this.name, record)
      }
      agent.newerBuild = newerBuild(record, program, build)
    } else if (startedWith === null && !onlyLooks) {
      const why = this.whyDown(name, await replaceStartRecord(this, name, { bootId: this.bootId, program, build }))
      agent.whyDown = why && english(why)
    }
    return ok(agent)
  }

  /** Reads the observations of member `name` after `fromMs` from the daemon's backlog. */
  backlog(name: string, fromMs: number, nowMs: () => number): ReturnType<typeof readBacklog> {
    return readBacklog(
      async (afterMs) => {
        const page = await this.call(
          'agent.backlog',
          { name, afterMs },
          v.object({ nowMs: v.pipe(v.number(), v.finite()), packed: v.nullable(v.string()) }),
        )
        return page.ok ? page.value : null
      },
      fromMs,
      nowMs,
    )
  }

  async uninstall(): Promise<void> {
    await this.call('keeper.leave', {}, v.boolean())
    // Reconnecting would install the daemon again.
    this.close()
  }

  /** Reconnects immediately, skipping the current backoff. */
  retry(): void {
    this.client?.retry()
  }

  /** Disconnects. The agents keep running. */
  close(): void {
    this.client?.close()
    this.client = null
  }

  /** Sends a message to an agent. `observe` and `control` get a response; all others are fire-and-forget. */
  private async send(name: string, pid: number, message: ToAgent): Promise<void> {
    const result = await this.call('agent.tell', { name, pid, message }, v.unknown())
    const reply = result.ok && result.value !== null ? parseFromAgent(result.value) : null
    if (reply !== null) this.agents.get(name)?.emitMessage(reply)
    else if (!result.ok && message.kind === 'control')
      this.agents
        .get(name)
        ?.emitMessage({ kind: 'control-outcome', id: message.id, outcome: { kind: 'unknown', why: 'timed-out' } })
  }

  private ensureClient(): ClientOf<HostDaemonContract> {
    if (this.client !== null) return this.client
    const client = createClient<HostDaemonContract>(() => {
      const reached = this.options.connectDaemon()
      this.lastConnectResult = reached
      return reached
    })
    this.client = client
    this.route.attach(client)
    client.open('agents.watch', {}, (event) => this.receive(event))
    return client
  }

  /** Calls the daemon, waiting for at most one connection attempt. A request is never resent. */
  private async call<Name extends CallName<HostDaemonContract>, Output>(
    name: Name,
    input: InputOf<HostDaemonContract[Name]>,
    schema: v.GenericSchema<unknown, Output>,
  ): Promise<Result<Output, HostCode>> {
    if (performance.now() < this.quarantinedUntilMs)
      return this.unreachable({
        code: 'internal',
        ...localize({ message: t`its host daemon sent an invalid response.` }),
      })
    const client = this.ensureClient()
    if (client.state !== 'connected') {
      const reached = await this.lastConnectResult
      if (!reached.ok) return accessFailure(reached.error)
    }
    const response = await client.call(name, input)
    if (!response.ok)
      return HOST_CODES.includes(response.error.code)
        ? { ok: false, error: response.error as Failure<HostCode> }
        : this.unreachable(response.error)
    const parsed = v.safeParse(schema, response.value, { abortEarly: true })
    return parsed.success
      ? ok(parsed.output)
      : this.unreachable({
          code: 'internal',
          ...localize({ message: t`its host daemon sent an unexpected response.` }),
        })
  }

  private unreachable(failure: Failure): Result<never, HostAccessCode> {
    return accessFailure(failure, t`${this.name}: ${textOf(failure, 'message')}`)
  }

  /** Quarantines the daemon for a while if it keeps sending invalid events. */
  private countInvalidEvent(): void {
    this.invalidEvents += 1
    if (this.invalidEvents < INVALID_EVENTS_MAX) return
    this.invalidEvents = 0
    this.quarantinedUntilMs = performance.now() + QUARANTINE_MS
    this.options.log.warn(
      `The host daemon on ${this.name} sent an invalid response. Retrying in ${QUARANTINE_MS / 1000} s.`,
    )
    this.close()
  }

  private receive(received: unknown): void {
    const parsed = v.safeParse(daemonEventSchema, received, { abortEarly: true })
    if (!parsed.success) return this.countInvalidEvent()
    const event = parsed.output
    if (event.kind === 'here') this.reconcile(event)
    else {
      if (event.kind === 'ended') this.running.delete(event.name)
      else if (this.running.size < AGENTS_MAX) this.running.set(event.name, event.pid)
      const agent = this.agents.get(event.name)
      if (agent?.pid !== event.pid) return this.handleExternalRestart(event)
      if (event.kind === 'ended') this.ended(event.name, agent, event)
      else {
        const message = parseFromAgent(event.message)
        if (message !== null) agent.emitMessage(message)
      }
    }
  }

  /**
   * Handles an agent restarted by another console. It is adopted only once it is ready, which means that console has
   * configured it.
   */
  private handleExternalRestart(event: Exclude<HostDaemonEvent, { kind: 'here' }>): void {
    if (event.kind !== 'said' || parseFromAgent(event.message)?.kind !== 'ready') return
    this.exitedAgents.get(event.name)?.emitExternalRestart()
    this.exitedAgents.delete(event.name)
  }

  /** Finds the agents that exited while the connection was down. */
  private reconcile({ bootId, running, ended, checksPrograms }: Extract<HostDaemonEvent, { kind: 'here' }>): void {
    const wasRestarted = this.bootId !== null && this.bootId !== bootId
    this.bootId = bootId
    this.isDaemonTooOld = checksPrograms !== true
    this.running = new Map(running.slice(0, AGENTS_MAX).map(({ name, pid }) => [name, pid]))
    this.exitedBeforeConnect = ended
    for (const [name, agent] of [...this.agents]) {
      if (running.some((each) => each.name === name && each.pid === agent.pid)) continue
      const result = ended.find((each) => each.name === name && each.pid === agent.pid)
      const why = wasRestarted ? t`${this.name} was restarted.` : t`All Quorate processes on ${this.name} exited.`
      this.ended(name, agent, result ?? { code: null, signal: null, why: english(why) })
    }
  }

  private ended(name: string, agent: RemoteAgent, { code, signal, why }: AgentExit & Partial<EndedAgent>): void {
    this.agents.delete(name)
    this.exitedAgents.set(name, agent)
    agent.emitExit(why === undefined ? { code, signal } : { code, signal, why })
  }
}

const HOST_CODES: readonly string[] = ['port-in-use', 'no-space', 'start-failed', 'unreachable'] satisfies HostCode[]

interface RemoteAgentOptions {
  readonly pid: number
  readonly isOutdated: boolean
  readonly startedWith: NodeStart | null
  readonly ready: FromAgent | null
  readonly send: (message: ToAgent) => Promise<void>
  readonly signal: Agent['signal']
}

class RemoteAgent implements Agent {
  readonly pid: number
  readonly isOutdated: boolean
  readonly startedWith: NodeStart | null
  readonly signal: (signal: AgentSignal) => ReturnType<Agent['signal']>
  newerBuild: string | null = null
  whyDown: string | null = null
  private readonly send: RemoteAgentOptions['send']
  /** Messages received before the first listener was registered. */
  private buffered: FromAgent[] | null
  private readonly listeners: ((message: FromAgent) => void)[] = []
  private readonly exitListeners: ((exit: AgentExit) => void)[] = []
  private exit: AgentExit | null = null
  private restartListener: (() => void) | null = null

  constructor({ pid, isOutdated, startedWith, ready, send, signal }: RemoteAgentOptions) {
    this.pid = pid
    this.isOutdated = isOutdated
    this.startedWith = startedWith
    this.send = send
    this.signal = signal
    this.buffered = ready === null ? [] : [ready]
  }

  post(message: ToAgent): void {
    if (this.exit === null) void this.send(message)
  }

  onMessage(listener: (message: FromAgent) => void): void {
    this.listeners.push(listener)
    // Deferred so that all listeners can register first.
    queueMicrotask(() => {
      const early = this.buffered ?? []
      this.buffered = null
      for (const message of early) this.emitMessage(message)
    })
  }

  onExternalRestart(listener: () => void): void {
    this.restartListener = listener
  }

  emitExternalRestart(): void {
    this.restartListener?.()
  }

  onExit(listener: (exit: AgentExit) => void): void {
    if (this.exit === null) this.exitListeners.push(listener)
    else listener(this.exit)
  }

  emitMessage(message: FromAgent): void {
    if (this.buffered !== null) this.buffered.push(message)
    else for (const listener of this.listeners) listener(message)
  }

  emitExit(exit: AgentExit): void {
    if (this.exit !== null) return
    this.exit = exit
    for (const listener of this.exitListeners) listener(exit)
  }
}

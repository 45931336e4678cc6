/**
 * The host daemon supervises a host's members on behalf of all connected consoles. It serves the machine's local `Host`
 * remotely: its agents outlive a console, and the next console adopts them.
 */
import { fail, ok, t, type Result } from '#core/base'
import { parseToAgent, type FromAgent, type NodeStart, type ToAgent } from '#contract/agent'
import type { EndedAgent, HostDaemonContract, HostDaemonEvent, StartedAgent } from '#contract/host-daemon'
import type { Handlers, StreamSink } from '#wire/handlers'
import type { Agent, Host, HostCode } from '../host'
import { holdPort } from '../local/reachability'
import { Backlog } from './backlog'
import { isWithin } from './paths'

const LIMITS = {
  /** Exit records retained for agents that exited unobserved. The oldest are dropped. */
  endedMax: 64,
  /** Pending requests to agents. */
  questionsMax: 1_024,
} as const

export interface HostDaemonOptions {
  readonly host: Host
  readonly bootId: string
  /** The daemon's own program version. */
  readonly program: string
  /** Returns an unused port on the address. */
  readonly freePort: (address: string, taken: ReadonlySet<number>) => ReturnType<Host['freePort']>
  /** Removes all Quorate files from this host and exits. Returns false if a cluster still has a folder here. */
  readonly uninstall: () => boolean
}

interface RunningAgent {
  readonly agent: Agent
  readonly program: string
  startedWith: NodeStart | null
  isLoad: boolean
  ready: FromAgent | null
}

export class HostDaemon {
  private readonly options: HostDaemonOptions
  private readonly running = new Map<string, RunningAgent>()
  private readonly starting = new Map<string, Promise<Result<RunningAgent, HostCode>>>()
  private readonly ended = new Map<string, EndedAgent>()
  private readonly backlogs = new Map<string, Backlog>()
  /** The console connection that holds each cluster's lock. */
  private readonly locks = new Map<string, object>()
  private readonly watchers = new Set<StreamSink<HostDaemonEvent>>()
  /** Keyed by the daemon's own request id, because each console numbers its requests independently. */
  private readonly pendingRequests = new Map<
    number,
    { readonly agent: Agent; readonly resolve: (reply: FromAgent | null) => void }
  >()
  private nextRequestId = 1

  constructor(options: HostDaemonOptions) {
    this.options = options
  }

  /** True if no agent is running or starting. */
  get isEmpty(): boolean {
    return this.running.size === 0 && this.starting.size === 0
  }

  /** True if a member failed recently, and its backlog would be lost with this process. */
  get hasRecentFailure(): boolean {
    return [...this.backlogs.values()].some(({ hasRecentFailure }) => hasRecentFailure)
  }

  get isWatched(): boolean {
    return this.watchers.size > 0
  }

  /** Returns the handlers for one connection. */
  handlers(): Handlers<HostDaemonContract> {
    const { host, freePort } = this.options
    const caller = {}
    return {
      'folders.list': () => host.folders(),
      'folder.readPrivate': async ({ folder, file }) => ok(await host.folder(folder).readPrivate(file)),
      'folder.write': ({ folder, file, text }) => host.folder(folder).write(file, text),
      'folder.makeKey': ({ folder, file, type }) => host.folder(folder).makeKey(file, type),
      'folder.protect': ({ folder, file }) => host.folder(folder).protect(file),
      'folder.remove': ({ folder, kept }) => {
        this.dropBacklogs(folder)
        return host.folder(folder).remove(kept)
      },
      'folder.claim': ({ folder, isHeld }) => ok(this.setLock(folder, isHeld, caller)),
      'port.free': ({ address, taken }) => freePort(address, new Set(taken)),
      'port.try': async ({ address, port }) => ok(await host.checkReachability(address, port)),
      'port.hold': ({ address, port, isHeld }) => holdPort(address, port, isHeld),
      'port.owner': async ({ port }) => ok(await host.portOwner(port)),
      'agent.start': ({ name, program, onlyLooks = false }) =>
        this.start(name, program ?? this.options.program, onlyLooks),
      'agent.tell': ({ name, pid, message }) => this.forward(name, pid, message),
      'agent.backlog': ({ name, afterMs }) =>
        ok({ nowMs: performance.now(), packed: this.backlogs.get(name)?.page(afterMs) ?? null }),
      'agent.signal': async ({ name, pid, signal }) =>
        (await this.find(name, pid)?.agent.signal(signal)) ?? processExited(),
      'keeper.leave': () => ok(this.isEmpty && this.options.uninstall()),
      'agents.watch': (_input, sink) => {
        const running = [...this.running].map(([name, { agent }]) => ({ name, pid: agent.pid }))
        sink.push({
          kind: 'here',
          bootId: this.options.bootId,
          running,
          ended: [...this.ended.values()],
          checksPrograms: true,
        })
        this.watchers.add(sink)
        return ok(() => {
          for (const [folder, holder] of this.locks) if (holder === caller) this.locks.delete(folder)
          this.removeWatcher(sink)
        })
      },
    }
  }

  private setLock(folder: string, isHeld: boolean, caller: object): boolean {
    if ((this.locks.get(folder) ?? caller) !== caller) return false
    if (isHeld) this.locks.set(folder, caller)
    else this.locks.delete(folder)
    return true
  }

  private find(name: string, pid: number): RunningAgent | undefined {
    const running = this.running.get(name)
    return running?.agent.pid === pid ? running : undefined
  }

  private async start(name: string, program: string, onlyLooks: boolean): Promise<Result<StartedAgent, HostCode>> {
    let starting = this.starting.get(name)
    const known = this.running.get(name)
    if (known === undefined && onlyLooks) return fail('start-failed', t`The process has just exited.`)
    if (known !== undefined) {
      // An earlier console may have paused it.
      if (!onlyLooks) void known.agent.signal('SIGCONT')
      starting = Promise.resolve(ok(known))
    } else if (starting === undefined) {
      starting = this.launch(name, program)
      this.starting.set(name, starting)
      void starting.finally(() => this.starting.delete(name))
    }
    const started = await starting
    if (!started.ok) return started
    const { agent, program: running, startedWith, ready } = started.value
    return ok({ pid: agent.pid, program: running, startedWith, ready, knowsShards: true })
  }

  private async launch(name: string, program: string): Promise<Result<RunningAgent, HostCode>> {
    const started = await this.options.host.start(name, program)
    if (!started.ok) return started
    const agent = started.value
    const running: RunningAgent = { agent, program, startedWith: null, isLoad: false, ready: null }
    this.running.set(name, running)
    this.ended.delete(name)
    agent.onMessage((message) => {
      if (message.kind === 'ready') running.ready = message
      const isReply = message.kind === 'observation' || message.kind === 'control-outcome'
      if (isReply) this.resolveRequest(message.id, message)
      else this.publish({ kind: 'said', name, pid: agent.pid, message })
    })
    agent.onExit(({ code, signal }) => {
      const ended: EndedAgent = { name, pid: agent.pid, code, signal }
      this.running.delete(name)
      for (const [id, request] of this.pendingRequests) if (request.agent === agent) this.resolveRequest(id, null)
      this.ended.set(name, ended)
      for (const oldest of [...this.ended.keys()].slice(0, -LIMITS.endedMax)) this.ended.delete(oldest)
      this.publish({ kind: 'ended', ...ended })
    })
    return ok(running)
  }

  private async forward(name: string, pid: number, raw: unknown): Promise<Result<unknown, 'wrong-state'>> {
    const running = this.find(name, pid)
    if (running === undefined) return processExited()
    const message = parseToAgent(raw)
    if (typeof message === 'string')
      return fail(
        'wrong-state',
        t`The host did not understand this console’s request: ${message}.`,
        t`Upgrade the cluster.`,
      )
    if (message.kind === 'observe' || message.kind === 'control') {
      const reply = await this.sendRequest(running.agent, message)
      return reply === null ? processExited() : ok({ ...reply, id: message.id })
    }
    if (message.kind === 'start-node' && running.startedWith === null) this.recordBacklog(name, running.agent)
    if (message.kind === 'start-node') running.startedWith = message
    running.isLoad ||= message.kind === 'start-load' || message.kind === 'start-probe'
    running.agent.post(message)
    return ok(null)
  }

  private recordBacklog(name: string, agent: Agent): void {
    const backlog = this.backlogs.get(name) ?? new Backlog()
    this.backlogs.set(name, backlog)
    backlog.record(agent, () => this.sendRequest(agent, { kind: 'observe', id: 0 }))
  }

  private dropBacklogs(folder: string): void {
    for (const [name, backlog] of this.backlogs)
      if (isWithin(folder, name) && this.backlogs.delete(name)) backlog.close()
  }

  /** Sends a request to an agent. Resolves with null if the agent exits first. */
  private sendRequest(
    agent: Agent,
    request: Extract<ToAgent, { kind: 'observe' | 'control' }>,
  ): Promise<FromAgent | null> {
    if (this.pendingRequests.size >= LIMITS.questionsMax)
      this.resolveRequest(this.pendingRequests.keys().next().value ?? 0, null)
    const id = this.nextRequestId++
    return new Promise((resolve) => {
      this.pendingRequests.set(id, { agent, resolve })
      agent.post({ ...request, id })
    })
  }

  private resolveRequest(id: number, reply: FromAgent | null): void {
    const request = this.pendingRequests.get(id)
    this.pendingRequests.delete(id)
    request?.resolve(reply)
  }

  private publish(event: HostDaemonEvent): void {
    for (const each of this.watchers) each.push(event)
  }

  private removeWatcher(sink: StreamSink<HostDaemonEvent>): void {
    this.watchers.delete(sink)
    // Load generators stop when no console is watching.
    if (this.watchers.size === 0)
      for (const { agent, isLoad } of this.running.values()) if (isLoad) agent.post({ kind: 'stop' })
  }
}

const processExited = () => fail('wrong-state', t`The process has just exited.`)

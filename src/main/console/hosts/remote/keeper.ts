/**
 * The members that run on a host, for all consoles that are connected. It is this host's own `Host`, asked from afar:
 * what it starts goes on after a console has gone, and the next one takes it up.
 */
import { fail, ok, type Result } from '../../../../core/base'
import { parseToAgent, type FromAgent, type NodeStart, type ToAgent } from '../../../../contract/agent'
import type { EndedAgent, KeeperContract, KeeperNews, StartedAgent } from '../../../../contract/keeper'
import type { Handlers, StreamSink } from '../../../../wire/handlers'
import type { Agent, Host, HostCode } from '../host'
import { holdPort } from '../local/reach'
import { Backlog } from './backlog'
import { isWithin } from './places'

const LIMITS = {
  /** Agents that ended while nobody watched, the newest kept. */
  endedMax: 64,
  /** Questions to agents without an answer. */
  questionsMax: 1_024,
} as const

export interface KeeperOptions {
  readonly host: Host
  readonly bootId: string
  /** The version of the keeper's own program. */
  readonly program: string
  /** A port of that address that nobody listens on. */
  readonly freePort: (address: string, taken: ReadonlySet<number>) => ReturnType<Host['freePort']>
  /**
   * Removes everything of Quorate from this host and ends the process. Returns false if a cluster has a folder here.
   */
  readonly leave: () => boolean
}

interface Running {
  readonly agent: Agent
  readonly program: string
  startedWith: NodeStart | null
  isLoad: boolean
  ready: FromAgent | null
}

export class Keeper {
  private readonly options: KeeperOptions
  private readonly running = new Map<string, Running>()
  private readonly starting = new Map<string, Promise<Result<Running, HostCode>>>()
  private readonly ended = new Map<string, EndedAgent>()
  private readonly backlogs = new Map<string, Backlog>()
  /** Which console changes a cluster. */
  private readonly claims = new Map<string, object>()
  private readonly watchers = new Set<StreamSink<KeeperNews>>()
  /** By the number under which the agent was asked. Consoles number their questions each for itself. */
  private readonly questions = new Map<
    number,
    { readonly agent: Agent; readonly give: (reply: FromAgent | null) => void }
  >()
  private nextQuestion = 1

  constructor(options: KeeperOptions) {
    this.options = options
  }

  /** No agent runs. */
  get isEmpty(): boolean {
    return this.running.size === 0 && this.starting.size === 0
  }

  /** A member has failed lately, and what led to that would be lost with this process. */
  get knowsOfFailure(): boolean {
    return [...this.backlogs.values()].some(({ tellsOfFailure }) => tellsOfFailure)
  }

  get isWatched(): boolean {
    return this.watchers.size > 0
  }

  /** For one connection. */
  handlers(): Handlers<KeeperContract> {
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
      'folder.claim': ({ folder, isHeld }) => ok(this.claim(folder, isHeld, caller)),
      'port.free': ({ address, taken }) => freePort(address, new Set(taken)),
      'port.try': async ({ address, port }) => ok(await host.tryReach(address, port)),
      'port.hold': ({ address, port, isHeld }) => holdPort(address, port, isHeld),
      'port.owner': async ({ port }) => ok(await host.portOwner(port)),
      'agent.start': ({ name, program, onlyLooks = false }) =>
        this.start(name, program ?? this.options.program, onlyLooks),
      'agent.tell': ({ name, pid, message }) => this.tell(name, pid, message),
      'agent.backlog': ({ name, afterMs }) =>
        ok({ nowMs: performance.now(), packed: this.backlogs.get(name)?.page(afterMs) ?? null }),
      'agent.signal': async ({ name, pid, signal }) => (await this.find(name, pid)?.agent.signal(signal)) ?? gone(),
      'keeper.leave': () => ok(this.isEmpty && this.options.leave()),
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
          for (const [folder, holder] of this.claims) if (holder === caller) this.claims.delete(folder)
          this.unwatched(sink)
        })
      },
    }
  }

  private claim(folder: string, isHeld: boolean, caller: object): boolean {
    if ((this.claims.get(folder) ?? caller) !== caller) return false
    if (isHeld) this.claims.set(folder, caller)
    else this.claims.delete(folder)
    return true
  }

  private find(name: string, pid: number): Running | undefined {
    const running = this.running.get(name)
    return running?.agent.pid === pid ? running : undefined
  }

  private async start(name: string, program: string, onlyLooks: boolean): Promise<Result<StartedAgent, HostCode>> {
    let starting = this.starting.get(name)
    const known = this.running.get(name)
    if (known === undefined && onlyLooks) return fail('start-failed', 'The process has just ended.')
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

  private async launch(name: string, program: string): Promise<Result<Running, HostCode>> {
    const started = await this.options.host.start(name, program)
    if (!started.ok) return started
    const agent = started.value
    const running: Running = { agent, program, startedWith: null, isLoad: false, ready: null }
    this.running.set(name, running)
    this.ended.delete(name)
    agent.onMessage((message) => {
      if (message.kind === 'ready') running.ready = message
      const isReply = message.kind === 'observation' || message.kind === 'control-outcome'
      if (isReply) this.answer(message.id, message)
      else this.publish({ kind: 'said', name, pid: agent.pid, message })
    })
    agent.onExit(({ code, signal }) => {
      const ended: EndedAgent = { name, pid: agent.pid, code, signal }
      this.running.delete(name)
      for (const [id, question] of this.questions) if (question.agent === agent) this.answer(id, null)
      this.ended.set(name, ended)
      for (const oldest of [...this.ended.keys()].slice(0, -LIMITS.endedMax)) this.ended.delete(oldest)
      this.publish({ kind: 'ended', ...ended })
    })
    return ok(running)
  }

  private async tell(name: string, pid: number, told: unknown): Promise<Result<unknown, 'wrong-state'>> {
    const running = this.find(name, pid)
    if (running === undefined) return gone()
    const message = parseToAgent(told)
    if (typeof message === 'string')
      return fail('wrong-state', `The host does not understand this console: ${message}.`, 'Upgrade the cluster.')
    if (message.kind === 'observe' || message.kind === 'control') {
      const reply = await this.ask(running.agent, message)
      return reply === null ? gone() : ok({ ...reply, id: message.id })
    }
    if (message.kind === 'start-node' && running.startedWith === null) this.keepBacklog(name, running.agent)
    if (message.kind === 'start-node') running.startedWith = message
    running.isLoad ||= message.kind === 'start-load' || message.kind === 'start-probe'
    running.agent.post(message)
    return ok(null)
  }

  private keepBacklog(name: string, agent: Agent): void {
    const backlog = this.backlogs.get(name) ?? new Backlog()
    this.backlogs.set(name, backlog)
    backlog.follow(agent, () => this.ask(agent, { kind: 'observe', id: 0 }))
  }

  private dropBacklogs(folder: string): void {
    for (const [name, backlog] of this.backlogs)
      if (isWithin(folder, name) && this.backlogs.delete(name)) backlog.close()
  }

  /** Resolves with null if the agent ends first. */
  private ask(agent: Agent, question: Extract<ToAgent, { kind: 'observe' | 'control' }>): Promise<FromAgent | null> {
    if (this.questions.size >= LIMITS.questionsMax) this.answer(this.questions.keys().next().value ?? 0, null)
    const id = this.nextQuestion++
    return new Promise((give) => {
      this.questions.set(id, { agent, give })
      agent.post({ ...question, id })
    })
  }

  private answer(id: number, reply: FromAgent | null): void {
    const question = this.questions.get(id)
    this.questions.delete(id)
    question?.give(reply)
  }

  private publish(news: KeeperNews): void {
    for (const each of this.watchers) each.push(news)
  }

  private unwatched(sink: StreamSink<KeeperNews>): void {
    this.watchers.delete(sink)
    // A load is for somebody who watches it.
    if (this.watchers.size === 0)
      for (const { agent, isLoad } of this.running.values()) if (isLoad) agent.post({ kind: 'stop' })
  }
}

const gone = () => fail('wrong-state', 'The process has just ended.')

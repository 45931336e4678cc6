/** Another machine as a host, through the keeper that runs on it. What it answers comes from outside and is parsed. */
import { setTimeout as sleep } from 'node:timers/promises'
import * as v from 'valibot'
import { fail, ok, type Failure, type Result } from '../../../../core/base'
import {
  AGENT_LIMITS,
  parseFromAgent,
  parseToAgent,
  type FromAgent,
  type NodeStart,
  type ToAgent,
} from '../../../../contract/agent'
import type { CallName, InputOf } from '../../../../contract/define'
import type { EndedAgent, KeeperContract, KeeperNews } from '../../../../contract/keeper'
import type { Channel } from '../../../../wire/channel'
import { createClient, type ClientOf } from '../../../../wire/client'
import {
  isOutOfReach,
  type Agent,
  type AgentExit,
  type AgentSignal,
  type Folder,
  type Host,
  type HostCode,
  type OutOfReach,
  type Route,
  type Tried,
} from '../host'
import { readBacklog } from './backlog'
import { KeeperRoute } from './keeper-route'
import { isWithin } from './places'
import { endOf, newerBuild, readNote, replaceNote, restartSince, type StartNote } from './start-note'

export interface RemoteHostOptions {
  readonly name: string
  readonly address: string
  /** Where the keeper has the folders of clusters, in the notation of its host. */
  readonly directory: string
  /** Returns the version of the programs that this console brings. */
  readonly program: () => Promise<string>
  /** Returns their build, for the notes in the members' folders; left out: no notes are written. */
  readonly build?: () => Promise<string>
  /** Leads to the keeper. Called again after each loss of the connection. */
  readonly enter: () => Promise<Result<Channel>>
  /** Checks the SSH connections that lead there; left out: there are none. */
  readonly findBreak?: Route['findBreak']
  readonly log: { warn(text: string): void }
}

const count = v.pipe(v.number(), v.integer(), v.minValue(1))
const text = v.pipe(v.string(), v.maxLength(64 * 1024))
const ended = { name: text, pid: count, code: v.nullable(v.number()), signal: v.nullable(text) }
/** News that cannot be read, before the keeper is not listened to. */
const UNREAD_MAX = 20
const SHUNNED_MS = 60_000
/** More than a host has clusters. */
const FOLDERS_MAX = 1_024
const AGENTS_MAX = 1_024
/** While an agent is being stopped. */
const LOOK_EVERY_MS = 20
const newsSchema: v.GenericSchema<unknown, KeeperNews> = v.variant('kind', [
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
const KEEPER_TOO_OLD: FromAgent = {
  kind: 'failed',
  code: 'bad-start',
  message: 'An older Quorate keeps the members on this host, and it knows no shards.',
  hint: 'Stop the clusters on this host and close their consoles. After a minute its keeper has ended: start them again.',
}
const startedSchema = v.object({
  pid: count,
  program: v.exactOptional(text),
  startedWith: v.unknown(),
  ready: v.unknown(),
  knowsShards: v.exactOptional(v.boolean()),
})

export class RemoteHost implements Host {
  readonly via = 'ssh'
  readonly keepsAgents = true
  readonly route: KeeperRoute
  private readonly options: RemoteHostOptions
  private readonly agents = new Map<string, RemoteAgent>()
  /** Those that have ended, by name: another console may start them again. */
  private readonly gone = new Map<string, RemoteAgent>()
  private unread = 0
  private shunnedUntilMs = 0
  private bootId: string | null = null
  /** The keeper checks a program each time it starts it. */
  private checksPrograms = false
  /** The process of each agent that runs there, as the keeper has told it. */
  private running = new Map<string, number>()
  /** Who had ended when the connection was made; null before that. */
  private endedBefore: readonly EndedAgent[] | null = null
  private client: ClientOf<KeeperContract> | null = null
  /** How the last try to reach the host ended. */
  private reached: Promise<Result<unknown>> = Promise.resolve(ok(null))

  constructor(options: RemoteHostOptions) {
    this.options = options
    this.route = new KeeperRoute(options.name, options.findBreak ?? (() => Promise.resolve(null)))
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
      remove: async (kept = []) => {
        const stopped = await this.stopAgents(name)
        return stopped.ok ? this.call('folder.remove', { folder: name, kept: [...kept] }, v.null()) : stopped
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

  /** A host that is out of reach holds up nobody. */
  async claim(name: string, isHeld: boolean): Promise<boolean> {
    const claimed = await this.call('folder.claim', { folder: name, isHeld }, v.boolean())
    return !claimed.ok || claimed.value
  }

  freePort(taken: ReadonlySet<number>): Promise<Result<number, HostCode>> {
    return this.call('port.free', { address: this.address, taken: [...taken] }, v.pipe(count, v.maxValue(65_535)))
  }

  async tryReach(address: string, port: number): Promise<Tried> {
    const tried = await this.call(
      'port.try',
      { address, port },
      v.object({ why: v.nullable(text), tookMs: v.pipe(v.number(), v.minValue(0)) }),
    )
    return tried.ok ? tried.value : { why: tried.error.message, tookMs: 0 }
  }

  holdPort(port: number, isHeld: boolean): Promise<Result<null, HostCode>> {
    return this.call('port.hold', { address: this.address, port, isHeld }, v.null())
  }

  async portOwner(port: number): Promise<string | null> {
    const owner = await this.call('port.owner', { port }, v.nullable(text))
    return owner.ok ? owner.value : null
  }

  async start(name: string): ReturnType<Host['start']> {
    // An older keeper starts whatever it finds. The entrance checks the files with each new connection, so one is made
    // for that.
    if (this.client?.state === 'connected' && !this.checksPrograms) {
      const entered = await this.options.enter()
      if (entered.ok) entered.value.close()
      else
        return entered.error.code === 'agent-changed'
          ? fail('start-failed', entered.error.message, entered.error.hint)
          : this.unreachable(entered.error)
    }
    return this.takeUp(name, false)
  }

  async find(name: string): ReturnType<Host['start']> {
    const note = await readNote(this, name)
    // A keeper of an earlier version would start what does not run.
    if (this.endedBefore === null || this.running.has(name)) return this.takeUp(name, true)
    return fail('start-failed', this.whyDown(name, note) ?? 'It was stopped.')
  }

  /** Null if it was stopped on purpose. */
  private whyDown(name: string, note: StartNote | null): string | null {
    return (
      restartSince(note, this, this.bootId) ??
      endOf(
        this.endedBefore?.find((each) => each.name === name),
        this,
      )
    )
  }

  async stopAgents(folder: string): Promise<Result<null, HostCode>> {
    // The keeper tells who runs before it answers anything.
    const reached = await this.folders()
    if (!reached.ok) return reached
    const left = () => [...this.running].flatMap(([name, pid]) => (isWithin(folder, name) ? [{ name, pid }] : []))
    for (const signal of ['SIGCONT', 'SIGKILL'] as const) {
      for (const { name, pid } of left())
        void Promise.all([
          this.call('agent.signal', { name, pid, signal }, v.null()),
          this.tell(name, pid, { kind: 'stop' }),
        ])
      for (
        const endMs = performance.now() + AGENT_LIMITS.stopTimeoutMs;
        left().length > 0 && performance.now() < endMs;
      )
        await sleep(LOOK_EVERY_MS)
    }
    return left().length === 0
      ? ok(null)
      : this.unreachable({ code: 'unreachable', message: 'a process there did not end.' })
  }

  private async takeUp(name: string, onlyLooks: boolean): ReturnType<Host['start']> {
    const wanted = await this.options.program()
    const started = await this.call('agent.start', { name, program: wanted, onlyLooks }, startedSchema)
    if (!started.ok)
      return {
        ok: false,
        error: { ...started.error, code: isOutOfReach(started.error.code) ? started.error.code : 'start-failed' },
      }
    const { pid, program = wanted, startedWith, ready, knowsShards = false } = started.value
    const before = parseToAgent(startedWith)
    const agent: RemoteAgent = new RemoteAgent({
      pid,
      isOutdated: program !== wanted,
      startedWith: typeof before !== 'string' && before.kind === 'start-node' ? before : null,
      ready: parseFromAgent(ready),
      tell: (message) => {
        const isRefused = !knowsShards && message.kind === 'start-node' && message.shards !== undefined
        if (isRefused) agent.heard(KEEPER_TOO_OLD)
        return this.tell(name, pid, isRefused ? { kind: 'stop' } : message)
      },
      signal: async (signal) => {
        const sent = await this.call('agent.signal', { name, pid, signal }, v.null())
        return sent.ok || !isOutOfReach(sent.error.code)
          ? (sent as Awaited<ReturnType<Agent['signal']>>)
          : fail('wrong-state', sent.error.message, sent.error.hint)
      },
    })
    this.agents.set(name, agent)
    this.gone.delete(name)
    const build = await this.options.build?.()
    if (build === undefined) return ok(agent)
    if (program !== wanted) agent.newerBuild = newerBuild(await readNote(this, name), program, build)
    else if (startedWith === null && !onlyLooks)
      agent.whyDown = this.whyDown(name, await replaceNote(this, name, { bootId: this.bootId, program, build }))
    return ok(agent)
  }

  /** What the member `name` said after `fromMs`, as the keeper has kept it. */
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

  async leave(): Promise<void> {
    await this.call('keeper.leave', {}, v.boolean())
    // Else it would be put there again.
    this.close()
  }

  /** Connects now instead of after the present wait. */
  retry(): void {
    this.client?.retry()
  }

  /** Its agents go on. */
  close(): void {
    this.client?.close()
    this.client = null
  }

  /** `observe` and `control` are answered by a reply; everything else is told, and nobody waits for it. */
  private async tell(name: string, pid: number, message: ToAgent): Promise<void> {
    const told = await this.call('agent.tell', { name, pid, message }, v.unknown())
    const reply = told.ok && told.value !== null ? parseFromAgent(told.value) : null
    if (reply !== null) this.agents.get(name)?.heard(reply)
    else if (!told.ok && message.kind === 'control')
      this.agents
        .get(name)
        ?.heard({ kind: 'control-outcome', id: message.id, outcome: { kind: 'unknown', why: 'timed-out' } })
  }

  private link(): ClientOf<KeeperContract> {
    if (this.client !== null) return this.client
    const client = createClient<KeeperContract>(() => {
      const reached = this.options.enter()
      this.reached = reached
      return reached
    })
    this.client = client
    this.route.follow(client)
    client.open('agents.watch', {}, (news) => this.receive(news))
    return client
  }

  /** Waits for a connection for as long as one try takes. What was sent is never sent again. */
  private async call<Name extends CallName<KeeperContract>, Output>(
    name: Name,
    input: InputOf<KeeperContract[Name]>,
    schema: v.GenericSchema<unknown, Output>,
  ): Promise<Result<Output, HostCode>> {
    if (performance.now() < this.shunnedUntilMs)
      return this.unreachable({ code: 'internal', message: 'its keeper says what cannot be read.' })
    const client = this.link()
    if (client.state !== 'connected') {
      const reached = await this.reached
      if (!reached.ok) return this.unreachable(reached.error)
    }
    const answer = await client.call(name, input)
    if (!answer.ok)
      return HOST_CODES.includes(answer.error.code)
        ? { ok: false, error: answer.error as Failure<HostCode> }
        : this.unreachable(answer.error)
    const parsed = v.safeParse(schema, answer.value, { abortEarly: true })
    return parsed.success
      ? ok(parsed.output)
      : this.unreachable({ code: 'internal', message: 'its keeper answered something else than was asked.' })
  }

  private unreachable({ code, message, hint }: Failure): Result<never, OutOfReach> {
    return fail(
      isOutOfReach(code) ? code : 'unreachable',
      message.split(/[ :]/, 1)[0] === this.name ? message : `${this.name}: ${message}`,
      hint,
    )
  }

  /** A keeper that goes on saying what cannot be read is not listened to for a while. */
  private distrust(): void {
    this.unread += 1
    if (this.unread < UNREAD_MAX) return
    this.unread = 0
    this.shunnedUntilMs = performance.now() + SHUNNED_MS
    this.options.log.warn(
      `The keeper on ${this.name} says what cannot be read. It is asked again in ${SHUNNED_MS / 1000} s.`,
    )
    this.close()
  }

  private receive(received: unknown): void {
    const parsed = v.safeParse(newsSchema, received, { abortEarly: true })
    if (!parsed.success) return this.distrust()
    const news = parsed.output
    if (news.kind === 'here') this.compare(news)
    else {
      if (news.kind === 'ended') this.running.delete(news.name)
      else if (this.running.size < AGENTS_MAX) this.running.set(news.name, news.pid)
      const agent = this.agents.get(news.name)
      if (agent?.pid !== news.pid) return this.returned(news)
      if (news.kind === 'ended') this.ended(news.name, agent, news)
      else {
        const message = parseFromAgent(news.message)
        if (message !== null) agent.heard(message)
      }
    }
  }

  /** Another console has restarted an agent. Only a ready agent is taken up: that console has configured it. */
  private returned(news: Exclude<KeeperNews, { kind: 'here' }>): void {
    if (news.kind !== 'said' || parseFromAgent(news.message)?.kind !== 'ready') return
    this.gone.get(news.name)?.comeBack()
    this.gone.delete(news.name)
  }

  /** After a lost connection: who has ended meanwhile? */
  private compare({ bootId, running, ended, checksPrograms }: Extract<KeeperNews, { kind: 'here' }>): void {
    const wasRestarted = this.bootId !== null && this.bootId !== bootId
    this.bootId = bootId
    this.checksPrograms = checksPrograms === true
    this.running = new Map(running.slice(0, AGENTS_MAX).map(({ name, pid }) => [name, pid]))
    this.endedBefore = ended
    for (const [name, agent] of [...this.agents]) {
      if (running.some((each) => each.name === name && each.pid === agent.pid)) continue
      const told = ended.find((each) => each.name === name && each.pid === agent.pid)
      const why = wasRestarted ? `${this.name} was restarted.` : `All processes of Quorate on ${this.name} ended.`
      this.ended(name, agent, told ?? { code: null, signal: null, why })
    }
  }

  private ended(name: string, agent: RemoteAgent, { code, signal, why }: AgentExit & Partial<EndedAgent>): void {
    this.agents.delete(name)
    this.gone.set(name, agent)
    agent.end(why === undefined ? { code, signal } : { code, signal, why })
  }
}

const HOST_CODES: readonly string[] = ['port-in-use', 'no-space', 'start-failed', 'unreachable'] satisfies HostCode[]

interface RemoteAgentOptions {
  readonly pid: number
  readonly isOutdated: boolean
  readonly startedWith: NodeStart | null
  readonly ready: FromAgent | null
  readonly tell: (message: ToAgent) => Promise<void>
  readonly signal: Agent['signal']
}

class RemoteAgent implements Agent {
  readonly pid: number
  readonly isOutdated: boolean
  readonly startedWith: NodeStart | null
  readonly signal: (signal: AgentSignal) => ReturnType<Agent['signal']>
  newerBuild: string | null = null
  whyDown: string | null = null
  private readonly tell: RemoteAgentOptions['tell']
  /** What it said before anybody listened. */
  private early: FromAgent[] | null
  private readonly listeners: ((message: FromAgent) => void)[] = []
  private readonly exitListeners: ((exit: AgentExit) => void)[] = []
  private exit: AgentExit | null = null
  private returnListener: (() => void) | null = null

  constructor({ pid, isOutdated, startedWith, ready, tell, signal }: RemoteAgentOptions) {
    this.pid = pid
    this.isOutdated = isOutdated
    this.startedWith = startedWith
    this.tell = tell
    this.signal = signal
    this.early = ready === null ? [] : [ready]
  }

  post(message: ToAgent): void {
    if (this.exit === null) void this.tell(message)
  }

  onMessage(listener: (message: FromAgent) => void): void {
    this.listeners.push(listener)
    // Once everybody has had the chance to listen.
    queueMicrotask(() => {
      const early = this.early ?? []
      this.early = null
      for (const message of early) this.heard(message)
    })
  }

  onReturn(listener: () => void): void {
    this.returnListener = listener
  }

  comeBack(): void {
    this.returnListener?.()
  }

  onExit(listener: (exit: AgentExit) => void): void {
    if (this.exit === null) this.exitListeners.push(listener)
    else listener(this.exit)
  }

  heard(message: FromAgent): void {
    if (this.early !== null) this.early.push(message)
    else for (const listener of this.listeners) listener(message)
  }

  end(exit: AgentExit): void {
    if (this.exit !== null) return
    this.exit = exit
    for (const listener of this.exitListeners) listener(exit)
  }
}

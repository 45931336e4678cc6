/** One node of a local cluster: its process, what state it is in, and why. */
import type { Failure, Result } from '../../../core/base'
import { fail, ok } from '../../../core/base'
import { PROTOCOLS, type ProtocolOptions } from '../../../core/protocols'
import type { AgentFailureCode, FromAgent, NodeStart, ToAgent } from '../../../contract/agent'
import { AGENT_LIMITS } from '../../../contract/agent'
import type { NodeProcessState, SandboxNode } from '../../../contract/sandbox'
import type { NodeObservation } from '../../../core/observation'
import { isOutOfReach, type Agent, type AgentExit, type Host, type HostCode } from '../hosts'
import { orAfter } from '../time/or-after'
import { SANDBOX_LIMITS } from './limits'
import type { NodeOptions } from './owner'

export type LifeCode = HostCode | 'log-corrupt' | 'wrong-folder'
export type NodeActionCode = LifeCode | 'wrong-state' | 'unsupported'

const LIFE_CODE: Readonly<Record<AgentFailureCode, LifeCode>> = {
  'port-in-use': 'port-in-use',
  'no-space': 'no-space',
  'wrong-folder': 'wrong-folder',
  'log-corrupt': 'log-corrupt',
  'disk-failed': 'start-failed',
  'invariant-broken': 'start-failed',
  'bad-start': 'start-failed',
}

const stateAfter = ({ code }: Failure<LifeCode>): NodeProcessState => (code === 'log-corrupt' ? 'damaged' : 'failed')

/** `look`: the process is observed if it runs, and is left as it is. */
type Intent = 'run' | 'look' | 'stop' | 'kill'

export class Node {
  readonly nodeId: string
  readonly port: number
  private readonly options: NodeOptions
  /** As it was started last; before that, as it would be. */
  private startedWith: NodeStart
  private process: Agent | null = null
  private current: NodeProcessState
  private changedAtMs: number
  private why: string | null = null
  private restarts = 0
  private starts = 0
  private intent: Intent = 'stop'
  /** Why the process says that it cannot go on: starting it again does not heal that. */
  failure: Failure<LifeCode> | null = null
  /** The process was ended because it said nothing while it started. */
  private isStuck = false
  /** For the next start only. */
  private forced: Pick<NodeStart, 'forced' | 'shards'> | null = null
  private restartedTerm: number | null = null
  private starting: Promise<Result<null, LifeCode>> | null = null
  /** Settles the start under way. */
  private started: ((result: Result<null, LifeCode>) => void) | null = null
  /** Ends the wait before the next try. */
  private tryNow: (() => void) | null = null
  private readonly exitWaiters: (() => void)[] = []

  constructor(options: NodeOptions) {
    this.options = options
    this.startedWith = options.start()
    this.nodeId = this.startedWith.nodeId
    this.port = this.startedWith.listen.port
    this.changedAtMs = options.nowMs()
    this.current = options.wasRunning && this.goesOn ? 'unknown' : 'stopped'
  }

  get state(): NodeProcessState {
    return this.current
  }

  /** When the present state began. */
  get sinceMs(): number {
    return this.changedAtMs
  }

  get reason(): string | null {
    return this.why
  }

  /** Where its word comes from. */
  get source(): NodeObservation['source'] {
    const { address, via } = this.options.host
    return { endpoint: `${address}:${this.port}`, path: via }
  }

  /** What its process was started with; null where none runs. */
  get runsWith(): ProtocolOptions | null {
    return this.process === null ? null : this.startedWith.options
  }

  /** It runs an older program than this console would start. */
  get isOutdated(): boolean {
    return this.process?.isOutdated === true && this.newerBuild === null
  }

  /** The build of its program; null unless that is newer than this console's. */
  get newerBuild(): string | null {
    return this.process?.newerBuild ?? null
  }

  /** It may run on its host, and this console has not got there. */
  get isUnseen(): boolean {
    return this.current === 'unknown'
  }

  get host(): Pick<Host, 'name' | 'route'> {
    return this.options.host
  }

  /** Its process does not end with the console. */
  get goesOn(): boolean {
    return this.options.host.keepsAgents
  }

  describe(): SandboxNode {
    const { nodeId, port, runsWith } = this
    const all = {
      nodeId,
      member: this.options.member(),
      ...(this.goesOn && { host: this.options.host.name }),
      ...(this.isOutdated && { isOutdated: true as const }),
      address: this.options.host.address,
      port,
      state: this.current,
      pid: this.process?.pid ?? null,
      directory: this.startedWith.directory,
      restarts: this.restarts,
      runsWith,
    }
    return this.why === null ? all : { ...all, reason: this.why }
  }

  /** Asks the process something. False where there is none to ask. */
  post(message: Extract<ToAgent, { kind: 'observe' | 'control' }>): boolean {
    if (!this.process || this.current === 'starting') return false
    this.process.post(message)
    return true
  }

  applyLinkRules(): void {
    this.process?.post({ kind: 'link-rules', rules: this.options.linkRules() })
  }

  applyBehaviour(): void {
    if (PROTOCOLS[this.startedWith.protocol].mayLie)
      this.process?.post({ kind: 'behave', behaviour: this.options.behaviour() })
  }

  trust(nodeId: string): void {
    this.process?.post({ kind: 'trust', nodeId })
  }

  applyAddresses(): void {
    this.process?.post({ kind: 'members', ...this.options.addresses() })
  }

  /**
   * Ready, or the reason why not; after a while it answers although the node is still starting: `state` and `reason`
   * tell how it goes on.
   */
  async start(intent: 'run' | 'look' = 'run'): Promise<Result<null, LifeCode>> {
    return orAfter(this.untilReady(intent), SANDBOX_LIMITS.startAnswerMs, ok(null))
  }

  /**
   * Ready, or the reason why not. Running already is fine. It takes as long as the process goes on reading its log, and
   * a process that ends without giving a reason is started again.
   */
  async untilReady(intent: 'run' | 'look' = 'run'): Promise<Result<null, LifeCode>> {
    if (this.options.isLost())
      return fail(
        'start-failed',
        `${this.nodeId} was given up, and the others may go on without it.`,
        'Recover the cluster again.',
      )
    // Asked for again, it is tried now.
    this.tryNow?.()
    if (this.starting) return this.starting
    if (this.current === 'running' || this.current === 'paused') return ok(null)
    this.starting = this.launch(intent)
    try {
      return await this.starting
    } finally {
      this.starting = null
    }
  }

  /** Lets it finish what is under way; after the time given it is killed. */
  async stop(withinMs: number = AGENT_LIMITS.stopTimeoutMs): Promise<Result<null, NodeActionCode>> {
    this.intent = 'stop'
    const { process } = this
    if (!process) {
      // It may just be being forked; what comes of that is ended at once.
      this.tryNow?.()
      await this.starting
      this.become('stopped', null)
      return ok(null)
    }
    // A paused process cannot hear, whoever paused it.
    void process.signal('SIGCONT')
    process.post({ kind: 'stop' })
    if (!(await this.exited(withinMs))) {
      this.options.log.warn(`Node ${this.nodeId} did not stop within ${withinMs} ms and was killed.`)
      return this.end(process)
    }
    return ok(null)
  }

  async kill(): Promise<Result<null, NodeActionCode>> {
    const { process } = this
    if (!process) return fail('wrong-state', `Node ${this.nodeId} is not running.`)
    this.intent = 'kill'
    return this.end(process)
  }

  private async end(process: Agent): Promise<Result<null, NodeActionCode>> {
    const killed = await process.signal('SIGKILL')
    // A process that could not be killed because it had ended is gone in a moment.
    return (await this.exited(SANDBOX_LIMITS.killTimeoutMs)) ? ok(null) : killed
  }

  async restart(): Promise<Result<null, NodeActionCode>> {
    if (this.process) await this.stop()
    return this.start()
  }

  /** Restarted to go on without the majority. */
  async restartForced(forced: Pick<NodeStart, 'forced' | 'shards'>): Promise<Result<null, LifeCode>> {
    await this.stop()
    this.forced = forced
    return this.untilReady()
  }

  /** Started again with terms that go on after `term`. It has been stopped. */
  startAfter(term: number): Promise<Result<null, LifeCode>> {
    this.restartedTerm = term
    return this.start()
  }

  pause(): Promise<Result<null, NodeActionCode>> {
    return this.signal('running', 'SIGSTOP', 'paused')
  }

  resume(): Promise<Result<null, NodeActionCode>> {
    return this.signal('paused', 'SIGCONT', 'running')
  }

  private async signal(
    from: NodeProcessState,
    signal: 'SIGSTOP' | 'SIGCONT',
    to: NodeProcessState,
  ): Promise<Result<null, NodeActionCode>> {
    const { process } = this
    if (this.current !== from || !process)
      return fail('wrong-state', `Node ${this.nodeId} is ${this.current}, not ${from}.`)
    const sent = await process.signal(signal)
    // Meanwhile the process may have ended.
    if (sent.ok && this.process === process && this.current === from) this.become(to, null)
    return sent
  }

  private become(state: NodeProcessState, why: string | null): void {
    if (state === this.current && why === this.why) return
    if (state !== this.current) this.changedAtMs = this.options.nowMs()
    this.current = state
    this.why = why
    this.options.onState()
  }

  private async launch(intent: Intent): Promise<Result<null, LifeCode>> {
    if (this.process) await this.exited(AGENT_LIMITS.stopTimeoutMs)
    this.intent = intent
    // What an operator forced is done once: whether it was done is for the operator to see.
    const isForced = this.forced !== null
    for (
      let waitMs: number = SANDBOX_LIMITS.startRetryFirstMs;
      ;
      waitMs = Math.min(waitMs * 2, SANDBOX_LIMITS.startRetryMaxMs)
    ) {
      if (!this.isUnseen) this.become('starting', null)
      const outcome = await this.attempt()
      if (outcome.ok || isForced || !this.endedWithoutReason()) return outcome
      this.become('starting', `${outcome.error.message} It is started again in ${waitMs / 1000} s.`)
      await this.waitToRetry(waitMs)
      if (!this.isWanted()) return this.stoppedEarly()
    }
  }

  private isWanted(): boolean {
    return this.intent === 'run'
  }

  private endedWithoutReason(): boolean {
    return this.isWanted() && this.failure === null
  }

  private stoppedEarly(): Result<null, LifeCode> {
    return fail('start-failed', `Node ${this.nodeId} was stopped before it ran.`)
  }

  private async waitToRetry(waitMs: number): Promise<void> {
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, waitMs)
      this.tryNow = () => {
        clearTimeout(timer)
        resolve()
      }
    })
    this.tryNow = null
  }

  private async attempt(): Promise<Result<null, LifeCode>> {
    this.failure = null
    this.isStuck = false
    const [{ host }, name] = [this.options, `${this.startedWith.clusterId}/${this.nodeId}`]
    const forked = await (this.intent === 'look'
      ? (host.find?.(name) ?? fail('start-failed', 'It ended with its console.'))
      : host.start(name))
    if (!forked.ok) {
      this.failure = forked.error
      const isUnreached = isOutOfReach(forked.error.code)
      this.become(isUnreached && this.goesOn ? 'unknown' : 'failed', forked.error.message)
      if (isUnreached) setTimeout(() => this.comeBack(), SANDBOX_LIMITS.unreachedRetryMs).unref()
      return forked
    }
    this.become('starting', null)
    return this.awaitReady(forked.value)
  }

  /** Its host was out of reach, or ended. */
  private comeBack(): void {
    void this.options.mayReturn().then((may) => {
      const { intent } = this
      return may && this.process === null && (intent === 'run' || intent === 'look') ? this.untilReady(intent) : null
    })
  }

  private async awaitReady(process: Agent): Promise<Result<null, LifeCode>> {
    if (this.intent === 'stop' || this.intent === 'kill') {
      void process.signal('SIGKILL')
      return this.stoppedEarly()
    }
    if (process.whyDown && this.starts === 0 && this.options.wasRunning) {
      // No console saw it end: the events get the reason now.
      this.become('failed', process.whyDown)
      this.become('starting', null)
    }
    this.process = process
    // An earlier console may have started it.
    this.startedWith = process.startedWith ?? this.options.start()
    this.starts += 1
    if (this.starts > 1) this.restarts += 1
    const outcome = new Promise<Result<null, LifeCode>>((resolve) => (this.started = resolve))
    const silence = this.watchSilence(process)
    process.onMessage((message) => {
      silence.heard()
      this.receive(process, message)
    })
    process.onMessage(this.options.onMessage)
    process.onExit((exit) => this.ended(process, exit))
    process.onReturn?.(() => {
      if (this.process === null && this.isWanted()) void this.untilReady()
    })
    if (this.intent !== 'look') this.configure(process)
    const result = await outcome
    silence.close()
    this.started = null
    if (result.ok || result.error.code !== 'port-in-use') return result
    const { host } = this.options
    const owner = await host.portOwner(this.port)
    const message = `Port ${this.port} on ${host.address} is in use${owner === null ? '' : ` by ${owner}`}.`
    this.become('failed', message)
    return fail(
      'port-in-use',
      message,
      'End that process and start the node again, or delete this cluster and create a new one, which chooses other ports.',
    )
  }

  private configure(process: Agent): void {
    if (process.startedWith === null)
      process.post({
        ...this.startedWith,
        forced: null,
        ...this.forced,
        ...(this.restartedTerm === null ? {} : { restartedTerm: this.restartedTerm }),
      })
    this.forced = null
    this.restartedTerm = null
    // Before it opens a socket: faults that are in force hold from its first message on.
    this.applyLinkRules()
    this.applyBehaviour()
    this.applyAddresses()
  }

  /** Counted in beats: the time in which this console did not run itself does not count. */
  private watchSilence(process: Agent): { heard(): void; close(): void } {
    let silentMs = 0
    const timer = setInterval(() => {
      silentMs += AGENT_LIMITS.progressEveryMs
      if (silentMs < AGENT_LIMITS.startSilenceMs) return
      clearInterval(timer)
      if (this.intent === 'look') return
      this.isStuck = true
      void process.signal('SIGKILL')
    }, AGENT_LIMITS.progressEveryMs)
    return { heard: () => void (silentMs = 0), close: () => clearInterval(timer) }
  }

  private receive(process: Agent, message: FromAgent): void {
    if (this.process !== process) return
    if (message.kind === 'ready') {
      if (this.current === 'starting') this.become('running', null)
      this.started?.(ok(null))
    } else if (message.kind === 'failed') {
      this.failure = { code: LIFE_CODE[message.code], message: message.message, hint: message.hint }
      this.become(stateAfter(this.failure), message.message)
    } else if (message.kind === 'log') {
      this.options.log[message.level](`${this.startedWith.clusterId}/${this.nodeId}: ${message.text}`)
    }
  }

  private ended(process: Agent, exit: AgentExit): void {
    if (this.process !== process) return
    this.process = null
    if (this.intent === 'stop') this.become('stopped', null)
    else if (this.intent === 'kill') this.become('killed', null)
    else if (this.failure) this.become(stateAfter(this.failure), this.failure.message)
    else if (this.isStuck)
      this.become(
        'failed',
        `The process said nothing for ${AGENT_LIMITS.startSilenceMs / 1000} s while it started, and was ended.`,
      )
    else if (exit.why !== undefined) this.become('failed', exit.why)
    else if (this.goesOn && exit.code === 0) this.become('stopped', 'Another console has stopped it.')
    else if (exit.signal === 'SIGKILL') this.become('killed', 'The process was killed from outside (SIGKILL).')
    else this.become('failed', `The process ended by itself (${exit.signal ?? `exit code ${exit.code ?? 'unknown'}`}).`)
    const failure = this.failure ?? {
      code: 'start-failed',
      message: this.why ?? `Node ${this.nodeId} was ${this.current} while it started.`,
    }
    this.started?.({ ok: false, error: failure })
    for (const waiter of this.exitWaiters.splice(0)) waiter()
    if (exit.why !== undefined && this.intent === 'run') this.comeBack()
  }

  /** True once the process is gone; false after the time given. */
  private exited(withinMs: number): Promise<boolean> {
    if (!this.process) return Promise.resolve(true)
    return new Promise((resolve) => {
      const timer = setTimeout(() => resolve(false), withinMs)
      this.exitWaiters.push(() => {
        clearTimeout(timer)
        resolve(true)
      })
    })
  }
}

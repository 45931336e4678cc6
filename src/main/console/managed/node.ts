/** One node of a managed cluster: its process, its state and the reason for that state. */
import { english, localize, nextBackoff, t, textOf, type Failure, type Result, type Text } from '#core/base'
import { fail, ok } from '#core/base'
import { PROTOCOLS, type ProtocolOptions } from '#managed/core/protocols'
import type { AgentFailureCode, FromAgent, NodeStart, ToAgent, Behaviour, LinkRule } from '#contract/agent'
import { AGENT_LIMITS } from '#contract/agent'
import type { NodeProcessState, ManagedNode } from '#contract/managed'
import type { NodeObservation, PlannedStop } from '#core/observation'
import { isHostAccessError, type Agent, type AgentExit, type Host, type HostCode } from '../hosts'
import { withTimeoutOr } from '../platform/time/with-timeout'
import { MANAGED_LIMITS } from './limits'
import type { Log } from '#contract/ports'
import type { MemberKind } from '#managed/core/machine'
import { exitCause, STATE_NAMES } from './process-texts'

export interface NodeOptions {
  /** Returns the start message. Called on every start; the node's id and address never change. */
  readonly start: () => NodeStart
  /** The host that it runs on. */
  readonly host: Host
  readonly log: Log
  readonly nowMs: () => number
  /** True if its cluster was running when this console loaded it. */
  readonly wasRunning: boolean
  /** Called when the state, PID or reason changes. */
  readonly onState: () => void
  /** Receives every message from its process. */
  readonly onMessage: (message: FromAgent) => void
  /** Returns its stored member kind. */
  readonly member: () => MemberKind
  /** Returns its current link rules. Called on every start. */
  readonly linkRules: () => readonly LinkRule[]
  /** Returns its Byzantine behaviour, in protocols that support it. Called on every start. */
  readonly behaviour: () => Behaviour
  /** Returns true if it was declared lost and must not start again. */
  readonly isLost: () => boolean
  /** Returns true if the node should still run after its host has come back from an outage. */
  readonly mayRestart: () => Promise<boolean>
  /** Returns the current member addresses. Called on every start. */
  readonly addresses: () => Omit<Extract<ToAgent, { kind: 'members' }>, 'kind'>
}

export type LifecycleCode = HostCode | 'log-corrupt' | 'wrong-folder'
export type NodeActionCode = LifecycleCode | 'wrong-state' | 'unsupported'

const LIFECYCLE_CODES: Readonly<Record<AgentFailureCode, LifecycleCode>> = {
  'port-in-use': 'port-in-use',
  'no-space': 'no-space',
  'wrong-folder': 'wrong-folder',
  'log-corrupt': 'log-corrupt',
  'disk-failed': 'start-failed',
  'invariant-broken': 'start-failed',
  'bad-start': 'start-failed',
}

const stateAfter = ({ code }: Failure<LifecycleCode>): NodeProcessState =>
  code === 'log-corrupt' ? 'damaged' : 'failed'

/** `look` means read-only: observe the process if it is running, without changing it. */
type Intent = 'run' | 'look' | 'stop' | 'kill'

export class Node {
  readonly nodeId: string
  readonly port: number
  private readonly options: NodeOptions
  /** The last start message, or before the first start, the one that would be sent. */
  private startedWith: NodeStart
  private process: Agent | null = null
  private current: NodeProcessState
  private changedAtMs: number
  private stateReason: Text | null = null
  private restarts = 0
  private starts = 0
  private intent: Intent = 'stop'
  private lastStop: PlannedStop | undefined
  /** The fatal error reported by the process. A restart does not fix it. */
  failure: Failure<LifecycleCode> | null = null
  /** True if the process was killed for sending nothing during startup. */
  private isStuck = false
  /** Applies to the next start only. */
  private forced: Pick<NodeStart, 'forced' | 'shards'> | null = null
  private restartedTerm: number | null = null
  private starting: Promise<Result<null, LifecycleCode>> | null = null
  /** Resolves the start in progress. */
  private resolveStart: ((result: Result<null, LifecycleCode>) => void) | null = null
  /** Ends the backoff before the next attempt. */
  private skipBackoff: (() => void) | null = null
  private readonly exitWaiters: (() => void)[] = []

  constructor(options: NodeOptions) {
    this.options = options
    this.startedWith = options.start()
    this.nodeId = this.startedWith.nodeId
    this.port = this.startedWith.listen.port
    this.changedAtMs = options.nowMs()
    this.current = options.wasRunning && this.outlivesConsole ? 'unknown' : 'stopped'
  }

  get state(): NodeProcessState {
    return this.current
  }

  /** When the current state was entered. */
  get sinceMs(): number {
    return this.changedAtMs
  }

  get reason(): Text | null {
    return this.stateReason
  }

  /** The source recorded in its observations. */
  get source(): NodeObservation['source'] {
    const { address, via } = this.options.host
    return { endpoint: `${address}:${this.port}`, path: via }
  }

  /** The options of the running process, or null if there is none. */
  get runsWith(): ProtocolOptions | null {
    return this.process === null ? null : this.startedWith.options
  }

  /** True if it runs an older program version than this console's. */
  get isOutdated(): boolean {
    return this.process?.isOutdated === true && this.newerBuild === null
  }

  /** The build it runs if that is newer than this console's, otherwise null. */
  get newerBuild(): string | null {
    return this.process?.newerBuild ?? null
  }

  /** True if it may be running on a host that this console has not reached. */
  get isStateUnknown(): boolean {
    return this.current === 'unknown'
  }

  get host(): Pick<Host, 'name' | 'route'> {
    return this.options.host
  }

  /** True if its process keeps running after the console exits. */
  get outlivesConsole(): boolean {
    return this.options.host.keepsAgents
  }

  describe(): ManagedNode {
    const { nodeId, port, runsWith } = this
    const all = {
      nodeId,
      member: this.options.member(),
      ...(this.outlivesConsole && { host: this.options.host.name }),
      ...(this.isOutdated && { isOutdated: true as const }),
      address: this.options.host.address,
      port,
      state: this.current,
      pid: this.process?.pid ?? null,
      directory: this.startedWith.directory,
      restarts: this.restarts,
      runsWith,
    }
    return this.stateReason === null ? all : { ...all, ...localize({ reason: this.stateReason }) }
  }

  /** Sends a request to the process. Returns false if none is ready. */
  post(message: Extract<ToAgent, { kind: 'observe' | 'control' }>): boolean {
    if (!this.process || this.current === 'starting') return false
    this.process.post(message)
    return true
  }

  applyLinkRules(): void {
    this.process?.post({ kind: 'link-rules', rules: this.options.linkRules() })
  }

  applyBehaviour(): void {
    if (PROTOCOLS[this.startedWith.protocol].toleratesByzantine)
      this.process?.post({ kind: 'behave', behaviour: this.options.behaviour() })
  }

  trust(nodeId: string): void {
    this.process?.post({ kind: 'trust', nodeId })
  }

  applyAddresses(): void {
    this.process?.post({ kind: 'members', ...this.options.addresses() })
  }

  /**
   * Starts the node and resolves when it is ready or has failed. After a timeout it succeeds while the node is still
   * starting; `state` and `reason` report further progress.
   */
  async start(intent: 'run' | 'look' = 'run'): Promise<Result<null, LifecycleCode>> {
    return withTimeoutOr(this.untilReady(intent), MANAGED_LIMITS.startAnswerMs, ok(null))
  }

  /**
   * Starts the node unless it is running, and resolves when it is ready or has failed. Waits as long as the process
   * keeps reading its log, and restarts a process that exits without reporting a reason.
   */
  async untilReady(intent: 'run' | 'look' = 'run'): Promise<Result<null, LifecycleCode>> {
    if (this.options.isLost())
      return fail(
        'start-failed',
        t`${this.nodeId} was dropped in a forced recovery, and the other members may continue without it.`,
        t`Recover the cluster again.`,
      )
    // A repeated request skips the backoff.
    this.skipBackoff?.()
    if (this.starting) return this.starting
    if (this.current === 'running' || this.current === 'paused') return ok(null)
    this.starting = this.launch(intent)
    try {
      return await this.starting
    } finally {
      this.starting = null
    }
  }

  /** Set while it is down because a user has stopped this node alone. */
  get plannedStop(): PlannedStop | undefined {
    return this.intent === 'stop' && this.state === 'stopped' ? this.lastStop : undefined
  }

  /** Stops the node gracefully, and kills it after `withinMs`. */
  async stop(
    withinMs: number = AGENT_LIMITS.stopTimeoutMs,
    planned?: PlannedStop,
  ): Promise<Result<null, NodeActionCode>> {
    this.intent = 'stop'
    this.lastStop = planned
    const { process } = this
    if (!process) {
      // A fork may be in progress; the resulting process is killed immediately.
      this.skipBackoff?.()
      await this.starting
      this.setState('stopped', null)
      return ok(null)
    }
    // A paused process cannot receive the stop message, whoever paused it.
    void process.signal('SIGCONT')
    process.post({ kind: 'stop' })
    if (!(await this.waitForExit(withinMs))) {
      this.options.log.warn(`Node ${this.nodeId} did not stop within ${withinMs} ms and was killed.`)
      return this.forceKill(process)
    }
    return ok(null)
  }

  async kill(): Promise<Result<null, NodeActionCode>> {
    const { process } = this
    if (!process) return fail('wrong-state', t`Node ${this.nodeId} is not running.`)
    this.intent = 'kill'
    return this.forceKill(process)
  }

  private async forceKill(process: Agent): Promise<Result<null, NodeActionCode>> {
    const killed = await process.signal('SIGKILL')
    // If the kill failed because the process had already exited, its exit event follows shortly.
    return (await this.waitForExit(MANAGED_LIMITS.killTimeoutMs)) ? ok(null) : killed
  }

  async restart(): Promise<Result<null, NodeActionCode>> {
    if (this.process) await this.stop()
    return this.start()
  }

  /** Restarts the node for a forced recovery without the majority. */
  async restartForced(forced: Pick<NodeStart, 'forced' | 'shards'>): Promise<Result<null, LifecycleCode>> {
    await this.stop()
    this.forced = forced
    return this.untilReady()
  }

  /** Starts a stopped node with its terms continuing after `term`. */
  startAfter(term: number): Promise<Result<null, LifecycleCode>> {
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
      return fail('wrong-state', t`Node ${this.nodeId} is ${STATE_NAMES[this.current]}, not ${STATE_NAMES[from]}.`)
    const sent = await process.signal(signal)
    // The process may have exited meanwhile.
    if (sent.ok && this.process === process && this.current === from) this.setState(to, null)
    return sent
  }

  private setState(state: NodeProcessState, why: Text | null): void {
    if (state === this.current && english(why ?? '') === english(this.stateReason ?? '')) return
    if (state !== this.current) this.changedAtMs = this.options.nowMs()
    this.current = state
    this.stateReason = why
    this.options.onState()
  }

  private async launch(intent: Intent): Promise<Result<null, LifecycleCode>> {
    if (this.process) await this.waitForExit(AGENT_LIMITS.stopTimeoutMs)
    this.intent = intent
    // A forced start is attempted only once; the operator must check whether it took effect.
    const isForced = this.forced !== null
    for (
      let waitMs: number = MANAGED_LIMITS.startRetryFirstMs;
      ;
      waitMs = nextBackoff(waitMs, MANAGED_LIMITS.startRetryMaxMs)
    ) {
      if (!this.isStateUnknown) this.setState('starting', null)
      const outcome = await this.attempt()
      if (outcome.ok || isForced || !this.exitedWithoutReason()) return outcome
      this.setState('starting', t`${textOf(outcome.error, 'message')} It will be restarted in ${waitMs / 1000} s.`)
      await this.waitToRetry(waitMs)
      if (!this.shouldRun()) return this.stoppedEarly()
    }
  }

  private shouldRun(): boolean {
    return this.intent === 'run'
  }

  private exitedWithoutReason(): boolean {
    return this.shouldRun() && this.failure === null
  }

  private stoppedEarly(): Result<null, LifecycleCode> {
    return fail('start-failed', t`Node ${this.nodeId} was stopped before it had finished starting.`)
  }

  private async waitToRetry(waitMs: number): Promise<void> {
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, waitMs)
      this.skipBackoff = () => {
        clearTimeout(timer)
        resolve()
      }
    })
    this.skipBackoff = null
  }

  private async attempt(): Promise<Result<null, LifecycleCode>> {
    this.failure = null
    this.isStuck = false
    const [{ host }, name] = [this.options, `${this.startedWith.clusterId}/${this.nodeId}`]
    const forked = await (this.intent === 'look'
      ? (host.find?.(name) ?? fail('start-failed', t`The process exited when the console that started it exited.`))
      : host.start(name))
    if (!forked.ok) {
      this.failure = forked.error
      const isUnreached = isHostAccessError(forked.error.code)
      this.setState(isUnreached && this.outlivesConsole ? 'unknown' : 'failed', textOf(forked.error, 'message'))
      if (isUnreached) setTimeout(() => this.retryAfterHostOutage(), MANAGED_LIMITS.unreachedRetryMs).unref()
      return forked
    }
    this.setState('starting', null)
    return this.awaitReady(forked.value)
  }

  /** Starts or adopts the node again after its host was unreachable or went down. */
  private retryAfterHostOutage(): void {
    void this.options.mayRestart().then((isAllowed) => {
      const { intent } = this
      return isAllowed && this.process === null && (intent === 'run' || intent === 'look')
        ? this.untilReady(intent)
        : null
    })
  }

  private async awaitReady(process: Agent): Promise<Result<null, LifecycleCode>> {
    if (this.intent === 'stop' || this.intent === 'kill') {
      void process.signal('SIGKILL')
      return this.stoppedEarly()
    }
    if (process.whyDown && this.starts === 0 && this.options.wasRunning) {
      // No console observed the exit, so record its reason in the events now.
      this.setState('failed', process.whyDown)
      this.setState('starting', null)
    }
    this.process = process
    // An earlier console may have started it.
    this.startedWith = process.startedWith ?? this.options.start()
    this.starts += 1
    if (this.starts > 1) this.restarts += 1
    const outcome = new Promise<Result<null, LifecycleCode>>((resolve) => (this.resolveStart = resolve))
    const watchdog = this.startWatchdog(process)
    process.onMessage((message) => {
      watchdog.reset()
      this.receive(process, message)
    })
    process.onMessage(this.options.onMessage)
    process.onExit((exit) => this.handleExit(process, exit))
    process.onExternalRestart?.(() => {
      if (this.process === null && this.shouldRun()) void this.untilReady()
    })
    if (this.intent !== 'look') this.configure(process)
    const result = await outcome
    watchdog.close()
    this.resolveStart = null
    if (result.ok || result.error.code !== 'port-in-use') return result
    const { host } = this.options
    const owner = await host.portOwner(this.port)
    const message =
      owner === null
        ? t`Port ${this.port} on ${host.address} is in use.`
        : t`Port ${this.port} on ${host.address} is in use by ${owner}.`
    this.setState('failed', message)
    return fail(
      'port-in-use',
      message,
      t`Stop that process and start the node again, or delete this cluster and create a new one, which will use other ports.`,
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
    // Sent before it opens a socket, so that active faults apply from its first message.
    this.applyLinkRules()
    this.applyBehaviour()
    this.applyAddresses()
  }

  /**
   * Kills a process that sends nothing during startup. Counts timer ticks, so time during which the console itself was
   * suspended is excluded.
   */
  private startWatchdog(process: Agent): { reset(): void; close(): void } {
    let idleMs = 0
    const timer = setInterval(() => {
      idleMs += AGENT_LIMITS.progressEveryMs
      if (idleMs < AGENT_LIMITS.startSilenceMs) return
      clearInterval(timer)
      if (this.intent === 'look') return
      this.isStuck = true
      void process.signal('SIGKILL')
    }, AGENT_LIMITS.progressEveryMs)
    return { reset: () => void (idleMs = 0), close: () => clearInterval(timer) }
  }

  private receive(process: Agent, message: FromAgent): void {
    if (this.process !== process) return
    if (message.kind === 'ready') {
      if (this.current === 'starting') this.setState('running', null)
      this.resolveStart?.(ok(null))
    } else if (message.kind === 'failed') {
      this.failure = fail(LIFECYCLE_CODES[message.code], textOf(message, 'message'), textOf(message, 'hint')).error
      this.setState(stateAfter(this.failure), textOf(message, 'message'))
    } else if (message.kind === 'log') {
      this.options.log[message.level](`${this.startedWith.clusterId}/${this.nodeId}: ${message.text}`)
    }
  }

  private handleExit(process: Agent, exit: AgentExit): void {
    if (this.process !== process) return
    this.process = null
    if (this.intent === 'stop') this.setState('stopped', null)
    else if (this.intent === 'kill') this.setState('killed', null)
    else if (this.failure) this.setState(stateAfter(this.failure), textOf(this.failure, 'message'))
    else if (this.isStuck)
      this.setState(
        'failed',
        t`The process produced no output for ${AGENT_LIMITS.startSilenceMs / 1000} s during startup, and was stopped.`,
      )
    else if (exit.why !== undefined) this.setState('failed', exit.why)
    else if (this.outlivesConsole && exit.code === 0)
      this.setState('stopped', t`Another console has stopped the process.`)
    else if (exit.signal === 'SIGKILL') this.setState('killed', t`The process was killed externally (SIGKILL).`)
    else this.setState('failed', t`The process exited unexpectedly (${exitCause(exit)}).`)
    const failure =
      this.failure ??
      fail('start-failed', this.stateReason ?? t`Node ${this.nodeId} was ${STATE_NAMES[this.current]} during startup.`)
        .error
    this.resolveStart?.({ ok: false, error: failure })
    for (const waiter of this.exitWaiters.splice(0)) waiter()
    if (exit.why !== undefined && this.intent === 'run') this.retryAfterHostOutage()
  }

  /** Resolves with true once the process has exited, or false after `withinMs`. */
  private waitForExit(withinMs: number): Promise<boolean> {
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

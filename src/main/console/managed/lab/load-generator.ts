/** The load generator of a managed cluster, which runs in its own process. */
import { localize, t, textOf, type Result, type Text } from '#core/base'
import { fail, ok } from '#core/base'
import type { ProtocolName } from '#managed/core/machine'
import { PROTOCOLS } from '#managed/core/protocols'
import { AGENT_LIMITS, type PeerAddress } from '#contract/agent'
import { LOAD_DEFAULTS, type LoadSample, type LoadSettings, type LoadState } from '#contract/load'
import type { Log } from '#contract/ports'
import type { Agent, AgentExit, Host } from '../../hosts'
import { exitCause } from '../process-texts'

const SAMPLES_MAX = 600

export interface LoadGeneratorOptions {
  readonly clusterId: string
  readonly protocol: ProtocolName
  readonly isSharded?: boolean
  readonly members: () => readonly PeerAddress[]
  readonly credentialsFile: string
  /** Absent if clients do not sign requests. */
  readonly clientKeyFile?: string
  readonly host: Host
  /** Creates the files above on the host if they are missing. */
  readonly prepare: () => Promise<Result<null>>
  readonly log: Log
  readonly nowMs: () => number
  readonly onState: (state: LoadState) => void
  readonly onSample: (clusterId: string, sample: LoadSample) => void
}

const NO_TOTALS = { completed: 0, errors: 0, unknownOutcomes: 0, outvoted: 0 }

export class LoadGenerator {
  private readonly options: LoadGeneratorOptions
  private process: Agent | null = null
  private current: LoadState
  private shouldRun = false

  constructor(options: LoadGeneratorOptions) {
    this.options = options
    const settings = { ...LOAD_DEFAULTS, ratePerSecond: PROTOCOLS[options.protocol].easyRatePerSecond }
    this.current = {
      clusterId: options.clusterId,
      running: false,
      settings,
      startedAtMs: null,
      samples: [],
      totals: NO_TOTALS,
    }
  }

  state(): LoadState {
    return this.current
  }

  /** Starts the load, or applies the new settings if it is already running. */
  async start(settings: LoadSettings): Promise<Result<null, 'start-failed'>> {
    if (this.shouldRun) {
      if (this.process) this.adjust(settings)
      return ok(null)
    }
    this.shouldRun = true
    const { clusterId, protocol, members, credentialsFile, clientKeyFile, host, prepare, nowMs } = this.options
    this.update({ settings, running: true, startedAtMs: nowMs(), totals: NO_TOTALS, samples: [], reason: '' })
    const prepared = await prepare()
    const forked = prepared.ok ? await host.start(`${clusterId}/load`) : prepared
    if (!forked.ok) {
      this.shouldRun = false
      this.update({ running: false, startedAtMs: null, reason: textOf(forked.error, 'message') })
      return fail('start-failed', textOf(forked.error, 'message'), textOf(forked.error, 'hint'))
    }
    const process = forked.value
    this.process = process
    process.onMessage((message) => {
      if (message.kind === 'load-sample') this.handleSample(message.sample)
      else if (message.kind === 'failed') this.update({ reason: textOf(message, 'message') })
      else if (message.kind === 'log') this.options.log[message.level](`${clusterId}/load: ${message.text}`)
    })
    process.onExit((exit) => this.handleExit(process, exit))
    process.post({
      kind: 'start-load',
      protocol,
      ...(this.options.isSharded === true && { isSharded: true }),
      members: members(),
      credentialsFile,
      ...(clientKeyFile === undefined ? {} : { clientKeyFile }),
      settings: this.current.settings,
    })
    // It was stopped while the process was being forked.
    if (!this.shouldRun) await this.stop()
    return ok(null)
  }

  adjust(settings: LoadSettings): Result<null, 'not-running'> {
    if (!this.process)
      return fail('not-running', t`No test load is running on this cluster.`, t`Start the test load first.`)
    this.process.post({ kind: 'load-settings', settings })
    this.update({ settings })
    return ok(null)
  }

  /** Sends the current member list to the clients. */
  membersChanged(): void {
    this.process?.post({ kind: 'members', members: this.options.members() })
  }

  async stop(withinMs: number = AGENT_LIMITS.stopTimeoutMs): Promise<void> {
    this.shouldRun = false
    const { process } = this
    if (!process) return
    const exited = new Promise<boolean>((resolve) => {
      const timer = setTimeout(() => resolve(false), withinMs)
      process.onExit(() => {
        clearTimeout(timer)
        resolve(true)
      })
    })
    process.post({ kind: 'stop' })
    if (!(await exited)) await process.signal('SIGKILL')
  }

  private handleExit(process: Agent, exit: AgentExit): void {
    if (this.process !== process) return
    const isUnexpected = this.shouldRun
    this.process = null
    this.shouldRun = false
    const reason =
      textOf(this.current, 'reason') ??
      (isUnexpected ? t`The load generator exited unexpectedly (${exitCause(exit)}).` : '')
    this.update({ running: false, startedAtMs: null, reason })
  }

  private handleSample(sample: LoadSample): void {
    const { totals, samples } = this.current
    this.update({
      samples: [...samples, sample].slice(-SAMPLES_MAX),
      totals: {
        completed: totals.completed + sample.completed,
        errors: totals.errors + sample.errors,
        unknownOutcomes: totals.unknownOutcomes + sample.unknownOutcomes,
        outvoted: totals.outvoted + sample.outvoted,
      },
    })
    this.options.onSample(this.options.clusterId, sample)
  }

  /** Updates and publishes the state. An empty `reason` clears it. */
  private update({
    reason = textOf(this.current, 'reason'),
    ...change
  }: Partial<Omit<LoadState, 'reason'>> & { readonly reason?: Text | undefined }): void {
    const { reason: _reason, localized: _localized, ...rest } = { ...this.current, ...change }
    this.current = reason ? { ...rest, ...localize({ reason }) } : rest
    this.options.onState(this.current)
  }
}

/** One consistency test, from starting its clients to writing its result files. */
import { randomBytes, randomInt } from 'node:crypto'
import {
  CONSISTENCY_TEST_LIMITS,
  type ConsistencyTestEvent,
  type ConsistencyTestPlan,
  type ConsistencyTestRun,
  type ConsistencyTestSettings,
} from '#contract/consistency-test'
import { localize, seededRandom, t, textOf, type Text } from '#core/base'
import { CONSISTENCY_TEST_KEY_PREFIX } from '#core/observation'
import { optionsOf } from '#managed/core/protocols'
import { electionTimeoutMs, runNemesis } from './nemesis'
import type { ClientProcess, ConsistencyTestTarget } from './target'

const LIMITS = {
  /** Timeout for each client phase: start, settle and clean up, check the history. */
  stepTimeoutMs: 180_000,
  patienceMsMin: 600,
  patienceElections: 4,
  ratesMax: 240,
  fileCharactersMax: 128 * 1024 * 1024,
} as const

export class ConsistencyTestRunner {
  state: ConsistencyTestRun
  /** Never rejects. */
  readonly ended: Promise<ConsistencyTestRun>
  private readonly target: ConsistencyTestTarget
  private readonly nowMs: () => number
  private readonly onChange: (state: ConsistencyTestRun) => void
  private readonly interrupted = new AbortController()
  private readonly texts = { history: '', smallest: '' }
  private clients: ClientProcess | null = null
  private hasLostClients = false
  private okCountAtLastRate = 0
  private wake: () => void = () => undefined

  constructor(
    target: ConsistencyTestTarget,
    settings: ConsistencyTestSettings,
    nowMs: () => number,
    onChange: (state: ConsistencyTestRun) => void,
  ) {
    this.target = target
    this.nowMs = nowMs
    this.onChange = onChange
    this.state = {
      clusterId: target.state().clusterId,
      settings,
      phase: 'starting',
      startedAtMs: nowMs(),
      elapsedMs: 0,
      counts: { ok: 0, failed: 0, unknown: 0 },
      rates: [],
      faults: [],
      isCancelled: false,
      trouble: null,
      finding: null,
      smallestLines: '',
      prefix: `${CONSISTENCY_TEST_KEY_PREFIX}${randomBytes(4).toString('hex')}/`,
      keysLeft: 0,
      files: { history: null, smallest: null },
    }
    this.ended = this.execute()
      .catch((error: unknown) => this.abort(String(error)))
      .then(() => this.finish())
  }

  cancel(): void {
    if (this.state.phase !== 'done' && this.state.finding === null) this.interrupt({ isCancelled: true })
  }

  private abort(reason: Text): void {
    this.interrupt(localize({ trouble: textOf(this.state, 'trouble') ?? reason }))
  }

  private interrupt(reason: Partial<ConsistencyTestRun>): void {
    const { phase } = this.state
    this.interrupted.abort()
    if (phase === 'settling') this.clients?.post({ kind: 'end-probe', cluster: 'given-up' })
    this.update({ ...reason, phase: phase === 'running' ? 'healing' : phase })
  }

  private plan(): ConsistencyTestPlan {
    const cluster = this.target.state()
    return {
      settings: this.state.settings,
      prefix: this.state.prefix,
      holders: cluster.nodes.flatMap(({ nodeId, member }) => (member === 'witness' ? [] : [nodeId])),
      keepsSiblings: optionsOf(cluster.protocol, cluster.options).conflicts === 'siblings',
      patienceMs: Math.max(LIMITS.patienceMsMin, LIMITS.patienceElections * electionTimeoutMs(cluster)),
    }
  }

  private async execute(): Promise<void> {
    const {
      target,
      interrupted: { signal },
    } = this
    const started = await target.startClients(this.plan())
    if (!started.ok) return this.abort(textOf(started.error, 'message'))
    this.subscribe(started.value)
    await this.waitUntil(() => this.state.phase !== 'starting')
    const startedAtMs = performance.now()
    const nemesisError = await runNemesis({
      target,
      settings: this.state.settings,
      signal,
      random: seededRandom(randomInt(2 ** 32)),
      elapsedMs: () => Math.round(performance.now() - startedAtMs),
      onFaults: (faults) => this.update({ faults }),
    })
    // The recorded history is checked regardless: a member that does not come back may indicate a bug.
    this.update({
      phase: 'settling',
      ...(!signal.aborted && { elapsedMs: this.state.settings.seconds * 1_000 }),
      ...localize({ trouble: textOf(this.state, 'trouble') ?? nemesisError }),
    })
    const { faults, nodes } = target.state()
    // On a busy machine, the member that was killed last is still starting.
    const isHealthy = faults.length === 0 && nodes.every(({ state }) => state === 'running' || state === 'starting')
    started.value.post({ kind: 'end-probe', cluster: signal.aborted ? 'given-up' : isHealthy ? 'whole' : 'disturbed' })
    await this.waitUntil(() => this.state.keysLeft !== null)
    if (!signal.aborted) this.update({ phase: 'judging' })
    await this.waitUntil(() => this.state.finding !== null || signal.aborted)
  }

  private subscribe(clients: ClientProcess): void {
    this.clients = clients
    this.update({ keysLeft: null })
    clients.onMessage((message) => {
      if (this.clients === null) return
      if (message.kind === 'probe-news') this.handleEvent(message.news)
      else if (message.kind === 'failed') this.handleClientsLost(textOf(message, 'message'))
    })
    clients.onExit(() => this.handleClientsLost(t`The client process exited.`))
  }

  private handleClientsLost(reason: Text): void {
    this.hasLostClients = true
    if (this.clients !== null) this.abort(reason)
  }

  private async waitUntil(isReached: () => boolean): Promise<void> {
    const timer = setTimeout(
      () => this.handleClientsLost(t`The client process is not responding.`),
      LIMITS.stepTimeoutMs,
    )
    while (!isReached() && !this.hasLostClients)
      await new Promise<void>((resolve) => {
        this.wake = resolve
      })
    clearTimeout(timer)
  }

  private handleEvent(event: ConsistencyTestEvent): void {
    if (event.kind === 'counted') this.handleCounts(event)
    else if (event.kind === 'cleared') this.update({ keysLeft: event.keysLeft })
    else if (event.kind === 'judged') this.update({ finding: event.finding })
    else if (this.texts[event.file].length < LIMITS.fileCharactersMax) this.texts[event.file] += event.text
    else this.abort(t`The test history grew too long.`)
  }

  private handleCounts({ atMs, counts }: Extract<ConsistencyTestEvent, { kind: 'counted' }>): void {
    const { phase, rates, settings } = this.state
    if (this.target.state().phase !== 'running' && !this.interrupted.signal.aborted)
      this.abort(t`The cluster was stopped.`)
    const [endMs, sinceMs] = [settings.seconds * 1_000, atMs - (rates.at(-1)?.atMs ?? 0)]
    const isDue = phase === 'running' && atMs <= endMs && sinceMs >= endMs / LIMITS.ratesMax
    this.update({
      counts,
      ...(phase === 'starting' && { phase: 'running', startedAtMs: this.nowMs() }),
      ...(phase === 'running' && { elapsedMs: Math.round(Math.min(atMs, endMs)) }),
      ...(isDue && {
        rates: [...rates, { atMs, perSecond: Math.round(((counts.ok - this.okCountAtLastRate) * 1_000) / sinceMs) }],
      }),
    })
    if (isDue) this.okCountAtLastRate = counts.ok
  }

  private async finish(): Promise<ConsistencyTestRun> {
    const { clients } = this
    this.clients = null
    await clients?.signal('SIGKILL')
    const smallestLines =
      this.texts.smallest.length <= CONSISTENCY_TEST_LIMITS.linesCharactersMax ? this.texts.smallest : ''
    const files = { history: await this.saveFile('history'), smallest: await this.saveFile('smallest') }
    this.update({ phase: 'done', files, smallestLines })
    return this.state
  }

  private async saveFile(file: keyof ConsistencyTestRun['files']): Promise<string | null> {
    const text = this.texts[file].slice(0, this.texts[file].lastIndexOf('\n') + 1)
    this.texts[file] = ''
    if (text === '') return null
    const saved = await this.target.saveFile(`probe-${file}.ndjson`, text)
    if (!saved.ok) this.abort(t`The history could not be saved: ${textOf(saved.error, 'message')}`)
    return saved.ok ? saved.value : null
  }

  private update(change: Partial<ConsistencyTestRun>): void {
    this.state = { ...this.state, ...change }
    this.onChange(this.state)
    this.wake()
  }
}

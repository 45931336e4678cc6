/** One probe, from the start of its clients to its files. */
import { randomBytes, randomInt } from 'node:crypto'
import {
  PROBE_LIMITS,
  type ProbeNews,
  type ProbePlan,
  type ProbeRun,
  type ProbeSettings,
} from '../../../contract/probe'
import { seededRandom } from '../../../core/base'
import { PROBE_PREFIX } from '../../../core/observation'
import { optionsOf } from '../../../core/protocols'
import { electionMsOf, makeFaults } from './faults'
import type { Clients, Target } from './target'

const LIMITS = {
  /** For each step of the clients: to begin, to settle and clear, to judge. */
  stepTimeoutMs: 180_000,
  patienceMsMin: 600,
  patienceElections: 4,
  ratesMax: 240,
  fileCharactersMax: 128 * 1024 * 1024,
} as const

export class Run {
  state: ProbeRun
  /** Never rejects. */
  readonly ended: Promise<ProbeRun>
  private readonly target: Target
  private readonly nowMs: () => number
  private readonly onChange: (state: ProbeRun) => void
  private readonly interrupted = new AbortController()
  private readonly texts = { history: '', smallest: '' }
  private clients: Clients | null = null
  private hasLostClients = false
  private answeredAtLastRate = 0
  private wake: () => void = () => undefined

  constructor(target: Target, settings: ProbeSettings, nowMs: () => number, onChange: (state: ProbeRun) => void) {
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
      prefix: `${PROBE_PREFIX}${randomBytes(4).toString('hex')}/`,
      keysLeft: 0,
      files: { history: null, smallest: null },
    }
    this.ended = this.carryOut()
      .catch((error: unknown) => this.giveUp(String(error)))
      .then(() => this.finish())
  }

  cancel(): void {
    if (this.state.phase !== 'done' && this.state.finding === null) this.interrupt({ isCancelled: true })
  }

  private giveUp(trouble: string): void {
    this.interrupt({ trouble: this.state.trouble ?? trouble })
  }

  private interrupt(why: Partial<ProbeRun>): void {
    const { phase } = this.state
    this.interrupted.abort()
    if (phase === 'settling') this.clients?.post({ kind: 'end-probe', cluster: 'given-up' })
    this.change({ ...why, phase: phase === 'running' ? 'healing' : phase })
  }

  private plan(): ProbePlan {
    const cluster = this.target.state()
    return {
      settings: this.state.settings,
      prefix: this.state.prefix,
      holders: cluster.nodes.flatMap(({ nodeId, member }) => (member === 'witness' ? [] : [nodeId])),
      keepsSiblings: optionsOf(cluster.protocol, cluster.options).conflicts === 'siblings',
      patienceMs: Math.max(LIMITS.patienceMsMin, LIMITS.patienceElections * electionMsOf(cluster)),
    }
  }

  private async carryOut(): Promise<void> {
    const {
      target,
      interrupted: { signal },
    } = this
    const started = await target.startClients(this.plan())
    if (!started.ok) return this.giveUp(started.error.message)
    this.listenTo(started.value)
    await this.until(() => this.state.phase !== 'starting')
    const beganMs = performance.now()
    const stays = await makeFaults({
      target,
      settings: this.state.settings,
      signal,
      random: seededRandom(randomInt(2 ** 32)),
      elapsedMs: () => Math.round(performance.now() - beganMs),
      onFaults: (faults) => this.change({ faults }),
    })
    // What was recorded is judged all the same: a member that does not come back may be the sign of a bug.
    this.change({
      phase: 'settling',
      ...(!signal.aborted && { elapsedMs: this.state.settings.seconds * 1_000 }),
      trouble: this.state.trouble ?? stays,
    })
    const { faults, nodes } = target.state()
    // On a busy machine, the member that was killed last is still starting.
    const isWhole = faults.length === 0 && nodes.every(({ state }) => state === 'running' || state === 'starting')
    started.value.post({ kind: 'end-probe', cluster: signal.aborted ? 'given-up' : isWhole ? 'whole' : 'disturbed' })
    await this.until(() => this.state.keysLeft !== null)
    if (!signal.aborted) this.change({ phase: 'judging' })
    await this.until(() => this.state.finding !== null || signal.aborted)
  }

  private listenTo(clients: Clients): void {
    this.clients = clients
    this.change({ keysLeft: null })
    clients.onMessage((message) => {
      if (this.clients === null) return
      if (message.kind === 'probe-news') this.heard(message.news)
      else if (message.kind === 'failed') this.lose(message.message)
    })
    clients.onExit(() => this.lose('The process of the clients ended.'))
  }

  private lose(why: string): void {
    this.hasLostClients = true
    if (this.clients !== null) this.giveUp(why)
  }

  private async until(isReached: () => boolean): Promise<void> {
    const timer = setTimeout(() => this.lose('The process of the clients does not answer.'), LIMITS.stepTimeoutMs)
    while (!isReached() && !this.hasLostClients)
      await new Promise<void>((resolve) => {
        this.wake = resolve
      })
    clearTimeout(timer)
  }

  private heard(news: ProbeNews): void {
    if (news.kind === 'counted') this.counted(news)
    else if (news.kind === 'cleared') this.change({ keysLeft: news.keysLeft })
    else if (news.kind === 'judged') this.change({ finding: news.finding })
    else if (this.texts[news.file].length < LIMITS.fileCharactersMax) this.texts[news.file] += news.text
    else this.giveUp('The history grew too long.')
  }

  private counted({ atMs, counts }: Extract<ProbeNews, { kind: 'counted' }>): void {
    const { phase, rates, settings } = this.state
    if (this.target.state().phase !== 'running' && !this.interrupted.signal.aborted)
      this.giveUp('The cluster was stopped.')
    const [endMs, sinceMs] = [settings.seconds * 1_000, atMs - (rates.at(-1)?.atMs ?? 0)]
    const isDue = phase === 'running' && atMs <= endMs && sinceMs >= endMs / LIMITS.ratesMax
    this.change({
      counts,
      ...(phase === 'starting' && { phase: 'running', startedAtMs: this.nowMs() }),
      ...(phase === 'running' && { elapsedMs: Math.round(Math.min(atMs, endMs)) }),
      ...(isDue && {
        rates: [...rates, { atMs, perSecond: Math.round(((counts.ok - this.answeredAtLastRate) * 1_000) / sinceMs) }],
      }),
    })
    if (isDue) this.answeredAtLastRate = counts.ok
  }

  private async finish(): Promise<ProbeRun> {
    const { clients } = this
    this.clients = null
    await clients?.signal('SIGKILL')
    const smallestLines = this.texts.smallest.length <= PROBE_LIMITS.linesCharactersMax ? this.texts.smallest : ''
    const files = { history: await this.keep('history'), smallest: await this.keep('smallest') }
    this.change({ phase: 'done', files, smallestLines })
    return this.state
  }

  private async keep(file: keyof ProbeRun['files']): Promise<string | null> {
    const text = this.texts[file].slice(0, this.texts[file].lastIndexOf('\n') + 1)
    this.texts[file] = ''
    if (text === '') return null
    const kept = await this.target.keep(`probe-${file}.ndjson`, text)
    if (!kept.ok) this.giveUp(`The history could not be kept: ${kept.error.message}`)
    return kept.ok ? kept.value : null
  }

  private change(change: Partial<ProbeRun>): void {
    this.state = { ...this.state, ...change }
    this.onChange(this.state)
    this.wake()
  }
}

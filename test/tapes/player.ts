/** Responds to requests from a tape, by peer, request and time, and never by their order. */
import type { Service } from '#contract/operation-settings'
import type { Selection } from '#console/hosts/places/log-source'
import { sleep } from '#console/platform/time/wait'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import { PUSHED, retime, type Deck, type Exchange, type Listener } from './deck'
import { decodeError } from './errors'
import { KERNEL_LOG, printLog } from './logs'
import { mapValues, type Sample, type Tape } from './tape'
import { isError, Timeline } from './timeline'

const ROUND_TRIP_MS = 1
const TIMED_OUT = Symbol('timed out')

/** The modes of a tape share them. */
const timelines = new WeakMap<Tape, Record<string, Timeline>>()

export class Player implements Deck {
  readonly isLive = false
  /** The requests that the tape lacks, each after its peer. */
  readonly unrecorded = new Set<string>()
  readonly #tape: Tape
  readonly #timelines: Record<string, Timeline>
  readonly #keepsDelays: boolean

  constructor(tape: Tape, keepsDelays = false) {
    this.#keepsDelays = keepsDelays
    const { fault, injected, heal } = tape.cues
    this.#tape = tape
    this.#timelines =
      timelines.get(tape) ?? mapValues(tape.samples, (requests) => new Timeline(requests, [fault, injected, heal]))
    timelines.set(tape, this.#timelines)
  }

  async exchange<Reply>(exchange: Exchange<Reply>): Promise<Reply> {
    const { timeout } = exchange
    if (timeout === undefined) return this.#respond(exchange)
    const reply = await withTimeoutOr<Reply | typeof TIMED_OUT>(this.#respond(exchange), timeout.ms, TIMED_OUT)
    if (reply === TIMED_OUT) throw timeout.error()
    return reply
  }

  listen(peer: string, { onLost, onPush }: Listener): () => void {
    const isAhead = ({ endMs }: Sample): boolean => endMs > Date.now()
    const loss = this.#timelines[peer]?.breaks.find(isAhead)
    const timers = (this.#tape.samples[peer]?.[PUSHED] ?? [])
      .filter(isAhead)
      .map(({ endMs, text }) => setTimeout(() => onPush?.(text), endMs - Date.now()))
    if (loss) timers.push(setTimeout(() => onLost(decodeError(loss.text)), loss.endMs - Date.now()))
    return () => timers.forEach((timer) => clearTimeout(timer))
  }

  readLogs({ host, logFiles = [] }: Service, selection: Selection): string {
    const files = logFiles.map((file) => {
      const lines = this.#tape.logs[host]?.[file]
      return `@source file ${file}\n${lines ? printLog(lines, selection, Date.now()) : '@missing'}`
    })
    const kernel = selection.skipsKernel ? undefined : this.#tape.logs[host]?.[KERNEL_LOG]
    if (kernel) files.push(`@source kernel journal\n${printLog(kernel, selection, Date.now())}`)
    return files.join('\n')
  }

  async #respond<Reply>(exchange: Exchange<Reply>): Promise<Reply> {
    const { peer, request, decode = (text) => JSON.parse(text) } = exchange
    if (exchange.ifNeverSent !== undefined && !this.#tape.samples[peer]?.[request]) return exchange.ifNeverSent
    const timeline = this.#timelines[peer] ?? new Timeline({}, [])
    for (let untilMs; (untilMs = timeline.hangsUntil(exchange, Date.now()));) await sleep(untilMs - Date.now())
    const sample = timeline.sampleFor(exchange, Date.now())
    await sleep(this.#keepsDelays && sample ? Math.max(ROUND_TRIP_MS, sample.endMs - sample.sentMs) : ROUND_TRIP_MS)
    if (sample === undefined) {
      this.unrecorded.add(`${peer} ${request}`)
      return exchange.unavailable()
    }
    if (isError(sample)) throw decodeError(sample.text)
    return decode(sample.text, {
      retime: (...reading) => retime(sample, ...reading),
      latest: (prefix) => timeline.latest(prefix, Date.now()),
    })
  }
}

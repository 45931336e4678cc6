/** What one peer would respond at any time, judged by the recorded samples. Pure. */
import type { Exchange } from './deck'
import type { Sample } from './tape'

/** A younger sample is used even if a later one is nearer. */
const FRESH_MS = 1_000
/** Shorter delays are mostly those of the recording machine, and are not replayed. */
const HANG_MS = 3_000
/** The shortest deadline of a request, with some slack. One that ended sooner was closed with its session. */
const TIMEOUT_MS_MIN = 900
/** Replies that were already on their way do not end a silence. */
const IN_TRANSIT_MS = 50

type Span = Pick<Sample, 'sentMs' | 'endMs'>
type Request = Pick<Exchange<unknown>, 'request' | 'role' | 'isLog' | 'concernsLogin'>

const isHang = ({ sentMs, endMs }: Span): boolean => endMs - sentMs > HANG_MS
const isAbandoned = ({ outcome, sentMs, endMs }: Sample): boolean =>
  outcome === 'unanswered' && endMs - sentMs > IN_TRANSIT_MS
export const isError = ({ outcome }: Sample): boolean => outcome === 'rejected' || outcome === 'broken'

export class Timeline {
  /** The failures of connections, in order. */
  readonly breaks: readonly Sample[]
  readonly #requests: Readonly<Record<string, readonly Sample[]>>
  readonly #phasesMs: readonly number[]
  /** In order. A new connection is none, since the kernel accepts it for a frozen process. */
  readonly #responses: readonly Sample[]
  /** The spans in which a request hung, and the peer responded to no other. */
  readonly #silences: readonly Span[]

  /** `phasesMs`: when the fault was injected and repaired. */
  constructor(requests: Readonly<Record<string, readonly Sample[]>>, phasesMs: readonly number[]) {
    const all = Object.values(requests).flat()
    this.#requests = requests
    this.#phasesMs = phasesMs
    this.#responses = all
      .filter(({ outcome }) => outcome !== 'unanswered' && outcome !== 'connected')
      .sort((one, other) => one.endMs - other.endMs)
    this.breaks = this.#responses.filter(({ outcome }) => outcome === 'broken')
    this.#silences = all
      .filter((each) => isHang(each) || isAbandoned(each))
      .map(({ sentMs }) => ({
        sentMs,
        endMs: this.#responses.find(({ endMs }) => endMs > sentMs + IN_TRANSIT_MS)?.endMs ?? Infinity,
      }))
      .filter(isHang)
  }

  /** Returns until when the request gets no response, or undefined if it does not hang. */
  hangsUntil({ request, role }: Request, nowMs: number): number | undefined {
    const samples = this.#requests[request] ?? []
    // One that never got a response hangs, even if the replay sends it at another time than the recorder did.
    const hasHung = role === 'script' ? isHang : isAbandoned
    if (samples.every(({ outcome }) => outcome === 'unanswered') && samples.some(hasHung)) return nowMs + HANG_MS
    const last = samples.findLast(({ sentMs }) => sentMs <= nowMs)
    const own = last && isHang(last) ? [last] : []
    // Scripts are rare and slow, so only one that never ended shows a silent host.
    const hangs =
      role === 'script'
        ? own.filter(({ outcome }) => outcome === 'unanswered')
        : [...this.#silences, ...own, ...this.#timeoutOf(request, last)]
    return hangs.find(({ sentMs, endMs }) => sentMs <= nowMs && nowMs < endMs)?.endMs
  }

  /**
   * Returns the latest sample. A rare request gets the nearest one instead, but none from beyond a change of phase or a
   * lost connection while there is another.
   */
  sampleFor(sent: Request, nowMs: number) {
    const { role, isLog } = sent
    const samples = this.#samplesOf(sent, nowMs)
    const isUsable = ({ outcome }: Sample): boolean =>
      outcome !== 'unanswered' && (outcome !== 'broken' || role !== 'session')
    const before = samples.findLast((each) => each.endMs <= nowMs && isUsable(each))
    const after = samples.find((each) => each.endMs > nowMs && isUsable(each))
    const isUnchanged = (fromMs: number, toMs: number): boolean => {
      const isBetween = (atMs: number): boolean => fromMs < atMs && atMs <= toMs
      return !this.breaks.some(({ endMs }) => isBetween(endMs)) && (isLog || !this.#phasesMs.some(isBetween))
    }
    const ahead = after && isUnchanged(nowMs, after.sentMs - 1) ? after : undefined
    if (before && isUnchanged(before.endMs, nowMs)) {
      if (ahead === undefined || isError(ahead)) return before
      return isLog || nowMs - before.endMs > Math.max(FRESH_MS, ahead.sentMs - nowMs) ? ahead : before
    }
    const last = this.#responses.findLast(({ endMs }) => endMs <= nowMs)
    // A session that has opened since then fails too, unless its next reply comes before any further break.
    if (last?.outcome === 'broken' && (role === undefined || (role === 'session' && !ahead))) return last
    return ahead ?? before ?? after
  }

  /** A reply from before the last lost connection may be that of another process, in another role. */
  latest(prefix: string, nowMs: number): string | undefined {
    const fromMs = this.breaks.findLast(({ endMs }) => endMs <= nowMs)?.endMs ?? 0
    return Object.entries(this.#requests)
      .filter(([request]) => request.startsWith(prefix))
      .flatMap(([, samples]) => samples.findLast(({ outcome, endMs }) => outcome === 'replied' && endMs <= nowMs) ?? [])
      .filter(({ endMs }) => endMs > fromMs)
      .sort((one, other) => other.sentMs - one.sentMs)[0]?.text
  }

  /** The samples of all logins are mixed, but a rejection of one login holds throughout its phase, and for no other. */
  #samplesOf({ request, concernsLogin }: Request, nowMs: number): readonly Sample[] {
    const all = this.#requests[request] ?? []
    if (concernsLogin === undefined) return all
    const isOwn = ({ outcome, text }: Sample) => (outcome === 'rejected' ? concernsLogin(text) : undefined)
    const phaseAt = (timeMs: number): number => this.#phasesMs.findLastIndex((atMs) => atMs <= timeMs)
    const rejections = all.filter((each) => isOwn(each) && phaseAt(each.endMs) === phaseAt(nowMs))
    return rejections.length > 0 ? rejections : all.filter((each) => isOwn(each) !== false)
  }

  /** A request that timed out keeps hanging until it next got a response, or until the repair. */
  #timeoutOf(request: string, last: Sample | undefined): Span[] {
    if (last?.outcome !== 'unanswered' || last.endMs - last.sentMs < TIMEOUT_MS_MIN) return []
    const responsesMs = (this.#requests[request] ?? [])
      .filter(({ outcome, endMs }) => outcome !== 'unanswered' && endMs > last.sentMs)
      .map(({ endMs }) => endMs)
    return [{ sentMs: last.sentMs, endMs: Math.min(...responsesMs, ...this.#phasesMs.slice(-1)) }]
  }
}

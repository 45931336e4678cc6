/**
 * What the members of a host said in the last hour, so that the history of a console that was away has no hole. The
 * keeper asks them itself, also while a console is connected: a laptop that sleeps looks connected for a long time.
 * Times are those of the keeper's monotonic clock.
 */
import { deflateSync, inflateSync } from 'node:zlib'
import { parseFromAgent, type FromAgent } from '../../../../contract/agent'
import type { BacklogPage } from '../../../../contract/keeper'
import { fromJson, toJson } from '../../../../core/base'
import { silentObservation, type NodeObservation, type Reachability } from '../../../../core/observation'
import type { Agent, AgentExit } from '../host'

export const BACKLOG_LIMITS = {
  keptMs: 3_600_000,
  askEveryMs: 1_000,
  /** A member that reports a change is asked sooner, but not more often than this. */
  askAgainAfterMs: 100,
  /** Observations in a page. */
  pageLength: 60,
  /** Of one member: an hour at the highest rate. */
  pagesMax: 600,
  /** Of one observation as JSON. */
  lineBytesMax: 16 * 1024,
} as const

const pack = (lines: readonly string[]): string => deflateSync(lines.join('\n')).toString('base64')

/** Returns the observations of a page that came from a host; null if the page holds anything else. */
function unpack(packed: string): NodeObservation[] | null {
  const { pageLength, lineBytesMax } = BACKLOG_LIMITS
  try {
    const lines = inflateSync(Buffer.from(packed, 'base64'), { maxOutputLength: pageLength * lineBytesMax })
      .toString('utf8')
      .split('\n', pageLength)
    if (lines.some(({ length }) => length > lineBytesMax)) return null
    const messages = lines.map((line) => parseFromAgent({ kind: 'observation', id: 0, observation: fromJson(line) }))
    return messages.every((each) => each?.kind === 'observation')
      ? messages.map(({ observation }) => observation)
      : null
  } catch {
    return null
  }
}

/** The console fills in who it is. */
const silence = (reachability: Exclude<Reachability, 'ok'>, reason: string): NodeObservation =>
  silentObservation(
    { clusterId: '', nodeId: '', name: '', atMs: 0, source: { endpoint: '', path: 'ssh' } },
    reachability,
    reason,
  )

/** The backlog of one member, over all its processes. */
export class Backlog {
  private pages: { readonly untilMs: number; readonly packed: string }[] = []
  private lines: string[] = []
  private lastAtMs = -Infinity
  /** Null while no process is ready to answer; `absence` then says why. */
  private ask: (() => Promise<FromAgent | null>) | null = null
  private absence = silence('unknown', 'The process is starting.')
  private askedAtMs = -Infinity
  private isWaiting = false
  private endedAtMs = Infinity
  private timer: NodeJS.Timeout | undefined
  private isClosed = false

  /** The member ended without being told to, less than an hour ago: the next console wants to see how that came. */
  get tellsOfFailure(): boolean {
    return this.absence.reachability !== 'stopped' && this.endedAtMs < Infinity && !this.isOver
  }

  private get isOver(): boolean {
    return this.isClosed || performance.now() - this.endedAtMs > BACKLOG_LIMITS.keptMs
  }

  /** Records a process that is starting. `ask` resolves with its observation, or with null once it has ended. */
  follow(agent: Pick<Agent, 'onMessage' | 'onExit'>, ask: () => Promise<FromAgent | null>): void {
    let failure: NodeObservation | null = null
    this.absence = silence('unknown', 'The process is starting.')
    this.endedAtMs = Infinity
    agent.onMessage((message) => {
      if (message.kind === 'failed')
        failure = silence(message.code === 'log-corrupt' ? 'damaged' : 'ended', message.message)
      if (message.kind === 'ready') this.ask = ask
      if (message.kind === 'ready' || message.kind === 'changed')
        this.lookAt(this.askedAtMs + BACKLOG_LIMITS.askAgainAfterMs)
    })
    agent.onExit((exit) => {
      this.ask = null
      this.absence = failure ?? afterExit(exit)
      this.endedAtMs = performance.now()
      this.look()
    })
    this.look()
  }

  /** Returns the oldest page with something newer than `afterMs`. */
  page(afterMs: number): BacklogPage['packed'] {
    return (
      this.pages.find(({ untilMs }) => untilMs > afterMs)?.packed ??
      (this.lines.length > 0 && this.lastAtMs > afterMs ? pack(this.lines) : null)
    )
  }

  close(): void {
    this.isClosed = true
    clearTimeout(this.timer)
  }

  private lookAt(atMs: number): void {
    clearTimeout(this.timer)
    this.timer = setTimeout(() => this.look(), Math.max(0, atMs - performance.now())).unref()
  }

  private look(): void {
    if (this.isOver) return
    const nowMs = performance.now()
    this.lookAt(nowMs + BACKLOG_LIMITS.askEveryMs)
    if (this.ask === null) return this.add(this.absence)
    // At most one unread question: a paused process must not find a pipe full of them.
    if (this.isWaiting)
      return nowMs - this.askedAtMs < BACKLOG_LIMITS.askEveryMs
        ? undefined
        : this.add(silence('timeout', 'The process did not answer on its own host.'))
    this.isWaiting = true
    this.askedAtMs = nowMs
    void this.ask().then((reply) => {
      this.isWaiting = false
      if (reply?.kind === 'observation') this.add(reply.observation)
    })
  }

  private add(observation: NodeObservation): void {
    const atMs = performance.now()
    const line = toJson({ ...observation, atMs })
    if (Buffer.byteLength(line) >= BACKLOG_LIMITS.lineBytesMax) return
    this.lastAtMs = atMs
    this.lines.push(line)
    if (this.lines.length < BACKLOG_LIMITS.pageLength) return
    const kept = this.pages.filter(({ untilMs }) => atMs - untilMs <= BACKLOG_LIMITS.keptMs)
    this.pages = [...kept, { untilMs: atMs, packed: pack(this.lines) }].slice(-BACKLOG_LIMITS.pagesMax)
    this.lines = []
  }
}

const afterExit = ({ code, signal }: AgentExit): NodeObservation =>
  code === 0
    ? silence('stopped', 'The process was stopped.')
    : silence('ended', `The process ended (${signal ?? `exit code ${code ?? 'unknown'}`}).`)

/** Asks a keeper for a page; resolves with null if it cannot be asked. */
export type AskPage = (afterMs: number) => Promise<BacklogPage | null>

/**
 * The console's end: yields what was said after `fromMs`, oldest first, dated by the clock `nowMs`. The host's own time
 * of day plays no part. Returns false if the host was lost before the end.
 */
export async function* readBacklog(
  ask: AskPage,
  fromMs: number,
  nowMs: () => number,
): AsyncGenerator<NodeObservation, boolean> {
  // The first question may wait for a connection, so the second one compares the clocks.
  if ((await ask(Number.MAX_SAFE_INTEGER)) === null) return false
  const askedAtMs = nowMs()
  const clock = await ask(Number.MAX_SAFE_INTEGER)
  if (clock === null) return false
  const offsetMs = (askedAtMs + nowMs()) / 2 - clock.nowMs
  let afterMs = fromMs - offsetMs
  for (let pages = 0; pages <= BACKLOG_LIMITS.pagesMax; pages += 1) {
    const page = await ask(afterMs)
    if (page === null) return false
    const beforeMs = afterMs
    for (const each of (page.packed === null ? null : unpack(page.packed)) ?? []) {
      if (each.atMs <= afterMs) continue
      afterMs = each.atMs
      yield { ...each, atMs: Math.round(each.atMs + offsetMs) }
    }
    // A full page takes seconds to fill. A shorter one is the newest, or is made up.
    if (
      afterMs === beforeMs ||
      (pages > 0 && afterMs - beforeMs < (BACKLOG_LIMITS.pageLength * BACKLOG_LIMITS.askAgainAfterMs) / 2)
    )
      break
  }
  return true
}

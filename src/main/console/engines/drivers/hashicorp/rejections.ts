/**
 * The clients that a server's limits turn away, and the time of its commits, from its telemetry. That has only the last
 * finished 10 s.
 */
import * as v from 'valibot'
import { limitLabel, type LimitFacts, type ProgressFacts, type TimedWrites } from '#core/observation'
import { BackgroundFetch } from '../../polling/background-fetch'
import { parseBody, type Api } from './api'

const INTERVAL_MS = 10_000
/** A refusal may be an entry in the audit log, and a failure a page that is too large. */
const RETRY_MS = { refused: 3_600_000, failed: 60_000 } as const
/** Until something is rejected, a large page is read less often. */
const CHARACTERS_PER_MS = 10
const LIMITS_MAX = 100
/** They are cut out of the page, which is costly to parse. */
const COMMIT_TIME = /raft\.commitTime",\s*"Count":\s*(\d+),[^{}]{0,100}?"Sum":\s*(\d+(?:\.\d+)?),/
const TIMESTAMP = /"Timestamp":\s*"([^"]{1,60})"/

type Labels = Readonly<Record<string, string>>

export interface Telemetry {
  readonly path: string
  /** By the end of a counter's name, whose prefix is a setting. Null: what it counts was not rejected. */
  readonly counters: Readonly<Record<string, (labels: Labels) => LimitFacts | null>>
}

const intervalSchema = v.object({
  Counters: v.array(
    v.object({ Name: v.string(), Count: v.number(), Labels: v.nullish(v.record(v.string(), v.string()), {}) }),
  ),
})

export class Rejections {
  readonly #api: Pick<Api, 'get'>
  readonly #telemetry: Telemetry
  readonly #fetch = new BackgroundFetch(() => this.#read())
  /** By label: the sums over the intervals that were read. */
  readonly #totals = new Map<string, LimitFacts>()
  #timestamp = ''
  /** Those that no poll has reported yet. */
  #commits: TimedWrites | undefined
  /** A single look cannot see a counter rise, and ends before this. */
  #dueAtMs = performance.now() + INTERVAL_MS

  constructor(api: Pick<Api, 'get'>, telemetry: Telemetry) {
    this.#api = api
    this.#telemetry = telemetry
  }

  /** Call it after the requests of a poll, so that it takes their connection. It never waits. */
  limits(): LimitFacts[] {
    if (performance.now() >= this.#dueAtMs) void this.#fetch.refresh()
    return [...this.#totals.values()]
  }

  /** Returns each interval's commits once. Only the leader has any. */
  takeActivity(): Pick<ProgressFacts, 'activity'> {
    const timed = this.#commits
    this.#commits = undefined
    return timed ? { activity: { timed } } : {}
  }

  async #read(): Promise<void> {
    const [{ path, counters }, atMs] = [this.#telemetry, performance.now()]
    this.#dueAtMs = atMs + RETRY_MS.failed
    const response = await this.#api.get(path)
    const { status, text } = response
    if (status === 403 || status === 404) this.#dueAtMs = atMs + RETRY_MS.refused
    if (status !== 200) return
    const hasCounters = Object.keys(counters).some((name) => text.includes(name))
    this.#dueAtMs = atMs + Math.max(INTERVAL_MS, hasCounters ? 0 : text.length / CHARACTERS_PER_MS)
    const [, timestamp = ''] = TIMESTAMP.exec(text) ?? []
    if (timestamp === this.#timestamp) return
    this.#timestamp = timestamp
    const [, count, totalMs] = COMMIT_TIME.exec(text) ?? []
    if (count !== undefined) this.#commits = { count: Number(count), totalMs: Number(totalMs) }
    if (hasCounters) this.#add(parseBody(intervalSchema, response))
  }

  #add({ Counters }: v.InferOutput<typeof intervalSchema>): void {
    for (const [name, limitOf] of Object.entries(this.#telemetry.counters))
      for (const { Name, Count, Labels } of Counters) {
        const limit = Name.endsWith(name) ? limitOf(Labels) : null
        if (limit === null) continue
        const before = this.#totals.get(limitLabel(limit))
        if (before !== undefined || this.#totals.size < LIMITS_MAX)
          this.#totals.set(limitLabel(limit), { ...limit, rejections: (before?.rejections ?? 0) + Count })
      }
  }
}

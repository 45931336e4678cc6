/**
 * Stores when each cluster accepted writes, as one document for each span of one state. Time without a span was not
 * observed. As documents, they need no new format of the file.
 */
import { gapsOf, WRITE_STATES, type Span, type WriteSpan, type WriteState } from '#contract/availability'
import { UNIT_MS } from '#core/base'
import type { Sqlite } from './database'
import { saveDocument, WRITES } from './documents'

/** A longer span is split, so that the start alone finds and expires it. */
const SPAN_MS_MAX = UNIT_MS.d
/** How far back an outage can be dated. Until then, a span stays in memory. */
const BACKDATE_MS_MAX = 2 * UNIT_MS.min
/** Bounds the memory while the disk takes no writes. */
const RECENT_MAX = 1_000
const SAMPLED_CLUSTERS_MAX = 20

const keyOf = (fromMs: number, clusterId: string): string =>
  `${clusterId} ${String(Math.max(0, Math.floor(fromMs))).padStart(16, '0')}`

export class WriteStore {
  private readonly db: Sqlite
  private readonly recent = new Map<string, { fromMs: number; toMs: number; state: WriteState }[]>()

  constructor(db: Sqlite) {
    this.db = db
  }

  /** The previous state has lasted until now, unless that is longer than `gapMs`. Returns true if a span begins. */
  observe(clusterId: string, atMs: number, state: WriteState, gapMs: number): boolean {
    const spans = this.recent.get(clusterId) ?? []
    this.recent.set(clusterId, spans)
    const last = spans.at(-1)
    let fromMs = Math.round(atMs)
    if (last && Math.abs(fromMs - last.toMs) <= gapMs) {
      fromMs = last.toMs = Math.max(last.toMs, fromMs)
      if (last.state === state && fromMs - last.fromMs < SPAN_MS_MAX) return false
    }
    if (spans.push({ fromMs, toMs: fromMs, state }) > RECENT_MAX) spans.shift()
    return true
  }

  /** An outage is noticed only after a timeout. This counts it from its start, though never across a gap. */
  backdate(clusterId: string, sinceMs: number, state: WriteState = 'down'): void {
    const spans = this.recent.get(clusterId) ?? []
    const atMs = Math.round(sinceMs)
    if ((spans.at(-1)?.toMs ?? Infinity) - atMs > BACKDATE_MS_MAX) return
    const noticedAtMs =
      spans.find((span) => span.toMs > atMs && [state, 'down'].includes(span.state))?.fromMs ?? Infinity
    if (noticedAtMs === Infinity && state !== 'down') return
    const corrected = spans.flatMap((span) => {
      if (span.toMs <= atMs || span.fromMs >= noticedAtMs || span.state === 'excluded') return span
      const down = { fromMs: Math.max(span.fromMs, atMs), toMs: span.toMs, state }
      return span.fromMs < atMs ? [{ ...span, toMs: atMs }, down] : down
    })
    this.recent.set(clusterId, corrected)
  }

  /** Returns the function to call once the transaction has committed. */
  flush(clusterId: string): () => void {
    const spans = this.recent.get(clusterId) ?? []
    for (const { fromMs, toMs, state } of spans)
      if (toMs > fromMs) saveDocument(this.db, WRITES, keyOf(fromMs, clusterId), JSON.stringify([toMs, state]))
    const nowMs = spans.at(-1)?.toMs ?? 0
    return () =>
      void spans.splice(
        0,
        spans.findIndex(({ toMs }) => Math.abs(nowMs - toMs) <= BACKDATE_MS_MAX),
      )
  }

  /** Returns at least the spans that overlap this one, by their starts. A damaged one counts as unobserved. */
  list(clusterId: string, { fromMs, toMs }: Span): WriteSpan[] {
    const stored = this.db
      .prepare<string[], WriteSpan>(
        `SELECT CAST(substr(key, -16) AS INTEGER) AS fromMs, value ->> 0 AS toMs, value ->> 1 AS state
         FROM document WHERE scope = ? AND key BETWEEN ? AND ? AND json_valid(value)`,
      )
      .all(WRITES, keyOf(fromMs - 2 * SPAN_MS_MAX, clusterId), keyOf(toMs, clusterId))
      .filter((span) => Number.isFinite(span.toMs) && WRITE_STATES.includes(span.state))
    const byStart = new Map([...stored, ...(this.recent.get(clusterId) ?? [])].map((span) => [span.fromMs, span]))
    return [...byStart.values()].sort((one, other) => one.fromMs - other.fromMs)
  }

  /** For all clusters, a gap is a time in which none of a sample was observed. */
  gaps(clusterId: string | null, range: Span): Span[] {
    const ids = clusterId === null ? [...this.recent.keys()].slice(0, SAMPLED_CLUSTERS_MAX) : [clusterId]
    return gapsOf(
      ids.flatMap((id) => this.list(id, range)),
      range,
    )
  }

  dropBefore(cutoffMs: number, rowsMax: number): boolean {
    return (
      this.db
        .prepare(
          `DELETE FROM document WHERE scope = @scope AND key IN
           (SELECT key FROM document WHERE scope = @scope AND CAST(substr(key, -16) AS INTEGER) < @fromMs LIMIT @rowsMax)`,
        )
        .run({ scope: WRITES, fromMs: cutoffMs - SPAN_MS_MAX, rowsMax }).changes === rowsMax
    )
  }

  forget(clusterId: string): void {
    this.recent.delete(clusterId)
    this.db
      .prepare('DELETE FROM document WHERE scope = ? AND key BETWEEN ? AND ?')
      .run(WRITES, keyOf(0, clusterId), keyOf(Number.MAX_SAFE_INTEGER, clusterId))
  }
}

import * as v from 'valibot'
import { ANOMALY_EVENT_KIND, type EventFilter, type RecordedEvent } from '#contract/history'
import { SEVERITIES } from '#contract/receivers'
import { localizedSchema } from '#contract/texts'
import { redactFields } from '#core/base'
import type { Sqlite } from './database'

interface EventRow {
  readonly id: number
  readonly at_ms: number
  readonly cluster_id: string | null
  readonly node_id: string | null
  readonly kind: string
  readonly severity: string
  readonly sentence: string
}

type Clause = readonly [sql: string, ...values: (string | number)[]]

const placeholders = (count: number): string => Array.from({ length: count }, () => '?').join(', ')
const likePattern = (text: string): string => `%${text.replaceAll(/[\\%_]/g, (character) => `\\${character}`)}%`

function clausesOf(filter: EventFilter): Clause[] {
  const clauses: Clause[] = []
  if (filter.clusterId !== null) clauses.push(['cluster_id = ?', filter.clusterId])
  if (filter.clusterIds !== undefined)
    clauses.push([`cluster_id IN (${placeholders(filter.clusterIds.length)})`, ...filter.clusterIds])
  if (filter.nodeIds.length > 0)
    clauses.push([`node_id IN (${placeholders(filter.nodeIds.length)})`, ...filter.nodeIds])
  if (filter.kinds.length > 0) clauses.push([`kind IN (${placeholders(filter.kinds.length)})`, ...filter.kinds])
  else clauses.push(['kind <> ?', ANOMALY_EVENT_KIND])
  if (filter.severities.length > 0)
    clauses.push([`severity IN (${placeholders(filter.severities.length)})`, ...filter.severities])
  const text = filter.text.trim()
  if (text !== '')
    clauses.push([
      `(words LIKE ? ESCAPE '\\' AND is_redacted(sentence) OR kind LIKE ? ESCAPE '\\')`,
      likePattern(text),
      likePattern(text),
    ])
  if (filter.fromMs !== null) clauses.push(['at_ms >= ?', filter.fromMs])
  if (filter.toMs !== null) clauses.push(['at_ms <= ?', filter.toMs])
  return clauses
}

/** Renders an event's message in English, whatever its source, for search and export. */
export type MessageFormatter = (sentence: RecordedEvent['sentence']) => string

/** Applies the same filter as the SQL query to a live event. */
export function matches(event: RecordedEvent, filter: EventFilter, formatText: MessageFormatter): boolean {
  const listed = <Value>(values: readonly Value[], value: Value): boolean =>
    values.length === 0 || values.includes(value)
  const text = filter.text.trim().toLowerCase()
  return (
    (filter.clusterId === null || filter.clusterId === event.clusterId) &&
    (filter.clusterIds?.includes(event.clusterId ?? '') ?? true) &&
    (filter.nodeIds.length === 0 || (event.nodeId !== null && filter.nodeIds.includes(event.nodeId))) &&
    (filter.kinds.length === 0 ? event.kind !== ANOMALY_EVENT_KIND : filter.kinds.includes(event.kind)) &&
    listed(filter.severities, event.severity) &&
    (text === '' || formatText(event.sentence).toLowerCase().includes(text) || event.kind.includes(text)) &&
    (filter.fromMs === null || event.atMs >= filter.fromMs) &&
    (filter.toMs === null || event.atMs <= filter.toMs)
  )
}

function parseMessage(text: string): RecordedEvent['sentence'] | null {
  try {
    const value: unknown = JSON.parse(text)
    if (typeof value !== 'object' || value === null || !('key' in value) || typeof value.key !== 'string') return null
    const parameters =
      'parameters' in value && typeof value.parameters === 'object' && value.parameters !== null ? value.parameters : {}
    const localized = 'localized' in value && v.is(localizedSchema, value.localized) && value.localized
    return {
      key: value.key,
      parameters: parameters as RecordedEvent['sentence']['parameters'],
      ...(localized && { localized }),
    }
  } catch {
    return null
  }
}

const redacted = <Message>(sentence: Message): Message => redactFields(sentence, ['parameters', 'localized'])

function eventFrom(row: EventRow): RecordedEvent[] {
  const sentence = redacted(parseMessage(row.sentence))
  const severity = SEVERITIES.find((each) => each === row.severity)
  if (sentence === null || severity === undefined) return []
  return [
    { id: row.id, atMs: row.at_ms, clusterId: row.cluster_id, nodeId: row.node_id, kind: row.kind, severity, sentence },
  ]
}

export class EventStore {
  private readonly db: Sqlite

  constructor(db: Sqlite) {
    this.db = db
    // A search of words that an earlier release did not redact would reveal them, letter by letter.
    db.function('is_redacted', (text: unknown) => {
      const sentence = parseMessage(String(text))
      return Number(redacted(sentence) === sentence)
    })
  }

  lastId(): number {
    return Number(this.db.prepare('SELECT max(id) FROM event').pluck().get() ?? 0)
  }

  insert(event: RecordedEvent, formatText: MessageFormatter): void {
    const { id, atMs, clusterId, nodeId, kind, severity, sentence } = redacted(event)
    this.db
      .prepare(
        'INSERT OR REPLACE INTO event (id, at_ms, cluster_id, node_id, kind, severity, sentence, words) VALUES (?, ?, ?, ?, ?, ?, ?, ?)',
      )
      .run(id, atMs, clusterId, nodeId, kind, severity, JSON.stringify(sentence), formatText(sentence))
  }

  /**
   * Returns events newest first, older than `beforeId` if given. Reads one extra row to detect whether there are more.
   */
  list(filter: EventFilter, beforeId: number | null, limit: number): { events: RecordedEvent[]; more: boolean } {
    const clauses = clausesOf(filter)
    if (beforeId !== null) clauses.push(['(at_ms, id) < (SELECT at_ms, id FROM event WHERE id = ?)', beforeId])
    const where = clauses.length === 0 ? '' : `WHERE ${clauses.map(([sql]) => sql).join(' AND ')}`
    const values = clauses.flatMap(([, ...each]) => each)
    const rows = this.db
      .prepare<(string | number)[], EventRow>(
        `SELECT id, at_ms, cluster_id, node_id, kind, severity, sentence FROM event ${where} ORDER BY at_ms DESC, id DESC LIMIT ?`,
      )
      .all(...values, limit + 1)
    return { events: rows.slice(0, limit).flatMap(eventFrom), more: rows.length > limit }
  }

  /** Returns the times of a cluster's warnings and critical events in a range. */
  times(clusterId: string, fromMs: number, toMs: number): number[] {
    return this.db
      .prepare<[string, number, number], number>(
        `SELECT at_ms FROM event INDEXED BY event_by_time WHERE cluster_id = ? AND at_ms BETWEEN ? AND ? AND severity <> 'info'`,
      )
      .pluck()
      .all(clusterId, fromMs, toMs)
  }

  dropBefore(cutoffMs: number, rowsMax: number): boolean {
    return (
      this.db
        .prepare('DELETE FROM event WHERE id IN (SELECT id FROM event WHERE at_ms < ? LIMIT ?)')
        .run(cutoffMs, rowsMax).changes === rowsMax
    )
  }
}

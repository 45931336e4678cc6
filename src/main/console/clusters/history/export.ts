/** Exports events as CSV or NDJSON. */
import type { RecordedEvent } from '../../../../contract/history'
import { toPublicJson } from '../../../../core/base'
import type { MessageFormatter } from './event-store'
import { HISTORY_LIMITS } from './limits'

const COLUMNS = ['time', 'cluster', 'node', 'kind', 'severity', 'text'] as const

/**
 * Encodes one cell according to RFC 4180. A cell that a spreadsheet would treat as a formula gets a leading apostrophe
 * (OWASP, CSV injection): event text comes from members and is untrusted.
 */
export function csvCell(text: string): string {
  const guarded = /^[\s]*[=+\-@]|^[\t\r\n]/.test(text) ? `'${text}` : text
  return /[",\r\n]/.test(guarded) || guarded !== text ? `"${guarded.replaceAll('"', '""')}"` : guarded
}

function csvRow(
  { atMs, clusterId, nodeId, kind, severity, sentence }: RecordedEvent,
  formatText: MessageFormatter,
): string {
  return [new Date(atMs).toISOString(), clusterId ?? '', nodeId ?? '', kind, severity, formatText(sentence)]
    .map(csvCell)
    .join(',')
}

function jsonRow(
  { atMs, clusterId, nodeId, kind, severity, sentence }: RecordedEvent,
  formatText: MessageFormatter,
): string {
  return toPublicJson({
    time: new Date(atMs).toISOString(),
    cluster: clusterId,
    node: nodeId,
    kind,
    severity,
    text: formatText(sentence),
    sentence,
  })
}

/** Exports as many rows as fit in one response. `truncated` is set if rows were omitted. */
export function exportEvents(
  events: readonly RecordedEvent[],
  more: boolean,
  format: 'csv' | 'ndjson',
  formatText: MessageFormatter,
): { text: string; rows: number; truncated: boolean } {
  const newline = format === 'csv' ? '\r\n' : '\n'
  const lines = format === 'csv' ? [COLUMNS.join(',')] : []
  let characters = 0
  let rows = 0
  for (const event of events) {
    const line = format === 'csv' ? csvRow(event, formatText) : jsonRow(event, formatText)
    characters += line.length + newline.length
    if (characters > HISTORY_LIMITS.answerCharactersMax) break
    lines.push(line)
    rows += 1
  }
  return { text: lines.map((line) => line + newline).join(''), rows, truncated: more || rows < events.length }
}

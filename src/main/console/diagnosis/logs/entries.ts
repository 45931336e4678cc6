/** Turns the lines of a source into entries. Nothing leaves here unredacted or unbounded. */
import { hash } from 'node:crypto'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { entryText, type LogEntry, type LogQuery } from '#contract/logs'
import { escapeControls, oneLine, redactMessage, truncate } from '#core/base'
import { engineOf } from '../../engines'
import { structured, type EngineLogs, type LogLine, type ParsedEntry } from '../../engines/log-format'
import { concernsMember } from './kernel'
import { isOfQuorate } from './own-sessions'
import { fieldsWithoutAddresses, redactLogFields, withoutAddresses } from './redact'
import { LINE_BYTES_MAX, type RawLog } from '../../hosts/places/log-source'
import { continuesTrace, exceptionFields } from './stack-traces'

/** Shorter than any line that a source has cut, after which quotes no longer pair up. */
const TEXT_MAX = 4_000
const FIELDS_MAX = 32
const FIELD_MAX = 600
const QUOTED_LINES_MAX = 100
/** How long polls may wait for the parser. */
const SLICE_MS = 5

const COLOURS = new RegExp(String.raw`\x1b\[[\d;]*m|\r$`, 'g')
/** Some programs indent their first entries by four spaces. */
const INDENTED = /^(?! {4}[\d-]{10}T\S+ \[)(?:[ \t]|$)/

export interface Origin {
  readonly clusterId: string
  readonly nodeId: string
  readonly program: string
  readonly format: EngineLogs
  /** The users as which Quorate connects to the member. */
  readonly logins?: readonly string[]
}

interface Draft {
  readonly line: LogLine
  readonly parsed: ParsedEntry
  readonly continuations: ParsedEntry[]
  readonly atMs: number
  /** What identifies it among the lines of its source. */
  readonly key: string
}

const clip = (text: string, max: number): string =>
  text.length > max ? `${truncate(text, max).replace(/[\p{Cs}…]$/u, '')}…` : text

/** Returns the index after the last line of the entry that begins at `start`. */
function endOfEntry(lines: readonly LogLine[], start: number, format: EngineLogs): number {
  let [end, text] = [start + 1, lines[start]?.text ?? '']
  const isQuoting = format.isUnfinished?.(text) === true
  for (const [index, line] of (isQuoting ? lines.slice(end, end + QUOTED_LINES_MAX) : []).entries()) {
    if (text.length > LINE_BYTES_MAX) break
    if (!format.isUnfinished?.((text += `\n${line.text}`))) return end + index + 1
  }
  // A quotation without an end was cut off. It must not swallow the entries that follow.
  const continues = ({ text: next, program }: LogLine): boolean =>
    INDENTED.test(next) || (isQuoting && !program && !format.parsers.some((parse) => parse(next)))
  for (let line = lines[end]; line && continues(line); line = lines[end]) end += 1
  return end
}

function parse({ program }: LogLine, text: string, { parsers }: EngineLogs): ParsedEntry | null {
  for (const parser of program === undefined ? parsers : []) {
    const parsed = parser(text)
    if (parsed) return parsed
  }
  return structured(text)
}

function flatten(value: unknown, name = '', depth = 0): [string, string][] {
  if (value === undefined || depth > 5) return []
  if (typeof value !== 'object' || value === null)
    return [[name, typeof value === 'string' ? value : JSON.stringify(value)]]
  return Object.entries(value).flatMap(([key, each]) => flatten(each, name ? `${name}.${key}` : key, depth + 1))
}

function toEntry({ line, parsed, continuations, atMs, key }: Draft, log: RawLog, origin: Origin): LogEntry {
  const { clusterId, nodeId, program, format } = origin
  const redact = (text: string): string => redactMessage(clip(text, TEXT_MAX), format.quoting)
  const [message = '', ...rest] = redact(parsed.message).split('\n')
  const details = [...(parsed.details ?? []), ...continuations.slice(0, 8).map((each) => each.message)]
  const detail = [...rest, ...details.map((each) => redact(each))].join('\n').replace(/[\t\r]/g, '  ')
  const parts = [parsed.message, ...(parsed.details ?? []), ...continuations.map((each) => each.message)]
  const given = flatten(parts.length > 1 ? { ...exceptionFields(parts), ...parsed.fields } : parsed.fields)
    .slice(0, FIELDS_MAX)
    .map(([name, value]) => [name, clip(value, FIELD_MAX)] as const)
  const fields = Object.entries(redactLogFields(Object.fromEntries(given), format, parsed.code ?? null)).map(
    ([name, value]) => [oneLine(clip(name, 80)), oneLine(value)] as const,
  )
  const entry = {
    // Of the redacted text, since a hash of the original would confirm a guessed password.
    id: hash('sha1', `${clusterId} ${nodeId} ${key} ${withoutAddresses(message)}`).slice(0, 16),
    atMs,
    isTimeEstimated: line.atMs === null,
    clusterId,
    nodeId,
    source: log.kind,
    program: line.program ?? parsed.program ?? program,
    pid: Number(parsed.pid ?? line.pid) || null,
    severity: parsed.severity,
    code: parsed.code ? oneLine(clip(parsed.code, 32)) : null,
    message: clip(oneLine(message), TEXT_MAX),
    fields: Object.fromEntries(fields),
    detail: clip(escapeControls(detail.trimEnd()), TEXT_MAX),
    isClientText: parsed.isContinuation === true || [parsed, ...continuations].some((each) => each.isClientText),
  }
  return {
    ...entry,
    ...(parsed.isOfPrimary && { isOfPrimary: true }),
    // Quorate's own login may be an address.
    ...(isOfQuorate(entry, origin.logins ?? []) && { isOfQuorate: true }),
    message: withoutAddresses(entry.message),
    detail: withoutAddresses(entry.detail),
    fields: fieldsWithoutAddresses(entry.fields),
  }
}

function belongsTo(draft: Draft, line: LogLine, parsed: ParsedEntry, atMs: number): boolean {
  const head = draft.parsed
  const gapMs = atMs - draft.atMs
  if (parsed.isContinuation) return head.severity !== null && head.pid === parsed.pid && gapMs <= 1_000
  return line.program === draft.line.program && continuesTrace(head, draft.continuations.at(-1) ?? head, parsed, gapMs)
}

async function markUnrelated(entries: readonly LogEntry[], engine: string): Promise<LogEntry[]> {
  const processes = (await engineOf({ engine })?.loadCauses?.())?.CAUSES.processes
  const isOwnProcess = (name: string): boolean => name === engine || processes?.test(name) === true
  return entries.map((entry) =>
    entry.program === 'kernel' && !concernsMember(entry.message, isOwnProcess)
      ? { ...entry, isUnrelated: true }
      : entry,
  )
}

/** Returns the newest entries that match, oldest first: one more than the limit, if there are more. */
export async function entriesOf(
  log: RawLog,
  origin: Origin,
  query: Required<Omit<LogQuery, 'nodeId' | 'skipsKernel' | 'anyOf'>>,
): Promise<LogEntry[]> {
  let pauseAtMs = 0
  const pause = async (): Promise<void> => {
    await nextTurn()
    pauseAtMs = performance.now() + SLICE_MS
  }
  await pause()
  const lines = log.lines.map((line) => ({ ...line, text: truncate(line.text, LINE_BYTES_MAX).replace(COLOURS, '') }))
  const [firstTimed, lastTimed] = [
    lines.findIndex(({ atMs }) => atMs !== null),
    lines.findLastIndex(({ atMs }) => atMs !== null),
  ]
  const drafts: Draft[] = []
  const counts = new Map<number, number>()
  let stampMs = lines[firstTimed]?.atMs ?? 0
  // What a truncated source begins with may be the middle of a statement.
  for (let start = log.isTruncated ? Math.max(0, firstTimed) : 0, end; start < lines.length; start = end) {
    if (performance.now() > pauseAtMs) await pause()
    end = endOfEntry(lines, start, origin.format)
    const line = lines[start]
    if (line === undefined || INDENTED.test(line.text)) continue
    const text = lines
      .slice(start, end)
      .map((each) => each.text)
      .join('\n')
      .slice(0, LINE_BYTES_MAX)
    const parsed = parse(line, text, origin.format) ?? { message: text, severity: null }
    const previous = drafts.at(-1)
    stampMs = line.atMs ?? stampMs
    const atMs = Math.max(stampMs, start > lastTimed ? (log.modifiedAtMs ?? 0) : 0) - log.offsetMs
    if (previous && belongsTo(previous, line, parsed, atMs)) previous.continuations.push(parsed)
    else {
      counts.set(stampMs, (counts.get(stampMs) ?? 0) + 1)
      drafts.push({ line, parsed, continuations: [], atMs, key: `${stampMs} ${counts.get(stampMs)}` })
    }
  }
  const [entries, sought] = [[] as LogEntry[], query.grep.toLowerCase().replace(/\s+/g, ' ')]
  for (const draft of drafts.reverse()) {
    if (performance.now() > pauseAtMs) await pause()
    if (!(draft.atMs >= query.sinceMs && draft.atMs <= query.untilMs)) continue
    const entry = toEntry(draft, log, origin)
    const matches = (): boolean =>
      `${entry.severity ?? ''}: ${entryText(entry)} ${entry.detail}`.toLowerCase().replace(/\s+/g, ' ').includes(sought)
    if ((sought === '' || matches()) && entries.push(entry) > query.limit) break
  }
  return markUnrelated(entries.reverse(), origin.program)
}

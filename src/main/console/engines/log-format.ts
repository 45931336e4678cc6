/** What a driver says about its engine's log, and the parsers that engines share. Times are the reader's concern. */
import type { LogSeverity } from '#contract/logs'
import type { Quoting } from '#core/base'
import type { LogLine } from '../hosts/places/log-source'

export type { LogLine }

/** The reader applies the shared redactor to all texts. A parser removes the data that only it can recognise. */
export interface ParsedEntry {
  /** May span lines. */
  readonly message: string
  readonly severity: LogSeverity | null
  readonly program?: string
  readonly code?: string | undefined
  readonly pid?: string | undefined
  readonly fields?: Readonly<Record<string, unknown>>
  readonly details?: readonly string[]
  /** It has a prefix of its own, but is a detail of the previous entry. */
  readonly isContinuation?: boolean
  readonly isClientText?: boolean
  readonly isOfPrimary?: boolean
}

/** Gets a line with its indented continuation lines. Returns null for another format. */
export type LogParser = (text: string) => ParsedEntry | null

/** A pooler that may run on a member's host. Its complaints are read with the member's log. */
export interface PoolerLogs {
  /** The name of its process. */
  readonly program: string
  readonly parse: LogParser
  /** Besides the member's own. Any user can give a process that name. */
  readonly users: readonly string[]
  readonly usualFiles: readonly string[]
  /** In lower case. Each complaint has one of them. */
  readonly phrases: readonly string[]
}

export interface EngineLogs<Control = unknown> {
  readonly pooler?: PoolerLogs
  /** A second server that may run beside the member, and whose log has the same format. */
  readonly companion?: { readonly name: string; readonly lines: RegExp }
  /** The engines that it may keep its state in. Their log files are read beside its own. */
  readonly stores?: readonly string[]
  /** Captures the member's name in a line. It is anchored, since the rest may quote a client. */
  readonly ownName?: RegExp
  /** Matches a line that is not in English. */
  readonly translated?: RegExp
  /** The first that accepts a line counts. */
  readonly parsers: readonly LogParser[]
  readonly quoting?: Quoting
  /** Removes the data that only the engine can recognise from a field. `fields` are the entry's, with dotted names. */
  redactField?(name: string, value: string, fields: Readonly<Record<string, string>>, code: string | null): string
  /** The text ends within a client's text, so the next line continues it, whatever that looks like. */
  isUnfinished?(text: string): boolean
  /** Reads the log that a running member serves, oldest first. The range is on its clock. */
  serve?(
    control: Control,
    range: { readonly sinceMs: number; readonly untilMs: number },
  ): Promise<{ readonly lines: readonly LogLine[]; readonly isTruncated: boolean }>
}

const SEVERITIES: readonly (readonly [LogSeverity, RegExp])[] = [
  ['info', /^(i|inf|info|log|note|notice|n|system)$/i],
  ['warning', /^(w|wrn|warn|warning)$/i],
  ['error', /^(e|err|erro|error)$/i],
  ['fatal', /^(f|ftl|fatal|d?panic|c|crit|critical|alert|emergency)$/i],
  ['debug', /^(d\d?|dbg|debug\d?|trc|trace)$/i],
]

export const severityOf = (word: unknown): LogSeverity | null =>
  SEVERITIES.find(([, pattern]) => typeof word === 'string' && pattern.test(word))?.[0] ?? null

/** The pattern matches what precedes the message. Its groups are `level`, `code`, `pid`, or else fields. */
export const prefixed =
  (prefix: RegExp, toSeverity: (level: string) => LogSeverity | null = severityOf): LogParser =>
  (text) => {
    const found = prefix.exec(text)
    if (found === null) return null
    const { level = '', code, pid, primary, ...fields } = found.groups ?? {}
    const entry = { message: text.slice(found[0].length), severity: toSeverity(level), code, pid, fields }
    return primary ? { ...entry, isOfPrimary: true } : entry
  }

const REPAIRS_MAX = 16

/** Of an object that was cut off, the leading properties are returned. */
export function jsonObject(text: string): Record<string, unknown> | null {
  if (!text.startsWith('{"')) return null
  const parse = (json: string): Record<string, unknown> | null => {
    try {
      return JSON.parse(json) as Record<string, unknown>
    } catch {
      return null
    }
  }
  return (
    parse(text) ??
    [...text.matchAll(/, *"/g)]
      .slice(0, REPAIRS_MAX)
      .reduce<Record<string, unknown>>((longest, { index }) => parse(`${text.slice(0, index)}}`) ?? longest, {})
  )
}

export const textOf = (value: unknown): string | undefined =>
  typeof value === 'string' || typeof value === 'number' ? String(value) : undefined

/** JSON lines, as the usual logging libraries write them. */
export const structured: LogParser = (text) => {
  const object = jsonObject(text)
  if (object === null) return null
  const fields = Object.entries(object)
  const take = (name: RegExp): string | undefined => {
    const index = fields.findIndex(([key]) => name.test(key))
    return index < 0 ? undefined : textOf(fields.splice(index, 1)[0]?.[1])
  }
  take(/^(ts|time|@?timestamp|asctime)$/)
  const [message = '…', level, trace] = [/^(msg|@?message)$/, /^@?level(name)?$/, /^(stacktrace|exc_info)$/].map(take)
  return { message, severity: severityOf(level), details: trace ? [trace] : [], fields: Object.fromEntries(fields) }
}

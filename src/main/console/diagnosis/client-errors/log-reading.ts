/** Finds the errors that clients were given in a member's log. Its text leaves here only as keys and names. Pure. */
import type { LogEntry, LogExcerpt } from '#contract/logs'
import { errorFieldsOf, isCandidate, templateOf } from '#core/evidence'
import type { ClientErrorKind, ClientName } from '#core/observation'
import { FAILED_WRITES, type LoggedError, type LogRange, type LogReading } from '#core/activity'

const LOGIN = /authenticat|access denied for user|log ?in\b|pg_hba|init_connect/i
const CONFLICT = /duplicate (key|entry)|deadlock|could not serialize/i
const WRITE_STATEMENT =
  /^[^\n:]{1,20}: {2}[^]*\b(insert\s+into|update\s[^]*\sset|delete\s+from|merge\s+into|copy\s.*\sfrom)\b/im
const USER = /\b(?:user|role):? ["']([^"']{1,64})["']/
/** An SQLSTATE, or the id of a message. */
const CODE = /^([\dA-Z]{5}|(MY-)?\d{4,8})$/

type ClientOf = (pid: number) => ClientName | undefined

const isOfPooler = ({ program }: LogEntry): boolean => program === 'pgbouncer'

/** Returns null for a line that reports no error of a client. Quorate writes nothing but its canary. */
export function clientErrorOf(entry: LogEntry): ClientErrorKind | null {
  const { severity, message, detail } = entry
  if (!isCandidate(entry)) return null
  const isError = severity === 'error' || severity === 'fatal' || errorFieldsOf(entry).length > 0
  if (isError && WRITE_STATEMENT.test(detail)) return CONFLICT.test(message) ? 'conflict' : 'write'
  if (entry.isOfQuorate) return null
  // A pooler does not log what the client wanted, and holds up its writes as much as its reads.
  if (isOfPooler(entry) && isError && !LOGIN.test(message)) return 'write'
  // A member that goes on running after a fatal error has ended a client's session.
  if (LOGIN.test(message) || severity === 'fatal') return 'login'
  return isError ? 'other' : null
}

export const isFailedLogin = (entry: LogEntry): boolean => clientErrorOf(entry) === 'login'

/** A session that a poll has seen has its whole name. The log's application may be the pooler's, or have numbers. */
function clientIn(entry: LogEntry, clientOf: ClientOf): LoggedError['client'] {
  const { pid, fields, message } = entry
  const user = fields['user'] ?? USER.exec(message)?.[1]
  const seen = pid === null || isOfPooler(entry) ? undefined : clientOf(pid)
  return seen ?? (user ? { user } : undefined)
}

function errorsOf(entry: LogEntry, clientOf: ClientOf): LoggedError[] {
  const { atMs, code, isClientText } = entry
  const kind = clientErrorOf(entry)
  if (kind === null) return []
  const vetted = code !== null && !isClientText && CODE.test(code) ? code : undefined
  const client = clientIn(entry, clientOf)
  const key = `${kind} ${client?.user ?? ''} ${templateOf(entry)}`
  const error = { atMs, kind, key, code: vetted, client, isAtPooler: isOfPooler(entry) }
  return kind === 'conflict' ? [error, { atMs, kind: 'write', key: FAILED_WRITES }] : [error]
}

/** Returns null if no source could be read. */
export function logReadingOf({ entries, sources }: LogExcerpt, range: LogRange, clientOf: ClientOf): LogReading | null {
  if (sources.every(({ problem }) => problem !== null)) return null
  const isTruncated = sources.some((each) => each.isTruncated)
  return {
    sinceMs: isTruncated ? (entries[0]?.atMs ?? range.untilMs) : range.sinceMs,
    untilMs: range.untilMs,
    errors: entries.flatMap((entry) => errorsOf(entry, clientOf)),
  }
}

export const atPooler = (reading: LogReading): LogReading => ({
  ...reading,
  errors: reading.errors.filter(({ isAtPooler }) => isAtPooler),
})

/** Joins the readings of several logs, range by range. */
export function merged(logs: readonly (readonly LogReading[])[]): LogReading[] {
  const read = logs.filter((readings) => readings.length > 0)
  return (read[0] ?? []).map((first, at) => ({
    ...first,
    errors: read.flatMap((readings) => readings[at]?.errors ?? []).sort((one, other) => one.atMs - other.atMs),
  }))
}

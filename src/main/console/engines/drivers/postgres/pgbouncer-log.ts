/** The log of PgBouncer, which alone has the errors of clients that never reach the server. */
import type { LogSeverity } from '#contract/logs'
import { severityOf, type LogParser, type PoolerLogs } from '../../log-format'

const program = 'pgbouncer'
/** A line about a connection of a client (C) or to a server (S) names its database, user and address. */
const PREFIX =
  /^[\d-]{10} [\d:.]+(?: [\w+:-]+)? \[?(?<pid>\d+)\]? (?<level>LOG|WARNING|ERROR|FATAL|DEBUG|NOISE) (?![ :])(?:(?<side>[CS])-(?:0x)?[\da-f]+: (?<database>[^/]*)\/(?<user>.*?)@\S+:\d+ )?/
const REASON = /^(?:pooler error|closing because): (.*)/
/** The setting behind a timeout or a limit. */
const SETTING = /\b(?:\w+_timeout|max_\w+)\b/
const LIMIT = /timeout|no more connections/
/** An idle client has lost no request, and a port scan is no client. */
const HARMLESS = /^(?:client_idle_timeout|bad packet|failed to parse packet)/

const parse: LogParser = (text) => {
  const found = PREFIX.exec(text)
  if (found === null) return null
  const { pid, level, side, database, user } = found.groups ?? {}
  const message = text.slice(found[0].length)
  const reason = side === 'C' && database !== program ? REASON.exec(message)?.[1] : undefined
  const isFailure = reason !== undefined && (message.startsWith('pooler error') || LIMIT.test(reason))
  const stated: LogSeverity = severityOf(level) ?? 'debug'
  return {
    program,
    pid,
    message,
    severity: isFailure ? (HARMLESS.test(reason) ? 'info' : 'error') : stated,
    code: isFailure ? SETTING.exec(reason)?.[0] : undefined,
    fields: { user: user === '(nouser)' ? undefined : user, database: database === '(nodb)' ? undefined : database },
  }
}

export const PGBOUNCER: PoolerLogs = {
  program,
  parse,
  users: ['postgres', 'pgbouncer'],
  usualFiles: ['/var/log/postgresql/pgbouncer.log', '/var/log/pgbouncer/pgbouncer.log'],
  phrases: ['] warning ', '] error ', '] fatal ', 'timeout', 'no more connections'],
}

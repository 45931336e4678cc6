/** The formats `stderr` with any `log_line_prefix`, `csvlog` and `jsonlog`. */
import type { LogSeverity } from '#contract/logs'
import { readCsvRow, redactMessage, redactStatement } from '#core/base'
import { jsonObject, severityOf, textOf, type EngineLogs, type LogParser, type ParsedEntry } from '../../log-format'
import { PGBOUNCER } from './pgbouncer-log'

const program = 'postgres'
const TAG = /(?<![\p{L}\d])(\p{Lu}{3,15}\d?|\p{Lo}{1,8}) ?: {2}/u
/** A web page collapses the two spaces. Other programs write `ERROR: ` too, so that needs a process ID before it. */
const PASTED_TAG = /(?:^|(?<=\[\d+\][^]*[ :]))(LOG|FATAL|PANIC|DETAIL|HINT|STATEMENT|CONTEXT|(?<!^)(?:ERROR|WARNING)): /
const TRANSLATED: readonly (readonly [LogSeverity, RegExp])[] = [
  ['info', /^(LOGG|HINWEIS|NOTIFICA|NOTIS|СООБЩЕНИЕ|ЗАМЕЧАНИЕ|日志|信息|注意|로그|알림)$/],
  ['warning', /^(WARNUNG|ATTENTION|ATTENZIONE|VARNING|AVISO|ПРЕДУПРЕЖДЕНИЕ|警告|경고)$/],
  ['error', /^(FEHLER|ERREUR|ERRORE|FEL|ОШИБКА|错误|오류)$/],
  ['fatal', /^(PANIK|FATALE|FATALT|PANICO|ВАЖНО|ПАНИКА|致命错误|比致命错误还过分的错误|치명적오류|손상)$/],
]
const levelOf = (tag: string): LogSeverity | null =>
  severityOf(tag) ?? TRANSLATED.find(([, words]) => words.test(tag))?.[0] ?? null

/** Any other tag may be a translation of STATEMENT. */
const PROSE_TAG =
  /^(D[EÉ]TAIL|HINT|[CK]ONTEXT[EO]?|LOCATION|TIPP|ZUSAMMENHANG|ASTUCE|DETALLE|ПОДРОБНОСТИ|详细信息|提示|上下文)$/
const STATEMENT =
  /^(?:\S+ ?: \S+ \S+ +)?(?:statement|execute .*?|AUDIT|Anweisung|instruction |sentencia|istruzione|оператор|语句|文): /
const RAISED = /PL\/pgSQL.*RAISE|PL\/(?:Python|Perl|Tcl)/

/** Names are quoted within a sentence, and values after a colon. */
const withoutValues = (text: string): string =>
  text
    .replace(/(: |： ?|:(?<=\p{Lo}:))["»«“](?<!param[eè]t\S+ .{1,70})[^]*/iu, '$1?')
    .replace(/\b(value|Token) "[^]*"(?= is | for "|$)/, '$1 ?')
    .replace(/^([^(\n]{1,60} )\((?![^)]*\) ?=)[^,]*, [^]*\)\.$/, '$1(?).')

/** The server's prose has no single quotes, so one that is left begins a literal. */
const proseOf = (text: string): string => redactMessage(text).replace(/(?<!\p{L}{2}|\b[dlnDLNsS])'[^]*/u, '?')

const detailOf = (tag: string, text: string): string =>
  `${tag}:  ${(PROSE_TAG.test(tag) ? proseOf : redactStatement)(withoutValues(text))}`

function messageOf(text: string): string {
  const lead = STATEMENT.exec(text)?.[0]
  return lead && !lead.endsWith('AUDIT: ') ? lead + redactStatement(text.slice(lead.length)) : withoutValues(text)
}

const USER_AT_DATABASE = /(?<=^|[\s:,[(])([\p{L}_][^\s:,=[(]*|\[unknown\])@(?:[\p{L}\d_$.-]+|\[unknown\])/u
/** What else a prefix may have beside them: an address, a number, an SQLSTATE or a command. */
const NO_APPLICATION = /^(?:\P{L}|[\p{Lu}\d ]+$|local(?:host)?\b|idle\b|authentication$|startup$)|[=:]|\(\d+\)/u

const known = (name: string | undefined): string | undefined =>
  !name || /^\[?unknown\]?$/.test(name) ? undefined : name

/** Reads a labelled `%u` and `%a`, `%u@%d`, and a `%a` beside that. `client` is what follows the process ID. */
function namesIn(prefix: string, client = ''): { user: string | undefined; application: string | undefined } {
  const labelled = (label: string): string | undefined =>
    new RegExp(String.raw`\b(?:${label})=(.*?)(?=,|\s\w+=|\s\[|(?<!unknown)\]|[\s:]*$)`).exec(prefix)?.[1]
  const beside = USER_AT_DATABASE.test(client) ? client.replace(USER_AT_DATABASE, '') : ''
  const bare = beside.replace(/^[\s/:,[\]]+|[\s/:,[\]]+$/g, '')
  return {
    user: known(labelled('user|usr|u') ?? USER_AT_DATABASE.exec(prefix)?.[1]),
    application: known(
      labelled('app|appname|application|application_name|a') ?? (NO_APPLICATION.test(bare) ? '' : bare),
    ),
  }
}

const plain: LogParser = (text) => {
  const head = text.split('\n', 1)[0]?.slice(0, 400) ?? ''
  const found = TAG.exec(head) ?? PASTED_TAG.exec(head)
  if (found === null || text.startsWith('{"')) return null
  const [prefix, tag, rest] = [text.slice(0, found.index), found[1] ?? '', text.slice(found.index + found[0].length)]
  const [severity, pid] = [levelOf(tag), (/\bpid=(\d+)/.exec(prefix) ?? /\[(\d+)(?:-\d+)?\]/.exec(prefix))?.[1]]
  if (severity === null)
    return {
      program,
      severity,
      pid,
      message: detailOf(tag, rest),
      isContinuation: true,
      isClientText: RAISED.test(rest),
    }
  const code = /^(?=.{0,4}\d)([\dA-Z]{5}): /.exec(rest)?.[1]
  const message = rest.slice(code ? 7 : 0)
  const client = /\]:? (.*\p{L}.*) $/u.exec(prefix)?.[1]
  // A second tag means that the first may be a user's name in the prefix, unless a peer's error is quoted.
  const isClientText = STATEMENT.test(message) || /(?<!:) (?:FATAL|ERROR|LOG): {2}/.test(message)
  const fields = { client, ...namesIn(prefix, client) }
  return { program, severity, pid, code, message: messageOf(message), fields, isClientText }
}

function ofRecord(record: Readonly<Record<string, unknown>>): ParsedEntry {
  const at = (...keys: string[]): string | undefined => keys.map((key) => textOf(record[key])).find(Boolean)
  const details = {
    DETAIL: at('detail'),
    HINT: at('hint'),
    CONTEXT: at('context'),
    STATEMENT: at('statement', 'query'),
  }
  return {
    program,
    severity: levelOf(at('error_severity') ?? ''),
    pid: at('pid', 'process_id'),
    code: at('state_code', 'sql_state_code'),
    message: messageOf(at('message') ?? '…'),
    fields: { user: at('user', 'user_name'), application: at('application_name') },
    details: Object.entries(details).flatMap(([tag, text]) => (text ? detailOf(tag, text) : [])),
    isClientText: RAISED.test(details.CONTEXT ?? ''),
  }
}

const json: LogParser = (text) => {
  const object = jsonObject(text)
  // CloudNativePG wraps the columns of `csvlog`.
  const record = (object?.['record'] ?? object) as Record<string, unknown> | null
  return record?.['error_severity'] === undefined ? null : ofRecord(record)
}

const CSV = /^"?[\d-]{10} [\d:.]+ [\w+:-]+"?,[",]/
const COLUMNS = ',user,,pid,,,,,,,,error_severity,state_code,message,detail,hint,,,context,query,,,application_name'

const csv: LogParser = (text) => {
  if (!CSV.test(text)) return null
  const { cells } = readCsvRow(text, 0, ',')
  return ofRecord(Object.fromEntries(COLUMNS.split(',').map((name, at) => [name, cells[at]])))
}

/** Some languages keep `LOG` and `FATAL`, and show in how they speak of the server. */
const TRANSLATED_WORDS =
  /(?:Datenbanksystem|konnte |Checkpoint (?:beginnt|komplett)|(?:le )?système de bases|n'a pas pu |el sistema de bases|no se pudo |sistema de banco|il database |databassystemet|[\p{sc=Cyrillic}\p{Lo}]{2})/u
const TRANSLATED_TAGS = TRANSLATED.map(([, { source }]) => source.slice(1, -1)).join('|')

export const LOGS: EngineLogs = {
  stores: ['etcd', 'consul', 'zookeeper'],
  translated: new RegExp(
    `^(?:(?!: {2}).)*?(?<!\\p{L})(?:(?:${TRANSLATED_TAGS}) ?: {2}|(?:LOG|FATAL): {2}${TRANSLATED_WORDS.source})`,
    'u',
  ),
  pooler: PGBOUNCER,
  parsers: [json, csv, PGBOUNCER.parse, plain],
  isUnfinished: (text) => CSV.test(text) && text.split('"').length % 2 === 0,
}

import * as v from 'valibot'
import { isShapeOfDocument, shapeOfDocument } from '#core/base'
import { jsonObject, severityOf, textOf, type EngineLogs, type LogParser } from '../../log-format'
import type { MongoControl } from './operations/control'

/** These components log clients' documents under many names. */
const DATA_COMPONENT = /^(COMMAND|WRITE|QUERY|INDEX|TXN|SHARDING|MIGRATE)/
/** Their `doc` names the client's application and driver. */
const HANDSHAKE_COMPONENT = /^(NETWORK|ACCESS)/
const DATA_ATTRIBUTE =
  /command|cmd|query|filter|request$|doc(ument)?$|oplogEntry|key(Value|String)?$|^(op|o2?|CRUD|_id|obj|record(Id)?|min|max)$/i
/** The documents that describe a server. Of any other, only the shape stays. */
const SERVER_DOCUMENT =
  /^(message|options|buildInfo|os|metrics|member|storage|statistics)$|optime|(config|time|timestamp|date|uuid|applied|vote)$/i
const ERROR = /^(\w*(error|status|exception|reason)|errMsg|cause)$/i
const ERROR_PART = /^(code|codeName|errmsg|message|what)$/
/** Errors about servers, files and logins. Any other may quote a client without quotation marks. */
const SERVER_ERROR =
  /Host|Network|Socket|Connection|Client|Callback|Time(out|Limit)|Interrupted|Shutdown|Primary|Replica|Node|Quorum|Config|Sync|Oplog|Lock|Conflict|DuplicateKey|[aA]uth|UserNotFound|SSL|File|Disk|DBPath|Namespace|Concern|(Internal|Unknown)Error/
const SYSTEM_ERROR =
  /: (No space left on device|Disk quota exceeded|Input\/output error|Read-only file system|Too many open files|Permission denied|No such file or directory)\b/
/** How an error begins as text. */
const CODE_NAME = /^([A-Z]\w+): /
const CAUSED_BY = ' :: caused by :: '

const parse: LogParser = (text) => {
  const { s, c, id, msg, attr } = jsonObject(text) ?? {}
  if (typeof msg !== 'string' || typeof c !== 'string') return null
  function holdsData(name: string, value: unknown): boolean {
    if (typeof value !== 'object')
      return (
        typeof value === 'string' && DATA_ATTRIBUTE.test(name) && (!/^(command|cmd)/.test(name) || value.includes('{'))
      )
    if (value === null || ERROR.test(name) || (name === 'doc' && HANDSHAKE_COMPONENT.test(c as string))) return false
    return DATA_COMPONENT.test(c as string) || !SERVER_DOCUMENT.test(name)
  }
  const fields = Object.entries<unknown>({ ...(attr as object) }).map(([name, value]): [string, unknown] => [
    name,
    holdsData(name, value) ? shapeOfDocument(value) : value,
  ])
  return { message: msg, severity: severityOf(s), code: textOf(id), fields: Object.fromEntries(fields) }
}

/** Keeps a text up to its first quotation or document but an optime, and the operating system's error after that. */
const beforeQuotation = (text: string): string =>
  text.replace(/(?:"|\{(?! ts: Timestamp\()|(?<!\w)')[^]*/, (rest) => `?${SYSTEM_ERROR.exec(rest)?.[0] ?? ''}`)

/** Keeps only the opening words of each cause. */
const openingWords = (text: string): string =>
  text
    .split(CAUSED_BY)
    .map((cause) => cause.replace(/(?: ?[:([\d]|(?<=\b(?:value|found|got|but is)) )[^]*/, ' ?'))
    .join(CAUSED_BY)

/** The ids of "Error during global initialization" and "DBException in initAndListen". No client has connected yet. */
const START_ERRORS = ['20574', '20557']
/** The quoted name of a setting or a file, or else a value with all that follows it. */
const NAME_OR_VALUE =
  /((?:parameter|option|setting|file|directory|path):? (["'])[\w./-]+\2)|(?:["{]|(?<!\w)'|(?<==))[^]*/gi

const withoutValues = (text: string): string =>
  text.replace(NAME_OR_VALUE, (rest, named?: string) => named ?? `?${SYSTEM_ERROR.exec(rest)?.[0] ?? ''}`)

function redactField(
  name: string,
  value: string,
  fields: Readonly<Record<string, string>>,
  code: string | null,
): string {
  const [attribute = '', part, ...deeper] = name.split('.')
  if (isShapeOfDocument(value)) return value
  const isError = ERROR.test(attribute)
  const isKept =
    part === undefined ||
    (isError ? ERROR_PART.test(part) && deeper.length === 0 : attribute === 'doc' || SERVER_DOCUMENT.test(attribute))
  if (!isKept) return '?'
  if (!isError || part?.startsWith('code')) return beforeQuotation(value)
  if (START_ERRORS.includes(code ?? '')) return withoutValues(value)
  const [lead = '', leadName] = part === undefined && name !== 'errMsg' ? (CODE_NAME.exec(value) ?? []) : []
  const codeName = fields[`${attribute}.codeName`] ?? fields['errName'] ?? leadName
  const message = beforeQuotation(value.slice(lead.length))
  const isOfServer = codeName === undefined || SERVER_ERROR.test(codeName)
  // The path may be a client's, but the operating system's error is not.
  const systemError = codeName === 'InvalidPath' && SYSTEM_ERROR.exec(message)
  if (systemError) return lead + openingWords(message.slice(0, systemError.index)) + systemError[0]
  return lead + (isOfServer ? message : openingWords(message))
}

/** Up to 4.2. The level and the component came with 3.0; before, only the thread's name tells the format. */
const TEXT_PREFIX =
  /^(?:[\d-]{10}T\S+ |(?:\w{3} ){2} ?\d\d? [\d:.]+ )?(?:(?<level>[FEWID]\d?) +[A-Z_-]+ +\[(?<thread>[^\]\n]{1,80})\]|\[(?<oldThread>initandlisten|conn\d+|rs[A-Z]\w+|mongosMain|Balancer|signalProcessingThread)\]|(?=dbexit: )) ?/

/** Its messages hold clients' documents in no fixed place, so each ends at its first. */
const parseText: LogParser = (text) => {
  const found = TEXT_PREFIX.exec(text)
  if (found === null) return null
  const { level, oldThread, thread = oldThread } = found.groups ?? {}
  const message = text.slice(found[0].length)
  const word = /^(?:ERROR|SEVERE|warning)(?=:)/.exec(message)?.[0].replace('SEVERE', 'fatal')
  const isStart = thread === 'initandlisten' || thread === 'main'
  return {
    severity: severityOf(level ?? word ?? 'info'),
    message: isStart && !message.includes('{') ? message : beforeQuotation(message),
  }
}

const replySchema = v.object({ log: v.array(v.string()), totalLinesWritten: v.unknown() })

export const LOGS: EngineLogs<MongoControl> = {
  parsers: [parse, parseText],
  quoting: 'backslash',
  redactField,
  async serve(control, { sinceMs }) {
    const { log, totalLinesWritten } = v.parse(replySchema, await control.read({ getLog: 'global' }))
    const lines = log.map((text) => ({ atMs: Date.parse(/"\$date":"([^"]+)"/.exec(text)?.[1] ?? '') || null, text }))
    return { lines, isTruncated: Number(totalLinesWritten) > log.length && (lines[0]?.atMs ?? 0) > sinceMs }
  },
}

/** Learns which field of a record in JSON or logfmt holds the program's line, and which tell its time and origin. */
import { streamDecoder } from '../../base'
import { stampOf, timeOf } from '../stamps'
import { beginsDated, isWrapper, writerOf, type Unframe } from './frames'
import { logfmtOf } from './logfmt'
import { originAmong, originOf } from './origins'

type Fields = Readonly<Record<string, unknown>>

/** A field of the records in a sample. */
interface Column {
  readonly key: string
  readonly path: readonly string[]
  readonly values: unknown[]
}

/** Only the program that wrote a record knows these. Its message may be a client's, so it is never unwrapped. */
const OWN_KEYS = ['error_severity', 'ctx', 'caller', 'logger', 'component', 'log.logger', '@module']
const LEVEL_KEYS = ['level', '@level', 'levelname', 'log.level']
export const TEXT_KEY = /(?:^|\.)[@_]?(?:log|line|message|msg|text(?:payload)?|content|body|raw)$/i
const LATER_TIME_KEY = /ingest|receive|observe/i
const POD = /"(?:logging_pod|pod_name)":"([\w.-]{1,253})"/
const DEPTH_MAX = 4
/** Stands for UTF-8. */
const NO_HEAD = new Uint8Array()
/** As collectors, and Docker in the journal, mark a part of a line that is not its last. */
const PARTIAL_MARKS = Object.entries({ logtag: 'P', _p: 'P', CONTAINER_PARTIAL_MESSAGE: 'true' })
/** With Docker’s driver `json-file`, only the last part ends with a line break. */
const JSON_FILE_KEY = /^(?:log|stream|time|attrs\..*)$/

const isFields = (value: unknown): value is Fields => typeof value === 'object' && value !== null
const endsLine = (value: unknown): boolean => typeof value === 'string' && value.endsWith('\n')
const isOwn = (record: Fields): boolean => OWN_KEYS.some((key) => key in record)

/** The journal gives a text with control characters or invalid UTF-8 as an array of bytes. */
function withText(record: Fields): Fields {
  const message = record['MESSAGE']
  const isBytes = Array.isArray(message) && message.every((each) => typeof each === 'number')
  return isBytes ? { ...record, MESSAGE: streamDecoder(NO_HEAD)(Uint8Array.from(message)) } : record
}

function recordOf(line: string): Fields | null {
  try {
    const record = line.startsWith('{') ? (JSON.parse(line) as Fields) : logfmtOf(line)
    return record === null || isOwn(record) ? null : withText(record)
  } catch {
    return null
  }
}

/** A collector may have parsed the program's JSON line. */
function valueAt(record: Fields, { path }: Column): unknown {
  const value = path.reduce<unknown>((each, key) => (isFields(each) ? each[key] : undefined), record)
  return isFields(value) && isOwn(value) ? JSON.stringify(value) : value
}

function columnsOf(records: readonly Fields[]): Column[] {
  const columns = new Map<string, Column>()
  function add(value: unknown, path: readonly string[]): void {
    if (isFields(value) && !isOwn(value)) {
      if (path.length < DEPTH_MAX) for (const [key, each] of Object.entries(value)) add(each, [...path, key])
      return
    }
    const key = path.join('.')
    const column = columns.get(key) ?? { key, path, values: [] }
    column.values.push(isFields(value) ? JSON.stringify(value) : value)
    columns.set(key, column)
  }
  for (const record of records) add(record, [])
  return [...columns.values()]
}

export const holdsEntry = (value: unknown): boolean =>
  typeof value === 'string' && beginsDated(value) && stampOf(value) !== null && timeOf(value) === null

/** Returns the fields in which entries begin, or else the one that is named like a text. */
function textsAmong(columns: readonly Column[], records: readonly Fields[]): Column[] {
  const scored = columns
    .map((column) => ({ column, count: column.values.filter(holdsEntry).length }))
    .sort((one, other) => other.count - one.count)
  const dated = scored.filter(({ column, count }) => 2 * count > column.values.length)
  const hasLevels = 2 * records.filter((record) => LEVEL_KEYS.some((key) => key in record)).length > records.length
  if (hasLevels && 2 * (dated[0]?.count ?? 0) <= records.length) return []
  const named = scored.find(({ column }) => TEXT_KEY.test(column.key))
  return scored.filter((each) => dated.includes(each) || each === named).map(({ column }) => column)
}

function timeAmong(columns: readonly Column[], records: readonly Fields[]): Column | undefined {
  const times = columns.filter(({ values }) => 2 * values.filter(timeOf).length > records.length)
  const rankOf = ({ key, values }: Column): number =>
    2 * Number(LATER_TIME_KEY.test(key)) + Number(timeOf(values[0])?.clock !== 'zoned')
  return times.sort((one, other) => rankOf(one) - rankOf(other))[0]
}

export function learnRecords(lines: readonly string[]): Unframe | null {
  const parsed = lines.map(recordOf)
  const records = parsed.filter((each) => each !== null)
  const columns = columnsOf(records)
  const texts = textsAmong(columns, records)
  if (texts.length === 0 || !isWrapper(lines, parsed.map(Boolean))) return null
  const others = columns.filter((each) => !texts.includes(each))
  const time = timeAmong(others, records)
  const tag = others.find(({ key }) => /SYSLOG_IDENTIFIER$/i.test(key))
  const names = others.map((each) => ({ ...each, values: each.values.filter(Boolean).map(String) }))
  const origin = originAmong(names.filter(({ values }) => 2 * values.length > records.length))
  const isJsonFile =
    columns.every(({ key }) => JSON_FILE_KEY.test(key)) && texts.some(({ values }) => values.some(endsLine))
  return (line) => {
    const record = recordOf(line)
    if (record === null) return null
    const text = texts.map((each) => valueAt(record, each)).find((each) => typeof each === 'string')
    const stamp = time && timeOf(valueAt(record, time))
    if (text === undefined && !stamp) return null
    const found = originOf(origin && valueAt(record, origin))
    const isGuess = found.isGuess && !/host_?name$/i.test(origin?.key ?? '')
    const isPartial = isJsonFile ? !endsLine(text) : PARTIAL_MARKS.some(([key, mark]) => record[key] === mark)
    const stream = record['stream'] ?? record['PRIORITY']
    return {
      text: (isPartial ? text : text?.trimEnd()) ?? '',
      stamp,
      ...writerOf(tag && valueAt(record, tag)),
      ...found,
      isGuess,
      isPartial,
      stream: typeof stream === 'string' ? stream : undefined,
    }
  }
}

/** A program's own records name their pod, if an operator or a collector has added it to each. */
export function learnPods(lines: readonly string[]): Unframe | null {
  const isNamed = lines.map((line) => line.startsWith('{') && POD.test(line))
  if (2 * isNamed.filter(Boolean).length <= lines.length) return null
  return (text) => ({ text, member: POD.exec(text)?.[1], isGuess: true })
}

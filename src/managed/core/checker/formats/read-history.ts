/**
 * Parses a history file: events in real-time order, as JSON or Jepsen's EDN, detected from the start of the text.
 * Nemesis operations are skipped. Jepsen's independent tests write each value as [key value]. Such pairs are split if
 * every value is one, and at least one is [key nil] or a cas of [key [from to]].
 */
import { fail, ok, t, type Result } from '#core/base'
import { pairEvents, type EventType, type History, type HistoryEvent } from '../history'
import { isList, formatValue, VALUE_DEPTH_MAX, type Value } from '../values'
import { EdnMap, EdnTagged, readEdn, type Edn } from './edn'
import { asValue, isTooDeep } from './edn-values'
import { parseJson, splitJson } from './json-lines'
import { checkPlausibility, type SourceEvent } from './plausibility'

const TYPES: readonly string[] = ['invoke', 'ok', 'fail', 'info']

type Read<T> = Result<T, 'bad-history'>

/** An event before validation. */
interface RawEvent {
  readonly line: number
  readonly field: (name: string) => Value | undefined
}

const errorMessage = (line: number, expected: string, found?: Value): string =>
  `Line ${String(line)}: expected ${expected}${found === undefined ? '' : `, found ${formatValue(found)}`}.`
const parseError = (line: number, expected: string, found?: Value): Read<never> =>
  fail('bad-history', errorMessage(line, expected, found))

const HINT =
  'Each event is {"process": 3, "type": "invoke"|"ok"|"fail"|"info", "f": "read", "key": "x", "value": 1}, or the same as a map of EDN.'

export type HistoryFormat = 'ndjson' | 'edn'

/** Detects the format from the first characters after any whitespace. */
export function formatOf(text: string): HistoryFormat {
  const start = text.slice(0, 4096).trimStart()
  if (/^[;#(^]/.test(start)) return 'edn'
  return /^\[?\s*\{\s*:/.test(start) || /^\[\s*[#;]/.test(start) ? 'edn' : 'ndjson'
}

function jsonEvents(text: string): Read<RawEvent[]> {
  const raws: RawEvent[] = []
  for (const { source, line } of splitJson(text)) {
    if (source === '') return parseError(line, '] to end the list of events')
    const value = parseJson(source)
    if (value === undefined) return parseError(line, 'an event as a JSON object', source.slice(0, 40).trim())
    if (isTooDeep(value)) return parseError(line, `values nested at most ${String(VALUE_DEPTH_MAX)} deep`)
    if (value === null || typeof value !== 'object' || isList(value))
      return parseError(line, 'an event as a JSON object', value)
    const event = value as Readonly<Record<string, Value>>
    raws.push({ line, field: (name) => (Object.hasOwn(event, name) ? event[name] : undefined) })
  }
  return ok(raws)
}

function ednEvents(text: string): Read<RawEvent[]> {
  const forms = readEdn(text)
  if (!forms.ok) return forms
  const raws: RawEvent[] = []
  const add = (form: Edn, depth: number): Read<undefined> => {
    if (form instanceof EdnTagged) return add(form.value, depth)
    if (form instanceof EdnMap) {
      raws.push({
        line: form.line,
        field: (name) => {
          const found = form.get(name)
          return found === undefined ? undefined : asValue(found)
        },
      })
      return ok()
    }
    if (!Array.isArray(form) || depth > 0)
      return fail(
        'bad-history',
        t`Event ${String(raws.length + 1)}: expected a map, found ${formatValue(asValue(form))}.`,
      )
    for (const each of form as readonly Edn[]) {
      const added = add(each, depth + 1)
      if (!added.ok) return added
    }
    return ok()
  }
  for (const form of forms.value) {
    const added = add(form, 0)
    if (!added.ok) return added
  }
  return ok(raws)
}

/** Strips the colon from a keyword. */
const bare = (value: Value | undefined): Value | undefined =>
  typeof value === 'string' ? value.replace(/^:/, '') : value

/** Elle's own histories omit `f`, since every operation is a transaction. */
const isTransaction = (value: Value | undefined): boolean => value !== undefined && isList(value) && value.every(isList)

function eventOf({ line, field }: RawEvent): Read<HistoryEvent | null> {
  const number = bare(field('process'))
  // Random 64-bit client ids are common.
  const process = typeof number === 'bigint' ? String(number) : number
  if (process === 'nemesis') return ok(null)
  if (typeof process !== 'string' && !(typeof process === 'number' && Number.isInteger(process))) {
    return parseError(line, '"process" to be a whole number or a name', process ?? null)
  }
  const type = bare(field('type'))
  if (typeof type !== 'string' || !TYPES.includes(type))
    return parseError(line, '"type" to be invoke, ok, fail or info', type ?? null)
  const value = field('value')
  const f = bare(field('f')) ?? (type === 'invoke' && isTransaction(value) ? 'txn' : null)
  if (typeof f !== 'string' && !(f === null && type !== 'invoke'))
    return parseError(line, '"f" to be the name of an operation', f)
  const time = field('time')
  return ok({
    process,
    type: type as EventType,
    f,
    key: field('key') ?? null,
    value,
    line,
    time: typeof time === 'number' ? time : typeof time === 'bigint' ? Number(time) : null,
  })
}

/** Splits the [key value] pairs of Jepsen's independent tests. */
function withKeys(events: readonly HistoryEvent[]): readonly HistoryEvent[] {
  const invocations = events.filter(({ type }) => type === 'invoke')
  const isPair = (value: Value | undefined): value is readonly [Value, Value] =>
    value !== undefined && isList(value) && value.length === 2
  const isClearlyKeyed = ({ f, value }: HistoryEvent): boolean =>
    isPair(value) && (f === 'cas' ? isPair(value[1]) : value[1] === null)
  const fits = ({ f, key, value }: HistoryEvent): boolean =>
    key === null && f !== 'txn' && isPair(value) && (f !== 'cas' || isPair(value[1]))
  if (!invocations.some(isClearlyKeyed) || !invocations.every(fits)) return events
  return events.map((event) => (isPair(event.value) ? { ...event, key: event.value[0], value: event.value[1] } : event))
}

export interface ParsedHistory extends History {
  /** Whether any event has the field `value`, even as null. */
  readonly hasValues: boolean
  readonly warnings: readonly string[]
}

/** An error gives the line and what was expected there. An empty text is an empty history. */
export function readHistory(text: string, format: HistoryFormat = formatOf(text)): Read<ParsedHistory> {
  const withoutBom = text.startsWith('\uFEFF') ? text.slice(1) : text
  const raws = format === 'edn' ? ednEvents(withoutBom) : jsonEvents(withoutBom)
  if (!raws.ok) return fail('bad-history', raws.error.message, HINT)
  const sources: SourceEvent[] = []
  for (const raw of raws.value) {
    const event = eventOf(raw)
    if (!event.ok) return fail('bad-history', event.error.message, HINT)
    if (event.value !== null) sources.push({ event: event.value, field: raw.field })
  }
  const warnings = checkPlausibility(sources)
  if (!warnings.ok) return warnings
  const events = sources.map(({ event }) => event)
  const keyed = withKeys(events)
  const paired = pairEvents(keyed)
  if (!('expected' in paired))
    return ok({ ...paired, hasValues: events.some(({ value }) => value !== undefined), warnings: warnings.value })
  return fail(
    'bad-history',
    errorMessage(keyed[paired.at]?.line ?? 0, paired.expected),
    t`A completion belongs to the last open invocation of its process.`,
  )
}

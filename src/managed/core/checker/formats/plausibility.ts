/** Finds signs that a well-formed history does not say what its author meant, so that its verdict would mislead. */
import { fail, ok, t, type Result } from '#core/base'
import type { HistoryEvent } from '../history'
import type { Value } from '../values'

/** An event, and the fields that it has in its file. */
export interface SourceEvent {
  readonly event: HistoryEvent
  readonly field: (name: string) => Value | undefined
}

const READS = ['read', 'get', 'dequeue']
const WRITES = ['write', 'put', 'append', 'cas', 'enqueue', 'add']
const withCases = (names: string): readonly string[] =>
  names.split(' ').flatMap((name) => [name, name.toUpperCase(), name.charAt(0).toUpperCase() + name.slice(1)])
const VALUE_NAMES = withCases('value val v values result res ret return output input arg args data payload response')
const KEY_NAMES = withCases('key k keys')
const TIME_NAMES = ['time', 'timestamp', 'ts']

/** A value is expected when a write is invoked, and when a read succeeds. A completion without `f` may be a read's. */
const needsValue = ({ type, f }: HistoryEvent): boolean =>
  type === 'invoke' ? WRITES.includes(f ?? '') : type === 'ok' && (f === null || READS.includes(f))

function findMisnamed(
  events: readonly SourceEvent[],
  expected: string,
  names: readonly string[],
  isNeeded: (event: HistoryEvent) => boolean,
): string | null {
  for (const { event, field } of events) {
    if (!isNeeded(event) || field(expected) !== undefined) continue
    const found = names.find((name) => field(name) !== undefined)
    if (found === undefined) continue
    return events.some((each) => each.field(expected) !== undefined)
      ? `Line ${String(event.line)}: expected the field "${expected}", found "${found}".`
      : `No event has a "${expected}": line ${String(event.line)} has "${found}" instead.`
  }
  return null
}

/** Numbers, or texts of one length, such as ISO 8601 times. */
const isEarlier = (time: Value, before: Value): boolean =>
  typeof time === 'string'
    ? typeof before === 'string' && time.length === before.length && time < before
    : isNumber(time) && isNumber(before) && time < before
const isNumber = (value: Value): value is number | bigint => typeof value === 'number' || typeof value === 'bigint'

function findTimeGoingBack(events: readonly SourceEvent[]): string | null {
  const name = TIME_NAMES.find((each) => events.some(({ field }) => field(each) !== undefined))
  if (name === undefined) return null
  let before: Value = null
  for (const { event, field } of events) {
    const time = field(name) ?? null
    if (isEarlier(time, before))
      return `"${name}" goes back at line ${String(event.line)}. The verdict follows the order of the lines: sort joined logs by time first.`
    before = time ?? before
  }
  return null
}

function findMissingValues(events: readonly SourceEvent[]): string | null {
  const reads = events.filter(({ event: { type, f } }) => type === 'ok' && READS.includes(f ?? ''))
  if (reads.length > 0 && reads.every(({ event }) => event.value === undefined))
    return 'No completed read has a "value", so each counts as a read of null.'
  const write = events.find(({ event }) => event.type === 'invoke' && event.value === undefined && needsValue(event))
  return write ? `The ${write.event.f ?? ''} at line ${String(write.event.line)} has no "value".` : null
}

/** Fails for a misnamed field. Otherwise returns warnings, which leave the verdict as it is. */
export function checkPlausibility(events: readonly SourceEvent[]): Result<readonly string[], 'bad-history'> {
  const misnamed =
    findMisnamed(events, 'value', VALUE_NAMES, needsValue) ??
    findMisnamed(events, 'key', KEY_NAMES, ({ type }) => type === 'invoke')
  if (misnamed !== null) return fail('bad-history', misnamed, t`Rename the field.`)
  const isVacuous = !events.some(({ event }) => event.type === 'ok')
  return ok(
    [
      findTimeGoingBack(events),
      findMissingValues(events),
      isVacuous ? 'No operation has an "ok" event, so nothing can violate the guarantee.' : null,
    ].filter((each) => each !== null),
  )
}

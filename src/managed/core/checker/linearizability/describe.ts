/** Formats operations and linearizability failures for messages. */
import type { Operation } from '../history'
import type { ModelName } from '../models'
import { isList, formatValue, type Value } from '../values'

const isEmpty = (value: Value): boolean => value === null || value === 'empty'

/** Longer than for other values, so that a transaction's reads stay visible. */
const TRANSACTION_CHARACTERS_MAX = 120

/** What an operation did, as in "read 3". */
export function describeCall({ f, input, output, outcome }: Operation): string {
  const known = outcome === 'ok'
  switch (f) {
    case 'read':
    case 'get':
      return known ? `${f} ${formatValue(output)}` : f
    case 'cas':
      return `cas ${isList(input) ? `${formatValue(input[0] ?? null)} to ${formatValue(input[1] ?? null)}` : formatValue(input)}`
    case 'dequeue':
      return known ? `dequeue ${isEmpty(output) ? 'empty' : formatValue(output)}` : f
    case 'txn':
      return `txn ${formatValue(known ? output : input, TRANSACTION_CHARACTERS_MAX)}`
    case 'acquire':
      return known && output !== null && input === null ? `acquire, token ${formatValue(output)}` : f
    case 'release':
    case 'increment':
    case 'decrement':
    case 'delete':
      return input === null ? f : `${f} ${formatValue(input)}`
    default:
      return `${f} ${formatValue(input === null ? output : input)}`
  }
}

/** Formats an operation on one line, with its process and its line in the file. */
export function describeOperation(operation: Operation): string {
  const { process, line, outcome } = operation
  const location = line === null ? '' : ` (line ${String(line)})`
  return `process ${String(process)} ${describeCall(operation)}${outcome === 'unknown' ? ', outcome unknown' : ''}${location}`
}

const isRead = (f: string): boolean => f === 'read' || f === 'get' || f === 'dequeue'

/** `culprit` has no linearization point (null if not identified). `possible` lists its legal responses. */
export function describeFailure(
  model: ModelName,
  key: Value,
  culprit: Operation | null,
  possible: readonly string[],
): string {
  const where = key === null ? '' : `Key ${formatValue(key)}: `
  if (culprit === null)
    return `${where}no order of the operations, each between its beginning and its end, is one that a ${model} could have carried out.`
  const what = `${where}there is no moment for "${describeOperation(culprit)}" between its beginning and its end`
  if (possible.length === 0) return `${what}.`
  return isRead(culprit.f)
    ? `${what}: it could have been ${possible.join(' or ')}.`
    : `${what}: ${possible.join('; or ')}.`
}

/** Parses a transaction from user-written JSON. Errors say what was expected and, if it was parsed, on which line. */
import { ByteWriter, fail, t, utf8Decode, utf8Encode, type Result } from '#core/base'
import {
  KEY_BYTES_MAX,
  keyCountOf,
  secondWriteIn,
  TRANSACTION_LIMITS,
  writeTransaction,
  type Transaction,
  type TransactionWrite,
} from '../../statemachine'
import { BadLine, quoted, readJson, type Json } from './json'

/**
 * A longer text is refused unparsed. The limit that users are told, 256 KiB, is on the encoded transaction. This one is
 * eight times that, because a JSON escape takes six characters for one byte.
 */
export const REQUEST_CHARACTERS_MAX = 2 * 1024 * 1024

const EXAMPLE =
  'Write it as {"expect": {"a": "1"}, "read": ["b"], "write": [{"kind": "put", "key": "a", "value": "2"}]}.'
const SPLIT = 'Split it into smaller ones.'
const FIELDS = { put: ['key', 'value'], append: ['key', 'value'], delete: ['key'], add: ['counter', 'value'] } as const
const UNSUPPORTED = new Map([
  ...['lock', 'unlock', 'acquire', 'release'].map((kind) => [kind, 'lock'] as const),
  ...['enqueue', 'dequeue'].map((kind) => [kind, 'queue'] as const),
])

function describeValue(json: Json): string {
  if (json.kind !== 'plain') return json.kind === 'list' ? 'a list' : 'an object'
  return typeof json.value === 'string' ? quoted(json.value) : String(json.value)
}

export const expected = (what: string, json: Json, hint = EXAMPLE): BadLine =>
  new BadLine(json.line, `expected ${what}, but found ${describeValue(json)}.`, hint)

/** Refuses other names: a misspelt `expect` must not turn into a write without a condition. */
export function fieldsOf(json: Json, names: readonly string[], hint = EXAMPLE): ReadonlyMap<string, Json> {
  const listed = names.map((name) => `"${name}"`).join(', ')
  if (json.kind !== 'object') throw expected(`an object with ${listed}`, json, hint)
  for (const [name, { line }] of json.fields)
    if (!names.includes(name)) throw new BadLine(line, `expected one of ${listed}, but found ${quoted(name)}.`, hint)
  return json.fields
}

export function fieldOf(json: Json, name: string, hint = EXAMPLE): Json {
  if (json.kind !== 'object') throw expected(`an object with "${name}"`, json, hint)
  const field = json.fields.get(name)
  if (field === undefined) throw new BadLine(json.line, `expected "${name}" in this object.`, hint)
  return field
}

function itemsOf(json: Json | undefined, what: string): readonly Json[] {
  if (json !== undefined && json.kind !== 'list') throw expected(`a list of ${what}`, json)
  return json?.items ?? []
}

function bytesOf(json: Json, what: string): Uint8Array {
  if (json.kind !== 'plain' || typeof json.value !== 'string') throw expected(`${what} in double quotes`, json)
  return utf8Encode(json.value)
}

/** Returns the key as members will read it, with a lone surrogate replaced. */
function keyOf(json: Json): string {
  const bytes = bytesOf(json, 'a key')
  if (bytes.length === 0 || bytes.length > KEY_BYTES_MAX)
    throw expected('a key of 1 to 1,024 bytes', json, 'Choose another key.')
  return utf8Decode(bytes) as string
}

function writeOf(json: Json): TransactionWrite {
  const named = fieldOf(json, 'kind')
  const kind = named.kind === 'plain' ? String(named.value) : ''
  if (kind !== 'put' && kind !== 'append' && kind !== 'delete' && kind !== 'add') {
    const unsupported = UNSUPPORTED.get(kind)
    if (unsupported === undefined) throw expected('the kind "put", "append", "delete" or "add"', named)
    throw new BadLine(
      named.line,
      `a transaction cannot change a ${unsupported}; expected "put", "append", "delete" or "add".`,
      `Change the ${unsupported} with a command of its own.`,
    )
  }
  fieldsOf(json, ['kind', ...FIELDS[kind]])
  const key = keyOf(fieldOf(json, FIELDS[kind][0]))
  if (kind === 'delete') return { kind, key }
  const value = fieldOf(json, 'value')
  if (kind !== 'add') return { kind, key, value: bytesOf(value, 'a value') }
  if (value.kind !== 'plain' || !Number.isSafeInteger(value.value))
    throw expected('a whole number below 2^53', value, 'Write it as {"kind": "add", "counter": "sales", "value": 1}.')
  return { kind, key, delta: value.value as number }
}

function expectationsOf(json: Json | undefined): Transaction['expect'] {
  if (json !== undefined && json.kind !== 'object') throw expected('an object of keys and their values', json)
  return [...(json?.fields ?? [])].map(([key, value]) => ({
    key: keyOf({ line: value.line, kind: 'plain', value: key }),
    value: value.kind === 'plain' && value.value === null ? null : bytesOf(value, 'null or a value'),
  }))
}

export function checkSize(json: Json, what: string, bytes: number): void {
  if (bytes > TRANSACTION_LIMITS.bytesMax)
    throw new BadLine(json.line, `the ${what} is too large; expected less than 256 KiB.`, SPLIT)
}

export function transactionOf(json: Json): Transaction {
  const fields = fieldsOf(json, ['expect', 'read', 'write'])
  const writes = itemsOf(fields.get('write'), 'writes')
  const transaction = {
    expect: expectationsOf(fields.get('expect')),
    read: itemsOf(fields.get('read'), 'keys').map(keyOf),
    write: writes.map(writeOf),
  }
  const second = writes[secondWriteIn(transaction.write)]
  if (second)
    throw new BadLine(
      second.line,
      `${quoted(writeOf(second).key)} is written twice; expected one write of each key.`,
      'Merge the two writes into one.',
    )
  const keys = keyCountOf(transaction)
  if (keys === 0)
    throw new BadLine(json.line, 'the transaction is empty; expected a key in "expect", "read" or "write".', EXAMPLE)
  if (keys > TRANSACTION_LIMITS.keysMax)
    throw new BadLine(json.line, `the transaction has ${keys} keys; expected at most 1,000.`, SPLIT)
  checkSize(json, 'transaction', writeTransaction(new ByteWriter(), transaction).at)
  return transaction
}

export const readRequest = <Value>(text: string, read: (json: Json) => Value): Result<Value, 'invalid-input'> =>
  text.length > REQUEST_CHARACTERS_MAX
    ? fail('invalid-input', t`The text is too large; expected less than 256 KiB.`, SPLIT)
    : readJson(text, read)

export const parseTransaction = (text: string): Result<Transaction, 'invalid-input'> => readRequest(text, transactionOf)

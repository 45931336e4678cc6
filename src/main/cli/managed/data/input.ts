/** Parses the arguments of `quorate data`. */
import type { Readable } from 'node:stream'
import { decodeText, fail, ok, parseDuration, utf8Decode, utf8Encode, type Result } from '#core/base'
import { REQUEST_CHARACTERS_MAX } from '#managed/core/shards'
import { KEY_BYTES_MAX, VALUE_BYTES_MAX } from '#managed/core/statemachine'
import { readBytes, readTextFile } from '#main/text-file'

const usageError = (message: string, hint: string): Result<never, 'usage'> => fail('usage', message, hint)

export function parseName(text: string, what: 'key' | 'queue' | 'counter' | 'lock' | 'set'): Result<string, 'usage'> {
  const bytes = utf8Encode(text).length
  if (bytes > 0 && bytes <= KEY_BYTES_MAX) return ok(text)
  return usageError(
    bytes === 0 ? `The ${what} name is empty.` : `The ${what} name is ${String(bytes)} bytes long.`,
    `Use 1 to ${String(KEY_BYTES_MAX)} bytes.`,
  )
}

/** Returns milliseconds. A bare number is seconds. */
export const parseSeconds = (text: string, secondsMax: number): Result<number, 'usage'> =>
  parseDuration(text, { bare: 's', minMs: 0, maxMs: secondsMax * 1_000, stepMs: 0.001 })

export function parseDelta(text: string): Result<number, 'usage'> {
  const delta = Number(text)
  if (/^[+-]?\d+$/.test(text) && Number.isSafeInteger(delta)) return ok(delta)
  return usageError(`${text} cannot be added to a counter.`, 'Specify a whole number, for example 5 or -5.')
}

/** Returns the argument as bytes, or standard input if it is `-`. UTF-8 stays exact; UTF-16 is converted to it. */
export async function readValue(text: string, standardInput: () => Readable): Promise<Result<Uint8Array, 'usage'>> {
  const sizeHint = `Use at most ${String(VALUE_BYTES_MAX)} bytes.`
  const bounded = (bytes: Uint8Array): Result<Uint8Array, 'usage'> =>
    bytes.length > VALUE_BYTES_MAX ? usageError('The value is too large.', sizeHint) : ok(bytes)
  if (text !== '-') return bounded(utf8Encode(text))
  const read = await readBytes(text, { bytesMax: VALUE_BYTES_MAX, name: 'The value', standardInput })
  if (!read.ok) return usageError(read.error.message, sizeHint)
  if (utf8Decode(read.value) !== null) return ok(Uint8Array.from(read.value))
  const decoded = decodeText(read.value, 'Standard input', { keepsLineEnds: true })
  return decoded.ok
    ? bounded(utf8Encode(decoded.value))
    : usageError(decoded.error.message, 'Values must be text; encode binary data, for example with base64.')
}

/** Reads a transaction or a saga from a file, or from standard input if the name is `-`. */
export async function readRequest<Value>(
  file: string,
  standardInput: () => Readable,
  parse: (text: string) => Result<Value>,
): Promise<Result<Value>> {
  const text = await readTextFile(file, { bytesMax: REQUEST_CHARACTERS_MAX, standardInput })
  if (text.ok) return parse(text.value)
  const { code, message, hint } = text.error
  if (code === 'too-large')
    return fail('invalid-input', message, 'A request can contain at most 1,000 keys and 256 KiB.')
  return code === 'not-text'
    ? fail('invalid-input', message, hint)
    : usageError(message, 'Specify a JSON file, or - for standard input.')
}

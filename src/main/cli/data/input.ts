/** Parses the arguments of `quorate data`. */
import { createReadStream } from 'node:fs'
import { fail, ok, parseDuration, utf8Decode, utf8Encode, type Result } from '../../../core/base'
import { REQUEST_CHARACTERS_MAX } from '../../../core/shards'
import { KEY_BYTES_MAX, VALUE_BYTES_MAX } from '../../../core/statemachine'

const usageError = (message: string, hint: string): Result<never, 'usage'> => fail('usage', message, hint)

export function parseName(text: string, what: 'key' | 'queue' | 'counter' | 'lock' | 'set'): Result<string, 'usage'> {
  const bytes = utf8Encode(text).length
  if (bytes > 0 && bytes <= KEY_BYTES_MAX) return ok(text)
  return usageError(
    bytes === 0 ? `The name of the ${what} is empty.` : `The name of the ${what} is ${String(bytes)} bytes long.`,
    `Give 1 to ${String(KEY_BYTES_MAX)} bytes.`,
  )
}

/** Returns milliseconds. A bare number is seconds. */
export const parseSeconds = (text: string, secondsMax: number): Result<number, 'usage'> =>
  parseDuration(text, { bare: 's', minMs: 0, maxMs: secondsMax * 1_000, stepMs: 0.001 })

export function parseDelta(text: string): Result<number, 'usage'> {
  const delta = Number(text)
  if (/^[+-]?\d+$/.test(text) && Number.isSafeInteger(delta)) return ok(delta)
  return usageError(`${text} cannot be added to a counter.`, 'Give a whole number, for example 5 or -5.')
}

/** Returns the argument as bytes, or standard input if it is `-`. */
export async function readValue(
  text: string,
  standardInput: () => AsyncIterable<Uint8Array>,
): Promise<Result<Uint8Array, 'usage'>> {
  const bytes = text === '-' ? await readAtMost(standardInput(), VALUE_BYTES_MAX + 1) : utf8Encode(text)
  if (bytes.length > VALUE_BYTES_MAX)
    return usageError('The value is too large.', `Give at most ${String(VALUE_BYTES_MAX)} bytes.`)
  if (text === '-' && utf8Decode(bytes) === null)
    return usageError(
      'Standard input is not UTF-8 text.',
      'Values are text here; encode other bytes, for example with base64.',
    )
  return ok(bytes)
}

/** Reads a transaction or a saga from a file, or from standard input if the name is `-`. */
export async function readRequest<Value>(
  file: string,
  standardInput: () => AsyncIterable<Uint8Array>,
  parse: (text: string) => Result<Value>,
): Promise<Result<Value>> {
  const name = file === '-' ? 'Standard input' : file
  try {
    const bytes = await readAtMost(file === '-' ? standardInput() : createReadStream(file), REQUEST_CHARACTERS_MAX + 1)
    if (bytes.length > REQUEST_CHARACTERS_MAX)
      return fail('invalid-input', `${name} is too large.`, 'A request holds at most 1,000 keys and 256 KiB.')
    const text = utf8Decode(bytes)
    return text === null ? fail('invalid-input', `${name} is not UTF-8 text.`, 'Give a JSON file.') : parse(text)
  } catch (error) {
    if (!(error instanceof Error && 'code' in error)) throw error
    return usageError(`${name} cannot be read (${String(error.code)}).`, 'Give a JSON file, or - for standard input.')
  }
}

async function readAtMost(input: AsyncIterable<Uint8Array>, bytesMax: number): Promise<Uint8Array> {
  const parts: Uint8Array[] = []
  let bytes = 0
  for await (const part of input) {
    parts.push(part)
    bytes += part.length
    if (bytes >= bytesMax) break
  }
  return Uint8Array.from(Buffer.concat(parts))
}

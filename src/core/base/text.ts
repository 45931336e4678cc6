/** Decodes text files as editors and shells save them. */
import { toHex } from './bytes'
import { t, type Text } from './i18n'
import { fail, ok, type Result } from './result'

/** Standard in Node and in browsers, and pure. `core` is compiled without the types of either. */
declare const TextDecoder: new (
  encoding: string,
  options: { readonly fatal: boolean },
) => { decode(bytes: Uint8Array, options?: { readonly stream: boolean }): string }

export interface DecodeOptions {
  /** Invalid bytes become U+FFFD. For formats whose content is ASCII, and whose comments may be in any encoding. */
  readonly isLenient?: boolean
  readonly keepsLineEnds?: boolean
}

type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be'

const BYTE_ORDER_MARKS: Readonly<Record<string, Encoding>> = { fffe: 'utf-16le', feff: 'utf-16be' }
const encodingOf = (bytes: Uint8Array): Encoding => BYTE_ORDER_MARKS[toHex(bytes.subarray(0, 2))] ?? 'utf-8'

const SAVE_HINT = t`Save the file as UTF-8 text.`
const UNPACK_HINT = t`Unpack the file first.`
/** Files that are mistaken for text, by their first bytes in hexadecimal. */
const SIGNATURES: readonly (readonly [start: RegExp, what: Text, hint: Text])[] = [
  [/^(fffe0000|0000feff)/, t`in UTF-32`, SAVE_HINT],
  [/^(([1-7].|0[9ad])00){2}|^(00([1-7].|0[9ad])){2}/, t`in UTF-16 without a byte order mark`, SAVE_HINT],
  [/^1f8b/, t`compressed with gzip`, UNPACK_HINT],
  [/^28b52ffd/, t`compressed with zstd`, UNPACK_HINT],
  [/^504b0304/, t`a ZIP archive or an office document`, SAVE_HINT],
  [/^7b5c727466/, t`a rich text (RTF) document`, SAVE_HINT],
]
const SIGNATURE_BYTES = 5

/** Returns a lenient decoder for the chunks of a text that begins with `head`. */
export function streamDecoder(head: Uint8Array): (chunk: Uint8Array) => string {
  const encoding = encodingOf(head)
  const streaming = new TextDecoder(encoding, { fatal: false })
  // Node is several times faster with a decoder that has never kept a part of a character.
  const whole = new TextDecoder(encoding, { fatal: false })
  let isWithinCharacter = false
  return (chunk) => {
    const wasWithinCharacter = isWithinCharacter
    isWithinCharacter = encoding !== 'utf-8' || (chunk.at(-1) ?? 0x80) >= 0x80
    return wasWithinCharacter || isWithinCharacter ? streaming.decode(chunk, { stream: true }) : whole.decode(chunk)
  }
}

/** The one-based line of a position in a text. */
export function lineAt(text: string, position: number): number {
  const ends = /\r\n?|\n/g
  let line = 1
  while ((ends.exec(text)?.index ?? Infinity) < position) line++
  return line
}

/** The position in `text` of the first U+FFFD that stands for invalid bytes, and not for itself. */
function firstInvalid(text: string, bytes: Uint8Array, encoding: Encoding): number {
  if (encoding !== 'utf-8') return text.indexOf('\uFFFD')
  let offset = bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf ? 3 : 0
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at)
    if (code === 0xfffd && !(bytes[offset] === 0xef && bytes[offset + 1] === 0xbf && bytes[offset + 2] === 0xbd))
      return at
    // Each half of a surrogate pair counts two of its four bytes.
    offset += code < 0x80 ? 1 : code < 0x800 || (code >= 0xd800 && code < 0xe000) ? 2 : 3
  }
  return text.length
}

function decodeStrictly(bytes: Uint8Array, encoding: Encoding): string | null {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes)
  } catch {
    return null
  }
}

/**
 * Decodes UTF-8, or the encoding that a byte order mark names, as WHATWG's "decode" does. The text has no marks, and
 * its lines end in LF. `name` is the subject of the failure's sentence, which quotes none of the content.
 */
export function decodeText(
  bytes: Uint8Array,
  name: Text,
  { isLenient = false, keepsLineEnds = false }: DecodeOptions = {},
): Result<string, 'not-text'> {
  const head = toHex(bytes.subarray(0, SIGNATURE_BYTES))
  const known = SIGNATURES.find(([start]) => start.test(head))
  if (known) return fail('not-text', t.context('file')`${name} is ${known[1]}.`, known[2])
  const encoding = encodingOf(bytes)
  const valid = decodeStrictly(bytes, encoding)
  const text = valid ?? new TextDecoder(encoding, { fatal: false }).decode(bytes)
  if (!isLenient) {
    const zero = text.indexOf('\0')
    const invalid = valid === null ? firstInvalid(text, bytes, encoding) : Infinity
    if (zero >= 0 && zero < invalid)
      return fail('not-text', t`${name} is not text: line ${lineAt(text, zero)} contains a NUL byte.`, SAVE_HINT)
    if (valid === null)
      return fail(
        'not-text',
        t`${name} is not valid ${encoding === 'utf-8' ? 'UTF-8' : 'UTF-16'} at line ${lineAt(text, invalid)}.`,
        SAVE_HINT,
      )
  }
  // Files that were joined with `cat` have a mark at the start of each part.
  const unmarked = text.includes('\uFEFF') ? text.replace(/^\uFEFF+/gm, '') : text
  return ok(keepsLineEnds ? unmarked : unmarked.replace(/\r\n?/g, '\n'))
}

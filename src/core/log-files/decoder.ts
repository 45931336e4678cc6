/** Decodes a log file as it is read. */
import { decodeText, fail, ok, streamDecoder, t, type Result } from '../base'

/** How much of a file's beginning tells what it is. */
export const HEAD_BYTES = 4_096
/** Above this share of control characters, a file is binary. */
const CONTROL_SHARE_MAX = 0.02

/** Fails for a file that is no text. A log that was truncated in place begins with zeros, which are no obstacle. */
export function logDecoder(head: Uint8Array, name: string): Result<(bytes: Uint8Array) => string, 'not-text'> {
  const decoded = decodeText(head.subarray(0, HEAD_BYTES), name, { isLenient: true })
  if (!decoded.ok) return decoded
  const text = decoded.value
  const controls = text.replace(/\p{Cc}\[|[\t\n]|\0{8,}|\P{Cc}+/gu, '')
  return controls.length > CONTROL_SHARE_MAX * text.length
    ? fail(
        'not-text',
        t`${name} is a binary file, or UTF-16 without a byte order mark.`,
        t`Choose the server’s log, or an archive that holds it.`,
      )
    : ok(streamDecoder(head))
}

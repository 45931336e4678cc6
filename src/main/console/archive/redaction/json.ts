/** Applies a redaction to JSON, in the forms in which it is stored. */
import { redactFields } from '#core/base'
import { compress, decompress } from '../../clusters/history/blob-codec'

export type Redact = (value: unknown) => unknown
/** Returns null if nothing changes, or if the stored value is damaged. */
export type Rewrite<Stored> = (stored: unknown) => Stored | null

export const withRedacted =
  (...names: readonly string[]): Redact =>
  (value) =>
    redactFields(value, names)

export const inJson =
  (redact: Redact): Rewrite<string> =>
  (stored) => {
    try {
      const value: unknown = JSON.parse(String(stored))
      const before = JSON.stringify(value)
      const after = JSON.stringify(redact(value))
      return after === before ? null : after
    } catch {
      return null
    }
  }

export const inCompressed =
  (redact: Redact): Rewrite<Buffer> =>
  (stored) => {
    const text = stored instanceof Uint8Array ? inJson(redact)(decompress(stored)) : null
    return text === null ? null : compress(text)
  }

/** A JSON string, with compressed JSON in base64. */
export const inPacked = (redact: Redact): Rewrite<string> =>
  inJson((packed) => inCompressed(redact)(Buffer.from(String(packed), 'base64'))?.toString('base64') ?? packed)

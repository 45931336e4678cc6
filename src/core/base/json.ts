/**
 * JSON for values that hold 64-bit integers: a bigint travels as {"$bigint":"123"}, a byte array as {"$bytes":"hex"}.
 * Used wherever structured clone is not at hand (WebSocket, standard output, SQLite).
 */
import { fromHex, toHex } from './bytes'
import { areTranslations } from './i18n'
import { escapeControls } from './printable'

/** Copies only the parts that hold such values. JSON.stringify with a replacer is several times slower. */
function packed(value: unknown): unknown {
  if (typeof value === 'bigint') return { $bigint: value.toString() }
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) {
    const items = value.map(packed)
    return items.some((each, at) => each !== value[at]) ? items : value
  }
  const fields = value as Record<string, unknown>
  if (typeof fields['toJSON'] === 'function') return packed((value as { toJSON(): unknown }).toJSON())
  if (value instanceof Uint8Array) return { $bytes: toHex(value) }
  let copy: Record<string, unknown> | undefined
  for (const key of Object.keys(fields)) {
    const before = fields[key]
    const after = packed(before)
    if (after !== before) (copy ??= { ...fields })[key] = after
  }
  return copy ?? value
}

function unpack(_key: string, value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  const keys = Object.keys(value)
  if (keys.length !== 1) return value
  const record = value as Record<string, unknown>
  if (typeof record['$bigint'] === 'string' && /^-?\d{1,40}$/.test(record['$bigint'])) return BigInt(record['$bigint'])
  if (typeof record['$bytes'] === 'string' && /^([0-9a-f]{2})*$/.test(record['$bytes']))
    return fromHex(record['$bytes'])
  return value
}

export function toJson(value: unknown): string {
  return JSON.stringify(packed(value))
}

/** Throws SyntaxError on text that is not JSON. The result is unknown: parse it against a schema. */
export function fromJson(text: string): unknown {
  return JSON.parse(text, text.includes('$b') ? unpack : undefined) as unknown
}

function publicValue(key: string, value: unknown): unknown {
  if (typeof value === 'bigint') return value.toString()
  return key === 'localized' && areTranslations(value) ? undefined : value
}

/** For programs outside Quorate: English only, and 64-bit integers as decimal strings. See docs/reference/json.md. */
export function toPublicJson(value: unknown, indent?: number): string {
  return escapeControls(JSON.stringify(value, publicValue, indent))
}

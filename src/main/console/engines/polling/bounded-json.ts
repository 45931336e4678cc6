/**
 * Parses JSON from a member. Its size is already limited, but each byte can take hundreds of bytes of memory once it is
 * parsed or fails validation.
 */
import * as v from 'valibot'
import { parseExactJson, t, TextError } from '#core/base'

/** How often each delimiter may occur. A response with 50,000 groups has about half as many. */
const DELIMITER_LIMITS = [
  ['{', 1_000_000],
  ['[', 500_000],
  [',', 6_000_000],
] as const
/** The number of digits of 2^64. */
const DIGITS_MAX = 20

function occursMoreThan(text: string, delimiter: string, countMax: number): boolean {
  let at = -1
  for (let count = 0; count <= countMax; count += 1) if ((at = text.indexOf(delimiter, at + 1)) < 0) return false
  return true
}

/** Integers beyond 2^53 become bigint. Throws if the text is not JSON or has too many values. */
export function parseBoundedJson(text: string): unknown {
  if (
    DELIMITER_LIMITS.some(
      ([delimiter, countMax]) => text.length > countMax && occursMoreThan(text, delimiter, countMax),
    )
  )
    throw new TextError(t`it contains too many values`)
  const value = parseExactJson(text, DIGITS_MAX)
  if (value === undefined) throw new TextError(t`the JSON is incomplete`)
  return value
}

/** Throws at the first invalid value, without collecting issues for the others. */
export const parseWithSchema = <Schema extends v.GenericSchema>(
  schema: Schema,
  value: unknown,
): v.InferOutput<Schema> => v.parse(schema, value, { abortEarly: true })

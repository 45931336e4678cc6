/**
 * JSON from a member. Its bytes are bounded before it gets here, but each of them can take hundreds once it is parsed
 * or found wrong.
 */
import * as v from 'valibot'
import { parseExactJson } from '../../../core/base'

/** How often a text may hold each sign. A page of 50,000 groups has about half as many. */
const SIGNS_MAX = [
  ['{', 1_000_000],
  ['[', 500_000],
  [',', 6_000_000],
] as const
/** Of 2^64. */
const DIGITS_MAX = 20

function holdsMore(text: string, sign: string, countMax: number): boolean {
  let at = -1
  for (let count = 0; count <= countMax; count += 1) if ((at = text.indexOf(sign, at + 1)) < 0) return false
  return true
}

/** Whole numbers beyond 2^53 are bigint. Throws if the text is no JSON, or holds too many values. */
export function jsonOf(text: string): unknown {
  if (SIGNS_MAX.some(([sign, countMax]) => text.length > countMax && holdsMore(text, sign, countMax)))
    throw new Error('it holds too many values')
  const value = parseExactJson(text, DIGITS_MAX)
  if (value === undefined) throw new Error('it is no whole JSON')
  return value
}

/** Throws at the first value that does not fit, and collects no complaint about the others. */
export const fitted = <Schema extends v.GenericSchema>(schema: Schema, value: unknown): v.InferOutput<Schema> =>
  v.parse(schema, value, { abortEarly: true })

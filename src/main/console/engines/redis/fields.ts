/**
 * Redis tells nearly everything as names with texts. Pure. What throws here is told as an answer that cannot be read.
 */
import * as v from 'valibot'
import { knownOr, type Measured } from '../../../../core/observation'
import { endpointAt } from '../membership'
import { NOT_REPORTED } from '../said'

export type Fields = ReadonlyMap<string, string>

const VALUE_CHARACTERS_MAX = 256
const FIELDS_MAX = 4_096
const COUNTER = /^\d{1,20}$/
/** Of a process, a sentinel, a node of a cluster or a history of replication. */
export const ID = /^[0-9a-f]{40}$/

export const textOf = (reply: unknown): string => v.parse(v.string('a text is missing'), reply)

/** Of INFO and CLUSTER INFO; with other separators, of one of their values. */
export function fieldsOf(text: string, between: string | RegExp = /\r?\n/, separator = ':'): Fields {
  const fields = new Map<string, string>()
  for (const each of text.split(between, FIELDS_MAX)) {
    const at = each.indexOf(separator)
    if (at > 0) fields.set(each.slice(0, at), each.slice(at + 1, at + 1 + VALUE_CHARACTERS_MAX))
  }
  return fields
}

/** Of a list in which names and values take turns. */
export function pairsOf(reply: unknown): Fields {
  const texts = v.parse(v.array(v.string('a text is missing'), 'a list is missing'), reply)
  return new Map(
    texts.flatMap((name, at) =>
      at % 2 === 0 ? [[name, texts[at + 1]?.slice(0, VALUE_CHARACTERS_MAX) ?? ''] as const] : [],
    ),
  )
}

export const recordsOf = (reply: unknown): Fields[] =>
  v.parse(v.array(v.unknown(), 'a list is missing'), reply).map(pairsOf)

export function required(fields: Fields, name: string, pattern: RegExp): string {
  const value = fields.get(name) ?? ''
  if (!pattern.test(value)) throw new Error(`${name} is missing or malformed`)
  return value
}

export const counterOf = (text = ''): Measured<bigint> => (COUNTER.test(text) ? BigInt(text) : NOT_REPORTED)

/** For figures that bear rounding. */
export const amountOf = (text = ''): Measured<number> => (COUNTER.test(text) ? Number(text) : NOT_REPORTED)

/** For arithmetic. NaN fails every comparison, so a missing field proves nothing. */
export const numberOf = (fields: Fields, name: string, otherwise = Number.NaN): number =>
  knownOr(amountOf(fields.get(name)), otherwise)

/** Null unless something can be connected to there. */
export const addressOf = (host = '', port = ''): string | null =>
  /^[\w.:-]{1,253}$/.test(host) && /^[1-9]\d{0,4}$/.test(port) && Number(port) < 2 ** 16 ? endpointAt(host, port) : null

/** The values of the fields whose name is `stem` and a number, such as slave0. */
export const numbered = (fields: Fields, stem: string): string[] =>
  [...fields.keys()]
    .filter((name) => name.startsWith(stem) && COUNTER.test(name.slice(stem.length)))
    .map((name) => fields.get(name) ?? '')

/** Those of `names` that are there, for `extras`. */
export const picked = (fields: Fields, names: readonly string[]): Record<string, string> =>
  Object.fromEntries(names.filter((name) => fields.has(name)).map((name) => [name, fields.get(name) ?? '']))

/**
 * Parses Redis replies, nearly all of which are name-value pairs of strings. Pure. An exception thrown here is reported
 * as an invalid response.
 */
import * as v from 'valibot'
import { saying } from '#contract/issues'
import { joinHostPort, t, TextError } from '#core/base'
import { knownOr, type Measured } from '#core/observation'
import { memoized } from '../../polling/text'
import { NOT_REPORTED } from '../../polling/observation-builders'

export type Fields = Pick<ReadonlyMap<string, string>, 'get' | 'has' | 'keys'> & Iterable<[string, string]>

const VALUE_CHARACTERS_MAX = 256
const FIELDS_MAX = 4_096
const INDEXED_CHARACTERS_MAX = 16_000
const COUNTER = /^\d{1,20}$/
/** The ID of a process, a sentinel, a cluster node or a replication history. */
export const ID = /^[0-9a-f]{40}$/

export function parseString(reply: unknown): string {
  if (typeof reply !== 'string') throw new TextError(t`a string is missing`)
  return reply
}

export function parseList(reply: unknown): readonly unknown[] {
  if (!Array.isArray(reply)) throw new TextError(t`a list is missing`)
  return reply
}

/** Parses INFO and CLUSTER INFO or, with other separators, one of their values. */
export function parseFields(text: string, delimiter: string | RegExp = /\r?\n/, separator = ':'): Fields {
  const fields = new Map<string, string>()
  for (const each of text.split(delimiter, FIELDS_MAX)) {
    const at = each.indexOf(separator)
    if (at > 0) fields.set(each.slice(0, at), each.slice(at + 1, at + 1 + VALUE_CHARACTERS_MAX))
  }
  return fields
}

interface Layout {
  /** The line of each name. */
  readonly lines: ReadonlyMap<string, number>
  readonly numberedNames: readonly string[]
}

/** By the reply without its values, which is the same at every poll and for similar servers. */
const layoutOf = memoized(
  (names): Layout => {
    const lines = new Map(names.split('\n').flatMap((name, at) => (/.:$/.test(name) ? [[name.slice(0, -1), at]] : [])))
    return { lines, numberedNames: [...lines.keys()].filter((name) => /\d$/.test(name)) }
  },
  { entriesMax: 256, charactersMax: INDEXED_CHARACTERS_MAX },
)

/** Cuts a value out of the reply only when it is read. A poll reads a quarter of them. */
class IndexedInfo implements Fields {
  readonly layout: Layout
  readonly #text: string
  /** Of each line, and of the one after the last. */
  readonly #starts = [0]

  constructor(text: string) {
    this.layout = layoutOf(text.replace(/:[^\n]*/g, ':'))
    this.#text = text
    for (let at = 0; (at = text.indexOf('\n', at) + 1) > 0;) this.#starts.push(at)
    this.#starts.push(text.length + 1)
  }

  get(name: string): string | undefined {
    const line = this.layout.lines.get(name)
    if (line === undefined) return undefined
    const from = (this.#starts[line] ?? 0) + name.length + 1
    const end = (this.#starts[line + 1] ?? 0) - 1
    return this.#text.slice(from, Math.min(from + VALUE_CHARACTERS_MAX, this.#text[end - 1] === '\r' ? end - 1 : end))
  }

  has(name: string): boolean {
    return this.layout.lines.has(name)
  }

  keys(): ReturnType<Fields['keys']> {
    return this.layout.lines.keys()
  }

  [Symbol.iterator](): Iterator<[string, string]> {
    return parseFields(this.#text)[Symbol.iterator]()
  }
}

/** Like `parseFields`, for the INFO of every poll. */
export const parseInfo = (text: string): Fields =>
  text.length > INDEXED_CHARACTERS_MAX ? parseFields(text) : new IndexedInfo(text)

/** Parses a flat array of alternating names and values. */
export function parsePairs(reply: unknown): ReadonlyMap<string, string> {
  const texts = v.parse(v.array(v.string(saying(t`a string is missing`))), parseList(reply))
  return new Map(
    texts.flatMap((name, at) =>
      at % 2 === 0 ? [[name, texts[at + 1]?.slice(0, VALUE_CHARACTERS_MAX) ?? ''] as const] : [],
    ),
  )
}

export const parseRecords = (reply: unknown): Fields[] => parseList(reply).map(parsePairs)

export function requiredField(fields: Fields, name: string, pattern: RegExp): string {
  const value = fields.get(name) ?? ''
  if (!pattern.test(value)) throw new TextError(t`${name} is missing or malformed`)
  return value
}

export const parseCounter = (text = ''): Measured<bigint> => (COUNTER.test(text) ? BigInt(text) : NOT_REPORTED)

/** For metrics that tolerate rounding. */
export const parseAmount = (text = ''): Measured<number> => (COUNTER.test(text) ? Number(text) : NOT_REPORTED)

/** For arithmetic. NaN fails every comparison, so a missing field proves nothing. */
export const numericField = (fields: Fields, name: string, fallback = Number.NaN): number =>
  knownOr(parseAmount(fields.get(name)), fallback)

/** Returns null unless host and port form a connectable address. */
export const addressOf = (host = '', port = ''): string | null =>
  /^[\w.:-]{1,253}$/.test(host) && /^[1-9]\d{0,4}$/.test(port) && Number(port) < 2 ** 16
    ? joinHostPort(host, port)
    : null

/** Returns the values of the fields named `prefix` plus a number, such as slave0. */
export const numberedFields = (fields: Fields, prefix: string): string[] =>
  (fields instanceof IndexedInfo ? fields.layout.numberedNames : [...fields.keys()])
    .filter((name) => name.startsWith(prefix) && COUNTER.test(name.slice(prefix.length)))
    .map((name) => fields.get(name) ?? '')

/** Returns those of `names` that are present, for `extras`. */
export const pickFields = (fields: Fields, names: readonly string[]): Record<string, string> =>
  Object.fromEntries(names.filter((name) => fields.has(name)).map((name) => [name, fields.get(name) ?? '']))

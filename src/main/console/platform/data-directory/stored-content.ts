/**
 * Parses stored JSON without losing any of it. Invalid entries and unknown fields are hidden from the program, and put
 * back whenever it saves.
 */
import { isDeepStrictEqual } from 'node:util'
import * as v from 'valibot'
import { isRecord } from './format'

/** These fields identify an entry in every stored list, so that a changed entry gets its unknown fields back. */
const IDENTITY_FIELDS = ['id', 'clusterId', 'code', 'on', 'about', 'option', 'text', 'file']

export interface StoredContent<Value> {
  readonly value: Value
  /** The JSON paths of the invalid parts, such as `.clusters[2]`. */
  readonly invalid: readonly string[]
  /** Returns what to store for a new value. */
  readonly withRetained: (next: Value) => unknown
}

/** The parts of valibot's array, record, object and wrapper schemas that hold other schemas. */
interface Container extends v.GenericSchema {
  readonly item?: Container
  readonly key?: Container
  readonly value?: Container
  readonly entries?: Readonly<Record<string, Container>>
  readonly wrapped?: Container
}

const identityOf = (entry: unknown): string =>
  JSON.stringify(isRecord(entry) ? IDENTITY_FIELDS.map((field) => entry[field]) : entry)

/**
 * A list entry is valid or invalid as a whole: without one of its members, a silence could apply to more than was
 * meant. A field that has a default, in `defaults` or by `v.fallback`, is judged alone. Returns null if the content as
 * a whole has the wrong shape.
 */
export function parseStored<Schema extends v.GenericSchema>(
  schema: Schema,
  stored: unknown,
  defaults: v.InferOutput<Schema>,
): StoredContent<v.InferOutput<Schema>> | null {
  const invalid: string[] = []
  /** Which entries of each stored list are valid. */
  const validity = new Map<unknown[], boolean[]>()
  const check = (part: Container, value: unknown, at: string): boolean => v.is(part, value) || !invalid.push(at)

  function withoutInvalid(part: Container, raw: unknown, partDefaults: unknown, at: string): unknown {
    const { item, key, value, entries } = part.wrapped ?? part
    if (item && Array.isArray(raw)) {
      const items = raw.map((each, i) => withoutInvalid(item, each, undefined, `${at}[${i}]`))
      const valid = items.map((each, i) => check(item, each, `${at}[${i}]`))
      validity.set(raw, valid)
      return items.filter((_, i) => valid[i])
    }
    if (!isRecord(raw)) return raw
    if (key && value)
      return Object.fromEntries(
        Object.entries(raw).filter(([name, each]) => check(part, { [name]: each }, `${at}.${name}`)),
      )
    const fields = { ...raw }
    for (const [name, field] of Object.entries(entries ?? {})) {
      const fallback: unknown = isRecord(partDefaults) ? partDefaults[name] : v.getFallback(field)
      // Anything but a list in the place of one would be overwritten by the first new entry.
      if (fallback === undefined || (Array.isArray(fallback) && !Array.isArray(raw[name]))) continue
      const rest = name in raw ? withoutInvalid(field, raw[name], fallback, `${at}.${name}`) : fallback
      fields[name] = check(field, rest, `${at}.${name}`) ? rest : fallback
    }
    return fields
  }

  /** Applies the change from `before` to `next` to the stored form of `before`. */
  function merge(raw: unknown, before: unknown, next: unknown): unknown {
    if (raw !== undefined && isDeepStrictEqual(before, next)) return raw
    const valid = Array.isArray(raw) ? validity.get(raw) : undefined
    if (valid && Array.isArray(raw) && Array.isArray(before) && Array.isArray(next)) {
      const rawEntries = raw.filter((_, i) => valid[i])
      const indexes = new Map(before.map((each, i) => [identityOf(each), i]))
      const merged = next.map((each) => {
        const i = indexes.get(identityOf(each)) ?? -1
        return merge(rawEntries[i], before[i], each)
      })
      return [...merged, ...(raw as unknown[]).filter((_, i) => !valid[i])]
    }
    if (!isRecord(raw) || !isRecord(before) || !isRecord(next)) return next
    return Object.fromEntries([
      ...Object.entries(raw).filter(([name]) => !Object.hasOwn(before, name)),
      ...Object.entries(next).map(([name, each]) => [name, merge(raw[name], before[name], each)]),
    ])
  }

  const parsed = v.safeParse(schema, withoutInvalid(schema, stored, defaults, ''))
  if (!parsed.success) return null
  // A copy, because callers may modify the value in place.
  const original = structuredClone(parsed.output)
  return { value: parsed.output, invalid, withRetained: (next) => merge(stored, original, next) }
}

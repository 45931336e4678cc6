/** The values in a history: JSON, plus integers beyond 2^53. They are compared by their canonical text. */
export type Value = null | boolean | number | bigint | string | readonly Value[] | { readonly [name: string]: Value }

/** The history parsers reject values that are nested deeper than this. */
export const VALUE_DEPTH_MAX = 200

export const isList = (value: Value): value is readonly Value[] => Array.isArray(value)

/** Serialises a value with sorted fields and exact integers. Two values are equal if and only if their texts are. */
export function canonical(value: Value): string {
  if (value === null) return 'null'
  switch (typeof value) {
    case 'string':
      return JSON.stringify(value)
    case 'bigint':
      return value.toString()
    case 'number':
      return Object.is(value, -0) ? '0' : Number.isInteger(value) ? BigInt(value).toString() : String(value)
    case 'boolean':
      return String(value)
    default:
      break
  }
  if (isList(value)) return `[${value.map(canonical).join(',')}]`
  const fields = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0))
  return `{${fields.map(([name, each]) => `${JSON.stringify(name)}:${canonical(each)}`).join(',')}}`
}

/** Interns values as small integers, so that a search never compares texts. */
export class ValueTable {
  readonly #ids = new Map<string, number>()
  readonly #values: Value[] = []

  id(value: Value): number {
    const text = canonical(value)
    const known = this.#ids.get(text)
    if (known !== undefined) return known
    const id = this.#values.length
    this.#ids.set(text, id)
    this.#values.push(value)
    return id
  }

  value(id: number): Value {
    return this.#values[id] ?? null
  }

  get size(): number {
    return this.#values.length
  }
}

/** Formats a value for a message, eliding the middle of a long one. */
export function formatValue(value: Value, charactersMax = 60): string {
  const text = canonical(value)
  if (text.length <= charactersMax) return text
  const half = Math.floor((charactersMax - 3) / 2)
  return `${text.slice(0, half)}...${text.slice(-half)}`
}

/** A field of a map, named as in JSON or by a keyword of EDN. */
export function fieldOf(value: Value, name: string): Value | undefined {
  if (typeof value !== 'object' || value === null || isList(value)) return undefined
  return Object.hasOwn(value, name) ? value[name] : value[`:${name}`]
}

/** Checks the keys of every mapping. A strict object would report only its first unknown key. */
import { closestName, t, type Text } from '#core/base'
import { MISTAKES_MAX, type ConfigFinding, type KeyPath } from './mistakes'

/** The parts of a Valibot schema that hold other schemas. */
interface Shape {
  readonly type: string
  readonly wrapped?: Shape
  readonly item?: Shape
  readonly value?: Shape
  readonly key?: unknown
  readonly pipe?: readonly { readonly type: string; readonly requirement?: unknown }[]
  /** Schemas in a union or variant. */
  readonly options?: readonly unknown[]
  readonly entries?: Readonly<Record<string, Shape>>
  readonly '~standard': { validate(value: unknown): unknown }
}

export const isMapping = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype

/** Any other key may be a secret that a missing space or quote turned into a key. */
export const isPlainKey = (key: string): boolean => /^[A-Za-z][\w-]{0,39}$/.test(key)

const isSecretKey = (key: string, known: readonly string[]): boolean =>
  known.includes(`${key}File`) && known.includes(`${key}Env`)

function unknownKey(key: string, known: readonly string[]): Text {
  if (!isPlainKey(key)) return t`Unknown key. Put a space after each colon, and quote any value that contains a comma.`
  if (isSecretKey(key, known)) return t`Do not put a secret in this file. Use ${key}File or ${key}Env.`
  const stem = closestName(
    key,
    known.flatMap((each) => (each.endsWith('File') ? [each.slice(0, -'File'.length)] : [])),
  )
  const closest = closestName(key, known) ?? (stem && `${stem}File`)
  return closest === undefined
    ? t`Unknown key. Valid keys here are ${known.join(', ')}.`
    : t`Unknown key. Did you mean ${closest}?`
}

/** The alternative of a union or variant that describes this list or mapping. */
function optionFor({ type, key, options: given = [] }: Shape, value: object): Shape | undefined {
  const options = given as readonly Shape[]
  if (type === 'union')
    return options.find((each) => (Array.isArray(value) ? each.item : (each.entries ?? each.value ?? each.key)))
  return options.find((each) => {
    const result = each.entries?.[String(key)]?.['~standard'].validate(Reflect.get(value, String(key)))
    return isMapping(result) && result['issues'] === undefined
  })
}

/** One entry more shows that a list is too long, and the rest need no check. */
const lengthMaxOf = ({ pipe = [] }: Shape): number =>
  Math.min(...pipe.map((each) => (each.type === 'max_length' ? Number(each.requirement) : lengthMaxOf(each as Shape))))

/** Returns a copy of the value without the keys that it adds to `findings`. */
export function withKnownKeys(shape: Shape, value: unknown, findings: ConfigFinding[], path: KeyPath = []): unknown {
  if (typeof value !== 'object' || value === null) return value
  const { type, wrapped, item, entries } = shape
  const inner = wrapped ?? (type === 'union' || type === 'variant' ? optionFor(shape, value) : undefined)
  if (inner) return withKnownKeys(inner, value, findings, path)
  if (Array.isArray(value) && (entries ?? shape.value)) {
    // Valibot would take a list for an object. It reports `false` as the wrong type.
    return false
  }
  if (Array.isArray(value))
    return item
      ? value
          .slice(0, lengthMaxOf(shape) + 1)
          .map((each, index) => withKnownKeys(item, each, findings, [...path, index]))
      : value
  if (!isMapping(value) || (entries === undefined && type !== 'record')) return value
  const kept: [string, unknown][] = []
  for (const [key, each] of Object.entries(value)) {
    const at = [...path, key]
    const child = entries ? Object.hasOwn(entries, key) && entries[key] : shape.value
    const name = /^(.+)(File|Env)$/.exec(key)?.[1]
    const rival =
      entries &&
      name !== undefined &&
      [name, `${name}File`].find((other) => other !== key && other in value && other in entries)
    // A word without a value may be the rest of a secret that has a comma.
    if (!child)
      findings.push({
        path: at,
        // A suggestion is costly, and only the first findings are shown.
        message: findings.length < MISTAKES_MAX ? unknownKey(key, Object.keys(entries ?? {})) : t`Unknown key.`,
        hidesKey: each === null,
        isUnknownKey: !isSecretKey(key, Object.keys(entries ?? {})),
      })
    else if (rival) findings.push({ path: at, message: t`Specify ${rival} or ${key}, not both.` })
    else kept.push([key, withKnownKeys(child, each, findings, at)])
  }
  return Object.fromEntries(kept)
}

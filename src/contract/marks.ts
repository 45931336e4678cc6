/** What a field of an input means for policy. A mark holds for the field and for everything below it. */
import * as v from 'valibot'

/**
 * - `audited`: the audit log records it.
 * - `secret`: it is, or refers to, a credential.
 * - `local`: it names a file, a variable or a command of the console's machine.
 * - `address`: it decides who gets credentials or data: a host, a tunnel, or how a peer is verified.
 * - `text`: free text that none of these applies to.
 */
export type Mark = 'audited' | 'secret' | 'local' | 'address' | 'text'

/** A function marks only some values, such as a certificate that is given as a path. */
type Marker = Mark | ((value: unknown) => Mark | null)

export const marked = <Schema extends v.GenericSchema>(schema: Schema, ...marks: readonly Marker[]) =>
  v.pipe(schema, v.metadata<v.InferOutput<Schema>, { marks: readonly Marker[] }>({ marks }))

/** A value without fields of its own. */
export interface Field {
  readonly path: readonly string[]
  readonly value: unknown
  readonly marks: readonly Mark[]
}

/** The parts of any schema or action that hold others. */
interface Node {
  readonly metadata?: { readonly marks?: readonly Marker[] }
  readonly pipe?: readonly Node[]
  readonly wrapped?: Node
  readonly options?: unknown
  readonly entries?: Readonly<Record<string, Node>>
  readonly item?: Node
  readonly items?: readonly Node[]
  readonly rest?: Node
  readonly value?: Node
}

/** All that describe the same value. Every alternative of a union counts, so the value need not be valid. */
function layersOf(node: Node): Node[] {
  const alternatives = Array.isArray(node.options) ? (node.options as unknown[]).filter(hasFields) : []
  return [node, ...(node.pipe ?? [...(node.wrapped ? [node.wrapped] : []), ...alternatives]).flatMap(layersOf)]
}

const childOf = ({ entries, items, item, rest, value }: Node, key: string): Node | undefined =>
  entries && Object.hasOwn(entries, key) ? entries[key] : (items?.[Number(key)] ?? item ?? rest ?? value)

/** True for lists and plain objects. */
export const hasFields = (value: unknown): value is Readonly<Record<string, unknown>> =>
  Array.isArray(value) ||
  (typeof value === 'object' && value !== null && [Object.prototype, null].includes(Reflect.getPrototypeOf(value)))

function walk(nodes: readonly Node[], { path, value, marks: above }: Field): Field[] {
  const layers = [...new Set(nodes)].flatMap(layersOf)
  const own = layers.flatMap(({ metadata }) => metadata?.marks ?? [])
  const marks = [...above, ...own.flatMap((each) => (typeof each === 'string' ? each : (each(value) ?? [])))]
  if (!hasFields(value)) return value === undefined ? [] : [{ path, value, marks }]
  return Object.entries(value).flatMap(([key, each]) =>
    walk(
      layers.flatMap((layer) => childOf(layer, key) ?? []),
      { path: [...path, key], value: each, marks },
    ),
  )
}

/** Returns every field of a value, with the marks that the schema gives it. */
export const fieldsOf = (schema: v.GenericSchema, value: unknown): Field[] =>
  walk([schema as Node], { path: [], value, marks: [] })

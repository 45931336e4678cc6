/** What a field of an input means for policy. A mark holds for the field and for everything below it. */
import type * as v from 'valibot'

/**
 * - `audited`: the audit log records it.
 * - `secret`: it is, or refers to, a credential.
 * - `local`: it names a file, a variable or a command of the console's machine.
 * - `address`: it decides who gets credentials or data: a host, a tunnel, or how a peer is verified.
 * - `text`: free text that none of these applies to.
 */
export type Mark = 'audited' | 'secret' | 'local' | 'address' | 'text'

type Fields = Readonly<Record<string, unknown>>

/** A function marks only some values. `siblings` is the object that holds the value, or its list. */
export type Marker = Mark | ((value: unknown, siblings: Fields) => Mark | null)

/** For a certificate or a key that is given as PEM text, or else as a path. */
export const localUnlessPem: Marker = (value) =>
  typeof value === 'string' && !value.includes('-----BEGIN') ? 'local' : null

const MARKERS = Symbol('markers')

/** Returns a schema that parses and describes the same, and has these marks besides its own. */
export const marked = <Schema extends v.GenericSchema>(schema: Schema, ...marks: readonly Marker[]): Schema => ({
  ...schema,
  [MARKERS]: [...markersOf(schema), ...marks],
})

/** A value without fields of its own. */
export interface Field {
  readonly path: readonly string[]
  readonly value: unknown
  readonly marks: readonly Mark[]
  /** For null: the marks of the fields that it stands in place of. */
  readonly removes?: readonly Mark[]
}

/** The parts of any schema or action that hold others. */
interface Node {
  readonly [MARKERS]?: readonly Marker[]
  readonly type?: string
  readonly pipe?: readonly Node[]
  readonly wrapped?: Node
  readonly options?: unknown
  readonly entries?: Readonly<Record<string, Node>>
  readonly item?: Node
  readonly items?: readonly Node[]
  readonly rest?: Node
  readonly value?: Node
}

const markersOf = (node: Node): readonly Marker[] => node[MARKERS] ?? []

const alternativesOf = ({ wrapped, options }: Node): Node[] =>
  wrapped ? [wrapped] : Array.isArray(options) ? (options as unknown[]).filter(hasFields) : []

/** All that describe the same value. Every alternative of a union counts, so the value need not be valid. */
const layersOf = (node: Node): Node[] => [node, ...(node.pipe ?? alternativesOf(node)).flatMap(layersOf)]

const childOf = ({ entries, items, item, rest, value }: Node, key: string): Node | undefined =>
  entries && Object.hasOwn(entries, key) ? entries[key] : (items?.[Number(key)] ?? item ?? rest ?? value)

/** True for lists and plain objects. */
export const hasFields = (value: unknown): value is Fields =>
  Array.isArray(value) ||
  (typeof value === 'object' && value !== null && [Object.prototype, null].includes(Reflect.getPrototypeOf(value)))

const childrenOf = ({ entries, items = [], item, rest, value }: Node): (readonly [key: string, node: Node])[] => [
  ...Object.entries(entries ?? {}),
  ...[...items, item, rest, value].flatMap((each) => (each?.type === undefined ? [] : [['*', each] as const])),
]

function marksBelow(layers: readonly Node[]): Mark[] {
  const below = [...new Set(layers.flatMap(childrenOf).flatMap(([, node]) => layersOf(node)))]
  const marks = below.flatMap(markersOf).filter((each) => typeof each === 'string')
  return below.length === 0 ? [] : [...marks, ...marksBelow(below)]
}

function walk(nodes: readonly Node[], { path, value, marks: above }: Field, siblings: Fields): Field[] {
  const layers = [...new Set(nodes)].flatMap(layersOf)
  const own = layers
    .flatMap(markersOf)
    .flatMap((each) => (typeof each === 'string' ? each : (each(value, siblings) ?? [])))
  // A key that the schema does not have may be a misplaced secret.
  const marks = [...new Set([...above, ...own])].filter((mark) => mark !== 'audited' || nodes.length > 0)
  if (value === null) return [{ path, value, marks, removes: marksBelow(layers) }]
  if (!hasFields(value)) return value === undefined ? [] : [{ path, value, marks }]
  return Object.entries(value).flatMap(([key, each]) =>
    walk(
      layers.flatMap((layer) => childOf(layer, key) ?? []),
      { path: [...path, key], value: each, marks },
      Array.isArray(value) ? siblings : value,
    ),
  )
}

/** Returns every field of a value, with the marks that the schema gives it. */
export const fieldsOf = (schema: v.GenericSchema, value: unknown): Field[] =>
  walk([schema], { path: [], value, marks: [] }, {})

const TEXT_TYPES = new Set(['string', 'custom', 'unknown', 'any', 'lazy', 'loose_object'])

function unmarkedIn(node: Node, path: readonly string[]): string[] {
  if ([node, ...(node.pipe ?? [])].some((each) => markersOf(each).length > 0)) return []
  if (TEXT_TYPES.has(node.type ?? '')) return [path.join('.')]
  return [
    ...alternativesOf(node).flatMap((each) => unmarkedIn(each, path)),
    ...childrenOf(node).flatMap(([key, each]) => unmarkedIn(each, [...path, key])),
  ]
}

/** Returns the paths of the fields that take text and have no mark. Policy knows nothing about those. */
export const unmarkedFieldsOf = (schema: v.GenericSchema): string[] => [...new Set(unmarkedIn(schema, []))]

/** Makes a spec, or a patch of one, from `KEY=VALUE` arguments and files. No message repeats a value. */
import type { Spec } from '#contract/resources'
import { fail, ok, type Result } from '#core/base'
import { isMapping } from '../../config/keys'
import { formatMistake } from '../../config/mistakes'
import { parseYaml } from '../../config/yaml'
import { readTextFile } from '../../text-file'
import { standardInput } from '../../terminal/input'

/** The parts of a kind's JSON Schema that are read here. */
export interface KeySchema {
  readonly type?: string
  readonly const?: unknown
  readonly description?: string
  readonly properties?: Readonly<Record<string, KeySchema>>
  readonly additionalProperties?: KeySchema | boolean
  readonly items?: KeySchema
  readonly anyOf?: readonly KeySchema[]
  readonly oneOf?: readonly KeySchema[]
  readonly 'x-marks'?: readonly string[]
}

export interface SpecFlags {
  readonly file?: string
  readonly fromFile?: readonly string[]
}

export interface Given {
  readonly spec: Spec
  /** The file is the output of `show` at this revision, and so holds the whole spec. */
  readonly shownAt?: string | undefined
}

const READING = { bytesMax: 1024 * 1024, standardInput }

export const alternativesOf = (schema: KeySchema): KeySchema[] => [
  schema,
  ...(schema.anyOf ?? schema.oneOf ?? []).flatMap(alternativesOf),
]

const childrenOf = (schemas: readonly KeySchema[], key: string): KeySchema[] =>
  schemas
    .flatMap(
      ({ properties, additionalProperties: rest }) => properties?.[key] ?? (typeof rest === 'object' ? rest : []),
    )
    .flatMap(alternativesOf)

/** Where the schema takes text, the value stays text, so `007` and `no` need no quotes. */
function valueOf(text: string, schemas: readonly KeySchema[]): unknown {
  const takes = (wanted: string): KeySchema | undefined => schemas.find(({ type }) => type === wanted)
  const isNested = (text.startsWith('[') && takes('array')) || (text.startsWith('{') && takes('object'))
  if (!isNested && takes('string')) return text
  const items = isNested ? undefined : takes('array')?.items
  if (items && !text.startsWith('{')) return text.split(',').map((each) => valueOf(each.trim(), alternativesOf(items)))
  const { value, mistakes } = parseYaml(text)
  // Neither a comment nor null may pass for a value.
  return mistakes.length === 0 && !/^\s*(#|$)/.test(text) ? (value ?? text) : text
}

const withValue = (spec: unknown, [key, ...below]: readonly string[], value: unknown): unknown =>
  key === undefined
    ? value
    : { ...(isMapping(spec) && spec), [key]: withValue(isMapping(spec) ? spec[key] : undefined, below, value) }

/** A dot leads into a mapping, unless it follows a backslash. */
function split(assignment: string): Result<readonly [path: string[], text: string]> {
  const [, key, text = ''] = /^([^=\s]+)=(.*)$/s.exec(assignment) ?? []
  return key === undefined
    ? fail(
        'usage',
        'An argument is not of the form KEY=VALUE.',
        'To remove a key, use KEY= with no value. See --help for the keys.',
      )
    : ok([key.split(/(?<!\\)\./).map((each) => each.replaceAll('\\.', '.')), text])
}

async function readSpec(file: string): Promise<Result<Given>> {
  const read = await readTextFile(file, READING)
  if (!read.ok) return read
  const { value, mistakes } = parseYaml(read.value)
  if (mistakes[0]) return fail('usage', formatMistake(file, mistakes[0]))
  const shownAt = /^# .*, revision (\w+)\n/.exec(read.value)?.[1]
  return isMapping(value)
    ? ok({ spec: value, shownAt })
    : fail('usage', `${file} must hold the keys of one entry, as YAML or JSON.`)
}

export async function specFrom(words: readonly string[], flags: SpecFlags, schema: KeySchema): Promise<Result<Given>> {
  const base = flags.file === undefined ? ok({ spec: {} }) : await readSpec(flags.file)
  if (!base.ok) return base
  let spec: unknown = base.value.spec
  for (const assignment of words.map(split)) {
    if (!assignment.ok) return assignment
    const [path, text] = assignment.value
    const schemas = path.reduce(childrenOf, alternativesOf(schema))
    if (text !== '' && schemas.some((each) => each['x-marks']?.join() === 'secret'))
      return fail(
        'usage',
        `${path.join('.')} is a secret, and command lines are visible to other users.`,
        `Use --from-file ${path.join('.')}=FILE, or - for standard input.`,
      )
    spec = withValue(spec, path, text === '' ? null : valueOf(text, schemas))
  }
  for (const assignment of (flags.fromFile ?? []).map(split)) {
    if (!assignment.ok) return assignment
    const [path, file] = assignment.value
    const read = await readTextFile(file, { ...READING, name: `The file for ${path.join('.')}` })
    if (!read.ok) return read
    spec = withValue(spec, path, read.value.replace(/\n+$/, ''))
  }
  return ok({ ...base.value, spec: spec as Spec })
}

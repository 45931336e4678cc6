/** Reads the configuration file, and reports all of its mistakes. */
import path from 'node:path'
import { nameKey } from '../../core/base'
import { readTextFile } from '../text-file'
import type { Source } from './fields'
import { isMapping } from './keys'
import type { Finding, Mistake } from './mistakes'
import { parseKeys } from './parse'
import { configSchema, type Config } from './schema'
import { parseYaml } from './yaml'

const FILE_BYTES_MAX = 8 * 1024 * 1024

export type Loaded =
  | { readonly ok: true; readonly value: Config }
  | { readonly ok: false; readonly mistakes: readonly Mistake[] }

/** The names in a list that may have mistakes, with their indexes. */
const namesIn = (list: unknown): (readonly [number, string])[] =>
  (Array.isArray(list) ? list : []).flatMap((each, index) =>
    isMapping(each) && typeof each['name'] === 'string' ? [[index, each['name'].trim()] as const] : [],
  )

function* duplicateNames(section: string, list: unknown, lineOf: (finding: Finding) => Mistake): Iterable<Finding> {
  const firsts = new Map<string, Finding>()
  for (const [index, name] of namesIn(list)) {
    const [at, first] = [[section, index, 'name'], firsts.get(nameKey(name))]
    if (first) yield { path: at, message: `The name ${name} is already used at line ${String(lineOf(first).line)}.` }
    else firsts.set(nameKey(name), { path: at, message: '' })
  }
}

/** `file` is absolute. Secrets and certificates are read at once. */
export function parseConfig(text: string, file: string, environment: Source['environment']): Loaded {
  const { value, mistakes, locate } = parseYaml(text)
  if (value === undefined) return { ok: false, mistakes }
  if (!isMapping(value))
    return {
      ok: false,
      mistakes: [locate({ path: [], message: 'The file must be a mapping, with keys such as clusters.' })],
    }
  const schema = configSchema({
    directory: path.dirname(file),
    environment,
    clusterNames: value['clusters']
      ? new Map(namesIn(value['clusters']).map(([, name]) => [nameKey(name), name]))
      : null,
  })
  // A section whose entries are all commented out is null.
  const sections = Object.entries(value).filter(([key, each]) => each !== null || !(key in schema.entries))
  const duplicates = sections.flatMap(([section, list]) => [...duplicateNames(section, list, locate)])
  const written = Object.fromEntries(sections)
  const { output, findings } = parseKeys(schema, written)
  const all = [...mistakes, ...[...duplicates, ...findings].map(locate)]
  return output !== undefined && all.length === 0
    ? { ok: true, value: { ...output, file, written } }
    : {
        ok: false,
        mistakes: all.sort((a, b) => Number(a.line) - Number(b.line) || Number(a.column) - Number(b.column)),
      }
}

export async function loadConfig(file: string, environment: Source['environment'] = process.env): Promise<Loaded> {
  const read = await readTextFile(file, { bytesMax: FILE_BYTES_MAX })
  if (read.ok) return parseConfig(read.value, path.resolve(file), environment)
  const { message, hint } = read.error
  return {
    ok: false,
    mistakes: [{ line: null, column: null, key: '', message: hint ? `${message} ${hint}` : message }],
  }
}

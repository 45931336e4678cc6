/** Parses YAML, and finds the position of a key. */
import { isAlias, isMap, isNode, isScalar, isSeq, LineCounter, parseDocument, visit, type YAMLError } from 'yaml'
import { isPlainKey } from './keys'
import type { Finding, KeyPath, Mistake } from './mistakes'

/** Enough for every cluster to merge shared settings, and too few for an alias bomb. */
const ALIASES_MAX = 50_000

export interface ParsedYaml {
  /** Undefined if the syntax is too broken to check the content. */
  readonly value: unknown
  readonly mistakes: readonly Mistake[]
  readonly locate: (finding: Finding) => Mistake
}

function messageOf({ code, message }: YAMLError): string {
  if (code === 'DUPLICATE_KEY') return 'This key is given twice.'
  if (code === 'MULTIPLE_DOCS') return 'The file must have one YAML document.'
  // What follows a colon quotes the file.
  return `Invalid YAML: ${message.replace(/(?<=\w): .*|(?<=escape sequence|reserved character|Unknown directive).*/s, '')}.`
}

const formatKey = (path: KeyPath): string =>
  path
    .map((key) => (typeof key === 'number' ? `[${String(key)}]` : isPlainKey(key) ? `.${key}` : ''))
    .join('')
    .replace(/^\./, '')

export function parseYaml(text: string): ParsedYaml {
  const lineCounter = new LineCounter()
  const document = parseDocument(text, { lineCounter, merge: true, prettyErrors: false, logLevel: 'error' })
  const at = (offset: number, message: string, key = ''): Mistake => {
    // An unclosed bracket or quote is noticed after the last line.
    const { line, col } = lineCounter.linePos(Math.min(offset, text.trimEnd().length))
    return { line, column: col, key, message }
  }
  const locate = ({ path, message, hidesKey }: Finding): Mistake => {
    let node: unknown = document.contents
    let offset = document.contents?.range[0] ?? 0
    for (const key of path) {
      if (isAlias(node)) node = node.resolve(document)
      const pair = isMap(node) ? node.items.find((each) => isScalar(each.key) && String(each.key.value) === key) : null
      node = isSeq(node) ? node.items[Number(key)] : pair?.value
      const start = pair?.key ?? node
      if (isNode(start)) offset = start.range?.[0] ?? offset
    }
    return at(offset, message, formatKey(hidesKey ? path.slice(0, -1) : path))
  }
  const errors = [...document.errors, ...document.warnings]
  const mistakes = errors.map((error) => at(error.pos[0], messageOf(error)))
  if (errors.some(({ code }) => code !== 'DUPLICATE_KEY')) return { value: undefined, mistakes, locate }
  try {
    return { value: document.toJS({ maxAliasCount: ALIASES_MAX }) ?? {}, mistakes, locate }
  } catch {
    const before = mistakes.length
    visit(document, {
      Alias: (_key, alias) => {
        if (!alias.resolve(document))
          mistakes.push(at(alias.range?.[0] ?? 0, 'No anchor of this name precedes the alias.'))
      },
    })
    if (mistakes.length === before)
      mistakes.push(at(0, 'The aliases are too many, or merge something that is not a mapping.'))
    return { value: undefined, mistakes, locate }
  }
}

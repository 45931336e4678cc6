/**
 * Parses YAML in bounded memory and linear time. The library's own check of keys and its resolution of aliases are
 * quadratic, and its syntax tree takes hundreds of bytes for each token.
 */
import { setImmediate } from 'node:timers/promises'
import { Composer, CST, isAlias, isMap, isNode, isScalar, isSeq, Lexer, LineCounter, Parser, type Node } from 'yaml'

const LIMITS = { tokens: 500_000, depth: 64, entries: 10_000, values: 200_000, characters: 16_000_000, problems: 100 }
const TOKENS_PER_TURN = 5_000

export interface YamlProblem {
  /** The library's code, whose message may quote the text; or `REFUSED`, whose message is a sentence that does not. */
  readonly code: string
  readonly message: string
  readonly offset: number
  readonly isWarning?: boolean | undefined
}

export interface Yaml {
  /** Undefined after any problem but a warning or a duplicate key. */
  readonly value: unknown
  readonly problems: readonly YamlProblem[]
  readonly lines: LineCounter
  /** Where the last key of the path is written, or the nearest one above it. */
  readonly offsetOf: (path: readonly (string | number)[]) => number
}

type Report = (problem: YamlProblem) => void

/** Ends the parse, after its cause has been reported. */
class Stop extends Error {}

const startOf = (node: unknown): number | undefined => (isNode(node) ? node.range?.[0] : undefined)
const count = (limit: number): string => limit.toLocaleString('en')

function refuse(report: Report, offset: number | undefined, message: string): never {
  report({ code: 'REFUSED', offset: offset ?? 0, message })
  throw new Stop()
}

function* tokenize(text: string, lines: LineCounter, report: Report): Generator<void, CST.Token[]> {
  const parser = new Parser(lines.addNewLine)
  const tokens: CST.Token[] = []
  let [used, turns] = [0, 1]
  lines.addNewLine(0)
  for (const lexeme of new Lexer().lex(text)) {
    // The library builds a double-quoted text character by character, and any other line by line.
    if (lexeme.startsWith('"')) used += 1 + (lexeme.length >> 3)
    else if (lexeme !== CST.SCALAR) used += lexeme.length < 3 ? 1 : lexeme.split('\n', LIMITS.tokens).length
    if (used > LIMITS.tokens)
      refuse(
        report,
        parser.offset,
        `The file has more than ${count(LIMITS.tokens)} YAML tokens. Share settings with anchors.`,
      )
    if (parser.stack.length > LIMITS.depth)
      refuse(
        report,
        parser.offset,
        `Lists and mappings are nested more than ${LIMITS.depth} deep. Is a bracket not closed?`,
      )
    for (const token of parser.next(lexeme)) {
      if (token.type === 'error') report({ code: 'UNEXPECTED_TOKEN', message: token.message, offset: token.offset })
      else tokens.push(token)
    }
    if (used > turns * TOKENS_PER_TURN) yield void turns++
  }
  return [...tokens, ...parser.end()]
}

function compose(tokens: readonly CST.Token[], length: number, report: Report): Node | null {
  const composer = new Composer({ merge: true, uniqueKeys: false })
  // The composer's own handler keeps every error, with its stack.
  Object.assign(composer, {
    onError(source: number | [number] | { offset: number }, code: string, message: string, isWarning?: boolean) {
      const offset = typeof source === 'number' ? source : Array.isArray(source) ? source[0] : source.offset
      report({ code, message, offset, isWarning })
    },
  })
  const [document, second] = composer.compose(tokens, true, length)
  if (second) refuse(report, second.range[0], 'The file must have one YAML document.')
  return document?.contents ?? null
}

/** Expands aliases and merge keys, and notes in `targets` what each alias stands for. */
function toValue(root: Node | null, targets: Map<unknown, Node>, report: Report): unknown {
  const anchors = new Map<string, Node>()
  let [values, characters] = [0, 0]
  function convert(node: unknown, depth: number, isCopy: boolean): unknown {
    if (!isNode(node)) return null
    if (++values > LIMITS.values || characters > LIMITS.characters || depth > 4 * LIMITS.depth)
      refuse(
        report,
        startOf(node),
        `The values are too many: the limit is ${count(LIMITS.values)}, with aliases expanded.`,
      )
    if (isAlias(node)) {
      const target =
        targets.get(node) ??
        anchors.get(node.source) ??
        refuse(report, startOf(node), 'No anchor of this name precedes the alias.')
      targets.set(node, target)
      return convert(target, depth + 1, true)
    }
    if (node.anchor && !isCopy) anchors.set(node.anchor, node)
    if (isScalar(node)) {
      characters += node.source?.length ?? 0
      return node.value
    }
    if (node.items.length > LIMITS.entries)
      refuse(report, startOf(node), `A list or mapping has more than ${count(LIMITS.entries)} entries.`)
    if (isSeq(node)) return node.items.map((each) => convert(each, depth + 1, isCopy))
    const [entries, own] = [new Map<string, unknown>(), new Set<string>()]
    for (const pair of node.items) {
      const [key, value] = [convert(pair.key, depth + 1, isCopy), convert(pair.value, depth + 1, isCopy)]
      // The library's value of the merge key.
      if (typeof key === 'symbol') {
        for (const merged of [value].flat()) {
          if (typeof merged !== 'object' || merged === null || Array.isArray(merged))
            refuse(report, startOf(pair.key), 'Only a mapping can be merged.')
          for (const [name, each] of Object.entries(merged)) if (!entries.has(name)) entries.set(name, each)
        }
        continue
      }
      if (typeof key === 'object' && key !== null)
        refuse(report, startOf(pair.key), 'A key must be text. Is this a template that was not filled in?')
      const name = typeof key === 'string' ? key : JSON.stringify(key)
      if (own.has(name) && !isCopy)
        report({
          code: 'DUPLICATE_KEY',
          offset: startOf(pair.key) ?? 0,
          message: 'This key is given twice.',
          isWarning: true,
        })
      own.add(name)
      entries.set(name, value)
    }
    return Object.fromEntries(entries)
  }
  return convert(root, 0, false)
}

/** Yields wherever other work may run. */
function* parse(text: string): Generator<void, Yaml> {
  const [lines, targets] = [new LineCounter(), new Map<unknown, Node>()]
  const problems: YamlProblem[] = []
  const report: Report = (problem) => {
    if (problems.length >= LIMITS.problems) throw new Stop()
    problems.push(problem)
  }
  let root: Node | null = null
  let value: unknown
  try {
    root = compose(yield* tokenize(text, lines, report), text.length, report)
    yield
    if (problems.every(({ isWarning }) => isWarning)) value = toValue(root, targets, report)
    yield
  } catch (error) {
    if (!(error instanceof Stop)) throw error
  }
  const offsetOf: Yaml['offsetOf'] = (path) => {
    let [node, offset]: [unknown, number] = [root, startOf(root) ?? 0]
    for (const key of path) {
      node = targets.get(node) ?? node
      const pair = isMap(node) ? node.items.find((each) => isScalar(each.key) && String(each.key.value) === key) : null
      node = isSeq(node) ? node.items[Number(key)] : pair?.value
      offset = startOf(pair?.key ?? node) ?? offset
    }
    return offset
  }
  return { value, problems: problems.sort((one, other) => one.offset - other.offset), lines, offsetOf }
}

export function readYamlSync(text: string): Yaml {
  for (const steps = parse(text); ;) {
    const step = steps.next()
    if (step.done) return step.value
  }
}

/** For a process that polls meanwhile. */
export async function readYaml(text: string): Promise<Yaml> {
  for (const steps = parse(text); ; await setImmediate()) {
    const step = steps.next()
    if (step.done) return step.value
  }
}

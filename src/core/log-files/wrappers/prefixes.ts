/** Learns the prefix that a tool has put before each line, from where entries begin in a sample. */
import { delayOf, stampOf, timeOf } from '../stamps'
import { beginsDated, beginsEntry, isWrapper, type Framed, type Unframe } from './frames'
import { originAmong, originOf } from './origins'

/** The first that fits counts. None has a group. */
const TOKENS = {
  time: /(?:(?:\d{4}[-/])?\d\d[-/]\d\d[T ]|[A-Z][a-z]{2} +\d\d?,? (?:\d{4} (?:@ )?)?)?\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z| ?[+-]\d\d:?\d\d| UTC)?|[12]\d{9,18}(?:\.\d+)?\b/,
  path: /[\w./-]*?\.(?:log|err|out|txt|csv|json)(?:\.\w+|-\d{8})*(?=[:-])/,
  number: /\d+(?![\w./]|-[a-z])/,
  word: /[\w./][\w./-]*/,
  labels: /\{(?:\w+="[^"]*"(?:, ?)?)*\}/,
  space: /[ \t]+/,
  /** As `grep` marks a match, and its context. */
  joint: /[:-]/,
  mark: /[^\s\p{L}\p{N}=,@"'{}]/u,
} as const
type Kind = keyof typeof TOKENS
type Token = readonly [kind: Kind, text: string]

const STICKY = Object.entries(TOKENS).map(([kind, { source }]) => [kind as Kind, new RegExp(source, 'uy')] as const)
const LIMITS = { tokens: 20, words: 4 }
/** A prefix ends before these, so what follows them is a message. */
const LEVEL =
  /^(?:[IWEFD]|log|note|notice|system|info|inf|warn(?:ing)?|wrn|err(?:or)?|fatal|panic|debug|trace|detail|hint|context|statement|query)$/i
const MESSAGE_CHARACTERS_MIN = 6
/** A shape that fewer lines have is prose. */
const SUPPORT = { share: 0.2, count: 20 }

function tokenAt(line: string, at: number): Token | undefined {
  for (const [kind, pattern] of STICKY) {
    pattern.lastIndex = at
    const text = pattern.exec(line)?.[0]
    if (text) return [kind, text]
  }
  return undefined
}

/** An entry may state a second time, such as the start of its session, but a collector's is near its own. */
function endsPrefix(tokens: readonly Token[], rest: string): boolean {
  if (!beginsDated(rest)) return beginsEntry(rest) && tokens.every(([kind]) => kind !== 'time' && kind !== 'word')
  const own = stampOf(rest)
  const outer = timeOf(tokens.find(([kind]) => kind === 'time')?.[1])
  if (own === null) return rest.startsWith('{"log"')
  const isComparable = outer !== null && outer.clock !== 'yearless' && own.clock !== 'yearless'
  return rest.length - own.end >= MESSAGE_CHARACTERS_MIN && !(isComparable && delayOf(own, outer) === null)
}

/** Returns what precedes the entry in a line; null if nothing does. */
function prefixOf(line: string): Token[] | null {
  if (/^\s/.test(line) || (beginsEntry(line) && !tokenAt(line, Number(line[0] === '['))?.[0].startsWith('time')))
    return null
  const tokens: Token[] = []
  for (let at = 0, token = tokenAt(line, 0); token && tokens.length < LIMITS.tokens; token = tokenAt(line, at)) {
    const [kind, text] = token
    const isProcessId = text === ']' && tokens.at(-1)?.[0] === 'number'
    if (isProcessId || LEVEL.test(text)) return null
    tokens.push(token)
    at += text.length
    if (tokens.filter(([each]) => each === 'word').length > LIMITS.words) return null
    const isBoundary = kind === 'space' || kind === 'joint' || (kind === 'mark' && text !== '[')
    if (isBoundary && endsPrefix(tokens, line.slice(at))) return tokens
  }
  return null
}

const shapeOf = (tokens: readonly Token[]): string =>
  tokens.map(([kind, text]) => (kind === 'mark' ? text : kind)).join(' ')

/** Each token becomes a group. White space after the prefix may be the indentation of a continuation line. */
function patternOf(samples: readonly (readonly Token[])[]): RegExp {
  const [tokens = []] = samples
  const isPadded = samples.some((each) => (each.at(-1)?.[1].length ?? 0) > 1)
  const groups = tokens.map(([kind, text], at) => {
    if (kind === 'mark') return `\\u{${text.codePointAt(0)?.toString(16)}}`
    return kind === 'space' && at === tokens.length - 1 ? `${isPadded ? ' +|' : ''}[ \\t]|$` : TOKENS[kind].source
  })
  return new RegExp(`^(${groups.join(')(')})`, 'u')
}

const labelsOf = (text = ''): Map<string, string> =>
  new Map([...text.matchAll(/(\w+)="([^"]*)"/g)].map(([, key = '', value = '']) => [key, value]))

function unframerOf(samples: readonly (readonly Token[])[]): Unframe {
  const [tokens = []] = samples
  const pattern = patternOf(samples)
  const candidates = tokens.flatMap(([kind, text], at) => {
    const texts = samples.map((each) => each[at]?.[1] ?? '')
    if (kind === 'word' || kind === 'path') return texts[0]?.startsWith('std') ? [] : { key: '', at, values: texts }
    const keys = kind === 'labels' ? [...labelsOf(text).keys()] : []
    return keys.map((key) => ({ key, at, values: texts.flatMap((each) => labelsOf(each).get(key) ?? []) }))
  })
  const words = candidates.filter(({ key }) => key === '')
  const numbered = words.find(({ values }) => /^\D.*\d|\.log/.test(values[0] ?? ''))
  const origin = originAmong(candidates, numbered ? [numbered] : words) ?? numbered ?? words[0]
  const timeAt = tokens.findIndex(([kind]) => kind === 'time')
  return (line) => {
    const [prefix, ...groups] = pattern.exec(line) ?? []
    if (prefix === undefined) return null
    const value = groups[origin?.at ?? -1]
    const name = origin?.key ? labelsOf(value).get(origin.key) : value
    return { text: line.slice(prefix.length), stamp: timeOf(groups[timeAt]), ...originOf(name) }
  }
}

export function learnPrefix(lines: readonly string[]): Unframe | null {
  const prefixes = lines.map(prefixOf)
  const shapes = new Map<string, Token[][]>()
  for (const tokens of prefixes)
    if (tokens) shapes.set(shapeOf(tokens), [...(shapes.get(shapeOf(tokens)) ?? []), tokens])
  const supportMin = Math.min(SUPPORT.count, SUPPORT.share * lines.length)
  const common = [...shapes.values()].filter(({ length }) => length >= supportMin)
  const commonPrefixes = new Set(common.flat())
  const isFramed = prefixes.map((each) => each !== null && commonPrefixes.has(each))
  if (!isWrapper(lines, isFramed)) return null
  const unframers = common.sort(([one = []], [other = []]) => other.length - one.length).map(unframerOf)
  return (line) => unframers.reduce<Framed | null>((found, unframe) => found ?? unframe(line), null)
}

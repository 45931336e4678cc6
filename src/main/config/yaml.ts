/** Words the mistakes of a YAML text, and finds the position of a key. */
import { english } from '#core/base'
import { readYamlSync, type Yaml, type YamlProblem } from '../text-file/yaml'
import { isPlainKey } from './keys'
import type { ConfigFinding, KeyPath, Mistake } from './mistakes'

/** What wikis, word processors, input methods and templates leave in a line, and the eye passes over. */
const LOOKALIKES: readonly (readonly [RegExp, string])[] = [
  [/[\u00A0\u2007\u202F]/, 'a no-break space: replace it with a plain space'],
  [/[\u2000-\u200A\u3000]/, 'a typographic or full-width space: replace it with a plain space'],
  [/\p{Cf}/u, 'an invisible character, such as a zero-width space: type the line again'],
  [/(^|[\s[{])[‘’“”„]/, 'typographic quotes: replace them with straight ones'],
  [/^\s*[–—−•]/, 'a dash or bullet: a list takes the hyphen -'],
  [/\w[：，]/, 'a full-width colon or comma: replace it with the ASCII one and a space'],
  [/^(<{7}|={7}|>{7})/, 'the marker of a merge conflict'],
  [/^\s*(```|~~~)/, 'the fence of a Markdown code block: remove it'],
]
const LINE_CHARACTERS_MAX = 2_000

export interface ParsedYaml {
  /** Undefined if the syntax is too broken to check the content. */
  readonly value: unknown
  readonly mistakes: readonly Mistake[]
  readonly locate: (finding: ConfigFinding) => Mistake
}

function messageOf({ code, message }: YamlProblem): string {
  if (code === 'DUPLICATE_KEY' || code === 'REFUSED') return message
  // What follows a colon quotes the file.
  return `Invalid YAML: ${message.replace(/(?<=\w): .*|(?<=escape sequence|reserved character|Unknown directive).*/s, '')}.`
}

const formatKey = (path: KeyPath): string =>
  path
    .map((key) => (typeof key === 'number' ? `[${String(key)}]` : isPlainKey(key) ? `.${key}` : ''))
    .join('')
    .replace(/^\./, '')

export function parseYaml(text: string, { value, problems, lines, offsetOf }: Yaml = readYamlSync(text)): ParsedYaml {
  const end = text.trimEnd().length
  const lookalikeIn = (line: number): string => {
    const written = text
      .slice(lines.lineStarts[line - 1] ?? end, lines.lineStarts[line])
      .slice(0, LINE_CHARACTERS_MAX)
      .replace(/(^| )#.*/, '')
    const found = LOOKALIKES.find(([pattern]) => pattern.test(written))
    return found ? ` Line ${line} has ${found[1]}.` : ''
  }
  const at = (offset: number, message: string, key = ''): Mistake => {
    // An unclosed bracket or quote is noticed after the last line.
    const { line, col } = lines.linePos(Math.min(offset, end))
    // A line that is no longer indented spoils its neighbours.
    return {
      line,
      column: col,
      key,
      message: message + (lookalikeIn(line) || lookalikeIn(line + 1) || lookalikeIn(line - 1)),
    }
  }
  return {
    value: value !== undefined && problems.every(({ code }) => code === 'DUPLICATE_KEY') ? (value ?? {}) : undefined,
    mistakes: problems.map((problem) => at(problem.offset, messageOf(problem))),
    locate: ({ path, message, hidesKey }) =>
      at(offsetOf(path), english(message), formatKey(hidesKey ? path.slice(0, -1) : path)),
  }
}

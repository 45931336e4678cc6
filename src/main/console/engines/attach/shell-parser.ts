/**
 * Parses pasted shell text into values that retain their source offsets, so that passwords can be masked in place.
 * Nothing is ever executed.
 */
import { lineAt, localize, t, type Localized, type Text } from '#core/base'

export interface SourceText extends Localized<'text'> {
  readonly text: string
  /** The offset of each character in the pasted text. Empty for a value that does not come from it. */
  readonly at: readonly number[]
}

/**
 * A named value. The name is `address` (a URL, or hosts), `host`, `member` (one more host), `port`, `credentials`
 * (user:password), `tls`, `insecure`, `name` (of the cluster), `store` (the coordination store with the member
 * addresses), `secret` (masked, not used), `unused`, `ignored` (names a part that the user should know was not used),
 * `invalid` (why the text is refused), or any address parameter of the engine.
 */
export type ParsedSetting = readonly [name: string, value: SourceText]

/** Placeholder for text that only a shell could expand. */
export const UNEXPANDED = '\0'
const EXPANSIONS_MAX = 64
const EXPANDED_CHARACTERS_MAX = 4_096

export const sourceTextAt = (text: string, start = 0): SourceText => ({
  text,
  at: Array.from({ length: text.length }, (_, index) => start + index),
})
export const syntheticText = (text: Text): SourceText => ({ ...localize({ text }), at: [] })
export const sliceSource = ({ text, at }: SourceText, from: number, to?: number): SourceText => ({
  text: text.slice(from, to),
  at: at.slice(from, to),
})

/** Joins values into a list. A comma gets the offset of the character before it. */
export const joinSources = (values: readonly SourceText[]): SourceText => ({
  text: values.map(({ text }) => text).join(','),
  at: values.flatMap(({ at }) => [...at, at.at(-1) ?? 0]).slice(0, -1),
})

/** Names the line of `text` in which a part begins, without quoting it: it may hold a secret. */
export const lineName = (text: string, part: SourceText | undefined): SourceText =>
  syntheticText(`line ${String(lineAt(text, part?.at[0] ?? 0))}`)

/** Returns the capture groups of each match. A group that did not participate is empty. */
export const matchGroups = (source: SourceText, pattern: RegExp): SourceText[][] =>
  [...source.text.matchAll(new RegExp(pattern, `${pattern.flags}gd`))].map(({ indices }) =>
    Array.from(indices ?? [], (span: [number, number] | undefined) =>
      sliceSource(source, span?.[0] ?? 0, span?.[1] ?? 0),
    ).slice(1),
  )

/** Parses `NAME=value`. */
export function parseAssignment(word: SourceText): ParsedSetting | null {
  const name = /^[A-Za-z_]\w*(?==)/.exec(word.text)?.[0]
  return name === undefined ? null : [name, sliceSource(word, name.length + 1)]
}

/** Collects words and commands, and the variables that the text itself sets. */
class WordCollector {
  readonly commands: SourceText[][] = [[]]
  word: SourceText | null = null
  readonly #variables = new Map<string, SourceText>()
  #expansions = 0

  add({ text, at }: SourceText): void {
    this.word = { text: (this.word?.text ?? '') + text, at: (this.word?.at ?? []).concat(at) }
  }

  /**
   * A `$` in the middle of a value stays literal unless its variable is known, because passwords contain such
   * characters.
   */
  expand(raw: SourceText, name: string): void {
    const known = this.#variables.get(name)
    this.#expansions += 1
    if (known !== undefined && this.#expansions <= EXPANSIONS_MAX && known.text.length <= EXPANDED_CHARACTERS_MAX)
      this.add(known)
    else this.add(/(^|=)$/.test(this.word?.text ?? '') ? { ...raw, text: UNEXPANDED.repeat(raw.text.length) } : raw)
  }

  end(isCommand: boolean): void {
    const assignment = this.word && parseAssignment(this.word)
    if (assignment) this.#variables.set(...assignment)
    if (this.word) this.commands.at(-1)?.push(this.word)
    this.word = null
    if (isCommand) this.commands.push([])
  }
}

const CONTINUATION = /^\\[ \t]*\r?\n/
/** Between words: a comment, the continuation of cmd or PowerShell, or the latter's prefix of a variable. */
const GAP = /^(?:#.*|\$[Ee]nv:|[`^][ \t]*\r?\n)/
/** The hyphen, and what wikis and word processors make of it. */
const DASH = String.raw`[-\u2010-\u2015\u2212\uff0d]`
/** Typographic quotes, which count only in pairs: a password may contain one. */
const TYPOGRAPHIC_QUOTE = /^(?:[“„][^“”"\n]*[“”"]|[‘‚][^‘’'\n]*[‘’']|”[^”\n]*”(?!\S)|’[^’\n]*’(?!\S))/
const SUBSTITUTION = /^(?:\$(\w+)|\$\{(\w+)\}|\$\([^)]*\)|`[^`]*`)/
/** A line that starts with a flag continues the previous command, even without a backslash. */
const END_OF_COMMAND = new RegExp(String.raw`^(?:\n(?!\s*${DASH})|;(?=\s|$))`)

/** Returns the words of each command, as a POSIX shell would split them. */
export function parseShellCommands(text: string): readonly (readonly SourceText[])[] {
  const words = new WordCollector()
  let quote = ''
  for (let at = 0; at < text.length; at += 1) {
    const [character, rest] = [text.charAt(at), text.slice(at)]
    const skipped = CONTINUATION.exec(rest) ?? (words.word === null ? GAP.exec(rest) : null)
    const substitution = SUBSTITUTION.exec(rest)
    const typographic = TYPOGRAPHIC_QUOTE.exec(rest)?.[0]
    if (character === quote) quote = ''
    else if (quote === "'") words.add(sourceTextAt(character, at))
    else if (skipped) at += skipped[0].length - 1
    else if (character === '\\' && (quote === '' || /^.["\\$`]/.test(rest)))
      words.add(sourceTextAt(rest.charAt(1), (at += 1)))
    else if (substitution) {
      words.expand(sourceTextAt(substitution[0], at), substitution[1] ?? substitution[2] ?? '')
      at += substitution[0].length - 1
    } else if (quote !== '') words.add(sourceTextAt(character, at))
    else if (typographic !== undefined) {
      words.add(sourceTextAt(typographic.slice(1, -1), at + 1))
      at += typographic.length - 1
    } else if (character === '"' || character === "'") {
      quote = character
      words.add(syntheticText(''))
    } else if (END_OF_COMMAND.test(rest) || (words.word === null && '|&'.includes(character))) words.end(true)
    else if (/\s/.test(character)) words.end(false)
    else words.add(sourceTextAt(character, at))
  }
  words.end(false)
  return words.commands.filter((each) => each.length > 0)
}

/** An engine's own command-line client. The values of the tables are setting names. */
export interface CliTool {
  readonly programs: readonly string[]
  /** Long flags may have one hyphen, as in programs written in Go. The tables spell them with two. */
  readonly hasSingleDashes?: true
  /** Flags that take a value. */
  readonly flags: Readonly<Record<string, string>>
  /** Flags with an optional value that is joined to the flag. */
  readonly joinedFlags?: Readonly<Record<string, string>>
  /** Those of `flags` whose value the tool prompts for if another flag follows. */
  readonly promptingFlags?: readonly string[]
  readonly switches?: Readonly<Record<string, string>>
  /** The settings of the positional arguments, in order. */
  readonly operands?: readonly string[]
  readonly variables: Readonly<Record<string, string>>
}

const lookUpSetting = (table: Readonly<Record<string, string>> | undefined, name: string): string | undefined =>
  table && Object.hasOwn(table, name) ? table[name] : undefined

const LIST_SETTINGS = ['address', 'host', 'port']
const FLAG = new RegExp(`^(${DASH}{1,2})([^=]+)`)

/** Takes the rest of a list with spaces after its commas, which a shell would split, from the following words. */
function withRestOfList([name, first]: ParsedSetting, following: SourceText[]): ParsedSetting {
  let value = first
  while (LIST_SETTINGS.includes(name) && value.text.endsWith(',') && following[0] && !FLAG.test(following[0].text))
    value = joinSources([sliceSource(value, 0, -1), ...following.splice(0, 1)])
  return [name, value]
}

export const settingsFromVariables = (
  { variables }: CliTool,
  commands: readonly (readonly SourceText[])[],
): ParsedSetting[] =>
  commands.flatMap((command) =>
    command.flatMap((word, at): ParsedSetting[] => {
      const [name = '', value] = parseAssignment(word) ?? []
      const settingName = lookUpSetting(variables, name)
      return settingName === undefined || value === undefined
        ? []
        : [withRestOfList([settingName, value], command.slice(at + 1))]
    }),
  )

/** Restores the hyphens of a flag. One typographic dash may stand for one hyphen or for two. */
function withHyphens(word: SourceText, { flags, joinedFlags, switches, hasSingleDashes }: CliTool): SourceText {
  const [whole = '', dashes = '-', raw = ''] = FLAG.exec(word.text) ?? []
  const name = raw.replace(new RegExp(DASH, 'g'), '-')
  const isKnown = [flags, joinedFlags, switches].some((table) => lookUpSetting(table, `--${name}`) !== undefined)
  const isLong =
    dashes.length === 2 ||
    (hasSingleDashes === true && name.length > 1) ||
    (dashes !== '-' && name.length > 1 && (isKnown || dashes === '—' || /^.[a-z-]+=/.test(word.text)))
  if (!isLong) return dashes === '-' ? word : { ...word, text: `-${word.text.slice(1)}` }
  return {
    text: `--${name}${word.text.slice(whole.length)}`,
    at: dashes.length === 2 ? word.at : [...word.at.slice(0, 1), ...word.at],
  }
}

function settingsFromArguments(tool: CliTool, words: SourceText[]): ParsedSetting[] {
  const operands = [...(tool.operands ?? [])]
  const settings: ParsedSetting[] = []
  for (let next = words.shift(); next !== undefined; next = words.shift()) {
    const word = withHyphens(next, tool)
    const [raw, flag] = /^(--[^=]+|-[^-])=?/.exec(word.text) ?? []
    const joined = raw === undefined || (raw === flag && raw === word.text) ? undefined : sliceSource(word, raw.length)
    const takesValue = flag === undefined ? undefined : lookUpSetting(tool.flags, flag)
    const mayTakeValue = lookUpSetting(tool.joinedFlags, flag ?? '')
    if (flag === undefined) settings.push(operandSetting(operands.shift(), word))
    else if (mayTakeValue !== undefined) settings.push([mayTakeValue, joined ?? syntheticText('')])
    else if (takesValue === undefined)
      settings.push([lookUpSetting(tool.switches, flag) ?? 'unused', joined ?? syntheticText('true')])
    else if (joined === undefined && tool.promptingFlags?.includes(flag) && /^(--\w|-\w$)/.test(words[0]?.text ?? ''))
      settings.push([takesValue, syntheticText('')])
    else settings.push(withRestOfList([takesValue, joined ?? words.shift() ?? syntheticText('')], words))
  }
  // A flag for addresses may be repeated.
  const addresses = settings.flatMap(([name, value]) => (name === 'address' ? [value] : []))
  return settings.flatMap(([name, value]): ParsedSetting[] =>
    name !== 'address' ? [[name, value]] : value === addresses[0] ? [[name, joinSources(addresses)]] : [],
  )
}

/** An operand that looks like a member's address is reported, unless it stands where the tool takes one. */
function operandSetting(name: string | undefined, word: SourceText): ParsedSetting {
  if (/^[–—]$/.test(word.text))
    return ['invalid', syntheticText(t`The dash "${word.text}" is not directly followed by an option name.`)]
  const [, address] = /^(?:\w+:\/\/(?:.*@)?|(?=[\w.-]+:\d{2,5},?$))([^/?,]+)/.exec(word.text) ?? []
  const isUnexpected = address !== undefined && (name === undefined || name === 'user')
  return isUnexpected ? ['ignored', syntheticText(address)] : [name ?? 'unused', word]
}

const SECRET_SETTINGS = ['password', 'credentials']

/**
 * Returns the settings of the first command that invokes the tool, or null if none does. Anything before its name
 * (sudo, docker exec) is skipped. Later invocations with other settings are reported, and their secrets masked.
 */
export function settingsFromInvocation(
  tool: CliTool,
  commands: readonly (readonly SourceText[])[],
  text: string,
): ParsedSetting[] | null {
  const isProgram = (word: SourceText): boolean => tool.programs.includes(word.text.replace(/^[^=:]*\/|\.exe$/g, ''))
  const [first, ...later] = commands
    .filter((command) => command.some(isProgram))
    .map((command) => ({
      program: command.find(isProgram),
      settings: settingsFromArguments(tool, command.slice(command.findIndex(isProgram) + 1)),
    }))
  if (first === undefined) return null
  const isNew = ([name, value]: ParsedSetting): boolean =>
    name !== 'unused' && !first.settings.some((each) => each[0] === name && each[1].text === value.text)
  return [
    ...first.settings,
    ...later.flatMap(({ program, settings }): ParsedSetting[] => [
      ...(settings.some(isNew) ? [['ignored', lineName(text, program)] as const] : []),
      ...settings.flatMap(([name, value]): ParsedSetting[] =>
        SECRET_SETTINGS.includes(name) ? [['secret', value]] : [],
      ),
    ]),
  ]
}

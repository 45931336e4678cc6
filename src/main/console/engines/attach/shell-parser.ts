/**
 * Parses pasted shell text into values that retain their source offsets, so that passwords can be masked in place.
 * Nothing is ever executed.
 */

export interface SourceText {
  readonly text: string
  /** The offset of each character in the pasted text. Empty for a value that does not come from it. */
  readonly at: readonly number[]
}

/**
 * A named value. The name is `address` (a URL, or hosts), `host`, `port`, `credentials` (user:password), `tls`,
 * `insecure`, `name` (of the cluster), `store` (the coordination store with the member addresses), `secret` (masked,
 * not used), `unused`, or any address parameter of the engine.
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
export const syntheticText = (text: string): SourceText => ({ text, at: [] })
export const sliceSource = ({ text, at }: SourceText, from: number, to?: number): SourceText => ({
  text: text.slice(from, to),
  at: at.slice(from, to),
})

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
const SUBSTITUTION = /^(?:\$(\w+)|\$\{(\w+)\}|\$\([^)]*\)|`[^`]*`)/
/** A line that starts with a flag continues the previous command, even without a backslash. */
const END_OF_COMMAND = /^(?:\n(?!\s*-)|;(?=\s|$))/

/** Returns the words of each command, as a POSIX shell would split them. */
export function parseShellCommands(text: string): readonly (readonly SourceText[])[] {
  const words = new WordCollector()
  let quote = ''
  for (let at = 0; at < text.length; at += 1) {
    const [character, rest] = [text.charAt(at), text.slice(at)]
    const skipped = CONTINUATION.exec(rest) ?? (words.word === null ? /^#.*/.exec(rest) : null)
    const substitution = SUBSTITUTION.exec(rest)
    if (character === quote) quote = ''
    else if (quote === "'") words.add(sourceTextAt(character, at))
    else if (skipped) at += skipped[0].length - 1
    else if (character === '\\' && (quote === '' || /^.["\\$`]/.test(rest)))
      words.add(sourceTextAt(rest.charAt(1), (at += 1)))
    else if (substitution) {
      words.expand(sourceTextAt(substitution[0], at), substitution[1] ?? substitution[2] ?? '')
      at += substitution[0].length - 1
    } else if (quote !== '') words.add(sourceTextAt(character, at))
    else if (character === '"' || character === "'") {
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
  /** Flags that take a value. */
  readonly flags: Readonly<Record<string, string>>
  /** Flags with an optional value that is joined to the flag. */
  readonly joinedFlags?: Readonly<Record<string, string>>
  readonly switches?: Readonly<Record<string, string>>
  /** The settings of the positional arguments, in order. */
  readonly operands?: readonly string[]
  readonly variables: Readonly<Record<string, string>>
}

const lookUpSetting = (table: Readonly<Record<string, string>> | undefined, name: string): string | undefined =>
  table && Object.hasOwn(table, name) ? table[name] : undefined

export const settingsFromVariables = (
  { variables }: CliTool,
  commands: readonly (readonly SourceText[])[],
): ParsedSetting[] =>
  commands.flat().flatMap((word): ParsedSetting[] => {
    const [name = '', value] = parseAssignment(word) ?? []
    const settingName = lookUpSetting(variables, name)
    return settingName === undefined || value === undefined ? [] : [[settingName, value]]
  })

/** Returns null if no command invokes the tool. Anything before its name (sudo, docker exec) is skipped. */
export function settingsFromInvocation(
  tool: CliTool,
  commands: readonly (readonly SourceText[])[],
): ParsedSetting[] | null {
  const isProgram = ({ text }: SourceText): boolean => tool.programs.includes(text.replace(/^[^=:]*\//, ''))
  const command = commands.find((each) => each.some(isProgram))
  if (command === undefined) return null
  const [words, operands] = [command.slice(command.findIndex(isProgram) + 1), [...(tool.operands ?? [])]]
  const settings: ParsedSetting[] = []
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    const [raw, flag] = /^(--[^=]+|-[^-])=?/.exec(word.text) ?? []
    const joined = raw === undefined || (raw === flag && raw === word.text) ? undefined : sliceSource(word, raw.length)
    const takesValue = flag === undefined ? undefined : lookUpSetting(tool.flags, flag)
    const mayTakeValue = lookUpSetting(tool.joinedFlags, flag ?? '')
    if (flag === undefined) settings.push([operands.shift() ?? 'unused', word])
    else if (mayTakeValue !== undefined) settings.push([mayTakeValue, joined ?? syntheticText('')])
    else if (takesValue === undefined)
      settings.push([lookUpSetting(tool.switches, flag) ?? 'unused', joined ?? syntheticText('true')])
    else settings.push([takesValue, joined ?? words.shift() ?? syntheticText('')])
  }
  return settings
}

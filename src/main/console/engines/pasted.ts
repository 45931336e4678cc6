/**
 * Text that somebody pasted, cut into pieces that remember where they stood, so that a password can be hidden there.
 * Nothing is ever run.
 */

export interface Piece {
  readonly text: string
  /** For each character, its place in the pasted text. Empty for a value that was not written there. */
  readonly at: readonly number[]
}

/**
 * A value with its meaning. The name is `address` (a URL, or hosts), `host`, `port`, `credentials` (user:password),
 * `tls`, `insecure`, `name` (of the cluster), `store` (where the members' addresses are kept), `secret` (hidden, not
 * used), `unused`, or whatever the engine takes as a parameter of an address.
 */
export type Setting = readonly [name: string, value: Piece]

/** Stands for what only a shell could fill in. */
export const OPEN = '\0'
const EXPANSIONS_MAX = 64
const EXPANDED_CHARACTERS_MAX = 4_096

export const pieceAt = (text: string, start = 0): Piece => ({
  text,
  at: Array.from({ length: text.length }, (_, index) => start + index),
})
export const unwritten = (text: string): Piece => ({ text, at: [] })
export const partOf = ({ text, at }: Piece, from: number, to?: number): Piece => ({
  text: text.slice(from, to),
  at: at.slice(from, to),
})

/** The groups of each match; a group that took no part is empty. */
export const groupsIn = (piece: Piece, pattern: RegExp): Piece[][] =>
  [...piece.text.matchAll(new RegExp(pattern, `${pattern.flags}gd`))].map(({ indices }) =>
    Array.from(indices ?? [], (span: [number, number] | undefined) =>
      partOf(piece, span?.[0] ?? 0, span?.[1] ?? 0),
    ).slice(1),
  )

/** `NAME=value` */
export function assignmentOf(word: Piece): Setting | null {
  const name = /^[A-Za-z_]\w*(?==)/.exec(word.text)?.[0]
  return name === undefined ? null : [name, partOf(word, name.length + 1)]
}

/** Collects words and commands, and the variables that the text itself sets. */
class Words {
  readonly commands: Piece[][] = [[]]
  word: Piece | null = null
  readonly #variables = new Map<string, Piece>()
  #expansions = 0

  add({ text, at }: Piece): void {
    this.word = { text: (this.word?.text ?? '') + text, at: (this.word?.at ?? []).concat(at) }
  }

  /** A `$` in the middle of a value stays as it is unless its variable is known: passwords hold such signs. */
  expand(written: Piece, name: string): void {
    const known = this.#variables.get(name)
    this.#expansions += 1
    if (known !== undefined && this.#expansions <= EXPANSIONS_MAX && known.text.length <= EXPANDED_CHARACTERS_MAX)
      this.add(known)
    else
      this.add(/(^|=)$/.test(this.word?.text ?? '') ? { ...written, text: OPEN.repeat(written.text.length) } : written)
  }

  end(isCommand: boolean): void {
    const assignment = this.word && assignmentOf(this.word)
    if (assignment) this.#variables.set(...assignment)
    if (this.word) this.commands.at(-1)?.push(this.word)
    this.word = null
    if (isCommand) this.commands.push([])
  }
}

const CONTINUATION = /^\\[ \t]*\r?\n/
const SUBSTITUTION = /^(?:\$(\w+)|\$\{(\w+)\}|\$\([^)]*\)|`[^`]*`)/
/** A line that begins with a flag goes on with the command before it, also without a backslash. */
const END_OF_COMMAND = /^(?:\n(?!\s*-)|;(?=\s|$))/

/** The words of each command, as a POSIX shell would part them. */
export function commandsOf(text: string): readonly (readonly Piece[])[] {
  const words = new Words()
  let quote = ''
  for (let at = 0; at < text.length; at += 1) {
    const [sign, rest] = [text.charAt(at), text.slice(at)]
    const skipped = CONTINUATION.exec(rest) ?? (words.word === null ? /^#.*/.exec(rest) : null)
    const substitution = SUBSTITUTION.exec(rest)
    if (sign === quote) quote = ''
    else if (quote === "'") words.add(pieceAt(sign, at))
    else if (skipped) at += skipped[0].length - 1
    else if (sign === '\\' && (quote === '' || /^.["\\$`]/.test(rest))) words.add(pieceAt(rest.charAt(1), (at += 1)))
    else if (substitution) {
      words.expand(pieceAt(substitution[0], at), substitution[1] ?? substitution[2] ?? '')
      at += substitution[0].length - 1
    } else if (quote !== '') words.add(pieceAt(sign, at))
    else if (sign === '"' || sign === "'") {
      quote = sign
      words.add(unwritten(''))
    } else if (END_OF_COMMAND.test(rest) || (words.word === null && '|&'.includes(sign))) words.end(true)
    else if (/\s/.test(sign)) words.end(false)
    else words.add(pieceAt(sign, at))
  }
  words.end(false)
  return words.commands.filter((each) => each.length > 0)
}

/** An engine's own client for the command line. The values of the tables are names of settings. */
export interface Tool {
  readonly programs: readonly string[]
  /** Flags that take a value. */
  readonly flags: Readonly<Record<string, string>>
  /** Flags whose value is joined to them, or left out. */
  readonly joinedFlags?: Readonly<Record<string, string>>
  readonly switches?: Readonly<Record<string, string>>
  /** What the words mean that are no flags, in their order. */
  readonly operands?: readonly string[]
  readonly variables: Readonly<Record<string, string>>
}

const meaningIn = (table: Readonly<Record<string, string>> | undefined, name: string): string | undefined =>
  table && Object.hasOwn(table, name) ? table[name] : undefined

export const settingsOfVariables = ({ variables }: Tool, commands: readonly (readonly Piece[])[]): Setting[] =>
  commands.flat().flatMap((word): Setting[] => {
    const [name = '', value] = assignmentOf(word) ?? []
    const meaning = meaningIn(variables, name)
    return meaning === undefined || value === undefined ? [] : [[meaning, value]]
  })

/** Null if no command calls the tool. Whatever stands before its name (sudo, docker exec) is passed over. */
export function settingsOfCall(tool: Tool, commands: readonly (readonly Piece[])[]): Setting[] | null {
  const isProgram = ({ text }: Piece): boolean => tool.programs.includes(text.replace(/^[^=:]*\//, ''))
  const command = commands.find((each) => each.some(isProgram))
  if (command === undefined) return null
  const [words, operands] = [command.slice(command.findIndex(isProgram) + 1), [...(tool.operands ?? [])]]
  const settings: Setting[] = []
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    const [written, flag] = /^(--[^=]+|-[^-])=?/.exec(word.text) ?? []
    const joined =
      written === undefined || (written === flag && written === word.text) ? undefined : partOf(word, written.length)
    const takesValue = flag === undefined ? undefined : meaningIn(tool.flags, flag)
    const mayTakeValue = meaningIn(tool.joinedFlags, flag ?? '')
    if (flag === undefined) settings.push([operands.shift() ?? 'unused', word])
    else if (mayTakeValue !== undefined) settings.push([mayTakeValue, joined ?? unwritten('')])
    else if (takesValue === undefined)
      settings.push([meaningIn(tool.switches, flag) ?? 'unused', joined ?? unwritten('true')])
    else settings.push([takesValue, joined ?? words.shift() ?? unwritten('')])
  }
  return settings
}

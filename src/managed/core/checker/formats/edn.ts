/**
 * A parser for EDN (github.com/edn-format/edn), the format of Jepsen's histories. It also accepts what else Clojure
 * prints: records, namespaced maps, metadata and ##Inf. Invalid input gives an error result, never an exception.
 */
import { fail, ok, type Result } from '#core/base'
import { VALUE_DEPTH_MAX } from '../values'
import { characterNamed, numberOf } from './edn-atoms'

export class EdnWord {
  readonly kind: 'keyword' | 'symbol'
  readonly name: string
  constructor(kind: 'keyword' | 'symbol', name: string) {
    this.kind = kind
    this.name = name
  }
}

export class EdnMap {
  readonly entries: readonly (readonly [Edn, Edn])[]
  /** The line on which it begins, from 1. */
  readonly line: number
  constructor(entries: readonly (readonly [Edn, Edn])[], line: number) {
    this.entries = entries
    this.line = line
  }

  /** Looks up a keyword; undefined if it is absent. */
  get(keyword: string): Edn | undefined {
    return this.entries.find(([key]) => key instanceof EdnWord && key.kind === 'keyword' && key.name === keyword)?.[1]
  }
}

export class EdnSet {
  readonly items: readonly Edn[]
  constructor(items: readonly Edn[]) {
    this.items = items
  }
}

export class EdnTagged {
  readonly tag: string
  readonly value: Edn
  constructor(tag: string, value: Edn) {
    this.tag = tag
    this.value = value
  }
}

export type Edn = null | boolean | number | bigint | string | EdnWord | EdnMap | EdnSet | EdnTagged | readonly Edn[]

class EdnSyntaxError extends Error {}

const SPACE = /[\s,]/
const ENDS_ATOM = /[\s,;"()[\]{}]/
const CLOSERS: Readonly<Record<string, string>> = { '(': ')', '[': ']', '{': '}', '#{': '}' }
const ESCAPES: Readonly<Record<string, string>> = { t: '\t', r: '\r', n: '\n', b: '\b', f: '\f', '\\': '\\', '"': '"' }
/** The result of parsing a discard (#_) or metadata. */
const NOTHING = Symbol('nothing')

class EdnReader {
  readonly #text: string
  #at = 0
  #line = 1
  #depth = 0

  constructor(text: string) {
    this.#text = text
  }

  get line(): number {
    return this.#line
  }

  /** Every form up to the end of the text. */
  forms(): Edn[] {
    const forms: Edn[] = []
    for (this.#skipSpace(); this.#at < this.#text.length; this.#skipSpace()) {
      const form = this.#form()
      if (form !== NOTHING) forms.push(form)
    }
    return forms
  }

  #fail(expected: string): never {
    const found =
      this.#at >= this.#text.length
        ? 'the end of the file'
        : JSON.stringify(this.#text.slice(this.#at, this.#at + 12).split('\n')[0])
    throw new EdnSyntaxError(`Line ${String(this.#line)}: expected ${expected}, found ${found}.`)
  }

  #skipSpace(): void {
    for (; this.#at < this.#text.length; this.#at++) {
      const char = this.#text[this.#at] as string
      if (char === '\n') this.#line++
      else if (char === ';') {
        const end = this.#text.indexOf('\n', this.#at)
        this.#at = (end < 0 ? this.#text.length : end) - 1
      } else if (!SPACE.test(char)) return
    }
  }

  #form(): Edn | typeof NOTHING {
    if (++this.#depth > VALUE_DEPTH_MAX) this.#fail(`values nested at most ${String(VALUE_DEPTH_MAX)} deep`)
    try {
      return this.#formOf(this.#text[this.#at] as string)
    } finally {
      this.#depth--
    }
  }

  #formOf(char: string): Edn | typeof NOTHING {
    switch (char) {
      case '(':
      case '[':
        return this.#sequence(char)
      case '{':
        return this.#map(this.#line)
      case '"':
        return this.#string()
      case '\\':
        return this.#character()
      case '#':
        return this.#dispatch()
      case '^':
        return this.#skipForm(1)
      case ')':
      case ']':
      case '}':
        return this.#fail('a value')
      default:
        return this.#atom()
    }
  }

  /** Parses the next form, skipping discards and metadata. */
  #value(expected: string): Edn {
    for (;;) {
      this.#skipSpace()
      if (this.#at >= this.#text.length) this.#fail(expected)
      const form = this.#form()
      if (form !== NOTHING) return form
    }
  }

  #skipForm(characters: number): typeof NOTHING {
    this.#at += characters
    this.#value('a value to skip')
    return NOTHING
  }

  #sequence(open: string): Edn[] {
    const close = CLOSERS[open] as string
    const items: Edn[] = []
    this.#at += open.length
    for (;;) {
      this.#skipSpace()
      if (this.#at >= this.#text.length) this.#fail(`${close} at the end of what begins with ${open}`)
      if (this.#text[this.#at] === close) break
      const form = this.#form()
      if (form !== NOTHING) items.push(form)
    }
    this.#at++
    return items
  }

  #map(line: number): EdnMap {
    const items = this.#sequence('{')
    if (items.length % 2 === 1) this.#fail(`a value for each key of the map that begins on line ${String(line)}`)
    return new EdnMap(
      Array.from({ length: items.length / 2 }, (_, i) => [items[i * 2] as Edn, items[i * 2 + 1] as Edn] as const),
      line,
    )
  }

  #string(): string {
    let text = ''
    for (this.#at++; this.#at < this.#text.length; this.#at++) {
      const char = this.#text[this.#at] as string
      if (char === '"') {
        this.#at++
        return text
      }
      if (char === '\n') this.#line++
      if (char !== '\\') {
        text += char
        continue
      }
      const escape = this.#text[++this.#at] ?? ''
      if (escape === 'u') {
        const digits = this.#text.slice(this.#at + 1, this.#at + 5)
        if (!/^[0-9a-fA-F]{4}$/.test(digits)) this.#fail('four hexadecimal digits after \\u')
        text += String.fromCharCode(Number.parseInt(digits, 16))
        this.#at += 4
      } else text += ESCAPES[escape] ?? this.#fail('one of \\t \\r \\n \\b \\f \\\\ \\" \\uXXXX')
    }
    return this.#fail('" at the end of a string')
  }

  #token(from: number): string {
    let end = from
    while (end < this.#text.length && !ENDS_ATOM.test(this.#text[end] as string)) end++
    return this.#text.slice(from, end)
  }

  #character(): string {
    const name = this.#token(this.#at + 2)
    const text = characterNamed(`${this.#text[this.#at + 1] ?? ''}${name}`)
    if (text === null) this.#fail('a character')
    this.#at += 2 + name.length
    return text
  }

  #dispatch(): Edn | typeof NOTHING {
    const next = this.#text[this.#at + 1]
    if (next === '{') return new EdnSet(this.#sequence('#{'))
    if (next === '_') return this.#skipForm(2)
    if (next === '#') {
      const name = this.#token(this.#at + 2)
      const number = { Inf: Infinity, '-Inf': -Infinity, NaN }[name]
      if (number === undefined) this.#fail('##Inf, ##-Inf or ##NaN')
      this.#at += 2 + name.length
      return number
    }
    const tag = this.#token(this.#at + 1)
    if (tag === '') this.#fail('a tag, a set or #_')
    this.#at += 1 + tag.length
    const value = this.#value(`a value after #${tag}`)
    // #:ns{:a 1} is a namespaced map. The namespace is ignored.
    return tag.startsWith(':') ? value : new EdnTagged(tag, value)
  }

  #atom(): Edn {
    const token = this.#token(this.#at)
    if (token === '') this.#fail('a value')
    const value = this.#atomOf(token)
    this.#at += token.length
    return value
  }

  #atomOf(token: string): Edn {
    if (token === 'nil') return null
    if (token === 'true' || token === 'false') return token === 'true'
    if (token.startsWith(':'))
      return token.length > 1 ? new EdnWord('keyword', token.slice(1)) : this.#fail('a keyword')
    if (/^[+-]?\d/.test(token)) return numberOf(token) ?? this.#fail('a number')
    return new EdnWord('symbol', token)
  }
}

/** Parses all forms of a text. An error gives the line and what was expected there. */
export function readEdn(text: string): Result<readonly Edn[], 'bad-history'> {
  try {
    return ok(new EdnReader(text).forms())
  } catch (error) {
    if (error instanceof EdnSyntaxError) return fail('bad-history', error.message)
    throw error
  }
}

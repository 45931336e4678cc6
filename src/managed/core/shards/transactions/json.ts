/**
 * A JSON parser that records each value's line, for error messages. `JSON.parse` reports no lines, and its messages
 * differ between platforms.
 */
import { fail, ok, type Failure, type Result } from '#core/base'

export type Json = { readonly line: number } & (
  | { readonly kind: 'object'; readonly fields: ReadonlyMap<string, Json> }
  | { readonly kind: 'list'; readonly items: readonly Json[] }
  | { readonly kind: 'plain'; readonly value: string | number | boolean | null }
)

const DEPTH_MAX = 16
const QUOTED_CHARACTERS_MAX = 40
const PLAIN = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null/y
const ESCAPE = /\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4})/y
const JSON_HINT = 'Correct the JSON at that line.'

/** Thrown at the first parse error. `readJson` turns it into a failure. */
export class BadLine extends Error {
  readonly failure: Failure<'invalid-input'> & { readonly form: { readonly line: number } }

  constructor(line: number, what: string, hint: string) {
    super(`Line ${line}: ${what}`)
    this.failure = { ...fail('invalid-input', this.message, hint).error, form: { line } }
  }
}

/** Returns the start of the text in quotes, with control characters escaped. */
export const quoted = (text: string): string =>
  JSON.stringify(text.length > QUOTED_CHARACTERS_MAX ? `${text.slice(0, QUOTED_CHARACTERS_MAX)}…` : text).replace(
    /[\u007f-\u009f]/g,
    '?',
  )

class Scanner {
  readonly #text: string
  #at = 0
  #line = 1

  constructor(text: string) {
    this.#text = text.replace(/^\ufeff/, '')
  }

  whole(): Json {
    const value = this.#value(0)
    if (this.#peek() !== undefined) throw this.#expected('the end of the text')
    return value
  }

  /** Skips white space, and returns the next character. */
  #peek(): string | undefined {
    for (; ; this.#at++) {
      const next = this.#text[this.#at]
      if (next === '\n') this.#line++
      else if (next !== ' ' && next !== '\t' && next !== '\r') return next
    }
  }

  #consume(token: string): boolean {
    const isNext = this.#peek() === token
    if (isNext) this.#at++
    return isNext
  }

  #match(pattern: RegExp): string | null {
    pattern.lastIndex = this.#at
    const found = pattern.exec(this.#text)?.[0] ?? null
    this.#at += found?.length ?? 0
    return found
  }

  #expected(what: string): BadLine {
    const next = this.#text[this.#at]
    return new BadLine(
      this.#line,
      `expected ${what}, but ${next === undefined ? 'the text ends' : `found ${quoted(next)}`}.`,
      JSON_HINT,
    )
  }

  #value(depth: number): Json {
    const next = this.#peek()
    const line = this.#line
    if (depth > DEPTH_MAX) throw this.#expected(`at most ${DEPTH_MAX} levels of nesting`)
    if (next === '"') return { line, kind: 'plain', value: this.#string() }
    if (this.#consume('[')) {
      const items: Json[] = []
      this.#until(']', () => items.push(this.#value(depth + 1)))
      return { line, kind: 'list', items }
    }
    if (this.#consume('{')) {
      const fields = new Map<string, Json>()
      this.#until('}', () => fields.set(this.#name(fields), this.#value(depth + 1)))
      return { line, kind: 'object', fields }
    }
    const plain = this.#match(PLAIN)
    if (plain === null) throw this.#expected('a value')
    return { line, kind: 'plain', value: JSON.parse(plain) as number | boolean | null }
  }

  #until(end: string, readItem: () => unknown): void {
    if (this.#consume(end)) return
    do readItem()
    while (this.#consume(','))
    if (!this.#consume(end)) throw this.#expected(`"," or "${end}"`)
  }

  #name(fields: ReadonlyMap<string, Json>): string {
    if (this.#peek() !== '"') throw this.#expected('a name in double quotes')
    const name = this.#string()
    if (fields.has(name))
      throw new BadLine(this.#line, `expected each name once, but found ${quoted(name)} again.`, JSON_HINT)
    if (!this.#consume(':')) throw this.#expected('":"')
    return name
  }

  #string(): string {
    const from = this.#at++
    for (let next = this.#text[this.#at]; next !== '"'; next = this.#text[this.#at]) {
      if (next === undefined || next < ' ') throw this.#expected('the closing quote')
      if (next !== '\\') this.#at++
      else if (this.#match(ESCAPE) === null) throw this.#expected('an escape such as \\n or \\u00e9')
    }
    return JSON.parse(this.#text.slice(from, ++this.#at)) as string
  }
}

/** Parses the text and converts it with `read`, which throws `BadLine` for invalid content. */
export function readJson<Value>(text: string, read: (json: Json) => Value): Result<Value, 'invalid-input'> {
  try {
    return ok(read(new Scanner(text).whole()))
  } catch (error) {
    if (error instanceof BadLine) return { ok: false, error: error.failure }
    throw error
  }
}

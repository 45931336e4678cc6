/** `standard`: double quotes enclose names. `backslash`: they enclose strings, as in MySQL. */
export type Quoting = 'standard' | 'backslash'

const WORD = String.raw`[\p{L}_$][\p{L}\d_$]*`
const NUMBER = String.raw`\d[\w.]*(?:(?<=e)[+-]\d+)?`
const COMMENT = String.raw`/\*[^]*?(?:\*/|$)`
/** A comment within a comment hides all that follows. */
const NESTING_COMMENT = String.raw`/\*(?:(?:(?!/\*)[^])*?\*/|[^]*)`
/** In the call stack that follows a statement. */
const LINE_NUMBER = String.raw`(?<=(?:\)|inline_code_block) line )\d+(?= at )`
const escaped = (quote: string): string => String.raw`${quote}(?:[^${quote}\\]|\\[^]?|${quote}{2})*${quote}?`
const plain = (quote: string): string => `${quote}(?:[^${quote}]|${quote}{2})*${quote}?`

/** In both, the last group matches what stays. */
const standard = (string: string): RegExp =>
  new RegExp(
    String.raw`${NESTING_COMMENT}|--.*|e${escaped("'")}|${string}|(\$(?:[\p{L}_][\p{L}\d_]*)?\$)[^]*?(?:\1|$)|` +
      String.raw`("[^"'$\n]*"|${WORD}|${LINE_NUMBER})|${NUMBER}`,
    'giu',
  )
const backslash = (single: string, double: string): RegExp =>
  new RegExp(String.raw`${COMMENT}|(--\s|#).*|${single}|${double}|${NUMBER}|(\x60[^\x60]*\x60|${WORD})`, 'giu')

/**
 * The tokens under each setting that a session may have: `standard_conforming_strings`, or `ANSI_QUOTES` and
 * `NO_BACKSLASH_ESCAPES`. The default comes first.
 */
const READINGS: Readonly<Record<Quoting, readonly [RegExp, ...RegExp[]]>> = {
  standard: [standard(plain("'")), standard(escaped("'"))],
  backslash: [
    backslash(escaped("'"), escaped('"')),
    backslash(escaped("'"), plain('"')),
    backslash(plain("'"), plain('"')),
  ],
}
/** Without this, the readings agree. */
const ESCAPED_QUOTE = /(?<!\\)(?:\\\\)*\\['"]/

/** Keeps only the characters that are outside the values under every reading. */
function hideUnderAll(statement: string, readings: readonly RegExp[]): string {
  const characters: (string | null)[] = statement.split('')
  for (const tokens of readings)
    for (const { 0: token, 2: name, index } of statement.matchAll(tokens))
      if (name === undefined) characters.fill(null, index, index + token.length)
  return characters.map((each, at) => each ?? (characters[at - 1] === null ? '' : '?')).join('')
}

const hide = (statement: string, tokens: RegExp): string =>
  statement.replace(tokens, (token, _tag, name?: string) => name ?? (/^[/#-]/.test(token) ? '/* ? */' : '?'))

/** Keeps the keywords, names and operators of an SQL statement. Each string, number and comment becomes `?`. */
export function redactStatement(statement: string, quoting: Quoting = 'standard'): string {
  const readings = READINGS[quoting]
  const shape = ESCAPED_QUOTE.test(statement) ? hideUnderAll(statement, readings) : hide(statement, readings[0])
  return shape.replace(/\b(password|identified by)\s+(?:"[^"]*"?|\w+(?=\s*(?:;|$)))/gi, '$1 ?')
}

/** A line of an ssh_config file: a keyword and its arguments. */
import { t, type Text } from '#core/base'

export interface ConfigLine {
  readonly file: string
  /** One-based. */
  readonly number: number
  /** In lower case. */
  readonly keyword: string
  /** The raw text after the keyword. Commands retain their quotes. */
  readonly text: string
  /** The same text, split into words. */
  readonly words: readonly string[]
}

const LINE = /^[ \t\r]*"?([^ \t\r"=]+)"?[ \t\r]*=?[ \t\r]*(.*)$/s

/**
 * Returns the lines that are neither blank nor comments. OpenSSH rejects a whole file for one invalid line, so the
 * first one is reported.
 */
export function parseLines(
  text: string,
  file: string,
): { readonly lines: readonly ConfigLine[]; readonly problem: Text | null } {
  const lines: ConfigLine[] = []
  let problem: Text | null = null
  for (const [index, raw] of text.split('\n').entries()) {
    const [, keyword = '#', rest = ''] = LINE.exec(raw.trimEnd()) ?? []
    if (keyword.startsWith('#')) continue
    const words = splitWords(rest)
    if (words !== null && rest !== '')
      lines.push({ file, number: index + 1, keyword: keyword.toLowerCase(), text: rest, words })
    else
      problem ??=
        words === null
          ? t`${file}, line ${index + 1}: a quote is not closed.`
          : t`${file}, line ${index + 1}: ${keyword} has no value.`
  }
  return { lines, problem }
}

/**
 * Splits a text into words. Quotes preserve spaces; a backslash escapes a quote, a backslash or a space; `#` at the
 * start of a word begins a comment. Returns null for an unterminated quote.
 */
function splitWords(text: string): readonly string[] | null {
  const words: string[] = []
  let word: string | null = null
  let quote = ''
  for (let at = 0; at < text.length; at += 1) {
    const character = text.charAt(at)
    const next = text.charAt(at + 1)
    if (quote === '' && (character === ' ' || character === '\t')) {
      if (word !== null) words.push(word)
      word = null
      continue
    }
    if (word === null && character === '#') break
    word ??= ''
    if (character === '\\' && (next === '"' || next === "'" || next === '\\' || (next === ' ' && quote === ''))) {
      word += next
      at += 1
    } else if (character === quote) quote = ''
    else if (quote === '' && (character === '"' || character === "'")) quote = character
    else word += character
  }
  if (word !== null) words.push(word)
  return quote === '' ? words : null
}

/** The lines of an ssh_config file: a keyword and what stands behind it. */

export interface Line {
  readonly file: string
  /** Counted from 1. */
  readonly number: number
  /** In lower case. */
  readonly keyword: string
  /** Everything behind the keyword as it was written: commands keep their quotes. */
  readonly text: string
  /** The same text, split into words. */
  readonly words: readonly string[]
}

const LINE = /^[ \t\r]*"?([^\s"=]+)"?[ \t\r]*=?[ \t\r]*(.*)$/s

/**
 * Returns the lines that say something. OpenSSH refuses a whole file for one bad line, so the first of them is told.
 */
export function parseLines(
  text: string,
  file: string,
): { readonly lines: readonly Line[]; readonly problem: string | null } {
  const lines: Line[] = []
  let problem: string | null = null
  for (const [index, raw] of text.split('\n').entries()) {
    const [, keyword = '#', rest = ''] = LINE.exec(raw.trimEnd()) ?? []
    if (keyword.startsWith('#')) continue
    const words = splitWords(rest)
    if (words !== null && rest !== '')
      lines.push({ file, number: index + 1, keyword: keyword.toLowerCase(), text: rest, words })
    else
      problem ??= `${file}, line ${index + 1}: ${words === null ? 'a quote is not closed' : `${keyword} has no value`}.`
  }
  return { lines, problem }
}

/**
 * Splits a text into words. Quotes hold spaces; a backslash saves a quote, a backslash or a space; `#` in place of a
 * word begins a comment. Returns null if a quote is not closed.
 */
function splitWords(text: string): readonly string[] | null {
  const words: string[] = []
  let word: string | null = null
  let quote = ''
  for (let at = 0; at < text.length; at += 1) {
    const letter = text.charAt(at)
    const next = text.charAt(at + 1)
    if (quote === '' && (letter === ' ' || letter === '\t')) {
      if (word !== null) words.push(word)
      word = null
      continue
    }
    if (word === null && letter === '#') break
    word ??= ''
    if (letter === '\\' && (next === '"' || next === "'" || next === '\\' || (next === ' ' && quote === ''))) {
      word += next
      at += 1
    } else if (letter === quote) quote = ''
    else if (quote === '' && (letter === '"' || letter === "'")) quote = letter
    else word += letter
  }
  if (word !== null) words.push(word)
  return quote === '' ? words : null
}

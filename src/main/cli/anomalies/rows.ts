/** Splits CSV text into rows, one at a time, so that a file of millions of them needs no memory beside its text. */

export interface Row {
  readonly line: number
  /** Trimmed. */
  readonly cells: readonly string[]
  /** The line begins with `#`, which is not in its first cell. */
  readonly isComment: boolean
}

/** Why a file cannot be read. */
export class Unreadable extends Error {
  readonly hint: string

  constructor(
    message: string,
    hint = 'Specify a CSV file with a time and a number on each line, such as: 2030-01-31 13:00:00,42.5',
  ) {
    super(message)
    this.hint = hint
  }
}

const COLUMNS_MAX = 20_000
const CELL_CHARACTERS_MAX = 1024 * 1024
/** The line under the header, as psql, mysql and Markdown draw it. */
const RULE = /^[-+=: ]*$/

export const quoted = (cell: string): string => `"${cell.slice(0, 60)}"`

/** RFC 4180 with any line ends. A quote is special only at the start of a cell. Empty rows are left out. */
export function* rowsOf(text: string, delimiter: string): Generator<Row> {
  const unquoted = new RegExp(`[^${delimiter}\r\n]*`, 'y')
  for (let at = 0, line = 1; at < text.length; line++) {
    const row = { line, cells: [] as string[], isComment: text[at] === '#' }
    if (row.isComment) at++
    do {
      while (text[at] === ' ') at++
      let cell = ''
      if (text[at] === '"' && !row.isComment) {
        let end = text.indexOf('"', at + 1)
        while (end >= 0 && text[end + 1] === '"') end = text.indexOf('"', end + 2)
        if (end < 0 || end - at > CELL_CHARACTERS_MAX)
          throw new Unreadable(`The input is not valid CSV: a quote in line ${line} is not closed.`)
        cell = text.slice(at + 1, end).replaceAll('""', '"')
        line += cell.match(/\r\n?|\n/g)?.length ?? 0
        at = end + 1
      }
      unquoted.lastIndex = at
      unquoted.test(text)
      if (row.cells.push((cell + text.slice(at, unquoted.lastIndex)).trim()) > COLUMNS_MAX)
        throw new Unreadable(`Line ${line} has more than ${COLUMNS_MAX} columns.`)
      at = unquoted.lastIndex
    } while (text[at++] === delimiter)
    if (text[at - 1] === '\r' && text[at] === '\n') at++
    if (!row.cells.every((cell) => RULE.test(cell))) yield row
  }
}

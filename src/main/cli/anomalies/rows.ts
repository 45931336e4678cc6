/** Splits CSV text into rows, one at a time, so that a file of millions of them needs no memory beside its text. */
import { readCsvRow, type CsvRow } from '#core/base'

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

const LIMITS = { cellsMax: 20_000, quotedCharactersMax: 1024 * 1024 } as const
const REST_OF_LINE = /[^\r\n]*(?:\r\n?|\n)?/y
/** The line under the header, as psql, mysql and Markdown draw it. */
const RULE = /^[-+=: ]*$/

export const quoted = (cell: string): string => `"${cell.slice(0, 60)}"`

/** A comment is split like a row, since it may be the header, but has no quoted cells. */
function readComment(text: string, start: number, delimiter: string): CsvRow {
  REST_OF_LINE.lastIndex = start
  const [line = ''] = REST_OF_LINE.exec(text) ?? []
  const cells = line.slice(1).split(delimiter, LIMITS.cellsMax + 1)
  const flaw = cells.length > LIMITS.cellsMax ? 'too-many-cells' : null
  return { cells, end: start + line.length, lineCount: 1, flaw }
}

/** Empty rows are left out. */
export function* rowsOf(text: string, delimiter: string): Generator<Row> {
  for (let at = 0, line = 1; at < text.length;) {
    const isComment = text[at] === '#'
    const row = isComment ? readComment(text, at, delimiter) : readCsvRow(text, at, delimiter, LIMITS)
    const lastLine = line + row.lineCount - 1
    if (row.flaw === 'open-quote')
      throw new Unreadable(`The input is not valid CSV: a quote in line ${lastLine} is not closed.`)
    if (row.flaw === 'too-many-cells')
      throw new Unreadable(`Line ${lastLine} has more than ${LIMITS.cellsMax} columns.`)
    const cells = row.cells.map((cell) => cell.trim())
    if (!cells.every((cell) => RULE.test(cell))) yield { line, cells, isComment }
    at = row.end
    line = lastLine + 1
  }
}

/** Turns CSV with a header into JSON Lines, as it is read. PostgreSQL's `csvlog` has no header, and stays as it is. */
import { readCsvRow } from '../../base'
import { timeOf } from '../stamps'
import { beginsDated } from './frames'
import { holdsEntry, TEXT_KEY } from './records'

const DELIMITERS = [',', ';', '\t']
const HEADING = /^[@_\p{L}][\p{L}\d _.@:/()-]{0,80}$|^$/u
const ROW_CHARACTERS_MAX = 1_000_000

export class TableSplitter {
  readonly #delimiter: string
  #headings: string[] | undefined
  #rest = ''

  constructor(delimiter: string) {
    this.#delimiter = delimiter
  }

  /** Returns the rows that are complete. */
  rowsOf(chunk: string): string[][] {
    const text = this.#rest + chunk
    const rows: string[][] = []
    let end = 0
    for (;;) {
      const row = readCsvRow(text, end, this.#delimiter)
      if (row.flaw === null && row.end <= text.length) {
        if (row.cells.length > 1) rows.push(row.cells)
        end = row.end
        continue
      }
      // A row with a stray quote is given up, once no more text could complete it.
      const next = text.length - end > ROW_CHARACTERS_MAX || chunk === '\n' ? text.indexOf('\n', end) + 1 : 0
      if (next === 0) break
      end = next
    }
    this.#rest = text.slice(end, end + 2 * ROW_CHARACTERS_MAX)
    return rows
  }

  write(chunk: string): string {
    const rows = this.rowsOf(chunk)
    const headings = (this.#headings ??= rows.shift() ?? [])
    const records = rows.map((row) => Object.fromEntries(headings.map((key, at) => [key || at, row[at]])) as object)
    return records.map((record) => `${JSON.stringify(record)}\n`).join('')
  }
}

/** Returns the delimiter, if the text begins with a header above rows that have times. */
export function delimiterOf(head: string): string | undefined {
  const [header = ''] = /^.*/.exec(head) ?? []
  if (/\d:\d\d/.test(header)) return undefined
  return DELIMITERS.filter((each) => header.includes(each)).find((delimiter) => {
    const [headings = [], ...rows] = new TableSplitter(delimiter).rowsOf(`${head}\n`)
    const fitting = rows.filter(
      (row) => row.length === headings.length && row.some((each) => beginsDated(each) || timeOf(each)),
    )
    // A sentence with a comma may precede lines that have one too.
    const hasText = headings.some((each) => TEXT_KEY.test(each)) || fitting.some((row) => row.slice(1).some(holdsEntry))
    return headings.every((each) => HEADING.test(each)) && hasText && 2 * fitting.length > rows.length
  })
}

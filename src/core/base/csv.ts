/** The reader of CSV: RFC 4180 with any delimiter and any line ends. A quote is special only at the start of a cell. */

export interface CsvRow {
  /** Without the spaces before each. */
  readonly cells: string[]
  /** Where the next row begins. It lies beyond the text if the row has no line end. */
  readonly end: number
  /** More than one if a quoted cell has line breaks. */
  readonly lineCount: number
  /** `open-quote`: the last cell is the rest of the text. `stray-quote`: text follows a closing quote in its cell. */
  readonly flaw: 'open-quote' | 'stray-quote' | 'too-many-cells' | null
}

export interface CsvLimits {
  readonly cellsMax?: number
  /** A quote that closes later than this counts as open. */
  readonly quotedCharactersMax?: number
}

const [LF, CR] = [0x0a, 0x0d]

/** Returns the position of the quote that closes the one at `opening`, or -1. */
function closingQuote(text: string, opening: number): number {
  let at = text.indexOf('"', opening + 1)
  while (at >= 0 && text[at + 1] === '"') at = text.indexOf('"', at + 2)
  return at
}

function endOfCell(text: string, from: number, delimiter: number): number {
  for (let at = from; at < text.length; at++) {
    const code = text.charCodeAt(at)
    if (code === delimiter || code === LF || code === CR) return at
  }
  return text.length
}

/** Reads the row that begins at `start`. */
export function readCsvRow(
  text: string,
  start: number,
  delimiter: string,
  { cellsMax = Infinity, quotedCharactersMax = Infinity }: CsvLimits = {},
): CsvRow {
  const cells: string[] = []
  let flaw: CsvRow['flaw'] = null
  let lineCount = 1
  let at = start
  do {
    if (cells.length === cellsMax) return { cells, end: at, lineCount, flaw: 'too-many-cells' }
    while (text[at] === ' ') at++
    let quoted: string | undefined
    if (text[at] === '"') {
      const closing = closingQuote(text, at)
      const isOpen = closing < 0 || closing - at > quotedCharactersMax
      const end = isOpen ? Math.min(text.length, at + quotedCharactersMax) : closing
      quoted = text.slice(at + 1, end).replaceAll('""', '"')
      if (isOpen) return { cells: [...cells, quoted], end: text.length + 1, lineCount, flaw: 'open-quote' }
      lineCount += quoted.match(/\r\n?|\n/g)?.length ?? 0
      at = end + 1
    }
    const bare = text.slice(at, endOfCell(text, at, delimiter.charCodeAt(0)))
    if (quoted !== undefined && bare !== '') flaw = 'stray-quote'
    cells.push((quoted ?? '') + bare)
    at += bare.length
  } while (text[at++] === delimiter)
  return { cells, end: text[at - 1] === '\r' && text[at] === '\n' ? at + 1 : at, lineCount, flaw }
}

/** Aligns rows of text in columns. */
import { oneLine } from '#core/base'

/** Pads each column to its widest cell, except the last. */
export const formatColumns = (rows: readonly (readonly string[])[]): string => columnLines(rows).join('\n')

export function columnLines(cells: readonly (readonly string[])[]): string[] {
  const rows = cells.map((row) => row.map(oneLine))
  const widths: number[] = []
  for (const row of rows) for (const [i, cell] of row.entries()) widths[i] = Math.max(widths[i] ?? 0, [...cell].length)
  return rows.map((row) =>
    row
      .map((cell, i) => (i === row.length - 1 ? cell : cell.padEnd(widths[i] ?? 0)))
      .join('  ')
      .trimEnd(),
  )
}

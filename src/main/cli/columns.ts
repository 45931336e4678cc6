/** Aligns rows of text in columns. */

/** Removes newlines. Otherwise a queue name could inject lines that look like Quorate's output. */
export const oneLine = (text: string): string => text.replaceAll('\n', ' ')

/** Pads each column to its widest cell, except the last. */
export const formatColumns = (rows: readonly (readonly string[])[]): string => columnLines(rows).map(oneLine).join('\n')

export function columnLines(rows: readonly (readonly string[])[]): string[] {
  const widths: number[] = []
  for (const row of rows) for (const [i, cell] of row.entries()) widths[i] = Math.max(widths[i] ?? 0, [...cell].length)
  return rows.map((row) =>
    row
      .map((cell, i) => (i === row.length - 1 ? cell : cell.padEnd(widths[i] ?? 0)))
      .join('  ')
      .trimEnd(),
  )
}

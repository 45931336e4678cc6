/** The grades of all tapes, as a table and as the stored baseline. */
import { readFileSync, writeFileSync } from 'node:fs'
import { GRADES, type Grade } from './grade'
import { MODES, type Mode } from './modes'

/** By tape. */
export type Grades = Map<string, Partial<Record<Mode, Grade>>>

const BASELINE = 'test/tapes/baseline.txt'
const NOT_GRADED = '-'
const COLUMNS = Object.keys(MODES) as Mode[]

export const tableRow = (first: string, cells: readonly unknown[]): string =>
  [first.padEnd(44), ...cells.map((cell) => String(cell).padEnd(11))].join(' ').trimEnd()

export function readBaseline(): Grades {
  const rows = readFileSync(BASELINE, 'utf8').trim().split('\n').slice(1)
  return new Map(
    rows.map((line) => {
      const [name = '', ...cells] = line.split(/ +/)
      return [name, Object.fromEntries(cells.flatMap((cell, at) => (cell === NOT_GRADED ? [] : [[COLUMNS[at], cell]])))]
    }),
  )
}

export function writeBaseline(grades: Grades): void {
  const rows = Array.from(grades, ([name, own]) =>
    tableRow(
      name,
      COLUMNS.map((mode) => own[mode] ?? NOT_GRADED),
    ),
  )
  writeFileSync(BASELINE, `${[tableRow('tape', COLUMNS), ...rows.sort()].join('\n')}\n`)
}

export function scorecardOf(grades: Grades): string {
  const count = (mode: Mode, grade: Grade): number => [...grades.values()].filter((own) => own[mode] === grade).length
  const rows = COLUMNS.map((mode) =>
    tableRow(
      MODES[mode],
      GRADES.map((grade) => count(mode, grade)),
    ),
  )
  return [tableRow(`${grades.size} tapes`, GRADES), ...rows].join('\n')
}

import { appendFileSync } from 'node:fs'

/** Adds a line to the file that `AGREEMENT_REPORT` names, which `npm run nightly` sums up. */
export function report(row: { engine: string; name: string; agrees: boolean; isUnknown: boolean }): void {
  const file = process.env['AGREEMENT_REPORT']
  if (file !== undefined) appendFileSync(file, `${JSON.stringify(row)}\n`)
}

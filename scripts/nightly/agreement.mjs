// The tally of the situations that the parts `agreement` and `faults` try.
import { readFileSync } from 'node:fs'
import { inRoot } from '../setup/places.mjs'

export const AGREEMENT_REPORT = inRoot('test-results', 'agreement.ndjson')

export function printAgreement() {
  const rows = readFileSync(AGREEMENT_REPORT, 'utf8')
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line))
  if (rows.length === 0) return
  const tally = (some) =>
    `${some.length} situations tried, ${some.filter(({ agrees }) => !agrees).length} disagreed, ${some.filter(({ isUnknown }) => isUnknown).length} unknown for a stated reason`
  for (const [engine, own] of Map.groupBy(rows, (row) => row.engine)) console.log(`${engine}: ${tally(own)}`)
  for (const { engine, name } of rows.filter(({ agrees }) => !agrees)) console.log(`DISAGREED: ${engine}: ${name}`)
  console.log(`In all: ${tally(rows)}`)
}

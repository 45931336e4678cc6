// Runs the entries that the command line asks for.
import { mkdirSync, writeFileSync } from 'node:fs'
import { AGREEMENT_REPORT, printAgreement } from './agreement.mjs'
import { requireCleanCommit, runGate } from './gate.mjs'
import { listParts, parseOptions, USAGE } from './options.mjs'
import { ENTRIES } from './parts.mjs'
import { runEntries } from './run.mjs'
import { CI_ENGINES, ensureCurrentEngines } from '../setup/engines.mjs'
import { NEEDS, wishFor } from '../setup/packages.mjs'
import { inRoot } from '../setup/places.mjs'

function readOptions() {
  try {
    return parseOptions(process.argv.slice(2), ENTRIES, process.env)
  } catch (error) {
    console.error(`${error.message}\n\n${USAGE}`)
    return process.exit(2)
  }
}

export async function runCommand() {
  const { help, gate, seed, entries, narrowedBy } = readOptions()
  if (help) return console.log(`${USAGE}\n\nThe parts and their entries:\n${listParts(ENTRIES)}`)
  const commit = gate ? requireCleanCommit(inRoot()) : null
  await wishFor(NEEDS.tests, 'Some tests cannot run')
  await ensureCurrentEngines(CI_ENGINES)
  if (seed !== undefined) process.env.NEMESIS_SEEDS = seed
  const hasAgreement = entries.some(({ env }) => 'AGREEMENT_REPORT' in env)
  mkdirSync(inRoot('test-results'), { recursive: true })
  if (hasAgreement) writeFileSync(AGREEMENT_REPORT, '')
  process.exitCode = await (gate ? runGate(entries, inRoot(), commit) : runEntries(entries, inRoot(), narrowedBy))
  if (hasAgreement) printAgreement()
}

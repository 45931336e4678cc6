// The end of a suite's output: its failures, and the counts and durations of its phases and their parts.
import { writeFileSync } from 'node:fs'

const FAILURE_CHARACTERS_MAX = 1_200
/** For each part. The file has them all. */
const SLOWEST_SHOWN = 5

export const secondsSince = (sinceMs) => Math.round((Date.now() - sinceMs) / 1_000)

const partsOf = (phases) => phases.flatMap(({ parts }) => parts)
const formatCounts = ({ passed, failed, skipped }) => `${passed} passed, ${failed} failed, ${skipped} skipped`

/** Repeats the failures at the end of the output, and keeps them in a file. */
export function reportFailures(phases, file) {
  const text = partsOf(phases)
    .filter(({ failed }) => failed > 0)
    .flatMap(({ title, failures }) => (failures.length > 0 ? failures : title))
    .map((failure) => `\nFAILED: ${failure.slice(0, FAILURE_CHARACTERS_MAX)}\n`)
    .join('')
  process.stdout.write(text)
  writeFileSync(file, text)
}

function formatDurations(phases, filesMax) {
  const row = (seconds, depth, text) => `${String(seconds).padStart(5)} s  ${'  '.repeat(depth)}${text}\n`
  const rowsOf = (part) => [
    row(part.seconds, 1, `${part.title}: ${formatCounts(part)}`),
    ...part.durations.slice(0, filesMax).map(({ name, seconds }) => row(seconds, 2, name)),
  ]
  return phases.flatMap(({ title, seconds, parts }) => [row(seconds, 0, title), ...parts.flatMap(rowsOf)]).join('')
}

/** Prints each part with its slowest files, and writes it with all of them to a file. Returns the total counts. */
export function summarise(phases, file) {
  const total = (key) => partsOf(phases).reduce((sum, part) => sum + part[key], 0)
  const counts = { passed: total('passed'), failed: total('failed'), skipped: total('skipped') }
  writeFileSync(file, formatDurations(phases, Infinity))
  console.log(`\n=== Summary\n${formatDurations(phases, SLOWEST_SHOWN)}${formatCounts(counts)}`)
  return counts
}

// npm run bench -- routing [--only patroni,sentinel] [--runs 3]: after a leader is killed or paused, the time from the
// authority's announcement to the first write through a route, with a console and without. Exit code 1 if a median
// misses its target. Linux only.
import { spawnSync } from 'node:child_process'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { inRoot } from '../scripts/setup/places.mjs'

const TARGET_MS = { with: 300, without: 2_000 }
const REPORT = inRoot('test-results', 'routing.ndjson')
const ENGINES = ['patroni', 'sentinel']

const { values } = parseArgs({
  options: { only: { type: 'string' }, runs: { type: 'string' }, rounds: { type: 'string' } },
})
const runs = values.runs ?? values.rounds ?? '3'
const asked = values.only?.split(',') ?? ENGINES
if (!asked.every((engine) => ENGINES.includes(engine)) || !/^[1-9]\d?$/.test(runs)) {
  console.error(`Engines: ${ENGINES.join(', ')}. Runs: 1 to 99.`)
  process.exit(2)
}

mkdirSync(inRoot('test-results'), { recursive: true })
writeFileSync(REPORT, '')
// The engines' fixtures belong to the tests, so vitest runs them. Its output goes to standard error.
const files = asked.map((engine) => `bench/routing/${engine}.test.ts`)
const { status } = spawnSync(
  process.execPath,
  [inRoot('node_modules', 'vitest', 'vitest.mjs'), 'run', '--project=routing', ...files],
  { cwd: inRoot(), stdio: ['ignore', 2, 2], env: { ...process.env, ROUTING_REPORT: REPORT, ROUTING_ROUNDS: runs } },
)

function median(numbers) {
  const [sorted, middle] = [numbers.toSorted((one, other) => one - other), (numbers.length - 1) / 2]
  return Math.round((sorted[Math.floor(middle)] + sorted[Math.ceil(middle)]) / 2)
}

const rounds = readFileSync(REPORT, 'utf8')
  .split('\n')
  .filter(Boolean)
  .map((line) => JSON.parse(line))
const rows = [...Map.groupBy(rounds, ({ engine, mode }) => `${engine}, ${mode} a console`)].map(([setup, own]) => {
  const times = own.map((each) => each.routeMs)
  const [routeMs, worstMs, targetMs] = [median(times), Math.max(...times), TARGET_MS[own[0].mode]]
  const isMet = routeMs <= targetMs
  console.error(
    `${isMet ? 'met   ' : 'MISSED'} ${setup}: ${routeMs} ms (median of ${own.length}, worst ${worstMs}, target ${targetMs})`,
  )
  return { setup, routeMs, worstMs, targetMs, isMet, rounds: own }
})
console.log(JSON.stringify(rows, null, 2))
process.exitCode = status === 0 && rows.length > 0 && rows.every(({ isMet }) => isMet) ? 0 : 1

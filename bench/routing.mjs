// npm run bench -- routing [--only patroni,sentinel] [--rounds 5]: after a leader is killed or paused, the time from
// the engine having a new primary to the first write through a route, beside HAProxy alone. Exit code 1 if a route
// takes more than a fifth of that. Linux only.
import { spawnSync } from 'node:child_process'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { inRoot } from '../scripts/setup/places.mjs'

const RATIO_MAX = 0.2
const REPORT = inRoot('test-results', 'routing.ndjson')
const ENGINES = ['patroni', 'sentinel']

const { values } = parseArgs({ options: { only: { type: 'string' }, rounds: { type: 'string', default: '5' } } })
const asked = values.only?.split(',') ?? ENGINES
if (!asked.every((engine) => ENGINES.includes(engine)) || !/^[1-9]\d?$/.test(values.rounds)) {
  console.error(`Engines: ${ENGINES.join(', ')}. Rounds: 1 to 99.`)
  process.exit(2)
}

mkdirSync(inRoot('test-results'), { recursive: true })
writeFileSync(REPORT, '')
// The engines' fixtures belong to the tests, so vitest runs them. Its output goes to standard error.
const files = asked.map((engine) => `bench/routing/${engine}.test.ts`)
const { status } = spawnSync(
  process.execPath,
  [inRoot('node_modules', 'vitest', 'vitest.mjs'), 'run', '--project=routing', ...files],
  {
    cwd: inRoot(),
    stdio: ['ignore', 2, 2],
    env: { ...process.env, ROUTING_REPORT: REPORT, ROUTING_ROUNDS: values.rounds },
  },
)

function median(numbers) {
  const [sorted, middle] = [numbers.toSorted((one, other) => one - other), (numbers.length - 1) / 2]
  return Math.round((sorted[Math.floor(middle)] + sorted[Math.ceil(middle)]) / 2)
}

const rounds = readFileSync(REPORT, 'utf8')
  .split('\n')
  .filter(Boolean)
  .map((line) => JSON.parse(line))
const rows = [...Map.groupBy(rounds, ({ engine, fault }) => `${engine}, leader ${fault}`)].map(([setup, own]) => {
  const [routeMs, aloneMs, windowMs] = ['routeMs', 'aloneMs', 'windowMs'].map((key) =>
    median(own.map((each) => each[key])),
  )
  const isMet = routeMs <= RATIO_MAX * aloneMs
  console.error(
    `${isMet ? 'met   ' : 'MISSED'} ${setup}: route ${routeMs} ms, HAProxy alone ${aloneMs} ms; the window had it after ${windowMs} ms (medians of ${own.length})`,
  )
  return { setup, routeMs, aloneMs, windowMs, isMet, rounds: own }
})
console.log(JSON.stringify(rows, null, 2))
process.exitCode = status === 0 && rows.length > 0 && rows.every(({ isMet }) => isMet) ? 0 : 1

// npm run bench -- footprint [--only postgres,etcd] [--jobs 4]: what polling at the default interval costs the leader
// of an idle cluster. It runs on the test bed, which needs root on Linux.
import { spawnSync } from 'node:child_process'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { inRoot } from '../scripts/setup/places.mjs'

const REPORT = inRoot('test-results', 'footprint.ndjson')

const { values } = parseArgs({ options: { only: { type: 'string' }, jobs: { type: 'string', default: '4' } } })
if (!/^[1-9]\d?$/.test(values.jobs)) {
  console.error('--jobs is the number of clusters that run side by side: 1 to 99.')
  process.exit(2)
}

mkdirSync(inRoot('test-results'), { recursive: true })
writeFileSync(REPORT, '')
// The bed belongs to the tests, so vitest runs it. Its output goes to standard error.
const { status } = spawnSync(
  process.execPath,
  [inRoot('node_modules', 'vitest', 'vitest.mjs'), 'run', '--project=footprint'],
  {
    cwd: inRoot(),
    stdio: ['ignore', 2, 2],
    env: {
      ENGINE_VERSIONS: 'current',
      ...process.env,
      FOOTPRINT_REPORT: REPORT,
      BED_DRIVERS: values.only,
      TEST_CONCURRENCY: values.jobs,
    },
  },
)
const rows = readFileSync(REPORT, 'utf8')
  .split('\n')
  .filter(Boolean)
  .map((line) => JSON.parse(line))
if (rows.length === 0) console.error('Nothing was measured. --only takes the drivers in test/bed/progress/setups.ts.')
console.log(JSON.stringify(rows, null, 2))
process.exitCode = status === 0 && rows.length > 0 ? 0 : 1

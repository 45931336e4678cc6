// npm run bench -- logs: the time and traffic of `quorate logs` on three logs of 1 GB. Exit code 1 if it misses its
// target. It runs on the test bed, which needs root on Linux, and 3 GB of temporary space.
import { spawnSync } from 'node:child_process'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { inRoot } from '../scripts/setup/places.mjs'

const REPORT = inRoot('test-results', 'logs.json')

mkdirSync(inRoot('test-results'), { recursive: true })
writeFileSync(REPORT, '[]')
const { status } = spawnSync(
  process.execPath,
  [inRoot('node_modules', 'vitest', 'vitest.mjs'), 'run', '--project=logs'],
  { cwd: inRoot(), stdio: ['ignore', 2, 2], env: { ...process.env, LOGS_REPORT: REPORT } },
)
console.log(readFileSync(REPORT, 'utf8'))
process.exitCode = status === 0 ? 0 : 1

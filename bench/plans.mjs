// npm run bench -- plans: the time to plan and apply a change of three PostgreSQL members under a writer, by a call as
// the window makes it and on the command line. It needs root on Linux.
import { spawnSync } from 'node:child_process'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { inRoot } from '../scripts/setup/places.mjs'

const REPORT = inRoot('test-results', 'plans.json')

mkdirSync(inRoot('test-results'), { recursive: true })
writeFileSync(REPORT, '[]')
const { status } = spawnSync(
  process.execPath,
  [inRoot('node_modules', 'vitest', 'vitest.mjs'), 'run', '--project=plans'],
  { cwd: inRoot(), stdio: ['ignore', 2, 2], env: { ...process.env, PLANS_REPORT: REPORT } },
)
console.log(readFileSync(REPORT, 'utf8'))
process.exitCode = status === 0 ? 0 : 1

// npm run bench -- diagnose: the time of `quorate diagnose` on three members, and of `--logs` on 1 GB, on an archive
// and against pgbadger. Exit code 1 if it misses a target. It needs root on Linux, pgbadger, and 1.1 GB of space.
import { spawnSync } from 'node:child_process'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { inRoot } from '../scripts/setup/places.mjs'

const REPORT = inRoot('test-results', 'diagnose.json')

mkdirSync(inRoot('test-results'), { recursive: true })
writeFileSync(REPORT, '[]')
const { status } = spawnSync(
  process.execPath,
  [inRoot('node_modules', 'vitest', 'vitest.mjs'), 'run', '--project=diagnose'],
  { cwd: inRoot(), stdio: ['ignore', 2, 2], env: { ...process.env, DIAGNOSE_REPORT: REPORT } },
)
console.log(readFileSync(REPORT, 'utf8'))
process.exitCode = status === 0 ? 0 : 1

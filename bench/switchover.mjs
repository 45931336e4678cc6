// npm run bench -- switchover [--only redis,postgres]: acknowledged writes lost and the longest write pause of a
// switchover on each real engine, beside the engine's own tool. Exit code 1 if a target is missed. Linux only.
import { spawnSync } from 'node:child_process'
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { inRoot } from '../scripts/setup/places.mjs'

/** The allowed pause: above that of a tool that loses nothing, or else in all. */
const PAUSE_MS = { aboveTool: 1_000, alone: 3_000 }
const REPORT = inRoot('test-results', 'switchover.ndjson')
const ENGINES = readdirSync(inRoot('bench', 'switchover')).flatMap((file) => /^(.+)\.test\.ts$/.exec(file)?.[1] ?? [])

const asked = parseArgs({ options: { only: { type: 'string' } } }).values.only?.split(',') ?? ENGINES
if (!asked.every((engine) => ENGINES.includes(engine))) {
  console.error(`Engines: ${ENGINES.join(', ')}`)
  process.exit(2)
}

mkdirSync(inRoot('test-results'), { recursive: true })
writeFileSync(REPORT, '')
// The engines' fixtures belong to the tests, so vitest runs them. Its output goes to standard error.
const files = asked.map((engine) => `bench/switchover/${engine}.test.ts`)
const { status } = spawnSync(
  process.execPath,
  [inRoot('node_modules', 'vitest', 'vitest.mjs'), 'run', '--project=switchover', ...files],
  { cwd: inRoot(), stdio: ['ignore', 2, 2], env: { ...process.env, SWITCHOVER_REPORT: REPORT } },
)

const describe = ({ acknowledged, lost, longestPauseMs }) =>
  `lost ${lost} of ${acknowledged}, longest pause ${longestPauseMs} ms`

const rows = readFileSync(REPORT, 'utf8')
  .split('\n')
  .filter(Boolean)
  .map((line) => {
    const { setup, quorate, tool } = JSON.parse(line)
    const pauseMsMax = tool?.lost === 0 ? tool.longestPauseMs + PAUSE_MS.aboveTool : PAUSE_MS.alone
    const isMet = quorate.lost === 0 && quorate.longestPauseMs <= pauseMsMax
    const beside = tool ? `; ${tool.name} ${describe(tool)}` : ''
    console.error(
      `${isMet ? 'met   ' : 'MISSED'} ${setup}: Quorate ${describe(quorate)} (at most ${pauseMsMax})${beside}`,
    )
    return { setup, quorate, tool: tool ?? null, pauseMsMax, isMet }
  })
console.log(JSON.stringify(rows, null, 2))
process.exitCode = status === 0 && rows.length > 0 && rows.every(({ isMet }) => isMet) ? 0 : 1

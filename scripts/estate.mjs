// npm run estate: seeded events on hosts that several clusters share, and their score. Options: npm run estate -- --help
import './setup/supported-node.mjs'
import { randomInt } from 'node:crypto'
import { parseArgs } from 'node:util'
import { ensureDependencies } from './setup/dependencies.mjs'
import { preferCurrentEngines } from './setup/engines.mjs'
import { runStep } from './setup/failure.mjs'
import { runInForeground } from './setup/launch.mjs'
import { inRoot } from './setup/places.mjs'
import { useTemporaryKey } from './setup/test-key.mjs'

const MINUTES_MAX = 20
const USAGE = `npm run estate -- [OPTION...]

  --seed N      the seed of the first event. Each further event has the next one. Default: a random seed
  --events N    how many events. Default: 24, which is one of each kind
  --only KINDS  skip the seeds of other kinds, such as power-loss,freeze or harmful. See docs/internals/estate.md
  --minutes N   end the run by then. Default and maximum: ${MINUTES_MAX}
  --parallel N  how many estates run side by side. Default: 1`

function exitWithUsage(problem) {
  console.error(`${problem}\n\n${USAGE}`)
  process.exit(2)
}

function readArguments() {
  const text = { type: 'string' }
  const options = { seed: text, events: text, only: text, minutes: text, parallel: text, help: { type: 'boolean' } }
  try {
    return parseArgs({ options }).values
  } catch (error) {
    return exitWithUsage(error.message)
  }
}

const given = readArguments()
if (given.help) {
  console.log(USAGE)
  process.exit()
}

function wholeNumber(name, fallback, min, max) {
  const value = Number(given[name] ?? fallback)
  if (!Number.isInteger(value) || value < min || value > max)
    exitWithUsage(`--${name} takes a whole number from ${min} to ${max}.`)
  return value
}

const options = {
  seed: wholeNumber('seed', randomInt(1_000_000), 0, 2 ** 31),
  events: wholeNumber('events', 24, 1, 1_000),
  only: given.only?.split(',') ?? [],
  parallel: wholeNumber('parallel', 1, 1, 16),
  endMs: Date.now() + 60_000 * wholeNumber('minutes', MINUTES_MAX, 1, MINUTES_MAX),
}

await runStep(async () => {
  await ensureDependencies()
  preferCurrentEngines()
  useTemporaryKey()
  process.exitCode = await runInForeground(
    process.execPath,
    [inRoot('node_modules', 'vitest', 'vitest.mjs'), 'run', '--config', inRoot('test', 'estate', 'vitest.config.ts')],
    { cwd: inRoot(), env: { ...process.env, ESTATE: JSON.stringify(options) }, isCommand: true },
  )
})

// npm run replay: plays the tapes of real faults to the whole console. All options: npm run replay -- --help
import './setup/supported-node.mjs'
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { readOptions } from '../test/tapes/options.mjs'
import { ensureDependencies } from './setup/dependencies.mjs'
import { runStep } from './setup/failure.mjs'
import { runInForeground } from './setup/launch.mjs'
import { inRoot } from './setup/places.mjs'
import { run } from './setup/run.mjs'

const options = readOptions()
/** Two runs at once must not share it. */
const program = inRoot('out', 'replay', `${process.pid}.mjs`)
/** Transcripts must not depend on the machine's time zone. */
const place = { cwd: inRoot(), env: { ...process.env, TZ: 'UTC' } }

/** A replay makes much short-lived garbage, and each tape runs the code that the earlier ones have compiled. */
const V8_FLAGS = [
  '--min-semi-space-size=32',
  '--initial-old-space-size=768',
  '--no-flush-bytecode',
  '--single-threaded-gc',
]

async function buildProgram() {
  const { bundle } = await import('../test/tapes/bundle.ts')
  return bundle(inRoot('test', 'tapes', options.perturb ? 'perturb/main.ts' : 'replay-main.ts'), program)
}

/** With more than two at once, hosts time out, and stay slow on the tape. */
const record = () =>
  runInForeground(
    process.execPath,
    [inRoot('node_modules', 'vitest', 'vitest.mjs'), 'run', '--project=nightly', 'test/nightly/tapes'],
    { ...place, env: { ...place.env, SITUATIONS: options.names.join(), TEST_CONCURRENCY: '2' } },
  )

const play = (env) =>
  runInForeground(process.execPath, [...V8_FLAGS, program, ...process.argv.slice(2)], {
    ...place,
    env: { ...place.env, ...env },
  })

/** Runs one process for each core, and adds up their counts. */
async function playInParallel() {
  const files = Array.from({ length: availableParallelism() }, (_, at) => `${program}.${at}.json`)
  const codes = await Promise.all(
    files.map((file, at) => play({ REPLAY_SHARE: JSON.stringify([at, files.length]), TEST_COUNTS_FILE: file })),
  )
  const counts = { passed: 0, failed: 0, skipped: 0, failures: [] }
  for (const file of files.filter((each) => existsSync(each))) {
    const { passed, failed, failures } = JSON.parse(readFileSync(file, 'utf8'))
    counts.passed += passed
    counts.failed += failed
    counts.failures.push(...failures)
    rmSync(file)
  }
  if (process.env.TEST_COUNTS_FILE) writeFileSync(process.env.TEST_COUNTS_FILE, JSON.stringify(counts))
  return Math.max(...codes)
}

async function replay() {
  const recordingCode = options.record ? await record() : 0
  await buildProgram()
  return (await (options.parallel ? playInParallel() : play())) || recordingCode
}

async function findPlantedBugs() {
  const { PLANTED_BUGS, plant } = await import('../test/tapes/planted.ts')
  const intact = readFileSync(await buildProgram(), 'utf8')
  let exitCode = 0
  for (const [layer, bug] of Object.entries(PLANTED_BUGS)) {
    writeFileSync(program, plant(intact, bug))
    const { text } = await run(process.execPath, [program, bug.tape, `--mode=${bug.mode ?? 'watched'}`], place)
    const [found] = (bug.isUngraded ? /^CHANGED: .*/m : /^WORSE: .*/m).exec(text) ?? []
    console.log(found ? `Found the bug in the ${layer}. ${found}` : `MISSED the bug in the ${layer}.\n${text}`)
    if (!found) exitCode = 1
  }
  return exitCode
}

await runStep(async () => {
  await ensureDependencies()
  try {
    process.exitCode = await (options.planted ? findPlantedBugs() : replay())
  } finally {
    rmSync(program, { force: true })
  }
})

// npm test: the checks to run before a commit, in minutes and without database engines.
// npm run test:full (--full): all other tests. Each sets up what it needs, and ends with a line that says how many
// passed, failed and were skipped. With CI set, what cannot be set up is a failure.
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { MANAGED_STORIES, runEndToEnd } from '../e2e.mjs'
import { ensureDependencies } from '../setup/dependencies.mjs'
import { CI_ENGINES, ensureCurrentEngines } from '../setup/engines.mjs'
import { runStep } from '../setup/failure.mjs'
import { runInForeground } from '../setup/launch.mjs'
import { NEEDS } from '../setup/packages.mjs'
import { inRoot } from '../setup/places.mjs'
import { run } from '../setup/run.mjs'
import { say } from '../setup/say.mjs'
import { SLOW_TESTS } from './slow.mjs'

const results = (name) => inRoot('test-results', name)
const seconds = (sinceMs) => `${((Date.now() - sinceMs) / 1000).toFixed(0)} s`
/** Seeds beside those of the tests. They never vary, so that a failure comes from the change at hand. */
const CAMPAIGN = {
  firstSeed: 1_000_000,
  seeds: { raft: 100, paxos: 60, pbft: 20, 'primary-backup': 80, chain: 80, quorum: 80, 'multi-primary': 80 },
  sharded: { shards: 40, transactions: 40 },
}

/** The main job in the real Electron: a first cluster under load and a partition, then an alert and its report. */
const MAIN_JOB = '\\b(sandbox|night)\\.spec\\.ts'

/** Real clusters get the processor first, then unit tests, some of which have deadlines, then what only computes. */
const NICE = { unit: 10, computing: 19 }

/** With their imports, these decide the outcome of the simulator's tests and campaigns. */
const SIMULATOR_SOURCES = [
  '{src/managed,src/main/cli/managed/sim}/**/!(*.test).{ts,json}',
  'test/simulation/**',
  'test/{properties,texts}.ts',
  'scripts/{sim,test/main}.mjs',
  '{package-lock.json,vitest.config.ts}',
]

const SKIPPED = { passed: 0, failed: 0, skipped: 1 }
const FAILURE_CHARACTERS_MAX = 1_200

/** One program whose exit code is the result. */
async function check(name, command, args) {
  const startedAt = Date.now()
  const { code, text } = await run(command, args, { cwd: inRoot(), nice: NICE.computing })
  if (code !== 0) console.log(text.trimEnd())
  say.done(`${code === 0 ? 'passed' : 'FAILED'}: ${name} (${seconds(startedAt)})`)
  return code === 0
    ? { passed: 1, failed: 0, skipped: 0 }
    : { passed: 0, failed: 1, skipped: 0, failures: [`${name}\n${text}`] }
}

/** Vitest's own numbers. Files that could not even be loaded are failures too. */
function vitestCounts(report, exitCode) {
  if (!existsSync(report)) return { passed: 0, failed: 1, skipped: 0 }
  const { numPassedTests, numFailedTests, numPendingTests, numTodoTests, testResults } = JSON.parse(
    readFileSync(report, 'utf8'),
  )
  const failed = numFailedTests === 0 && exitCode !== 0 ? 1 : numFailedTests
  const failures = testResults
    .filter(({ status }) => status === 'failed')
    .flatMap(({ name, message, assertionResults }) => [
      `${path.relative(inRoot(), name)} ${message}`,
      ...assertionResults
        .filter(({ status }) => status === 'failed')
        .map(({ fullName, failureMessages }) => `${fullName}\n${failureMessages.join('\n')}`),
    ])
  return { passed: numPassedTests, failed, skipped: numPendingTests + numTodoTests, failures }
}

/** With `nice`, what it prints is shown in the end, and only if something failed. */
async function vitest(name, projects, nice, options = []) {
  const report = results(`${name}.json`)
  rmSync(report, { force: true })
  const args = [
    inRoot('node_modules', 'vitest', 'vitest.mjs'),
    'run',
    ...projects.map((project) => `--project=${project}`),
    ...options,
    '--reporter=default',
    '--reporter=json',
    `--outputFile.json=${report}`,
  ]
  if (nice === undefined) return vitestCounts(report, await runInForeground(process.execPath, args, { cwd: inRoot() }))
  const { code, text } = await run(process.execPath, args, { cwd: inRoot(), nice })
  if (code !== 0) console.log(text.trimEnd())
  return vitestCounts(report, code)
}

/** Simulates one protocol, which may break no invariant. */
function campaign([name, seeds]) {
  return check(`campaign of ${name}, ${seeds} seeds`, process.execPath, [
    inRoot('scripts', 'sim.mjs'),
    `${name in CAMPAIGN.sharded ? '--profile' : '--protocol'}=${name}`,
    `--seed=${CAMPAIGN.firstSeed}`,
    `--seeds=${seeds}`,
    '--jobs=1',
  ])
}

/** Two at a time: all at once would take more of the processor than the other tests get. */
async function campaigns() {
  const waiting = Object.entries({ ...CAMPAIGN.seeds, ...CAMPAIGN.sharded }).values()
  const counts = []
  const lane = async () => {
    for (const each of waiting) counts.push(await campaign(each))
  }
  await Promise.all([lane(), lane()])
  return counts
}

/** The simulator is deterministic, so a pass holds until its sources change. */
const simulation = (name, work) => async () => {
  const { digestOf, unlessUnchanged } = await import('../unchanged.mjs')
  return unlessUnchanged(name, () => digestOf(SIMULATOR_SOURCES, inRoot()), work)
}

const STATIC_CHECKS = {
  'Format, lint and types': () =>
    Promise.all(['house', 'types', 'lint'].map((name) => check(name, 'npm', ['run', '--silent', name]))),
}
/** Vue's tools take several minutes on one core, which is free only while real clusters are waited for. */
const COMPONENTS = {
  'Types and lint of the window': () => check('components', 'npm', ['run', '--silent', 'components']),
}
const SIMULATOR = { Simulator: simulation('simulator', () => vitest('simulation', ['simulation'], NICE.computing)) }
const replay = (name, ...flags) => check(name, process.execPath, [inRoot('scripts', 'replay.mjs'), ...flags])
/** Those of `agreement` take too long, and are left to the nightly entry `replay`. */
const ALL_TAPES = {
  'All tapes': async () => [
    await replay('tapes of faults', '--skip=agreement'),
    await replay('planted bugs on tapes', '--planted'),
    await replay('variants of tapes', '--perturb', '--quick'),
  ],
}
const unitTests = (name, options) => vitest(name, ['unit', 'mocking', 'renderer', 'architecture'], NICE.unit, options)
const quickTests = ({ endToEnd, electron }) => ({
  'A real local cluster': () => vitest('cluster', ['cluster']),
  'The main job in Electron': () => (electron === null ? SKIPPED : endToEnd(MAIN_JOB)),
})
const longTests = ({ endToEnd, canTestPackage }) => ({
  'Slow unit tests': () => unitTests('slow-unit', SLOW_TESTS),
  'Integration tests, side by side': () => vitest('together', ['together']),
  'Real engines': () => vitest('engines', ['engines']),
  'Integration tests, one at a time': () => vitest('integration', ['integration']),
  'The installed package': () => (canTestPackage() ? vitest('package', ['package']) : SKIPPED),
  'End-to-end tests': () => endToEnd(`--grep-invert=@pictures|@variant|${MAIN_JOB}|${MANAGED_STORIES}`),
})

/**
 * A suite is what it needs, and lanes that run side by side. The parts of a lane run in order. What only computes has
 * lanes of its own, and gets the time that is left while real clusters are waited for.
 */
const QUICK = {
  name: 'quick',
  needs: NEEDS.quickTests,
  engines: [],
  lanes: (tools) => [
    { ...STATIC_CHECKS, 'Fast unit tests': () => unitTests('unit', ['--mode=fast']) },
    quickTests(tools),
  ],
}
const FULL = {
  name: 'full',
  needs: NEEDS.tests,
  engines: CI_ENGINES,
  lanes: (tools) => [
    { 'Campaigns of the simulator': simulation('campaigns', campaigns), ...ALL_TAPES },
    { ...SIMULATOR, ...COMPONENTS },
    longTests(tools),
  ],
}

async function runSuite({ needs, engines, lanes }) {
  const { canTestPackage, prepareBuild, prepareTests, prepareWindowTests } = await import('../setup/steps.mjs')
  const missing = [...(await prepareTests(needs)), ...(await ensureCurrentEngines(engines))]
  const electron = await prepareWindowTests()
  await prepareBuild()
  mkdirSync(results('.'), { recursive: true })
  // Hundreds of processes start the same few programs.
  process.env.NODE_COMPILE_CACHE = results('compiled')
  process.env.QUORATE_E2E_PICTURES = 'none'
  const parts = []
  const failures = [...missing, ...(electron === null ? ['Electron with its sandbox'] : [])].map(
    (name) => `CI needs ${name}.`,
  )
  if (process.env.CI && failures.length > 0)
    parts.push({ title: 'Set-up', passed: 0, failed: failures.length, skipped: 0, failures })
  const runLane = async (lane) => {
    for (const [title, work] of Object.entries(lane)) {
      const startedAt = Date.now()
      for (const counts of [await work()].flat()) parts.push({ title, ...counts })
      say.done(`=== ${title}: ${seconds(startedAt)}`)
    }
  }
  await Promise.all(
    lanes({
      electron,
      endToEnd: (filter) => runEndToEnd({ electron, missing, extra: [filter] }),
      canTestPackage: () => canTestPackage(missing, electron),
    }).map(runLane),
  )
  return parts
}

/** Repeats the failures at the end of the output, and keeps them in a file. */
function reportFailures(parts, file) {
  const text = parts
    .filter(({ failed }) => failed > 0)
    .flatMap(({ title, failures = [] }) => (failures.length > 0 ? failures : title))
    .map((failure) => `\nFAILED: ${failure.slice(0, FAILURE_CHARACTERS_MAX)}\n`)
    .join('')
  process.stdout.write(text)
  writeFileSync(file, text)
}

function summarise(parts) {
  const sum = { passed: 0, failed: 0, skipped: 0 }
  console.log('\n=== Summary')
  for (const title of new Set(parts.map((each) => each.title))) {
    const mine = parts.filter((each) => each.title === title)
    const of = (key) => mine.reduce((total, each) => total + each[key], 0)
    for (const key of Object.keys(sum)) sum[key] += of(key)
    console.log(`${title}: ${of('passed')} passed, ${of('failed')} failed, ${of('skipped')} skipped`)
  }
  return sum
}

await runStep(async () => {
  await ensureDependencies()
  const suite = process.argv.includes('--full') ? FULL : QUICK
  const parts = await runSuite(suite)
  reportFailures(parts, results(`failures-${suite.name}.txt`))
  const { passed, failed, skipped } = summarise(parts)
  console.log(`${passed} passed, ${failed} failed, ${skipped} skipped`)
  process.exitCode = failed === 0 ? 0 : 1
})

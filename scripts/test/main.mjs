// npm test: the checks to run before a commit, in minutes and without database engines.
// npm run test:full (--full): all other tests. Each sets up what it needs, and ends with a line that says how many
// passed, failed and were skipped. With CI set, what cannot be set up is a failure.
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs'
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
import { reportFailures, secondsSince, summarise } from './summary.mjs'

const results = (name) => inRoot('test-results', name)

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

/** One program whose exit code is the result. */
async function check(name, command, args) {
  const startedAt = Date.now()
  const { code, text } = await run(command, args, { cwd: inRoot(), nice: NICE.computing })
  if (code !== 0) console.log(text.trimEnd())
  const seconds = secondsSince(startedAt)
  say.done(`${code === 0 ? 'passed' : 'FAILED'}: ${name} (${seconds} s)`)
  const durations = [{ name, seconds }]
  return code === 0
    ? { passed: 1, failed: 0, skipped: 0, durations }
    : { passed: 0, failed: 1, skipped: 0, durations, failures: [`${name}\n${text}`] }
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
  const durations = testResults.map(({ name, startTime, endTime }) => ({
    name: path.relative(inRoot(), name),
    seconds: Math.round((endTime - startTime) / 1_000),
  }))
  return { passed: numPassedTests, failed, skipped: numPendingTests + numTodoTests, failures, durations }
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

/** The simulator is deterministic, so a pass holds until its sources change. */
async function simulator() {
  const { digestOf, unlessUnchanged } = await import('../unchanged.mjs')
  return unlessUnchanged(
    'simulator',
    () => digestOf(SIMULATOR_SOURCES, inRoot()),
    async () => [
      await vitest('simulation', ['simulation'], NICE.computing),
      await check('npm run sim', process.execPath, [inRoot('scripts', 'sim.mjs'), '--seed=1', '--seeds=2', '--jobs=1']),
    ],
  )
}

const script = (name) => check(name, 'npm', ['run', '--silent', name])
const replay = (name, ...flags) => check(name, process.execPath, [inRoot('scripts', 'replay.mjs'), ...flags])
const unitTests = (name, options) => vitest(name, ['unit', 'mocking', 'renderer', 'architecture'], NICE.unit, options)

/**
 * A suite is what it needs, and its phases, which run in order. The lanes of a phase run side by side, and the parts of
 * a lane in order.
 */
const QUICK = {
  name: 'quick',
  needs: NEEDS.quickTests,
  engines: [],
  phases: ({ endToEnd, electron }) => ({
    'Side by side': [
      {
        'Format, lint and types': () => Promise.all(['house', 'types', 'lint'].map(script)),
        'Fast unit tests': () => unitTests('unit', ['--mode=fast']),
      },
      {
        'A real local cluster': () => vitest('cluster', ['cluster']),
        'The main job in Electron': () => (electron === null ? SKIPPED : endToEnd(MAIN_JOB)),
      },
    ],
  }),
}
const FULL = {
  name: 'full',
  needs: NEEDS.tests,
  engines: CI_ENGINES,
  phases: ({ endToEnd, canTestPackage }) => ({
    // What only computes gets the time that is left while real clusters are waited for.
    'Side by side': [
      {
        'The installed package': () => (canTestPackage() ? vitest('package', ['package']) : SKIPPED),
        'Real processes and engines': () => vitest('together', ['together', 'engines']),
        // Some have real timers, and would starve beside the engines.
        'Slow unit tests': () => unitTests('slow-unit', SLOW_TESTS),
      },
      { 'Types and lint of the window': () => script('components') },
      {
        Tapes: async () => [
          await replay('tapes of common faults', '--common'),
          await replay('planted bugs on tapes', '--planted'),
          await replay('variants of tapes', '--perturb', '--quick'),
        ],
      },
      { Simulator: simulator },
    ],
    // These depend on time.
    Alone: [
      {
        'Timed integration tests': () => vitest('integration', ['integration']),
        'End-to-end tests': () => endToEnd(`--grep-invert=@pictures|@variant|${MAIN_JOB}|${MANAGED_STORIES}`),
      },
    ],
  }),
}

/** Returns a result for each part, with the counts and lists of all its programs joined. */
async function runLane(lane) {
  const parts = []
  for (const [title, work] of Object.entries(lane)) {
    const startedAt = Date.now()
    const programs = [await work()].flat()
    const total = (key) => programs.reduce((sum, each) => sum + each[key], 0)
    const joined = (key) => programs.flatMap((each) => each[key] ?? [])
    const seconds = secondsSince(startedAt)
    say.done(`=== ${title}: ${seconds} s`)
    parts.push({
      title,
      seconds,
      passed: total('passed'),
      failed: total('failed'),
      skipped: total('skipped'),
      failures: joined('failures'),
      durations: joined('durations').sort((one, other) => other.seconds - one.seconds),
    })
  }
  return parts
}

async function runPhase(title, lanes) {
  const startedAt = Date.now()
  const parts = (await Promise.all(lanes.map(runLane))).flat()
  return { title, seconds: secondsSince(startedAt), parts }
}

async function runSuite({ needs, engines, phases }) {
  const startedAt = Date.now()
  const { canTestPackage, prepareBuild, prepareTests, prepareWindowTests } = await import('../setup/steps.mjs')
  const missing = [...(await prepareTests(needs)), ...(await ensureCurrentEngines(engines))]
  const electron = await prepareWindowTests()
  await prepareBuild()
  mkdirSync(results('.'), { recursive: true })
  // Hundreds of processes start the same few programs.
  process.env.NODE_COMPILE_CACHE = results('compiled')
  process.env.QUORATE_E2E_PICTURES = 'none'
  const failures = [...missing, ...(electron === null ? ['Electron with its sandbox'] : [])].map(
    (name) => `CI needs ${name}.`,
  )
  const unmet = { title: 'Needs', seconds: 0, passed: 0, failed: failures.length, skipped: 0, failures, durations: [] }
  const ended = [
    { title: 'Set-up', seconds: secondsSince(startedAt), parts: process.env.CI && failures.length > 0 ? [unmet] : [] },
  ]
  const tools = {
    electron,
    endToEnd: (filter) => runEndToEnd({ electron, missing, extra: [filter] }),
    canTestPackage: () => canTestPackage(missing, electron),
  }
  for (const [title, lanes] of Object.entries(phases(tools))) ended.push(await runPhase(title, lanes))
  return ended
}

await runStep(async () => {
  await ensureDependencies()
  const suite = process.argv.includes('--full') ? FULL : QUICK
  const phases = await runSuite(suite)
  reportFailures(phases, results(`failures-${suite.name}.txt`))
  const { failed } = summarise(phases, results(`durations-${suite.name}.txt`))
  process.exitCode = failed === 0 ? 0 : 1
})

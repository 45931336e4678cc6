// npm test: sets up what is missing, then every check there is. Its last line says how many passed, failed and were
// skipped.
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs'
import path from 'node:path'
import { ensureDependencies } from './setup/dependencies.mjs'
import { runStep, warn } from './setup/failure.mjs'
import { runInForeground } from './setup/launch.mjs'
import { ensureNode } from './setup/node.mjs'
import { inRoot } from './setup/places.mjs'
import { run } from './setup/run.mjs'
import { say } from './setup/say.mjs'

const results = (name) => inRoot('test-results', name)
const seconds = (sinceMs) => `${((Date.now() - sinceMs) / 1000).toFixed(0)} s`
/**
 * Seeds beside those of the tests, about 25 s of one core for each protocol: always the same, so that a failure is one
 * of the change at hand.
 */
const CAMPAIGN = {
  firstSeed: 1_000_000,
  seeds: { raft: 250, paxos: 150, pbft: 50, 'primary-backup': 200, chain: 200, quorum: 200, 'multi-primary': 200 },
  sharded: { shards: 100, transactions: 100 },
}

/** Real clusters get the processor first, then unit tests, some of which have deadlines, then what only computes. */
const NICE = { unit: 10, computing: 19 }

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
async function vitest(name, projects, nice) {
  const report = results(`${name}.json`)
  rmSync(report, { force: true })
  const args = [
    inRoot('node_modules', 'vitest', 'vitest.mjs'),
    'run',
    ...projects.map((project) => `--project=${project}`),
    '--reporter=default',
    '--reporter=json',
    `--outputFile.json=${report}`,
  ]
  if (nice === undefined) return vitestCounts(report, await runInForeground(process.execPath, args, { cwd: inRoot() }))
  const { code, text } = await run(process.execPath, args, { cwd: inRoot(), nice })
  if (code !== 0) console.log(text.trimEnd())
  return vitestCounts(report, code)
}

/** The simulator over many seeds: one result for each protocol, none of whose seeds may break an invariant. */
const campaign = ([name, seeds]) =>
  check(`campaign of ${name}, ${seeds} seeds`, process.execPath, [
    inRoot('scripts', 'sim.mjs'),
    name in CAMPAIGN.sharded ? '--profile' : '--protocol',
    name,
    '--seed',
    String(CAMPAIGN.firstSeed),
    '--seeds',
    String(seeds),
    '--jobs',
    '1',
  ])

/** Two at a time: all at once would take more of the processor than the unit tests get. */
async function campaigns() {
  const waiting = Object.entries({ ...CAMPAIGN.seeds, ...CAMPAIGN.sharded }).values()
  const counts = []
  const lane = async () => {
    for (const each of waiting) counts.push(await campaign(each))
  }
  await Promise.all([lane(), lane()])
  return counts
}

async function runAll() {
  const { canTestPackage, prepareBuild, prepareDesktop, prepareTests } = await import('./setup/steps.mjs')
  const { runEndToEnd } = await import('./e2e.mjs')
  const missing = await prepareTests()
  const electron = await prepareDesktop().catch((error) => (warn(error), null))
  await prepareBuild()
  mkdirSync(results('.'), { recursive: true })
  // Hundreds of processes start the same few programs.
  process.env.NODE_COMPILE_CACHE = results('compiled')
  process.env.QUORATE_E2E_PICTURES = 'none'
  const parts = []
  const part = async (title, work) => {
    const startedAt = Date.now()
    const counts = [await work()].flat()
    for (const each of counts) parts.push({ title, ...each })
    say.done(`=== ${title}: ${seconds(startedAt)}`)
  }
  if (missing.includes('etcd')) say.note('etcd is missing: integration tests that need it will be skipped.')
  /** What only computes gets the time that is left while real clusters are waited for. */
  const checking = async () => {
    await part('Lint and types', async () =>
      Promise.all(['house', 'types', 'lint'].map((name) => check(name, 'npm', ['run', '--silent', name]))),
    )
    await part('Campaigns of the simulator', campaigns)
  }
  const simulating = () => part('Simulator', () => vitest('simulation', ['simulation'], NICE.computing))
  const waiting = async () => {
    await part('Integration tests, side by side', () => vitest('together', ['together']))
    await part('Real engines', () => vitest('engines', ['engines']))
    await Promise.all([
      part('Integration tests, one at a time', () => vitest('integration', ['integration'])),
      part('Unit, renderer and architecture tests', () =>
        vitest('unit', ['unit', 'mocking', 'renderer', 'architecture'], NICE.unit),
      ),
    ])
    await part('The installed package', () =>
      canTestPackage(missing, electron) ? vitest('package', ['package']) : { passed: 0, failed: 0, skipped: 1 },
    )
    await part('End-to-end tests', () => runEndToEnd({ electron, missing, extra: ['--grep-invert=@pictures'] }))
  }
  await Promise.all([checking(), simulating(), waiting()])
  return parts
}

function summarise(parts) {
  const sum = { passed: 0, failed: 0, skipped: 0 }
  // Whoever sees only the end of the output still learns what failed.
  for (const text of parts.flatMap(({ failures = [] }) => failures))
    console.log(`\nFAILED: ${text.slice(0, FAILURE_CHARACTERS_MAX)}`)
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
  await ensureNode(import.meta.url)
  const { passed, failed, skipped } = summarise(await runAll())
  console.log(`${passed} passed, ${failed} failed, ${skipped} skipped`)
  process.exitCode = failed === 0 ? 0 : 1
})

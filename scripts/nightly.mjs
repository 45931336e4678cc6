// npm run nightly [-- NAME ...]: what takes longer than test:full allows, all of it or the named parts. Exit code 1 if
// any part failed.
import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { ensureDependencies } from './setup/dependencies.mjs'
import { CI_ENGINES, ensureCurrentEngines, requirePreviousEngines } from './setup/engines.mjs'
import { runStep } from './setup/failure.mjs'
import { runInForeground } from './setup/launch.mjs'
import { ensureNode } from './setup/node.mjs'
import { NEEDS, wishFor } from './setup/packages.mjs'
import { inRoot } from './setup/places.mjs'
import { say } from './setup/say.mjs'
import { ensureContainerRuntimes } from './setup/unpacked.mjs'

const vitest = (...files) => [inRoot('node_modules', 'vitest', 'vitest.mjs'), 'run', ...files]

const AGREEMENT_REPORT = inRoot('test-results', 'agreement.ndjson')
const CURRENT = { ENGINE_VERSIONS: process.env.ENGINE_VERSIONS ?? 'current' }
/** See test/variants.ts. */
const VARIANTS = { VARIANTS: 'all' }
const withVariants = (pattern) =>
  globSync(pattern, { cwd: inRoot() }).filter((file) => readFileSync(inRoot(file), 'utf8').includes("/variants'"))

/** These parts have one file for each engine in `test/nightly/PART`. Engines that are named choose among them. */
const BY_ENGINE = ['agreement', 'operations', 'verbs', 'nemesis']
const enginesOf = (part) =>
  globSync('*.test.ts', { cwd: inRoot('test', 'nightly', part) }).map((file) => path.basename(file, '.test.ts'))
const words = process.argv.slice(2).flatMap((word) => (word.startsWith('--seed=') ? word.split('=') : word))
/** Of the nemesis's rounds, with commas. Undefined: it draws fresh ones. */
const seeds = words.includes('--seed') ? (words.splice(words.indexOf('--seed'), 2)[1] ?? '') : undefined
const isAsked = (part) => words.includes(part) || (part === 'agreement' && words.includes('faults'))
const chosen = words.filter((word) => BY_ENGINE.some((part) => isAsked(part) && enginesOf(part).includes(word)))

function byEngine(part) {
  const files = chosen.length > 0 ? chosen.map((engine) => `${engine}.test.ts`) : ['']
  return vitest('--project=nightly', ...files.map((file) => `test/nightly/${part}/${file}`))
}

function printAgreement() {
  const rows = readFileSync(AGREEMENT_REPORT, 'utf8')
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line))
  const tally = (some) =>
    `${some.length} situations tried, ${some.filter(({ agrees }) => !agrees).length} disagreed, ${some.filter(({ isUnknown }) => isUnknown).length} unknown for a stated reason`
  for (const [engine, own] of Map.groupBy(rows, (row) => row.engine)) console.log(`${engine}: ${tally(own)}`)
  for (const { engine, name } of rows.filter(({ agrees }) => !agrees)) console.log(`DISAGREED: ${engine}: ${name}`)
  console.log(`In all: ${tally(rows)}`)
}

/** `tables` is the command that runs the engines' own tables, if any. The generic faults run with them. */
function agreement(tables = vitest('--project=nightly')) {
  const before = async () => {
    await ensureCurrentEngines()
    await ensureContainerRuntimes()
    mkdirSync(inRoot('test-results'), { recursive: true })
    writeFileSync(AGREEMENT_REPORT, '')
  }
  return {
    // An engine that stores no users' data has no generic faults.
    argv: [...tables, 'test/nightly/agreement/generic/', '--passWithNoTests'],
    env: { ...CURRENT, AGREEMENT_REPORT, BED_DRIVERS: chosen.join() || undefined },
    before,
    after: printAgreement,
  }
}

/** A new part is a line here: what Node runs, and the environment that makes it long. */
const PARTS = {
  agreement: agreement(byEngine('agreement')),
  faults: { ...agreement(), isSubset: true },
  operations: { argv: byEngine('operations'), env: {} },
  verbs: { argv: byEngine('verbs'), env: {} },
  nemesis: {
    argv: [...byEngine('nemesis'), '--reporter=verbose'],
    env: { NEMESIS_SEEDS: seeds, TEST_CONCURRENCY: '4' },
  },
  cases: { argv: vitest('--project=nightly', 'test/nightly/cases'), env: {} },
  'current-engines': { argv: vitest('--project=engines'), env: CURRENT, before: ensureCurrentEngines },
  'old-engines': {
    argv: vitest('--project=engines', '--project=integration', '--project=together', 'etcd', 'nats', 'patroni'),
    env: { ENGINE_VERSIONS: 'debian' },
  },
  damage: { argv: vitest('test/integration/damage.test.ts'), env: { DAMAGE_CASES: '1000' } },
  properties: { argv: vitest('src/', 'test/integration/wal'), env: { PROPERTY_SEED: String(Date.now() % 2 ** 31) } },
  disturbances: { argv: vitest('--project=nightly', 'disturbances'), env: {} },
  engines: { argv: vitest('--project=nightly', 'test/nightly/engines'), env: {} },
  platforms: {
    argv: vitest('--project=nightly', 'test/nightly/platforms'),
    env: {},
    before: () => ensureCurrentEngines().then(ensureContainerRuntimes),
  },
  routing: { argv: vitest('--project=nightly', 'test/nightly/routing'), env: {} },
  service: { argv: vitest('--project=nightly', 'test/nightly/service'), env: {} },
  functions: { argv: vitest('--project=nightly', 'test/nightly/functions'), env: {} },
  shards: { argv: vitest('--project=nightly', 'test/nightly/shards'), env: {} },
  tuning: { argv: vitest('--project=nightly', 'test/nightly/tuning'), env: {} },
  crashes: { argv: vitest('test/integration/crash.test.ts'), env: { CRASHES: '500' } },
  kills: {
    argv: vitest('test/integration/history-crash.test.ts', 'test/integration/wal-release.test.ts'),
    env: { KILLS: '100' },
  },
  histories: { argv: vitest('test/integration/histories.test.ts'), env: { ...VARIANTS, HISTORY_ROUNDS: '3' } },
  probes: {
    argv: vitest('test/integration/probe-kinds.test.ts', 'test/integration/hosts/probe.test.ts'),
    env: { PROBE_SECONDS: '60' },
  },
  'shard-probes': { argv: vitest('--project=nightly', 'shard-probes'), env: { PROBE_SECONDS: '60' } },
  strangers: { argv: vitest('test/integration/strangers'), env: { STRANGERS_SECONDS: '600' } },
  hosts: { argv: vitest('test/integration/hosts/histories.test.ts'), env: { HOSTS_ROUNDS: '20' } },
  'lost-hosts': { argv: vitest('--project=nightly', 'test/nightly/hosts'), env: {} },
  package: { argv: vitest('--project=package', 'npm.test'), env: VARIANTS },
  kinds: { argv: vitest('test/integration/kinds.test.ts', 'test/integration/hosts/kinds.test.ts'), env: VARIANTS },
  variants: {
    argv: vitest(...withVariants('test/integration/**/*.test.ts').filter((file) => !file.endsWith('kinds.test.ts'))),
    env: VARIANTS,
  },
  'simulation-variants': { argv: vitest(...withVariants('test/simulation/*.test.ts')), env: VARIANTS },
  'known-hosts': { argv: vitest('src/main/ssh/known-hosts/add-key.test.ts'), env: { KNOWN_HOSTS_KILLS: '200' } },
  rekey: { argv: vitest('src/main/ssh/transport/rekey.test.ts'), env: { REKEY_MEBIBYTES: '3200' } },
  keeper: { argv: vitest('src/main/console/hosts/remote/hostile.test.ts'), env: { KEEPER_FRAMES: '10000000' } },
  simulator: { argv: [inRoot('scripts', 'sim.mjs'), '--nightly'], env: {} },
  theory: {
    argv: vitest('test/simulation/theory', 'test/integration/theory'),
    env: { THEORY_SEEDS: process.env.THEORY_SEEDS ?? '100', THEORY_ROUNDS: process.env.THEORY_ROUNDS ?? '5' },
  },
  explore: { argv: vitest('test/simulation/explore.test.ts'), env: { ...VARIANTS, EXPLORE: 'whole' } },
  'window-variants': { argv: [inRoot('scripts', 'e2e.mjs'), '--grep=@variant'], env: {} },
  pictures: { argv: [inRoot('scripts', 'e2e.mjs'), '--grep=@pictures'], env: {} },
  planted: { argv: [inRoot('scripts', 'sim.mjs'), '--planted'], env: {} },
  // Last, because the run ends if they cannot be installed.
  'previous-engines': {
    argv: vitest(
      '--project=nightly',
      'agreement/etcd',
      'agreement/mysql',
      'verbs/etcd',
      'verbs/mysql',
      'platforms/mysql',
    ),
    env: { ENGINE_VERSIONS: 'previous' },
    before: requirePreviousEngines,
  },
}

await runStep(async () => {
  const asked = words.filter((word) => !chosen.includes(word))
  const unknown = asked.find((name) => !(name in PARTS))
  if (unknown !== undefined) {
    console.error(
      `There is no part "${unknown}". Parts: ${Object.keys(PARTS).join(', ')}. ${BY_ENGINE.map((part) => `After ${part}: ${enginesOf(part).join(', ')}.`).join(' ')}`,
    )
    process.exitCode = 2
    return
  }
  if (seeds !== undefined && !(asked.includes('nemesis') && /^\d{1,9}(,\d{1,9})*$/.test(seeds))) {
    console.error(
      '--seed belongs to the part nemesis, and takes whole numbers of up to 9 digits: nemesis etcd --seed 7,8',
    )
    process.exitCode = 2
    return
  }
  await ensureDependencies()
  await ensureNode(import.meta.url)
  await wishFor(NEEDS.tests, 'Some tests cannot run')
  await ensureCurrentEngines(CI_ENGINES)
  const failed = []
  for (const name of asked.length > 0 ? asked : Object.keys(PARTS).filter((each) => !PARTS[each].isSubset)) {
    const { argv, env, before, after } = PARTS[name]
    await before?.()
    const code = await runInForeground(process.execPath, argv, { cwd: inRoot(), env: { ...process.env, ...env } })
    after?.()
    if (code !== 0) failed.push(name)
    say.done(`${code === 0 ? 'passed' : 'FAILED'}: ${name}`)
  }
  process.exitCode = failed.length === 0 ? 0 : 1
})

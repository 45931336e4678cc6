import { globSync, readFileSync } from 'node:fs'
import vue from '@vitejs/plugin-vue'
import { runnerImport, type Plugin } from 'vite'
import { defineConfig } from 'vitest/config'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
import { preferCurrentEngines } from './scripts/setup/engines.mjs'
import { useTemporaryKey } from './scripts/setup/test-key.mjs'
import { SLOW_TESTS } from './scripts/test/slow.mjs'

preferCurrentEngines()
useTemporaryKey()

const UNIT = [
  'src/{core,contract,log-reader,wire,trust,managed,main,preload}/**/*.test.ts',
  'test/{scenarios,bed,scripts}/**/*.test.ts',
]
const RENDERER = ['src/renderer/**/*.test.ts', 'test/window/*.test.ts']
const testsWith = (pattern: RegExp, files: string[]): string[] =>
  globSync(files, { cwd: import.meta.dirname })
    .filter((file) => pattern.test(readFileSync(`${import.meta.dirname}/${file}`, 'utf8')))
    .map((file) => file.replaceAll('\\', '/'))
/** Windows has no POSIX shell, FIFOs, socket files or modes, and links only for administrators. */
const NEEDS_POSIX =
  process.platform === 'win32'
    ? testsWith(/mkfifo|symlinkSync|chmodSync|'sh'|\/bin\/|\/dev\/|\/proc\/|\.sock'|socket\.path|toString\(8\)/, UNIT)
    : []
/**
 * Unit tests share a process, so that each module is loaded once. A file that replaces a module needs a process of its
 * own.
 */
const MOCKING = testsWith(/vi\.mock\(/, [...UNIT, ...RENDERER])
/** Projects ignore the flag --exclude, so `npm test` leaves out the slow tests with --mode=fast. */
const LEFT_OUT = process.argv.includes('--mode=fast') ? SLOW_TESTS.map((name) => name.replace(/\/$/, '/**')) : []
/**
 * They measure time, have fixed ports, or need a leader to stay in office under load, so nothing runs beside them. All
 * other tests of real processes wait for conditions, and run side by side.
 */
const ALONE = [
  'adversity',
  'crash',
  'engines/mongodb-activity',
  'engines/redis-activity',
  'etcd',
  'large-answers',
  'late-console',
  'managed-operations',
  'node',
  'older-data',
  'orphans',
  'public-interface',
  'routes',
  'serve',
  'serve-recording',
  'slow-member',
  'strangers/*',
].map((name) => `test/integration/${name}.test.ts`)
/** Long tests of managed clusters, for which CI has no time. The nightly parts run them with their variants. */
const MANAGED = [
  'damage',
  'damaged-members',
  'hosts/histories',
  'kinds',
  'maelstrom',
  'members',
  'options',
  'pbft',
  'probe-kinds',
  'recovery',
  'theory',
].map((name) => `test/integration/${name}.test.ts`)
/** The one test of real processes that `npm test` runs. */
const CLUSTER = 'test/integration/sandbox.test.ts'
/** Real engines. */
const ENGINES = 'test/integration/engines/*.test.ts'
/** Real processes on a slow machine. */
const PATIENT = { environment: 'node', globalSetup: './test/integration/support/bundle.ts' } as const
/** Loading the console takes longer than most tests, so the files of a worker share its modules. */
const SHARING = {
  ...PATIENT,
  isolate: false,
  setupFiles: ['./test/phases.ts', './test/integration/support/clean-up.ts'],
}
/** Projects with these share their workers. With more, engines miss their own deadlines on two cores. */
const SIDE_BY_SIDE = { ...SHARING, maxWorkers: 2, sequence: { groupOrder: 1 } }

/** Short files that take long. Vitest starts the largest files first, so these would run last, with idle workers. */
const SLOW = /\/test\/integration\/(guide|steps|engines\/nemesis)\.test\.ts$/
class SlowFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => (SLOW.test(moduleId) ? 0 : 1)
    return (await super.sort(files)).sort((one, other) => rank(one) - rank(other))
  }
}

const {
  module: { plantedBugs },
} = await runnerImport<{ plantedBugs: () => Plugin }>('./test/simulation/planted/plugin.ts')
const {
  module: { bundledTests },
} = await runnerImport<{ bundledTests: () => Plugin }>('./test/simulation/bundled.ts')

export default defineConfig({
  // Tests may plant bugs; production builds have none.
  plugins: [plantedBugs()],
  test: {
    // How long a test may take says nothing about the code: a busy machine is slow.
    testTimeout: 300_000,
    setupFiles: ['./test/properties.ts', './test/texts.ts'],
    hookTimeout: 120_000,
    expect: { poll: { timeout: 20_000 } },
    // The default leaves one core to the user, which is half of a small machine.
    maxWorkers: '100%',
    // The concurrent tests of one file. Projects ignore the flag --maxConcurrency.
    maxConcurrency: Number(process.env['TEST_CONCURRENCY'] ?? 5),
    sequence: { sequencer: SlowFirst },
    projects: [
      {
        extends: true,
        test: {
          name: 'unit',
          environment: 'node',
          include: UNIT,
          exclude: [...MOCKING, ...NEEDS_POSIX, ...LEFT_OUT],
          isolate: false,
          unstubEnvs: true,
          setupFiles: ['./test/patience.ts', './test/phases.ts'],
        },
      },
      {
        extends: true,
        test: {
          name: 'mocking',
          environment: 'node',
          include: MOCKING,
          exclude: [...NEEDS_POSIX, ...LEFT_OUT],
          setupFiles: './test/patience.ts',
        },
      },
      {
        extends: true,
        plugins: [vue()],
        test: {
          name: 'renderer',
          environment: 'happy-dom',
          isolate: false,
          setupFiles: './test/window/clean-up.ts',
          include: RENDERER,
          exclude: [...MOCKING, ...LEFT_OUT],
        },
      },
      {
        extends: true,
        plugins: [bundledTests()],
        test: {
          name: 'simulation',
          environment: 'node',
          include: ['test/simulation/**/*.test.ts'],
          testTimeout: 1_500_000,
        },
      },
      { extends: true, test: { name: 'package', environment: 'node', include: ['test/package/*.test.ts'] } },
      {
        extends: true,
        test: {
          name: 'architecture',
          environment: 'node',
          include: ['test/architecture/**/*.test.ts'],
          exclude: LEFT_OUT,
        },
      },
      { extends: true, test: { name: 'cluster', ...PATIENT, include: [CLUSTER] } },
      {
        extends: true,
        test: {
          name: 'together',
          ...SIDE_BY_SIDE,
          include: ['test/integration/**/*.test.ts'],
          exclude: [...ALONE, ...MANAGED, CLUSTER, ENGINES],
        },
      },
      {
        extends: true,
        test: { name: 'engines', ...SIDE_BY_SIDE, include: [ENGINES], exclude: ALONE, hookTimeout: 300_000 },
      },
      {
        extends: true,
        test: {
          name: 'nightly',
          ...PATIENT,
          include: ['test/nightly/**/*.test.ts'],
          hookTimeout: 300_000,
          maxWorkers: 1,
          sequence: { groupOrder: 3 },
        },
      },
      {
        extends: true,
        test: {
          name: 'switchover',
          ...PATIENT,
          include: ['bench/switchover/*.test.ts'],
          maxWorkers: 1,
          sequence: { groupOrder: 5 },
        },
      },
      {
        extends: true,
        test: {
          name: 'routing',
          ...PATIENT,
          include: ['bench/routing/*.test.ts'],
          testTimeout: 3_600_000,
          maxWorkers: 1,
          sequence: { groupOrder: 6 },
        },
      },
      {
        extends: true,
        test: { name: 'footprint', ...PATIENT, include: ['bench/footprint/*.test.ts'], sequence: { groupOrder: 7 } },
      },
      {
        extends: true,
        test: { name: 'managed', ...PATIENT, include: MANAGED, maxWorkers: 1, sequence: { groupOrder: 8 } },
      },
      { extends: true, test: { name: 'diagnose', ...PATIENT, include: ['bench/diagnose/*.test.ts'] } },
      { extends: true, test: { name: 'plans', ...PATIENT, include: ['bench/plans/*.test.ts'] } },
      { extends: true, test: { name: 'logs', ...PATIENT, include: ['bench/logs/*.test.ts'] } },
      // Real clusters share two cores with what they are asked.
      {
        extends: true,
        test: { name: 'integration', ...SHARING, include: ALONE, maxWorkers: 1, sequence: { groupOrder: 2 } },
      },
    ],
  },
})

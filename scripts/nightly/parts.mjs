// The parts of `npm run nightly`. Each is one entry, or one for each of its engines.
import { globSync, readdirSync, readFileSync } from 'node:fs'
import { MANAGED_STORIES } from '../e2e.mjs'
import {
  ensureCurrentEngines,
  LINGERING_VERSIONS,
  OLDEST_ETCD,
  OLDEST_VERSIONS,
  requirePreviousEngines,
} from '../setup/engines.mjs'
import { ensureMongosh } from '../setup/mongosh.mjs'
import { NEEDS, requireNeeds, wishFor } from '../setup/packages.mjs'
import { inRoot } from '../setup/places.mjs'
import { areRootTestsWanted, DOCKER_PACKAGES, ensureContainerRuntimes, ensureUnpacked } from '../setup/unpacked.mjs'
import { AGREEMENT_REPORT } from './agreement.mjs'

export const VITEST = inRoot('node_modules', 'vitest', 'vitest.mjs')
const E2E = inRoot('scripts', 'e2e.mjs')
const vitest = (...files) => [VITEST, 'run', ...files]
const startingWith = (prefix) => globSync(`${prefix}*`, { cwd: inRoot() }).map((file) => file.replaceAll('\\', '/'))
const testsIn = (folder) =>
  readdirSync(inRoot(folder))
    .filter((file) => file.endsWith('.test.ts'))
    .sort()

const PROTOCOLS = ['raft', 'paxos', 'pbft', 'primary-backup', 'chain', 'quorum', 'multi-primary']
const CURRENT = { ENGINE_VERSIONS: process.env.ENGINE_VERSIONS ?? 'current' }
/** See test/variants.ts. */
const VARIANTS = { VARIANTS: 'all' }
/** The tests below these folders that import a module. */
const importing = (module, folders) =>
  startingWith(`${folders}/**/*.test.ts`)
    .filter((file) => readFileSync(inRoot(file), 'utf8').includes(`${module}'`))
    .sort()
/** By entry. `histories` and `strangers` run theirs, for longer. */
const WITH_VARIANTS = Object.fromEntries(
  importing('/variants', 'test/{integration,package}')
    .filter((file) => !/(histories|strangers)\.test/.test(file))
    .map((file) => [file.replace(/^test\/(integration\/)?|\.test\.ts$/g, '').replaceAll('/', '-'), file]),
)
/** CI already runs these on their current versions, or on Debian's as their only ones. */
const SAME_IN_CI = /etcd|galera|kafka|kubernetes|mariadb|mongodb|mysql|nats|vault/

const enginesIn = (folder) => testsIn(`test/nightly/${folder}`).map((file) => file.replace('.test.ts', ''))
/** A part with one entry for each file in its folder, which is usually an engine. */
const byFile = (folder, { bedsMax = {}, ...rest }) => ({
  engines: enginesIn(folder),
  of: (engine) => ({
    argv: vitest('--project=nightly', `test/nightly/${folder}/${engine}.test.ts`),
    ...(engine in bedsMax && { env: { TEST_CONCURRENCY: bedsMax[engine] } }),
  }),
  ...rest,
})
/** End-to-end tests, in Playwright's shards. */
const inShards = (count, options, rest) => ({
  engines: Array.from({ length: count }, (_, at) => String(at + 1)),
  of: (shard) => ({ argv: [E2E, ...options, `--shard=${shard}/${count}`] }),
  ...rest,
})
/** More beds of these at once overload a small machine. */
const BEDS_MAX = { kafka: '1', opensearch: '1', rabbitmq: '2' }
const ensureRepairTools = () => ensureCurrentEngines(['mysql-client'])
async function ensureDocker() {
  await ensureUnpacked(DOCKER_PACKAGES)
  await ensureCurrentEngines(['docker-compose', 'etcd', 'kafka', 'mongodb', 'mysql-client', 'mysql-server', 'patroni'])
}
const ensurePlatforms = () => ensureCurrentEngines().then(ensureContainerRuntimes)

/**
 * - `about` is its row in docs/internals/testing.md, which `npm run docs` writes.
 * - `argv` is what Node runs, and `env` makes it long. With `engines`, `of` returns what differs for each.
 * - `isByName` marks a part that records tapes or pictures, or tries another version. It runs only if it is named.
 */
export const PARTS = {
  agreement: byFile('agreement', {
    about: "[The summary's claims](../reference/summary.md#how-the-claims-are-tested) against writes, and `faults`",
    isByName: true,
    env: { ...CURRENT, AGREEMENT_REPORT },
    before: ensurePlatforms,
  }),
  faults: {
    about: '[Generic faults and harmless loads](test-bed.md#generic-faults-and-false-alarms)',
    isByName: true,
    // An engine that stores no users' data has no generic faults.
    engines: enginesIn('agreement').filter((engine) => !['docker', 'k8s'].includes(engine)),
    of: (engine) => ({
      argv: vitest('--project=nightly', 'test/nightly/agreement/generic'),
      env: {
        ...CURRENT,
        AGREEMENT_REPORT,
        BED_DRIVERS: engine,
        ...(engine in BEDS_MAX && { TEST_CONCURRENCY: BEDS_MAX[engine] }),
      },
      before: ensureCurrentEngines,
    }),
  },
  operations: byFile('operations', {
    about: 'Kills of the console before and after every step of a switchover, under a writer',
  }),
  interruptions: byFile('interruptions', {
    about: 'How long writes pause if the console is killed, or loses SSH, at each step of a hand-over',
  }),
  verbs: byFile('verbs', {
    about: 'Every verb under a writer, and its refusals',
    before: () => ensureCurrentEngines(['kafka', 'opensearch']),
  }),
  readiness: byFile('readiness', {
    about: 'The harm of each finding after a failover or restart, its pasted fix, and predicted failovers',
    reporter: 'verbose',
  }),
  rejoin: byFile('rejoin', {
    about: 'A failover that loses writes, then one plan, with `sudo -n`; cancelled and failing copies',
    before: ensureRepairTools,
    bedsMax: { postgres: '2' },
  }),
  changes: byFile('changes', {
    about: 'Settings, and new and retired replicas, on separate hosts under a writer',
    bedsMax: { 'remove-others': '2', 'set-mysql': '2' },
  }),
  nemesis: byFile('nemesis', {
    about: 'Rounds of [the nemesis](nemesis.md), with every seed that has failed',
    env: { TEST_CONCURRENCY: '4', NEMESIS_INSTALLATION: 'plain' },
    before: ensureRepairTools,
    reporter: 'verbose',
  }),
  'nemesis-installations': byFile('nemesis', {
    about: '[Rounds on drawn installations](nemesis.md#rounds-on-a-drawn-installation)',
    engines: ['mariadb', 'mysql', 'patroni', 'postgres', 'sentinel'],
    env: { TEST_CONCURRENCY: '4', NEMESIS_INSTALLATION: 'drawn' },
    reporter: 'verbose',
    before: ensureRepairTools,
  }),
  'nemesis-outages': byFile('nemesis-outages', {
    about: '[Outages during planned work](nemesis.md#rounds-with-an-obedient-operator), whose next steps are followed',
    reporter: 'verbose',
  }),
  backups: {
    about: 'pgBackRest and Barman, if installed, against real restores, also with a missing segment',
    argv: vitest('--project=nightly', 'test/nightly/backups'),
  },
  maintenance: {
    about: 'Three scripts reboot three hosts; reservations through a takeover and a crash',
    argv: vitest('--project=nightly', 'test/nightly/maintenance'),
  },
  systemd: byFile('systemd', {
    about:
      "Detection, repairs and a reboot on [Debian's units](test-bed.md#hosts-with-systemd); Quorate's unit; slow units",
    before: () => requireNeeds(NEEDS.systemd, 'Booting Debian'),
  }),
  setup: byFile('setup', {
    about: "From a host's name to a repaired cluster on Debian's units, in the window and in a terminal",
    before: async () => {
      await requireNeeds(NEEDS.systemd, 'Booting Debian')
      await ensureDocker()
    },
  }),
  causes: {
    about: 'Faults whose [cause](../reference/causes.md) the incident must name',
    isByName: true,
    engines: [...enginesIn('nemesis'), 'kafka'],
    of: (engine) => ({
      argv: vitest('--project=nightly', 'test/nightly/causes'),
      env: { BED_DRIVERS: engine },
      reporter: 'verbose',
    }),
  },
  tapes: {
    about: 'Records each situation of the [tapes](tapes.md) again, into `test-results/tapes`',
    isByName: true,
    engines: ['etcd', 'galera', 'mariadb', 'mongodb', 'mysql', 'patroni', 'postgres', 'redis', 'sentinel'],
    of: (engine) => ({
      argv: vitest('--project=nightly', 'test/nightly/tapes'),
      env: { SITUATIONS: engine, TEST_CONCURRENCY: '2' },
    }),
  },
  replay: {
    about: 'All of `npm run replay`: the whole console on every [tape](tapes.md)',
    argv: [inRoot('scripts', 'replay.mjs'), '--complete', '--parallel'],
  },
  perturb: {
    about: 'All of `npm run replay -- --perturb`: seeded [variants](tapes.md#variants) of the tapes',
    engines: ['watched', 'late', 'closed', 'files'],
    of: (mode) => ({ argv: [inRoot('scripts', 'replay.mjs'), '--perturb', '--mode', mode] }),
  },
  advice: byFile('advice', {
    about: 'Faults whose next steps are followed until the cluster has recovered',
    reporter: 'verbose',
  }),
  recordings: {
    about: 'The [shipped recordings](#shipped-recordings), compared with a writer',
    argv: vitest('--project=nightly', 'test/nightly/recordings'),
    reporter: 'verbose',
    before: () => requireNeeds(NEEDS.systemd, 'Booting Debian').then(() => ensureCurrentEngines(['etcd', 'patroni'])),
  },
  sessions: {
    about: 'Blocking trees, `cancel` and `terminate`, and the report of a failover',
    argv: vitest('--project=nightly', 'test/nightly/sessions'),
  },
  activity: byFile('activity', {
    about: 'Slow writes against writers that time themselves, and a harmless day of batches and errors',
    reporter: 'verbose',
  }),
  cases: byFile('cases', {
    about: 'Known faults of routes and operations, on [the test bed](test-bed.md)',
    before: () => wishFor(NEEDS.harmlessDays, 'The harmless day of MariaDB cannot run'),
    // More at once starve the consoles, and a starved console calls no host safe to reboot.
    bedsMax: { excuses: '3' },
  }),
  'current-engines': {
    about: 'The engine tests on current PostgreSQL, Redis, RabbitMQ and ZooKeeper',
    argv: vitest(...startingWith('test/integration/engines/*.test.ts').filter((file) => !SAME_IN_CI.test(file))),
    env: CURRENT,
    before: ensureCurrentEngines,
  },
  'old-engines': {
    about: "The tests of etcd, NATS and Patroni on Debian's versions",
    argv: vitest('--project=engines', '--project=integration', '--project=together', 'etcd', 'nats', 'patroni'),
    env: { ENGINE_VERSIONS: 'debian' },
  },
  damage: {
    about: 'Random damage to real logs',
    argv: vitest('test/integration/damage.test.ts'),
    env: { DAMAGE_CASES: '1000' },
  },
  properties: {
    about: 'The property tests with a new seed',
    argv: vitest(...importing('fast-check', '{src,test}')),
    env: { PROPERTY_SEED: String(Date.now() % 2 ** 31) },
  },
  disturbances: {
    about: 'Failures of a local cluster and of etcd: one incident each, within 5 s. Needs a quiet machine',
    argv: vitest('--project=nightly', 'test/nightly/disturbances.test.ts'),
  },
  starved: {
    about: 'A console and its jump host run for 5 % of the time. Only a killed primary may give an incident',
    argv: vitest('--project=nightly', 'test/nightly/starved'),
  },
  engines: byFile('engines', { about: 'Each engine under rarer failures, and through SSH' }),
  elasticsearch: {
    about: 'One real Elasticsearch from Maven: the shard limit, write blocks and partial snapshots',
    argv: vitest('--project=nightly', 'test/nightly/elasticsearch.test.ts'),
    before: () => ensureCurrentEngines(['elasticsearch']),
  },
  platforms: byFile('platforms', {
    about: 'The engines from conda-forge under failures, switchovers and restarts',
    before: ensurePlatforms,
  }),
  cloudnativepg: byFile('cloudnativepg', {
    about: "The real operator on one shielded kubelet, with the guide's Roles, under a writer. Needs Go",
    before: async () => {
      await ensureContainerRuntimes()
      if (!areRootTestsWanted()) return
      await requireNeeds(NEEDS.clusterNetwork, 'The network of Kubernetes')
      await ensureCurrentEngines(['cloudnativepg', 'etcd', 'kubernetes-client', 'kubernetes-server', 'postgresql'])
    },
  }),
  unkind: byFile('unkind', {
    about: 'One setup and a kill on installations that require TLS, or lack tools or a superuser',
    before: async () => {
      await ensureDocker()
      await ensureCurrentEngines(['mongodb', 'mysql-client', 'mysql-server', 'postgresql'])
      await ensureCurrentEngines(['postgresql'], { postgresql: '14.1' })
      await ensureCurrentEngines(['etcd'], { etcd: OLDEST_ETCD })
    },
  }),
  compose: byFile('compose', {
    about:
      'Compose projects on [a real Docker daemon](test-bed.md#compose-projects): incidents and repairs under a writer',
    bedsMax: { postgres: '1' },
    before: async () => {
      await ensureDocker()
      await wishFor(NEEDS.systemd, 'The image of Quorate cannot be built')
    },
  }),
  examples: byFile('examples', {
    about: 'The Compose files of `examples/` on stand-ins for their images, and the commands of the Compose guide',
    before: () => ensureDocker().then(ensureMongosh),
  }),
  container: {
    about: 'The Helm chart on a real API server',
    argv: vitest('--project=nightly', 'test/nightly/container'),
    before: async () => {
      await ensureCurrentEngines(['kubernetes-helm', 'kubernetes-server'])
      if (areRootTestsWanted()) await requireNeeds(NEEDS.image, 'Building the image')
    },
  },
  routing: {
    about: 'Switchovers and restarts through routes; proxies without a console, on an SSH host and under HA',
    argv: vitest('--project=nightly', 'test/nightly/routing'),
  },
  service: byFile('service', {
    about: 'HA servers that fail before a page or during a switchover; local faults, sites and quiet clusters',
    before: () => wishFor(NEEDS.clockJumps, 'The test of clock jumps cannot run'),
  }),
  upgrade: byFile('upgrade', {
    about: 'From the previous release with its grants, under writers: no loss and no page. Needs the git history',
    env: { TEST_CONCURRENCY: '2' },
    reporter: 'verbose',
  }),
  functions: {
    about: '1,000 queued events and three kills; functions on an SSH host and among HA servers',
    argv: vitest('--project=nightly', 'test/nightly/functions'),
  },
  shards: byFile('shards', { about: 'Kills during moves, commits and sagas; membership changes; recovery' }),
  tuning: {
    about: 'The advised election timeout on delayed links; rebalancing under a skewed load',
    argv: vitest('--project=nightly', 'test/nightly/tuning'),
  },
  crashes: {
    about: 'Crash loops of managed members, which must keep every acknowledged write',
    argv: vitest('test/integration/crash.test.ts'),
    env: { CRASHES: '100' },
  },
  kills: {
    about: "Kills of the processes that write the history and a member's log",
    argv: vitest('test/integration/history-crash.test.ts', 'test/integration/wal-release.test.ts'),
    env: { KILLS: '100' },
  },
  histories: {
    about: 'Linearizability of local managed clusters under faults',
    argv: vitest('test/integration/histories.test.ts'),
    // This seed has failed before.
    env: { ...VARIANTS, HISTORY_ROUNDS: '2', HISTORY_SEED: process.env.HISTORY_SEED ?? '529898514' },
  },
  probes: {
    about: 'A [consistency test](../reference/consistency-test.md) of each protocol and level',
    argv: vitest('test/integration/probe-kinds.test.ts', 'test/integration/hosts/probe.test.ts'),
    env: { PROBE_SECONDS: '15' },
  },
  'shard-probes': {
    about: 'A consistency test of shards and transactions',
    argv: vitest('--project=nightly', 'test/nightly/shard-probes.test.ts'),
    env: { PROBE_SECONDS: '30' },
  },
  strangers: {
    about: 'Managed members under unauthenticated connections',
    argv: vitest(...startingWith('test/integration/strangers')),
    env: { STRANGERS_SECONDS: '90' },
  },
  hosts: {
    about: 'Clients of a managed cluster on SSH hosts, while links, hosts and the console fail',
    argv: vitest(
      '--project=nightly',
      '--project=managed',
      'test/integration/hosts/histories.test.ts',
      'test/nightly/hosts',
    ),
    env: { HOSTS_ROUNDS: '3' },
  },
  variants: {
    about: 'The further protocols, engines and sizes of the integration tests; the npm package from a git URL',
    engines: Object.keys(WITH_VARIANTS),
    of: (entry) => ({ argv: vitest(WITH_VARIANTS[entry]) }),
    env: VARIANTS,
  },
  ssh: {
    about: 'Kills of a writer of `known_hosts`, new session keys during a long transfer, and damaged frames of a host',
    argv: vitest(
      'src/main/ssh/known-hosts/add-key.test.ts',
      'src/main/ssh/transport/rekey.test.ts',
      'src/main/console/hosts/remote/hostile.test.ts',
    ),
    env: { KNOWN_HOSTS_KILLS: '200', REKEY_MEBIBYTES: '3200', KEEPER_FRAMES: '10000000' },
  },
  simulator: {
    about: 'The [nightly campaigns](simulator.md#nightly-runs)',
    engines: PROTOCOLS,
    of: (protocol) => ({ argv: [inRoot('scripts', 'sim.mjs'), '--nightly', `--protocol=${protocol}`, '--seeds=120'] }),
  },
  theory: {
    about: 'Each scenario with further seeds',
    argv: vitest('test/simulation/theory.test.ts', ...startingWith('test/integration/theory')),
    env: { THEORY_SEEDS: process.env.THEORY_SEEDS ?? '10', THEORY_ROUNDS: process.env.THEORY_ROUNDS ?? '2' },
  },
  explore: {
    about: "The larger scopes of the [exhaustive search](exhaustive.md), and the variants of the simulator's tests",
    argv: vitest(...importing('/variants', 'test/simulation')),
    env: { ...VARIANTS, EXPLORE: 'whole' },
  },
  'window-variants': inShards(3, ['--grep=@variant', `--grep-invert=${MANAGED_STORIES}`], {
    about: 'The further end-to-end tests; the tray and gnome-keyring',
    before: () => requireNeeds(NEEDS.desktopSession, 'A desktop session'),
  }),
  'window-managed': { about: "The window's pages for managed clusters", argv: [E2E, `--grep=${MANAGED_STORIES}`] },
  portability: {
    about: 'The command line [under Wine, and on arm64 under QEMU](../reference/platforms.md)',
    argv: vitest('--project=nightly', 'test/nightly/portability'),
    before: () => requireNeeds(NEEDS.portability, 'The test of other platforms'),
  },
  pictures: {
    about: 'The tests that take [screenshots](#screenshots)',
    isByName: true,
    engines: readdirSync(inRoot('test/e2e'))
      .filter(
        (file) => file.endsWith('.spec.ts') && readFileSync(inRoot('test/e2e', file), 'utf8').includes('@pictures'),
      )
      .map((file) => file.replace('.spec.ts', '')),
    of: (spec) => ({ argv: [E2E, `test/e2e/${spec}.spec.ts`, '--grep=@pictures'] }),
  },
  planted: { about: 'The simulator against the planted bugs', argv: [inRoot('scripts', 'sim.mjs'), '--planted'] },
  'oldest-engines': {
    about: 'A writer, readiness and a kill on the [oldest version](../reference/engines/README.md) of each engine',
    argv: vitest('--project=nightly', 'test/nightly/oldest-versions.test.ts'),
    env: { ENGINE_VERSIONS: 'oldest', TEST_CONCURRENCY: '2' },
    before: async () => {
      for (const each of [OLDEST_VERSIONS, LINGERING_VERSIONS]) await ensureCurrentEngines(Object.keys(each), each)
    },
  },
  'previous-engines': {
    about: 'Agreement and verbs on etcd 3.5, Kafka 3.9 and MySQL 8.4',
    isByName: true,
    engines: ['etcd', 'kafka', 'mysql'],
    of: (engine) => ({
      argv: vitest('--project=nightly', ...startingWith(`test/nightly/{agreement,verbs,platforms}/${engine}`)),
      env: { ENGINE_VERSIONS: 'previous' },
      before: requirePreviousEngines,
    }),
  },
}

function entryOf(part, { of, ...shared }, engine) {
  return { name: engine ? `${part}/${engine}` : part, part, engine, env: {}, ...shared, ...of?.(engine) }
}

export const ENTRIES = Object.entries(PARTS).flatMap(
  ([name, { engines, ...part }]) => engines?.map((engine) => entryOf(name, part, engine)) ?? entryOf(name, part),
)

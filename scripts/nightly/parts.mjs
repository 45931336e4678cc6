// The parts of `npm run nightly`. Each is one entry of the ledger, or one for each of its engines.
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
import {
  ALL_DRIVERS,
  BED,
  CLIENTS,
  core,
  DATABASES,
  drivers,
  driversNamedIn,
  HOSTS,
  LOOPBACK,
  main,
  MANAGED,
  MEMBERS,
  modules,
  OBSERVING,
  OPERATING,
  ROUTING,
  SERVING,
  SIMULATOR,
  WINDOW,
} from './guards.mjs'

export const VITEST = inRoot('node_modules', 'vitest', 'vitest.mjs')
const E2E = inRoot('scripts', 'e2e.mjs')
const vitest = (...files) => [VITEST, 'run', ...files]
const startingWith = (prefix) => globSync(`${prefix}*`, { cwd: inRoot() }).map((file) => file.replaceAll('\\', '/'))
const testsIn = (folder, recursive = false) =>
  readdirSync(inRoot(folder), { recursive })
    .filter((file) => file.endsWith('.test.ts'))
    .sort()

const PROTOCOLS = ['raft', 'paxos', 'pbft', 'primary-backup', 'chain', 'quorum', 'multi-primary']
const CURRENT = { ENGINE_VERSIONS: process.env.ENGINE_VERSIONS ?? 'current' }
/** See test/variants.ts. */
const VARIANTS = { VARIANTS: 'all' }
const withVariants = (folder, recursive) =>
  testsIn(folder, recursive)
    .map((file) => `${folder}/${file}`)
    .filter((file) => readFileSync(inRoot(file), 'utf8').includes("/variants'"))

const enginesIn = (folder) => testsIn(`test/nightly/${folder}`).map((file) => file.replace('.test.ts', ''))
const supportIn = (folder) =>
  readdirSync(inRoot('test/nightly', folder))
    .filter((name) => !name.endsWith('.test.ts'))
    .map((name) => `test/nightly/${folder}/${name}`)
/** A part with one entry for each file in its folder, which is usually an engine. */
const byFile = (folder, { guards, bedsMax = {}, ...rest }) => ({
  engines: enginesIn(folder),
  of: (engine) => ({
    argv: vitest('--project=nightly', `test/nightly/${folder}/${engine}.test.ts`),
    ...(engine in bedsMax && { env: { TEST_CONCURRENCY: bedsMax[engine] } }),
  }),
  guards: [guards, supportIn(folder)],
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
 * - `guards` are the paths whose change makes an entry due, and `guardsOf` has further ones by engine. The paths in its
 *   `argv` and the drivers in its name count too. Imports could not tell, since most parts reach the whole console.
 * - `isByName` marks a part that records tapes or pictures, or tries another version. It runs only if it is named.
 * - `estimatedSeconds` stands in until the ledger has a duration.
 */
export const PARTS = {
  agreement: byFile('agreement', {
    about: "[The summary's claims](../reference/summary.md#how-the-claims-are-tested) against writes, and `faults`",
    isByName: true,
    guards: [CLIENTS, LOOPBACK],
    env: { ...CURRENT, AGREEMENT_REPORT },
    before: ensurePlatforms,
  }),
  faults: {
    about: '[Generic faults and harmless loads](test-bed.md#generic-faults-and-false-alarms)',
    isByName: true,
    guards: [CLIENTS, BED, 'test/bed/progress'],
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
    guards: [OPERATING, LOOPBACK],
  }),
  interruptions: byFile('interruptions', {
    about: 'How long writes pause if the console is killed, or loses SSH, at each step of a hand-over',
    guards: [OPERATING, HOSTS, ROUTING, BED],
    guardsOf: Object.fromEntries(['kills-sentinel', 'ssh-sentinel'].map((entry) => [entry, drivers('redis')])),
    estimatedSeconds: 900,
  }),
  verbs: byFile('verbs', {
    about: 'Every verb under a writer, and its refusals',
    guards: [OPERATING, LOOPBACK],
    guardsOf: {
      managed: MANAGED,
      managers: [OBSERVING, drivers('postgres', 'mariadb', 'redis')],
      restart: drivers('rabbitmq', 'redis', 'zookeeper'),
      kafka: BED,
      opensearch: BED,
    },
    before: () => ensureCurrentEngines(['kafka', 'opensearch']),
  }),
  readiness: byFile('readiness', {
    about: 'The harm of each finding after a failover or restart, its pasted fix, and predicted failovers',
    guards: [modules('readiness'), OBSERVING, BED],
    reporter: 'verbose',
  }),
  rejoin: byFile('rejoin', {
    about: 'A failover that loses writes, then one plan, with `sudo -n`; cancelled and failing copies',
    guards: [OPERATING, HOSTS, BED],
    guardsOf: { bootstrap: drivers('mariadb', 'mysql') },
    estimatedSeconds: 300,
    before: ensureRepairTools,
  }),
  changes: byFile('changes', {
    about: 'Settings, and new and retired replicas, on separate hosts under a writer',
    guards: [OPERATING, HOSTS, BED],
    estimatedSeconds: 300,
  }),
  nemesis: byFile('nemesis', {
    about: 'Rounds of [the nemesis](nemesis.md), with every seed that has failed',
    guards: [
      modules('alerting', 'diagnosis'),
      OPERATING,
      OBSERVING,
      ROUTING,
      BED,
      'test/bed/causes',
      'test/bed/nemesis',
    ],
    env: { TEST_CONCURRENCY: '4', NEMESIS_INSTALLATION: 'plain' },
    before: ensureRepairTools,
    reporter: 'verbose',
  }),
  'nemesis-installations': byFile('nemesis', {
    about: '[Rounds on drawn installations](nemesis.md#rounds-on-a-drawn-installation)',
    guards: [OPERATING, HOSTS, BED, 'test/bed/nemesis'],
    estimatedSeconds: 540,
    engines: ['mariadb', 'mysql', 'patroni', 'postgres', 'sentinel'],
    env: { TEST_CONCURRENCY: '4', NEMESIS_INSTALLATION: 'drawn' },
    reporter: 'verbose',
    before: ensureRepairTools,
  }),
  'nemesis-outages': byFile('nemesis-outages', {
    about: '[Outages during planned work](nemesis.md#rounds-with-an-obedient-operator), whose next steps are followed',
    guards: [modules('alerting', 'diagnosis'), OPERATING, OBSERVING, BED, 'test/bed/causes', 'test/bed/nemesis'],
    estimatedSeconds: 150,
    reporter: 'verbose',
  }),
  backups: {
    about: 'pgBackRest and Barman, if installed, against real restores, also with a missing segment',
    guards: [modules('readiness'), drivers('patroni', 'etcd'), BED],
    argv: vitest('--project=nightly', 'test/nightly/backups'),
  },
  maintenance: {
    about: 'Three scripts reboot three hosts; reservations through a takeover and a crash',
    guards: [OPERATING, HOSTS, drivers('patroni', 'etcd', 'redis'), BED],
    argv: vitest('--project=nightly', 'test/nightly/maintenance'),
  },
  systemd: byFile('systemd', {
    about:
      "Detection, repairs and a reboot on [Debian's units](test-bed.md#hosts-with-systemd); Quorate's unit; slow units",
    guards: [OPERATING, HOSTS, 'resources/linux', BED, 'test/bed/systemd'],
    guardsOf: { 'slow-units': drivers('postgres', 'redis'), 'stopped-units': drivers('postgres', 'mariadb', 'redis') },
    estimatedSeconds: 600,
    before: () => requireNeeds(NEEDS.systemd, 'Booting Debian'),
  }),
  setup: byFile('setup', {
    about: "From a host's name to a repaired cluster on Debian's units, in the window and in a terminal",
    guards: [modules('setup', 'hosts/detection'), main('cli/setup'), DATABASES, BED, 'test/bed/systemd'],
    guardsOf: { window: [WINDOW, drivers('etcd')], compose: [main('docker'), 'test/bed/docker'] },
    estimatedSeconds: 400,
    before: async () => {
      await requireNeeds(NEEDS.systemd, 'Booting Debian')
      await ensureDocker()
    },
  }),
  causes: {
    about: 'Faults whose [cause](../reference/causes.md) the incident must name',
    isByName: true,
    guards: [CLIENTS, modules('diagnosis/logs', 'hosts/detection'), BED, 'test/bed/causes'],
    // Its tapes have no logs.
    guardsOf: { kafka: [OBSERVING, modules('alerting', 'diagnosis')] },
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
    guards: [BED, 'test/tapes/adapters', 'test/tapes/situations'],
    engines: ['etcd', 'mariadb', 'mongodb', 'mysql', 'patroni', 'postgres', 'redis', 'sentinel'],
    estimatedSeconds: 300,
    of: (engine) => ({
      argv: vitest('--project=nightly', 'test/nightly/tapes'),
      env: { SITUATIONS: engine, TEST_CONCURRENCY: '2' },
    }),
  },
  replay: {
    about: 'All of `npm run replay`: the whole console on every [tape](tapes.md)',
    guards: [OBSERVING, ALL_DRIVERS, HOSTS, modules('alerting', 'diagnosis'), core('evidence'), 'test/tapes'],
    argv: [inRoot('scripts', 'replay.mjs'), '--complete', '--parallel'],
    estimatedSeconds: 1_200,
  },
  perturb: {
    about: 'All of `npm run replay -- --perturb`: seeded [variants](tapes.md#variants) of the tapes',
    guards: [
      OBSERVING,
      ALL_DRIVERS,
      HOSTS,
      modules('alerting', 'diagnosis'),
      core('evidence', 'log-files'),
      'test/tapes',
    ],
    argv: [inRoot('scripts', 'replay.mjs'), '--perturb'],
    estimatedSeconds: 720,
  },
  advice: byFile('advice', {
    about: 'Faults whose next steps are followed until the cluster has recovered',
    guards: [modules('diagnosis', 'alerting'), OBSERVING, OPERATING, BED, 'test/bed/causes'],
    estimatedSeconds: 180,
    reporter: 'verbose',
  }),
  recordings: {
    about: 'The [shipped recordings](#shipped-recordings), compared with a writer',
    guards: [modules('recordings', 'diagnosis', 'alerting'), drivers('patroni', 'etcd'), BED, 'test/bed/systemd'],
    argv: vitest('--project=nightly', 'test/nightly/recordings'),
    estimatedSeconds: 300,
    reporter: 'verbose',
    before: () => requireNeeds(NEEDS.systemd, 'Booting Debian').then(() => ensureCurrentEngines(['etcd', 'patroni'])),
  },
  sessions: {
    about: 'Blocking trees, `cancel` and `terminate`, and the report of a failover',
    guards: [modules('diagnosis', 'alerting'), OBSERVING, OPERATING, DATABASES, LOOPBACK],
    argv: vitest('--project=nightly', 'test/nightly/sessions'),
  },
  activity: byFile('activity', {
    about: 'Slow writes against writers that time themselves, and a harmless day of batches and errors',
    guards: [modules('diagnosis'), OBSERVING, DATABASES, BED],
    estimatedSeconds: 1_000,
    reporter: 'verbose',
  }),
  cases: byFile('cases', {
    about: 'Known faults of routes and operations, on [the test bed](test-bed.md)',
    before: () => wishFor(NEEDS.harmlessDays, 'The harmless day of MariaDB cannot run'),
    // More at once starve the consoles, and a starved console calls no host safe to reboot.
    bedsMax: { excuses: '3' },
    guards: [BED],
    guardsOf: {
      answers: [ROUTING, drivers('postgres', 'redis')],
      'brief-primary': [modules('alerting'), OPERATING, drivers('patroni')],
      'catch-up': [modules('diagnosis', 'alerting'), HOSTS, DATABASES, drivers('etcd')],
      changes: [modules('diagnosis', 'readiness'), HOSTS, DATABASES, drivers('etcd')],
      'client-errors': [modules('diagnosis'), OBSERVING, DATABASES, drivers('etcd')],
      delays: [OPERATING, drivers('postgres', 'patroni', 'mariadb')],
      diagnose: [
        modules('alerting', 'diagnosis'),
        'src/main/cli/diagnose',
        core('log-files'),
        'src/log-reader',
        HOSTS,
        OBSERVING,
        drivers('postgres', 'patroni'),
      ],
      excuses: [modules('alerting'), OBSERVING, OPERATING, drivers('postgres')],
      'failed-starts': [modules('alerting', 'diagnosis'), drivers('mariadb', 'etcd')],
      files: [OPERATING, drivers('postgres', 'patroni', 'redis', 'mariadb', 'mysql')],
      gate: [OPERATING, drivers('postgres', 'mariadb', 'mysql')],
      hosts: [HOSTS, DATABASES, drivers('etcd')],
      'interrupted-add': [OPERATING, MANAGED],
      'lost-contact': [OPERATING, HOSTS, drivers('postgres')],
      'vain-waits': [OPERATING, drivers('postgres', 'patroni')],
      'incident-activity': [
        core('activity'),
        modules('alerting', 'diagnosis'),
        main('cli/alerts', 'cli/diagnose', 'cli/operations'),
        OBSERVING,
        drivers('postgres'),
      ],
      joining: [core('progress'), OBSERVING, drivers('patroni', 'postgres', 'redis')],
      'late-arrival': [OPERATING, drivers('mariadb', 'mysql')],
      'late-commands': [OPERATING, drivers('postgres', 'mariadb', 'redis')],
      logs: [modules('diagnosis'), HOSTS, DATABASES, drivers('etcd', 'nats', 'zookeeper')],
      'lost-epochs': [ROUTING, drivers('redis')],
      'mysql-roles': [OPERATING, drivers('mariadb')],
      nat: [OBSERVING, drivers('redis', 'patroni', 'etcd', 'mongodb')],
      'never-formed': [core('formation'), modules('diagnosis'), HOSTS, drivers('etcd', 'redis')],
      'next-steps': [modules('alerting'), OBSERVING, ROUTING, OPERATING],
      'unjoined-replicas': [
        core('formation'),
        modules('diagnosis'),
        HOSTS,
        drivers('postgres', 'patroni', 'mariadb', 'mongodb'),
      ],
      'present-state': [modules('alerting'), OBSERVING, drivers('postgres', 'mariadb', 'redis')],
      'patroni-store': [OBSERVING, ROUTING],
      reconstructions: [modules('diagnosis', 'alerting'), HOSTS, drivers('postgres', 'etcd')],
      quotations: [core('evidence'), modules('diagnosis'), drivers('postgres', 'patroni', 'mariadb', 'etcd')],
      'redis-restart': OPERATING,
      'this-machine': HOSTS,
      routes: [ROUTING, OPERATING, drivers('patroni', 'redis')],
      secrets: [
        core('base'),
        modules('access', 'diagnosis', 'readiness'),
        OBSERVING,
        drivers('postgres', 'mariadb', 'mongodb'),
      ],
      'slow-commands': [OPERATING, drivers('postgres')],
      starts: [OPERATING, OBSERVING, drivers('postgres', 'redis')],
      successions: [core('leadership'), modules('alerting'), OBSERVING, OPERATING, drivers('postgres', 'redis')],
    },
    estimatedSeconds: 300,
  }),
  'current-engines': {
    about: 'The engine tests on current versions',
    guards: [OBSERVING, drivers('patroni', 'rabbitmq', 'redis'), LOOPBACK, 'test/integration/engines'],
    argv: vitest('--project=engines'),
    env: CURRENT,
    before: ensureCurrentEngines,
  },
  'old-engines': {
    about: "The tests of etcd, NATS and Patroni on Debian's versions",
    guards: [
      OBSERVING,
      drivers('etcd', 'nats', 'patroni'),
      LOOPBACK,
      startingWith('test/integration/**/*{etcd,nats,patroni}'),
    ],
    argv: vitest('--project=engines', '--project=integration', '--project=together', 'etcd', 'nats', 'patroni'),
    env: { ENGINE_VERSIONS: 'debian' },
  },
  damage: {
    about: 'Random damage to real logs',
    guards: [MEMBERS],
    argv: vitest('test/integration/damage.test.ts'),
    env: { DAMAGE_CASES: '1000' },
  },
  properties: {
    about: 'The property tests with a new seed',
    guards: ['src', 'test/properties.ts'],
    argv: vitest('src/', ...startingWith('test/integration/wal')),
    env: { PROPERTY_SEED: String(Date.now() % 2 ** 31) },
  },
  disturbances: {
    about: 'Failures of a local cluster and of etcd: one incident each, within 5 s. Needs a quiet machine',
    guards: [OBSERVING, modules('alerting'), drivers('etcd'), MANAGED, 'test/nightly/*'],
    argv: vitest('--project=nightly', 'test/nightly/disturbances.test.ts'),
  },
  starved: {
    about: 'A console and its jump host run for 5 % of the time. Only a killed primary may give an incident',
    guards: [OBSERVING, HOSTS, modules('alerting'), drivers('patroni', 'etcd', 'redis'), BED],
    argv: vitest('--project=nightly', 'test/nightly/starved'),
    estimatedSeconds: 480,
  },
  engines: byFile('engines', {
    about: 'Each engine under rarer failures, and through SSH',
    guards: [OBSERVING, LOOPBACK],
    guardsOf: {
      found: drivers('mariadb', 'nats', 'patroni', 'rabbitmq', 'zookeeper'),
      'application-side': [DATABASES, drivers('etcd', 'nats')],
      'many-queues': drivers('rabbitmq'),
      prometheus: [core('series'), drivers('etcd', 'patroni', 'rabbitmq')],
      recovery: drivers('mysql', 'redis'),
      'through-hosts': [HOSTS, ALL_DRIVERS],
      tls: drivers('mariadb', 'mongodb', 'mysql', 'nats'),
    },
  }),
  elasticsearch: {
    about: 'One real Elasticsearch from Maven: the shard limit, write blocks and partial snapshots',
    guards: [OBSERVING, modules('readiness'), drivers('opensearch'), LOOPBACK],
    argv: vitest('--project=nightly', 'test/nightly/elasticsearch.test.ts'),
    estimatedSeconds: 90,
    before: () => ensureCurrentEngines(['elasticsearch']),
  },
  platforms: byFile('platforms', {
    about: 'The engines from conda-forge under failures, switchovers and restarts',
    guards: [OBSERVING, OPERATING, LOOPBACK],
    guardsOf: { kubelets: [main('kubernetes'), drivers('k8s', 'etcd')], kubernetes: main('kubernetes') },
    before: ensurePlatforms,
  }),
  cloudnativepg: byFile('cloudnativepg', {
    about: "The real operator on one shielded kubelet, with the guide's Roles, under a writer. Needs Go",
    guards: [OBSERVING, OPERATING, modules('alerting', 'diagnosis'), main('kubernetes'), drivers('postgres')],
    before: async () => {
      await ensureContainerRuntimes()
      if (!areRootTestsWanted()) return
      await requireNeeds(NEEDS.clusterNetwork, 'The network of Kubernetes')
      await ensureCurrentEngines(['cloudnativepg', 'etcd', 'kubernetes-client', 'kubernetes-server', 'postgresql'])
    },
  }),
  unkind: byFile('unkind', {
    about: 'One setup and a kill on installations that require TLS, or lack tools or a superuser',
    guards: [modules('setup'), OBSERVING, HOSTS, DATABASES, BED],
    guardsOf: { compose: [main('docker'), 'test/bed/docker'] },
    estimatedSeconds: 150,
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
    guards: [OBSERVING, OPERATING, HOSTS, main('docker'), BED, 'test/bed/docker'],
    guardsOf: { quorate: ['Containerfile', 'resources/compose'] },
    bedsMax: { postgres: '1' },
    estimatedSeconds: 300,
    before: async () => {
      await ensureDocker()
      await wishFor(NEEDS.systemd, 'The image of Quorate cannot be built')
    },
  }),
  examples: byFile('examples', {
    about: 'The Compose files of `examples/` on stand-ins for their images, and the commands of the Compose guide',
    guards: ['examples', 'docs/guide/compose.md', OBSERVING, modules('setup'), main('docker'), 'test/bed/docker'],
    estimatedSeconds: 120,
    before: () => ensureDocker().then(ensureMongosh),
  }),
  container: {
    about: 'The Helm chart on a real API server',
    guards: ['Containerfile', 'resources/compose', 'resources/helm', main('config', 'serve')],
    argv: vitest('--project=nightly', 'test/nightly/container'),
    before: async () => {
      await ensureCurrentEngines(['kubernetes-helm', 'kubernetes-server'])
      if (areRootTestsWanted()) await requireNeeds(NEEDS.image, 'Building the image')
    },
  },
  routing: {
    about: 'Switchovers and restarts through routes; proxies without a console, on an SSH host and under HA',
    guards: [ROUTING, OPERATING, drivers('patroni', 'etcd', 'redis'), LOOPBACK],
    argv: vitest('--project=nightly', 'test/nightly/routing'),
  },
  service: byFile('service', {
    about: 'HA servers that fail before a page or during a switchover; local faults, sites and quiet clusters',
    guards: [SERVING, modules('clusters'), LOOPBACK],
    guardsOf: {
      'ha-operations': [OPERATING, drivers('redis')],
      'ha-vetoes': [OPERATING, modules('functions')],
      quiet: OBSERVING,
      sites: [modules('sites'), main('remote'), 'src/wire'],
      waking: OBSERVING,
    },
    before: () => wishFor(NEEDS.clockJumps, 'The test of clock jumps cannot run'),
  }),
  upgrade: byFile('upgrade', {
    about: 'From the previous release with its grants, under writers: no loss and no page. Needs the git history',
    guards: [SERVING, OBSERVING, OPERATING, ROUTING, HOSTS, 'src/contract', 'src/wire', BED],
    guardsOf: { ha: drivers('postgres', 'redis'), single: drivers('patroni', 'mariadb', 'mysql', 'nats') },
    env: { TEST_CONCURRENCY: '2' },
    reporter: 'verbose',
  }),
  functions: {
    about: '1,000 queued events and three kills; functions on an SSH host and among HA servers',
    guards: [modules('functions'), main('programs')],
    argv: vitest('--project=nightly', 'test/nightly/functions'),
  },
  shards: byFile('shards', {
    about: 'Kills during moves, commits and sagas; membership changes; recovery',
    guards: [MANAGED],
  }),
  tuning: {
    about: 'The advised election timeout on delayed links; rebalancing under a skewed load',
    guards: [modules('foresight'), core('foresight'), MANAGED],
    argv: vitest('--project=nightly', 'test/nightly/tuning'),
  },
  crashes: {
    about: 'Crash loops of managed members, which must keep every acknowledged write',
    guards: [MEMBERS],
    argv: vitest('test/integration/crash.test.ts'),
    env: { CRASHES: '100' },
  },
  kills: {
    about: "Kills of the processes that write the history and a member's log",
    guards: [MEMBERS, modules('clusters'), core('series')],
    argv: vitest('test/integration/history-crash.test.ts', 'test/integration/wal-release.test.ts'),
    env: { KILLS: '100' },
  },
  histories: {
    about: 'Linearizability of local managed clusters under faults',
    guards: [MEMBERS],
    argv: vitest('test/integration/histories.test.ts'),
    // This seed has failed before.
    env: { ...VARIANTS, HISTORY_ROUNDS: '2', HISTORY_SEED: process.env.HISTORY_SEED ?? '529898514' },
  },
  probes: {
    about: 'A [consistency test](../reference/consistency-test.md) of each protocol and level',
    guards: [MANAGED],
    argv: vitest('test/integration/probe-kinds.test.ts', 'test/integration/hosts/probe.test.ts'),
    env: { PROBE_SECONDS: '15' },
  },
  'shard-probes': {
    about: 'A consistency test of shards and transactions',
    guards: [MANAGED],
    argv: vitest('--project=nightly', 'test/nightly/shard-probes.test.ts'),
    env: { PROBE_SECONDS: '30' },
  },
  strangers: {
    about: 'Managed members under unauthenticated connections',
    guards: [MEMBERS, main('listening')],
    argv: vitest(...startingWith('test/integration/strangers')),
    env: { STRANGERS_SECONDS: '90' },
  },
  hosts: {
    about: 'Clients of a managed cluster on SSH hosts, while links, hosts and the console fail',
    guards: [MANAGED, HOSTS],
    argv: vitest(
      '--project=nightly',
      '--project=together',
      'test/integration/hosts/histories.test.ts',
      'test/nightly/hosts',
    ),
    env: { HOSTS_ROUNDS: '3' },
  },
  package: {
    about: 'The npm package, also installed from a git URL',
    guards: [
      'bin',
      'package.json',
      'package-lock.json',
      'scripts/package',
      'scripts/setup',
      main('installed'),
      'test/package',
    ],
    argv: vitest('--project=package', 'npm.test'),
    env: VARIANTS,
  },
  kinds: {
    about: 'Primary-backup, chain, quorum and multi-primary as real processes',
    guards: [MANAGED],
    argv: vitest('test/integration/kinds.test.ts', 'test/integration/hosts/kinds.test.ts'),
    env: VARIANTS,
  },
  variants: {
    about: 'The further protocols, engines and sizes of the integration tests',
    guards: [MANAGED, MEMBERS, SERVING, main('cli')],
    argv: vitest(
      ...withVariants('test/integration', true).filter((file) => !/(kinds|histories|strangers)\.test/.test(file)),
    ),
    env: VARIANTS,
  },
  ssh: {
    about: 'Kills of a writer of `known_hosts`, new session keys during a long transfer, and damaged frames of a host',
    guards: [main('ssh'), modules('hosts')],
    argv: vitest(
      'src/main/ssh/known-hosts/add-key.test.ts',
      'src/main/ssh/transport/rekey.test.ts',
      'src/main/console/hosts/remote/hostile.test.ts',
    ),
    env: { KNOWN_HOSTS_KILLS: '200', REKEY_MEBIBYTES: '3200', KEEPER_FRAMES: '10000000' },
    estimatedSeconds: 900,
  },
  simulator: {
    about: 'The [nightly campaigns](simulator.md#nightly-runs)',
    guards: [SIMULATOR],
    engines: PROTOCOLS,
    of: (protocol) => ({ argv: [inRoot('scripts', 'sim.mjs'), '--nightly', `--protocol=${protocol}`, '--seeds=120'] }),
  },
  theory: {
    about: 'Each scenario with further seeds',
    guards: [SIMULATOR, MEMBERS, 'src/managed/theory'],
    argv: vitest('test/simulation/theory.test.ts', ...startingWith('test/integration/theory')),
    env: { THEORY_SEEDS: process.env.THEORY_SEEDS ?? '10', THEORY_ROUNDS: process.env.THEORY_ROUNDS ?? '2' },
  },
  explore: {
    about: "The larger scopes of the [exhaustive search](exhaustive.md), and the variants of the simulator's tests",
    guards: [SIMULATOR],
    argv: vitest(...withVariants('test/simulation')),
    env: { ...VARIANTS, EXPLORE: 'whole' },
  },
  'window-variants': inShards(3, ['--grep=@variant', `--grep-invert=${MANAGED_STORIES}`], {
    about: 'The further end-to-end tests; the tray and gnome-keyring',
    guards: [WINDOW, 'test/e2e'],
    before: () => requireNeeds(NEEDS.desktopSession, 'A desktop session'),
  }),
  'window-managed': {
    about: "The window's pages for managed clusters",
    guards: [WINDOW, modules('managed'), 'test/e2e'],
    argv: [E2E, `--grep=${MANAGED_STORIES}`],
  },
  portability: {
    about: 'The command line [under Wine, and on arm64 under QEMU](../reference/platforms.md)',
    guards: [main('cli', 'installed', 'programs', 'terminal', 'text-file'), modules('platform'), 'bin'],
    argv: vitest('--project=nightly', 'test/nightly/portability'),
    before: () => requireNeeds(NEEDS.portability, 'The test of other platforms'),
  },
  pictures: {
    about: 'The tests that take [screenshots](#screenshots)',
    isByName: true,
    guards: [WINDOW, 'test/e2e/support'],
    engines: readdirSync(inRoot('test/e2e'))
      .filter(
        (file) => file.endsWith('.spec.ts') && readFileSync(inRoot('test/e2e', file), 'utf8').includes('@pictures'),
      )
      .map((file) => file.replace('.spec.ts', '')),
    of: (spec) => ({ argv: [E2E, `test/e2e/${spec}.spec.ts`, '--grep=@pictures'] }),
  },
  planted: {
    about: 'The simulator against the planted bugs',
    guards: [SIMULATOR],
    argv: [inRoot('scripts', 'sim.mjs'), '--planted'],
    estimatedSeconds: 480,
  },
  'oldest-engines': {
    about: 'A writer, readiness and a kill on the [oldest version](../reference/engines/README.md) of each engine',
    guards: [OBSERVING, ALL_DRIVERS, modules('readiness'), BED],
    argv: vitest('--project=nightly', 'test/nightly/oldest-versions.test.ts'),
    env: { ENGINE_VERSIONS: 'oldest', TEST_CONCURRENCY: '2' },
    estimatedSeconds: 420,
    before: async () => {
      for (const each of [OLDEST_VERSIONS, LINGERING_VERSIONS]) await ensureCurrentEngines(Object.keys(each), each)
    },
  },
  'previous-engines': {
    about: 'Agreement and verbs on etcd 3.5, Kafka 3.9 and MySQL 8.4',
    isByName: true,
    guards: [OBSERVING, OPERATING, LOOPBACK],
    engines: ['etcd', 'kafka', 'mysql'],
    of: (engine) => ({
      argv: vitest('--project=nightly', ...startingWith(`test/nightly/{agreement,verbs,platforms}/${engine}`)),
      env: { ENGINE_VERSIONS: 'previous' },
      before: requirePreviousEngines,
    }),
  },
}

function entryOf(part, { of, guards, guardsOf, ...shared }, engine) {
  const entry = { name: engine ? `${part}/${engine}` : part, part, engine, env: {}, ...shared, ...of?.(engine) }
  const ownTests = entry.argv.filter((word) => /^(src|test)\/./.test(word))
  const all = [guards, guardsOf?.[engine] ?? [], driversNamedIn(engine ?? ''), ownTests]
  return { ...entry, guards: all.flat(Infinity) }
}

export const ENTRIES = Object.entries(PARTS).flatMap(
  ([name, { engines, ...part }]) => engines?.map((engine) => entryOf(name, part, engine)) ?? entryOf(name, part),
)

// The import table. Reading this file top to bottom is reading the architecture.
// A '*' segment makes every match its own island: siblings may not import each other.
export const TEST_PACKAGES = ['vitest', 'fast-check', '@vue/test-utils', 'happy-dom']
const WORDS = ['src/core/base', 'src/core/observation']
const CORES = ['src/core', 'src/managed/core']
const VUE = ['vue', 'vue-router', 'pinia', 'lucide-vue-next']
const R = 'src/renderer/src'
const FEATURE_MAY = ['src/contract', ...CORES, `${R}/ui`, `${R}/components`, `${R}/composables`, `${R}/bridge`]
/** The libraries that speak to engines. */
const CLIENTS = ['@grpc/grpc-js', '@grpc/proto-loader', 'bson', 'kafka-ts', 'mysql2', 'pg', 'yaml']
const row = (dir, may, node = false, pkg = []) => ({ dir, may, node, pkg })
const CONSOLE = 'src/main/console'
/** What every module may import. The three files of the console import no module. */
const GROUND = [
  'src/contract',
  'src/core',
  'src/wire',
  'src/main/config/fields',
  'src/main/outgoing',
  ...['fork', 'module', 'options'].map((each) => `${CONSOLE}/${each}`),
]
const floor = (name, needs, outside = [], pkg = []) => ({ name, needs, outside, pkg })
const BASE = ['platform', 'clusters', 'hosts']
/**
 * The console's modules, lowest first (ADR 36). Each names the lower modules that it `needs`, and the folders `outside`
 * the console and the packages that it may import. The rest of the console is the top, which no module imports.
 */
export const FLOORS = [
  floor(
    'platform',
    [],
    ['src/main/config', 'src/main/listening', 'src/main/programs', 'src/main/text-file', 'src/trust'],
  ),
  floor('clusters', ['platform'], [], ['better-sqlite3']),
  floor(
    'hosts',
    ['platform', 'clusters'],
    ['src/main/docker', 'src/main/installed', 'src/main/kubernetes', 'src/main/ssh', 'src/main/terminal'],
    ['ipaddr.js'],
  ),
  floor('access', ['platform', 'clusters']),
  floor('operations', [...BASE, 'access'], ['src/main/ssh']),
  floor(
    'engines',
    [...BASE, 'operations'],
    ['src/main/docker', 'src/main/kubernetes', 'src/main/ssh', 'src/main/text-file', 'src/trust'],
    [...CLIENTS, 'croner'],
  ),
  floor('foresight', [...BASE, 'engines']),
  floor('diagnosis', [...BASE, 'operations', 'engines'], ['src/main/docker', 'src/main/kubernetes', 'src/main/ssh']),
  floor(
    'alerting',
    [...BASE, 'access', 'operations', 'engines', 'foresight', 'diagnosis'],
    ['src/main/config', 'src/main/programs', 'src/main/text-file'],
    ['nodemailer'],
  ),
  floor('sites', ['platform', 'hosts', 'access', 'engines', 'alerting'], ['src/main/remote', 'src/main/ssh']),
  // It makes the keys of its clusters, is their client, and tries its tuning advice in the simulator.
  floor(
    'managed',
    [...BASE, 'operations', 'engines', 'alerting'],
    [
      'src/managed/core',
      'src/managed/runtime/client',
      'src/managed/runtime/handshake',
      'src/managed/runtime/signer',
      'src/managed/sim',
      'src/managed/theory',
      'src/trust',
    ],
    ['shamir-secret-sharing'],
  ),
  floor(
    'traffic',
    [...BASE, 'operations', 'engines', 'alerting', 'managed'],
    ['src/main/config', 'src/main/listening', 'src/main/ssh', 'src/trust'],
    ['dns-packet', 'ipaddr.js'],
  ),
  floor(
    'functions',
    [...BASE, 'access', 'operations', 'engines', 'alerting', 'traffic'],
    ['src/main/config', 'src/main/installed', 'src/main/ssh', 'src/main/text-file'],
    ['better-sqlite3', 'croner'],
  ),
  floor(
    'maintenance',
    [...BASE, 'access', 'operations', 'engines', 'alerting', 'traffic'],
    ['src/main/config', 'src/main/ssh'],
  ),
  floor('readiness', [...BASE, 'operations', 'engines', 'diagnosis', 'alerting'], ['src/main/ssh']),
  floor('recordings', [...BASE, 'access', 'operations', 'engines', 'diagnosis', 'alerting']),
  floor('setup', [...BASE, 'operations', 'engines', 'diagnosis'], ['src/main/ssh']),
]
const floorRow = ({ name, needs, outside, pkg }) =>
  row(`${CONSOLE}/${name}`, [...GROUND, ...needs.map((each) => `${CONSOLE}/${each}`), ...outside], true, [
    'valibot',
    ...pkg,
  ])
/** A folder of the top, which spans the modules. */
const topRow = (name, pkg = [], outside = []) =>
  row(`${CONSOLE}/${name}`, [...GROUND, CONSOLE, 'src/main/config', 'src/main/docker', ...outside], true, [
    'valibot',
    ...pkg,
  ])
/** Quorate's own clusters. Whatever is no insider imports only the entry; an insider's row says what else it may. */
export const WING = {
  dir: 'src/managed',
  entry: 'src/managed/index.ts',
  insiders: [
    'src/managed',
    'src/main/agent',
    'src/main/cli/managed',
    `${CONSOLE}/managed`,
    `${R}/components/simulation`,
    `${R}/composables/simulation`,
    ...['lab', 'shards', 'simulator', 'theory', 'transactions'].map((page) => `${R}/features/${page}`),
  ],
}
/** Pairs of folders of which neither imports the other. */
export const APART = [['mariadb', 'mysql'].map((id) => `${CONSOLE}/engines/drivers/${id}`)]
export const LAYERS = [
  row('src/core/base', []),
  row('src/core/observation', ['src/core/base']),
  row('src/core/quorum', ['src/core/base']),
  row('src/core/*', [...WORDS, 'src/core/quorum']),
  row('src/core/formation', [...WORDS, 'src/core/quorum'], false, ['ipaddr.js']),
  row('src/core/leadership', [...WORDS, 'src/core/observe']),
  // Certificates and key exchange, for the console's listeners and for members.
  row('src/trust', WORDS, true),
  row('src/managed', ['src/managed/core']),
  row('src/managed/core/machine', ['src/core/base', 'src/core/observation']),
  row('src/managed/core/*', [...WORDS, 'src/managed/core/machine', 'src/core/quorum']),
  row('src/managed/core/raft', [...WORDS, 'src/managed/core/log', 'src/managed/core/machine', 'src/core/quorum']),
  row('src/managed/core/replication/ordered', [...WORDS, 'src/managed/core/log', 'src/managed/core/machine']),
  row('src/managed/core/checker', ['src/core/base']),
  row('src/managed/core/clock', ['src/core/base']),
  row('src/managed/core/statemachine', ['src/core/base', 'src/managed/core/clock']),
  row('src/managed/core/shards', [...WORDS, 'src/managed/core/machine', 'src/managed/core/statemachine']),
  row('src/managed/core/client', [
    ...WORDS,
    ...['machine', 'pbft', 'shards', 'statemachine', 'wire'].map((name) => `src/managed/core/${name}`),
  ]),
  // The state of keys is what both stores share.
  row('src/managed/core/replication/*', [
    ...WORDS,
    'src/managed/core/clock',
    'src/managed/core/machine',
    'src/core/quorum',
    'src/managed/core/replication/keys',
    'src/managed/core/statemachine',
  ]),
  row('src/managed/core/protocols', [
    'src/core/base',
    'src/managed/core/machine',
    ...['raft', 'paxos', 'pbft', 'replication/ordered', 'replication/quorum', 'replication/multi-primary'].map(
      (name) => `src/managed/core/${name}/description`,
    ),
  ]),
  row(
    'src/contract',
    [
      ...WORDS,
      'src/core/activity',
      'src/core/foresight',
      'src/core/host',
      'src/core/log-files',
      'src/core/mesh',
      'src/core/observe',
    ],
    false,
    ['valibot'],
  ),
  // Streams files and archives into a digest, for the command line and the window.
  row('src/log-reader', ['src/contract', 'src/core/base', 'src/core/log-files'], false, [
    '@openpgp/unbzip2-stream',
    '@zip.js/zip.js',
    'crc-32',
    'js-sha256',
    'modern-tar',
    'pako',
  ]),
  // Both ends of the contract, for every transport.
  row('src/wire', ['src/contract', 'src/core/base'], false, ['valibot']),
  row('src/managed/runtime/ports', [...CORES]),
  row('src/managed/runtime/driver', [...CORES, 'src/managed/runtime/ports']),
  row('src/managed/runtime/shards', [...CORES, 'src/managed/runtime/ports', 'src/managed/runtime/driver']),
  row(
    'src/managed/runtime/*',
    [...CORES, 'src/managed/runtime/ports', 'src/managed/runtime/handshake', 'src/trust'],
    true,
  ),
  row('src/managed/runtime/wal', [...CORES, 'src/managed/runtime/ports']),
  row('src/managed/runtime/disk', [...CORES, 'src/managed/runtime/ports', 'src/managed/runtime/wal'], true),
  row('src/main/agent', [...CORES, 'src/managed/runtime', 'src/contract', 'src/trust'], true),
  row(
    'src/managed/sim',
    [
      ...CORES,
      'src/managed/runtime/ports',
      'src/managed/runtime/driver',
      'src/managed/runtime/shards',
      'src/managed/runtime/wal',
    ],
    false,
    ['crc-32'],
  ),
  row('src/managed/theory', [...CORES, 'src/managed/sim']),
  row(
    'src/main',
    ['src/contract', 'src/core/base', 'src/main/desktop', 'src/main/installed', 'src/main/terminal'],
    true,
    ['electron'],
  ),
  row('src/main/installed', [], true),
  // Starts the programs that users name, and tells whether a process still runs.
  row('src/main/programs', [], true, ['cross-spawn']),
  // The only writer of standard output and standard error.
  row('src/main/terminal', ['src/core/base'], true, ['get-east-asian-width']),
  // The one reader of users' files.
  row('src/main/text-file', ['src/core/base'], true, ['yaml']),
  // The configuration file. A section may use the parsers and types of the domain that it configures.
  row('src/main/config', ['src/contract', 'src/core', 'src/trust', 'src/main/console', 'src/main/text-file'], true, [
    '@valibot/to-json-schema',
    'valibot',
    'yaml',
  ]),
  // The JSON that the command line and the HTTP API share.
  row('src/main/public-json', ['src/contract', 'src/core', 'src/main/console/engines/messages']),
  row('src/main/static-files', ['src/contract'], true),
  row(
    'src/main/desktop',
    [
      'src/contract',
      'src/core/base',
      'src/core/observe/condition',
      'src/main/console/platform/data-directory/format',
      'src/main/installed',
      'src/main/programs',
      'src/main/static-files',
      'src/main/terminal',
      'src/main/text-file',
    ],
    true,
    ['electron', 'valibot'],
  ),
  ...FLOORS.map(floorRow),
  topRow('archive', ['modern-tar'], ['src/log-reader/bytes', 'src/log-reader/tar']),
  topRow('cluster-spec'),
  topRow('config'),
  topRow('doctor', ['better-sqlite3']),
  // The one client for outgoing HTTP and WebSockets.
  row('src/main/outgoing', ['src/contract/loopback', 'src/core/base', 'src/main/text-file'], true, ['socks', 'ws']),
  // What every HTTP port has.
  row('src/main/listening', ['src/trust'], true),
  // The one client of a server. The command line and sites use it.
  row(
    'src/main/remote',
    ['src/contract', 'src/core', 'src/trust', 'src/wire', 'src/main/outgoing', 'src/main/text-file'],
    true,
    ['ws'],
  ),
  // How a host is reached: configuration, known keys, connections. The console and the command line use it.
  row('src/main/ssh', ['src/contract', 'src/core', 'src/main/programs', 'src/main/text-file'], true, [
    'ssh2',
    'valibot',
  ]),
  // How a Docker daemon and its containers are reached.
  row(
    'src/main/docker',
    ['src/contract', 'src/core', 'src/main/outgoing', 'src/main/ssh', 'src/main/text-file'],
    true,
    ['valibot'],
  ),
  // How a Kubernetes cluster is reached: kubeconfig, API, port-forward. It shares the socket files of SSH tunnels.
  row(
    'src/main/kubernetes',
    [
      'src/contract',
      'src/core',
      'src/main/outgoing',
      'src/main/programs',
      'src/main/ssh/tunnels',
      'src/main/text-file',
      'src/trust',
    ],
    true,
    ['valibot', 'ws'],
  ),
  row(
    'src/main/console',
    [
      'src/contract',
      'src/core',
      'src/wire',
      'src/main/config',
      'src/main/console',
      'src/main/docker',
      'src/main/kubernetes',
      'src/main/outgoing',
      'src/main/ssh',
      'src/main/terminal',
    ],
    true,
    ['valibot', 'electron'],
  ),
  row(
    'src/main/serve',
    [
      'src/contract',
      'src/core',
      'src/trust',
      'src/wire',
      'src/main/config',
      'src/main/console',
      'src/main/installed',
      'src/main/listening',
      'src/main/outgoing',
      'src/main/public-json',
      'src/main/static-files',
      'src/main/terminal',
      'src/main/text-file',
    ],
    true,
    ['@valibot/to-json-schema', 'ipaddr.js', 'openid-client', 'ws', 'valibot'],
  ),
  row(
    'src/main/cli',
    [
      'src/contract',
      'src/core',
      'src/log-reader',
      'src/wire',
      'src/managed/core',
      'src/managed/sim',
      'src/managed/theory',
      'src/main/docker',
      'src/main/kubernetes',
      'src/main/programs',
      'src/main/ssh',
      'src/main/terminal',
      'src/managed/runtime/client',
      'src/managed/runtime/driver',
      'src/managed/runtime/ports',
      'src/managed/runtime/signer',
      'src/trust',
      'src/main/config',
      'src/main/console',
      'src/main/remote',
      'src/main/public-json',
      'src/main/serve',
      'src/main/installed',
      'src/main/text-file',
    ],
    true,
    ['commander', 'ws', 'valibot', 'yaml'],
  ),
  row(
    'src/main/cli/mcp',
    [
      'src/contract',
      'src/core',
      'src/main/cli',
      'src/main/console/engines/messages',
      'src/main/public-json',
      'src/main/terminal',
    ],
    true,
    ['@modelcontextprotocol/server', '@valibot/to-json-schema', 'commander', 'valibot'],
  ),
  row('src/preload', ['src/contract'], false, ['electron']),
  row(`${R}/ui`, ['src/core/base'], false, ['vue', 'reka-ui', 'lucide-vue-next']),
  // Ambient types only; every folder below has a row of its own.
  row(R, [], false, ['vue']),
  row(`${R}/bridge`, ['src/contract', 'src/core/base', 'src/wire'], false, []),
  // A console made up in the page, for development and tests: it derives its alerts and events as the real one does.
  row(`${R}/bridge/fake`, ['src/contract', 'src/core', 'src/wire', `${R}/bridge`], false, []),
  row(`${R}/composables`, ['src/contract', 'src/core', 'src/wire', `${R}/bridge`, `${R}/ui`], false, [
    'vue',
    'vue-router',
    'pinia',
    'chart.js',
  ]),
  // Parts of pages that several features show.
  row(`${R}/components`, FEATURE_MAY, false, VUE),
  row(`${R}/components/simulation`, [...FEATURE_MAY, 'src/managed/sim'], false, VUE),
  // The simulator runs in a worker of the window.
  row(
    `${R}/composables/simulation`,
    ['src/contract', ...CORES, 'src/managed/sim', 'src/managed/theory', `${R}/composables`, `${R}/ui`],
    false,
    VUE,
  ),
  row(`${R}/features/simulator`, [...FEATURE_MAY, 'src/managed/sim'], false, VUE),
  row(`${R}/features/theory`, [...FEATURE_MAY, 'src/managed/sim', 'src/managed/theory'], false, VUE),
  row(`${R}/features/alerts`, [...FEATURE_MAY, 'src/log-reader'], false, [...VUE, '@tanstack/vue-virtual']),
  row(`${R}/features/guide`, FEATURE_MAY, false, [...VUE, 'marked']),
  row(`${R}/features/*`, FEATURE_MAY, false, [...VUE, 'chart.js', '@tanstack/vue-virtual', 'reka-ui']),
  row(`${R}/app`, ['src/contract', 'src/core', 'src/log-reader', 'src/wire', R], false, [
    ...VUE,
    'reka-ui',
    '@fontsource-variable/inter',
    '@fontsource-variable/jetbrains-mono',
  ]),
]

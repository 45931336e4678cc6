// Current versions of the engines, from conda-forge or from their makers' packages. Debian's own are in packages.mjs.
import { existsSync, rmSync } from 'node:fs'
import path from 'node:path'
import { SetupFailure } from './failure.mjs'
import { findCommand } from './packages.mjs'
import { cacheDirectory, inRoot } from './places.mjs'
import { run } from './run.mjs'
import { say, withProgress } from './say.mjs'

const INSTALL_TIMEOUT_MS = 1_200_000

// A source returns the commands that put a package's programs into PREFIX/bin.
const condaForge = (name, version, prefix) => [
  ['micromamba', 'create', '-q', '-y', '-p', prefix, '-c', 'conda-forge', `${name}=${version}`],
]

/** The version is also pinned in go/NAME-X.Y/go.mod. `go install` would reject etcd, for its `replace` directives. */
function goModule(name, version, prefix) {
  const folder = inRoot('scripts/setup/go', `${name}-${version.replace(/\.\d+$/, '')}`)
  return [['go', 'build', '-C', folder, '-ldflags=-s -w', '-o', `${prefix}/bin/${name}`, 'tool']]
}

const driverOf = (patroni) => (patroni.startsWith('2.') ? 'psycopg2-binary==2.9.9' : 'psycopg[binary]==3.3.11')

/** With the system's Python, because the user `postgres` cannot run one in root's home. */
const patroniFromPyPi = (_name, version, prefix) => [
  ['/usr/bin/python3', '-m', 'venv', `${prefix}/venv`],
  [`${prefix}/venv/bin/pip`, 'install', '-q', `patroni[etcd3]==${version}`, driverOf(version)],
  ['install', '-D', '-t', `${prefix}/bin`, `${prefix}/venv/bin/patroni`, `${prefix}/venv/bin/patronictl`],
]

const natsFromGo = (name, version, prefix) => [
  ['env', `GOBIN=${prefix}/bin`, 'go', 'install', '-ldflags=-s -w', `github.com/nats-io/${name}/v2@v${version}`],
]

/** By default, Maven only warns of a wrong checksum. */
const MAVEN = ['mvn', '--batch-mode', '--quiet', '--strict-checksums']

/** Copies the jars that maven/NAME/pom.xml depends on. They get their place last, so that a cut download is redone. */
const mavenJars = (name, version, prefix) => [
  [
    ...MAVEN,
    `--file=${inRoot('scripts/setup/maven', name, 'pom.xml')}`,
    `-Dengine.version=${version}`,
    `-DoutputDirectory=${prefix}/jars`,
    `-DmarkersDirectory=${prefix}/markers`,
    'org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies',
  ],
  ['mv', `${prefix}/jars`, `${prefix}/bin`],
]

/** Elastic's minimal distribution: the server with its transport and its security module. */
const elasticsearchFromMaven = (name, version, prefix) => [
  [
    ...MAVEN,
    `-Dartifact=org.elasticsearch.distribution.integ-test-zip:${name}:${version}:zip`,
    `-DoutputDirectory=${prefix}`,
    'org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy',
  ],
  ['unzip', '-q', '-o', `${prefix}/${name}-${version}.zip`, '-d', prefix],
  ['rm', `${prefix}/${name}-${version}.zip`],
  ['chmod', '-R', 'a+rX', prefix],
  ['ln', '-s', `${name}-${version}/bin`, `${prefix}/bin`],
]

/** The operator and its release manifest. Without optimization, it builds in about six minutes of one core. */
function cloudNativePgFromGo(_name, version, prefix) {
  const module = 'github.com/cloudnative-pg/cloudnative-pg'
  const flags = ['-gcflags=all=-N -l -dwarf=false', '-ldflags=-s -w']
  const manifest = `${module}@v${version}/releases/cnpg-${version}.yaml`
  return [
    ['env', `GOBIN=${prefix}/bin`, 'go', 'install', ...flags, `${module}/cmd/manager@v${version}`],
    ['sh', '-c', 'cp "$(go env GOMODCACHE)/$1" "$2"', 'sh', manifest, `${prefix}/release.yaml`],
  ]
}

/** Not among `CURRENT_VERSIONS`, so that only their own nightly parts install them. */
const TOOL_VERSIONS = { cloudnativepg: '1.30.2', 'docker-compose': '5.5.1' }

export const CURRENT_VERSIONS = {
  etcd: '3.7.4',
  'nats-server': '2.15.3',
  patroni: '4.1.5',
  mongodb: '8.3.7',
  'mysql-server': '9.6.0',
  'mysql-client': '9.6.0',
  'kubernetes-server': '1.34.3',
  'kubernetes-client': '1.34.3',
  'kubernetes-helm': '4.2.0',
  postgresql: '18.6',
  'redis-server': '8.8.0',
  'valkey-server': '9.1.0',
  'rabbitmq-server': '4.2.5',
  kafka: '4.4.0',
  consul: '1.7.3',
  nomad: '1.11.3',
  opensearch: '3.5.0',
  elasticsearch: '8.19.21',
  vault: '2.0.1',
}

/** Earlier release lines that are still widely run. `ENGINE_VERSIONS=previous` selects them. */
export const PREVIOUS_VERSIONS = { etcd: '3.5.37', kafka: '3.9.2', 'mysql-server': '8.4.2' }

/** The oldest in common use: Patroni's and Spilo's images still have this line, whose Status lacks several fields. */
export const OLDEST_ETCD = '3.3.15'

/** Tested beside `OLDEST_VERSIONS`. */
export const LINGERING_VERSIONS = { etcd: OLDEST_ETCD, postgresql: '14.1' }

/** Of the versions that the drivers accept, the oldest that a source has. `ENGINE_VERSIONS=oldest` selects them. */
export const OLDEST_VERSIONS = {
  etcd: '3.1.12',
  postgresql: '12.2',
  patroni: '2.0.0',
  'redis-server': '6.2.5',
  mongodb: '4.2.15',
  'mysql-server': '8.0.29',
  'rabbitmq-server': '3.8.12',
  zookeeper: '3.5.5',
  kafka: '2.4.0',
  'nats-server': '2.2.0',
  opensearch: '2.19.1',
  elasticsearch: '7.10.0',
  'kubernetes-server': '1.17.2',
  consul: '1.7.3',
  nomad: '1.3.14',
  vault: '1.19.0',
}

const SELECTED_VERSIONS = {
  ...CURRENT_VERSIONS,
  ...TOOL_VERSIONS,
  ...(process.env.ENGINE_VERSIONS === 'previous' && PREVIOUS_VERSIONS),
  ...(process.env.ENGINE_VERSIONS === 'oldest' && OLDEST_VERSIONS),
}

/** Debian's versions of these are years old, and conda-forge has no newer ones. All tests use the makers' instead. */
const FROM_MAKERS = { etcd: goModule, 'nats-server': goModule, patroni: patroniFromPyPi }

const SOURCES = {
  ...FROM_MAKERS,
  [`etcd ${OLDEST_ETCD}`]: condaForge,
  [`etcd ${OLDEST_VERSIONS.etcd}`]: condaForge,
  [`nats-server ${OLDEST_VERSIONS['nats-server']}`]: natsFromGo,
  kafka: mavenJars,
  zookeeper: mavenJars,
  elasticsearch: elasticsearchFromMaven,
  cloudnativepg: cloudNativePgFromGo,
}

/** What test:full installs: those, and the engines of which Debian has no package. */
export const CI_ENGINES = [
  ...Object.keys(FROM_MAKERS),
  'consul',
  'kafka',
  'kubernetes-server',
  'mongodb',
  'mysql-server',
  'vault',
]

/** Tests that run as root start some servers as other users, who cannot enter root's cache. */
const prefixOf = (name, version) =>
  path.join(
    process.getuid?.() === 0 ? '/opt/quorate-engines' : path.join(cacheDirectory(), 'engines'),
    `${name}-${version}`,
  )

/** The folder of a package's programs; null if it is not installed. */
export function currentPrograms(name, version = SELECTED_VERSIONS[name]) {
  const folder = path.join(prefixOf(name, version), 'bin')
  return existsSync(folder) ? folder : null
}

/** Puts the makers' engines before Debian's on this process's PATH, unless `ENGINE_VERSIONS=debian`. */
export function preferCurrentEngines() {
  if (process.env.ENGINE_VERSIONS === 'debian') return
  const folders = Object.keys(FROM_MAKERS).flatMap((name) => currentPrograms(name) ?? [])
  process.env.PATH = [...new Set([...folders, ...(process.env.PATH ?? '').split(path.delimiter)])].join(path.delimiter)
}

/** Returns why it failed, or null. */
async function install(name, version) {
  const env = { ...process.env, CGO_ENABLED: '0', GOFLAGS: '-buildvcs=false', PIP_DISABLE_PIP_VERSION_CHECK: '1' }
  const source = SOURCES[`${name} ${version}`] ?? SOURCES[name] ?? condaForge
  for (const [command, ...args] of source(name, version, prefixOf(name, version))) {
    if (findCommand(command) === undefined) return `${command} is missing.`
    const { code, text } = await run(command, args, { env, timeoutMs: INSTALL_TIMEOUT_MS })
    if (code !== 0) return text.trim().split('\n').at(-1)
  }
  return null
}

/** Installs what is missing, and returns what still is. Tests of that take Debian's version, or skip. */
export async function ensureCurrentEngines(names = Object.keys(CURRENT_VERSIONS), versions = SELECTED_VERSIONS) {
  const missing = []
  for (const name of names.filter((each) => currentPrograms(each, versions[each]) === null)) {
    const spec = `${name} ${versions[name]}`
    const failure = await withProgress(`Installing ${spec}`, () => install(name, versions[name]))
    if (failure === null) continue
    rmSync(prefixOf(name, versions[name]), { recursive: true, force: true })
    say.note(`${spec} was not installed: ${failure}`)
    missing.push(spec)
  }
  return missing
}

/** Throws if one cannot be installed, since its tests would pass on another version. */
export async function requirePreviousEngines() {
  const missing = await ensureCurrentEngines(Object.keys(PREVIOUS_VERSIONS), PREVIOUS_VERSIONS)
  if (missing.length > 0)
    throw new SetupFailure(`Not installed: ${missing.join(', ')}.`, 'install Go, Maven and micromamba, and try again.')
}

// What the parts guard. A guard is a file, a folder with all below it, or FOLDER/* for only the files directly in it.
import { readdirSync } from 'node:fs'
import path from 'node:path'
import { inRoot } from '../setup/places.mjs'

export const isGuarded = (file, guards) =>
  guards.includes(`${path.posix.dirname(file)}/*`) ||
  guards.some((guard) => file === guard || file.startsWith(`${guard}/`))

const under =
  (folder) =>
  (...names) =>
    names.map((name) => `${folder}/${name}`)
const foldersIn = (folder) =>
  readdirSync(inRoot(folder), { withFileTypes: true }).flatMap((each) => (each.isDirectory() ? each.name : []))

export const core = under('src/core')
export const main = under('src/main')
export const modules = under('src/main/console')

const ENGINES = 'src/main/console/engines'
export const ALL_DRIVERS = `${ENGINES}/drivers`
const DRIVER_NAMES = foldersIn(ALL_DRIVERS)
/** The engines that have several folders, or one of another name. */
const DRIVER_FOLDERS = {
  consul: ['consul', 'hashicorp'],
  kubernetes: ['k8s'],
  mariadb: ['mariadb', 'mysql-family'],
  mysql: ['mysql', 'mysql-family'],
  nomad: ['nomad', 'hashicorp'],
  patroni: ['patroni', 'postgres'],
  sentinel: ['redis'],
  vault: ['vault', 'hashicorp'],
}

export const drivers = (...engines) => under(ALL_DRIVERS)(...engines.flatMap((each) => DRIVER_FOLDERS[each] ?? each))

/** The drivers that a name such as `postgres-data` mentions. */
export const driversNamedIn = (name) =>
  drivers(...name.split('-').filter((word) => word in DRIVER_FOLDERS || DRIVER_NAMES.includes(word)))

export const DATABASES = drivers('patroni', 'mariadb', 'mysql', 'mongodb', 'redis')
/** From a poll to the summary, without the drivers. */
export const OBSERVING = [
  ...under(ENGINES)('*', ...foldersIn(ENGINES).filter((name) => name !== 'drivers')),
  ...modules('clusters'),
  ...core('*', 'activity', 'backlog', 'observation', 'observe', 'progress', 'quorum'),
]
/** What a tape replaces, besides each driver's own client. */
export const CLIENTS = [`${ENGINES}/connection`, ...main('outgoing')]
export const OPERATING = modules('maintenance', 'operations')
export const ROUTING = [...modules('traffic'), ...core('mesh', 'observe')]
export const HOSTS = [...modules('hosts'), ...main('ssh'), ...core('host')]
export const SERVING = [
  ...modules('*', 'access', 'alerting', 'archive', 'cluster-spec', 'config', 'doctor', 'platform', 'recordings'),
  ...main('config', 'listening', 'outgoing', 'public-json', 'serve'),
]
export const WINDOW = ['src/renderer', 'src/preload', ...main('*', 'desktop', 'static-files')]
export const SIMULATOR = ['src/managed/core', 'src/managed/sim', 'test/simulation']
export const MEMBERS = [
  'src/main/agent',
  'src/managed/core',
  'src/managed/runtime',
  'src/trust',
  'test/integration/support',
]
export const MANAGED = [...MEMBERS, 'src/managed/*', ...modules('managed'), ...main('cli/managed')]

/** What starts real engines. */
export const LOOPBACK = [
  'test/recipes',
  'test/integration/engines/support',
  'test/integration/support',
  'scripts/setup/engines.mjs',
]
export const BED = [...LOOPBACK, 'test/bed/*', 'test/bed/engines']

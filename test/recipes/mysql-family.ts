/** MariaDB, Galera, MySQL and Group Replication. Options are flags, whose dashes an option file omits. */
import path from 'node:path'
import { grantsOf, operatorGrantsOf } from '../integration/engines/support/grants'
import { programsOf } from '../integration/engines/support/versions'
import type { Place } from './place'

export const GALERA_PROVIDER = '/usr/lib/galera/libgalera_smm.so'
const MYSQLD = path.join(programsOf('mysql-server') ?? '', 'mysqld')
export const SMALL_MARIADB = [
  '--innodb-buffer-pool-size=16M',
  '--innodb-log-file-size=8M',
  '--key-buffer-size=128K',
  '--aria-pagecache-buffer-size=1M',
]
export const SMALL_MYSQL = [
  '--innodb-buffer-pool-size=16M',
  '--loose-innodb-redo-log-capacity=8M',
  '--innodb-log-buffer-size=1M',
  '--innodb-doublewrite=OFF',
  '--mysqlx=OFF',
]

export async function installMariadb(place: Place, options: readonly string[]): Promise<void> {
  await place.run(['mariadb-install-db', '--no-defaults', ...SMALL_MARIADB, ...options, '--skip-test-db'])
}

interface Installation {
  readonly dataDir: string
  readonly options: readonly string[]
  /** Of the users that the docs describe. */
  readonly password: string
  readonly statements: readonly string[]
}

/** Makes a data directory that can be copied: each copy draws its own UUID. */
export async function installMysql(
  place: Place,
  { dataDir, options, password, statements }: Installation,
): Promise<void> {
  const file = path.join(dataDir, '../users.sql')
  place.write(file, [
    ...statements,
    ...grantsOf('mysql', /^(CREATE|GRANT) /, password),
    ...operatorGrantsOf('mysql', password),
  ])
  const initialise = ['--initialize-insecure', '--skip-log-bin', `--datadir=${dataDir}`, `--init-file=${file}`]
  await place.run([MYSQLD, '--no-defaults', ...SMALL_MYSQL, ...options, ...initialise])
  await place.run(['rm', `${dataDir}/auto.cnf`])
}

export interface Server {
  /** A later one overrides an earlier one. */
  readonly options: readonly string[]
  /** The option file. Without one, MySQL also ignores its persisted variables. */
  readonly file?: string
  /** The options stay on the command line, and the file is empty. */
  readonly isFileEmpty?: boolean
}

function serve<Spawned>(place: Place<Spawned>, program: string, { options, file, isFileEmpty }: Server): Spawned {
  if (file === undefined) return place.serve([program, '--no-defaults', ...options])
  place.write(file, isFileEmpty ? [] : ['[mysqld]', ...options.map((option) => option.replace(/^--/, ''))])
  return place.serve([program, `--defaults-file=${file}`, ...(isFileEmpty ? options : [])])
}

export const serveMariadb = <Spawned>(place: Place<Spawned>, server: Server): Spawned =>
  serve(place, 'mariadbd', { ...server, options: [...SMALL_MARIADB, ...server.options] })

export const serveMysql = <Spawned>(place: Place<Spawned>, server: Server): Spawned =>
  serve(place, MYSQLD, {
    ...server,
    options: [...SMALL_MYSQL, '--gtid-mode=ON', '--enforce-gtid-consistency=ON', ...server.options],
  })

/** A node without `seeds` bootstraps a cluster. */
export const galeraOptions = (address: string, seeds: readonly string[], providerOptions: string): string[] => [
  '--binlog-format=ROW',
  '--wsrep-on=ON',
  `--wsrep-provider=${GALERA_PROVIDER}`,
  `--wsrep-provider-options=${providerOptions}`,
  `--wsrep-node-address=${address}`,
  `--wsrep-cluster-address=gcomm://${seeds.join()}`,
]

/** The names in `settings` lack the prefix `group-replication-`. */
export const groupOptions = (settings: Readonly<Record<string, string | number>>): string[] => [
  // Old packages of conda-forge have a wrong default.
  `--plugin-dir=${path.join(MYSQLD, '../../lib/plugin')}`,
  '--plugin-load-add=group_replication.so',
  ...Object.entries({ 'recovery-use-ssl': 'ON', 'start-on-boot': 'OFF', ...settings }).map(
    ([name, value]) => `--group-replication-${name}=${value}`,
  ),
]

interface Source {
  readonly host: string
  readonly port: number
  /** Of the user `copier`. */
  readonly password: string
}

const copierLogin = (password: string): string => `SOURCE_USER = 'copier', SOURCE_PASSWORD = "${password}"`

/** The statements that make a server of MariaDB a replica. */
export const followMariadb = (
  { host, port, password }: Source,
  position: 'slave_pos' | 'current_pos',
  channel = '',
): string =>
  `CHANGE MASTER '${channel}' TO MASTER_HOST = '${host}', MASTER_PORT = ${port}, MASTER_USER = 'copier', MASTER_PASSWORD = '${password}',
  MASTER_USE_GTID = ${position}, MASTER_CONNECT_RETRY = 1; START SLAVE '${channel}'`

export const followMysql = ({ host, port, password }: Source): string[] => [
  'SET GLOBAL super_read_only = 1',
  `CHANGE REPLICATION SOURCE TO SOURCE_HOST = '${host}', SOURCE_PORT = ${port}, ${copierLogin(password)}, SOURCE_SSL = 1,
  SOURCE_AUTO_POSITION = 1, SOURCE_CONNECT_RETRY = 1, SOURCE_RETRY_COUNT = 1000`,
  'START REPLICA',
]

export const setRecoveryLogin = (password: string): string =>
  `CHANGE REPLICATION SOURCE TO ${copierLogin(password)} FOR CHANNEL 'group_replication_recovery'`

export const BOOTSTRAP_GROUP = [
  'SET GLOBAL group_replication_bootstrap_group = ON',
  'START GROUP_REPLICATION',
  'SET GLOBAL group_replication_bootstrap_group = OFF',
]

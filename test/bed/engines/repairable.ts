/** Engines whose host commands come with the files that a repair needs, as detection would find them. */
import { programsOf } from '../../integration/engines/support/versions'
import type { Engine } from '../engine'
import { DATA } from '../host'
import { etcd } from './etcd'
import { galera, mariadb, mysql, mysqlGroup } from './mysql'
import { redis, sentinel } from './sentinel'

const BIN = '/run/bin'
const MY_CNF = { configFile: `${DATA}/my.cnf`, binDir: BIN }
const REDIS_FILES = { configFile: `${DATA}/redis-server.conf`, dataDir: DATA }
const MYSQL_PROGRAMS = [
  `${programsOf('mysql-server')}/mysqld`,
  ...['mysql', 'mysqlbinlog'].map((name) => `${programsOf('mysql-client')}/${name}`),
]

const withFiles = (
  engine: Engine,
  files: Engine['serviceOptions'],
  programs: readonly string[] = [],
  flags: readonly string[] = [],
): Engine => ({
  ...engine,
  serviceOptions: { ...files, logFiles: [`/run/services/${engine.service}.log`] },
  async start(db, settings) {
    for (const host of db.hosts)
      await host.run([`mkdir -p ${BIN}`, ...programs.map((each) => `ln -s ${each} ${BIN}`)].join('\n'))
    await engine.start(db, (member) => [...flags, ...settings(member)])
  },
})

export const REPAIRABLE = {
  mariadb: withFiles(mariadb, MY_CNF),
  galera: withFiles(galera, MY_CNF),
  mysql: {
    ...withFiles(mysql, MY_CNF, MYSQL_PROGRAMS),
    isInstalled: () => mysql.isInstalled() && programsOf('mysql-client') !== null,
  },
  mysqlGroup: withFiles(mysqlGroup, MY_CNF, MYSQL_PROGRAMS),
  redis: withFiles(redis, REDIS_FILES),
  sentinel: withFiles(sentinel, REDIS_FILES),
  etcd: withFiles(etcd, { dataDir: `${DATA}/etcd`, binDir: BIN }, ['$(command -v etcd)'], [`--data-dir=${DATA}/etcd`]),
}

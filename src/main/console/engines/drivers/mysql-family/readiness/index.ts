import type { EngineReadiness } from '#console/engines/engine'
import type { SqlControl } from '../operations/control'
import { CATALOGUE } from '../operations/set/catalogue'
import { readCatalog } from './catalog'
import { RULES } from './checks'
import { readServer } from './read'

export const READINESS: EngineReadiness<SqlControl> = {
  ...RULES,
  catalogue: CATALOGUE,
  certificate: { file: 'ssl_cert', directory: 'datadir' },
  configFiles: [
    'mysqld-auto.cnf',
    '/etc/my.cnf',
    '/etc/my.cnf.d',
    ...['my.cnf', 'conf.d', 'mysql.conf.d', 'mariadb.conf.d'].map((name) => `/etc/mysql/${name}`),
  ],
  read: readServer,
  readCatalog: ({ control, isLeader }, sheet) => readCatalog(control, sheet, isLeader),
}

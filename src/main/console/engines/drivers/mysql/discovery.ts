import type { EngineDiscovery } from '../../attach/discovery'
import { DISCOVERY as MARIADB } from '../mysql-family/discovery'
import { PUBLIC_KEY } from './spec'

export const DISCOVERY: EngineDiscovery = {
  image: { ...MARIADB.image, trustingOptions: { [PUBLIC_KEY]: 'any' } },
  traces: {
    ...MARIADB.traces,
    programs: ['mysqld'],
    files: ['/etc/mysql/mysql.conf.d/mysqld.cnf', '/etc/my.cnf.d/mysql-server.cnf', '/etc/my.cnf'],
  },
  readFile: (text) => (/^[ \t]*\[(client-)?(mariadb|server)/im.test(text) ? null : MARIADB.readFile(text)),
  tool: {
    ...MARIADB.tool,
    programs: ['mysql'],
    switches: { ...MARIADB.tool.switches, '--get-server-public-key': PUBLIC_KEY },
  },
}

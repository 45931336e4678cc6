import type { AtHand } from '../at-hand'

export const AT_HAND: AtHand = {
  traces: { programs: ['mariadbd', 'mysqld'], files: ['/etc/mysql/mariadb.conf.d/*server.cnf', '/etc/my.cnf.d/*server.cnf', '/etc/my.cnf'], port: /(?:^\s*|--)port\s*=\s*(\d+)/ },
}

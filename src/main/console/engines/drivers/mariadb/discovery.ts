import type { EngineDiscovery } from '../../attach/discovery'

export const DISCOVERY: EngineDiscovery = {
  traces: {
    programs: ['mariadbd', 'mysqld'],
    files: ['/etc/mysql/mariadb.conf.d/*server.cnf', '/etc/my.cnf.d/*server.cnf', '/etc/my.cnf'],
    port: /(?:^\s*|--)port\s*=\s*(\d+)/,
  },
  tool: {
    programs: ['mariadb', 'mysql'],
    flags: {
      '-h': 'host',
      '--host': 'host',
      '-P': 'port',
      '--port': 'port',
      '-u': 'user',
      '--user': 'user',
      '--ssl-mode': 'sslMode',
      '--ssl-ca': 'ca',
      '--ssl-cert': 'certificate',
      '--ssl-key': 'key',
      '-e': 'unused',
      '--execute': 'unused',
    },
    joinedFlags: { '-p': 'password', '--password': 'password' },
    switches: { '--ssl': 'tls', '--ssl-verify-server-cert': 'tls' },
    variables: { MYSQL_HOST: 'host', MYSQL_TCP_PORT: 'port', MYSQL_PWD: 'password' },
  },
}

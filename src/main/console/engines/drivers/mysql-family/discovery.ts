import type { EngineDiscovery } from '../../attach/discovery'
import { matchGroups, sourceTextAt, syntheticText, type ParsedSetting } from '../../attach/shell-parser'

const CLIENT_GROUPS = ['client', 'client-server', 'client-mariadb', 'mariadb-client', 'mysql']
const OPTIONS: Readonly<Record<string, string>> = {
  'ssl-ca': 'ca',
  'ssl-cert': 'certificate',
  'ssl-key': 'key',
  'ssl-mode': 'sslMode',
  ssl: 'tls',
}
/** A group, or an option whose value is quoted, ends at a comment, or is absent. */
const OPTION_LINE = /^[ \t]*(?:\[([^\]\n]+)\]|([\w-]+)(?:[ \t]*=[ \t]*(?:"(.*)"|'(.*)'|([^#\n]*[^#\s])))?)/m

/** Parses the client groups of an option file, such as ~/.my.cnf. */
function readFile(text: string): ParsedSetting[] | null {
  if (/dbname|sslmode/.test(text)) return null
  const settings: ParsedSetting[] = [['host', syntheticText('127.0.0.1')]]
  let [isClient, hasClient] = [false, false]
  for (const [group, option, ...values] of matchGroups(sourceTextAt(text), OPTION_LINE)) {
    const name = option?.text.replaceAll('_', '-') ?? ''
    const value =
      values.find((each) => each.text !== '') ??
      syntheticText(['ssl', 'get-server-public-key'].includes(name) ? 'true' : '')
    if (group?.text) isClient = CLIENT_GROUPS.includes(group.text.toLowerCase())
    else if (isClient) settings.push([Object.hasOwn(OPTIONS, name) ? (OPTIONS[name] ?? name) : name, value])
    else if (name === 'password') settings.push(['secret', value])
    hasClient ||= isClient
  }
  return hasClient ? settings : null
}

export const DISCOVERY = {
  image: {
    logins: [
      {
        user: 'root',
        passwords: ['MARIADB', 'MYSQL'].flatMap((name) => [`${name}_ROOT_PASSWORD`, `${name}_MASTER_ROOT_PASSWORD`]),
        mayBeEmpty: true,
      },
    ],
  },
  traces: {
    programs: ['mariadbd', 'mysqld'],
    files: ['/etc/mysql/mariadb.conf.d/*server.cnf', '/etc/my.cnf.d/*server.cnf', '/etc/my.cnf'],
    port: /(?:^\s*|--)port\s*=\s*(\d+)/,
    whileJoining: { clientPort: 3306, peerPorts: [4567, 4568, 4444] },
    layout: {
      units: /mysql|mariadb/,
      dataMarker: 'ibdata1',
      imageDataDir: '/var/lib/mysql',
      worksInData: true,
      dataDir: /(?:^\s*|--)datadir *= *["']?([^\s"']+)/,
      logFile: /(?:^\s*|--)log[-_]error *= *["']?(\/[^\s"']+)/,
    },
  },
  readFile,
  tool: {
    programs: ['mariadb'],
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
} satisfies EngineDiscovery

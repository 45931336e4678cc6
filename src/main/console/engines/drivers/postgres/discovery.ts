import type { EngineDiscovery } from '../../attach/discovery'
import {
  matchGroups,
  sliceSource,
  sourceTextAt,
  syntheticText,
  type SourceText,
  type ParsedSetting,
} from '../../attach/shell-parser'
import { parsePgpass } from './pgpass'
import { clusterOfPod, CLUSTERS } from './cloudnativepg/address'

/** libpq's `keyword = value`. The value may be in single quotes, with quotes escaped by a backslash. */
const PAIR = String.raw`(\w+)\s*=\s*(?:['‘]((?:\\.|[^'\\])*?)(?:'|’(?!\S))|([^\s'‘]\S*))`
const CONNECTION_STRING = new RegExp(String.raw`^\s*(?:${PAIR}(?:\s+|$))+$`)
/** Keywords that distinguish libpq settings from other files that have a host and a port. */
const LIBPQ_KEYWORDS = /^(host|hostaddr|dbname|sslmode)$/

const parseKeywordValues = (piece: SourceText): ParsedSetting[] =>
  matchGroups(piece, new RegExp(PAIR)).flatMap(([keyword, quoted, bare]): ParsedSetting[] => {
    const value = quoted?.text === '' ? bare : quoted
    return keyword && value ? [[keyword.text, { ...value, text: value.text.replace(/\\(.)/g, '$1') }]] : []
  })

/** Parses the first entry of a pg_service.conf. Values extend to the end of the line, and are not quoted. */
function parseServiceFile(text: string): ParsedSetting[] | null {
  const [first, ...later] = text.matchAll(/^[ \t]*\[([^\]\n]+)\][ \t]*\r?$/gm)
  // MariaDB's option files look the same.
  if (first === undefined || (/^(client|mysql|mariadb)\b/.test(first[1] ?? '') && !/dbname|sslmode/.test(text)))
    return null
  const entry = sliceSource(sourceTextAt(text), first.index, later[0]?.index)
  const settings = matchGroups(entry, /^[ \t]*(\w+)[ \t]*=[ \t]*(.*\S)/m).flatMap(([keyword, value]): ParsedSetting[] =>
    keyword && value ? [[keyword.text, value]] : [],
  )
  const others = matchGroups(sourceTextAt(text), /^[ \t]*password[ \t]*=[ \t]*(.*\S)/m)
    .flat()
    .map((value): ParsedSetting => ['secret', value])
  return [
    ['name', sourceTextAt(first[1] ?? '')],
    ...settings,
    ...others,
    ...later.map(([header]): ParsedSetting => ['ignored', syntheticText(header.trim())]),
  ]
}

export const DISCOVERY: EngineDiscovery = {
  image: {
    logins: [
      { user: 'postgres', passwords: ['POSTGRESQL_POSTGRES_PASSWORD', 'POSTGRES_POSTGRES_PASSWORD'] },
      {
        user: 'postgres',
        userVariables: ['POSTGRES_USER', 'POSTGRESQL_USERNAME', 'POSTGRESQL_USER'],
        passwords: ['POSTGRES_PASSWORD', 'POSTGRESQL_PASSWORD'],
        mayBeEmpty: true,
      },
    ],
  },
  resourceOfPod: clusterOfPod,
  resourceKind: CLUSTERS,
  traces: {
    programs: ['postgres', 'postmaster'],
    files: [
      '/etc/postgresql/*/*/postgresql.conf',
      '/var/lib/pgsql/data/postgresql.conf',
      '/var/lib/pgsql/*/data/postgresql.conf',
    ],
    port: /(?:^\s*port\s*=?|[ -]port=| -p)\s*'?(\d+)/,
    layout: {
      units: /postgres|patroni/,
      worksInData: true,
      dataDir: /(?: -D ?|\bPGDATA=|^\s*data_directory\s*=\s*')([^\s']+)/,
      logDir: /^\s*"?log_directory"?\s*[=:]\s*["']?([^\s"']+)/,
      dataMarker: 'global/pg_control',
      filesInData: ['postgresql.conf', 'postgresql.base.conf', 'postgresql.auto.conf'],
      // Debian's layout, unless Patroni has started the server.
      packaged(settings) {
        const [, version, name] =
          / config_file=\/etc\/postgresql\/([\d.]+)\/([\w.-]+)\/postgresql\.conf/.exec(settings) ?? []
        return version && name
          ? {
              logFile: `/var/log/postgresql/postgresql-${version}-${name}.log`,
              control: `pg_ctlcluster ${version} ${name}`,
            }
          : null
      },
    },
  },
  tool: {
    programs: ['psql', 'pg_isready'],
    operands: ['dbname', 'user'],
    flags: {
      '-h': 'host',
      '--host': 'host',
      '-p': 'port',
      '--port': 'port',
      '-U': 'user',
      '--username': 'user',
      '-d': 'dbname',
      '--dbname': 'dbname',
      ...Object.fromEntries(
        '-c --command -f --file -v --set --variable -o --output -L --log-file -P --pset -F --field-separator -R --record-separator -T --table-attr'
          .split(' ')
          .map((flag) => [flag, 'unused']),
      ),
    },
    variables: {
      PGHOST: 'host',
      PGHOSTADDR: 'hostaddr',
      PGPORT: 'port',
      PGUSER: 'user',
      PGPASSWORD: 'password',
      PGDATABASE: 'dbname',
      PGSSLMODE: 'sslmode',
      PGSSLROOTCERT: 'sslrootcert',
      PGSSLCERT: 'sslcert',
      PGSSLKEY: 'sslkey',
      PGSERVICE: 'service',
      PGPASSFILE: 'passfile',
    },
  },
  readFile: (text) => {
    const settings =
      parseServiceFile(text) ?? (CONNECTION_STRING.test(text) ? parseKeywordValues(sourceTextAt(text)) : null)
    return settings?.some(([keyword]) => LIBPQ_KEYWORDS.test(keyword)) === true ? settings : parsePgpass(text)
  },
  // `dbname` may be a whole URI or connection string.
  expandSetting: ([name, value]) => {
    if (name === 'dbname' && value.text.includes('://')) return [['address', value]]
    return (name === 'dbname' && value.text.includes('=') ? parseKeywordValues(value) : [[name, value] as const]).map(
      ([keyword, each]) => [keyword === 'hostaddr' ? 'host' : keyword, each],
    )
  },
}

import type { AtHand } from '../at-hand'
import { groupsIn, partOf, pieceAt, type Piece, type Setting } from '../pasted'

/** `keyword = value` of libpq; the value may stand in single quotes, with a backslash before a quote. */
const PAIR = String.raw`(\w+)\s*=\s*(?:'((?:\\.|[^'\\])*)'|([^\s']\S*))`
const CONNECTION_STRING = new RegExp(String.raw`^\s*(?:${PAIR}(?:\s+|$))+$`)
/** Of another file that has a host and a port, these would be missing. */
const OWN_KEYWORDS = /^(host|hostaddr|dbname|sslmode)$/

const pairsIn = (piece: Piece): Setting[] =>
  groupsIn(piece, new RegExp(PAIR)).flatMap(([keyword, quoted, bare]): Setting[] => {
    const value = quoted?.text === '' ? bare : quoted
    return keyword && value ? [[keyword.text, { ...value, text: value.text.replace(/\\(.)/g, '$1') }]] : []
  })

/** The first entry of a pg_service.conf. Values reach to the end of their line, and have no quotes. */
function serviceIn(text: string): Setting[] | null {
  const [first, second] = text.matchAll(/^[ \t]*\[([^\]\n]+)\][ \t]*\r?$/gm)
  if (first === undefined) return null
  const entry = partOf(pieceAt(text), first.index, second?.index)
  const settings = groupsIn(entry, /^[ \t]*(\w+)[ \t]*=[ \t]*(.*\S)/m).flatMap(([keyword, value]): Setting[] =>
    keyword && value ? [[keyword.text, value]] : [],
  )
  const others = groupsIn(pieceAt(text), /^[ \t]*password[ \t]*=[ \t]*(.*\S)/m)
    .flat()
    .map((value): Setting => ['secret', value])
  return [['name', pieceAt(first[1] ?? '')], ...settings, ...others]
}

export const AT_HAND: AtHand = {
  traces: {
    programs: ['postgres', 'postmaster'],
    files: [
      '/etc/postgresql/*/*/postgresql.conf',
      '/var/lib/pgsql/data/postgresql.conf',
      '/var/lib/pgsql/*/data/postgresql.conf',
    ],
    port: /(?:^\s*port\s*=?|[ -]port=| -p)\s*'?(\d+)/,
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
    const settings = serviceIn(text) ?? (CONNECTION_STRING.test(text) ? pairsIn(pieceAt(text)) : null)
    return settings?.some(([keyword]) => OWN_KEYWORDS.test(keyword)) === true ? settings : null
  },
  // The name of a database may be a whole address or connection string.
  unfold: ([name, value]) => {
    if (name === 'dbname' && value.text.includes('://')) return [['address', value]]
    return (name === 'dbname' && value.text.includes('=') ? pairsIn(value) : [[name, value] as const]).map(
      ([keyword, each]) => [keyword === 'hostaddr' ? 'host' : keyword, each],
    )
  },
}

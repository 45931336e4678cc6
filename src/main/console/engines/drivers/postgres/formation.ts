/** What a server declares about its place in a cluster. */
import * as v from 'valibot'
import { joinHostPort, splitHostPort } from '#core/base'
import { parseAddress, type AdvertisedPort, type Declaration, type PeerList } from '#core/formation'
import type { DeclarationSource, Formation, RejectionRule } from '../../formation'
import { addressesOf, parseConninfo } from './conninfo'
import type { PostgresControl } from './operations/control'
import { CONNINFO } from './queries'

const DEFAULT_PORT = 5432
const SYSTEM_IDENTIFIER = 'system_identifier'

const factsSchema = v.object({
  systemId: v.nullish(v.string()),
  port: v.nullish(v.string()),
  conninfo: v.nullish(v.string()),
})
type Facts = v.InferOutput<typeof factsSchema>

const QUERY = `select json_build_object('systemId', (select system_identifier::text from pg_control_system()),
  'port', current_setting('port'), 'conninfo', case when pg_is_in_recovery() then ${CONNINFO} end)::text`

/**
 * A server works in its data directory, whose control file begins with the system identifier. Of `primary_conninfo`,
 * only hosts and ports leave the host.
 */
const HOST_SCRIPT = String.raw`[ -n "$pid" ] && dir=$(as_owner readlink /proc/$pid/cwd) || exit 0
in_data() { as_reader "$dir" "$@" 2>/dev/null; }
echo "systemId $(in_data od -An -tu8 -N8 "$dir/global/pg_control" | tr -d ' ')"
echo "port $(in_data sed -n 4p "$dir/postmaster.pid")"
in_data ls "$dir/standby.signal" >/dev/null || exit 0
echo conninfo $(in_data grep -hE '^\s*primary_conninfo\b' "$dir/postgresql.conf" "$dir/postgresql.auto.conf" | tail -n 1 |
  sed -E "s/\\\\'/''/g; s/password *= *(''([^'\\\\]|\\\\+'*)*''|[^ ]*)//g; s#://.*@#://#; s/''//g" |
  grep -oE '\b(host|hostaddr|port) *= *[A-Za-z0-9_.:,-]+|postgres(ql)?://[][A-Za-z0-9_.:,-]+')`

async function readFacts({ inspect, onHost }: DeclarationSource): Promise<Facts> {
  const told = await inspect((control: PostgresControl) => control.read(QUERY, factsSchema)).catch(() => null)
  if (told !== null) return told
  const lines = ((await onHost(HOST_SCRIPT)) ?? '').matchAll(/^(systemId|port|conninfo) (.+)$/gm)
  return Object.fromEntries(Array.from(lines, ([, name = '', value]) => [name, value] as const))
}

/** Without a port, libpq takes the default. A socket directory is no address. */
function upstreamsOf(conninfo: string): PeerList {
  const entries = addressesOf(parseConninfo(conninfo)).flatMap(
    ({ host, port }) => parseAddress(joinHostPort(host, port || DEFAULT_PORT)) ?? [],
  )
  return { setting: 'primary_conninfo', purpose: 'replication', entries }
}

async function declare(source: DeclarationSource): Promise<Declaration> {
  const facts = await readFacts(source)
  const systemId = facts.systemId ?? source.observation?.extras[SYSTEM_IDENTIFIER]
  const port: AdvertisedPort = {
    purpose: 'replication',
    host: null,
    port: Number(facts.port) || splitHostPort(source.endpoint).port,
    setting: 'port',
    listenSetting: 'listen_addresses',
  }
  const peers = upstreamsOf(facts.conninfo ?? '')
  return {
    ports: [port],
    ...(peers.entries.length > 0 && { peers }),
    identity: typeof systemId === 'string' ? [{ setting: SYSTEM_IDENTIFIER, value: systemId }] : [],
  }
}

/** A standby and `pg_basebackup` repeat the reason that the server gave. */
const loggedByJoiner = ({ source }: RegExp): RegExp =>
  new RegExp(
    `(?:could not connect to the primary server|pg_basebackup: error): connection to server at "(?<peer>[^"]+)".*(?:${source})`,
  )

/** `loginSetting` holds the password of the replication user. */
export const rejectionsOf = (loginSetting: string): RejectionRule[] => [
  {
    refusal: 'replication',
    pattern: /^(?:no pg_hba\.conf entry for|pg_hba\.conf rejects) replication connection \w+ host "(?<peer>[^"]+)"/,
    setting: 'pg_hba.conf',
  },
  {
    refusal: 'replication',
    pattern: loggedByJoiner(/no pg_hba\.conf entry|pg_hba\.conf rejects/),
    isLoggedByJoiner: true,
    setting: 'pg_hba.conf',
  },
  {
    refusal: 'replication',
    pattern: loggedByJoiner(/to start WAL sender|to start walsender/),
    isLoggedByJoiner: true,
    setting: 'REPLICATION',
  },
  {
    refusal: 'login',
    pattern: loggedByJoiner(
      /authentication failed|no password supplied|role "[^"]*" (does not exist|is not permitted)/,
    ),
    isLoggedByJoiner: true,
    setting: loginSetting,
  },
  {
    refusal: 'certificate',
    pattern: loggedByJoiner(/requires a valid client certificate|SSL error: \w+ alert/),
    isLoggedByJoiner: true,
    setting: 'sslcert',
  },
]

export const FORMATION: Formation = {
  settings: [],
  isOutside: ({ groups: [group] }) => group?.role === 'standby' && group.leaderId === null && !group.isFedFromArchive,
  declare,
  rejections: rejectionsOf('primary_conninfo'),
}

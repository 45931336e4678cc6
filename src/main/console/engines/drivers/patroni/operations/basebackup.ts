/** A base backup for a member of Patroni, with the replication login that its host has. No password leaves the host. */
import { remedy, t, TextError, type Translations } from '#core/base'
import { shellQuote } from '#main/ssh/shell'
import type { Repair, Target } from '#console/operations/repair/hook'
import { readHost } from '#console/operations/repair/host'
import { rateOf } from '#console/operations/repair/replace-data'
import { hostStep } from '#console/operations/repair/steps'
import type { Step } from '#console/operations/verb'
import { splitEndpoint } from '#console/engines/connection/transport'
import { naming } from '#console/engines/naming'
import { formatConninfo, withoutSecrets, type Conninfo } from '../../postgres/conninfo'
import {
  backupScript,
  rateOption,
  readSizes,
  rehearsalScript,
  type Sizes,
} from '../../postgres/operations/repair/basebackup'
import { RESTORE_OWN, type OwnFiles } from '../../postgres/operations/repair/own-files'
import { readOwn } from '../../postgres/operations/repair/source'
import { databaseOf } from './casualties'
import { configFileOf } from '#console/operations/member-facts'
import { FACTS } from './facts'
import type { PatroniContext, PatroniControl } from './control'

export interface Login {
  /** Without secrets. */
  readonly conninfo: Conninfo
  /** Patroni's configuration, if the login is read from there and not from the `passfile`. */
  readonly file?: string
}

const READ_CONFIGURATION = `import shlex, sys, yaml
own = yaml.safe_load(open(sys.argv[1]))["postgresql"]
login, options = own["authentication"]["replication"], own.get("basebackup") or []
for name in "username password sslmode sslcert sslkey sslrootcert sslcrl".split():
  if name in login: print("export PG%s=%s" % (name.replace("name", "").upper(), shlex.quote(str(login[name]))))
for option in options if isinstance(options, list) else [options]:
  if isinstance(option, dict) and "max-rate" in option: print("rate=" + shlex.quote(str(option["max-rate"])))`

/** Exports the login, and sets "$rate" to Patroni's own limit. Its password file may name an earlier leader. */
function logIn({ conninfo: { user = '', passfile = '' }, file }: Login): string {
  if (file !== undefined)
    return `rate=; for python in python3 "$(sed -n '1s/^#!//p' "$(command -v patroni)" 2>/dev/null)"; do
  login=$($python -c ${shellQuote(READ_CONFIGURATION)} ${shellQuote(file)} 2>/dev/null) && break
done; eval "$login"`
  return String.raw`rate=; PGPASSWORD=$(grep -sF ${shellQuote(`:*:${user}:`)} ${shellQuote(passfile)} |
  sed -E 's/^([^:\\]|\\.)*:[^:]*:[*]:([^:\\]|\\.)*://; s/\\(.)/\1/g; q'); export PGPASSWORD`
}

const connectionOf = ({ conninfo }: Login): string => shellQuote(formatConninfo(conninfo))

function leaderOf({ cluster, leader }: Target): Conninfo | null {
  const address = leader && databaseOf(cluster, leader.id)
  if (!address) return null
  const { host, port } = splitEndpoint(address)
  return { host, port: String(port), application_name: 'quorate_rejoin' }
}

const identifyScript = (login: Login): string =>
  `${logIn(login)}\npsql -XwAt -d ${connectionOf(login)}' replication=true' -c IDENTIFY_SYSTEM`

/** Returns the leader's response to the login in this file, or why it did not respond. */
export async function identifyLeader(context: PatroniContext, target: Target, file: string): Promise<string> {
  const conninfo = leaderOf(target)
  if (conninfo === null) throw new TextError(t`The member does not report its database address.`)
  return readHost(context, target, `${identifyScript({ conninfo, file })} 2>&1 || :`)
}

/** Null if its host has none that the leader accepts. */
export async function findLogin(context: PatroniContext, target: Target, systemId: string): Promise<Login | null> {
  const leader = leaderOf(target)
  if (leader === null) return null
  const { hostaddr: _hostaddr, ...own } = withoutSecrets((await readOwn(context, target)).conninfo)
  const file = configFileOf(target, FACTS.syntax)
  const logins: Login[] = [
    ...(file === undefined ? [] : [{ conninfo: leader, file }]),
    ...(own['user'] === undefined ? [] : [{ conninfo: { ...own, ...leader } }]),
  ]
  for (const login of logins) {
    const script = `${identifyScript(login)} || :`
    if ((await readHost(context, target, script)).includes(`${systemId}|`)) return login
  }
  return null
}

/** Known only with the database login. */
export const readLeaderSizes = async (context: PatroniContext, { cluster, leader }: Repair): Promise<Sizes | null> =>
  leader &&
  context
    .control(leader.id)
    .inDatabase(databaseOf(cluster, leader.id), readSizes)
    .catch(() => null)

const rateFor = ({ request }: Target): string => rateOption(rateOf(request)) || '${rate:+"--max-rate=$rate"}'

export const rehearsalOf = (target: Target, login: Login): string =>
  `${logIn(login)}\n${rehearsalScript(connectionOf(login), rateFor(target))}`

/**
 * Patroni takes a fresh backup for a primary that has crashed, and would recover it as one. So a private server, which
 * admits nobody, makes it a standby that was shut down.
 */
export const copyScriptOf = (target: Target, login: Login): string => `${logIn(login)}
${backupScript(connectionOf(login), rateFor(target))}
run=$(mktemp -d); trap 'rm -rf "$run"' EXIT; echo 'local all all reject' >"$run/hba"; : >"$run/empty"
touch "$new/postgresql.auto.conf"; mv "$new/postgresql.auto.conf" "$run"
postgres -D "$new" -c config_file="$run/empty" -c hba_file="$run/hba" -c ident_file="$run/empty" -c listen_addresses= \\
  -c unix_socket_directories="$run" -c hot_standby=off -c recovery_target=immediate -c recovery_target_action=shutdown \\
  -c max_prepared_transactions="$(pg_controldata "$new" | sed -n 's/^max_prepared_xacts setting: *//p')" \\
  -c shared_preload_libraries="$(cat "$home/own/shared_preload_libraries" 2>/dev/null)"
pg_controldata "$new" | grep -q 'shut down in recovery' || fail 'The copy has not become consistent.'
mv "$run/postgresql.auto.conf" "$new"; rm -f "$new/postmaster.opts"`

export const restoreOwnStep = (target: Target): Step<PatroniControl> =>
  hostStep(target, {
    id: 'restore-own-files',
    title: t`Restore ${target.member.name}’s own files`,
    script: `unused\n${RESTORE_OWN}\nsync -f "$dir"; unmark; rm -rf "$home/own"`,
  })

export const GETS_CONFIGURATION = t`Patroni’s rewind or copy brings over the configuration files in the leader’s data directory, including postgresql.base.conf, pg_hba.conf and pg_ident.conf. Only the settings in Patroni’s own configuration are reapplied.`

/** Patroni writes these itself, or `GETS_CONFIGURATION` names them. */
const MANAGED =
  /^(postgresql\.(base\.)?conf|pg_(hba|ident)\.conf|patroni\.dynamic\.json|postmaster\.opts|current_logfiles)/

/** For a rewind or a copy that Patroni makes. */
export const replacedByPatroni = (own: OwnFiles | undefined, links: readonly string[] = []): Translations[] => [
  GETS_CONFIGURATION,
  ...naming(
    [...new Set([...(own?.names ?? []), ...(own?.extra ?? []), ...links])].filter((name) => !MANAGED.test(name)),
    (list) => t`Patroni will overwrite these files with the leader’s copies, or remove them: ${list}.`,
  ),
]

export const NOT_REHEARSED = t`Patroni makes the copy, and Quorate cannot test it first. To run that test, Quorate needs the member’s host commands and its patroni.yml${remedy.by('cluster service', '… --config-file PATH')}`

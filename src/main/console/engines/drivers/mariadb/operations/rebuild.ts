/** A new copy of the leader. The member's host fetches it through a private server, which has no network port. */
import path from 'node:path'
import { shellQuote } from '../../../../../ssh/shell'
import { planCopy, rateOf, setAsideStep, type PlannedCopy } from '../../../../operations/repair/replace-data'
import type { Target } from '../../../../operations/repair/hook'
import { readHost, type Survey } from '../../../../operations/repair/host'
import { HOST_TIMEOUT_MS, hostStep } from '../../../../operations/repair/steps'
import { text, type Condition } from '../../../../operations/verb'
import { quote, type MariadbContext, type MariadbControl } from './control'
import type { Source } from './follow'
import { argumentsOf, datadirOf, indexOf, memberIn, type Installation } from './installation'
import type { Donor, RepairDialect } from './repair-dialect'
import { seriesOf } from './start-options'
import { queryColumn, type Member } from './state'

const FROM_BACKUP = text(
  'Copy its binary logs to a safe place, restore a physical backup of the leader by hand, and rejoin it then.',
  '请将其二进制日志复制到安全位置，手动恢复领导者的物理备份，然后再让它重新加入。',
)
const DIRECTORY_OPTIONS = [
  'innodb_data_home_dir',
  'innodb_log_group_home_dir',
  'innodb_undo_directory',
  'innodb_doublewrite_dir',
  'aria_log_dir_path',
]
/** A clone leaves other engines' tables empty. A dump has no snapshot of them, and omits a table's history. */
const UNCOPIED_TABLES = `SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) FROM information_schema.TABLES
  WHERE TABLE_SCHEMA NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')
  AND (ENGINE NOT IN ('InnoDB', 'MEMORY', 'BLACKHOLE') OR TABLE_TYPE = 'SYSTEM VERSIONED' OR CREATE_OPTIONS LIKE '%DIRECTORY%') LIMIT 5`

/** `serve OPTION…` starts the private server, `sql` is its client, and `finish` shuts it down. */
const PRIVATE_SERVER = `run=$(mktemp -d); pid=
trap 'code=$?; set +e; [ -z "$pid" ] || { kill -s KILL $pid; wait $pid; } 2>/dev/null
  [ $code = 0 ] || grep -s ERROR "$run/log.err" | tail -n 2; rm -rf "$run"; exit $code' EXIT
trap 'exit 1' TERM
sql() { "$client" --no-defaults --socket="$run/socket" --user=root --max-allowed-packet=1G --binary-mode --comments "$@"; }
serve() {
  "$server" "$@" --user="$(id -un)" --skip-networking --socket="$run/socket" --pid-file="$run/pid" --log-error="$run/log.err" \\
    --skip-log-bin --event-scheduler=OFF --max-allowed-packet=1G >>"$run/log.err" 2>&1 &
  pid=$!
  until sql -e 'DO 1' 2>/dev/null; do kill -0 $pid 2>/dev/null; sleep 0.5; done
}
finish() { kill $pid; wait $pid; pid=; }`

/** Once the data is being replaced, those of the first try are the only ones. */
const KEEP_OWN_FILES = `is_marked || rm -rf "$home/own-files"
mkdir -p "$home/own-files"
[ ! -d "$dir" ] || entries "$dir" \\( -name '*.cnf' -o -name '*.pem' -o -name '*.crt' -o -name '*.key' -o -name '*.flag' \\) \\
  -exec cp -a -t "$home/own-files" {} +
sync -f "$home"`

/** With its old binary logs, the copy would claim the lost transactions. */
const SET_LOGS_ASIDE = `unused; mark
old=$(dirname "$index")/.quorate-old-\${work##*/}
[ -e "$index" ] || exit 0
mkdir -p "$old"
logs | while read -r log; do [ ! -e "$log" ] || mv "$log" "$old"; [ ! -e "\${log%.*}.state" ] || mv "\${log%.*}.state" "$old"; done
mv "$index" "$old"; sync -f "$old"; echo "old=$old"`

/** Defines `remote PROGRAM…`, which connects a client to the leader, with the TLS of its replicas. */
function remote({ address: { host, port }, channel }: Source): string {
  const files = {
    ca: channel.Master_SSL_CA_File,
    capath: channel.Master_SSL_CA_Path,
    cert: channel.Master_SSL_Cert,
    key: channel.Master_SSL_Key,
  }
  const tls = [
    '--loose-ssl',
    ...(channel.Master_SSL_Verify_Server_Cert === 'Yes' ? ['--loose-ssl-verify-server-cert'] : []),
    ...Object.entries(files).flatMap(([name, file]) => (file === '' ? [] : `--ssl-${name}=${file}`)),
  ]
  const args = [
    '--protocol=tcp',
    `--host=${host}`,
    `--port=${port}`,
    ...(channel.Master_SSL_Allowed === 'Yes' ? tls : []),
  ]
  return `remote() { name=$1; shift; MYSQL_PWD=$password "$name" --no-defaults --user="$user" ${args.map(shellQuote).join(' ')} "$@"; }`
}

export interface CopyFacts {
  readonly installation: Installation
  readonly survey: Survey
  readonly source: Source
  readonly donor: Donor
}

/** The engine's script has the member's own arguments in "$@", and the login in the variables of `secrets`. */
export function copyOf(
  dialect: RepairDialect,
  target: Target,
  leader: Member,
  { installation, survey, source, donor }: CopyFacts,
): PlannedCopy<MariadbControl> & { readonly conditions: Condition<MariadbControl>[] } {
  const [{ cluster, member, request, service }, { options }] = [target, installation]
  const [datadir, series] = [datadirOf(options), seriesOf(cluster, leader)]
  const secrets = (context: MariadbContext): string => {
    const { user = '', password = '' } = context.control(leader.id).operator ?? {}
    return Object.entries({ user, password, sql_user: quote(user), sql_password: quote(password) })
      .map(([name, value]) => `${name}=${shellQuote(value)}`)
      .join('\n')
  }
  const reaches = `${remote(source)}
"$server" --no-defaults --version | grep -qF ${shellQuote(`Ver ${series}`)}'.' || fail "$server is not of the series of the leader. Give --bin-dir."
id=$(remote "$client" --connect-timeout=5 -NBe 'SELECT @@${dialect.idVariable}') || exit
[ "$id" = ${shellQuote(leader.id)} ] || fail 'Another server answers at the address of the leader.'`
  const { steps, ...copy } = planCopy<MariadbControl>(target, survey, {
    bytes: donor.bytes,
    secrets,
    script: `${reaches}\n${PRIVATE_SERVER}\nset -- ${argumentsOf(installation)}
entries "$home/own-files" -exec cp -a -t "$new" {} +
${dialect.copy.script(memberIn(cluster, member), { ...donor, ...source.address }, rateOf(request))}`,
  })
  const isElsewhere = (folder: string): boolean => path.posix.resolve(datadir, folder) !== datadir
  const outside = options['innodb_data_file_path']?.value.includes('/')
    ? 'innodb_data_file_path'
    : DIRECTORY_OPTIONS.find((name) => isElsewhere(options[name]?.value ?? '.'))
  const logFolders = [indexOf(options), options['log_bin']?.value].map((file) => path.posix.dirname(file ?? '.'))
  const setLogsAside = setAsideStep<MariadbControl>(target, {
    id: 'set-logs-aside',
    title: text(`Set the old binary logs of ${member.name} aside`, `将 ${member.name} 的旧二进制日志移到一旁`),
    script: SET_LOGS_ASIDE,
  })
  return {
    ...copy,
    conditions: [
      {
        code: 'copy-complete',
        text: text('A copy can hold all the data', '副本能包含全部数据'),
        timeoutMs: HOST_TIMEOUT_MS,
        async check(context) {
          if (outside !== undefined)
            return {
              message: text(
                `${member.name} keeps data outside ${datadir} (${outside}).`,
                `${member.name} 在 ${datadir} 之外存放数据（${outside}）。`,
              ),
              advice: FROM_BACKUP,
            }
          const tables = (await queryColumn(context.control(leader.id), UNCOPIED_TABLES)).join(', ')
          if (tables === '') return null
          return {
            message: text(
              `Only plain InnoDB tables are copied whole, unlike MyISAM and others: ${tables}.`,
              `只有普通 InnoDB 表能被完整复制，MyISAM 等表则不能：${tables}。`,
            ),
            advice: FROM_BACKUP,
          }
        },
      },
      {
        code: 'leader-reachable',
        text: text(
          `The login for changes reaches ${leader.name} from ${service.host}`,
          `用于变更的账号能从 ${service.host} 连接 ${leader.name}`,
        ),
        command: reaches,
        timeoutMs: HOST_TIMEOUT_MS,
        check: (context) => readHost(context, target, `${secrets(context)}\n${reaches}`).then(() => null),
      },
    ],
    steps: [
      hostStep(target, {
        id: 'keep-own-files',
        title: text(`Keep the settings and certificates of ${member.name}`, `保留 ${member.name} 的设置和证书`),
        script: KEEP_OWN_FILES,
      }),
      ...(dialect.copy.prepare ? [dialect.copy.prepare(leader)] : []),
      ...steps.toSpliced(-1, 0, ...(logFolders.some(isElsewhere) ? [setLogsAside] : [])),
    ],
  }
}

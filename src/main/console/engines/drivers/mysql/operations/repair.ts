/** MySQL's side of a repair. Its copy is a clone beside the old data, so the member itself needs no plugin. */
import * as v from 'valibot'
import { shellQuote } from '../../../../../ssh/shell'
import { OperationError, text } from '../../../../operations/verb'
import { needsBootstrap } from '../../mariadb/operations/bootstrap'
import { quote, type MariadbContext } from '../../mariadb/operations/control'
import type { MariadbStep } from '../../mariadb/operations/dialect'
import { addressProof, isSet } from '../../mariadb/operations/installation'
import type { Donor, GtidRange, RepairDialect } from '../../mariadb/operations/repair-dialect'
import { queryColumn, readColumn, type Member } from '../../mariadb/operations/state'
import { FIELDS } from '../../mariadb/responses'
import { parseGtidSet } from '../gtid'
import { MYSQL_REPLICATION } from './dialect'
import { insideGroup, joinGroup, wasGroup } from './group-join'
import { isGroup } from './group-switchover'
import { optionGroups } from './persistence'
import { readState } from './state'

const PLUGIN = 'mysql_clone.so'
const LIBRARIES =
  "SELECT DISTINCT PLUGIN_LIBRARY FROM information_schema.PLUGINS WHERE PLUGIN_STATUS = 'ACTIVE' AND PLUGIN_LIBRARY <> ''"
/** With the private server's own files. */
const SIZE = 'SELECT SUM(TOTAL_EXTENTS * EXTENT_SIZE) + (128 << 20) FROM information_schema.FILES'
/** A clone compares them. */
const SHARED = [
  'innodb_page_size',
  'innodb_data_file_path',
  'lower_case_table_names',
  'character_set_server',
  'collation_server',
  'character_set_filesystem',
]

/** A promotion persists OFF. */
const FENCE_PERSISTED = String.raw`file=$dir/mysqld-auto.cnf
overrides() { [ -e "$file" ] && tr -d ' \n\t' <"$file" | grep -oE '"(super_)?read_only":[{][^,]*' | grep -qviE '"Value":"(ON|1)"'; }
if overrides; then
  sed -E 's/("(super_)?read_only" *: *[{] *"Value" *: *")[^"]*/\1ON/g' "$file" >"$dir/.quorate-persisted"
  sync "$dir/.quorate-persisted"; mv "$dir/.quorate-persisted" "$file"; sync "$dir"
fi
! overrides || fail "Remove read_only and super_read_only from $file."`

const rangesOf = (set: string): GtidRange[] =>
  [...parseGtidSet(set)].flatMap(([source, intervals]) =>
    intervals.map(([first, last]): GtidRange => [source, Number(first), Number(last)]),
  )

async function readDonor(context: MariadbContext, { id }: Member): Promise<Donor> {
  const control = context.control(id)
  const values = await readColumn(
    control,
    SHARED.map((name) => `SELECT CONCAT('--${name}=', @@${name})`).join(' UNION ALL '),
  )
  const libraries = new Set([PLUGIN, ...(await readColumn(control, LIBRARIES))])
  const [size] = await queryColumn(control, SIZE)
  const option = v.pipe(v.string(), v.regex(new RegExp(`^--(${SHARED.join('|')}|plugin-load)=[\\w.:;-]+$`)))
  return {
    bytes: v.parse(FIELDS.count, size),
    args: v.parse(v.array(option), [...values, `--plugin-load=${[...libraries].join(';')}`]),
  }
}

function installPlugin({ id, name }: Member): MariadbStep {
  const command = `INSTALL PLUGIN clone SONAME '${PLUGIN}'`
  const advice = text(
    `Run on ${name} as an administrator, and continue: ${command}`,
    `请以管理员身份在 ${name} 上运行以下语句，然后继续：${command}`,
  )
  return {
    id: 'install-clone',
    memberId: id,
    title: text(`Load the clone plugin on ${name}, if it lacks it`, `在 ${name} 上加载 clone 插件（若尚未加载）`),
    command,
    isDone: async (context) => (await readColumn(context.control(id), LIBRARIES)).includes(PLUGIN),
    send: (context) =>
      context
        .control(id)
        .change(context, command)
        .catch((error: unknown) => {
          throw error instanceof OperationError ? new OperationError({ ...error.explanation, advice }, error) : error
        }),
  }
}

const clone: RepairDialect['copy']['script'] = ({ id }, { host, port, args }, rate) => {
  const settings = `SET GLOBAL clone_valid_donor_list = ${quote(`${host}:${port}`)}${
    rate === null ? '' : `, GLOBAL clone_max_data_bandwidth = ${Math.max(1, Math.floor(rate / 2 ** 20))}`
  };`
  return String.raw`set -- --no-defaults --datadir="$new/quorate-seed" ${args.map(shellQuote).join(' ')} \
  --innodb-buffer-pool-size=32M --loose-innodb-redo-log-capacity=8M --innodb-doublewrite=OFF --innodb-use-native-aio=OFF \
  --loose-mysqlx=OFF --loose-group-replication-start-on-boot=OFF --secure-file-priv=NULL
"$server" "$@" --initialize-insecure --user="$(id -un)" --log-error="$run/log.err"
serve "$@"
sql -e ${shellQuote(settings)}
printf "CLONE INSTANCE FROM %s@%s IDENTIFIED BY %s DATA DIRECTORY = '%s';\n" "$sql_user" ${shellQuote(`${quote(host)}:${port}`)} \
  "$sql_password" "$(printf %s "$new/quorate-clone" | sed 's/[\x27\\]/&&/g')" | sql 2>"$run/errors" ||
  { grep -a ^ERROR "$run/errors"; exit 1; }
finish
entries "$new/quorate-clone" -exec mv -t "$new" {} +
rm -r "$new/quorate-seed" "$new/quorate-clone"
printf '[auto]\nserver-uuid=%s\n' ${shellQuote(id)} >"$new/auto.cnf"`
}

export const MYSQL_REPAIR: RepairDialect = {
  replication: MYSQL_REPLICATION,
  programs: { server: 'mysqld', client: 'mysql', decoder: 'mysqlbinlog' },
  optionGroups,
  idVariable: 'server_uuid',
  proof: (repair, options) => `if [ -n "$(entries "$dir" -print -quit)" ]; then
  grep -qixF ${shellQuote(`server-uuid=${repair.member.id}`)} "$dir/auto.cnf" || fail "$dir/auto.cnf does not have its UUID."
else ${addressProof(repair, options)}; fi`,
  fence: { super_read_only: true, group_replication_bootstrap_group: false },
  fencePersisted: FENCE_PERSISTED,
  async readHeld(context, member) {
    const { server, executed } = await readState(context, member)
    if (server.gtid_mode === 'ON') return rangesOf(executed)
    throw new OperationError({
      message: text(
        `${member.name} has no GTIDs, so histories cannot be compared.`,
        `${member.name} 未启用 GTID，无法比较历史。`,
      ),
      advice: text(
        'Set gtid_mode=ON on all members, or restore a backup by hand.',
        '请在所有成员上设置 gtid_mode=ON，或手动恢复备份。',
      ),
    })
  },
  readPurged: async (context, { id }) =>
    (await readColumn(context.control(id), 'SELECT @@gtid_purged')).flatMap(rangesOf),
  exclude: (held) => [`--exclude-gtids=${held.map(([source, first, last]) => `${source}:${first}-${last}`).join()}`],
  whyNoRejoin: (cluster) => (wasGroup(cluster) && insideGroup(cluster).length === 0 ? needsBootstrap(cluster) : null),
  whyNoGroupStart({ cluster, member: { name } }, options) {
    if (isSet(options, 'group_replication_bootstrap_group'))
      return {
        message: text(`${name} would start a group of its own.`, `${name} 启动后会自行组成一个组。`),
        advice: text(
          'Remove group_replication_bootstrap_group from its options.',
          '请从其选项中删除 group_replication_bootstrap_group。',
        ),
      }
    if (!wasGroup(cluster)) return undefined
    return insideGroup(cluster).length === 0 ? needsBootstrap(cluster) : null
  },
  join: (cluster, member) => (isGroup(cluster) ? joinGroup(member) : undefined),
  // SHOW VIEW makes all tables visible, with their engines.
  copy: { privileges: ['BACKUP_ADMIN', 'SHOW VIEW'], readDonor, prepare: installPlugin, script: clone },
}

/** MySQL's copy is a clone beside the old data, by a private server, so the member itself needs no plugin. */
import * as v from 'valibot'
import type { Explanation } from '#contract/plans'
import { t } from '#core/base'
import { shellQuote } from '#main/ssh/shell'
import { rateOf } from '#console/operations/repair/replace-data'
import { OperationError } from '#console/operations/verb'
import { quote, type SqlContext } from '../../mysql-family/operations/control'
import {
  FROM_BACKUP,
  tablesUnless,
  whyOtherFormat,
  type Copier,
  type Donor,
  type Rebuild,
} from '../../mysql-family/operations/copier/copier'
import { estimateRedo } from '../../mysql-family/operations/copier/redo'
import type { SqlStep } from '../../mysql-family/operations/dialect'
import { queryColumn, readColumn, type Member } from '../../mysql-family/operations/state'
import { FIELDS } from '../../mysql-family/responses'
import { QUERIES } from '../responses'

interface MysqlDonor extends Donor {
  /** Options that the private server must share with it. */
  readonly args: readonly string[]
  /** Included in `bytes`. */
  readonly redoBytes: number
}

const PLUGIN = 'mysql_clone.so'
const LIBRARIES =
  "SELECT DISTINCT PLUGIN_LIBRARY FROM information_schema.PLUGINS WHERE PLUGIN_STATUS = 'ACTIVE' AND PLUGIN_LIBRARY <> ''"
const SIZE = 'SELECT SUM(TOTAL_EXTENTS * EXTENT_SIZE) FROM information_schema.FILES'
/** A clone compares them. */
const SHARED = [
  'innodb_page_size',
  'innodb_data_file_path',
  'lower_case_table_names',
  'character_set_server',
  'collation_server',
  'character_set_filesystem',
]
/** Of the private server's own files. */
const SEED_BYTES = 128 * 2 ** 20
/** A clone leaves other engines' tables empty. */
const UNCOPIED_TABLES = tablesUnless("ENGINE IN ('InnoDB', 'MEMORY', 'BLACKHOLE')")
/** The private server has no keyring, and would write an external tablespace to the same path as on the leader. */
const UNCOPIED_FILES = `SELECT CONCAT(NAME, ' (ENCRYPTION)') FROM information_schema.INNODB_TABLESPACES WHERE ENCRYPTION = 'Y'
  UNION ALL SELECT 'innodb_redo_log_encrypt' FROM DUAL WHERE @@innodb_redo_log_encrypt
  UNION ALL SELECT 'innodb_undo_log_encrypt' FROM DUAL WHERE @@innodb_undo_log_encrypt
  UNION ALL SELECT FILE_NAME FROM information_schema.FILES WHERE FILE_TYPE = 'TABLESPACE' AND TABLESPACE_NAME <> 'innodb_system'
    AND FILE_NAME LIKE '/%' AND LOCATE(@@datadir, FILE_NAME) <> 1 LIMIT 5`

async function whyInexact(context: SqlContext, rebuild: Rebuild): Promise<Explanation | null> {
  const differs = await whyOtherFormat(context, rebuild)
  if (differs !== null) return { message: differs, advice: t`First change the member’s setting to match the leader’s.` }
  const control = context.control(rebuild.leader.id)
  const tables = (await queryColumn(control, UNCOPIED_TABLES)).join(', ')
  const files = (await queryColumn(control, UNCOPIED_FILES)).join(', ')
  if (tables === '' && files === '') return null
  const message =
    tables === ''
      ? t`Encrypted and external tablespaces cannot be cloned while the old data is still in place: ${files}.`
      : t`Only plain InnoDB tables are copied in full; MyISAM and other tables are not: ${tables}.`
  return { message, advice: FROM_BACKUP }
}

async function readDonor(context: SqlContext, rebuild: Rebuild): Promise<MysqlDonor> {
  const control = context.control(rebuild.leader.id)
  const values = await readColumn(
    control,
    SHARED.map((name) => `SELECT CONCAT('--${name}=', @@${name})`).join(' UNION ALL '),
  )
  const libraries = new Set([PLUGIN, ...(await readColumn(control, LIBRARIES))])
  const dataBytes = v.parse(FIELDS.count, (await queryColumn(control, SIZE))[0])
  const redoBytes = await estimateRedo(context, rebuild, dataBytes)
  const option = v.pipe(v.string(), v.regex(new RegExp(`^--(${SHARED.join('|')}|plugin-load)=[\\w.:;-]+$`)))
  return {
    bytes: dataBytes + redoBytes + SEED_BYTES,
    redoBytes,
    args: v.parse(v.array(option), [...values, `--plugin-load=${[...libraries].join(';')}`]),
  }
}

function installPlugin({ id, name }: Member): SqlStep {
  const command = `INSTALL PLUGIN clone SONAME '${PLUGIN}'`
  const advice = t`Run this on ${name} as an administrator, then continue the operation: ${command}`
  return {
    id: 'install-clone',
    memberId: id,
    title: t`Load the clone plugin on ${name}, if needed`,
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

/** Starts the private server in "$seed", and defines `clone`. `rate` is in bytes a second. */
function seed({ source: { address } }: Rebuild, { args }: MysqlDonor, rate: number | null): string {
  const { host, port } = address
  const settings = `SET GLOBAL clone_valid_donor_list = ${quote(`${host}:${port}`)}${
    rate === null ? '' : `, GLOBAL clone_max_data_bandwidth = ${Math.max(1, Math.floor(rate / 2 ** 20))}`
  };`
  return String.raw`set -- --no-defaults --datadir="$seed/quorate-seed" ${args.map(shellQuote).join(' ')} \
  --innodb-buffer-pool-size=32M --loose-innodb-redo-log-capacity=8M --innodb-doublewrite=OFF --innodb-use-native-aio=OFF \
  --loose-mysqlx=OFF --loose-group-replication-start-on-boot=OFF --secure-file-priv=NULL
"$server" "$@" --initialize-insecure --user="$(id -un)" --log-error="$run/log.err"
serve "$@"
sql -e ${shellQuote(settings)}
clone() {
  printf "CLONE INSTANCE FROM %s@%s IDENTIFIED BY %s DATA DIRECTORY = '%s';\n" "$sql_user" ${shellQuote(`${quote(host)}:${port}`)} \
    "$sql_password" "$(printf %s "$seed/quorate-clone" | sed 's/[\x27\\]/&&/g')" | sql 2>"$run/errors"
}
# After an orderly shutdown, the leader does not wait for the clone to resume.
failed() { grep -a ^ERROR "$run/errors" || :; finish 2>/dev/null || :; exit 1; }`
}

/** The member's own files are in "$new" already, perhaps in a folder that the clone has too. */
const copy = (rebuild: Rebuild, donor: MysqlDonor): string => String.raw`seed=$new
${seed(rebuild, donor, rateOf(rebuild.target.request))}
give_way TERM $pid &
clone || failed
finish
entries "$new/quorate-clone" -type d -printf '%P\n' | while read -r folder; do
  [ ! -d "$new/$folder" ] || { cp -a "$new/$folder/." "$new/quorate-clone/$folder"; rm -r "$new/$folder"; }
done
entries "$new/quorate-clone" -exec mv -t "$new" {} +
rm -r "$new/quorate-seed" "$new/quorate-clone"
printf '[auto]\nserver-uuid=%s\n' ${shellQuote(rebuild.dialect.storedId ?? rebuild.target.member.id)} >"$new/auto.cnf"`

/**
 * A clone compares versions, plugins and settings first. It then lacks space (error 3873), or begins to copy. Either
 * way it tells the size of the leader's files.
 */
const rehearse = (rebuild: Rebuild, donor: MysqlDonor): string => `seed=$new
[ "$(spare "$new")" -ge ${SEED_BYTES} ] || { seed=$run; need ${SEED_BYTES} "$run"; }
${seed(rebuild, donor, 0)}
clone & cloning=$!
copies() { [ -n "$(sql -Ne "SELECT 1 FROM performance_schema.clone_progress WHERE STAGE = 'FILE COPY' AND DATA > 0")" ]; }
while kill -0 $cloning 2>/dev/null && ! copies; do sleep 0.2; done
copies || wait $cloning || grep -aq '^ERROR 3873' "$run/errors" || failed
size=$(sed -nE 's/^ERROR 3873.* size is ([0-9.]+) ([KMGTP])i?B.*/\\1\\2/p' "$run/errors" | numfmt --from=iec)
[ -n "$size" ] || size=$(sql -Ne 'SELECT IFNULL(SUM(ESTIMATE), 0) FROM performance_schema.clone_progress')
echo $((size + ${SEED_BYTES + donor.redoBytes})) >"$work/copy-bytes"
finish`

export const MYSQL_COPIER: Copier<MysqlDonor> = {
  // SHOW VIEW makes all tables visible, with their engines.
  privileges: ['BACKUP_ADMIN', 'SHOW VIEW', 'PROCESS'],
  accounts: "SELECT CONCAT(User, '@', Host, '\t', CRC32(IFNULL(authentication_string, ''))) AS item FROM mysql.user",
  channels: QUERIES.channels,
  readDonor,
  methodOf(rebuild, donor) {
    const { leader } = rebuild
    return {
      summary: t`The data is copied with the clone plugin.`,
      warnings: [
        t`Schema changes on ${leader.name} may be blocked until the clone finishes. The clone will be aborted if other clients queue behind them.`,
        t`Scheduled events that are enabled on ${leader.name} will also be enabled in the copy. Only super_read_only will keep them from running.`,
      ],
      whyInexact: (context) => whyInexact(context, rebuild),
      prepare: installPlugin(leader),
      script: copy(rebuild, donor),
      rehearsal: rehearse(rebuild, donor),
    }
  },
}

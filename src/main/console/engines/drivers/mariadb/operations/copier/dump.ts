/** A copy by `mariadb-dump`, which a private server loads. It is used only for what is known to survive as text. */
import { joined, listedNames, t, type Translations } from '#core/base'
import { shellQuote } from '#main/ssh/shell'
import { rateOf } from '#console/operations/repair/replace-data'
import { quote, type SqlContext, type SqlControl } from '#console/engines/drivers/mysql-family/operations/control'
import { readOrNull } from '#console/engines/drivers/mysql-family/operations/hazards'
import { queryColumn } from '#console/engines/drivers/mysql-family/operations/state'
import {
  tablesUnless,
  USERS_OWN,
  type CopyMethod,
  type Rebuild,
} from '#console/engines/drivers/mysql-family/operations/copier/copier'
import {
  DISABLE_EVENTS,
  INSTALL,
  ON_NEW_DATA,
  throttle,
} from '#console/engines/drivers/mysql-family/operations/copier/shell'
import { miniature } from './miniature'

const list = (words: string): string => words.split(/\s+/).map(quote).join(', ')

/** FLOAT is not among them: it is printed with six digits. */
const EXACT_TYPES = list(`tinyint smallint mediumint int bigint decimal double bit date time datetime timestamp year
  char varchar tinytext text mediumtext longtext enum set binary varbinary tinyblob blob mediumblob longblob uuid inet4 inet6
  geometry point linestring polygon multipoint multilinestring multipolygon geometrycollection`)
/** Each of their values comes back from utf8mb4. */
const EXACT_CHARSETS = list('utf8mb4 utf8mb3 utf8 latin1 ascii ucs2 utf16 utf16le utf32 binary')

/** A dump has no snapshot of other engines' tables, and omits a table's history. */
const INEXACT_TABLES = tablesUnless(
  "ENGINE IN ('InnoDB', 'MEMORY', 'BLACKHOLE') AND TABLE_TYPE IN ('BASE TABLE', 'SEQUENCE')",
)

const COLUMNS = `FROM information_schema.COLUMNS WHERE ${USERS_OWN} AND CAST(CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) AS BINARY)
  NOT IN (SELECT CAST(CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) AS BINARY) FROM information_schema.VIEWS)`
const STORED = "IF(EXTRA LIKE 'STORED GENERATED%', GENERATION_EXPRESSION, NULL)"
/**
 * A definition shows ? for a character beyond utf8mb3. A stored generated column is computed again, so it must not
 * depend on the time zone.
 */
const INEXACT_COLUMNS = `SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME, '.', COLUMN_NAME, ' (', DATA_TYPE,
    IFNULL(CONCAT(' ', CHARACTER_SET_NAME), ''), ')') ${COLUMNS} AND NOT (
  DATA_TYPE IN (${EXACT_TYPES}) AND COLUMN_TYPE <> 'year(2)' AND IFNULL(CHARACTER_SET_NAME, 'binary') IN (${EXACT_CHARSETS})
  AND (COLUMN_TYPE NOT LIKE '%?%' OR CHARACTER_SET_NAME IN ('utf8mb3', 'utf8', 'latin1', 'ascii')))
UNION ALL SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME, ' (STORED GENERATED)') ${COLUMNS} GROUP BY TABLE_SCHEMA, TABLE_NAME
  HAVING MAX(${STORED} RLIKE 'unixtime|unix_timestamp') OR GROUP_CONCAT(${STORED})
    RLIKE GROUP_CONCAT(IF(DATA_TYPE = 'timestamp', CONCAT('\`\\\\Q', COLUMN_NAME, '\\\\E\`'), NULL) SEPARATOR '|') LIMIT 5`

const SEQUENCES = `SELECT CONCAT('\`', REPLACE(TABLE_SCHEMA, '\`', '\`\`'), '\`.\`', REPLACE(TABLE_NAME, '\`', '\`\`'), '\`')
  FROM information_schema.TABLES WHERE TABLE_TYPE = 'SEQUENCE' LIMIT 250`

async function readInexact(control: SqlControl): Promise<string[]> {
  const sequences = await queryColumn(control, SEQUENCES)
  // A dump resets the count of cycles.
  const cycled = sequences.map((name) => `SELECT ${quote(`${name} (CYCLE)`)} FROM ${name} WHERE cycle_count > 0`)
  const queries = [INEXACT_TABLES, INEXACT_COLUMNS, ...(cycled.length > 0 ? [cycled.join(' UNION ALL ')] : [])]
  return (await Promise.all(queries.map((sql) => queryColumn(control, sql)))).flat()
}

/** On a mount point, the server takes these for databases. */
const FOLDERS = `SELECT CONCAT('--ignore-database=', SCHEMA_NAME) FROM information_schema.SCHEMATA
  WHERE SCHEMA_NAME RLIKE '^#mysql50#(lost[+]found|[.]quorate-[-.:[:alnum:]]+)$'`

/** Prints the dump, and then `last` if it is whole. It holds the metadata lock of each table that it has read. */
const dump = (last: string, rate: number | null, options = ''): string => `{
  folders=$(remote "$client" -NBe ${shellQuote(FOLDERS)})
  become "$(program mariadb-dump mysqldump)" --all-databases --single-transaction --master-data --gtid --routines --events \\
    --hex-blob --default-character-set=utf8mb4 --max-allowed-packet=1G --ignore-table=mysql.gtid_slave_pos ${options} $folders &
  dumper=$!; give_way TERM $dumper >/dev/null &
  wait $dumper && echo ${shellQuote(last)}
} | ${throttle(rate)}`

/** One session loads it all, since the dump replaces the accounts. The schema may have changed since the plan. */
const load = (rate: number | null, options = ''): string =>
  `${INSTALL}
serve "$@" --init-file=/dev/null --innodb-flush-log-at-trx-commit=2
${dump(`${DISABLE_EVENTS} RESET SLAVE ALL; COMMIT; ${INEXACT_TABLES}; ${INEXACT_COLUMNS}; SELECT 'loaded';`, rate, options)} |
  sed "1,30s/ SQL_MODE='NO_AUTO_VALUE_ON_ZERO/&,ALLOW_INVALID_DATES/" | sql -N >"$run/result" 2>"$run/errors" || :
grep -qx loaded "$run/result" ||
  # The client quotes a failed statement, with its data.
  { grep -aoE '^ERROR [0-9]+ [(][0-9A-Z]+[)]' "$run/errors" | tail -n 1; echo 'The dump was not loaded whole.'; exit 1; }
[ "$(head -n 1 "$run/result")" = loaded ] || fail "A dump does not copy $(head -n 1 "$run/result") exactly."
finish; rm -f "$new"/quorate-* "$new"/multi-quorate-*`

/** An empty table or partition takes a few pages, and one more for each index. */
const SCHEMA_BYTES = `SELECT COUNT(*) * 12 * @@innodb_page_size FROM information_schema.INNODB_SYS_TABLES`

/** Empty system tables would drop the functions that views use, and events may need their time zones. */
const SCHEMA_ONLY = '--no-data --ignore-database=mysql --skip-events'

/** Loads the schema, which the member's options or plugins may reject, and reads all rows. */
const rehearse = (
  rebuild: Rebuild,
  rate: number | null,
): string => `schema_bytes=$(remote "$client" -NBe ${shellQuote(SCHEMA_BYTES)})
${miniature(rebuild, 'schema_bytes')}
${load(null, SCHEMA_ONLY)}
[ "$(${dump('dumped', rate)} | tail -n 1)" = dumped ] || { echo 'The dump failed.'; exit 1; }`

/** Behind a broken link, the leader does not learn that the dump has ended, and keeps its locks. */
async function endSessions(context: SqlContext, control: SqlControl, seenAs: string): Promise<void> {
  const sql = `SELECT ID FROM information_schema.PROCESSLIST JOIN information_schema.INNODB_TRX ON trx_mysql_thread_id = ID
    WHERE USER = ${quote(control.user)} AND LOCATE(${quote(`${seenAs}:`)}, HOST) = 1 AND trx_rows_modified = 0 LIMIT 10`
  for (const id of await queryColumn(control, sql)) await control.kill(context, id)
}

export interface DumpFacts {
  /** What `mariadb-backup` lacks. */
  readonly whyNoBackup?: Translations
  /** The member's host, as the leader sees it. */
  readonly seenAs?: string
}

export function dumpMethod(rebuild: Rebuild, { whyNoBackup, seenAs }: DumpFacts): CopyMethod {
  const { target, leader } = rebuild
  const rate = rateOf(target.request)
  return {
    summary: joined(t`The data will be copied with a logical dump, since mariadb-backup cannot be used.`, whyNoBackup),
    warnings: [
      t`Schema changes on ${leader.name} will be blocked until the dump finishes. The dump will be aborted if other clients queue behind them.`,
    ],
    async whyInexact(context) {
      const names = (await readInexact(context.control(leader.id))).slice(0, 5).join(', ')
      if (names === '') return null
      return {
        message: joined(
          t`mariadb-backup cannot be used, and a dump may not copy these exactly: ${listedNames(names)}.`,
          whyNoBackup,
        ),
        advice: t`Install mariadb-backup and socat on both hosts, so that mariadb-backup can be used. Alternatively, save the member’s binary logs, restore a physical backup of the leader by hand, and then rejoin the member.`,
      }
    },
    // The address of a temporary container may have passed to a client since the plan.
    ...(seenAs !== undefined &&
      !target.service.deployment && {
        release: (context) => readOrNull(context, leader, (control) => endSessions(context, control, seenAs)),
      }),
    script: `${ON_NEW_DATA}\n${load(rate)}`,
    rehearsal: rehearse(rebuild, rate),
  }
}

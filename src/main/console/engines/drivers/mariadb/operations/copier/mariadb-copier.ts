/** MariaDB copies with `mariadb-backup` where it can, and otherwise with a dump. */
import * as v from 'valibot'
import { t } from '#core/base'
import { readHost } from '#console/operations/repair/host'
import { OperationError } from '#console/operations/verb'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import { FIELDS, QUERIES } from '#console/engines/drivers/mysql-family/responses'
import type { SqlContext } from '#console/engines/drivers/mysql-family/operations/control'
import { queryColumn } from '#console/engines/drivers/mysql-family/operations/state'
import { backupMethod, inspectBackup, type Backup } from './mariabackup'
import type { Copier, Donor, Rebuild } from '#console/engines/drivers/mysql-family/operations/copier/copier'
import { dumpMethod, type DumpFacts } from './dump'
import { estimateRedo } from '#console/engines/drivers/mysql-family/operations/copier/redo'
import { reachesLeader, secretsOf } from '#console/engines/drivers/mysql-family/operations/copier/shell'

const INSPECT_TIMEOUT_MS = 20_000
const TABLE_BYTES = 'SELECT SUM(DATA_LENGTH + INDEX_LENGTH) FROM information_schema.TABLES'
/** The redo log, the system tablespace and the temporary one. */
const OTHER_BYTES = 'SELECT @@innodb_log_file_size + (32 << 20)'
const NO_ANSWER = t`One of the two hosts is not responding.`

const hostSchema = v.pipe(v.string(), v.trim(), v.regex(/^[\w.:-]{1,255}$/))

interface Way extends DumpFacts {
  readonly backup?: Backup
}

const withoutBackup = (error: unknown): Way => ({
  whyNoBackup: error instanceof OperationError ? error.explanation.message : NO_ANSWER,
})

async function findWay(context: SqlContext, rebuild: Rebuild): Promise<Way> {
  const script = `${reachesLeader(rebuild)}\nremote "$client" -NBe "SELECT SUBSTRING_INDEX(USER(), '@', -1)"`
  const seenAs = v.parse(
    hostSchema,
    await readHost(context, rebuild.target, `${secretsOf(context, rebuild)}\n${script}`),
  )
  return { seenAs, ...(await inspectBackup(context, rebuild, seenAs).then((backup) => ({ backup }), withoutBackup)) }
}

export const MARIADB_COPIER: Copier<Donor & Way> = {
  // Without one of the first four, a dump would silently omit objects.
  privileges: ['SELECT', 'SHOW VIEW', 'TRIGGER', 'EVENT', 'RELOAD', 'BINLOG MONITOR', 'PROCESS'],
  accounts: `SELECT CONCAT(User, '@', Host, '\t', CRC32(CONCAT_WS(' ', JSON_VALUE(Priv, '$.authentication_string'),
    JSON_VALUE(Priv, '$.access')))) AS item FROM mysql.global_priv`,
  channels: QUERIES.sources,
  async readDonor(context, rebuild) {
    const count = async (sql: string): Promise<number> =>
      v.parse(FIELDS.count, (await queryColumn(context.control(rebuild.leader.id), sql))[0])
    const way = await withTimeoutOr(findWay(context, rebuild).catch(withoutBackup), INSPECT_TIMEOUT_MS, {
      whyNoBackup: NO_ANSWER,
    })
    const dataBytes = way.backup?.bytes ?? (await count(TABLE_BYTES))
    const redoBytes = way.backup ? await estimateRedo(context, rebuild, dataBytes) : 0
    return { ...way, bytes: dataBytes + redoBytes + (await count(OTHER_BYTES)) }
  },
  methodOf: (rebuild, way) => (way.backup ? backupMethod(rebuild, way.backup) : dumpMethod(rebuild, way)),
}

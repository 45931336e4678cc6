import { isSqlRead, type SqlReads } from '../../connection/sql-reads'
import { memoized } from '../../polling/text'

const READS: SqlReads = {
  quoted: /(?<![\w$])\$\$[^]*?\$\$|\be'(?:[^'\\]|\\.|'')*'|'[^']*'|"[^"]*"|--.*|\/\*[^*]*\*\//g,
  session:
    /^(set (transaction read only$|local (search_path|\w+_timeout|jit|work_mem|temp_tablespaces) )|prepare quorate_\d+ as select |execute quorate_\d+$)/,
  changingFunctions: new RegExp(
    '^(set_config|setval|nextval|lo_|dblink|query_to_|txid_current\\b|pg_(promote|reload|rotate|terminate|cancel|create|' +
      'drop|copy|switch|sync|log|notify|import|file_|backup_|st(art|op)_backup|wal_replay|replication_|(try_)?advisory|' +
      'current_xact_id\\b|\\w*reset))',
  ),
}

/** PgBouncer's own database has no transactions. */
export const POOLER_READS = { databases: 'SHOW DATABASES', pools: 'SHOW POOLS' }

/** True for queries in a read-only transaction. Every poll sends the same ones. */
export const isRead = memoized((sql): boolean =>
  sql.startsWith('set transaction read only;') ? isSqlRead(sql, READS) : Object.values(POOLER_READS).includes(sql),
)

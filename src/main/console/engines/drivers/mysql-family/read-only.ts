import { isSqlRead, type SqlReads } from '../../connection/sql-reads'
import { commitLockTestSql } from './responses'

const READS: SqlReads = {
  // The server executes comments that have an exclamation mark.
  quoted: /'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|`[^`]*`|(?:-- |#).*|\/\*[^*!]*\*\//g,
  session: /^set session (?!.*\b(global|persist|password))/,
  changingFunctions: /^(get_lock|release_|setval|nextval|group_replication_(?!get_)|asynchronous_connection_|keyring_)/,
}

export const isRead = (sql: string): boolean =>
  isSqlRead(sql, READS) || sql === commitLockTestSql(/'(quorate-[\da-f-]+)'/.exec(sql)?.[1] ?? '')

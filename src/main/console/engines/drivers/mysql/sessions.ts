import { sessionsIn } from '../mysql-family/sessions'

export const SESSIONS = sessionsIn({
  statusTable: 'performance_schema.global_status',
  statementId: 'UNIX_TIMESTAMP() - TIME',
  statementIdSlack: 1,
  rowWaits: `SELECT REQUESTING_ENGINE_TRANSACTION_ID AS waiter, BLOCKING_ENGINE_TRANSACTION_ID AS holder
    FROM performance_schema.data_lock_waits`,
  privilege: 'CONNECTION_ADMIN',
})

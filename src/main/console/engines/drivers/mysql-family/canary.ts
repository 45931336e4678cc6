/** The canary's connection: it updates one row. */
import * as v from 'valibot'
import { truncate } from '#core/base'
import type { CanaryConnection, Driver } from '../../engine'
import { WrongServerError } from '../../connection/entry-probe'
import { MemberConnection } from '../../connection/member-connection'
import { variableRowsSchema } from './responses'
import { Client, type MysqlError } from './connection'
import type { Dialect } from './dialect'
import { identifyServer } from './entry-probe'
import { CANARY_TABLE } from './spec'

/**
 * Errors that mean the server accepts no writes: a full disk or table (1021, 1114), a failed write or commit (1026,
 * 1030, 1180, 1598), a read-only server or storage engine (1036, 1290, 1792, 1836, 1881), a Galera node that is not
 * ready (1047).
 */
const WRITE_REJECTION_ERRNOS = [1021, 1026, 1030, 1036, 1047, 1114, 1180, 1290, 1598, 1792, 1836, 1881]
const ERROR_CHARACTERS_MAX = 300

/**
 * A session retains its initial access mode, and `read_only` does not apply to a privileged user, whose write would be
 * an errant transaction.
 */
const READ_ONLY = `SHOW GLOBAL VARIABLES WHERE Variable_name IN ('read_only', 'tx_read_only', 'transaction_read_only') AND Value <> 'OFF'`
const WRITE = `INSERT INTO ${CANARY_TABLE} (id, written_at) VALUES (1, UTC_TIMESTAMP(6)) ON DUPLICATE KEY UPDATE written_at = UTC_TIMESTAMP(6)`

export const canaryOf =
  (dialect: Dialect): NonNullable<Driver['openCanary']> =>
  async ({ endpoint, only }, access): Promise<CanaryConnection> => {
    const connection = new MemberConnection(endpoint, { ...access, mayChange: true })
    const client = new Client(connection, dialect)
    const close = (): void => {
      client.close()
      connection.close()
    }
    try {
      await client.logIn()
      await client.query('SET SESSION autocommit = 1')
      await client.query('SET SESSION TRANSACTION READ WRITE')
    } catch (error) {
      close()
      throw error
    }
    const write = async (): Promise<string | null> => {
      connection.resetByteCount()
      try {
        if (only && (await identifyServer(client)).serverKey !== only.serverKey) throw new WrongServerError()
        const [setting] = v.parse(variableRowsSchema, await client.query(READ_ONLY))
        if (setting !== undefined) return `${setting.Variable_name} is ON`
        await client.query(WRITE)
        return null
      } catch (error) {
        const { errno = 0, message } = error as MysqlError
        if (WRITE_REJECTION_ERRNOS.includes(errno)) return truncate(message, ERROR_CHARACTERS_MAX)
        throw error
      }
    }
    return { write, close }
  }

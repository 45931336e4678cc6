/** The canary's connection: it updates one row. */
import * as v from 'valibot'
import type { CanaryConnection, Driver } from '../engine'
import { Line } from '../line'
import { namedSchema } from './answers'
import { Client, type Refusal } from './connection'
import { CANARY_TABLE } from './description'

/**
 * The server takes no writes: a full disk or table (1021, 1114), a failed write or commit (1026, 1030, 1180, 1598), a
 * read-only server or engine (1036, 1290, 1792, 1836, 1881), a node of Galera that is not ready (1047).
 */
const REFUSALS = [1021, 1026, 1030, 1036, 1047, 1114, 1180, 1290, 1598, 1792, 1836, 1881]
const ERROR_CHARACTERS_MAX = 300

/**
 * A session keeps the access mode that it began with, and `read_only` does not bind a privileged login, whose write
 * would be errant.
 */
const READ_ONLY = `SHOW GLOBAL VARIABLES WHERE Variable_name IN ('read_only', 'tx_read_only', 'transaction_read_only') AND Value <> 'OFF'`
const WRITE = `INSERT INTO ${CANARY_TABLE} (id, written_at) VALUES (1, UTC_TIMESTAMP(6)) ON DUPLICATE KEY UPDATE written_at = UTC_TIMESTAMP(6)`

export const openCanary: NonNullable<Driver['openCanary']> = async (
  { endpoint },
  access,
): Promise<CanaryConnection> => {
  const line = new Line(endpoint, access)
  const client = new Client(line)
  const close = (): void => {
    client.close()
    line.close()
  }
  try {
    await client.signIn()
    await client.query('SET SESSION autocommit = 1')
    await client.query('SET SESSION TRANSACTION READ WRITE')
  } catch (error) {
    close()
    throw error
  }
  const write = async (): Promise<string | null> => {
    line.beginRound()
    try {
      const [setting] = v.parse(namedSchema, await client.query(READ_ONLY))
      if (setting !== undefined) return `${setting.Variable_name} is ON`
      await client.query(WRITE)
      return null
    } catch (error) {
      const { errno = 0, message } = error as Refusal
      if (REFUSALS.includes(errno)) return message.slice(0, ERROR_CHARACTERS_MAX)
      throw error
    }
  }
  return { write, close }
}

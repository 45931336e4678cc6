/** Asks which server is behind an address. A returning primary claims the same role as its successor. */
import { DriverError } from '../../connection/errors'
import type { EntryProbe } from '../../connection/entry-probe'
import { ErrorReply, type RedisConnection } from './connection'
import { parseFields, parseString, type Fields } from './fields'
import { isPrimary } from './info'
import { classifyErrorReply, logIn } from './login'

const read = async (connection: RedisConnection, section: string): Promise<Fields> =>
  parseFields(parseString(await connection.call('info', section)))

export const runIdOf = async (connection: RedisConnection): Promise<string> =>
  (await read(connection, 'server')).get('run_id') ?? ''

export const entryProbe: EntryProbe = {
  async identify(transport) {
    try {
      const connection = await logIn(transport)
      return { serverKey: await runIdOf(connection), isReadOnly: !isPrimary(await read(connection, 'replication')) }
    } catch (error) {
      throw error instanceof ErrorReply ? new DriverError(classifyErrorReply(transport, error)) : error
    }
  },
}

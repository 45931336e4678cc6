/** Asks which server is behind an address. A returning primary claims the same role as its successor. */
import { DriverError } from '../../connection/errors'
import type { EntryProbe } from '../../connection/entry-probe'
import { ErrorReply } from './connection'
import { parseFields, parseString, type Fields } from './fields'
import { isPrimary } from './info'
import { classifyErrorReply, logIn } from './login'

export const entryProbe: EntryProbe = {
  async identify(transport) {
    try {
      const connection = await logIn(transport)
      const read = async (section: string): Promise<Fields> =>
        parseFields(parseString(await connection.call('info', section)))
      const [server, replication] = [await read('server'), await read('replication')]
      return { serverKey: server.get('run_id') ?? '', isReadOnly: !isPrimary(replication) }
    } catch (error) {
      throw error instanceof ErrorReply ? new DriverError(classifyErrorReply(transport, error)) : error
    }
  },
}

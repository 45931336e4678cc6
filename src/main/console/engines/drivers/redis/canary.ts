/** The canary's write: one SET of one key. */
import type { Driver } from '../../engine'
import { MemberConnection } from '../../connection/member-connection'
import { DriverError } from '../../connection/errors'
import { ErrorReply, errorReplyOf, type RedisConnection } from './connection'
import { CANARY } from './constants'
import { logIn, classifyErrorReply, redactedMessage } from './login'

/** The key expires this long after the canary is disabled. */
const EXPIRY_SECONDS = 3_600
/** Errors with which a primary rejects writes. READONLY and MOVED mean that the server is not the primary. */
const WRITE_REJECTION_CODES = ['OOM', 'MISCONF', 'NOREPLICAS', 'LOADING', 'BUSY', 'CLUSTERDOWN']

/** The name tells the canary from the clients. HELLO needs no permission, and a server before 6.0 rejects it. */
async function logInByName(transport: MemberConnection): Promise<RedisConnection> {
  const connection = await logIn(transport)
  await errorReplyOf(connection.call('hello', '2', 'setname', CANARY.clientName))
  return connection
}

export const openCanary: NonNullable<Driver['openCanary']> = async ({ endpoint }, access) => {
  const transport = new MemberConnection(endpoint, { ...access, mayChange: true })
  const connection = await logInByName(transport).catch((error: unknown) => {
    transport.close()
    throw error instanceof ErrorReply ? new DriverError(classifyErrorReply(transport, error)) : error
  })
  return {
    async write() {
      transport.resetByteCount()
      const errorReply = await errorReplyOf(
        connection.call('set', CANARY.key, String(Date.now()), 'ex', String(EXPIRY_SECONDS)),
      )
      if (errorReply !== null && !WRITE_REJECTION_CODES.includes(errorReply.code))
        throw new DriverError(classifyErrorReply(transport, errorReply))
      return errorReply && redactedMessage(access, errorReply)
    },
    close: () => {
      transport.close()
    },
  }
}

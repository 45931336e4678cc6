/** The canary's write: one SET of one key. */
import type { ConnectionConfig, Driver } from '../../engine'
import { WrongServerError } from '../../connection/entry-probe'
import { MemberConnection } from '../../connection/member-connection'
import { DriverError } from '../../connection/errors'
import { authAttempts } from './auth-attempts'
import { ErrorReply, errorReplyOf, type RedisConnection } from './connection'
import { CANARY } from './constants'
import { runIdOf } from './entry-probe'
import { logIn, classifyErrorReply, redactedMessage } from './login'

/** The key expires this long after the canary is disabled. */
const EXPIRY_SECONDS = 3_600
/** Errors with which a primary rejects writes. READONLY and MOVED mean that the server is not the primary. */
const WRITE_REJECTION_CODES = ['OOM', 'MISCONF', 'NOREPLICAS', 'LOADING', 'BUSY', 'CLUSTERDOWN']

/** The canary's user may not read `INFO`, so the connection changes its user once the server is known. */
async function logInTo(
  serverKey: string,
  transport: MemberConnection,
  auth: ConnectionConfig['auth'],
): Promise<RedisConnection> {
  const connection = await logIn(transport)
  if ((await runIdOf(connection)) !== serverKey) throw new WrongServerError()
  if (auth !== null) await connection.call('auth', ...(authAttempts(auth)[0] ?? []))
  return connection
}

/** The name tells the canary from the clients. HELLO needs no permission, and a server before 6.0 rejects it. */
async function named(connection: RedisConnection): Promise<RedisConnection> {
  await errorReplyOf(connection.call('hello', '2', 'setname', CANARY.clientName))
  return connection
}

export const openCanary: NonNullable<Driver['openCanary']> = async ({ endpoint, only }, access) => {
  const auth = access.auth && (only?.auth ?? access.auth)
  const transport = new MemberConnection(endpoint, { ...access, auth, mayChange: true })
  const loggedIn = only ? logInTo(only.serverKey, transport, access.auth) : logIn(transport)
  const connection = await loggedIn.then(named).catch((error: unknown) => {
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

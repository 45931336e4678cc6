/** Authentication, and the messages for Redis error replies. */
import { t, truncate } from '#core/base'
import type { ConnectionConfig } from '../../engine'
import type { MemberConnection } from '../../connection/member-connection'
import {
  missingPrivilegeError,
  connectionError,
  DriverError,
  authFailedError,
  type ConnectionError,
} from '../../connection/errors'
import { authAttempts } from './auth-attempts'
import { openRedisConnection, errorReplyOf, type RedisConnection, type ErrorReply } from './connection'
import { DEFAULT_USER } from './constants'
import { parseFields, parseString } from './fields'
import { modeOf } from './info'

const ERROR_CHARACTERS_MAX = 160
const WITH_SUBCOMMANDS = ['client', 'cluster', 'command', 'sentinel', 'config', 'pubsub']
/** A server without a password replies with this error, and accepts every client. */
const NO_PASSWORD = /no password is set|without any password configured/
const MAX_CLIENTS_ERROR = /^ERR max number of clients/

export async function logIn(
  transport: MemberConnection,
  onMessage: (message: string) => void = () => undefined,
): Promise<RedisConnection> {
  const {
    endpoint,
    access: { auth },
  } = transport
  const connection = await openRedisConnection(transport, onMessage)
  if (auth === null) return connection
  for (const login of authAttempts(auth)) {
    const errorReply = await errorReplyOf(connection.call('auth', ...login))
    if (errorReply === null || (NO_PASSWORD.test(errorReply.message) && auth.user === DEFAULT_USER)) return connection
    if (errorReply.code === 'DENIED' || MAX_CLIENTS_ERROR.test(errorReply.message)) throw errorReply
  }
  // Sentinels often need no authentication although the data nodes do.
  if (modeOf(parseFields(await connection.call('info', 'server').then(parseString, () => ''))) === 'sentinel')
    return connection
  throw new DriverError(authFailedError(endpoint, auth))
}

/** Returns the rule that allows a command, in the syntax of ACL SETUSER. */
export function aclRuleFor([name = '', first = '']: readonly string[]): string {
  if (name === 'psubscribe') return `+psubscribe +punsubscribe &${first}`
  if (name === 'set') return `+set ~${first}`
  return WITH_SUBCOMMANDS.includes(name) ? `+${name}|${first}` : `+${name}`
}

export const aclGrantCommand = ({ auth }: ConnectionConfig, aclRules: string): string =>
  `ACL SETUSER ${auth?.user ?? DEFAULT_USER} ${aclRules}`

/** Returns the error text without passwords: an error reply may echo the command's arguments. */
export function redactedMessage({ auth }: ConnectionConfig, { message }: ErrorReply): string {
  const { password = '', secondPassword = '' } = auth ?? {}
  const text = [password, secondPassword]
    .filter(Boolean)
    .reduce((left, secret) => left.replaceAll(secret, '…'), message)
  return truncate(text, ERROR_CHARACTERS_MAX).replace(/\.$/, '')
}

export function classifyErrorReply({ endpoint, access }: MemberConnection, errorReply: ErrorReply): ConnectionError {
  const [{ code }, aclRule] = [errorReply, aclRuleFor(errorReply.command)]
  if (code === 'NOAUTH') return authFailedError(endpoint, access.auth)
  if (code === 'NOPERM')
    return missingPrivilegeError(endpoint, t`the ${aclRule} permission`, aclGrantCommand(access, aclRule))
  if (code === 'DENIED') {
    return connectionError(
      'auth-failed',
      'auth-failed',
      'auth',
      t`${endpoint} is in protected mode, and accepts only local clients.`,
      t`Set a password on the server, or connect through the server’s own host.`,
    )
  }
  const isFull = MAX_CLIENTS_ERROR.test(errorReply.message)
  const error = connectionError(
    'bad-answer',
    'unknown',
    'status',
    t`${endpoint} responded with an error: ${redactedMessage(access, errorReply)}.`,
    isFull
      ? t`Close idle connections, or raise maxclients.`
      : t`Wait if the server is loading or busy; otherwise read its log.`,
  )
  return isFull ? { ...error, rejectsClients: true } : error
}

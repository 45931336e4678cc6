/** Logging in, and the errors of Redis in words for people. */
import type { Access } from '../engine'
import type { Line } from '../line'
import { noRights, trouble, TroubleError, wrongPassword, type Trouble } from '../trouble'
import { open, refusalOf, type Connection, type Refusal } from './connection'
import { REDIS } from './description'
import { fieldsOf, textOf } from './fields'
import { modeOf } from './info'

const REFUSAL_CHARACTERS_MAX = 160
const WITH_SUBCOMMANDS = ['cluster', 'sentinel', 'config', 'pubsub']
/** A server that takes no password says so, and lets everybody in. */
const NO_PASSWORD = /no password is set|without any password configured/
const NO_ROOM = /^ERR max number of clients/

/**
 * The arguments of AUTH, in the order in which they are tried. Servers without ACLs take only a password. That of the
 * sentinels may be of the user, or of nobody.
 */
function loginsOf({ user, password, secondPassword }: NonNullable<Access['auth']>): string[][] {
  const named = user === REDIS.defaultUser ? [] : [user]
  const second =
    secondPassword === undefined ? [] : [...(named.length > 0 ? [[user, secondPassword]] : []), [secondPassword]]
  return [[...named, password], ...second]
}

export async function logIn(line: Line, onMessage: (message: string) => void = () => undefined): Promise<Connection> {
  const {
    endpoint,
    access: { auth },
  } = line
  const connection = await open(line, onMessage)
  if (auth === null) return connection
  for (const login of loginsOf(auth)) {
    const refusal = await refusalOf(connection.call('auth', ...login))
    if (refusal === null || (NO_PASSWORD.test(refusal.message) && auth.user === REDIS.defaultUser)) return connection
    if (refusal.code === 'DENIED' || NO_ROOM.test(refusal.message)) throw refusal
  }
  // Sentinels are often open while the data is not.
  if (modeOf(fieldsOf(await connection.call('info', 'server').then(textOf, () => ''))) === 'sentinel') return connection
  throw new TroubleError(wrongPassword(endpoint, auth))
}

/** As ACL SETUSER takes it. */
export function rightFor([name = '', first = '']: readonly string[]): string {
  if (name === 'psubscribe') return `+psubscribe +punsubscribe &${first}`
  if (name === 'set') return `+set ~${first}`
  return WITH_SUBCOMMANDS.includes(name) ? `+${name}|${first}` : `+${name}`
}

export const grantOf = ({ auth }: Access, rights: string): string => `ACL SETUSER ${auth?.user ?? 'default'} ${rights}`

/** An error reply may repeat the arguments of a command. */
export function wordsOf({ auth }: Access, { message }: Refusal): string {
  const { password = '', secondPassword = '' } = auth ?? {}
  const text = [password, secondPassword]
    .filter(Boolean)
    .reduce((left, secret) => left.replaceAll(secret, '…'), message)
  return text.slice(0, REFUSAL_CHARACTERS_MAX).replace(/\.$/, '')
}

export function troubleOf({ endpoint, access }: Line, refusal: Refusal): Trouble {
  const [{ code }, right] = [refusal, rightFor(refusal.command)]
  if (code === 'NOAUTH') return wrongPassword(endpoint, access.auth)
  if (code === 'NOPERM') return noRights(endpoint, `the right ${right}`, grantOf(access, right))
  if (code === 'DENIED') {
    return trouble(
      'auth-failed',
      'auth-failed',
      'auth',
      `${endpoint} is in protected mode, and takes only local clients.`,
      'Set a password there, or reach it through its own host.',
    )
  }
  return trouble(
    'bad-answer',
    'unknown',
    'status',
    `${endpoint} answers with an error: ${wordsOf(access, refusal)}.`,
    NO_ROOM.test(refusal.message)
      ? 'Close idle connections, or raise maxclients.'
      : 'Wait if it is loading or busy; else read its log.',
  )
}

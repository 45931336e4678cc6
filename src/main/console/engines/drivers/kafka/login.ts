/** Opens a channel: negotiates versions, and logs in with SASL. */
import type { Login } from '#contract/engines'
import { t, type Text } from '#core/base'
import { intercept } from '#console/platform/seam'
import { authFailedError, connectionError, DriverError, reworded } from '../../connection/errors'
import type { MemberConnection } from '../../connection/member-connection'
import { runScram } from '../../connection/scram'
import type { RequestChannel } from './channel'
import { API_ERROR } from './codec'
import { MECHANISM_OPTION } from './identity'

/** In order of preference. */
const MECHANISMS = ['SCRAM-SHA-512', 'SCRAM-SHA-256', 'PLAIN'] as const
type Mechanism = (typeof MECHANISMS)[number]

export const SOFTWARE = { clientSoftwareName: 'quorate', clientSoftwareVersion: '1' } as const
/** The share of `connections.max.reauth.ms` after which a connection is replaced. */
const LIFETIME_SHARE = 0.8

/** What worked last, so that brokers log no further failed attempts. */
const accepted = new WeakMap<Login, Mechanism>()

const loginError = (message: Text, hint: Text): DriverError =>
  new DriverError(connectionError('auth-failed', 'auth-failed', 'auth', message, hint))

export const controllerPortError = (endpoint: string): DriverError =>
  new DriverError(
    connectionError(
      'wrong-engine',
      'unknown',
      'status',
      t`${endpoint} is a controller listener.`,
      t`Specify a broker’s address, as in bootstrap.servers (usually port 9092). Quorate discovers the controllers through the broker.`,
    ),
  )

class Rejected extends Error {}

/** Returns false if the node rejects the login. */
async function authenticate(channel: RequestChannel, mechanism: Mechanism, login: Login): Promise<boolean> {
  const exchange = async (message: string): Promise<string> => {
    const response = await channel.send('SASL_AUTHENTICATE', { authBytes: Buffer.from(message) })
    if (response.errorCode !== 0) throw new Rejected()
    if (response.sessionLifetimeMs > 0n)
      channel.expiresAtMs = performance.now() + Number(response.sessionLifetimeMs) * LIFETIME_SHARE
    return String(response.authBytes)
  }
  try {
    await (mechanism === 'PLAIN'
      ? exchange(`\0${login.user}\0${login.password}`)
      : runScram(mechanism, login, exchange))
    return true
  } catch (error) {
    if (error instanceof Rejected) return false
    throw error
  }
}

async function negotiate(channel: RequestChannel, endpoint: string): Promise<RequestChannel> {
  const { errorCode, versions } = await channel.send('API_VERSIONS', SOFTWARE)
  if (errorCode === API_ERROR.UNSUPPORTED_VERSION)
    throw new DriverError(
      connectionError(
        'too-old',
        'unknown',
        'status',
        t`${endpoint} runs a Kafka version older than 2.4.`,
        t`Upgrade Kafka to 3.9 or later.`,
      ),
    )
  channel.versions = versions
  return channel
}

/** A failed attempt closes the socket, so each takes a new one from `open`. */
export async function logIn(
  { endpoint, access }: MemberConnection,
  open: () => RequestChannel,
): Promise<RequestChannel> {
  const { auth, options, tls } = access
  const given = options?.[MECHANISM_OPTION]?.toUpperCase() || undefined
  const choice = t`Set sasl-mechanism to one that the listener offers. Quorate supports SCRAM-SHA-512, SCRAM-SHA-256 and PLAIN. You can also use a client certificate instead.`
  const candidates = MECHANISMS.filter((each) => each === (given ?? each))
  if (candidates.length === 0) throw loginError(t`This SASL mechanism is not supported.`, choice)
  if (auth === null) return negotiate(open(), endpoint)
  candidates.sort((a, b) => Number(b === accepted.get(auth)) - Number(a === accepted.get(auth)))
  let offered: readonly string[] | undefined
  let wasRejected = false
  for (const mechanism of candidates) {
    if (offered?.includes(mechanism) === false) continue
    // A password that is meant for SCRAM is not revealed, whatever a node offers.
    const isForScram = (accepted.get(auth) ?? 'PLAIN') !== 'PLAIN' || (wasRejected && tls === null)
    if (mechanism === 'PLAIN' && given === undefined && isForScram)
      throw new DriverError(
        reworded(authFailedError(endpoint, auth), {
          hint: t`Check the user name and password. If the user logs in with PLAIN, add ?sasl-mechanism=PLAIN to the address.`,
        }),
      )
    const channel = await negotiate(open(), endpoint)
    if (channel.codecOf('METADATA') === undefined) throw controllerPortError(endpoint)
    const { errorCode, mechanisms } = await channel.send('SASL_HANDSHAKE', { mechanism })
    if (errorCode === API_ERROR.ILLEGAL_SASL_STATE)
      throw loginError(
        t`${endpoint} does not use SASL.`,
        t`Leave out the user and the password, or specify the port of a SASL listener.`,
      )
    offered = mechanisms
    if (errorCode !== 0) continue
    if (await intercept('kafka-login', `${endpoint} ${mechanism}`, () => authenticate(channel, mechanism, auth))) {
      accepted.set(auth, mechanism)
      return channel
    }
    wasRejected = true
  }
  if (wasRejected) throw new DriverError(authFailedError(endpoint, auth))
  throw loginError(
    t`${endpoint} offers only these SASL mechanisms: ${(offered ?? []).join(', ').slice(0, 200)}.`,
    choice,
  )
}

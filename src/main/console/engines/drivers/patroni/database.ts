/** The connection to a member's PostgreSQL, which the PostgreSQL driver polls. */
import { once } from 'node:events'
import { targetOfDraft } from '#contract/attaching'
import { t, TextError, textOf, type Text } from '#core/base'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import { intercept } from '#console/platform/seam'
import type { EntryProbe } from '../../connection/entry-probe'
import type { ConnectionConfig, PollResult, CanaryConnection, Driver, MemberClient } from '../../engine'
import { MemberConnection } from '../../connection/member-connection'
import type { KnownMember } from '../../polling/membership'
import { loadTls } from '../../connection/tls'
import { POSTGRES } from '../postgres/description'
import { connectMember } from '../../connection/tunnel'
import { splitEndpoint } from '../../connection/transport'
import { connectionError, DriverError, fromTunnelFailure } from '../../connection/errors'
import { storedDatabaseAddress } from './poll-result'

/** PostgreSQL responds to this with one letter, before any login. */
const GSSENC_REQUEST = Buffer.from('0000000804d21630', 'hex')
const SSL_MODES = 'values' in POSTGRES.tls ? POSTGRES.tls.values : {}

/** Loaded lazily: its client library is needed only if there is a database login. */
const driver = () => import('../postgres')

/**
 * The REST API and PostgreSQL have separate certificates, so the options `sslmode` and `sslrootcert` configure TLS
 * here.
 */
export async function databaseAccess(
  { options = {}, tls: apiTls, trust, needsTrust, onClosed }: ConnectionConfig,
  auth: ConnectionConfig['auth'],
): Promise<Omit<ConnectionConfig, 'tunnel'>> {
  const { sslrootcert, sslmode = sslrootcert === undefined ? 'allow' : 'verify-full' } = options
  const tlsError = (message: Text, hint: Text = ''): DriverError =>
    new DriverError(connectionError('bad-certificate', 'auth-failed', 'tls', message, hint))
  const verify = new Map(Object.entries(SSL_MODES)).get(sslmode)
  if (verify === undefined)
    throw tlsError(
      t`${sslmode} is not a valid PostgreSQL sslmode.`,
      t`Specify one of ${Object.keys(SSL_MODES).join(', ')}.`,
    )
  const ca = sslrootcert ?? (verify === 'none' ? null : apiTls?.ca)
  const tls = await loadTls(targetOfDraft({ security: verify ?? 'plain', ...(ca && { ca }) }).tls, Date.now())
  if (!tls.ok) throw tlsError(textOf(tls.error, 'message'), textOf(tls.error, 'hint'))
  return { tls: tls.value, trust, needsTrust, auth, options, attachedAs: 'patroni', ...(onClosed && { onClosed }) }
}

/** Patroni sets each standby's application_name to its member name. */
const toPostgresMembers = (known: readonly KnownMember[], awaitingCopy: readonly string[]): KnownMember[] =>
  known.map((member) => ({
    ...member,
    addresses: [storedDatabaseAddress(member) ?? []].flat(),
    notes: {
      ...member.notes,
      managedAs: member.name,
      ...(awaitingCopy.includes(member.name) && { awaitsCopy: 'yes' }),
    },
  }))

export class DatabaseConnection {
  readonly address: string
  readonly #access: ConnectionConfig
  #member: Promise<MemberClient> | null = null

  constructor(address: string, access: ConnectionConfig) {
    this.address = address
    this.#access = access
  }

  /** Never throws. `awaitingCopy` names the members that may be taking a base backup from this one. */
  async poll(
    timeoutMs: number,
    known: readonly KnownMember[],
    awaitingCopy: readonly string[] = [],
  ): Promise<PollResult> {
    this.#member ??= databaseAccess(this.#access, this.#access.dbAuth ?? null).then((access) =>
      connectMember({ ...POSTGRES, driver }, this.address, access, this.#access.tunnels ?? null),
    )
    return this.#member.then(
      (member) => member.poll(timeoutMs, toPostgresMembers(known, awaitingCopy)),
      (error: unknown): PollResult => {
        // The next attempt reads the CA file again.
        this.#member = null
        return { ok: false, connectionError: (error as DriverError).connectionError }
      },
    )
  }

  close(): void {
    void this.#member?.then(
      (member) => {
        member.close()
      },
      () => undefined,
    )
    this.#member = null
  }
}

/** `silent` (no response) includes an unreachable host, which is no evidence about the server. */
export type PortState = 'answers' | 'refused' | 'silent'

/** Checks whether PostgreSQL responds at the address. Needs no login. */
export const checkDatabasePort: typeof probePort = (address, ...rest) =>
  intercept('port-check', address, () => probePort(address, ...rest))

async function probePort(address: string, { tunnels }: ConnectionConfig, timeoutMs: number): Promise<PortState> {
  const tunnel = tunnels?.open(splitEndpoint(address)) ?? null
  const connection = new MemberConnection(address, { tls: null, auth: null, tunnel })
  const socket = connection.openPlainSocket()
  socket.write(GSSENC_REQUEST)
  const port = await withTimeoutOr(
    Promise.race([once(socket, 'data'), once(socket, 'close')]).then(
      ([chunk]): PortState => (/^[NGE]/.test(String(chunk)) ? 'answers' : 'refused'),
      ({ code = '' }: NodeJS.ErrnoException): PortState =>
        ['ECONNREFUSED', 'ECONNRESET', 'EPIPE'].includes(code) ? 'refused' : 'silent',
    ),
    timeoutMs,
    'silent',
  )
  const isBlocked = tunnel?.failure && fromTunnelFailure(address, tunnel.via, tunnel.failure).reachability !== 'refused'
  connection.close()
  tunnel?.close()
  return isBlocked ? 'silent' : port
}

export const openCanary: NonNullable<Driver['openCanary']> = async (
  { endpoint, clientAddress, only },
  access,
): Promise<CanaryConnection> => {
  if (clientAddress === undefined) throw new TextError(t`${endpoint} does not report a PostgreSQL address.`)
  const [postgres, login] = await Promise.all([driver(), databaseAccess(access, access.auth)])
  const tunnel = access.tunnels?.open(splitEndpoint(clientAddress)) ?? null
  const canary = await postgres
    .openCanary({ endpoint: clientAddress, only }, { ...login, tunnel })
    .catch((error: unknown) => {
      tunnel?.close()
      throw error
    })
  return {
    write: () => canary.write(),
    close: () => {
      canary.close()
      tunnel?.close()
    },
  }
}

export const entryProbe: Required<EntryProbe> = {
  accessOf: async (access) => ({ ...access, ...(await databaseAccess(access, access.auth)) }),
  identify: async (transport) => (await driver()).entryProbe.identify(transport),
  readPools: async (transport) => (await driver()).entryProbe.readPools(transport),
}

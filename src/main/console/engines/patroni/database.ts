/** The way to a member's PostgreSQL, which is read by the driver of that engine. */
import { once } from 'node:events'
import { targetOfDraft } from '../../../../contract/attaching'
import { orAfter } from '../../time/or-after'
import type { Access, AskOutcome, CanaryConnection, Driver, Member } from '../engine'
import { Line } from '../line'
import type { KnownMember } from '../membership'
import { loadTls } from '../pem'
import { POSTGRES } from '../postgres/description'
import { connectMember } from '../through'
import { splitEndpoint } from '../transport'
import { fromTunnel, trouble, TroubleError } from '../trouble'
import { databaseAt } from './told'

/** Each refused login is a line in the server's log, and may count towards a lockout. */
const LOGIN_RETRY_MS = 10_000
/** GSSENCRequest. PostgreSQL answers it with one letter before any login. */
const KNOCK = Buffer.from('0000000804d21630', 'hex')
const SSL_MODES = 'values' in POSTGRES.tls ? POSTGRES.tls.values : {}

/** Its client library is loaded only if there is a login. */
const driver = () => import('../postgres')

/**
 * The REST API and PostgreSQL have certificates of their own, so the options `sslmode` and `sslrootcert` decide on TLS.
 */
async function accessTo({ options = {}, tls: ofApi }: Access, auth: Access['auth']): Promise<Omit<Access, 'tunnel'>> {
  const { sslrootcert, sslmode = sslrootcert === undefined ? 'disable' : 'verify-full' } = options
  const unusable = (message: string, hint = ''): TroubleError =>
    new TroubleError(trouble('bad-certificate', 'auth-failed', 'tls', message, hint))
  const verify = new Map(Object.entries(SSL_MODES)).get(sslmode)
  if (verify === undefined)
    throw unusable(`PostgreSQL has no sslmode ${sslmode}.`, `Give one of ${Object.keys(SSL_MODES).join(', ')}.`)
  const ca = sslrootcert ?? (verify === 'none' ? null : ofApi?.ca)
  const tls = await loadTls(targetOfDraft({ security: verify ?? 'plain', ...(ca && { ca }) }).tls, Date.now())
  if (!tls.ok) throw unusable(tls.error.message, tls.error.hint)
  return { tls: tls.value, auth, options }
}

/** Patroni gives each standby its member's name as application_name. */
const asServers = (known: readonly KnownMember[]): KnownMember[] =>
  known.map((member) => ({
    ...member,
    addresses: [databaseAt(member) ?? []].flat(),
    notes: { managedAs: member.name },
  }))

/** PostgreSQL's hints name its own notation of addresses. */
function inOwnTerms(outcome: AskOutcome): AskOutcome {
  if (outcome.ok) return outcome
  const hint = outcome.trouble.hint.replace(
    /postgres:\/\/[^\s/?)]+\/?/g,
    (written) => `patroni://…${written.endsWith('/') ? '?database=' : ''}`,
  )
  return { ok: false, trouble: { ...outcome.trouble, hint } }
}

export class Database {
  readonly address: string
  readonly #access: Access
  #member: Promise<Member> | null = null
  #refusal: { readonly outcome: AskOutcome; readonly atMs: number } | null = null

  constructor(address: string, access: Access) {
    this.address = address
    this.#access = access
  }

  /** Never throws. */
  async ask(timeoutMs: number, known: readonly KnownMember[]): Promise<AskOutcome> {
    if (this.#refusal !== null && performance.now() - this.#refusal.atMs < LOGIN_RETRY_MS) return this.#refusal.outcome
    this.#member ??= accessTo(this.#access, this.#access.dbAuth ?? null).then((access) =>
      connectMember({ ...POSTGRES, driver }, this.address, access, this.#access.tunnels ?? null),
    )
    const outcome = await this.#member.then(
      async (member) => inOwnTerms(await member.ask(timeoutMs, asServers(known))),
      (error: unknown): AskOutcome => ({ ok: false, trouble: (error as TroubleError).trouble }),
    )
    this.#refusal =
      !outcome.ok && outcome.trouble.reachability === 'auth-failed' ? { outcome, atMs: performance.now() } : null
    // The next attempt reads the file of the authority again.
    if (this.#refusal !== null) this.close()
    return outcome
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

/** `silent` includes a host that cannot be reached, which says nothing about the server. */
export type Port = 'answers' | 'refused' | 'silent'

/** Whether a PostgreSQL answers at the address. It takes no login. */
export async function knock(address: string, { tunnels }: Access, timeoutMs: number): Promise<Port> {
  const tunnel = tunnels?.open(splitEndpoint(address)) ?? null
  const line = new Line(address, { tls: null, auth: null, tunnel })
  const socket = line.plain()
  socket.write(KNOCK)
  const port = await orAfter(
    Promise.race([once(socket, 'data'), once(socket, 'close')]).then(
      ([part]): Port => (/^[NGE]/.test(String(part)) ? 'answers' : 'refused'),
      ({ code = '' }: NodeJS.ErrnoException): Port =>
        ['ECONNREFUSED', 'ECONNRESET', 'EPIPE'].includes(code) ? 'refused' : 'silent',
    ),
    timeoutMs,
    'silent',
  )
  const isBlocked = tunnel?.failure && fromTunnel(address, tunnel.via, tunnel.failure).reachability !== 'refused'
  line.close()
  tunnel?.close()
  return isBlocked ? 'silent' : port
}

export const openCanary: NonNullable<Driver['openCanary']> = async (
  { endpoint, clientAddress },
  access,
): Promise<CanaryConnection> => {
  if (clientAddress === undefined) throw new Error(`${endpoint} names no address of its PostgreSQL.`)
  const [postgres, login] = await Promise.all([driver(), accessTo(access, access.auth)])
  const tunnel = access.tunnels?.open(splitEndpoint(clientAddress)) ?? null
  const canary = await postgres
    .openCanary({ endpoint: clientAddress }, { ...login, tunnel })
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

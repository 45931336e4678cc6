/**
 * Builds a driver from the only engine-specific part: how to read a member over a `MemberConnection`. Deadlines,
 * reconnecting and error messages are shared by all engines.
 */
import { isValiError } from 'valibot'
import { isSocketFile } from '#contract/engines'
import { issueText } from '#contract/issues'
import { errorText, mapText, t, truncate } from '#core/base'
import { withTimeoutOr } from '../../platform/time/with-timeout'
import type {
  ConnectionConfig,
  MemberResponse,
  PollResult,
  Driver,
  DriverTestResult,
  EngineSpec,
  Greeting,
  MemberClient,
} from '../engine'
import { ABANDON_AFTER_MS, POLL_TIMEOUT_MS } from '../limits'
import { MemberConnection } from '../connection/member-connection'
import { ConnectionProbe } from './connection-probe'
import { requestsOf, type Requests } from './requests'
import type { KnownMember } from './membership'
import { engineLabel } from './observation-builders'
import { diagnoseFailure, failedStep, membersStep, passedStep, tlsStep } from '../connection/transport'
import { negotiatesTls, usesTls } from '../connection/tls-mode'
import {
  badResponseError,
  fromSocketError,
  fromTlsError,
  relativeError,
  timeoutError,
  DriverError,
  type ConnectionError,
} from '../connection/errors'

/**
 * A persistent session with one member. After any failure the connection is closed, and the next poll opens a new
 * session.
 */
export interface Session {
  /**
   * Runs the requests of one poll; never called concurrently. Throws a `DriverError` if the engine refuses a request,
   * and passes other errors through.
   */
  read(known: readonly KnownMember[]): Promise<MemberResponse>
  /**
   * Connects over `fresh` as an application does, logs in, and leaves so that the server logs nothing. Throws like
   * `read`, beside which it runs. Omitted if applications use another port.
   */
  probe?(fresh: MemberConnection): Promise<unknown>
  /** Ends the session gracefully and stops background work. The connection is closed afterwards. */
  close?(): void
}

const TLS_ERROR_CODES = /CERT|SSL|TLS|UNABLE_TO_|SELF_SIGNED|EPROTO/
const SOCKET_ERROR_CODES = /^(ECONNREFUSED|ENOTFOUND|EAI_|E(HOST|NET)UNREACH|EADDRNOTAVAIL|ETIMEDOUT)/
const REASON_CHARACTERS_MAX = 200

function toConnectionError(
  spec: EngineSpec,
  { endpoint, access, abortError }: MemberConnection,
  thrown: unknown,
): ConnectionError {
  const error: NodeJS.ErrnoException = abortError ?? (thrown instanceof Error ? thrown : new Error(String(thrown)))
  if (error instanceof DriverError) return error.connectionError
  if (error.name === 'AbortError') return timeoutError(endpoint, 'status', POLL_TIMEOUT_MS)
  if (SOCKET_ERROR_CODES.test(String(error.code)) || (error.syscall === 'connect' && isSocketFile(endpoint)))
    return fromSocketError(endpoint, error)
  if ((access.tls !== null || negotiatesTls(spec, access)) && TLS_ERROR_CODES.test(String(error.code)))
    return fromTlsError(endpoint, error, access.tls ?? {}, spec)
  if (['ECONNRESET', 'EPIPE'].includes(String(error.code)))
    return badResponseError(endpoint, spec, t`the connection closed before the response was complete`)
  const issue = isValiError(error) ? error.issues[0] : undefined
  const path = issue?.path?.map(({ key }) => String(key)).join('.')
  const cause = issue ? issueText(issue) : errorText(error)
  const reason = path === undefined ? cause : t`${path}: ${cause}`
  return badResponseError(
    endpoint,
    spec,
    mapText(reason, (each) => truncate(each, REASON_CHARACTERS_MAX).replace(/[.。]$/, '')),
  )
}

/**
 * Only a new handshake shows a renewed certificate, so a session without `probe` is replaced after `afterMs`, or after
 * `soonAfterMs` if its certificate expires within `endsWithinMs`.
 */
const REHANDSHAKE = { afterMs: 3_600_000, soonAfterMs: 60_000, endsWithinMs: 15 * 86_400_000 } as const

const needsHandshake = ({ lastHandshakeAtMs, certificateExpiresAtMs }: MemberConnection): boolean =>
  performance.now() - lastHandshakeAtMs >=
  (certificateExpiresAtMs - Date.now() < REHANDSHAKE.endsWithinMs ? REHANDSHAKE.soonAfterMs : REHANDSHAKE.afterMs)

interface OpenSession {
  readonly connection: MemberConnection
  readonly session: Session
}

function closeSession(current: OpenSession | null): void {
  current?.session.close?.()
  current?.connection.close()
}

/** An outcome that the driver reports itself replaces a recorded one of that name. */
function withOutcomes(response: MemberResponse, requests: Requests): MemberResponse {
  for (const outcome of response.progress?.requests ?? []) requests.record(outcome)
  const outcomes = requests.drain()
  return outcomes.length === 0 ? response : { ...response, progress: { ...response.progress, requests: outcomes } }
}

class SessionClient implements MemberClient {
  readonly #open: () => OpenSession
  readonly #spec: EngineSpec
  readonly #endpoint: string
  readonly #requests: Requests
  readonly #probe: ConnectionProbe
  #current: OpenSession | null = null
  #inFlight: Promise<PollResult> | null = null
  /** Stops waiting for the read in flight. */
  #abortRead = (): void => undefined
  #isClosed = false

  constructor(
    spec: EngineSpec,
    endpoint: string,
    access: ConnectionConfig,
    open: (connection: MemberConnection) => Session,
  ) {
    this.#spec = spec
    this.#endpoint = endpoint
    this.#requests = requestsOf(access)
    this.#probe = new ConnectionProbe(spec)
    this.#open = () => {
      const connection = new MemberConnection(endpoint, access)
      return { connection, session: open(connection) }
    }
  }

  /**
   * A hung member has at most one request in flight, so that connections do not pile up on it. The late response to
   * that request is stale and is discarded.
   */
  async poll(timeoutMs: number, known: readonly KnownMember[]): Promise<PollResult> {
    const deadlineMs = performance.now() + timeoutMs
    if (this.#inFlight !== null && (await withTimeoutOr(this.#inFlight, timeoutMs, null)) === null)
      return this.#timedOut(timeoutMs)
    this.#inFlight ??= this.#read(known, Math.max(timeoutMs, ABANDON_AFTER_MS)).finally(() => {
      this.#inFlight = null
    })
    const result = await withTimeoutOr(this.#inFlight, deadlineMs - performance.now(), null)
    if (result === null) return this.#timedOut(timeoutMs)
    return result.ok ? { ok: true, response: withOutcomes(result.response, this.#requests) } : result
  }

  close(): void {
    this.#isClosed = true
    this.#disconnect()
  }

  #timedOut(afterMs: number): PollResult {
    return { ok: false, connectionError: timeoutError(this.#endpoint, 'status', afterMs) }
  }

  async #read(known: readonly KnownMember[], abortAfterMs: number): Promise<PollResult> {
    if (this.#isClosed) return this.#timedOut(abortAfterMs)
    if (this.#current?.connection.isSuperseded()) this.#disconnect()
    if (this.#current !== null && !this.#current.session.probe && needsHandshake(this.#current.connection))
      return this.#readWithNewSession(this.#current, known, abortAfterMs)
    const isNew = this.#current === null
    const { connection, session } = (this.#current ??= this.#open())
    connection.resetByteCount()
    const outcome = await withTimeoutOr(
      new Promise<PollResult | null>((resolve) => {
        this.#abortRead = () => {
          resolve(null)
        }
        Promise.resolve()
          .then(() => session.read(known))
          .then(
            (response) => {
              const { untested } = connection
              resolve({
                ok: true,
                response: untested ? { ...response, report: { ...response.report, untested } } : response,
              })
            },
            (error: unknown) => {
              const failure = toConnectionError(this.#spec, connection, error)
              // Once a cluster has been observed, a failed poll is a fault of the member, whatever its product.
              const product = known.length === 0 && failure.reachability === 'unknown' && connection.untested?.name
              resolve({
                ok: false,
                connectionError: product ? relativeError(this.#endpoint, this.#spec, product, failure) : failure,
              })
            },
          )
      }),
      abortAfterMs,
      null,
    )
    if (outcome?.ok) {
      connection.completePoll()
      if (isNew) this.#probe.onConnected(connection)
      else if (session.probe) void this.#probe.runIfDue(connection, (fresh) => this.#tryProbe(session, fresh))
      return outcome
    }
    this.#disconnect()
    if (outcome === null) return this.#timedOut(abortAfterMs)
    // A reused connection may have been closed long ago. Only a new one shows the member's current state.
    return isNew ? outcome : this.#read(known, abortAfterMs)
  }

  async #tryProbe(session: Session, fresh: MemberConnection): Promise<ConnectionError | null> {
    try {
      await session.probe?.(fresh)
      return null
    } catch (error) {
      return toConnectionError(this.#spec, fresh, error)
    }
  }

  /** Falls back to the old session if no new one can be opened, for example because the certificate has expired. */
  async #readWithNewSession(
    old: OpenSession,
    known: readonly KnownMember[],
    abortAfterMs: number,
  ): Promise<PollResult> {
    this.#current = null
    const outcome = await this.#read(known, abortAfterMs)
    if (outcome.ok || this.#isClosed) {
      closeSession(old)
      return outcome
    }
    old.connection.lastHandshakeAtMs = performance.now()
    this.#current = old
    return this.#read(known, abortAfterMs)
  }

  #disconnect(): void {
    const current = this.#current
    this.#current = null
    this.#abortRead()
    this.#probe.cancel()
    closeSession(current)
  }
}

async function testMemberConnection(
  spec: EngineSpec,
  member: MemberClient,
  endpoint: string,
  access: ConnectionConfig,
  greeting: Greeting,
  deadlineMs: number,
): Promise<DriverTestResult> {
  const outcome = await member.poll(Math.max(POLL_TIMEOUT_MS, deadlineMs - Date.now()), [])
  member.close()
  if (!outcome.ok) {
    const connectionError = diagnoseFailure(
      spec,
      endpoint,
      { connectionError: null, greeting },
      outcome.connectionError,
    )
    return { steps: [failedStep(endpoint, connectionError)], outcome: { ok: false, connectionError } }
  }
  const { memberId, members } = outcome.response
  const passedSecret = spec.tokenVariable === undefined ? 'passed.password' : 'passed.token'
  const names = (members ?? []).map(({ id, name }) => name || id)
  return {
    outcome,
    steps: [
      ...((spec.startsPlain === true || access.tls === null) && usesTls(endpoint, access)
        ? [tlsStep(endpoint, access)]
        : []),
      ...(access.auth === null
        ? []
        : [passedStep(endpoint, 'auth', access.auth.password === '' ? 'passed.user' : passedSecret)]),
      passedStep(endpoint, 'status', 'passed.status', {
        engine: engineLabel(spec.name, outcome.response),
        name: members?.find(({ id }) => id === memberId)?.name ?? memberId ?? endpoint,
      }),
      ...(names.length === 0 ? [] : [membersStep(endpoint, names)]),
    ],
  }
}

/** `open` must not throw: the session connects on its first read. */
export function createSessionDriver(spec: EngineSpec, open: (connection: MemberConnection) => Session): Driver {
  const connect: Driver['connect'] = (endpoint, access) => new SessionClient(spec, endpoint, access, open)
  return {
    connect,
    testConnection: (endpoint, access, greeting, deadlineMs) =>
      testMemberConnection(spec, connect(endpoint, access), endpoint, access, greeting, deadlineMs),
  }
}

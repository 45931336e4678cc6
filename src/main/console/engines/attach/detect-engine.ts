/**
 * Detects which engine listens at a port. Sends no secret and opens few connections: servers block hosts that abort
 * many handshakes, and some log an HTTP request as an attack. So the likeliest engine is tried first, and HTTP last.
 */
import { TLSSocket } from 'node:tls'
import type { EngineSpec } from '../engine'
import { MemberConnection } from '../connection/member-connection'
import { UNVERIFIED, type TlsMaterial } from '../connection/tls'
import type { Tunnel } from '../ports'
import { classifyGreeting, greetingRequest, splitEndpoint } from '../connection/transport'
import { fromSocketError, fromTunnelFailure, timeoutError, type ConnectionError } from '../connection/errors'

/** How long to wait for a server to speak first. A slower one is still detected in the next round. */
const LISTEN_MS = 500
const RESPONSE_TIMEOUT_MS = 2_000
const RESPONSE_BYTES_MAX = 16 * 1024

export interface EngineDetection {
  /** Null if the response matches none of the engines. */
  readonly engine: EngineSpec | null
  readonly isSecure: boolean
  /** Null if a connection was made. */
  readonly connectionError: ConnectionError | null
}

/** The result of one connection. */
interface GreetingResult {
  engine: EngineSpec | null
  kind: ReturnType<typeof classifyGreeting>['kind']
  isConnected: boolean
  speaksTls: boolean
  error: Error | null
}

const speaksFirst = ({ greeting }: EngineSpec): boolean => 'send' in greeting && greeting.send === ''
const speaksHttp = ({ greeting }: EngineSpec): boolean => 'path' in greeting

/**
 * Sends the greeting of `candidate`, or only listens if it is null. A decisive response closes the connection, which
 * ends the other attempts of its round.
 */
function exchangeGreeting(
  connection: MemberConnection,
  candidate: EngineSpec | null,
  engines: readonly EngineSpec[],
): Promise<GreetingResult> {
  const result: GreetingResult = { engine: null, kind: 'silent', isConnected: false, speaksTls: false, error: null }
  const candidates = engines.filter((each) => candidate === null || each === candidate || speaksFirst(each))
  const plain = connection.openPlainSocket().once('connect', () => {
    result.isConnected = true
  })
  const socket =
    connection.tlsOptions === null
      ? plain
      : connection.upgradeToTls(plain).once('secureConnect', () => {
          result.speaksTls = true
        })
  const timer = setTimeout(() => socket.destroy(), candidate === null ? LISTEN_MS : RESPONSE_TIMEOUT_MS)
  let bytes = Buffer.alloc(0)
  socket.on('data', (part: Buffer) => {
    bytes = Buffer.concat([bytes, part])
    result.engine = candidates.find((each) => classifyGreeting(bytes, each).kind === 'expected') ?? null
    result.kind = candidate === null ? 'other' : classifyGreeting(bytes, candidate).kind
    if (
      result.engine !== null ||
      result.kind === 'expects-tls' ||
      (result.kind === 'http' && candidate !== null && !speaksHttp(candidate))
    )
      connection.close()
    else if (bytes.length > RESPONSE_BYTES_MAX) socket.destroy()
  })
  socket.on('error', (error: NodeJS.ErrnoException) => {
    result.error = error
    result.speaksTls ||= socket instanceof TLSSocket && /alert/i.test(`${error.code ?? ''} ${error.message}`)
  })
  if (candidate !== null) socket.write(greetingRequest(candidate, connection.host), 'latin1')
  return new Promise((resolve) =>
    socket.once('close', () => {
      clearTimeout(timer)
      resolve(result)
    }),
  )
}

async function greetInRounds(
  endpoint: string,
  tls: TlsMaterial | null,
  tunnel: Tunnel | null,
  engines: readonly EngineSpec[],
): Promise<readonly GreetingResult[]> {
  const likely = engines.filter(
    ({ defaultPort }) => engines.length === 1 || defaultPort === splitEndpoint(endpoint).port,
  )
  const others = engines.filter((each) => !likely.includes(each) && !speaksFirst(each))
  const nonHttp = others.filter((each) => !speaksHttp(each))
  const all: GreetingResult[] = []
  for (const round of [likely.length > 0 ? likely : [null], nonHttp, others.filter(speaksHttp)]) {
    if (round === nonHttp && all.some(({ kind }) => kind === 'http')) continue
    const connection = new MemberConnection(endpoint, { tls, tunnel, auth: null })
    all.push(...(await Promise.all(round.map((candidate) => exchangeGreeting(connection, candidate, engines)))))
    connection.close()
    const isFutile =
      tls === null
        ? all.every(({ isConnected, error }) => !isConnected && error !== null) || tunnel?.failure
        : all.every(({ speaksTls, error }) => !speaksTls && (error !== null || round[0] !== null))
    if (isFutile || all.some(({ engine, kind }) => engine !== null || kind === 'expects-tls')) break
  }
  return all
}

/**
 * Never throws. A non-null `tls` makes TLS the first attempt and supplies the client certificate. The server
 * certificate is not verified, because no secret is sent.
 */
export async function detectEngine(
  endpoint: string,
  { tls, tunnel }: { readonly tls: TlsMaterial | null; readonly tunnel: Tunnel | null },
  engines: readonly EngineSpec[],
): Promise<EngineDetection> {
  const secure: TlsMaterial = { ...(tls ?? UNVERIFIED), verify: 'none' }
  const all: GreetingResult[] = []
  for (const tlsAttempt of tls === null ? [null, secure] : [secure, null]) {
    const result = await greetInRounds(
      endpoint,
      tlsAttempt,
      tunnel,
      engines.filter(({ startsPlain }) => tlsAttempt === null || startsPlain !== true),
    )
    all.push(...result)
    const engine = result.find((each) => each.engine !== null)?.engine ?? null
    if (engine !== null || result.some(({ speaksTls }) => speaksTls))
      return { engine, isSecure: tlsAttempt !== null, connectionError: null }
    if (tunnel?.failure)
      return { engine: null, isSecure: false, connectionError: fromTunnelFailure(endpoint, tunnel.via, tunnel.failure) }
  }
  const error = all.find((each) => each.error !== null)?.error
  const connectionError = all.some(({ isConnected }) => isConnected)
    ? null
    : error
      ? fromSocketError(endpoint, error)
      : timeoutError(endpoint, 'tcp', RESPONSE_TIMEOUT_MS)
  return { engine: null, isSecure: false, connectionError }
}

/** Opens a channel to the console of a `quorate serve`. */
import type { IncomingMessage } from 'node:http'
import type { Duplex } from 'node:stream'
import type { WebSocket } from 'ws'
import {
  isLoopbackHost,
  isTokenText,
  LOOPBACK_PROTOCOL,
  loopbackSocketUrl,
  PROTOCOL_HEADER,
  PROTOCOL_VERSION,
  SITES_HEADER,
} from '#contract/loopback'
import { bySurface, fail, ok, t, type Result } from '#core/base'
import type { KeyExchange } from '#core/observation'
import { keyExchangeOf, keyExchangeOptions, postQuantumFailure } from '#trust/key-exchange'
import { webSocketChannel, type Channel } from '#wire/channel'
import { readTextFile } from '../text-file'
import { destinationOf, openConnection, openWebSocket, ProxyError, proxyFor, startTls } from '../outgoing'
import { connectionFailure, handshakeFailure, serverVersion } from './failures'
import { parseServerUrl } from './server-url'

export interface DialOptions {
  /** The address of the server's page, with its sub-path. */
  readonly url: string | URL
  readonly token: string
  /** The PEM text, or the file, of the authorities to trust instead of the system's. */
  readonly ca?: string | null | undefined
  readonly caFile?: string | null | undefined
  /** Opens the connection instead of TCP, e.g. over SSH. It must be encrypted. */
  readonly tunnel?: ((to: { readonly host: string; readonly port: number }) => Promise<Result<Duplex>>) | undefined
  /** Asks for the server's sites too, as far as the token is granted them. */
  readonly withSites?: boolean
  /** This program's version, for messages. */
  readonly version: string
}

export interface ServerConnection {
  readonly channel: Channel
  /** The server's version. */
  readonly version: string
  readonly keyExchange: KeyExchange
}

const CA_BYTES_MAX = 1024 * 1024
const MESSAGE_BYTES_MAX = 64 * 1024 * 1024
const HANDSHAKE_TIMEOUT_MS = 10_000
/** A server that is silent for this long is pinged. After twice this time, the connection is closed. */
const SILENCE_MS = 10_000

export async function dialServer(options: DialOptions, signal?: AbortSignal): Promise<Result<ServerConnection>> {
  const parsed = parseServerUrl(String(options.url))
  if (!parsed.ok) return parsed
  const url = parsed.value
  const isTls = url.protocol === 'https:'
  const to = destinationOf(url)
  if (!isTls && !options.tunnel && !isLoopbackHost(to.host))
    return fail(
      'insecure-url',
      t`The token would be sent to ${url.host} unencrypted.`,
      t`Use https://, or connect over SSH.`,
    )
  if (!isTokenText(options.token))
    return fail(
      'unauthorized',
      t`The token is empty or malformed.`,
      bySurface(
        'Copy it as `quorate token create` printed it.',
        t`Copy the token exactly as it was shown when it was created.`,
      ),
    )
  const unmet = isTls ? postQuantumFailure() : null
  if (unmet !== null) return { ok: false, error: unmet }
  const ca = await readAuthorities(options)
  if (!ca.ok) return ca
  const opened = await connect(url, ca.value, options.tunnel, signal)
  if (!opened.ok) return opened
  const { transport, stream, untilMs } = opened.value
  const socket = await openWebSocket(loopbackSocketUrl(url), stream, {
    protocol: LOOPBACK_PROTOCOL,
    timeoutMs: untilMs - performance.now(),
    maxPayload: MESSAGE_BYTES_MAX,
    headers: {
      Authorization: `Bearer ${options.token}`,
      [PROTOCOL_HEADER]: String(PROTOCOL_VERSION),
      ...(options.withSites && { [SITES_HEADER]: '1' }),
    },
  })
  return new Promise((resolve) => {
    const settle = (result: Result<ServerConnection>): void => {
      signal?.removeEventListener('abort', onTimeout)
      resolve(result)
      if (result.ok) return
      socket.terminate()
      transport.destroy()
    }
    const onTimeout = (): void => settle(connectionFailure(url, { code: 'ETIMEDOUT', message: '' }))
    const onError = (error: NodeJS.ErrnoException): void => settle(connectionFailure(url, error))
    socket.on('error', onError)
    transport.on('error', onError)
    const onResponse = (response: IncomingMessage): void => {
      const failure = handshakeFailure(url, response, options.version)
      if (failure) return settle(failure)
      socket.once('open', () => {
        closeWhenSilent(socket, stream)
        socket.once('close', () => transport.destroy())
        settle(
          ok({
            channel: webSocketChannel(socket),
            version: serverVersion(response) ?? 'unknown',
            keyExchange: keyExchangeOf(stream),
          }),
        )
      })
    }
    socket.on('upgrade', onResponse)
    socket.on('unexpected-response', (_request, response) => onResponse(response))
    if (signal?.aborted) onTimeout()
    else signal?.addEventListener('abort', onTimeout)
  })
}

/** `untilMs` is the deadline of the whole handshake. A tunnel has its own, since it may prompt. */
async function connect(
  url: URL,
  ca: string | undefined,
  tunnel: DialOptions['tunnel'],
  signal?: AbortSignal,
): Promise<Result<{ transport: Duplex; stream: Duplex; untilMs: number }>> {
  const [to, isTls] = [destinationOf(url), url.protocol === 'https:']
  const tunnelled = await tunnel?.(to)
  if (tunnelled?.ok === false) return tunnelled
  const untilMs = performance.now() + HANDSHAKE_TIMEOUT_MS
  const deadline = () => ({ timeoutMs: untilMs - performance.now(), signal })
  try {
    // Without TLS, a proxy would see the token.
    const transport = tunnelled?.value ?? (await openConnection(to, isTls ? proxyFor(url) : null, deadline()))
    transport.on('error', () => undefined)
    const stream = isTls ? await startTls(transport, to.host, { ca, ...keyExchangeOptions() }, deadline()) : transport
    return ok({ transport, stream, untilMs })
  } catch (error) {
    if (error instanceof ProxyError)
      return fail('unreachable', t`${url.host} cannot be reached: ${error.text}.`, error.hint)
    return connectionFailure(url, signal?.aborted ? { code: 'ETIMEDOUT', message: '' } : (error as Error))
  }
}

async function readAuthorities({ ca, caFile }: DialOptions): Promise<Result<string | undefined>> {
  if (!ca && !caFile) return ok(undefined)
  const text = ca ? ok(ca) : await readTextFile(caFile ?? '', { bytesMax: CA_BYTES_MAX })
  return !text.ok || text.value.includes('-----BEGIN CERTIFICATE-----')
    ? text
    : fail(
        'invalid-input',
        t`${ca ? t`The certificate authority` : String(caFile)} contains no certificate in PEM format.`,
      )
}

/** Detects a link that is cut without a reset. Bytes count rather than messages, which take long on a slow link. */
export function closeWhenSilent(socket: Pick<WebSocket, 'ping' | 'terminate' | 'once'>, stream: Duplex): void {
  let isPinged = false
  const onSilence = (): void => {
    if (isPinged) return socket.terminate()
    isPinged = true
    socket.ping()
  }
  const timer = setInterval(onSilence, SILENCE_MS).unref()
  stream.on('data', () => {
    isPinged = false
    timer.refresh()
  })
  socket.once('close', () => clearInterval(timer))
}

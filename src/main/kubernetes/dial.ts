/** Opens connections to an API server: directly, through the context's proxy, or through another host. */
import { request as httpRequest } from 'node:http'
import { request as httpsRequest } from 'node:https'
import { connect, isIP } from 'node:net'
import type { Duplex } from 'node:stream'
import { checkServerIdentity, connect as connectTls } from 'node:tls'
import type { Credentials } from './login'

const CONNECT_TIMEOUT_MS = 10_000
/** Every API server has this name in the certificate that it shows to pods. */
const SERVICE_NAME = 'kubernetes.default.svc'

export interface Destination {
  readonly host: string
  readonly port: number
}

/** Opens a TCP connection from another host. Rejects if that fails. */
export type Dial = (to: Destination) => Promise<Duplex>

export const destinationOf = ({ hostname, port, protocol }: URL): Destination => ({
  host: hostname.replace(/^\[|\]$/g, ''),
  port: Number(port) || (protocol === 'http:' ? 80 : 443),
})

export const endpointOf = ({ host, port }: Destination): string => `${host.includes(':') ? `[${host}]` : host}:${port}`

const timeout = (): Error => Object.assign(new Error('the connection timed out'), { code: 'ETIMEDOUT' })

/** Waits for an event of a new socket. */
function established(socket: Duplex, event: string, signal: AbortSignal): Promise<Duplex> {
  return new Promise((resolve, reject) => {
    const abort = (): void => void socket.destroy(timeout())
    const timer = setTimeout(abort, CONNECT_TIMEOUT_MS)
    const settle = (error?: Error): void => {
      clearTimeout(timer)
      signal.removeEventListener('abort', abort)
      if (error) reject(error)
      else resolve(socket)
    }
    signal.addEventListener('abort', abort)
    socket.on('error', settle).once(event, () => settle())
    socket.once('close', () => settle(new Error('the connection was closed')))
    if (signal.aborted) abort()
  })
}

function dialThroughProxy(proxy: URL, to: Destination, signal: AbortSignal): Promise<Duplex> {
  const login = Buffer.from(decodeURIComponent(`${proxy.username}:${proxy.password}`)).toString('base64')
  return new Promise((resolve, reject) => {
    const request = (proxy.protocol === 'https:' ? httpsRequest : httpRequest)({
      ...destinationOf(proxy),
      method: 'CONNECT',
      path: endpointOf(to),
      headers: { host: endpointOf(to), ...(proxy.username && { 'proxy-authorization': `Basic ${login}` }) },
      agent: false,
      timeout: CONNECT_TIMEOUT_MS,
      signal,
    })
    request.on('connect', ({ statusCode }, socket) => {
      if (statusCode === 200) return resolve(socket.setTimeout(0))
      socket.destroy()
      reject(new Error(`the proxy ${proxy.host} responded with ${statusCode}`))
    })
    request.on('error', reject).on('timeout', () => request.destroy(timeout()))
    request.end()
  })
}

/**
 * Connects to the context's server, or to one of the servers behind it. That one must be known to the context's own
 * certificate authority, or have a certificate for the context's server.
 */
export async function connectToServer(
  { server, serverName, ca, isVerified, proxy, secureContext }: Credentials,
  to: Destination,
  dial: Dial | undefined,
  signal: AbortSignal,
): Promise<Duplex> {
  const socket = await (dial?.(to) ??
    (proxy
      ? dialThroughProxy(proxy, to, signal)
      : established(connect({ ...to, noDelay: true, keepAlive: true }), 'connect', signal)))
  if (server.protocol === 'http:') return socket
  const name = serverName || destinationOf(server).host
  const isBehind = endpointOf(to) !== endpointOf(destinationOf(server))
  const names = isBehind && ca !== '' ? [name, to.host, SERVICE_NAME] : [name]
  const secure = connectTls({
    socket,
    secureContext,
    servername: isIP(name) === 0 ? name : '',
    rejectUnauthorized: isVerified,
    checkServerIdentity: (_host, certificate) =>
      names.some((each) => !checkServerIdentity(each, certificate))
        ? undefined
        : checkServerIdentity(name, certificate),
  })
  return established(secure, 'secureConnect', signal)
}

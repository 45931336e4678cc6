/** Opens a connection to a server, directly or through a proxy, and starts TLS on it. */
import { once } from 'node:events'
import { request, type IncomingMessage } from 'node:http'
import { connect, isIP } from 'node:net'
import type { Duplex } from 'node:stream'
import { connect as connectTls, type ConnectionOptions } from 'node:tls'
import { hostOf } from '#contract/loopback'
import { joinHostPort, t } from '#core/base'
import { withAuthorities } from './authorities'
import { abortError, closedError, DeadlineError, ProxyError, reasonOf } from './errors'
import { credentialsIn, isSocks } from './proxy'
import { requestSocks } from './socks'

export interface Destination {
  readonly host: string
  readonly port: number
}

export interface Deadline {
  readonly timeoutMs: number
  readonly signal?: AbortSignal | undefined
}

export const destinationOf = (url: URL): Destination => ({
  host: hostOf(url),
  port: Number(url.port) || (isSocks(url) ? 1080 : url.protocol === 'http:' ? 80 : 443),
})

export const endpointOf = ({ host, port }: Destination): string => joinHostPort(host, port)

/** Waits for one step of a new connection, and destroys that if the step fails. */
export function established(socket: Duplex, step: Promise<unknown>, { timeoutMs, signal }: Deadline): Promise<Duplex> {
  return new Promise((resolve, reject) => {
    const settle = (error?: Error): void => {
      clearTimeout(timer)
      signal?.removeEventListener('abort', abort)
      socket.off('close', closed)
      if (error === undefined) return resolve(socket)
      reject(error)
      socket.destroy()
    }
    const abort = (): void => settle(abortError())
    const closed = (): void => settle(closedError())
    const timer = setTimeout(() => settle(new DeadlineError(timeoutMs)), timeoutMs)
    signal?.addEventListener('abort', abort)
    // The listener for errors stays, for the time until the socket has its next owner.
    socket.on('error', settle).once('close', closed)
    step.then(() => settle(), settle)
    if (signal?.aborted) abort()
  })
}

export function connectDirectly(to: Destination | { readonly path: string }, deadline: Deadline): Promise<Duplex> {
  const socket = connect({ ...to, noDelay: true, keepAlive: true })
  return established(socket, once(socket, 'connect'), deadline)
}

/** The certificate must be for `host`. A failure also ends `socket`. */
export async function startTls(
  socket: Duplex,
  host: string,
  options: ConnectionOptions,
  deadline: Deadline,
): Promise<Duplex> {
  try {
    const secure = connectTls({ socket, host, servername: isIP(host) === 0 ? host : '', ...withAuthorities(options) })
    return await established(secure, once(secure, 'secureConnect'), deadline)
  } catch (error) {
    socket.destroy()
    throw error
  }
}

export async function connectToProxy(proxy: URL, deadline: Deadline): Promise<Duplex> {
  try {
    const socket = await connectDirectly(destinationOf(proxy), deadline)
    return proxy.protocol === 'https:' ? await startTls(socket, hostOf(proxy), {}, deadline) : socket
  } catch (error) {
    throw new ProxyError(t`is unreachable (${reasonOf(error)})`)
  }
}

async function requestTunnel(socket: Duplex, proxy: URL, to: Destination): Promise<void> {
  const headers = { Host: endpointOf(to), Connection: 'keep-alive', ...credentialsIn(proxy, 'Proxy-Authorization') }
  const sent = request({ method: 'CONNECT', path: endpointOf(to), headers, createConnection: () => socket })
  const [{ statusCode = 0 }] = (await once(sent.end(), 'connect')) as [IncomingMessage]
  if (Math.floor(statusCode / 100) !== 2) throw new ProxyError(t`responded with status ${statusCode}`)
}

/** The deadline holds for each step. */
export async function openConnection(to: Destination, proxy: URL | null, deadline: Deadline): Promise<Duplex> {
  if (proxy === null) return connectDirectly(to, deadline)
  const socket = await connectToProxy(proxy, deadline)
  const step = isSocks(proxy) ? requestSocks(socket, proxy, to, deadline.timeoutMs) : requestTunnel(socket, proxy, to)
  return established(socket, step, deadline).catch((error: unknown) => {
    throw error instanceof ProxyError ? error : new ProxyError(t`did not open a tunnel (${reasonOf(error)})`)
  })
}

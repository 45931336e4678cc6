/** Opens a tunnel through a SOCKS 5 proxy, which resolves names. */
import { unescape } from 'node:querystring'
import type { Duplex } from 'node:stream'
import { t, type HostPort, type Text } from '#core/base'
import { ProxyError } from './errors'

/** The library throws in an event handler at a longer one, which would end the process. */
const CREDENTIAL_BYTES_MAX = 255
/** By the library's message, since its errors have no code. */
const FAILURES: readonly (readonly [RegExp, Text])[] = [
  [/invalid socks version/, t`does not speak SOCKS 5`],
  [/authentication type/, t`requires a login`],
  [/Authentication failed/, t`refused the login`],
  [/NotAllowed/, t`cannot connect: ${t`its rules forbid the connection`}`],
  [/Unreachable/, t`cannot connect: ${t`there is no route`}`],
  [/ConnectionRefused/, t`cannot connect: ${t`the server refused the connection`}`],
]

/** `socket` leads to the proxy. The caller must speak first in the tunnel, or what the server sends may be lost. */
export async function requestSocks(socket: Duplex, proxy: URL, destination: HostPort, timeout: number): Promise<void> {
  const [userId, password] = [unescape(proxy.username), unescape(proxy.password)]
  if ([userId, password].some((each) => Buffer.byteLength(each) > CREDENTIAL_BYTES_MAX))
    throw new ProxyError(t`does not accept a user name or password of more than 255 bytes`)
  const { SocksClient } = await import('socks')
  await SocksClient.createConnection({
    command: 'connect',
    existing_socket: socket,
    proxy: { type: 5, host: proxy.hostname, port: Number(proxy.port), userId, password },
    destination,
    timeout,
  }).catch((error: unknown) => {
    // Only the message goes on, since the error holds the password.
    const { message } = error as Error
    throw new ProxyError(FAILURES.find(([pattern]) => pattern.test(message))?.[1] ?? t`cannot connect: ${message}`)
  })
}

/** The client's side of SOCKS 5 (RFC 1928), with its login by password (RFC 1929). The proxy resolves names. */
import { once } from 'node:events'
import { isIP } from 'node:net'
import { unescape } from 'node:querystring'
import type { Duplex } from 'node:stream'
import { t, type Text } from '#core/base'
import { ProxyError } from './errors'

const [VERSION, LOGIN_VERSION, CONNECT, SUCCESS] = [5, 1, 1, 0]
const METHOD = { none: 0, password: 2 } as const
const ADDRESS = { ipv4: 1, name: 3, ipv6: 4 } as const
const REPLIES: Readonly<Record<number, Text>> = {
  2: t`its rules forbid the connection`,
  3: t`there is no route`,
  4: t`there is no route`,
  5: t`the server refused the connection`,
}

function counted(text: string): number[] {
  const bytes = Buffer.from(text)
  if (bytes.length > 255) throw new ProxyError(t`does not accept a user name or password of more than 255 bytes`)
  return [bytes.length, ...bytes]
}

function addressOf(host: string): number[] {
  if (isIP(host) === 0) return [ADDRESS.name, ...counted(host)]
  if (isIP(host) === 4) return [ADDRESS.ipv4, ...host.split('.').map(Number)]
  // A URL writes every group in hexadecimal.
  const [head = '', tail = ''] = new URL(`http://[${host}]`).hostname
    .slice(1, -1)
    .split('::')
    .map((part) => part.replace(/(\w+):?/g, (_all, group: string) => group.padStart(4, '0')))
  return [ADDRESS.ipv6, ...Buffer.from(head + tail.padStart(32 - head.length, '0'), 'hex')]
}

/** Byte by byte, since `readable` fires at once while any byte is buffered. */
async function read(socket: Duplex, count: number): Promise<number[]> {
  const bytes: number[] = []
  while (bytes.length < count) {
    const next = socket.read(1) as Buffer | null
    if (next === null) await once(socket, 'readable')
    else bytes.push(...next)
  }
  return bytes
}

/** The caller watches for the deadline, and for the end of the socket. */
export async function requestSocks(socket: Duplex, proxy: URL, host: string, port: number): Promise<void> {
  const ask = (bytes: readonly number[]): Promise<number[]> => {
    socket.write(Buffer.from(bytes))
    return read(socket, 2)
  }
  const methods: number[] = proxy.username === '' ? [METHOD.none] : [METHOD.none, METHOD.password]
  const [version, method = -1] = await ask([VERSION, methods.length, ...methods])
  if (version !== VERSION) throw new ProxyError(t`does not speak SOCKS 5`)
  if (!methods.includes(method)) throw new ProxyError(t`requires a login`)
  if (method === METHOD.password) {
    const [, status] = await ask([
      LOGIN_VERSION,
      ...counted(unescape(proxy.username)),
      ...counted(unescape(proxy.password)),
    ])
    if (status !== SUCCESS) throw new ProxyError(t`refused the login`)
  }
  const [, reply = -1] = await ask([VERSION, CONNECT, 0, ...addressOf(host), port >> 8, port & 0xff])
  if (reply !== SUCCESS) throw new ProxyError(t`cannot connect: ${REPLIES[reply] ?? t`error ${reply}`}`)
  // The proxy's own address and port follow.
  const [, type] = await read(socket, 2)
  const [length = 0] = type === ADDRESS.name ? await read(socket, 1) : [type === ADDRESS.ipv4 ? 4 : 16]
  await read(socket, length + 2)
}

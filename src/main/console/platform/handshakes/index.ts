/** Measures TLS handshakes on loopback. */
import { once } from 'node:events'
import net from 'node:net'
import { Duplex } from 'node:stream'
import tls from 'node:tls'
import type { Handshake } from '#contract/system'
import { newAuthority } from '#trust/credentials'

const GROUPS = ['X25519', 'X25519MLKEM768']
/** The fastest handshake is reported, because the first one also loads code. */
const HANDSHAKES_PER_GROUP = 5
const TIMEOUT_MS = 10_000
const HOST = '127.0.0.1'
const KEY_SHARE_EXTENSION = 51
/** Offset of the session ID: record header, handshake header, version and random. */
const SESSION_ID_AT = 5 + 4 + 2 + 32

/**
 * Returns the length of the first key share in a ClientHello or a ServerHello (RFC 8446, sections 4.1.2, 4.1.3 and
 * 4.2.8).
 */
function keyShareBytes(hello: Buffer, of: 'client' | 'server'): number {
  let at = SESSION_ID_AT + 1 + hello.readUInt8(SESSION_ID_AT)
  // A client lists cipher suites and compression methods; a server names one of each.
  at += 2 + (of === 'client' ? hello.readUInt16BE(at) : 0)
  at += 1 + (of === 'client' ? hello.readUInt8(at) : 0) + 2
  while (hello.readUInt16BE(at) !== KEY_SHARE_EXTENSION) at += 4 + hello.readUInt16BE(at + 2)
  return hello.readUInt16BE(at + (of === 'client' ? 8 : 6))
}

async function performHandshake(
  port: number,
  secureContext: tls.SecureContext,
  signal: AbortSignal,
): Promise<Omit<Extract<Handshake, { state: 'done' }>, 'group' | 'state'>> {
  const [sent, received]: [Buffer[], Buffer[]] = [[], []]
  const socket = net.connect({ host: HOST, port, noDelay: true })
  const tap = new Duplex({
    read: () => undefined,
    write: (chunk: Buffer, _encoding, done) => {
      sent.push(chunk)
      socket.write(chunk, done)
    },
  })
  socket
    .on('data', (chunk: Buffer) => {
      received.push(chunk)
      tap.push(chunk)
    })
    .on('error', (error) => tap.destroy(error))
    .on('end', () => tap.push(null))
  const startMs = performance.now()
  // The client trusts this one certificate only, which names no host.
  const client = tls
    .connect({ socket: tap, secureContext, checkServerIdentity: () => undefined })
    .on('error', () => undefined)
  try {
    await once(client, 'secureConnect', { signal })
    const tookMs = performance.now() - startMs
    const [hello, response] = [Buffer.concat(sent), Buffer.concat(received)]
    return {
      tookMs,
      client: { bytes: 5 + hello.readUInt16BE(3), keyShareBytes: keyShareBytes(hello, 'client') },
      server: { bytes: response.length, keyShareBytes: keyShareBytes(response, 'server') },
    }
  } finally {
    client.destroy()
    socket.destroy()
  }
}

/**
 * Measures a handshake with one key exchange group. Both sides offer only this group, so a completed handshake has used
 * it.
 */
export async function measureHandshake(group: string): Promise<Handshake> {
  const pem = newAuthority()
  const options = { ecdhCurve: group, minVersion: 'TLSv1.3' } as const
  let context: tls.SecureContext
  try {
    context = tls.createSecureContext({ ...options, ca: pem })
  } catch {
    return { group, state: 'unsupported' }
  }
  const signal = AbortSignal.timeout(TIMEOUT_MS)
  const sockets: net.Socket[] = []
  const server = tls
    .createServer({ ...options, key: pem, cert: pem }, (socket) => socket.on('error', () => undefined))
    .on('connection', (socket: net.Socket) => sockets.push(socket))
  try {
    await once(server.listen(0, HOST), 'listening', { signal })
    const { port } = server.address() as net.AddressInfo
    let best = await performHandshake(port, context, signal)
    for (let made = 1; made < HANDSHAKES_PER_GROUP; made++) {
      const next = await performHandshake(port, context, signal)
      if (next.tookMs < best.tookMs) best = next
    }
    return { group, state: 'done', ...best }
  } catch (error) {
    return { group, state: 'failed', message: error instanceof Error ? error.message : String(error) }
  } finally {
    server.close()
    for (const socket of sockets) socket.destroy()
  }
}

export async function measureHandshakes(): Promise<readonly Handshake[]> {
  const measured: Handshake[] = []
  for (const group of GROUPS) measured.push(await measureHandshake(group))
  return measured
}

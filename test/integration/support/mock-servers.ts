/** Servers and proxies on loopback, which end with their test. */
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import http, { type IncomingMessage, type RequestListener } from 'node:http'
import https from 'node:https'
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net'
import path from 'node:path'
import { pipeline, type Duplex } from 'node:stream'
import { onTestFinished, vi } from 'vitest'
import { issueCertificate, newKeyPair } from '#trust/certificate'
import { temporaryFolder } from './folders'

/** A new authority, its file, and its certificate for `localhost`. */
export function newIdentity() {
  const [authority, own, directory] = [newKeyPair(), newKeyPair(), temporaryFolder()]
  const by = { issuer: path.basename(directory), issuerKey: authority.privateKey }
  const ca = issueCertificate({ ...by, subject: by.issuer, publicKey: authority.publicKey, isAuthority: true })
  const cert = issueCertificate({ ...by, subject: 'localhost', publicKey: own.publicKey, isAuthority: false })
  const file = path.join(directory, 'ca.pem')
  writeFileSync(file, ca)
  return { ca, cert, key: own.privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(), file, directory }
}
type Identity = Pick<ReturnType<typeof newIdentity>, 'cert' | 'key'>

/** Sets these variables for the test, and clears the other proxy variables. */
export function setVariables(variables: Readonly<Record<string, string>>): void {
  for (const name of Object.keys(process.env)) if (/_proxy$/i.test(name)) vi.stubEnv(name, undefined)
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value)
  onTestFinished(() => void vi.unstubAllEnvs())
}

async function listen(server: Server, scheme: string): Promise<URL> {
  const sockets: Socket[] = []
  server.on('connection', (socket) => sockets.push(socket.on('error', () => undefined)))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => {
    server.close()
    for (const each of sockets) each.destroy()
  })
  return new URL(`${scheme}://localhost:${(server.address() as AddressInfo).port}/`)
}

export async function serveHttp(
  respond: RequestListener = (_request, response) => response.end('ok'),
  identity?: Identity,
) {
  const requests: IncomingMessage[] = []
  const server: http.Server = identity ? https.createServer(identity, respond) : http.createServer(respond)
  server.on('request', (request) => requests.push(request))
  return { server, requests, url: await listen(server, identity ? 'https' : 'http') }
}

/** Responds to each message with the next reply, which is given in hexadecimal, and then stays silent. */
export function serveReplies(scheme: string, replies: readonly string[]): Promise<URL> {
  const server = createServer((client) => {
    const left = [...replies]
    client.on('data', () => client.write(left.shift() ?? '', 'hex'))
  })
  return listen(server, scheme)
}

/** It requires the login in its `url`, and leads every tunnel to loopback, whatever host that names. */
export async function serveProxy(scheme: 'http' | 'https' | 'socks5', identity?: Identity) {
  const tunnels: string[] = []
  function join(client: Duplex, host: string, port: number, reply: string | Buffer): void {
    tunnels.push(`${host}:${port}`)
    client.write(reply)
    pipeline(client, connect(port, '127.0.0.1'), client, () => undefined)
  }
  async function socks(client: Socket): Promise<void> {
    const next = async (): Promise<Buffer> => (await once(client, 'data'))[0] as Buffer
    await next()
    client.write(Buffer.of(5, 2))
    if (String(await next()) !== '\x01\x02me\x04p@ss') return void client.end(Buffer.of(1, 1))
    client.write(Buffer.of(1, 0))
    const asked = await next()
    const host = asked[3] === 3 ? String(asked.subarray(5, -2)) : asked.subarray(4, -2).toString('hex')
    join(client, host, asked.readUInt16BE(asked.length - 2), Buffer.of(5, 0, 0, 1, 0, 0, 0, 0, 0, 0))
  }
  const server: Server =
    scheme === 'socks5'
      ? createServer((client) => void socks(client))
      : scheme === 'https'
        ? https.createServer({ ...identity })
        : http.createServer()
  server.on('connect', ({ url = '', headers }: IncomingMessage, client: Duplex) => {
    const [host = '', port] = url.split(':')
    if (headers['proxy-authorization'] === `Basic ${btoa('me:p@ss')}`)
      join(client, host, Number(port), 'HTTP/1.1 200 OK\r\n\r\n')
    else client.end('HTTP/1.1 407 Login\r\n\r\n')
  })
  return { tunnels, url: (await listen(server, scheme)).href.replace('//', '//me:p%40ss@') }
}

/** Joins each connection to `address` on loopback, once `delay` has resolved. */
export function serveSlowRelay(address: string, delay: () => Promise<unknown>): Promise<URL> {
  const port = Number(address.split(':')[1])
  async function join(client: Socket): Promise<void> {
    await delay()
    if (!client.destroyed) pipeline(client, connect(port, '127.0.0.1'), client, () => undefined)
  }
  return listen(
    createServer((client) => void join(client)),
    'tcp',
  )
}

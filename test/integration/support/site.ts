/** A console behind its HTTP server, and a link to it that counts its bytes and can be cut. */
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { connect, createServer, type AddressInfo, type Socket } from 'node:net'
import path from 'node:path'
import type { ConsoleService } from '#console/service'
import { startServer } from '#main/serve/server'
import { localhostCertificate } from './certificate'

export interface ServedSite {
  /** Through the link. */
  readonly url: string
  readonly ca: string
  /** In both directions, since the start. A write is at least one packet. */
  readonly traffic: { bytes: number; writes: number }
  /** Resets the connections, and refuses new ones until it is called with false. */
  cut(isCut?: boolean): void
  /** Makes the open connections carry nothing more, without ending them. */
  stall(): void
  close(): Promise<void>
}

export async function serveSite(service: ConsoleService, folder: string): Promise<ServedSite> {
  const [sockets, traffic, link] = [new Set<Socket>(), { bytes: 0, writes: 0 }, { isCut: false, port: 0 }]
  function relay(from: Socket, to: Socket): void {
    sockets.add(from)
    from.on('error', () => undefined).on('close', () => sockets.delete(from) && to.destroy())
    from.on('data', ({ length }) =>
      Object.assign(traffic, { bytes: traffic.bytes + length, writes: traffic.writes + 1 }),
    )
    from.pipe(to)
  }
  const proxy = createServer({ noDelay: true }, (near) => {
    if (link.isCut) return void near.destroy()
    const far = connect({ port: link.port, host: '127.0.0.1', noDelay: true })
    relay(near, far)
    relay(far, near)
  })
  await once(proxy.listen(0, 'localhost'), 'listening')
  const url = new URL(`https://localhost:${(proxy.address() as AddressInfo).port}/`)
  const certificate = localhostCertificate()
  writeFileSync(path.join(folder, 'index.html'), '<head></head>')
  const server = await startServer({
    endpoint: { host: '127.0.0.1', port: 0, url, tls: { certFile: '', keyFile: '' }, proxies: null },
    certificate,
    rendererDirectory: folder,
    version: '1.2.3',
    log: { info: () => undefined, warn: () => undefined, error: console.error },
    runToken: null,
    authenticate: (token, channel) => service.authenticate(token, channel),
    signIn: { oidc: null, sessionLifetimeMs: 0 },
    sessionsFile: path.join(folder, 'sessions.json'),
    nowMs: Date.now,
    isReady: () => true,
    onChannel: (channel, caller) => service.connect(channel, caller),
    onMetrics: service.metrics.handleRequest,
  })
  if (!server.ok) throw new Error(server.error.message)
  link.port = server.value.port
  const cut = (isCut = true): void => {
    link.isCut = isCut
    if (isCut) for (const socket of sockets) socket.destroy()
  }
  const stall = (): void => {
    for (const socket of sockets) socket.unpipe().pause()
  }
  const close = (): Promise<void> => {
    cut()
    proxy.close()
    return server.value.close()
  }
  return { url: url.href, ca: certificate.cert, traffic, cut, stall, close }
}

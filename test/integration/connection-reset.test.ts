/** A closed socket still delivers its data, so a command that was given up needs a reset. */
import { once } from 'node:events'
import { createSecureServer, createServer as createHttp2Server } from 'node:http2'
import { connect, createServer, type AddressInfo, type Server } from 'node:net'
import { createServer as createTlsServer } from 'node:tls'
import { describe, expect, onTestFinished, test } from 'vitest'
import { MemberConnection } from '#console/engines/connection/member-connection'
import { EtcdControl } from '#console/engines/drivers/etcd/operations/control'
import { localhostCertificate } from './support/certificate'

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  return (server.address() as AddressInfo).port
}

describe.each([false, true])('with TLS: %s', (isSecure) => {
  const pair = localhostCertificate()
  const tls = isSecure ? { ca: pair.cert, certificate: null, key: null, serverName: 'localhost' } : null
  const access = { tls, auth: null, tunnel: null, mayChange: true }

  /** A server that never replies, behind a relay that tells how the client's connection ends. */
  async function silentServer({ isHttp2 = false } = {}) {
    const [received, ending] = [Promise.withResolvers<unknown>(), Promise.withResolvers<unknown>()]
    const take = (stream: NodeJS.EventEmitter) => stream.on('error', () => undefined).on('data', received.resolve)
    const http2 = () => (isSecure ? createSecureServer(pair) : createHttp2Server()) as Server
    const port = await listen(
      isHttp2 ? http2().on('stream', take) : isSecure ? createTlsServer(pair, take) : createServer(take),
    )
    const relay = createServer((client) => {
      const server = connect(port, '127.0.0.1').on('error', () => undefined)
      // Data that the client has not read would make its kernel reset the connection anyway.
      void received.promise.then(() => server.unpipe(client))
      client.pipe(server).pipe(client)
      client.on('error', () => ending.resolve('reset')).on('end', () => ending.resolve('closed'))
      void ending.promise.then(() => [client, server].forEach((each) => each.destroy()))
    })
    return { endpoint: `127.0.0.1:${await listen(relay)}`, received: received.promise, ending: ending.promise }
  }

  test.each([
    [true, 'reset'],
    [false, 'closed'],
  ])('a socket without a reply, mayChange %s, is %s', async (mayChange, expected) => {
    const { endpoint, received, ending } = await silentServer()
    const connection = new MemberConnection(endpoint, { ...access, mayChange })
    connection.openSocket().resume().write('command')
    await received
    connection.close()
    expect(await ending).toBe(expected)
  })

  test('an HTTP request is reset', async () => {
    const { endpoint, received, ending } = await silentServer()
    const connection = new MemberConnection(endpoint, access)
    const sent = connection.httpClient().get('/switchover', 20_000, { body: '{}', headers: {} })
    await received
    connection.close()
    await expect(sent).rejects.toThrow()
    expect(await ending).toBe('reset')
  })

  test('a gRPC call is reset', async () => {
    const { endpoint, received, ending } = await silentServer({ isHttp2: true })
    const control = new EtcdControl(endpoint, access)
    const sent = control.send('moveLeader')
    await received
    control.close()
    await expect(sent).rejects.toThrow()
    expect(await ending).toBe('reset')
  })
})

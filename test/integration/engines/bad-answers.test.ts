/** Every driver against ports that misbehave. Each gets a sentence, and the process goes on. */
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer, type AddressInfo, type Socket } from 'node:net'
import path from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import type { NodeObservation } from '#core/observation'
import { ObservedCluster, type Engine } from '#console/engines'
import { ENGINES } from '#console/engines/driver-table'
import { tunnelsTo, type Tunnels } from '#console/engines/ports'
import { Kubernetes } from '#main/kubernetes'
import { temporaryFolder } from '../support/folders'
import { freePorts } from '../support/ports'
import { PATIENCE_MS } from './support/servers'

const FLOOD_BYTES = 100 * 1024 * 1024
const BLOCK = Buffer.alloc(64 * 1024, 'x')
/** How a message of about 100 MB begins in each protocol. */
const BEGINNINGS = {
  http: `HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: ${FLOOD_BYTES}\r\n\r\n{"a":"`,
  resp: `$${FLOOD_BYTES}\r\n`,
  postgres: 'R\x06\x40\x00\x00',
  mysql: '\xff\xff\xff\x00',
  mongodb: '\0\0\x40\x06\0\0\0\0\x01\0\0\0\xdd\x07\0\0',
  line: 'INFO {"a":"',
}

async function portThat(
  does: (socket: Socket) => void,
): Promise<{ readonly endpoint: string; readonly sockets: Socket[] }> {
  const sockets: Socket[] = []
  const server = createServer((socket) => {
    sockets.push(socket.on('error', () => undefined).resume())
    does(socket)
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  onTestFinished(() => {
    server.close()
    for (const socket of sockets) socket.destroy()
  })
  return { endpoint: `127.0.0.1:${(server.address() as AddressInfo).port}`, sockets }
}

function flood(socket: Socket): void {
  while (socket.writable && socket.bytesWritten < FLOOD_BYTES)
    if (!socket.write(BLOCK)) return void socket.once('drain', () => flood(socket))
  socket.end()
}

/** The route of a context whose API server is at this endpoint. */
function contextAt(engine: Engine, endpoint: string): Tunnels | null {
  const [kubeconfig, kubernetes] = [
    path.join(temporaryFolder(), 'config'),
    new Kubernetes({ mayRun: async () => false }),
  ]
  const clusters = [{ name: 'c', cluster: { server: `http://${endpoint}` } }]
  writeFileSync(kubeconfig, JSON.stringify({ clusters, contexts: [{ name: 'c', context: { cluster: 'c' } }] }))
  onTestFinished(() => kubernetes.close())
  return tunnelsTo(
    { engine: engine.id, options: { context: 'c' }, kubeconfig },
    { kubernetes, tunnels: () => expect.unreachable() },
  )
}

function asker(engine: Engine, endpoint: string, timeoutMs: number): () => Promise<NodeObservation | undefined> {
  const target = { endpoints: [endpoint], tls: null, auth: { user: 'watcher', password: 'the-password' } }
  const cluster = new ObservedCluster({
    clusterId: 'c',
    engine,
    target,
    tls: null,
    tunnels: engine.addressOption === undefined ? null : contextAt(engine, endpoint),
    withheld: null,
    nowMs: Date.now,
    timeoutMs,
  })
  onTestFinished(() => cluster.close())
  return async () => (await cluster.observeAll())[0]
}

function expectSentence(said: NodeObservation | undefined, endpoint: string): void {
  expect(said).toMatchObject({ groups: [], reason: expect.stringContaining(endpoint) as string })
  expect(said?.reachability).not.toBe('ok')
  expect(said?.reason).toMatch(/^[^\p{Cc}]{20,600}\.$/u)
  expect(said?.reason).not.toMatch(/the-password|undefined|\[object/)
}

describe.each(ENGINES)('$name', (engine) => {
  test('a closed port is refused', async () => {
    expect(await asker(engine, `127.0.0.1:${(await freePorts(1))[0]}`, PATIENCE_MS)()).toMatchObject({
      reachability: 'refused',
    })
  })

  test('a member that hangs is silent, and connections do not pile up there', async () => {
    const { endpoint, sockets } = await portThat(() => undefined)
    const ask = asker(engine, endpoint, 30)
    for (let round = 0; round < 12; round += 1) expect(await ask()).toMatchObject({ reachability: 'timeout' })
    expect(sockets.filter((socket) => !socket.readableEnded && !socket.destroyed).length).toBeLessThanOrEqual(4)
  })

  test('half an answer is no answer', async () => {
    for (const beginning of Object.values(BEGINNINGS)) {
      const { endpoint } = await portThat((socket) => socket.end(beginning, 'latin1'))
      expectSentence(await asker(engine, endpoint, 3_000)(), endpoint)
    }
  })

  test('an answer of 100 MB is not read to its end', async () => {
    for (const [name, beginning] of Object.entries(BEGINNINGS)) {
      const { endpoint, sockets } = await portThat((socket) => {
        socket.write(beginning, 'latin1')
        flood(socket)
      })
      expectSentence(await asker(engine, endpoint, 3_000)(), endpoint)
      expect(Math.max(0, ...sockets.map(({ bytesWritten }) => bytesWritten)), name).toBeLessThan(FLOOD_BYTES / 2)
    }
  })
})

import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, it, onTestFinished, vi } from 'vitest'
import { send, useSystemProxy } from '.'

it.each([
  ['is used', 200, '', { tunnels: 1, connections: 1 }],
  ['is passed by if it wants a login', 407, '', { tunnels: 1, connections: 2 }],
  ['yields to NO_PROXY', 200, '*', { tunnels: 0, connections: 1 }],
])("the system's proxy %s", async (_what, status, exempt, expected) => {
  const sockets = new Set<unknown>()
  let tunnels = 0
  // It is both the proxy and the server behind it.
  const server = createServer((_request, response) => response.writeHead(204).end())
  server.on('connection', (socket) => sockets.add(socket))
  server.on('connect', (_request, socket) => {
    tunnels++
    socket.write(`HTTP/1.1 ${status} Proxy\r\n\r\n`)
    server.emit('connection', socket)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => {
    useSystemProxy(null)
    server.close()
  })
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`
  for (const name of ['http_proxy', 'HTTP_PROXY', 'no_proxy']) vi.stubEnv(name, '')
  vi.stubEnv('NO_PROXY', exempt)
  useSystemProxy(() => Promise.resolve(`PROXY ${address};DIRECT`))
  expect(await send(new URL(`http://${address}/`), { timeoutMs: 60_000 }, ({ statusCode }) => statusCode)).toBe(204)
  expect({ tunnels, connections: sockets.size }).toEqual(expected)
})

import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { openControl } from './control'

const REST = { user: 'admin', password: 'sesame' }
const ROLE = { user: 'quorate_operator', password: 'other' }

it.each([
  [REST, null, [200]],
  [ROLE, REST, [401, 200]],
  [ROLE, ROLE, [401]],
  [ROLE, null, [401]],
])('a change as %j, on a cluster attached as %j, gets %j', async (auth, monitoringAuth, expected) => {
  const statuses: number[] = []
  const server = createServer(({ headers }, response) => {
    response.statusCode = headers.authorization === `Basic ${btoa('admin:sesame')}` ? 200 : 401
    statuses.push(response.statusCode)
    response.end()
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const access = { tls: null, tunnel: null, auth, monitoringAuth, replication: null, mayChange: true }
  const control = openControl(`127.0.0.1:${(server.address() as AddressInfo).port}`, access)
  onTestFinished(() => {
    control.close()
    server.close()
  })
  const { status } = await control.send({ method: 'POST', path: '/switchover', body: {} })
  expect([status, statuses]).toEqual([expected.at(-1), expected])
})

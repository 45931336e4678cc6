import { expect, test, vi } from 'vitest'
import { fail, ok } from '#core/base'
import { fakeHost, managedClustersIn } from './agents.fixture'
import type { ClusterFile, ClusterFileMember, HostOf } from './cluster-file'
import { choosePort } from './ports'

const NGINX_PORT = 8_080
const hostOf: HostOf = ({ host }) =>
  fakeHost('/nowhere', async () => fail('start-failed', 'Nothing is started here.'), {
    ...host,
    portOwner: async () => 'process 12 (nginx)',
    holdPort: async (port) => (port === NGINX_PORT ? fail('port-in-use', 'listen EADDRINUSE') : ok(null)),
  })
const on = (name: string, port = 0): ClusterFileMember => ({
  nodeId: 'n1',
  member: 'voter',
  port,
  host: { name, address: name, directory: '/clusters' },
})
const east: ClusterFile = {
  version: 2,
  clusterId: 'east',
  name: 'east',
  createdAtMs: 0,
  running: false,
  protocol: 'raft',
  founders: [],
  nodes: [on('db1', 7_500), on('db2', 7_400)],
  nextNode: 3,
}

test.each([
  [7_400, [on('db3', 7_400)], 7_400],
  [7_400, [on('db1', 7_401), on('db1', 7_400)], 7_402],
  [7_400, [on('db1', 7_401)], 7_400],
  [7_500, [], 'Port 7500 on db1 is in use by the cluster east.'],
  [NGINX_PORT, [], 'Port 8080 on db1 is in use by process 12 (nginx).'],
  [65_535, [on('db1', 65_535)], 'No port above 65535 is available on db1.'],
])('a new member of a cluster with port %i, case %#', async (port, nodes, expected) => {
  const chosen = await choosePort(on('db1'), { port, nodes }, [east], hostOf)
  expect(chosen.ok ? chosen.value : chosen.error.message).toBe(expected)
})

test('a cluster whose port is taken is not created, and its host is let go', async () => {
  const host = { ...hostOf(on('db1')), close: vi.fn() }
  const created = await managedClustersIn('/nowhere', () => host).create('west', 3, 'raft', undefined, {
    places: [{ name: 'db1', address: 'db1', directory: '/clusters' }],
    port: NGINX_PORT - 2,
  })
  expect(created).toMatchObject({ ok: false, error: { code: 'port-in-use' } })
  expect(host.close).toHaveBeenCalledOnce()
})

test.each(['0.0.0.0', '::', '0', '0x0', '0:0:0:0:0:ffff:0:0'])('no member listens on %s', async (address) => {
  expect(await choosePort(on(address), { nodes: [] }, [], hostOf)).toMatchObject({
    ok: false,
    error: { message: expect.stringContaining('all addresses') as string },
  })
})

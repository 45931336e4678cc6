import { afterEach, beforeEach, expect, test } from 'vitest'
import { Kubernetes } from '#main/kubernetes'
import { MockApiServer, nodeOf, podOf, type PodOptions } from '#main/kubernetes/mock.fixture'
import { findEnginesOnHost } from './handlers'

let mock: MockApiServer
let kubernetes: Kubernetes
beforeEach(async () => {
  mock = await MockApiServer.start()
  kubernetes = new Kubernetes({ mayRun: async () => false })
  // Nothing is dialled: what is found depends on the pods alone.
  mock.forbidden = /portforward/
  mock.put('nodes', nodeOf('node-1', 'eu-1a'))
})
afterEach(() => {
  kubernetes.close()
  mock.close()
})

const add = (name: string, options: PodOptions): void => mock.put('pods', podOf(name, { ip: '127.0.7.1', ...options }))
const scan = (via = 'k8s://test') => findEnginesOnHost(kubernetes.tunnels(via, mock.kubeconfig()))
async function found(via?: string): Promise<string[]> {
  const result = await scan(via)
  return result.ok ? result.value.map(({ engine, workload, endpoint }) => `${engine} ${workload?.via} ${endpoint}`) : []
}

test('pods are grouped into clusters, and their helpers are left out', async () => {
  for (const name of ['kv-10', 'kv-2']) add(name, { image: 'etcd', ports: [2380, 2379] })
  add('kv-0', { namespace: 'other', image: 'etcd', args: ['--listen-client-urls=http://0.0.0.0:4001'] })
  for (const name of ['shop-master-0', 'shop-replicas-0'])
    add(name, { image: 'valkey', ports: [6379], labels: { 'app.kubernetes.io/instance': 'shop' } })
  add('pg-1', { image: 'postgresql', ports: [5432], owner: { kind: 'Cluster', name: 'pg' } })
  add('metrics-0', { image: 'redis_exporter', ports: [9121] })
  add('dump-0', { image: 'postgres', owner: { kind: 'Job', name: 'dump' } })
  add('web-0', { image: 'web', ports: [8008] })
  expect(await found()).toEqual([
    'etcd k8s://test/db kv-2.kv.db.svc:2379,kv-10.kv.db.svc:2379',
    'postgres k8s://test/db pg-1:5432',
    'redis k8s://test/db shop-master-0.shop-master.db.svc:6379,shop-replicas-0.shop-replicas.db.svc:6379',
    'etcd k8s://test/other kv-0.kv.other.svc:4001',
  ])
  expect(await found('k8s://test/other')).toHaveLength(1)
})

test.each([/portforward/, /v1\/(pods|clusters)/])(
  'an operator’s cluster is found without pods, and without %s',
  async (forbidden) => {
    add('pg-1', { image: 'postgresql', labels: { 'cnpg.io/cluster': 'pg', 'cnpg.io/instanceName': 'pg-1' } })
    for (const name of ['pg', 'asleep']) mock.put('clusters', { metadata: { name, namespace: 'db' } })
    mock.forbidden = forbidden
    const asleep = { endpoint: null, workload: { members: [], resource: { address: 'cnpg://test/db/asleep' } } }
    expect(await scan()).toMatchObject({ value: [{ workload: { name: 'pg' } }, asleep] })
  },
)

test('a finding has the nodes and zones of its pods, and names a missing privilege', async () => {
  add('kv-0', { image: 'etcd' })
  const problem = expect.stringContaining('is not allowed to get and create pods/portforward in namespace db') as string
  expect(await scan()).toMatchObject({
    value: [{ answers: false, workload: { name: 'kv', members: [{ node: 'node-1', zone: 'eu-1a' }], problem } }],
  })
})

test("with rights in one namespace, the context's is searched", async () => {
  add('kv-0', { image: 'etcd' })
  mock.forbidden = /portforward|v1\/(pods|nodes)/
  expect(await found()).toHaveLength(1)
})

test('if that has no engine, the failure says that no other was searched', async () => {
  add('kv-0', { image: 'etcd', namespace: 'other' })
  mock.forbidden = /portforward|v1\/(pods|nodes)/
  const message = expect.stringMatching(/is not allowed to list pods.*Only namespace db was searched/) as string
  expect(await scan()).toMatchObject({ error: { code: 'no-rights', message } })
  expect(await scan('k8s://test/db')).toEqual({ ok: true, value: [] })
})

test('without any, the failure says how to name a namespace', async () => {
  mock.forbidden = /pods/
  const hint = expect.stringContaining('k8s://test/NAMESPACE') as string
  expect(await scan()).toMatchObject({ error: { code: 'no-rights', hint } })
})

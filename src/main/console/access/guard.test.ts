import { expect, test } from 'vitest'
import { namedDetails } from '#contract/audit'
import { consoleContract } from '#contract/console'
import { ok } from '#core/base'
import { createGuard } from './guard'

async function request(name, input, { access = 'admin', mode = 'operate', value = null } = {}) {
  const records = []
  let hasRun = false
  const guard = createGuard({
    cluster: (id) => (id === 'c1' ? { id, name: 'orders', isManaged: true } : null),
    nameOf: () => 'orders',
    inUse: () => [],
    membersOf: () => [{ id: '8e9e05c5', name: 'db2' }],
    modeOf: () => mode,
    clusterOfPlan: () => 'c1',
    audit: (record) => records.push(record),
  })
  const result = await guard(
    { name, definition: consoleContract[name], input, caller: { name: 'me', access, channel: 'terminal' } },
    async () => ((hasRun = true), ok(value)),
  )
  return { code: result.ok ? 'ok' : result.error.code, hasRun, records, result }
}

test.each([
  ['clusters.list', 'read', 'ok'],
  ['sandbox.transfer', 'read', 'forbidden'],
  ['sandbox.transfer', 'operate', 'ok'],
  ['operations.setMode', 'operate', 'forbidden'],
  ['operations.setMode', 'admin', 'ok'],
])('%s with %s access: %s', async (name, access, expected) => {
  const { code, hasRun, records } = await request(name, { clusterId: 'c1' }, { access })
  expect([code, hasRun]).toEqual([expected, expected === 'ok'])
  expect(records.map(({ outcome }) => outcome)).toEqual(name === 'clusters.list' ? [] : [expected])
})

test('a read-only managed cluster allows only the calls that do not change it', async () => {
  const allowed = []
  for (const [name, { access }] of Object.entries(consoleContract))
    if (/^(sandbox|shards)\./.test(name) && access !== 'read')
      if ((await request(name, { clusterId: 'c1' }, { mode: 'read-only' })).hasRun) allowed.push(name)
  expect(allowed).toEqual(['sandbox.create', 'sandbox.attach', 'sandbox.reach', 'sandbox.ensure'])
})

test('records the name of a member beside its id, and shows the name', async () => {
  const { records } = await request('engines.forget', { clusterId: 'c1', nodeId: '8e9e05c5' })
  expect(records[0].details).toEqual({ nodeId: '8e9e05c5', 'nodeId.name': 'db2' })
  expect(namedDetails(records[0])).toEqual([['nodeId', 'db2']])
})

test('records a refused apply under the cluster of its plan', async () => {
  const value = { refusal: { code: 'expired' } }
  expect((await request('operations.apply', { id: '0123abcd', reason: 'patching' }, { value })).records).toEqual([
    {
      caller: 'me',
      action: 'operations.apply',
      clusterId: 'c1',
      details: { id: '0123abcd', reason: 'patching' },
      outcome: 'expired',
    },
  ])
})

test.each([
  ['routes.add', { service: 'web', listen: '127.0.0.1:8080', callAs: 'shop' }, {}],
  ['tuning.setRebalancing', { everyMs: 60_000 }, {}],
  ['tuning.setRebalancing', { everyMs: null }, { everyMs: 'none' }],
] as const)('records what %s changed: %o', async (call, input, shown) => {
  const { records } = await request(call, { clusterId: 'c1', ...input })
  expect(records[0].details).toEqual({ ...input, ...shown })
})

test.each([
  [
    'operations.setLogins',
    { operator: { user: 'ops', password: 's3cret' }, replication: null },
    { 'operator.user': 'ops', replication: 'none' },
  ],
  ['operations.setService', { service: { host: 'db1', stop: 'stop --password s3cret' } }, { 'service.host': 'db1' }],
  ['receivers.add', { target: { kind: 'webhook', url: 'https://example.com/s3cret' } }, { 'target.kind': 'webhook' }],
  [
    'load.start',
    { name: 'a', unknown: 's3cret', settings: { clients: 2, unknown: 's3cret' } },
    { name: 'a', 'settings.clients': 2 },
  ],
  [
    'silences.add',
    { reason: 'see https://me:s3cret@wiki/?p=1 or me@ops' },
    { reason: 'see https://wiki/?p=1 or me@ops' },
  ],
  [
    'engines.attach',
    { target: { endpoints: ['redis://:s3 c@r/et@a:1', 'me:s3cret@b:2', 'c:3?password=s3cret'], via: 'me@db1:22' } },
    { 'target.endpoints': 'redis://a:1,b:2,c:3', 'target.via': 'me@db1:22' },
  ],
])('records no secret of %s, also from input that is not valid', async (name, input, details) => {
  expect((await request(name, { clusterId: 'c1', ...input })).records[0].details).toEqual(details)
})

test('a stored run is redacted again, but not its advice', async () => {
  const [message, advice] = [{ en: '`mysqladmin -psesame shutdown` exited with 1.' }, { en: 'Run: curl -u a:b' }]
  const { result } = await request('operations.list', {}, { value: [{ failure: { message, advice } }] })
  expect(result.value).toEqual([{ failure: { message: { en: '`mysqladmin -p? shutdown` exited with 1.' }, advice } }])
})

import { createServer } from 'node:net'
import { afterEach, describe, expect, onTestFinished, test } from 'vitest'
import { loadEngineParsers, parsePastedInput } from '../../attach/parse-input'
import { MemberConnection } from '../../connection/member-connection'
import { ReadOnlyError } from '../../connection/read-only'
import { ENGINES } from '../../driver-table'
import { Api } from './api'
import { BACKUPS } from './backups'
import { LOGS } from './logs'
import { closeMocks, failureAt, listen, look, mockCluster, NODES, RECORDED } from './mock.fixture'
import { ROOT } from './responses'
import { diskOf } from './watermarks'

afterEach(closeMocks)

function apiAt(endpoint: string): Api {
  const api = new Api(new MemberConnection(endpoint, { tls: null, auth: null, tunnel: null }))
  onTestFinished(() => api.close())
  return api
}

describe('recorded situations', () => {
  test('one address finds all nodes, with their zones', async () => {
    const seen = await look((await mockCluster('healthy')).first)
    expect(seen).toMatchObject({ state: 'quorate', writes: 'accepted', margin: { canLose: 1 }, names: NODES })
    expect(seen.moment.observations.map(({ location }) => location?.zone)).toEqual(NODES.map((node) => `zone-${node}`))
  })

  test.for([
    ['the cluster is read-only', 'refused', /is rejecting all writes: cluster read-only/],
    ['one index has a write block', 'partial', /is rejecting writes to extra/],
    ['writes wait for more copies than there are', 'partial', /already allocated to this node/],
    ['a filter leaves a primary no node', 'partial', /extra\[0\] \(INDEX_CREATED: node does not match/],
    ['the only copy of a shard is lost', 'partial', /extra\[0\] \(NODE_LEFT: cannot allocate/],
    ['all disks are beyond the flood stage', 'refused', /is blocking writes to orders/],
  ] as const)('%s', async ([situation, writes, pattern]) => {
    const seen = await look((await mockCluster(situation)).first)
    expect(seen.text).toMatch(pattern)
    expect(seen.writes, seen.text).toBe(writes)
  })

  test('writes are unknown while voters that reach each other elect nobody', async () => {
    const { endpoints } = await mockCluster('healthy', (text) =>
      text.replace(/"(master|cluster_manager)_node":"[^"]*"/g, '"$1_node":null'),
    )
    const seen = await look(endpoints)
    expect(seen.text).toMatch(/No cluster manager/)
    expect(seen.writes, seen.text).toBe('unknown')
  })

  test.for(['the cluster manager is killed', 'an exclusion shrinks the voters to one'])(
    '%s: no margin',
    async (situation) => {
      const seen = await look((await mockCluster(situation)).first)
      expect([seen.writes, seen.margin.canLose], seen.text).toEqual(['accepted', 0])
    },
  )

  test('nodes that do not reach each other leave writes unknown, whatever their states say', async () => {
    const { endpoints } = await mockCluster('healthy', (text, { name }) => (name === 'PEERS' ? '{}' : text))
    expect((await look(endpoints)).writes).toBe('unknown')
  })

  test('a node that was removed and still takes requests stops some writes', async () => {
    const { endpoints } = await mockCluster('healthy', (text, { node, name }) =>
      node === 'n1' ? text : JSON.stringify(RECORDED['the cluster manager is killed']?.[node]?.[name]),
    )
    const seen = await look(endpoints)
    expect(seen.text).toMatch(/n1 has left the cluster but is still accepting requests/)
    expect(seen.writes, seen.text).toBe('partial')
  })

  test('the block of a rolled over index is by design', async () => {
    const { first } = await mockCluster('one index has a write block', (text) =>
      text.replaceAll('"state":"open"', '$&,"rollover_info":{"logs":{"time":1}}'),
    )
    expect((await look(first)).writes).toBe('accepted')
  })

  test.for([
    ['.kibana_7', '', 'accepted'],
    ['.ds-logs-000001', '', 'partial'],
    ['old-2020', 'other, old-*', 'accepted'],
    ['old-2020', 'old.2020 (', 'partial'],
  ] as const)('a block on %s, with "%s" declared read-only, leaves writes %s', async ([index, declared, writes]) => {
    const { first } = await mockCluster('one index has a write block', (text) =>
      text.replaceAll('"extra"', `"${index}"`),
    )
    expect((await look(first, null, { 'read-only-indices': declared })).writes).toBe(writes)
  })

  test('at the shard limit no index can be created', async () => {
    const { first } = await mockCluster('healthy', (text, { name }) =>
      name === 'ALLOCATION_SETTINGS' ? '{"persistent":{"cluster":{"max_shards_per_node":"2"}}}' : text,
    )
    const seen = await look(first)
    expect(seen.text.split('\n')[0]).toContain('No index can be created: 6 of 6')
    expect(seen.writes).toBe('partial')
  })

  test('Elasticsearch blocks writes without a master', async () => {
    const { first } = await mockCluster('healthy', (text, { name }) =>
      name === 'ROOT'
        ? '{"version":{"number":"8.17.0"},"tagline":"You Know, for Search"}'
        : text.replace(/"master_node".*/, '"blocks":{"global":{"2":{"levels":["write","metadata_write"]}}}}'),
    )
    const seen = await look(first)
    expect([seen.writes, seen.label.split(' ')[0]], seen.text).toEqual(['refused', 'Elasticsearch'])
  })
})

describe('addresses', () => {
  test('a load balancer only finds the nodes', async () => {
    const { balancer, endpoints } = await mockCluster('healthy')
    expect((await look(balancer)).moment.expected.map(({ endpoint }) => endpoint)).toEqual(endpoints)
  })

  test('a load balancer relays the nodes that cannot be reached', async () => {
    const seen = await look((await mockCluster('healthy', undefined, NODES)).balancer)
    expect(seen.text).toMatch(/is a load balancer/)
    expect([seen.state, seen.writes, seen.margin.canLose], seen.text).toEqual(['quorate', 'accepted', 1])
  })

  test('what a hosted service hides is unknown', async () => {
    const { balancer } = await mockCluster('healthy', (text) => text.replace(/"(http|cluster_coordination)"/g, '"x"'))
    const seen = await look(balancer)
    expect(seen.text).toMatch(/does not expose its voting nodes/)
    expect(seen.text).not.toMatch(/voting quorum/)
    expect(seen.writes, seen.text).toBe('accepted')
  })

  test('publish addresses that cannot be reached are no outage', async () => {
    const seen = await look((await mockCluster('healthy', undefined, ['n2', 'n3'])).first)
    expect(seen.text).toMatch(/^Writes go on.* 3 shards.*specify its address/)
    expect(
      seen.issues.map(({ advice }) => advice),
      seen.text,
    ).toContain('advice.opensearch.publish-address-unread')
  })

  test('the transport port', async () => {
    const server = createServer((socket) =>
      socket
        .on('error', () => undefined)
        .resume()
        .end('This is not an HTTP port'),
    )
    expect(await failureAt(await listen(server))).toMatch(/is the transport port/)
  })

  test.for([
    ['ROOT', 401, 'Unauthorized', /requires a user and a password/],
    ['ROOT', 403, 'User: anonymous is not authorized to perform: es:ESHttpGet', /signed for AWS/],
    ['ROOT', 200, '{"version":{"number":"6.8.23"}}', /Elasticsearch 6.8.23/],
    [
      'HEAD',
      403,
      'no permissions for [cluster:monitor/state] and User',
      /lacks cluster:monitor\/state.*"cluster_monitor"/,
    ],
    ['SELF', 403, 'action [cluster:monitor/nodes/info] is unauthorized for user', /"cluster": \["monitor"\]/],
    ['SELF', 410, '{}', /serverless/],
    ['STATE', 200, '{"state_uuid":"a","nodes":7}', /nodes/],
  ] as const)('%s with %i %s', async ([request, status, body, pattern]) => {
    const { first } = await mockCluster('healthy', (text, { name }) => (name === request ? [status, body] : text))
    expect(await failureAt(first)).toMatch(pattern)
  })
})

test('a poll can neither flush nor change a setting', async () => {
  const api = apiAt((await mockCluster('healthy')).first)
  await expect(api.get({ ...ROOT, path: '/_flush' })).rejects.toThrow(ReadOnlyError)
  await expect(api.send('PUT', { ...ROOT, path: '/_cluster/settings' }, {})).rejects.toThrow(ReadOnlyError)
})

test('only a complete snapshot in a writable repository is a backup', async () => {
  const snapshots = ['SUCCESS', 'PARTIAL', 'IN_PROGRESS'].map((state, at) => ({
    snapshot: `s${at}`,
    state,
    start_time_in_millis: at,
  }))
  const repositories = { other: { type: 'fs', settings: { readonly: 'true' } }, own: { type: 's3' } }
  const { first } = await mockCluster('healthy', (_, { request }) =>
    JSON.stringify(request.url?.includes('_all') ? { snapshots } : repositories),
  )
  const reading = await BACKUPS.read({ nowMs: 9, repository: null, onLeader: (read) => read(apiAt(first), undefined) })
  expect(reading).toMatchObject({ newest: { detail: 'own/s0' }, findings: [{ code: 'snapshot-failed' }] })
})

test.for([
  ['95%', '-1', 1],
  ['0.98', '-1', 96 / 98],
  ['2kb', '-1', 96 / 98],
  ['95%', '1KB', 96 / 99],
] as const)('a flood stage of %s with a headroom of %s', ([value, headroom, share]) => {
  const name = 'cluster.routing.allocation.disk.watermark.flood_stage'
  const stats = { timestamp: 0, fs: { data: [{ total_in_bytes: 102_400, available_in_bytes: 4_096 }] } }
  expect(diskOf(stats, { [name]: value, [`${name}.max_headroom`]: headroom }).floodShare).toBeCloseTo(share, 5)
})

test.for([
  '[2026-03-01T11:10:54,435][WARN ][i.i.s.index              ] [n1] took[2s], source[{"card":"4111"}]',
  '{"@timestamp":"2026-03-01T11:10:54.435Z", "log.level": "WARN", "message":"took[2s], source[4111]"}',
])('a log line loses its document: %s', (line) => {
  const entry = LOGS.parsers.map((parse) => parse(line)).find(Boolean)
  expect(entry).toMatchObject({ severity: 'warning', message: 'took[2s], source[?' })
})

const LOGIN = { endpoints: ['es1:9200'], user: 'admin', password: 'sesame' }
test.for([
  ['elasticsearchs://admin:sesame@es1', { ...LOGIN, security: 'full' }],
  ['curl -XGET "https://es1:9200/_cluster/health?pretty" -sku admin:sesame', { ...LOGIN, security: 'none' }],
  [
    'curl --cacert /ca.crt -H "Authorization: ApiKey sesame" https://es.example.com',
    { endpoints: ['es.example.com:443'], ca: '/ca.crt', password: 'sesame' },
  ],
  ['curl es1:9200/_cat/nodes', { endpoints: ['es1:9200'] }],
  ['OPENSEARCH_HOSTS=\'["https://a:9200","https://b:9200"]\'', { endpoints: ['a:9200', 'b:9200'] }],
  ['ELASTICSEARCH_URL=http://es1:9200\nES_USER=admin ELASTIC_PASSWORD=sesame', LOGIN],
  [
    'opensearch.hosts: ["https://es1:9200"]\nopensearch.username: admin\nopensearch.password: "sesame"\nserver.ssl.key: /k',
    LOGIN,
  ],
  [
    'output.elasticsearch:\n  hosts:\n    - a:9200\n    - b\n  api_key: "id:sesame"\noutput.redis:\n  hosts: [c]',
    { endpoints: ['a:9200', 'b:9200'], password: 'id:sesame' },
  ],
  ['output {\n  elasticsearch {\n    hosts => ["es1"]\n    user => "admin"\n    password => "sesame"\n  }\n}', LOGIN],
  ['spring.elasticsearch.uris=http://a:9200,http://b:9201', { endpoints: ['a:9200', 'b:9201'] }],
  [
    'cluster.name: logs\nnetwork.host: 0.0.0.0\ndiscovery.seed_hosts: ["a:9300"]\nplugins.security.ssl.http.enabled: true',
    { endpoints: ['a:9200'], name: 'logs', security: 'full' },
  ],
] as const)('pasted: %s', async ([text, draft]) => {
  const parsed = parsePastedInput(text, await loadEngineParsers(ENGINES))
  expect(parsed.draft).toMatchObject({ engine: 'opensearch', ...draft })
  expect(parsed.masked).not.toContain('sesame')
})

/** One real Elasticsearch with its security module, observed with the privileges of the guide. */
import { once } from 'node:events'
import { realpathSync } from 'node:fs'
import { createServer, request as forward } from 'node:http'
import path from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { PATIENCE_MS, Servers } from '../integration/engines/support/servers'
import { programsOf } from '../integration/engines/support/versions'
import { watch } from '../integration/engines/support/watched'
import { value } from '../integration/support/console'
import { freePorts } from '../integration/support/ports'
import { until } from '../integration/support/until'

const PROGRAMS = programsOf('elasticsearch')
const PASSWORD = 'only-for-this-test'
const ROLES = {
  quorate: { cluster: ['monitor', 'monitor_snapshot'] },
  owner: { cluster: ['all'], indices: [{ names: ['*'], privileges: ['all'], allow_restricted_indices: true }] },
}

if (PROGRAMS === null)
  console.warn('SKIPPED: Elasticsearch is missing. Install it with: npm run nightly -- elasticsearch')

describe.skipIf(PROGRAMS === null)('Elasticsearch', () => {
  let servers: Servers
  let [port, published] = [0, 0]
  /** The minimal distribution lacks the module that serves `/`. */
  const proxy = createServer((request, response) => {
    const { url = '', method, headers } = request
    if (/^\/(\?|$)/.test(url))
      return void response.setHeader('X-Elastic-Product', 'Elasticsearch').end('{"version":{"number":"8.19.0"}}')
    const passed = forward({ host: '127.0.0.1', port, path: url, method, headers }, (reply) =>
      reply.pipe(response.writeHead(reply.statusCode ?? 502, reply.headers)),
    )
    request.pipe(passed.on('error', () => response.destroy()))
  })

  async function send(method: string, url: string, body?: object): Promise<true> {
    const response = await fetch(`http://127.0.0.1:${port}${url}`, {
      method,
      headers: { 'content-type': 'application/json', authorization: `Basic ${btoa(`owner:${PASSWORD}`)}` },
      body: body ? JSON.stringify(body) : null,
    })
    if (!response.ok) throw new Error(await response.text())
    return true
  }
  const limitShards = (count: number | null) =>
    send('PUT', '/_cluster/settings', { persistent: { 'cluster.max_shards_per_node': count } })
  const attach = (options = {}) =>
    watch({
      engine: 'opensearch',
      endpoints: [`127.0.0.1:${published}`],
      tls: null,
      auth: { user: 'quorate', password: PASSWORD },
      options,
    })

  beforeAll(async () => {
    servers = new Servers('elasticsearch', 'nobody')
    const ports = await freePorts(3)
    ;[port, published] = ports
    await servers.run(['cp', '-r', path.dirname(realpathSync(PROGRAMS)), 'home'])
    const settings = {
      'discovery.type': 'single-node',
      'network.host': '127.0.0.1',
      'http.port': port,
      'http.publish_port': published,
      'transport.port': ports[2],
      'path.repo': servers.folder('snapshots'),
      'cluster.routing.allocation.disk.threshold_enabled': false,
      'xpack.security.enabled': true,
      'xpack.security.autoconfiguration.enabled': false,
    }
    const asYaml = (entries: object): string =>
      Object.entries(entries)
        .map(([name, each]) => `${name}: ${JSON.stringify(each)}\n`)
        .join('')
    servers.file('home/config/elasticsearch.yml', asYaml(settings))
    servers.file('home/config/roles.yml', asYaml(ROLES))
    const env = {
      ES_JAVA_HOME: '/usr/lib/jvm/default-java',
      ES_TMPDIR: servers.folder('tmp'),
      CLI_JAVA_OPTS: '-XX:TieredStopAtLevel=1',
    }
    for (const name of Object.keys(ROLES))
      await servers.run(['home/bin/elasticsearch-users', 'useradd', name, '-p', PASSWORD, '-r', name], env)
    servers.start('node', ['home/bin/elasticsearch'], {
      ...env,
      ES_JAVA_OPTS: '-Xms512m -Xmx512m -XX:TieredStopAtLevel=1',
    })
    await once(proxy.listen(published, '127.0.0.1'), 'listening')
    await until('the node to start', PATIENCE_MS, () => {
      if (servers.pidOf('node') === null) throw new Error(servers.logOf('node'))
      return send('GET', '/_cluster/health?wait_for_status=green').catch(() => false)
    })
    await send('PUT', '/orders', { settings: { number_of_shards: 12, number_of_replicas: 0 } })
  }, 2 * PATIENCE_MS)

  afterAll(async () => {
    proxy.close().closeAllConnections()
    await servers.close()
  })

  test('the shard limit is near while one more index fits, and reached when none does', async () => {
    await limitShards(14)
    const { untilSeen, untilSaid, client, clusterId } = await attach()
    const near = await untilSeen('a warning', ({ derivation }) =>
      derivation.issues.some(({ code }) => code === 'limit-near'),
    )
    expect(near.derivation.writes).toBe('accepted')
    await send('POST', '/monday/_doc', {})
    await expect(send('POST', '/tuesday/_doc', {})).rejects.toThrow('[14]/[14]')
    expect((await untilSaid(/No index can be created: 14 of 14/)).derivation.writes).toBe('partial')
    expect(
      JSON.stringify(value(await client.call('outlook.list', { clusterId, atMs: null, isComplete: true }))),
    ).toContain('cluster.max_shards_per_node')
    await send('DELETE', '/monday')
    await untilSaid(/^Writes go on/)
    await limitShards(null)
  })

  test('a write block is by design on a system index, and on one that is declared read-only', async () => {
    for (const name of ['.kibana_7.17.0_001', 'archive-2020'])
      await send('PUT', `/${name}`, { settings: { number_of_replicas: 0, 'blocks.write': true } })
    await (await attach()).untilSaid(/is rejecting writes to archive-2020\./)
    await (await attach({ 'read-only-indices': 'archive-*' })).untilSaid(/^Writes go on/)
  })

  test('a snapshot of some indices is no backup of the cluster', async () => {
    await send('PUT', '/empty', { settings: { number_of_replicas: 0 } })
    await send('PUT', '/_snapshot/local', { type: 'fs', settings: { location: 'local' } })
    await send('PUT', '/_snapshot/local/part?wait_for_completion=true', { indices: 'empty' })
    const { client, clusterId, untilSaid } = await attach({ 'read-only-indices': '*' })
    await untilSaid(/^Writes go on/)
    const backups = async () => value(await client.call('backups.get', { clusterId, isFresh: true }))
    const { newest, findings } = await backups()
    expect([newest, findings.map(({ title }) => title.en).join()]).toEqual([null, expect.stringContaining('orders')])
    await send('PUT', '/_snapshot/local/whole?wait_for_completion=true')
    await expect
      .poll(backups, { timeout: 30_000, interval: 1_000 })
      .toMatchObject({ newest: { detail: 'local/whole' } })
  })
})

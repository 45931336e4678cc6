/** Products that speak an engine's protocol. Those of PostgreSQL and Kafka are tested beside their drivers. */
import { serialize } from 'bson'
import { expect, onTestFinished, test } from 'vitest'
import { DEFAULT_THRESHOLDS, derive, renderMessage } from '#core/observe'
import { leader, momentOf, NOW, responding, unreachable } from '#core/observe/cluster.fixture'
import { isSilent } from '../clusters/sight/blindness'
import { engineOf } from './driver-table'
import { ObservedCluster } from './polling/observed-cluster'
import { serve, serveDragonfly, serveInfo, serveKeeper, serveKine } from '#test/integration/engines/support/relatives'

function attach(engine, servers, membership?) {
  const target = { endpoints: servers.map(({ endpoint }) => endpoint), tls: null, auth: null }
  const access = { tls: null, tunnels: null, withheld: null, nowMs: Date.now, timeoutMs: 10_000, membership }
  const cluster = new ObservedCluster({ clusterId: 'c', engine: engineOf({ engine }), target, ...access })
  onTestFinished(() => cluster.close())
  const engineRules = Object.fromEntries(engineOf({ engine }).rules.map((rule) => [rule.code, rule]))
  return async () => {
    await cluster.discover()
    const moment = cluster.moment()
    const seen = derive(moment, moment.atMs, { ...DEFAULT_THRESHOLDS, highLatencyMs: Infinity, engineRules })
    const codes = seen.issues.map(({ code }) => code)
    return {
      ...seen,
      ...moment,
      codes,
      label: cluster.engine,
      membership: cluster.membership,
      says: renderMessage(seen.sentence),
    }
  }
}

const SOUND = { state: 'quorate', writes: 'accepted', need: 'well', margin: { canLose: null }, codes: [] }

function handshake(version) {
  const body = `\n${version}\0\x01\0\0\0abcdefgh\0\xff\xf7\x21\x02\0\x0f\0\x15${'\0'.repeat(10)}abcdefghijkl\0mysql_native_password\0`
  return Buffer.from(`${String.fromCharCode(body.length)}\0\0\0${body}`, 'latin1')
}

const document = (fields) => (request) => {
  const reply = Buffer.concat([
    Buffer.alloc(21),
    serialize({ ok: 1, isWritablePrimary: true, version: '7.0.0', ...fields }),
  ])
  for (const [at, value] of [reply.length, 1, request.readInt32LE(4), 2013].entries()) reply.writeInt32LE(value, 4 * at)
  return reply
}

test('Dragonfly has roles and metrics, but neither a lag nor a fault tolerance', async () => {
  const { primary, replica } = await serveDragonfly()
  const see = attach('redis', [primary])
  const sound = await see()
  expect(sound).toMatchObject({
    ...SOUND,
    label: 'Dragonfly, untested',
    lag: [{ bytes: { unknown: expect.any(String) } }],
  })
  expect(sound.says).toMatch(/tolerance is unknown.*This is Dragonfly, which Quorate has not been tested with\.$/)
  expect(sound.observations[0].metrics).toMatchObject({ 'redis.used-memory': 1_000 })
  replica.stop()
  expect(await see()).toMatchObject({ writes: 'accepted', codes: ['node-failed'] })
  primary.stop()
  const afterRestart = await attach('redis', [primary], sound.membership)()
  expect(afterRestart).toMatchObject({ writes: 'refused', says: expect.stringContaining('Dragonfly') })
})

test('a cluster that has moved to the engine itself is no longer untested', async () => {
  let mark = 'garnet_version:1.0.0'
  const id = 'a'.repeat(40)
  const see = attach('redis', [
    await serveInfo(() => `redis_version:7.4.0 role:master run_id:${id} master_replid:${id} ${mark}`),
  ])
  expect((await see()).label).toBe('Garnet, untested')
  mark = ''
  expect(await see()).toMatchObject({ label: 'Redis 7.4.0', margin: { canLose: 0 } })
})

test('the active replicas of KeyDB are no split brain', async () => {
  const servers = await Promise.all(
    ['a', 'b'].map((id) => serveInfo(() => `redis_version:6.3.4 role:active-replica run_id:${id.repeat(40)}`)),
  )
  expect(await attach('redis', servers)()).toMatchObject({ state: 'unknown', writes: 'unknown', codes: [] })
})

test('ClickHouse Keeper is down only once its servers say so', async () => {
  const modes = ['leader', 'follower', 'follower']
  const servers = await Promise.all(modes.map((_mode, at) => serveKeeper(() => modes[at])))
  const see = attach('zookeeper', servers)
  expect(await see()).toMatchObject({ ...SOUND, label: 'ClickHouse Keeper, untested' })
  expect(await attach('zookeeper', servers.slice(1))()).toMatchObject({ writes: 'unknown', codes: [] })
  servers[2].stop()
  expect(await see()).toMatchObject({ writes: 'accepted', codes: ['node-failed'] })
  // The ensemble may have servers whose addresses were not given.
  servers[1].stop()
  expect(await see()).toMatchObject({ writes: 'unknown', codes: ['node-failed', 'node-failed'] })
  modes[0] = null
  expect(await see()).toMatchObject({ writes: 'refused', codes: expect.arrayContaining(['quorum-lost']) })
})

test('kine has a size, and unknown writes', async () => {
  const seen = await attach('etcd', [await serveKine()])()
  expect(seen).toMatchObject({ label: 'kine, untested', writes: 'unknown', codes: [] })
  expect(seen.observations).toMatchObject([{ reachability: 'ok', storage: { usedBytes: 4_096n } }])
})

test.each([
  [[], 'accepted'],
  [['n3'], 'unknown'],
  [['n2', 'n3'], 'refused'],
])('if Redpanda lists the dead replicas %j as in sync, writes are %s', (dead, writes) => {
  const ids = ['n1', 'n2', 'n3']
  const partition = { kind: 'partition', rule: 'isr', isr: { ids, minimum: null, wanted: 3 } }
  const observations = ids.map((id) => {
    if (dead.includes(id)) return unreachable(id, 'refused')
    const own = id === 'n1' ? leader(id) : responding(id, { leader: 'n1' })
    const untested = { name: 'Redpanda', unknownClaims: ['fault-tolerance', 'quorum'] }
    return { ...own, links: [], untested, groups: [{ ...own.groups[0], ...partition }] }
  })
  const seen = derive(momentOf(observations), NOW)
  expect([seen.writes, seen.issues.some(({ severity }) => severity === 'critical')]).toEqual([
    writes,
    writes === 'refused',
  ])
})

test.each([
  ['TiDB', 'mysql', handshake('8.0.11-TiDB-v8.5.0')],
  ['Vitess', 'mariadb', handshake('8.0.40-Vitess')],
  ['FerretDB', 'mongodb', document({ ferretdb: { version: 'v2.1.0' } })],
  ['Amazon DocumentDB', 'mongodb', document({ setName: 'rs0', me: 'a.eu-west-1.docdb.amazonaws.com:27017' })],
  ['Azure Cosmos DB', 'mongodb', document({ setName: 'globaldb', me: 'a.mongo.cosmos.azure.com:10255' })],
])('%s is named if its status cannot be read as that of %s', async (relative, engine, reply) => {
  // MySQL's OK packet, as the reply to the login and to every query.
  const ok = (request) => Buffer.of(7, 0, 0, request[3] + 1, 0, 0, 0, 2, 0, 0, 0)
  const server = await serve((socket) => {
    if (Buffer.isBuffer(reply)) socket.write(reply)
    socket.on('data', (request) => socket.write(Buffer.isBuffer(reply) ? ok(request) : reply(request)))
  })
  const { writes, issues, says, observations } = await attach(engine, [server])()
  expect([writes, issues]).toMatchObject(['unknown', [{ severity: 'critical', advice: 'advice.unsupported' }]])
  expect(says).toContain(relative)
  expect(observations.some(isSilent)).toBe(false)
})

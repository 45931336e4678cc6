/** The real driver against two members that are played on loopback. */
import { once } from 'node:events'
import { createServer, type AddressInfo, type Socket } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { messagesOfRules, type Target } from '#contract/engines'
import { DEFAULT_THRESHOLDS, derive, renderMessage } from '#core/observe'
import { ObservedCluster } from '../../polling/observed-cluster'
import { cluster, config, clusterMember, primary, sender, standby } from './responses.fixture'
import { PATRONI } from './description'

const TIMEOUT_MS = 2_000
/** AuthenticationMD5Password, and the error for a wrong password. */
const ASKS_PASSWORD = Buffer.from('520000000c0000000501020304', 'hex')
const REJECTS = Buffer.from('E\0\0\0\x17SFATAL\0C28P01\0Mno\0\0', 'latin1')

async function listen(answer: (part: Buffer, socket: Socket) => void) {
  const server = createServer((socket) =>
    socket.on('error', () => undefined).on('data', (part: Buffer) => answer(part, socket)),
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  return { port: (server.address() as AddressInfo).port, close: () => void server.close() }
}

async function playedMember(name: string, own: string, store: () => string) {
  const state = { own, hangs: false, isCutOff: false, config: config() }
  const api = await listen((part, socket) => {
    const page = part.includes('GET /patroni') ? state.own : part.includes('GET /cluster') ? store() : state.config
    if (!state.hangs && !state.isCutOff) socket.end(`HTTP/1.0 200 OK\r\n\r\n${page}`)
  })
  const database = await listen(
    (part, socket) => state.isCutOff || socket.write(part.length === 8 ? 'N' : part[0] === 0 ? ASKS_PASSWORD : REJECTS),
  )
  const entry = (role: string, more = {}) =>
    clusterMember(name, role, {
      api_url: `http://127.0.0.1:${api.port}/patroni`,
      host: '127.0.0.1',
      port: database.port,
      ...more,
    })
  return { state, api, database, entry }
}

async function playedCluster(more: object = {}, dbAuth?: Target['dbAuth']) {
  const store = { members: [] as object[] }
  const p1 = await playedMember('p1', primary({ replication: [sender('p2')], ...more }), () => cluster(store))
  const p2 = await playedMember('p2', standby(more), () => cluster(store))
  store.members = [p1.entry('leader'), p2.entry('replica')]
  const observed = new ObservedCluster({
    clusterId: 'c',
    engine: { ...PATRONI, driver: () => import('./index') },
    tls: null,
    tunnels: null,
    withheld: null,
    nowMs: Date.now,
    timeoutMs: TIMEOUT_MS,
    target: { endpoints: [`127.0.0.1:${p2.api.port}`], tls: null, auth: null, ...(dbAuth && { dbAuth }) },
  })
  onTestFinished(() => observed.close())
  const thresholds = {
    ...DEFAULT_THRESHOLDS,
    staleAfterMs: 60_000,
    engineRules: Object.fromEntries(PATRONI.rules.map((rule) => [rule.code, rule])),
  }
  const look = async () => {
    await observed.discover()
    const { writes, issues, sentence, margin } = derive(observed.moment(), Date.now(), thresholds)
    const codes = issues.flatMap(({ code, severity }) => (severity === 'info' ? [] : [code])).sort()
    return {
      writes,
      codes,
      canLose: margin.canLose,
      text: renderMessage(sentence, messagesOfRules(PATRONI.rules, 'en')),
    }
  }
  return { p1, p2, store, look }
}

test('Patroni is stopped on the primary of a paused cluster: writes go on until its PostgreSQL ends too', async () => {
  const { p1, p2, store, look } = await playedCluster({ pause: true })
  await look()
  p1.api.close()
  store.members = [p2.entry('replica')]
  p2.state.own = standby({ pause: true, cluster_unlocked: true })
  const seen = await look()
  expect(seen).toMatchObject({ writes: 'accepted', codes: ['patroni.api-silent'], canLose: 0 })
  expect(seen.text).toMatch(
    /^Writes go on\. p1 is the leader.* Patroni on p1 is not responding, but PostgreSQL is running\..* paused/,
  )
  p1.database.close()
  expect(await look()).toMatchObject({ writes: 'refused', codes: expect.arrayContaining(['no-leader']) as string[] })
})

test.each(['after a first answer', 'at a first look'])(
  'a REST API that is late %s stops no writes',
  async (when) => {
    const { p1, look } = await playedCluster()
    if (when === 'after a first answer') await look()
    p1.state.hangs = true
    expect(await look()).toMatchObject({ writes: 'accepted', codes: ['patroni.api-silent'], canLose: 1 })
  },
  30_000,
)

test('a leader that is out of sight is no outage while it holds the lock', async () => {
  const { p1, p2, store, look } = await playedCluster()
  await look()
  p1.state.isCutOff = true
  expect(await look()).toMatchObject({ writes: 'unknown', codes: ['not-observed'] })
  store.members = [p2.entry('replica')]
  p2.state.own = standby({ cluster_unlocked: true })
  expect(await look()).toMatchObject({ writes: 'refused' })
}, 30_000)

test('a primary that runs on without Patroni beside its successor is a split brain', async () => {
  const { p1, p2, store, look } = await playedCluster()
  await look()
  p1.api.close()
  store.members = [p2.entry('leader', { timeline: 2 })]
  p2.state.own = primary({ timeline: 2, replication: [] })
  expect((await look()).codes).toEqual(expect.arrayContaining(['patroni.unguarded-primary', 'two-primaries']))
})

test('a standby without its Patroni cannot take over', async () => {
  const { p2, look } = await playedCluster()
  await look()
  p2.api.close()
  expect(await look()).toMatchObject({ writes: 'accepted', codes: ['patroni.api-silent'], canLose: 0 })
})

test.each([
  [10_485_760, 1],
  [90_000_000, 0],
])('a lag in the store is measured again: with the leader at %i, it can lose %i', async (location, canLose) => {
  const { p1, p2, store, look } = await playedCluster()
  store.members = [p1.entry('leader'), p2.entry('replica', { lag: 50_000_000 })]
  p1.state.own = primary({ replication: [sender('p2')], xlog: { location } })
  expect(await look()).toMatchObject({ canLose })
})

test.each([
  ['wrong', 'patroni.db-login'],
  ['', 'patroni.db-password'],
])(
  'the database password %j is one issue, and no member is down',
  async (password, code) => {
    const { look } = await playedCluster({}, { user: 'quorate', password })
    await expect.poll(look, { timeout: 20_000 }).toMatchObject({ writes: 'accepted', codes: [code], canLose: 1 })
  },
  30_000,
)

test('a configuration that cannot be read is not taken for the default', async () => {
  const { p1, look } = await playedCluster()
  p1.state.config = '<html>Blocked</html>'
  expect(await look()).toMatchObject({ writes: 'accepted', canLose: null, codes: ['patroni.config-unread'] })
  p1.state.own = primary({ replication: [] })
  expect(await look()).toMatchObject({ writes: 'unknown' })
})

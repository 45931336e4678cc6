/** A primary `a` with the standbys `b` and `c`, played by a table of who responds where. */
import { once } from 'node:events'
import { createServer, type AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { isAddressMapping } from '#contract/engines'
import { derive } from '#core/observe'
import { conditionOf } from '#core/observe/condition'
import { mappedEndpoint } from '../connection/address-map'
import { DriverError, fromSocketError } from '../connection/errors'
import { MemberConnection } from '../connection/member-connection'
import type { Engine, MemberResponse } from '../engine'
import { tunnelsTo, type EnginesPorts } from '../ports'
import type { Membership } from './membership'
import { buildLag, buildLogObservation, buildObservation, NOT_REPORTED } from './observation-builders'
import { ObservedCluster } from './observed-cluster'
import { PEERS_NOTICE_MS } from './reach'
import { createSessionDriver } from './session'

const responseOf = (id: string, streaming: readonly string[]): MemberResponse => ({
  clusterId: 'one',
  memberId: id,
  members: ['a', 'b', 'c'].map((each) => ({ id: each, name: each, addresses: [`${each}:1`], voter: true })),
  report: buildObservation({
    rttMs: 1,
    version: '1',
    groups: [
      {
        groupId: 'data',
        rule: 'primary',
        role: id === 'a' ? 'primary' : 'standby',
        leaderId: 'a',
        fence: NOT_REPORTED,
        members: NOT_REPORTED,
        log: buildLogObservation({}),
        peers: streaming.map((each) => ({
          id: each,
          stage: 'applied',
          position: NOT_REPORTED,
          flow: 'streaming',
          lag: buildLag({ basis: 'leader-progress' }),
        })),
      },
    ],
  }),
})

/** The first endpoint is the given one. All others fail with `code`. */
function setUp(responders: Record<string, string>, code: string, membership?: Membership) {
  const world = { responders, streaming: ['b', 'c'], nowMs: 0, isAnonymous: false }
  const engine: Engine = {
    id: 'toy',
    name: 'Toy',
    tls: { scheme: 'toys' },
    defaultPort: 1,
    fields: [],
    rules: [],
    testedUpTo: {},
    greeting: { send: '', pattern: /toy/ },
    forgetsMembers: true,
    driver: async () =>
      createSessionDriver(engine, ({ endpoint }) => ({
        read: async (known) => {
          const id = world.responders[endpoint]
          if (id === undefined)
            throw new DriverError(fromSocketError(endpoint, Object.assign(new Error(code), { code })))
          const response = responseOf(id, id === 'a' ? world.streaming : [])
          const isNamed = !world.isAnonymous || known.some(({ addresses }) => addresses.includes(endpoint))
          return isNamed ? response : { ...response, memberId: null, likelyMemberId: id }
        },
      })),
  }
  const cluster = new ObservedCluster({
    clusterId: 'c',
    engine,
    target: { endpoints: Object.keys(responders).slice(0, 1), tls: null, auth: null },
    tls: null,
    tunnels: null,
    withheld: null,
    nowMs: () => world.nowMs,
    timeoutMs: 60_000,
    ...(membership && { membership }),
  })
  onTestFinished(() => cluster.close())
  async function look() {
    await cluster.discover()
    await cluster.observeAll()
    const derivation = derive(cluster.moment(), world.nowMs)
    return {
      condition: conditionOf(derivation),
      canLose: derivation.margin.canLose,
      outOfReach: derivation.topology.nodes.flatMap(({ id, isOutOfReach }) => (isOutOfReach ? id : [])),
      failed: derivation.issues.flatMap(({ code, nodeId }) => (code === 'node-failed' ? nodeId : [])),
    }
  }
  return { world, cluster, look }
}

test.each(['ENOTFOUND', 'ETIMEDOUT', 'EHOSTUNREACH', 'ECONNREFUSED'])(
  'behind NAT (%s), a standby is down only once the primary has lost it',
  async (code) => {
    const { world, look } = setUp({ 'localhost:2': 'a' }, code)
    expect(await look()).toEqual({ condition: 'healthy', canLose: null, outOfReach: ['b', 'c'], failed: [] })
    world.streaming = ['b']
    expect(await look()).toMatchObject({ condition: 'degraded', outOfReach: ['b'], failed: ['c'] })
    world.responders = {}
    expect(await look()).toMatchObject({ outOfReach: [], condition: expect.stringMatching(/down|unknown/) })
  },
)

test('a member that has ever responded is never out of reach, also after a restart', async () => {
  const { world, cluster, look } = setUp({ 'localhost:2': 'a', 'b:1': 'b' }, 'ENOTFOUND')
  await look()
  world.responders = { 'localhost:2': 'a' }
  expect(await look()).toMatchObject({ outOfReach: ['c'], failed: ['b'] })
  const restarted = setUp(world.responders, 'ENOTFOUND', cluster.membership)
  expect(await restarted.look()).toMatchObject({ outOfReach: ['c'], failed: ['b'] })
})

test.each(['ETIMEDOUT', 'ECONNREFUSED'])(
  'where announced addresses work, %s means down until the peers have had time to notice',
  async (code) => {
    const { world, look } = setUp({ 'a:1': 'a', 'b:1': 'b' }, code)
    expect(await look()).toMatchObject({ outOfReach: [], failed: ['c'] })
    world.nowMs += PEERS_NOTICE_MS
    expect(await look()).toMatchObject({ outOfReach: ['c'], failed: [] })
  },
)

test('a member that does not name itself is found at its published port', async () => {
  const { world, look } = setUp({ 'localhost:1': 'a' }, 'ETIMEDOUT')
  world.isAnonymous = true
  expect(await look()).toMatchObject({ condition: 'healthy', outOfReach: ['b', 'c'] })
})

test('an address map takes ports or whole hosts', () => {
  const addressMap = ['DB:1=localhost:7', 'db=[::1]']
  expect(['db:1', 'db:2', 'db2:1'].map((each) => mappedEndpoint({ addressMap }, each))).toEqual([
    'localhost:7',
    '[::1]:2',
    undefined,
  ])
  expect(
    [...addressMap, 'db', 'db:1=x', '=', 'a=b=c', 'db:1=/run/a.sock', 'db:1=x:70000'].filter(isAddressMapping),
  ).toEqual(addressMap)
})

test('a connection goes to the mapped address', async () => {
  await using server = createServer((socket) => socket.end('here')).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const addressMap = [`127.0.0.2:1=127.0.0.1:${(server.address() as AddressInfo).port}`]
  const tunnel = tunnelsTo({ addressMap }, {} as EnginesPorts)?.open({ host: '127.0.0.2', port: 1 }) ?? null
  const connection = new MemberConnection('127.0.0.2:1', { tls: null, auth: null, tunnel })
  expect(String(await once(connection.openSocket(), 'data'))).toBe('here')
  connection.close()
})

import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { messagesOfRules } from '#contract/engines'
import { present } from '#core/base'
import { DEFAULT_THRESHOLDS, derive, renderMessage } from '#core/observe'
import { draftFromAddress, parseAddress } from '../../attach/address'
import { runConnectionTest } from '../../attach/connection-test'
import { findCandidates, parseScanOutput } from '../../attach/host-scan'
import { loadEngineParsers, parsePastedInput } from '../../attach/parse-input'
import { engineOf, ENGINES } from '../../driver-table'
import { ObservedCluster } from '../../polling/observed-cluster'
import { DISCOVERY } from './discovery'

const NAMES = ['m1', 'm2', 'm3']
const engine = present(engineOf({ engine: 'docker' }), 'it is in the table')
const addressOf = (name: string): string => `127.0.0.1${name.slice(1)}:2377`

/** Null: the request hangs. */
type Reply = readonly [status: number, body: unknown] | null

// The responses of 20.10.24, shortened.
const info = (name: string, swarm: object = {}): Reply => [
  200,
  {
    Name: name,
    ServerVersion: '20.10.24+dfsg1',
    ContainersRunning: 0,
    NGoroutines: 139,
    NFd: 40,
    Swarm: {
      NodeID: `id-${name}`,
      LocalNodeState: 'active',
      ControlAvailable: true,
      Error: '',
      RemoteManagers: NAMES.map((each) => ({ NodeID: `id-${each}`, Addr: addressOf(each) })),
      Nodes: 3,
      Managers: 3,
      Cluster: { ID: 'uvgxqu7bbhbeg16mxh3soqchw', Version: { Index: 10 } },
      ...swarm,
    },
  },
]
const nodes = (leader: string, unreachable: readonly string[] = [], names = NAMES): Reply => [
  200,
  names.map((name) => ({
    ID: `id-${name}`,
    Spec: { Labels: {}, Role: 'manager', Availability: 'active' },
    Description: { Hostname: name, Engine: { EngineVersion: '20.10.24+dfsg1', Labels: { zone: `zone-${name}` } } },
    Status: { State: 'unknown' },
    ManagerStatus: {
      ...(name === leader && { Leader: true }),
      Reachability: unreachable.includes(name) ? 'unreachable' : 'reachable',
      Addr: addressOf(name),
    },
  })),
]
const NO_LEADER: Reply = [500, { message: 'rpc error: code = Unknown desc = The swarm does not have a leader.' }]
const LOCKED: Reply = [503, { message: 'Swarm is encrypted and needs to be unlocked before it can be used.' }]

async function mockSwarm(names: readonly string[], isTcp = false) {
  const folder = mkdtempSync(path.join(tmpdir(), 'quorate-swarm-'))
  const replies = { '/_ping': (): Reply => [200, 'OK'], '/info': info, '/nodes': (_name: string) => nodes('m1') }
  const requests = new Set<string>()
  const servers = names.map((name) =>
    createServer(({ method, url = '' }, response) => {
      const route = url.replace(/\?.*/, '')
      requests.add(`${method} ${route}`)
      const reply = route in replies ? replies[route as '/nodes'](name) : ([404, ''] as const)
      if (reply)
        response
          .writeHead(reply[0], { Server: 'Docker/20.10.24 (linux)', connection: 'close' })
          .end(JSON.stringify(reply[1]))
    }).listen(isTcp ? { host: '127.0.0.1', port: 0 } : { path: path.join(folder, `${name}.sock`) }),
  )
  await Promise.all(servers.map((server) => once(server, 'listening')))
  const endpoints = servers.map((each) =>
    isTcp ? `127.0.0.1:${(each.address() as AddressInfo).port}` : (each.address() as string),
  )
  const target = { endpoints, tls: null, auth: null }
  const options = { clusterId: 'c', engine, target, tls: null, tunnels: null, withheld: null }
  const cluster = new ObservedCluster({ ...options, nowMs: () => 0, timeoutMs: 60_000 })
  onTestFinished(() => {
    cluster.close()
    for (const server of servers) server.close()
    rmSync(folder, { recursive: true })
  })
  const engineRules = Object.fromEntries(engine.rules.map((rule) => [rule.code, rule]))
  return {
    replies,
    requests,
    target,
    stop: (name: string) => servers[names.indexOf(name)]?.close(),
    async observe() {
      await cluster.discover()
      // The mock shares this process, so its response times measure only the machine.
      const polled = cluster.moment()
      const moment = {
        ...polled,
        observations: polled.observations.map((each) =>
          typeof each.rttMs === 'number' ? { ...each, rttMs: 1 } : each,
        ),
      }
      const derivation = derive(moment, 0, { ...DEFAULT_THRESHOLDS, engineRules })
      const text = renderMessage(derivation.sentence, messagesOfRules(engine.rules, 'en'))
      return { ...derivation, moment, text, codes: derivation.issues.map(({ code }) => code) }
    },
  }
}

async function failureAt(endpoints: string[], tested = engine): Promise<string> {
  const result = await runConnectionTest(tested, { endpoints, tls: null, auth: null }, Date.now, null)
  return result.ok ? `${result.value.failure?.message} ${result.value.failure?.hint}` : ''
}

test.each([
  [NAMES, false],
  [NAMES, true],
  [['m2'], false],
])('%j show the whole swarm, without reading its join tokens (TCP: %s)', async (names, isTcp) => {
  const swarm = await mockSwarm(names, isTcp)
  const { text, codes, moment } = await swarm.observe()
  expect([text, codes]).toEqual(['Writes go on. m1 is the leader. 3 of 3 voters agree; can lose 1.', []])
  expect(moment.observations.map(({ location }) => location)).toEqual(
    NAMES.map((host) => ({ host, zone: `zone-${host}` })),
  )
  expect(moment.observations.map(({ extras }) => extras['reportedBy'])).toEqual(
    NAMES.map((name) => (names.includes(name) ? undefined : 'm1')),
  )
  expect([...swarm.requests].sort()).toEqual(['GET /_ping', 'GET /info', 'GET /nodes'])
})

test('one manager shows the failure of another, and its demotion', async () => {
  const swarm = await mockSwarm(['m2'])
  await swarm.observe()
  swarm.replies['/nodes'] = () => nodes('m3', ['m1'])
  expect((await swarm.observe()).text).toMatch(
    /^Writes go on\. m3 is the leader\. m1 is unreachable.*losing one more stops writes/,
  )
  swarm.replies['/nodes'] = () => nodes('m3', [], ['m2', 'm3'])
  expect((await swarm.observe()).moment.expected.map(({ name }) => name)).toEqual(['m2', 'm3'])
})

test.each([
  ['has no leader', NO_LEADER],
  ['leads without a majority', nodes('m2', ['m1', 'm3'])],
  ['has stopped', null],
])('if the only polled manager %s, the others are unknown, not down', async (_, reply) => {
  const swarm = await mockSwarm(['m2'])
  await swarm.observe()
  if (reply === null) swarm.stop('m2')
  swarm.replies['/nodes'] = () => reply
  const { state, issues } = await swarm.observe()
  expect(state).toBe('unknown')
  expect(issues.filter(({ code, nodeId }) => code === 'node-failed' && nodeId !== 'id-m2')).toEqual([])
})

test('a cut-off leader is shown as that; managers that wait for it still respond', async () => {
  const swarm = await mockSwarm(NAMES)
  await swarm.observe()
  swarm.replies['/nodes'] = (name) => (name === 'm1' ? nodes('m1', ['m2', 'm3']) : null)
  expect((await swarm.observe()).text).toBe('Unknown. 3 of 3 voters are responding, but too few report their leader.')
  swarm.replies['/nodes'] = (name) => (name === 'm1' ? nodes('m1', ['m2', 'm3']) : nodes('m3', ['m1']))
  const { text, margin, codes } = await swarm.observe()
  expect([text, margin.canLose]).toEqual([expect.stringMatching(/^Writes go on\. m3 is the leader\./), 0])
  expect(codes).toContain('docker.cut-off')
  swarm.replies['/nodes'] = (name) => (name === 'm1' ? null : nodes('m3', ['m1']))
  expect((await swarm.observe()).codes.filter((code) => code !== 'high-latency')).toEqual(['docker.leaderless'])
})

test('a locked manager does not count, and an empty cluster id is no other cluster', async () => {
  const swarm = await mockSwarm(NAMES)
  await swarm.observe()
  swarm.stop('m1')
  swarm.replies['/nodes'] = (name) => (name === 'm2' ? LOCKED : NO_LEADER)
  swarm.replies['/info'] = (name) =>
    info(name, name === 'm2' ? { NodeID: '', LocalNodeState: 'locked', Cluster: null } : { Cluster: { ID: '' } })
  // Makes `/info` due.
  const now = vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 60_000)
  const { state, codes, margin } = await swarm.observe()
  now.mockRestore()
  expect([state, margin.answering]).toEqual(['no-quorum', 2])
  expect(codes).toContain('docker.locked')
})

test('a locked manager is named in the summary, and does not pass for an isolated one', async () => {
  const swarm = await mockSwarm(NAMES)
  await swarm.observe()
  swarm.replies['/nodes'] = (name) => (name === 'm2' ? LOCKED : nodes('m1', ['m2']))
  const { text, codes } = await swarm.observe()
  expect(text).toMatch(/^Writes go on\. m1 is the leader\. m2 is locked.*losing one more stops writes/)
  expect(codes).not.toContain('members-disagree')
})

test.each<[RegExp, object, Reply]>([
  [/is not part of a swarm/, { NodeID: '', LocalNodeState: 'inactive', RemoteManagers: null }, [503, {}]],
  [/is a worker.* such as the one on 127.0.0.11\./, { NodeID: 'w', ControlAvailable: false }, [503, {}]],
  [/is locked\. Run docker swarm unlock/, { NodeID: '', LocalNodeState: 'locked' }, LOCKED],
  [/cannot reach a leader/, {}, NO_LEADER],
  [/denied GET \/nodes\. Allow/, {}, [403, {}]],
  [/cannot be read/, {}, [200, [{}]]],
])('attaching fails with %s', async (sentence, swarmInfo, list) => {
  const { replies, target } = await mockSwarm(['m2'])
  Object.assign(replies, { '/info': (name: string) => info(name, swarmInfo), '/nodes': () => list })
  expect(await failureAt(target.endpoints)).toMatch(sentence)
})

test('a missing socket file is named, and no other engine dials one', async () => {
  const { target, requests } = await mockSwarm(['m2'])
  expect(await failureAt([`${target.endpoints[0]}x`])).toMatch(/m2\.sockx does not exist/)
  expect(await failureAt(target.endpoints, ENGINES[0])).toMatch(/cannot be monitored through a socket file/)
  expect(requests.size).toBe(0)
})

test.each([
  ['docker:///a/b.sock,/c.sock', ['/a/b.sock', '/c.sock']],
  ['docker://m1,/c.sock, docker://[::1]:2375/', ['m1:2376', '/c.sock', '[::1]:2375']],
  ['docker://', [engine.defaultSocket]],
])('%s', (text, endpoints) => {
  const address = present(parseAddress(text, ENGINES), 'it has a scheme')
  expect(draftFromAddress(engine, address)).toEqual({ ok: true, value: { engine: 'docker', endpoints } })
})

test('a pasted join token is masked, and ssh:// is explained', async () => {
  const parsers = await loadEngineParsers([engine])
  expect(parsePastedInput('docker swarm join --token SWMTKN-1-abc m1:2377', parsers).masked).not.toContain('abc')
  expect(parsePastedInput('export DOCKER_HOST=ssh://me@m1', parsers).failure?.message).toMatch(/as the SSH host/)
})

test('a scan offers the socket file of the daemon, and none of the other ports of root', () => {
  const listens = 'listens 0: 0100007F:0016 00000000:0000 0A 0:0 00:0 0 0 0 7'
  const scan = parseScanOutput(
    `process 0 dockerd dockerd -H unix:///a.sock\nprocess 0 dockerd dockerd -H fd://\n${listens}`,
  )
  expect(findCandidates(engine, DISCOVERY.traces, scan)).toMatchObject([
    { socketFile: '/a.sock', places: [] },
    { socketFile: engine.defaultSocket, places: [] },
  ])
})

import { describe, expect, it } from 'vitest'
import { parseListen, parseSplit, type Route } from '#contract/routes'
import { Addresses } from './addresses'
import { assign, sharesOf } from './balancing'
import { configurationOf, skeletonOf, type ProxySettings, type Server } from './configuration'
import type { Destination, ProxyHost } from './ports'
import { parseProcesses, parseSessions, serverCommands, type ProxyState, type ServerState } from './runtime'

const PRIMARY: Route = { name: 'orders', clusterId: 'orders', to: 'primary', listen: '127.0.0.1:6432' }
const REPLICAS: Route = { ...PRIMARY, to: 'replica' }
const WEB: Route = { ...PRIMARY, clusterId: null, service: 'web', to: 'any' }

const member = (id: string, more: Partial<Destination> = {}): Destination => ({
  id,
  name: id,
  address: `${id}:1`,
  ...more,
})
const settingsOf = (route: Route): ProxySettings => ({ route, check: 'connect', extension: {}, dropsRoot: false })
const server = (port: number): Server => ({ backend: 'main', address: `127.0.0.1:${port}`, weight: 100 })

describe('input', () => {
  it.each([
    ['6432', '127.0.0.1:6432'],
    ['[::1]:6432', '[::1]:6432'],
    ['db1:6432', null],
    ['127.0.0.1:0', null],
    ['127.0.0.1:70000', null],
    ['127.0.0.1:1 ssl', null],
  ])('the address %s is %s', (text, parsed) => expect(parseListen(text)).toBe(parsed))

  it.each([
    ['v2=5%, V3 = 10', { v2: 5, v3: 10 }],
    ['v2=5,V2=6', null],
    ['v2=0.5', null],
    ['v2=101', null],
    ['a b=5', null],
    ['', null],
  ])('the split %s is %o', (text, parsed) => expect(parseSplit(text)).toEqual(parsed))
})

describe('balancing', () => {
  const shares = (route: Route, chosen: Destination[], fallbacks: Destination[] = []): Record<string, number> => {
    const assignments = assign(route, chosen, fallbacks)
    const all = sharesOf(route, assignments)
    return Object.fromEntries(
      assignments.map(({ destination }, i) => [destination.id, Math.round((all[i] ?? NaN) * 1_000) / 10]),
    )
  }

  it('weighs by latency and lag, and never drops a member that qualifies', () => {
    const members = [
      member('near', { latencyMs: 1 }),
      member('far', { latencyMs: 19 }),
      member('lagging', { latencyMs: 1, lagShare: 1 }),
      member('farthest', { latencyMs: 9_000 }),
      member('unmeasured'),
    ]
    expect(assign(REPLICAS, members, []).map(({ weight }) => weight)).toEqual([100, 25, 10, 1, 1])
  })

  it('uses the fallback only without a replica', () => {
    const route = { ...REPLICAS, fallback: true }
    expect(shares(route, [member('r')], [member('p')])).toEqual({ r: 100, p: 0 })
    expect(shares(route, [], [member('p')])).toEqual({ p: 100 })
  })

  it("keeps a tag's share, whatever the number of instances", () => {
    const route = { ...WEB, split: { v2: 1, v3: 20, off: 0 } }
    const tagged = (id: string, tag: string): Destination => member(id, { tags: [tag] })
    const canaries = [tagged('a', 'v2'), tagged('b', 'v2')]
    expect(shares(route, [member('old'), ...canaries, tagged('c', 'v3'), tagged('d', 'off')])).toEqual({
      old: 79,
      a: 0.5,
      b: 0.5,
      c: 20,
    })
    expect(shares(route, [member('old'), ...canaries])).toEqual({ old: 99, a: 0.5, b: 0.5 })
    expect(shares(route, canaries)).toEqual({ a: 50, b: 50 })
    expect(configurationOf(settingsOf(route), []).match(/rand\(\d+\) lt \d+/g)).toEqual([
      'rand(100) lt 1',
      'rand(99) lt 20',
    ])
  })
})

it('a change of servers needs no reload, and any other does', () => {
  const settings = settingsOf(PRIMARY)
  expect(configurationOf(settings, [server(1)])).toContain(`description ${skeletonOf(settings)}`)
  const changed = [{ files: { 'a.pem': 'a' } }, { server: 'ssl' }].map((extension) =>
    skeletonOf({ ...settings, extension }),
  )
  expect(new Set([skeletonOf(settings), skeletonOf({ ...settings, check: 'none' }), ...changed]).size).toBe(4)
})

describe('runtime commands', () => {
  const traffic = { connections: 1, connectionsTotal: 1, errors: 0, latencyMs: null }
  const running = (port: number, more: Partial<ServerState> = {}): ServerState => ({
    ...server(port),
    name: `127.0.0.1:${port}`,
    isDisabled: false,
    failure: null,
    isInDoubt: false,
    traffic,
    ...more,
  })
  const former = parseSessions(
    [1, 11]
      .map((port) => `0x5a${port}: proto=tcpv4 src=127.0.0.1:9 fe=route be=main srv=127.0.0.1:${port} ts=00`)
      .join('\n'),
    6,
  )
  const commands = (route: Route, servers: ServerState[], wanted: Server[]): string[] => {
    const state: ProxyState = {
      masterPid: 5,
      workerPid: 7,
      skeleton: '',
      limit: 1,
      traffic,
      servers,
      formerSessions: former,
    }
    return serverCommands(state, wanted, settingsOf(route))
  }

  it('close the connections of a deposed primary first, also in a former worker', () =>
    expect(commands(PRIMARY, [running(11)], [server(1)])).toEqual([
      '@!7 set server main/127.0.0.1:11 state maint',
      '@!7 shutdown sessions server main/127.0.0.1:11',
      '@!7 add server main/127.0.0.1:1 127.0.0.1:1 weight 100 check inter 1s fall 3 rise 1',
      '@!7 enable health main/127.0.0.1:1',
      '@!7 set server main/127.0.0.1:1 state ready',
      '@!6 shutdown session 0x5a11',
    ]))

  it('close nothing while there is no primary, or when a replica leaves', () => {
    expect(commands(PRIMARY, [running(1)], [])).toEqual(['@!7 set weight main/127.0.0.1:1 0'])
    expect(commands(REPLICAS, [running(1), running(2)], [server(2)])).toEqual(['@!7 set weight main/127.0.0.1:1 0'])
    expect(commands(REPLICAS, [running(1, { weight: 0 }), running(2)], [server(2)])).toEqual([])
  })

  it('leave out a member that the check has taken out', () =>
    expect(commands(REPLICAS, [running(1, { failure: 'it is not the primary' })], [server(1)])).toEqual([]))

  it('go to the current worker', () => {
    const text = '5  master  1\n# workers\n7  worker  0\n# old workers\n6  worker  1\n'
    expect(parseProcesses(text)).toEqual({ master: 5, workers: [7, 6] })
    expect(parseProcesses(text.replace('7  worker  0\n', ''))).toBeNull()
  })
})

describe("a member's address", () => {
  const hostNamed = (name: string): ProxyHost => ({
    name,
    run: async () => ({ exitCode: 0, output: name }),
    dial: async () => 'refused',
    lookUp: async (wanted) => (wanted === 'localhost' ? ['::1', '127.0.0.1'] : []),
  })
  const [here, there] = [hostNamed('here'), hostNamed('db1')]
  const addresses = new Addresses({}, ({ host }) => (host === undefined ? here : there))

  it.each([
    ['localhost:5432', {}, { ip: '127.0.0.1', port: 5432 }],
    ['[::1]:5432', {}, { ip: '::1', port: 5432 }],
    ['localhost:5432', { host: 'db1' }, 'it is a loopback address of db1'],
    ['unknown:5432', {}, 'its name does not resolve on here'],
    ['a"\n server evil 127.0.0.1:1', {}, 'it has no usable address'],
    ['/path/to.sock', {}, 'it has no usable address'],
  ])('%s from %o is %o', async (address, origin, located) =>
    expect(await addresses.locate(address, origin)).toEqual(
      typeof located === 'string' ? expect.objectContaining({ en: located }) : located,
    ),
  )
})

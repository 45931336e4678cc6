import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import type { ClusterInfo } from '#contract/clusters'
import { consoleContract, type ConsoleContract } from '#contract/console'
import { withJudgement } from '#contract/incident.fixture'
import type { Incident } from '#contract/incidents'
import { fail, ok, type Result } from '#core/base'
import { channelPair, type Channel } from '#wire/channel'
import { clientOver } from '#wire/client'
import type { Handlers, StreamSink } from '#wire/handlers'
import { serveChannel } from '#wire/serve'
import { Collection } from '../platform/resources'
import { ownsSites, withSites } from './handlers'
import { fromSite } from './ids'
import { siteResource } from './resource'
import type { StoredSite } from './schemas'
import { Sites } from './sites'

const NO_LOG = { info: () => undefined, warn: () => undefined, error: () => undefined }
const CACHE: ClusterInfo = {
  id: 'cache',
  name: 'cache',
  kind: 'redis',
  isManaged: false,
  engine: 'Redis',
  critical: false,
  group: null,
  createdAtMs: 0,
  paused: false,
}
const SUMMARY = {
  clusterId: 'cache',
  status: { state: 'quorate', need: 'well', writes: 'go-on', sentence: { key: 'fine', parameters: {} } },
  ...{ canLose: 1, margin: null, staleAfterMs: 3_000, requests: 1, commit: 1, lag: 0, lagBytes: 0 },
  ...{ evidence: 'none', evidenceKey: null, members: [], leaderId: null, databaseVersion: null },
  replicationLag: { seconds: 0, isEstimate: false, bytes: 0, entries: 0 },
  roster: {
    leader: null,
    controllers: [],
    members: { up: 1, others: [], label: 'others' },
    groups: [],
    watchers: null,
  },
}
const incidentOf = (id: string, untilMs: number | null): Incident =>
  withJudgement({
    ...{ id, clusterId: 'cache', sinceMs: Date.now(), untilMs, need: 'needs-you', isSilenced: false },
    ...{
      what: [],
      nodeIds: [],
      faultIds: [],
      alertIds: ['a'],
      parts: [],
      cost: { leaderlessMs: 0, leaderlessSinceMs: null },
      counts: {},
    },
    ...{ advice: 'advice.check-node' },
  } as unknown as Incident)

/** A console with one cluster, which echoes every call that it has no answer to. */
function fakeConsole() {
  const sinks = new Map<string, StreamSink<unknown>>()
  const state = { incidents: [] as Incident[], calls: [] as [string, unknown][], refusal: null as Result<never> | null }
  const answers = (): Record<string, unknown> => ({
    'clusters.watch': [CACHE],
    'clusters.summaries': { atMs: Date.now(), changes: [SUMMARY] },
    'clusters.status': { atMs: Date.now(), isLive: true, clusters: [] },
    'health.watch': [],
    'health.at': [],
    'access.caller': { name: 'ada', role: 'operator' },
    'history.extent': { fromMs: 0 },
    'incidents.list': state.incidents,
    'incidents.report': { html: '<script></script>' },
  })
  const handlerOf = (name: string, kind: string) => (input: unknown, sink: StreamSink<unknown>) => {
    state.calls.push([name, input])
    if (kind === 'call') return ok(answers()[name] ?? input)
    sinks.set(name, sink)
    if (name in answers()) sink.push(answers()[name])
    return ok(() => void sinks.delete(name))
  }
  const entries = Object.entries(consoleContract).map(([name, { kind }]) => [name, handlerOf(name, kind)])
  return { state, sinks, handlers: Object.fromEntries(entries) as Handlers<ConsoleContract>, channels: [] as Channel[] }
}

const settle = (ms = 0) => vi.advanceTimersByTimeAsync(ms)

async function start(stored: StoredSite[] = [], servers = { eu: fakeConsole(), us: fakeConsole() }) {
  const [own, notified, dialled] = [fakeConsole(), [] as string[], [] as string[]]
  let current = [...stored]
  const collection = new Collection(siteResource, {
    get: () => current,
    set: (next) => (stored.splice(0, Infinity, ...(current = next)), ok(null)),
  })
  const sites = new Sites({
    collection,
    secrets: { seal: async (text) => btoa(text), unseal: async (text) => atob(text) },
    dial: async ({ name }, token) => {
      dialled.push(token)
      const server = servers[name as 'eu' | 'us']
      if (server.state.refusal) return server.state.refusal
      const [near, far] = channelPair()
      server.channels.push(far)
      serveChannel(far, consoleContract, server.handlers, { log: NO_LOG })
      return ok({ channel: near, version: '1.0.0' })
    },
    nowMs: () => Date.now(),
    log: NO_LOG,
    notify: ({ id, untilMs }, _messages, name) => notified.push(`${name} ${id} ${untilMs === null ? 'open' : 'over'}`),
    onStatus: () => undefined,
  })
  sites.start()
  onTestFinished(() => sites.close())
  const [near, far] = channelPair()
  serveChannel(far, consoleContract, withSites(sites, own.handlers), { log: NO_LOG })
  const client = clientOver(near)
  if (stored.length === 0)
    for (const name of ['eu', 'us'])
      await client.call('sites.add', { name, url: `https://${name}.example`, token: `secret-${name}` })
  const cut = (refusal: Result<never> = fail('unreachable', 'No route.')) => {
    servers.eu.state.refusal = refusal
    for (const channel of servers.eu.channels) channel.close()
    return settle()
  }
  const mend = () => ((servers.eu.state.refusal = null), settle(15_000))
  const status = async () => {
    const report = await client.call('clusters.status', {})
    return report.ok ? report.value.clusters.find(({ cluster }) => cluster.site === 'eu') : undefined
  }
  return { ...servers, own, sites, collection, client, stored, notified, dialled, cut, mend, status }
}

beforeEach(() => void vi.useFakeTimers({ now: 1e12 }))
afterEach(() => void vi.useRealTimers())

describe('forwarding', () => {
  it('lists equal ids of two sites apart, and stores no token in the clear', async () => {
    const { client, stored } = await start()
    let ids: string[] = []
    client.open('clusters.watch', {}, (clusters) => (ids = clusters.map(({ id }) => id)))
    await settle()
    expect(ids).toEqual(['cache', 'eu~cache', 'us~cache'])
    expect(JSON.stringify(stored)).not.toContain('secret-')
  })

  it.each([
    ['clusters.view', { clusterId: 'eu~cache' }, { clusterId: 'cache' }],
    ['operations.apply', { id: 'eu~0123abcd', reason: 'eu~x' }, { id: '0123abcd', reason: 'eu~x' }],
    ['health.acknowledge', { alertId: 'eu~cache/a~b/1', note: '' }, { alertId: 'cache/a~b/1', note: '' }],
    ['silences.end', { silenceId: 'eu~1' }, { silenceId: '1' }],
    ['dependencies.set', { clusterId: 'eu~cache', on: 'eu~dcs' }, { clusterId: 'cache', on: 'dcs' }],
    ['health.at', { clusterId: 'eu~', atMs: 1 }, { clusterId: null, atMs: 1 }],
    ['health.rules', { clusterId: 'eu~' }, {}],
  ] as const)('sends %s to the site that it names, with that site’s ids', async (name, input, received) => {
    const { client, eu, us, own } = await start()
    expect((await client.call(name, input as never)).ok).toBe(true)
    expect(eu.state.calls.at(-1)).toEqual([name, received])
    expect([...us.state.calls, ...own.state.calls].map(([called]) => called)).not.toContain(name)
  })

  it('refuses a request that names two sites, or none that exists', async () => {
    const { client } = await start()
    expect(await client.call('dependencies.set', { clusterId: 'eu~cache', on: 'cache' })).toMatchObject({
      error: { code: 'invalid-input' },
    })
    expect(await client.call('clusters.view', { clusterId: 'asia~cache' })).toMatchObject({
      error: { code: 'not-found' },
    })
  })

  it('qualifies every id of a result, so that a site names nothing else', () => {
    const sent = { plan: { id: 'p', clusterId: 'us~c', members: { on: 'n1', id: 'n2' } }, patch: { clusterId: ['c'] } }
    expect(fromSite('eu', sent)).toEqual({
      plan: { id: 'eu~p', clusterId: 'eu~us~c', members: { on: 'n1', id: 'n2' } },
      patch: { clusterId: ['eu~c'] },
    })
  })

  it('opens a stream only while it is wanted, and again after a reconnection or a new token', async () => {
    const { client, eu, cut, mend } = await start()
    const seen: string[] = []
    expect(eu.sinks.has('clusters.follow')).toBe(false)
    const close = client.open('clusters.follow', { clusterId: 'eu~cache' }, ({ clusterId }) => seen.push(clusterId))
    for (const disturb of [() => cut().then(mend), () => client.call('sites.setToken', { name: 'eu', token: 'new' })]) {
      await disturb()
      await settle()
      eu.sinks.get('clusters.follow')?.push({ clusterId: 'cache', patch: {} })
    }
    await settle()
    close()
    await settle()
    expect([seen, eu.sinks.has('clusters.follow')]).toEqual([['eu~cache', 'eu~cache'], false])
  })

  it('makes a report inert', async () => {
    const report = await (await start()).client.call('incidents.report', { incidentId: 'eu~i', language: 'en' })
    expect(report.ok && report.value.html).toMatch(/default-src 'none'.*<script>/)
  })

  it('is only for the user that runs the console, who names a token file only in a terminal', async () => {
    const user = { name: 'ada', access: 'admin' } as const
    const { signal } = new AbortController()
    expect(ownsSites({ ...user, channel: 'window' })).toBe(true)
    expect([ownsSites({ ...user, channel: 'browser', signal }), ownsSites({ ...user, channel: 'remote' })]).toEqual([
      false,
      false,
    ])
    const named = await (await start()).client.call('sites.setToken', { name: 'eu', token: 't', tokenFile: '/t' })
    expect(named).toMatchObject({ error: { code: 'forbidden' } })
  })
})

describe('a link that is down', () => {
  it('makes the clusters unknown, with the time last seen, also after a restart', async () => {
    const { client, status, cut, stored, sites, eu, us } = await start()
    expect(await status()).toMatchObject({ section: 'well', summary: { state: 'quorate', canLose: 1 } })
    await cut()
    await settle(120_000)
    const summary = {
      state: 'unknown',
      canLose: null,
      sentence: 'Unknown. Site eu is unreachable. Last seen 2 min ago.',
    }
    expect(await status()).toMatchObject({ section: 'watch', summary })
    expect(await client.call('clusters.view', { clusterId: 'eu~cache' })).toMatchObject({
      error: { code: 'site-not-connected' },
    })
    sites.close()
    expect(await (await start(stored, { eu, us })).status()).toMatchObject({ summary })
  })

  it('is retried with back-off, and a rejected token rarely', async () => {
    const { cut, dialled, status } = await start()
    await cut()
    await settle(60_000)
    expect(dialled.splice(0).length).toBeLessThan(14)
    await cut(fail('unauthorized', 'Revoked.'))
    await settle(200_000)
    expect(dialled).toEqual(['secret-eu'])
    expect((await status())?.summary.sentence).toContain('rejected the token')
  })

  it.each([
    ['upgrade-server', 'The server at site eu is too old'],
    ['upgrade-client', 'This version of Quorate is too old'],
  ])('says which side to upgrade: %s', async (code, sentence) => {
    const { cut, status } = await start()
    await cut(fail(code, ''))
    await settle(1_000)
    expect((await status())?.summary.sentence).toContain(sentence)
  })

  it('is noticed after sleep', async () => {
    const { sites, eu, dialled } = await start()
    for (const channel of eu.channels) channel.post = () => undefined
    sites.wake()
    await settle(5_000)
    expect(dialled).toEqual(['secret-eu', 'secret-us', 'secret-eu'])
  })

  it('delays the incidents, each of which is then notified once', async () => {
    const { client, eu, cut, mend, notified } = await start()
    const seen = new Set<string>()
    client.open('incidents.watch', {}, ({ id }) => seen.add(id))
    await cut()
    eu.state.incidents = [
      incidentOf('lasts', null),
      incidentOf('brief', Date.now() + 1),
      { ...incidentOf('quiet', null), isSilenced: true },
    ]
    await mend()
    await cut().then(mend)
    expect(notified).toEqual(['eu/cache eu~lasts open', 'eu/cache eu~brief over'])
    expect([...seen].sort()).toEqual(['eu~brief', 'eu~lasts', 'eu~quiet'])
    await cut()
    eu.state.incidents = [incidentOf('lasts', Date.now())]
    await mend()
    expect(notified.at(-1)).toBe('eu/cache eu~lasts over')
  })
})

describe('what a site sends', () => {
  const nested = Array.from({ length: 100 }).reduce((inner) => ({ inner }), {})
  const parameters = Object.fromEntries(Array.from({ length: 20 }, (_, i) => [`n${i}Key`, 'site.unreachable']))
  it.each([
    ['clusters.watch', [{ ...CACHE, id: '../x' }]],
    ['clusters.watch', Array.from({ length: 5_001 }, () => CACHE)],
    ['health.watch', [null]],
    ['incidents.watch', { ...incidentOf('i', null), nested }],
    ['incidents.watch', { ...incidentOf('i', null), what: [{ key: 'site.unreachable', parameters }] }],
    ['clusters.summaries', { atMs: 1, changes: [{ clusterId: 'cache', status: 'fine' }] }],
  ])('ends the connection if it is malformed: %s %#', async (name, payload) => {
    const { client, eu } = await start()
    eu.sinks.get(name)?.push(payload)
    await settle()
    expect(await client.call('sites.list', {})).toMatchObject({
      value: [{ state: 'unreachable', clusters: 1, failure: { code: 'bad-response' } }, { state: 'connected' }],
    })
  })

  it('causes only a few notifications a minute', async () => {
    const { eu, notified } = await start()
    eu.sinks.get('incidents.watch')?.push(incidentOf('i', null))
    for (let i = 0; i < 12; i++) eu.sinks.get('incidents.notifications')?.push({ incidentId: 'i' })
    await settle()
    expect(notified).toHaveLength(5)
  })
})

describe('a change of a site', () => {
  const { signal } = new AbortController()
  const moved = { name: 'eu', url: 'https://moved.example/', secret: { value: 'secret-eu' } }

  it('leaves the link as it is if the server refuses, or the site has changed meanwhile', async () => {
    const { sites, eu } = await start()
    const before = sites.get('eu')
    eu.state.refusal = fail('unauthorized', 'No.')
    expect(await sites.put(moved, before.entry, signal)).toMatchObject({ error: { code: 'unauthorized' } })
    expect([sites.get('eu') === before, before.link.isUp]).toEqual([true, true])
    eu.state.refusal = null
    const late = sites.put(moved, before.entry, signal)
    sites.setEnabled(before.entry, false)
    expect(await late).toMatchObject({ error: { code: 'stale' } })
  })

  it('never connects while it is disabled, and remembers its clusters', async () => {
    const { sites, client, dialled, status, cut } = await start()
    sites.setEnabled(sites.get('eu').entry, false)
    await sites.put({ ...moved, enabled: false }, sites.get('eu').entry, signal)
    sites.wake()
    const refused = { error: { message: 'Site eu is disabled.' } }
    expect(await client.call('sites.retry', { name: 'eu' })).toMatchObject(refused)
    expect(await client.call('clusters.view', { clusterId: 'eu~cache' })).toMatchObject(refused)
    await settle(600_000)
    expect(await client.call('sites.list', {})).toMatchObject({
      value: [{ state: 'disabled' }, { state: 'connected' }],
    })
    expect([dialled, await status()]).toEqual([['secret-eu', 'secret-us'], undefined])
    await cut()
    sites.setEnabled(sites.get('eu').entry, true)
    expect(await status()).toMatchObject({ cluster: { id: 'eu~cache' }, summary: { state: 'unknown' } })
  })

  it('follows the configuration file, whose token is never stored', async () => {
    const { collection, client, dialled, stored } = await start()
    for (const value of ['first', 'first', 'second']) {
      collection.declare('quorate.yaml', [siteResource.entryOf({ ...moved, secret: { value } })])
      await settle()
    }
    expect(await client.call('sites.setToken', { name: 'eu', token: 'x' })).toMatchObject({
      error: { code: 'declared' },
    })
    expect(JSON.stringify(stored)).not.toMatch(/second|moved/)
    collection.declare('quorate.yaml', [])
    await settle()
    expect(dialled.slice(2)).toEqual(['first', 'second', 'secret-eu'])
  })
})

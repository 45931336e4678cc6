/** Against a stand-in that answers as it is told. The real Prometheus is in test/integration/engines. */
import { Kubernetes } from '#main/kubernetes'
import { once } from 'node:events'
import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import * as v from 'valibot'
import { expect, it, onTestFinished } from 'vitest'
import type { SeriesPoints } from '#contract/history'
import { prometheusSourceSchema, type PrometheusSource } from '#contract/prometheus'
import { ok } from '#core/base'
import { DEFAULT_THRESHOLDS, derive } from '#core/observe'
import { expectedMembers, momentOf, NOW } from '#core/observe/cluster.fixture'
import { backfillSeries } from './backfill'
import { Collection } from '../../platform/resources'
import { Prometheus, prometheusCollection, type PrometheusPorts } from './prometheus'
import { identityQuery } from './queries'

const MINUTE_MS = 60_000
const QUERY = {
  clusterId: 'c1',
  metrics: ['open-files' as const],
  nodeIds: null,
  fromMs: NOW - 60 * MINUTE_MS,
  toMs: NOW,
  pointsMax: 100,
}
const SOURCE: PrometheusSource = { url: 'http://127.0.0.1:9090', selector: '', isThroughHost: false, user: '', ca: '' }

function always(response: ServerResponse, asked: URLSearchParams): void {
  const [start = 0, end = 0, step = 1] = ['start', 'end', 'step'].map((name) => Number(asked.get(name)))
  const values = Array.from({ length: Math.floor((end - start) / step) + 1 }, (_, i) => [
    start + i * step,
    i % 10 === 0 ? 'NaN' : '7',
  ])
  response.end(
    JSON.stringify({ status: 'success', data: { result: [{ metric: { server_id: 'n1', instance: 'a:1' }, values }] } }),
  )
}

/** `recorded`: the minutes before now in which the console asked its members. */
async function named(answer: typeof always, recorded: readonly (readonly [from: number, to: number])[] = []) {
  const logins: unknown[] = []
  const server = createServer(({ url = '', headers }, response) => {
    logins.push(headers.authorization)
    answer(response, new URL(url, SOURCE.url).searchParams)
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const moment = momentOf([])
  const atMs = recorded.flatMap(([from, to]) =>
    Array.from({ length: (from - to) * 60 }, (_, second) => NOW - from * MINUTE_MS + second * 1_000),
  )
  let kept: ReturnType<PrometheusPorts['stored']['all']> = []
  const ports: PrometheusPorts = {
    nowMs: () => NOW,
    tunnels: () => expect.unreachable(),
    kubernetes: new Kubernetes({ mayRun: () => expect.unreachable() }),
    stored: new Collection(prometheusCollection, {
      get: () => kept,
      set: (all) => ok(((kept = structuredClone(all)), null)),
    }),
    secrets: { seal: async (text) => btoa(text), unseal: async (sealed) => atob(sealed) },
    targetOf: () => ({ endpoints: [], tls: null, auth: null }),
    viewOf: () => ({ moment, derivation: derive(moment, NOW), thresholds: DEFAULT_THRESHOLDS }),
    recorded: () => [{ atMs } as unknown as SeriesPoints],
  }
  const source = { ...SOURCE, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` }
  await new Prometheus(ports).handlers['prometheus.set']({ clusterId: 'c1', source, secret: 's3cret' })
  // As after a restart.
  const prometheus = new Prometheus(ports)
  onTestFinished(() => {
    prometheus.close()
    server.close().closeAllConnections()
  })
  return {
    stored: ports.stored,
    prometheus,
    source,
    logins,
    kept: () => kept,
    series: async (query = QUERY) => (await prometheus.handlers['prometheus.series'](query)).value,
  }
}

it('fills the time before the first start and a time away, and asks once for a chart that moves', async () => {
  const { series, logins } = await named(always, [
    [40, 30],
    [10, 0],
  ])
  const {
    series: [first],
    stretches,
  } = await series()
  const minutesAgo = (atMs: number): number => (NOW - atMs) / MINUTE_MS
  expect(first?.atMs.map(minutesAgo).filter((ago) => ago <= 10 || (ago > 30.1 && ago <= 40))).toEqual([])
  expect(new Set(first?.last)).toEqual(new Set([7]))
  expect(
    stretches.map(({ fromMs, toMs }) => [fromMs, toMs].map((atMs) => Math.round(minutesAgo(atMs) / 10) * 10)),
  ).toEqual([
    [60, 40],
    [30, 10],
  ])
  await series({ ...QUERY, fromMs: QUERY.fromMs + 5_000 })
  expect(logins).toEqual(['Bearer s3cret'])
})

it('asks nothing while its own history is whole', async () => {
  const { series, logins } = await named(always, [[60, 0]])
  expect([(await series()).series, logins]).toEqual([[], []])
})

it('sends a secret to no other server, and forgets it with the cluster', async () => {
  const { stored, prometheus, source, logins, kept } = await named(always)
  expect(
    await prometheus.handlers['prometheus.check']({
      clusterId: 'c1',
      source: { ...source, url: `${source.url}/other` },
      secret: null,
    }),
  ).toMatchObject({ error: { code: 'prometheus-refused' } })
  expect(JSON.stringify(kept())).not.toContain('s3cret')
  stored.forget('c1', true)
  expect([logins, kept()]).toEqual([[], []])
})

it.each<[string, typeof always, RegExp]>([
  ['a web page', (response) => response.end('<html>'), /did not respond like a Prometheus server/],
  ['a redirect', (response) => response.writeHead(302, { location: '/' }).end(), /status 302/],
  ['half an answer', (response) => response.write('{"status":', () => response.destroy()), /cannot be reached/],
  ['a flood', (response) => response.end(Buffer.alloc(9 * 1024 * 1024)), /too large/],
  [
    'an error that repeats the token',
    (response) => response.end('{"status":"error","error":"bad s3cret"}'),
    /reports: bad …$/,
  ],
])('tells of %s, and does not ask again at once', async (_what, answer, sentence) => {
  const { series, logins } = await named(answer)
  await series()
  expect([(await series()).failure?.message, logins.length]).toEqual([expect.stringMatching(sentence), 1])
})

it('takes lag from the member that led at each time', async () => {
  const exported = {
    identity: { metric: 'who', labels: ['instance'] },
    metrics: {},
    lag: { figure: 'lag-bytes', ahead: 'written', behind: 'replayed' },
  } as const
  const rows = (byMember: Record<string, number[]>) =>
    ok(
      Object.entries(byMember).map(([instance, values]) => ({
        labels: { instance },
        points: values.map((value, i) => [i * 1_000, value] as const),
      })),
    )
  const queryRangeCached = async (query: string) =>
    rows(
      query.includes('written')
        ? { 'n1:1': [100, 200, 0], 'n2:1': [0, 0, 300] }
        : { 'n1:1': [0, 0, 250], 'n2:1': [90, 210, 0] },
    )
  const { series } = await backfillSeries(
    { queryRangeCached },
    { exported, members: expectedMembers(['n1', 'n2']), selector: '' },
    { ...QUERY, metrics: ['lag-bytes'], fromMs: 0, toMs: 2_000 },
    [{ fromMs: 0, toMs: 2_000 }],
  )
  expect(series.map(({ key, atMs, last }) => [key.nodeId, key.peerId, atMs, last])).toEqual([
    ['n1', 'n2', [0, 1_000], [10, 0]],
    ['n2', 'n1', [2_000], [50]],
  ])
})

it('lets neither a selector nor the name of a member write PromQL', () => {
  const passes = (change: Partial<PrometheusSource>): boolean => v.is(prometheusSourceSchema, { ...SOURCE, ...change })
  expect(['a="b"', '{a=~"b\\"c", d!=""}'].map((selector) => passes({ selector }))).toEqual([true, true])
  expect(
    [
      { selector: 'a="b"} or up{c="d"' },
      { selector: 'a' },
      { url: 'http://me:secret@host' },
      { url: 'file:///etc' },
      { url: 'http://host:99999' },
    ].filter(passes),
  ).toEqual([])
  const members = [{ id: 'a', name: '".*', endpoint: '', voter: true }]
  expect(
    identityQuery({
      exported: { identity: { metric: 'who', labels: ['name'] }, metrics: {} },
      members,
      selector: '{job="x"}',
    }),
  ).toBe(String.raw`group by (job, instance, name) (who{job="x",name=~"a|\"\\.\\*"})`)
})

it('sends the tenant, and does not take a partial response for a whole one', async () => {
  const { prometheus, source, series } = await named((response) => {
    const warnings = [`a store of ${String(response.req.headers['x-scope-orgid'])} is down`]
    response.end(JSON.stringify({ status: 'success', warnings, data: { result: [] } }))
  })
  await prometheus.handlers['prometheus.set']({ clusterId: 'c1', source: { ...source, tenant: 'shop' }, secret: '' })
  expect((await series()).failure?.message).toMatch(/partial.*a store of shop is down/)
})

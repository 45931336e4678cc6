/**
 * One real etcd, one real Prometheus and `quorate serve`: Prometheus scrapes Quorate, and Quorate's charts reach back
 * with Prometheus.
 */
import { once } from 'node:events'
import { readFileSync, statSync } from 'node:fs'
import { get, type IncomingMessage } from 'node:http'
import path from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { LOOPBACK_SOCKET_PATH, loopbackProtocols, tokenInFragment } from '#contract/loopback'
import { scrapeConfiguration } from '#contract/metrics'
import type { Metric } from '#contract/history'
import { PROMETHEUS_SERIES } from '#console/engines/drivers/etcd/prometheus-series'
import { Exposition } from '#console/platform/metrics/exposition'
import { metricFamilies } from '#console/platform/metrics/families'
import { clientOf, momentOf, startConsole, untilState, value } from '../support/console'
import { EtcdTestCluster, etcdInstalled } from '../support/etcd-cluster'
import { temporaryFolder } from '../support/folders'
import { freePorts } from '../support/ports'
import { startServe } from '../support/serve-process'
import { lint, LOGIN, prometheusInstalled, startPrometheus } from './support/prometheus'
import { PATIENCE_MS } from './support/servers'

const MINUTE_MS = 60_000
const NAME = 'shop "eu" \\ 店'
const DASHBOARD = readFileSync(path.join(import.meta.dirname, '../../../resources/grafana-dashboard.json'), 'utf8')

/** `fetch` would not send a Host of ours. */
async function ask(port: number, headers: Readonly<Record<string, string>>, at = '/metrics') {
  const [answer] = (await once(get({ host: '127.0.0.1', port, path: at, headers, agent: false }), 'response')) as [
    IncomingMessage,
  ]
  return { status: answer.statusCode, type: answer.headers['content-type'], text: (await answer.toArray()).join('') }
}
const bearing = (token: string) => ({ authorization: `Bearer ${token}` })

/**
 * An hour of a member, made of the series on its real page. Each counter rises by 2 a second, and each flush and commit
 * takes 4 to 8 ms.
 */
function pastOf(page: string, instance: string, untilMs: number): string[] {
  const names = [PROMETHEUS_SERIES.identity, ...Object.values(PROMETHEUS_SERIES.metrics)].flatMap(
    (each) => each?.metric ?? [],
  )
  return [...page.matchAll(/^(\w+)(?:\{(.*)\})? (\S+)$/gm)].flatMap(([, name = '', labels = '', now]) => {
    if (!names.includes(name) || /grpc_method="(?!Put"|Status")/.test(labels)) return []
    const rises = name.endsWith('_total') || Number(/le="(.*?)"/.exec(labels)?.[1]?.replace('Inf', 'Infinity')) >= 0.008
    const valueAt = (minute: number) =>
      rises ? 120 * minute : name.endsWith('_bucket') ? 0 : name === 'process_open_fds' ? 4_242 : now
    return Array.from(
      { length: 60 },
      (_, minute) =>
        `${name}{job="etcd",instance="${instance}"${labels && `,${labels}`}} ${valueAt(minute)} ${Math.floor(untilMs / 1_000) - (60 - minute) * 60}`,
    )
  })
}

it('opens a port only when asked, tells one that is in use, and keeps its token until it is renewed', async () => {
  const [folder, [port = 0]] = [temporaryFolder(), await freePorts(1)]
  const metrics = { host: '127.0.0.1', port } as const
  const first = await startConsole(folder, { transport: 'desktop' })
  const { token, tokenFile, address } = value(await first.client.call('metrics.access', {}))
  expect([address, statSync(tokenFile).mode & 0o777, readFileSync(tokenFile, 'utf8')]).toEqual([
    null,
    0o600,
    `${token}\n`,
  ])
  value(await first.client.call('system.setSettings', { metrics }))
  expect(value(await first.client.call('metrics.access', {})).address).toBe(`127.0.0.1:${port}`)

  const other = await startConsole()
  value(await other.client.call('system.setSettings', { metrics }))
  expect(value(await other.client.call('metrics.access', {}))).toMatchObject({
    address: null,
    failure: { code: 'port-in-use' },
  })
  expect(value(await other.client.call('system.status', {})).notices.map(({ id }) => id)).toContain(
    'notice.metrics-port',
  )

  await first.service.stop()
  const { client } = await startConsole(folder, { transport: 'desktop' })
  expect(value(await client.call('metrics.access', {}))).toMatchObject({ token, failure: null })
  const statuses = (...all: readonly Parameters<typeof ask>[]) =>
    Promise.all(all.map(async (each) => (await ask(...each)).status))
  expect(
    await statuses(
      [port, bearing(token)],
      [port, {}],
      [port, bearing(token), '/'],
      [port, { ...bearing(token), host: `evil.example:${port}` }],
    ),
  ).toEqual([200, 401, 404, 403])
  const renewed = value(await client.call('metrics.renewToken', {})).token
  expect(await statuses([port, bearing(token)], [port, bearing(renewed)])).toEqual([401, 200])
  value(await client.call('system.setSettings', { metrics: null }))
  value(await client.call('metrics.access', {}))
  await expect(ask(port, bearing(renewed))).rejects.toThrow('ECONNREFUSED')
})

it.skipIf(!prometheusInstalled())('has names that promtool accepts, also of the metrics that few engines have', () => {
  const families = metricFamilies([], '1', 0).map((family) => ({ ...family, lines: [[{}, 1] as const] }))
  expect(lint([...new Exposition().add(families).parts('text')].join(''))).toBe('')
})

describe.skipIf(!etcdInstalled() || !prometheusInstalled())('with a real Prometheus', () => {
  it('is scraped with a token that only reads, and shows the hour before it was installed', async () => {
    const folder = temporaryFolder()
    const [etcd, serve] = await Promise.all([
      EtcdTestCluster.start(),
      startServe(['--data', folder, '--no-sandbox-cluster']),
    ])
    onTestFinished(() => etcd.close())
    const token = readFileSync(/bearer token in (.+)/.exec(serve.output())?.[1] ?? '', 'utf8').trim()
    const installedMs = Date.now()
    const [n1 = '', n2 = ''] = await Promise.all(
      etcd.endpoints.slice(0, 2).map(async (endpoint) => (await fetch(`http://${endpoint}/metrics`)).text()),
    )
    // n1 was scraped under another address. n2 has a namesake. n3 was never scraped.
    const past = [
      [n1, 'old-address:2379'],
      [n2, 'here:2379'],
      [n2, 'elsewhere:2379'],
    ].flatMap(([page = '', instance = '']) => pastOf(page, instance, installedMs - 10 * MINUTE_MS))
    const prometheus = await startPrometheus(scrapeConfiguration(`127.0.0.1:${serve.port}`, token), past)
    onTestFinished(() => prometheus.close())
    const client = clientOf(serve.url)
    const { id: clusterId } = value(
      await client.call('engines.attach', { name: NAME, target: { endpoints: etcd.endpoints, tls: null, auth: null } }),
    )
    await untilState(client, clusterId, 'quorate')

    await expect
      .poll(async () => (await ask(serve.port, bearing(token))).text)
      .toMatch(/quorate_member_memory_bytes\{cluster="shop \\"eu\\" \\\\ 店",member="n1"/)
    const [text, open] = [
      await ask(serve.port, bearing(token)),
      await ask(serve.port, {
        ...bearing(token),
        accept: 'application/openmetrics-text;version=1.0.0,text/plain;q=0.5',
      }),
    ]
    expect([text.type, lint(text.text)]).toEqual(['text/plain; version=0.0.4; charset=utf-8', ''])
    expect([open.type, open.text.slice(-6)]).toEqual([
      'application/openmetrics-text; version=1.0.0; charset=utf-8',
      '# EOF\n',
    ])
    const upgrade = {
      connection: 'upgrade',
      upgrade: 'websocket',
      'sec-websocket-version': '13',
      'sec-websocket-key': 'dGhlIHNhbXBsZSBub25jZQ==',
    }
    expect(
      [
        await ask(serve.port, {}),
        await ask(serve.port, {}, `/metrics?token=${token}`),
        await ask(serve.port, bearing(tokenInFragment(new URL(serve.url).hash) ?? '')),
        await ask(
          serve.port,
          { ...upgrade, ...bearing(token), 'sec-websocket-protocol': loopbackProtocols(token).join() },
          LOOPBACK_SOCKET_PATH,
        ),
        await ask(serve.port, { ...bearing(token), host: 'evil.example' }),
        await ask(serve.port, { ...bearing(token), origin: 'http://evil.example' }),
      ].map(({ status }) => status),
    ).toEqual([401, 401, 401, 401, 403, 403])
    expect(serve.output()).not.toContain(token)

    const source = { url: prometheus.url, selector: '', isThroughHost: false, user: LOGIN.user, ca: '' }
    expect(await client.call('prometheus.check', { clusterId, source, secret: 'wrong' })).toMatchObject({
      error: { code: 'prometheus-refused' },
    })
    const metrics = Object.keys(PROMETHEUS_SERIES.metrics) as Metric[]
    expect(
      value(await client.call('prometheus.check', { clusterId, source, secret: LOGIN.password })).toSorted(
        (one, other) => one.name.localeCompare(other.name),
      ),
    ).toMatchObject([
      { name: 'n1', instances: ['old-address:2379'], isAmbiguous: false, metrics },
      { name: 'n2', isAmbiguous: true },
      { name: 'n3', instances: [], sinceMs: null, metrics: [] },
    ])
    const names = new Map((await momentOf(client, clusterId)).expected.map(({ id, name }) => [id, name]))
    const borrowWith = async (selector: string) => {
      value(await client.call('prometheus.set', { clusterId, source: { ...source, selector }, secret: LOGIN.password }))
      const borrowed = value(
        await client.call('prometheus.series', {
          clusterId,
          metrics,
          nodeIds: null,
          fromMs: installedMs - 120 * MINUTE_MS,
          toMs: Date.now(),
          pointsMax: 300,
        }),
      )
      return { ...borrowed, who: [...new Set(borrowed.series.map(({ key }) => names.get(key.nodeId)))].sort() }
    }
    expect((await borrowWith('{instance!="elsewhere:2379"}')).who).toEqual(['n1', 'n2'])
    const { who, series, stretches, failure } = await borrowWith('')
    expect([
      who,
      failure,
      stretches.map(({ fromMs }) => Math.floor((installedMs - fromMs + 40_000) / MINUTE_MS)),
    ]).toEqual([['n1'], null, [70]])
    expect(Object.fromEntries(series.map(({ key, last }) => [key.metric, Number(last[50]?.toFixed(2))]))).toMatchObject(
      {
        'open-files': 4_242,
        'requests-per-second': 2,
        'proposals-failed-per-second': 2,
        'flush-p50-ms': 6,
        'commit-p99-ms': 7.96,
      },
    )
    expect(readFileSync(path.join(folder, 'prometheus.json'), 'utf8') + serve.output()).not.toContain(LOGIN.password)

    await etcd.kill('n3')
    const ofCluster = `{cluster=${JSON.stringify(NAME)}}`
    await expect
      .poll(
        () =>
          prometheus.query(
            `quorate_cluster_can_lose_members${ofCluster} == 0 and on () quorate_member_up{member="n3"} == 0`,
          ),
        { timeout: PATIENCE_MS },
      )
      .toEqual([0])
    expect(
      await prometheus.query(
        'quorate_member_answer_seconds{member="n3"} or quorate_member_position_entries{member="n3"}',
      ),
    ).toEqual([])
    for (const [, expression = ''] of DASHBOARD.matchAll(/"expr": (".*?[^\\]")/g))
      await prometheus.query((JSON.parse(expression) as string).replaceAll('$cluster', '.+'))
  })
})

/** Each service is a mock that follows its documentation. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import { MEMORY_ONLY_SECRET_STORE } from '#contract/ports'
import type { Service, ServiceKind } from '#contract/receivers'
import { deliver } from './deliver'
import { transportOptions } from './email'
import { RETRY_AFTER_MS_MAX } from './http'
import type { Notification } from './message'
import { closeAll, FROM_WINDOW, receiversOf, serve } from './receivers.fixture'

afterEach(() => {
  closeAll()
  vi.unstubAllEnvs()
})

const LINK = 'https://ops.test/#/clusters/c1/alerts?incident=i1'
const HOSTILE = '<!channel> @all <at user_id="all">x</at> [a](https://b.test) &\r\nBcc: c'
const notification = (change: Partial<Notification> = {}, summary = 'n1 is down.'): Notification => ({
  letter: {
    labels: { alertname: 'refused', cluster: 'orders', cluster_id: 'c1', severity: 'critical' },
    annotations: { summary, description: 'Look.' },
    startsAtMs: 1_000,
    fingerprint: 'f1',
  },
  heard: null,
  resolvedAtMs: null,
  link: LINK,
  ...change,
})

const send = (target: Service, sent = notification(), language: 'en' | 'zh-CN' = 'en') =>
  deliver(
    {
      target: { ...target, isSealed: false },
      notifications: [sent],
      language,
      secrets: MEMORY_ONLY_SECRET_STORE,
      nowMs: () => 100_000,
    },
    new AbortController().signal,
  )

/** Returns the request that a service gets. */
async function requestTo(kind: ServiceKind, more: Partial<Service> = {}, ...rest: [Notification?, ('en' | 'zh-CN')?]) {
  const { got, url } = await serve((response) => response.end('{"errcode":0,"code":0}'))
  expect(await send({ kind, url: `${url}/hook?access_token=t`, ...more }, ...rest)).toBeNull()
  const [request = { method: '', path: '', headers: {}, body: '' }] = got
  return { ...request, json: (): unknown => JSON.parse(request.body) }
}

describe('the message', () => {
  test('for Slack has no markup of the cluster', async () => {
    const { json } = await requestTo('slack', {}, notification({}, HOSTILE))
    const { text } = json() as { text: string }
    expect(text.match(/<[^>]*>/g)).toEqual([`<${LINK}|Open in Quorate>`])
    expect(text).toMatch(/^\*\[Critical] orders: &lt;!channel&gt; @\u200ball .* &amp; Bcc: c\*\nLook\.\n/)
  })

  test('for PagerDuty ends under the key with which it began', async () => {
    const common = { routing_key: 'key', dedup_key: 'quorate-f1' }
    expect((await requestTo('pagerduty', { secret: 'key' })).json()).toMatchObject({
      ...common,
      event_action: 'trigger',
      payload: { summary: '[Critical] orders: n1 is down.', source: 'orders', severity: 'critical' },
      links: [{ href: LINK }],
    })
    const end = await requestTo('pagerduty', { secret: 'key' }, notification({ resolvedAtMs: 2_000 }))
    expect([end.json(), end.headers.authorization]).toEqual([{ ...common, event_action: 'resolve' }, undefined])
  })

  test('for Teams is an Adaptive Card without Markdown', async () => {
    const { json, body } = await requestTo('teams')
    expect(body).not.toContain('"TextBlock"')
    expect(json()).toMatchObject({
      type: 'message',
      attachments: [
        {
          contentType: 'application/vnd.microsoft.card.adaptive',
          content: { type: 'AdaptiveCard', actions: [{ type: 'Action.OpenUrl', url: LINK }] },
        },
      ],
    })
  })

  test('for ntfy has its title in a header, and stays a message rather than an attachment', async () => {
    const long = notification({ resolvedAtMs: 2_000 })
    Object.assign(long.letter.annotations, { details: '长'.repeat(5_000), situation: '😀'.repeat(5_000) })
    const { headers, body } = await requestTo('ntfy', { secret: 'tk_1' }, long, 'zh-CN')
    const title = `=?UTF-8?B?${Buffer.from('[已恢复] orders: n1 is down.').toString('base64')}?=`
    expect(headers).toMatchObject({ title, click: LINK, priority: '3', authorization: 'Bearer tk_1' })
    expect(Buffer.byteLength(body)).toBeLessThan(4_096)
    expect(body).not.toContain('\ufffd')
  })

  test('for DingTalk is signed in its query', async () => {
    const { path: target, json } = await requestTo('dingtalk', { secret: 'demo' })
    expect(target).toBe('/hook?access_token=t&timestamp=100000&sign=E630T7hSCE9OkfMyFShhl6y7ipBq9XKXb1ji7Gkm%2F5Y%3D')
    expect(json()).toEqual({ msgtype: 'text', text: { content: expect.stringContaining(LINK) as unknown } })
  })

  test('for Feishu is signed in its body, and mentions nobody', async () => {
    const { json, body } = await requestTo('feishu', { secret: 'demo' }, notification({}, HOSTILE))
    expect(json()).toMatchObject({
      timestamp: '100',
      sign: 'jquNHnVOwmDRfw+vqTIrY5dooJAgi5EcRtLsQE4wfXg=',
      msg_type: 'text',
    })
    expect(body).not.toMatch(/<at|@all/)
  })

  test('for Alertmanager ends the former severity', async () => {
    const { path: target, json } = await requestTo('alertmanager', {}, notification({ heard: 'warning' }))
    const labels = { alertname: 'refused', cluster: 'orders' }
    expect(target).toBe('/hook/api/v2/alerts?access_token=t')
    expect(
      (json() as Record<string, unknown>[]).map((each) => [each['labels'], each['endsAt'], each['generatorURL']]),
    ).toEqual([
      [{ ...labels, severity: 'critical' }, undefined, LINK],
      [{ ...labels, severity: 'warning' }, '1970-01-01T00:01:40.000Z', LINK],
    ])
  })
})

describe('a response', () => {
  const date = 'Sun, 06 Nov 1994 08:49:37 GMT'
  test.each<[ServiceKind, number, Record<string, string>, string, boolean, number | undefined]>([
    ['webhook', 400, {}, 's3cret', true, undefined],
    ['slack', 410, {}, 'channel_is_archived', true, undefined],
    ['slack', 429, { 'retry-after': '30' }, '', false, 30_000],
    ['webhook', 503, { date, 'retry-after': date.replace('49:', '51:') }, '', false, 120_000],
    ['webhook', 429, { 'retry-after': '9999999' }, '', false, RETRY_AFTER_MS_MAX],
    ['webhook', 429, { 'retry-after': 'soon' }, '', false, undefined],
    ['webhook', 408, {}, '', false, undefined],
    ['ntfy', 302, { location: '/elsewhere' }, '', false, undefined],
    ['dingtalk', 200, {}, '{"errcode":310000,"errmsg":"s3cret"}', true, undefined],
    ['dingtalk', 200, {}, '{"errcode":410100}', false, 60_000],
    ['feishu', 200, {}, '{"code":19021}', true, undefined],
    ['feishu', 200, {}, '{"code":11232}', false, 0],
    ['feishu', 200, {}, '{"code":9499,"msg":"too many request"}', false, 0],
    ['feishu', 400, {}, '{"code":9499,"msg":"too many request"}', false, 0],
    ['feishu', 400, {}, '{"code":9499,"msg":"Bad Request"}', true, undefined],
    ['feishu', 200, {}, '<html>', false, undefined],
  ])('of %s with %i %j %s is a refusal: %s', async (kind, status, headers, body, isRefusal, retryAfterMs) => {
    const { url, got } = await serve((response) => response.writeHead(status, headers).end(body))
    const failure = await send({ kind, url: `${url}/s3cret` })
    expect([failure !== null, failure?.isRefusal ?? false, failure?.retryAfterMs, got.length]).toEqual([
      true,
      isRefusal,
      retryAfterMs,
      1,
    ])
    expect(JSON.stringify(failure)).not.toContain('s3cret')
  })
})

test("a failure quotes the service's reason, briefly and without what it echoes", async () => {
  const { url } = await serve((response, { path: target, headers }) =>
    response.writeHead(403).end(`no_service\n${target} ${headers.authorization} pw! ${'and so on '.repeat(99)}`),
  )
  const failure = await send({ kind: 'webhook', url: `${url}/a/s3cret?key=t0k%2Fen`, user: 'me', secret: 'pw!' })
  expect(failure?.reason).toContain('403. The receiver responded: "no_service /a/***?key=*** Basic *** *** and so on')
  expect(failure?.reason.length).toBeLessThan(300)
})

test("a signature that is refused under a wrong clock is made again with the service's time", async () => {
  const { url } = await serve((response, { body }) => {
    const { timestamp } = JSON.parse(body) as { timestamp: string }
    response.end(`{"code":${Math.abs(Number(timestamp) - Date.now() / 1_000) < 3_600 ? 0 : 19021}}`)
  })
  expect(await send({ kind: 'feishu', url, secret: 'demo' })).toBeNull()
})

describe('a proxy', () => {
  test('forwards plain HTTP, with its own login apart from that of the receiver', async () => {
    const [proxy, { url }] = [await serve(), await serve()]
    for (const name of ['no_proxy', 'NO_PROXY']) vi.stubEnv(name, '')
    vi.stubEnv('http_proxy', proxy.url.replace('//', '//via:p%40ss@'))
    await send({ kind: 'webhook', url: `${url}/hook`, user: 'me', secret: 'pw', headers: { 'X-Scope-OrgID': 'ops' } })
    expect(proxy.got).toMatchObject([
      {
        path: `${url}/hook`,
        headers: {
          host: new URL(url).host,
          'proxy-authorization': `Basic ${btoa('via:p@ss')}`,
          authorization: `Basic ${btoa('me:pw')}`,
          'x-scope-orgid': 'ops',
        },
      },
    ])
  })
})

test.each([
  ['smtp://mail.test', true],
  ['smtp://127.0.0.1.test', true],
  ['smtp://me:pw@mail.test', true],
  ['smtp://localhost', false],
])('a login at %s needs TLS: %s', (text, requireTLS) => {
  const url = new URL(text)
  const login = url.username === '' ? { user: 'me', secret: 'pw' } : {}
  expect(transportOptions({ kind: 'email', url, ...login })).toMatchObject({ requireTLS, ignoreTLS: false })
})

describe('without a secret store', () => {
  const FROM_TERMINAL = { ...FROM_WINDOW, caller: { ...FROM_WINDOW.caller, channel: 'terminal' } } as const
  const ports = { secrets: MEMORY_ONLY_SECRET_STORE }

  test.each<[Service, boolean]>([
    [{ kind: 'webhook', url: 'https://ntfy.test/a?template=alertmanager', headers: { 'X-Team': 'a' } }, true],
    [{ kind: 'webhook', url: 'https://a.test/', headers: { Authorization: 's3cret' } }, false],
    [{ kind: 'pagerduty', url: 'https://a.test/', secret: 's3cret' }, false],
    [{ kind: 'pagerduty', url: 'https://a.test/' }, false],
    [{ kind: 'email', url: 'smtp://a.test' }, false],
    [{ kind: 'slack', url: { env: 's3cret' } }, false],
    [{ kind: 'slack', url: { file: 'https://a.test/s3cret' } }, false],
  ])('%j is accepted: %s', async (target, isAccepted) => {
    const { receivers, files } = receiversOf(ports)
    const added = await receivers.handlers['receivers.add']({ clusterId: null, target }, FROM_TERMINAL)
    expect(added.ok).toBe(isAccepted)
    expect(JSON.stringify([added, [...files]])).not.toContain('s3cret')
  })

  test('references come from the terminal alone, and are read again by the next console', async () => {
    const folder = mkdtempSync(path.join(tmpdir(), 'quorate-receiver-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    const [{ url, got }, file] = [await serve(), path.join(folder, 'url')]
    writeFileSync(file, `${url}/old\n`)
    vi.stubEnv('PAGER_TOKEN', 's3cret')
    const target = { kind: 'ntfy', url: { file }, secret: { env: 'PAGER_TOKEN' } } as const
    const { receivers, files } = receiversOf(ports)
    const add = receivers.handlers['receivers.add']
    expect(await add({ clusterId: null, target }, FROM_WINDOW)).toMatchObject({ error: { code: 'needs-consent' } })
    await add({ clusterId: null, name: 'phone', target }, FROM_TERMINAL)
    writeFileSync(file, `${url}/s3cret\r\n`)
    const { handlers } = receiversOf(ports, files).receivers
    await handlers['receivers.test']({ receiverId: 'phone' })
    expect(got).toMatchObject([{ path: '/s3cret', headers: { authorization: 'Bearer s3cret' } }])
    expect(JSON.stringify([handlers['receivers.list'](), [...files]])).not.toContain('s3cret')
  })
})

import { afterEach, expect, it, vi } from 'vitest'
import type { Spec } from '#contract/resources'
import type { Caller } from '#wire/handlers'
import { ANY_REQUEST } from '#main/config/fields'
import { parseConfig } from '#main/config/load'
import { Edit } from '#console/platform/resources/edit'
import { alert, closeAll, FROM_WINDOW, receiversOf, serve } from './receivers.fixture'
import { receiverResource } from './resource'

afterEach(() => {
  closeAll()
  vi.unstubAllEnvs()
})

const ENVIRONMENT = { KEY: 's3cret', HOOK: 'https://chat.test/s3cret' }
const parse = (text: string) => parseConfig(text, '/etc/quorate/quorate.yaml', ENVIRONMENT)

it('reads every kind of secret by reference', () => {
  const text = `
receivers:
  - { name: a, kind: alertmanager, url: "http://am:9093", headers: { X-Scope-OrgID: 7, X-Key: { valueEnv: KEY } } }
  - { name: b, kind: pagerduty, routingKeyEnv: KEY, severity: critical, clusters: [cache] }
  - { name: c, kind: feishu, urlEnv: HOOK, secretEnv: KEY, language: zh-CN }
  - { name: d, kind: email, url: "smtp://mail", user: me, passwordEnv: KEY, from: q@a.test, to: ops@a.test }
  - { name: e, kind: command, command: [bin/page, --now] }
heartbeat: { urlEnv: HOOK, every: 30s }`
  expect(parse(text)).toMatchObject({
    value: {
      receivers: [
        { target: { headers: { 'X-Scope-OrgID': '7', 'X-Key': 's3cret' } } },
        { clusters: ['cache'], severity: 'critical', target: { url: 'https://events.pagerduty.com/v2/enqueue' } },
        { language: 'zh-CN', target: { url: ENVIRONMENT.HOOK, secret: 's3cret' } },
        { target: { user: 'me', secret: 's3cret', to: ['ops@a.test'] } },
        { target: { command: ['/etc/quorate/bin/page', '--now'] } },
      ],
      heartbeat: { target: { kind: 'heartbeat', everyMs: 30_000 } },
    },
  })
})

it.each([
  ['kind: slak, url: "https://a/s3cret"', 'slack'],
  ['kind: slack', 'One of url, urlFile, urlEnv is required.'],
  ['kind: slack, urlEnv: KEY', 'must begin with https://'],
  ['kind: slack, url: "https://me:s3cret@a/"', 'Use urlFile or urlEnv.'],
  ['kind: slack, urlEnv: HOOK, severity: high', 'critical'],
  ['kind: pagerduty, routingKey: s3cret', 'Use routingKeyFile or routingKeyEnv.'],
  ['kind: webhook, urlEnv: HOOK, headers: { Authorization: s3cret }', 'valueFile'],
  ['kind: webhook, urlEnv: HOOK, headers: { X-Key: { valueEnv: UNSET } }', 'UNSET is not set'],
  ['kind: webhook, urlEnv: HOOK, headers: { X-Team: "a\\nb" }', 'one line'],
  ['kind: ntfy, url: "https://ntfy.test"', 'no topic'],
  ['kind: email, url: "smtp://a", from: a@b, to: [a@b, nobody]', 'e-mail address'],
  ['kind: email, url: "smtp://a", from: a@b, to: a@b, user: me', 'passwordFile'],
])('names the mistake in %s', (keys, expected) => {
  const loaded = parse(`receivers:\n  - { name: a, ${keys} }`)
  expect(loaded.ok ? [] : loaded.mistakes).toContainEqual(
    expect.objectContaining({ line: 2, message: expect.stringContaining(expected) as unknown }),
  )
  expect(JSON.stringify(loaded)).not.toContain('s3cret')
})

/** `put` adds the only receiver, or changes it, and yields `ok` or the code of the error. */
function consoleOf() {
  const secrets = { seal: async (plain: string) => btoa(plain), unseal: async (sealed: string) => atob(sealed) }
  const clusters = { list: () => [], idOf: () => null, nameOf: (id: string) => (id === 'c1' ? 'orders' : 'cache') }
  const server = receiversOf({ secrets })
  async function put(patch: Spec, channel: Caller['channel'] = 'browser', keepsSecrets = false): Promise<string> {
    const [[previous], caller] = [server.collection.all(), { ...FROM_WINDOW.caller, channel }]
    const schema = receiverResource.schema({ ...ANY_REQUEST, environment: process.env })
    const edit = new Edit(schema, previous ? receiverResource.specOf(previous, clusters) : {}, patch)
    const parsed = await edit.parse(caller, keepsSecrets, secrets)
    const context = { ...FROM_WINDOW, caller, changes: edit.changes }
    const saved = parsed.ok ? await server.receivers.controller.put(parsed.value, previous, context) : parsed
    return saved.ok ? 'ok' : saved.error.code
  }
  return { ...server, put, shown: () => server.receivers.handlers['receivers.list']().value[0] }
}

it('keeps id, queue and secrets through a change, and moves no secret unasked', async () => {
  const [before, after] = [await serve((response) => response.writeHead(503).end()), await serve()]
  const { put, shown, observe } = consoleOf()
  await put({ name: 'a', kind: 'webhook', url: before.url, token: 's3cret', headers: { 'X-Key': 'k' } })
  const id = shown()?.id
  observe([alert('n1')])
  observe([])
  expect(await put({ name: 'b' })).toBe('ok')
  expect(await put({ url: after.url })).toBe('secrets-would-move')
  expect(await put({ headers: { Host: 'other.test' } })).toBe('invalid-input')
  expect(await put({ kind: 'alertmanager' })).toBe('invalid-input')
  expect(await put({ url: after.url }, 'browser', true)).toBe('ok')
  await vi.waitFor(() => expect(shown()).toMatchObject({ id, name: 'b', waiting: 0 }), 5_000)
  const request = { headers: { authorization: 'Bearer s3cret', 'x-key': 'k' } }
  expect(after.got).toMatchObject([request, request])
})

it('lets a page change a receiver with a reference, but not where that goes', async () => {
  vi.stubEnv('KEY', 's3cret')
  const { put, collection } = consoleOf()
  expect(await put({ name: 'a', kind: 'pagerduty', url: 'http://a.test', routingKeyEnv: 'KEY' }, 'terminal')).toBe('ok')
  expect(await put({ severity: 'critical' })).toBe('ok')
  expect(await put({ url: 'http://b.test' }, 'browser', true)).toBe('forbidden')
  expect(collection.all()).toMatchObject([{ severity: 'critical', target: { secret: { env: 'KEY' } } }])
})

it('changes a command only with consent, and outlasts one of its clusters', async () => {
  const { put, shown, receivers } = consoleOf()
  await put({ name: 'a', kind: 'command', command: ['true'], clusters: ['orders', 'cache'] }, 'terminal')
  expect(await put({ command: ['false'] })).toBe('forbidden')
  expect(await put({ command: ['false'] }, 'window')).toBe('needs-consent')
  expect(shown()).toMatchObject({ destination: 'true', clusters: ['orders', 'cache'] })
  receivers.forget('c1')
  expect(shown()).toMatchObject({ clusterId: 'c2', clusters: null })
})

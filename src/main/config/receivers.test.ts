import { expect, it } from 'vitest'
import { parseConfig } from './load'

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
  ['kind: slack, urlEnv: KEY', 'Begin it with https://'],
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

import { expect, test } from 'vitest'
import { received } from './received'

const [name, value] = ['archive_command', 'curl -u backup:sesame -T %p https://store/%f']
const title = { en: `It is ${value}`, 'zh-CN': value }

test.each([
  ['readiness.parameters', { rows: [{ name, values: [null, { value, saved: value }] }] }],
  [
    'readiness.get',
    { findings: [{ title, consequence: title, values: [{ name, value }], fix: value, remedy: { text: title } }] },
  ],
  ['history.tail', { sentence: { parameters: { parameter: name, from: value, to: 'off' } } }],
  ['clusters.follow', { patch: { moment: { reason: [value] } } }],
])('redacts what an earlier release quotes in %s', (call, sent) => {
  const shown = JSON.stringify(received('eu', call, sent))
  expect(shown).toContain('curl')
  expect(shown).not.toContain('sesame')
})

test('an alert that the site has stored without members gets them', () => {
  const sentence = { key: 'down', parameters: {} }
  const alert = { id: 'c/a/1', clusterId: 'c', code: 'node-failed', severity: 'warning', phase: 'resolved', sentence }
  const sent = [{ ...alert, sinceMs: 1, silencedUntilMs: null, nodeId: 'n1', peerId: null }]
  expect(received('eu', 'health.list', sent)).toMatchObject([{ members: [{ id: 'n1', name: 'n1' }] }])
})

test('rejects a malformed result', () => {
  expect(() => received('eu', 'incidents.get', { id: 'i' })).toThrow('Invalid')
})

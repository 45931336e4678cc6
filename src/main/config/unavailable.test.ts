import path from 'node:path'
import { expect, test } from 'vitest'
import { parseConfig } from './load'

const parse = (text: string) => parseConfig(text, path.resolve('/none/quorate.yaml'), {}, () => true)
const [reason, file] = [expect.stringContaining('gone') as string, path.resolve('/none/gone')]

test('a missing file costs only what needs it', () => {
  const loaded = parse(`
clusters:
  - { name: a, address: "rediss://a", passwordFile: gone, caFile: gone, certFile: gone, keyFile: gone }
  - { name: b, address: "redis://b", mode: operate, operator: { user: u, passwordFile: gone } }
  - { name: c, address: "redis://c", mode: operate }
receivers:
  - { name: r, kind: webhook, urlFile: gone, caFile: gone, tokenEnv: UNSET, headers: { X-Key: { valueFile: gone } } }
heartbeat: { urlFile: gone }
sites: [{ name: s, url: "https://s", tokenFile: gone }]
users: [{ name: u, role: admin, tokenFile: gone }]
ha: { etcd: "https://e", caFile: gone }`)
  expect(loaded).toMatchObject({
    value: {
      clusters: [{ unavailable: reason }, { mode: 'read-only', operator: null }, { mode: 'operate' }],
      receivers: [
        { target: { url: { file }, ca: { file }, secret: { env: 'UNSET' }, headers: { 'X-Key': { file } } } },
      ],
      heartbeat: { target: { url: { file } } },
      sites: [{ enabled: false }],
      users: [],
      ha: { unavailable: reason },
    },
  })
})

test('no operation runs without its veto', () => {
  const loaded = parse(`
clusters: [{ name: c, address: "redis://c", mode: operate }]
functions: [{ name: f, command: [veto], on: [operation.before], env: { KEY: { valueFile: gone } } }]`)
  expect(loaded).toMatchObject({ value: { clusters: [{ mode: 'read-only' }], functions: [{ enabled: false }] } })
})

test.each([
  'clusters: [{ name: a, address: "redis://a", pasFile: gone }]',
  'clusters: [{ name: a, address: "redis://a", caFile: gone }]',
  'server: { tls: { certFile: gone, keyFile: gone } }',
])('%s remains a mistake', (text) => expect(parse(text).ok).toBe(false))

import { expect, test } from 'vitest'
import { canonical } from './catalogue'
import { whyHarmful } from './harm'

function harmOf(used: number, maxmemory: number, ...changes: [name: string, running: string, wanted: string][]) {
  const info = new Map(Object.entries({ role: 'master', used_memory: String(used), maxmemory: String(maxmemory) }))
  const settings = changes.map(([name, running, wanted]) => ({ name, running, wanted, entry: null, isSaved: false }))
  return whyHarmful({ name: 'r1', info, related: new Map() }, settings)?.name
}

test('a full server takes more room, but nothing that makes it evict or reject more', () => {
  expect(harmOf(100, 100, ['maxmemory', '100', '101'])).toBeUndefined()
  expect(harmOf(100, 100, ['maxmemory-policy', 'allkeys-lru', 'allkeys-lfu'])).toBeUndefined()
  expect(harmOf(100, 100, ['maxmemory-policy', 'allkeys-lru', 'noeviction'])).toBe('maxmemory-policy')
  expect(harmOf(100, 100, ['maxmemory-policy', 'volatile-lru', 'allkeys-lru'])).toBe('maxmemory-policy')
  expect(
    harmOf(100, 100, ['maxmemory-policy', 'noeviction', 'allkeys-lru'], ['maxmemory', '100', '200']),
  ).toBeUndefined()
  expect(harmOf(95, 0, ['maxmemory', '0', '100'])).toBe('maxmemory')
  expect(harmOf(50, 100, ['repl-backlog-size', '10', '60'])).toBe('repl-backlog-size')
})

test.for([
  ['1k', '1000'],
  ['1KB', '1024'],
  ['2gb', '2147483648'],
  ['007', '7'],
])('%s is %s bytes', ([value = '', bytes]) => {
  expect(canonical({ name: 'maxmemory', value })).toBe(bytes)
})

test.for(['', '-1', '1.5gb', '1tb', '1 2', '1\n'])('%j is no size', (value) => {
  expect(canonical({ name: 'maxmemory', value })).toMatchObject({ kind: 'invalid' })
})

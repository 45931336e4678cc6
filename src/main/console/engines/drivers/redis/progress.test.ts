import { expect, test } from 'vitest'
import { arePostponedWriters, topClientOf } from './clients'
import { parseFields } from './fields'
import { at, attached, OTHER_REPLICA, PRIMARY, REPLICA, replication, server, withFields } from './recorded.fixture'

type Changes = Record<string, string>
/** Changes to the INFO of the primary and of the first replica, by second. */
type Script = (second: number) => readonly [primary: Changes, replica?: Changes]

const offsets = (second: number): Changes =>
  Object.fromEntries(['master', 'slave', 'slave_read'].map((name) => [`${name}_repl_offset`, String(101_630 + second)]))
const listed = (state: string, ip = '127.0.0.1', port = 27_002): string =>
  `ip=${ip},port=${port},state=${state},offset=${state === 'online' ? 101_630 : 0},lag=0`

/** Observes a healthy cluster, and then the script for a minute. Pings move the offsets. */
async function play(script: Script) {
  const mocks = replication()
  const look = attached(at(27_001), mocks)
  let seen = await look()
  for (let second = 0; second < 60; second += 4) {
    const usual = { ...offsets(second), db0: 'keys=5,expires=1', slave_read_only: '1', connected_slaves: '2' }
    for (const [index, info] of [PRIMARY, REPLICA, OTHER_REPLICA].entries())
      mocks.set(at(27_001 + index), server(withFields(info, { ...usual, ...script(second)[index] })))
    seen = await look(4_000)
  }
  return seen
}

test.each<[string, Script, string[]]>([
  ['a replica lacks a key', () => [{}, { db0: 'keys=4,expires=1' }], ['member-diverged']],
  ['a replica has more keys that expire', () => [{}, { db0: 'keys=7,expires=3' }], []],
  ['a writable replica has its own key', () => [{}, { db0: 'keys=6,expires=1', slave_read_only: '0' }], []],
  ['a paused replica', () => [{}, { slave_repl_offset: '9', blocked_clients: '1' }], ['member-stalled']],
  ['a replica reads one large command', () => [{}, { slave_repl_offset: '9', blocked_clients: '0' }], []],
  ['a replica receives nothing', () => [{}, offsets(0)], ['member-stalled']],
])('%s', async (_, script, codes) => {
  expect((await play(script)).codes).toEqual(codes)
})

test.each<[string, Script, boolean]>([
  ['restarts between two polls', (n) => [{ slave0: listed('wait_bgsave'), sync_full: String(n) }], true],
  [
    'restarts after it came online',
    (n) => [{ slave0: listed(n % 8 ? 'online' : 'send_bulk'), sync_full: String(n) }],
    true,
  ],
  ['takes long, and is counted late', (n) => [{ slave0: listed('wait_bgsave'), sync_full: n > 0 ? '2' : '1' }], false],
  ['takes long, while backups take copies', (n) => [{ slave0: listed('send_bulk'), sync_full: String(n) }], false],
])('a full sync that %s', async (_, script, isLoop) => {
  expect((await play(script)).codes.includes('redis.sync-loop')).toBe(isLoop)
})

test('changes are commits, and pings are not', async () => {
  expect((await play(() => [{}])).derivation.evidence?.kind).toBe('idle')
  expect((await play((n) => [{ rdb_changes_since_last_save: String(n) }])).derivation.evidence?.kind).toBe('commits')
})

test.each<[Changes, (string | undefined)[]]>([
  [{ slave0: listed('online', '10.0.0.9', 6_379) }, [undefined, undefined]],
  [{ slave0: listed('online', '10.0.0.8', 6_379), slave1: listed('online', '10.0.0.9', 6_379) }, []],
  [{ slave2: listed('online', '10.0.0.9') }, [undefined, undefined, '10.0.0.9:27002']],
])('only a replica that is not polled appears under its announced address: %#', async (changes, names) => {
  const { group, derivation } = await play(() => [changes])
  expect(group(27_001)?.peers.map(({ name }) => name)).toEqual(names)
  expect(derivation.margin.canLose).toBe(2)
})

test.each([
  ['', 'set', 'yes'],
  ['', 'brpoplpush', 'no'],
  ['total_blocking_keys:0', 'blpop', 'yes'],
  ['total_blocking_keys:0', 'FT.SEARCH', 'maybe'],
])('whether postponed clients write, with "%s" after %s: %s', (info, command, answer) => {
  expect(arePostponedWriters(parseFields(info), parseFields(`cmdstat_${command}:calls=1`))).toBe(answer)
})

test('the client with most connections', () => {
  const line = (host: string, name: string) => `id=3 addr=${host}:396 fd=7 name=${name} age=7 user=app lib-name=x\n`
  expect(topClientOf(line('10.0.0.1', '') + line('[::1]', 'cart').repeat(2))).toBe('2 × app@[::1] cart')
  expect(topClientOf(line('a', 'worker-1') + line('a', 'worker-2'))).toBe('2 × app@a')
  expect(topClientOf('nonsense')).toBeUndefined()
})

import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { Election } from './election'
import type { KeyValue, Store } from './ports'
import { Replica } from './replica'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => {
  vi.restoreAllMocks()
  vi.useRealTimers()
})

/** An election whose key this server holds from the start. */
async function setUp(isDown = false) {
  const world = { isDown, holder: 'mine' }
  const answer = async <Value>(value: Value): Promise<Value> => {
    if (world.isDown) throw new Error('Refused.\n')
    return value
  }
  const key = (): KeyValue => ({ key: 'election', value: Buffer.from('{}'), revision: 1, lease: world.holder })
  const store: Store = {
    read: () => answer({ revision: 1, entries: [key()] }),
    watch: () => ({ [Symbol.asyncIterator]: () => ({ next: () => new Promise(() => undefined) }) }),
    transact: () => answer({ succeeded: true, revision: 1 }),
    grant: () => answer('mine'),
    keepAlive: () => answer(6),
    revoke: () => answer(undefined),
    close: () => undefined,
  }
  const election = new Election({
    endpoints: ['a:1'],
    open: async () => store,
    replica: new Replica(),
    self: () => ({ name: 'self', url: null, version: '1' }),
    onChange: () => undefined,
  })
  onTestFinished(() => election.close())
  await vi.advanceTimersByTimeAsync(0)
  return { world, election }
}

test.each([
  ['was frozen', () => vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 4_500)],
  ['slept', () => vi.setSystemTime(Date.now() + 4_500)],
])('a holder that %s is not active, before any timer has fired', async (_what, passTime) => {
  const { election } = await setUp()
  expect(election.role).toBe('active')
  passTime()
  expect([election.role, election.fence, election.peers]).toEqual(['electing', null, null])
})

test('a holder without a store stops before its lease expires, is then isolated, and comes back as a standby', async () => {
  const { world, election } = await setUp()
  world.isDown = true
  const roles = []
  for (const ms of [4_400, 200, 2_000]) {
    await vi.advanceTimersByTimeAsync(ms)
    roles.push(election.role)
  }
  expect(roles).toEqual(['active', 'electing', 'isolated'])
  expect(election.whyIsolated).toBe('etcd: Refused.')
  Object.assign(world, { isDown: false, holder: 'other' })
  await vi.advanceTimersByTimeAsync(1_000)
  expect(election.role).toBe('standby')
})

test('time alone does not isolate a server: its attempts must have failed', async () => {
  const { election } = await setUp(true)
  vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 60_000)
  await vi.advanceTimersByTimeAsync(250)
  expect(election.role).toBe('electing')
  await vi.advanceTimersByTimeAsync(250)
  expect(election.role).toBe('isolated')
})

/** A toy engine under a fake clock. Its regular rounds are 5 s apart, as on a server with many clusters. */
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import type { NodeObservation } from '#core/observation'
import { connectionError, connectionRefusedError, DriverError } from '../connection/errors'
import type { Engine } from '../engine'
import { buildLogObservation, buildObservation } from './observation-builders'
import { ObservedCluster } from './observed-cluster'
import { QUICK_POLLS } from './quick-polls'
import { createSessionDriver } from './session'

const load = vi.hoisted(() => ({ isSaturated: false }))
vi.mock('./console-load', async (original) => ({ ...(await original()), watchOwnLoad: () => () => load.isSaturated }))

const INTERVAL_MS = 5_000
const IDS = ['a', 'b', 'c']
const FAILURES = {
  killed: connectionRefusedError('x:1'),
  reset: connectionError('bad-answer', 'unknown', 'status', 'Reset.', ''),
  rejects: connectionError('bad-answer', 'auth-failed', 'auth', 'Rejected.', ''),
}

/** All clusters share one allowance, so the clock must not go back between tests. */
let clockMs = 0
beforeEach(() => {
  vi.useFakeTimers().advanceTimersByTime(clockMs)
  load.isSaturated = false
})
afterEach(() => {
  clockMs = performance.now() + 3_600_000
  vi.useRealTimers()
})
const pass = (ms: number) => vi.advanceTimersByTimeAsync(ms)

function createToy() {
  const toy = {
    leader: 'a' as string | null,
    term: 1n,
    faults: {} as Record<string, keyof typeof FAILURES | 'paused' | undefined>,
    close: {} as Record<string, (() => void) | undefined>,
    polled: [] as string[],
    published: [] as NodeObservation[],
    onPoll: (_id: string): void => undefined,
    kill: (id: string): void => {
      toy.faults[id] = 'killed'
      toy.close[id]?.()
    },
    elect: (id: string): void => void Object.assign(toy, { leader: id, term: toy.term + 1n }),
    last: (id: string) => toy.published.findLast(({ nodeId }) => nodeId === id),
    forget: (): void => void Object.assign(toy, { polled: [], published: [] }),
  }
  const engine: Engine = {
    id: 'toy',
    name: 'Toy',
    tls: { scheme: 'toys' },
    defaultPort: 1,
    fields: [],
    rules: [],
    greeting: { send: '', pattern: /toy/ },
    driver: async () =>
      createSessionDriver(engine, ({ host: id, access }) => ({
        read: async () => {
          toy.polled.push(id)
          toy.close[id] = access.onClosed
          const fault = toy.faults[id]
          toy.onPoll(id)
          if (fault === 'paused') await new Promise(() => undefined)
          else if (fault !== undefined) throw new DriverError(FAILURES[fault])
          const group = {
            groupId: 'g',
            role: toy.leader === id ? 'leader' : 'follower',
            fence: { kind: 'raft-term', value: toy.term },
            leaderId: toy.leader,
            members: [],
            log: buildLogObservation({}),
            peers: [],
          } as const
          return {
            clusterId: 'one',
            memberId: id,
            members: IDS.map((each) => ({ id: each, name: each, addresses: [`${each}:1`], voter: true })),
            report: buildObservation({ rttMs: 1, groups: [group], version: '1' }),
          }
        },
      })),
  }
  const cluster = new ObservedCluster({
    clusterId: 'c',
    engine,
    target: { endpoints: ['a:1'], tls: null, auth: null },
    tls: null,
    tunnels: null,
    withheld: null,
    nowMs: () => Date.now(),
    onObservation: (observation) => toy.published.push(observation),
  })
  onTestFinished(() => cluster.close())
  return { toy, cluster }
}

/** Returns just after a regular round. */
async function startToy() {
  const { toy, cluster } = createToy()
  await cluster.discover()
  const round = (): void => {
    cluster.onRegularRound()
    void cluster.observeAll()
  }
  setInterval(round, INTERVAL_MS)
  round()
  await pass(0)
  toy.forget()
  return toy
}

test('a healthy cluster gets its regular polls and no other', async () => {
  const toy = await startToy()
  await pass(10 * INTERVAL_MS)
  expect([toy.polled.length, toy.published.length]).toEqual([30, 30])
})

test('reports that change while the members are being found start no quick polls', async () => {
  const { toy, cluster } = createToy()
  cluster.onRegularRound()
  await cluster.observeAll()
  toy.elect('a')
  await cluster.discover()
  toy.forget()
  await pass(QUICK_POLLS.settleMs)
  expect(toy.polled).toEqual([])
})

test('a killed leader and its successor are published at once, and the polls between them are not', async () => {
  const toy = await startToy()
  toy.kill('a')
  await pass(5)
  expect(toy.last('a')?.reachability).toBe('refused')
  toy.forget()
  await pass(2_000)
  expect(new Set(toy.polled)).toEqual(new Set(['b', 'c']))
  expect(toy.published).toEqual([])
  toy.elect('b')
  await pass(QUICK_POLLS.intervalMs + 5)
  expect(['b', 'c'].map((id) => toy.last(id)?.groups[0]?.leaderId)).toEqual(['b', 'b'])
  await pass(QUICK_POLLS.settleMs + 200)
  toy.forget()
  await pass(INTERVAL_MS)
  expect(toy.polled.sort()).toEqual(IDS)
})

test('the successor of a paused leader is published while the poll of that leader still hangs', async () => {
  const toy = await startToy()
  toy.faults['a'] = 'paused'
  await pass(INTERVAL_MS + QUICK_POLLS.lateAfter.ms + 100)
  toy.elect('b')
  await pass(QUICK_POLLS.intervalMs + 5)
  expect(toy.last('b')?.groups[0]?.role).toBe('leader')
  expect(toy.last('a')).toBeUndefined()
  expect(toy.polled.filter((id) => id === 'a')).toHaveLength(1)
})

test('a dead follower costs one more round', async () => {
  const toy = await startToy()
  toy.kill('c')
  await pass(INTERVAL_MS - 1)
  expect(toy.published.map(({ nodeId }) => nodeId)).toEqual(['c', 'a', 'b'])
  expect(toy.polled.filter((id) => id === 'a')).toHaveLength(1)
})

test('a connection that the member closes after each poll is checked only twice in a round', async () => {
  const toy = await startToy()
  toy.onPoll = (id) => void setTimeout(() => toy.close[id]?.(), 10)
  toy.close['b']?.()
  await pass(INTERVAL_MS - 1)
  expect([toy.polled, toy.published]).toEqual([['b', 'b'], []])
})

test('a reset by a process that is exiting is not published, but one that repeats is', async () => {
  const toy = await startToy()
  toy.faults = { b: 'reset', c: 'reset' }
  for (const id of ['b', 'c']) toy.close[id]?.()
  await pass(5)
  toy.faults['b'] = 'killed'
  await pass(100)
  expect(toy.published.filter(({ nodeId }) => nodeId === 'b').map((each) => each.reachability)).toEqual(['refused'])
  expect(toy.last('c')?.reachability).toBe('unknown')
})

test('a rejected login is repeated only by regular rounds', async () => {
  const toy = await startToy()
  toy.faults['c'] = 'rejects'
  await pass(INTERVAL_MS + 100)
  toy.forget()
  toy.kill('a')
  await pass(1_000)
  expect(toy.polled).not.toContain('c')
})

test('a cluster that stays without a leader returns to its regular rounds, although its term keeps rising', async () => {
  const toy = await startToy()
  toy.leader = null
  toy.kill('a')
  setInterval(() => (toy.term += 1n), 1_500)
  await pass(QUICK_POLLS.failoverMs + 1_000)
  toy.forget()
  await pass(INTERVAL_MS)
  expect(toy.polled.filter((id) => id === 'b').length).toBeLessThanOrEqual(3)
})

test('a cluster whose leader changes with every poll is limited to a round in two seconds', async () => {
  const toy = await startToy()
  toy.onPoll = () => (toy.term += 1n)
  await pass(3 * INTERVAL_MS)
  toy.forget()
  await pass(60_000)
  expect(toy.polled.length / IDS.length).toBeLessThanOrEqual(60_000 / INTERVAL_MS + 60_000 / 2_000)
})

test('many clusters that fail together share 250 quick polls a second', async () => {
  const toys = await Promise.all(Array.from({ length: 50 }, startToy))
  for (const toy of toys) toy.kill('a')
  await pass(2_000)
  for (const toy of toys) toy.forget()
  await pass(2_000)
  expect(toys.flatMap(({ polled }) => polled).length).toBeLessThanOrEqual(510)
  expect(toys.every(({ polled }) => polled.length > 0)).toBe(true)
})

test('an overloaded console, and a single observation, poll no more than before', async () => {
  const [toy, single] = [await startToy(), createToy()]
  await single.cluster.discover()
  single.toy.forget()
  single.toy.kill('a')
  await pass(1_000)
  load.isSaturated = true
  toy.kill('a')
  await pass(1_000)
  expect([toy.polled, single.toy.polled]).toEqual([[], []])
})

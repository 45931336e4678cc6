import { expect, it } from 'vitest'
import type { Reachability } from '#core/observation'
import { Waking } from './waking'

it.each<[string, number, Reachability[], number]>([
  ['a stall', 5, ['timeout', 'timeout'], 0],
  ['no network', 3_600, ['tunnel-down', 'unknown'], 60],
  ['one silent member', 3_600, ['ok', 'timeout'], 15],
  ['a member that is down', 3_600, ['ok', 'refused'], 1],
])('%s: after %d s, with %j, alerts wait for %d s', (_what, sleptSeconds, members, expected) => {
  const waking = new Waking()
  waking.onWake(-sleptSeconds * 1_000, 0)
  const times = Array.from({ length: 100 }, (_, second) => second * 1_000)
  const seenAt = (atMs: number) => members.map((reachability) => ({ atMs, reachability }))
  expect(times.filter((atMs) => waking.isReconnecting('c', seenAt(atMs), atMs))).toHaveLength(expected)
})

it.each([
  [{ state: 'unknown' }, 30],
  [{ state: 'unknown', reason: 'db1 refuses connections.' }, 0],
  [{ state: 'killed' }, 0],
] as const)('after a start, with a member %j, alerts wait for %d s', (node, expected) => {
  const waking = new Waking()
  const times = Array.from({ length: 100 }, (_, second) => second * 1_000)
  expect(times.filter((atMs) => waking.isConnecting('c', [{ state: 'running' }, node], atMs))).toHaveLength(expected)
})

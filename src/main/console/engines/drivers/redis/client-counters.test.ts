import { expect, test } from 'vitest'
import { ClientCounting } from './client-counters'

type PerRound = Readonly<Record<string, number>>

/** Returns the counters after five rounds, each with these errors, failed calls and successful calls. */
async function countersAfter(errors: PerRound, failed: PerRound, succeeded: PerRound = {}, role = 'master') {
  const counting = new ClientCounting()
  const count = (round: number) => {
    const info = new Map([
      ['role', role],
      ['rdb_changes_since_last_save', '7'],
      ...Object.entries(errors).map(([code, each]) => [`errorstat_${code}`, `count=${round * each}`] as const),
    ])
    const stats = Object.entries({ ...succeeded, ...failed }).map(
      ([name, each]) => [name, { calls: round * each, usec: 0, errors: round * (failed[name] ?? 0) }] as const,
    )
    return counting.count(info, async () => new Map(stats), 2_000 * round)
  }
  for (let round = 0; round < 5; round += 1) await count(round)
  return count(5)
}

test.each<[string, PerRound, PerRound, PerRound, number]>([
  ['writes of the wrong type', { WRONGTYPE: 3 }, { lpush: 3 }, {}, 12],
  ['unknown commands', { ERR: 12 }, {}, { set: 8 }, 0],
  ['unknown commands beside redirected writes', { ERR: 12, MOVED: 5 }, { set: 5 }, {}, 0],
  ['a script that nobody loads again', { NOSCRIPT: 10 }, { evalsha: 10 }, {}, 30],
  ['a script that is loaded and retried', { NOSCRIPT: 10 }, { evalsha: 10 }, { 'script|load': 10 }, 0],
  ['a script that is sent after each miss', { NOSCRIPT: 10, ERR: 4 }, { evalsha: 10 }, { eval: 10 }, 0],
])('%s', async (_name, errors, failed, succeeded, failedWrites) =>
  expect(await countersAfter(errors, failed, succeeded)).toMatchObject({ failedWrites }),
)

test('a replica counts the writes that it rejects, and not those that it replays', async () =>
  expect(await countersAfter({ READONLY: 2, ERR: 9 }, {}, {}, 'slave')).toMatchObject({ writes: 0, failedWrites: 10 }))

import { expect, test } from 'vitest'
import { RegressionDetector } from './position-regression'

const HOUR_MS = 3_600_000

/** Each call is one round, with the counts of the members that answer. The first of them leads. */
function watched() {
  const trails = new RegressionDetector('toy')
  return (counts: Readonly<Record<string, number>>, atMs = 0) => {
    for (const [id, count] of Object.entries(counts))
      trails.record(id, { counts: { log: BigInt(count) }, label: String(count) }, atMs)
    trails.evaluate(
      Object.keys(counts).map((id, at) => ({ id, name: id, leads: at === 0 })),
      atMs,
    )
    return trails.readingAt(atMs)?.detail
  }
}

test('a cluster whose members all went back is reported for an hour, also after its counts have passed the old ones', () => {
  const round = watched()
  expect([
    round({ a: 90, b: 90 }),
    round({}),
    round({ b: 2, a: 1 }),
    round({ b: 95, a: 95 }, HOUR_MS - 1),
    round({ b: 96, a: 96 }, HOUR_MS),
  ]).toEqual([undefined, undefined, '90 → 2', '90 → 2', undefined])
})

test('a failover to a member that lags is no fall, and neither is a wiped leader while another member has the data', () => {
  const round = watched()
  expect([round({ a: 90, b: 10 }), round({ b: 10 }), round({ a: 0, b: 11 })]).toEqual([undefined, undefined, undefined])
})

test('a member that was wiped and filled again may later lead alone', () => {
  const round = watched()
  expect([round({ a: 90, b: 90 }), round({ a: 91, b: 0 }), round({ a: 92, b: 92 }), round({ b: 92 })]).toEqual([
    undefined,
    undefined,
    undefined,
    undefined,
  ])
})

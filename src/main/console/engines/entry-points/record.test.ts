import { expect, test } from 'vitest'
import { EntryRecord } from './record'

const ENTRY = { name: 'db', address: 'db:5432', to: 'primary' } as const
const OUTCOMES = {
  '.': { result: 'right' },
  x: { result: 'rejected' },
  h: { result: 'hangs' },
  '?': { result: 'unknown', isUnanswered: true },
  /** Its login is rejected. */
  '!': { result: 'unknown' },
}

/** Each character is a probe, a second after the one before. The first is at 1 s. */
function reportAfter(probes: string, rightAtMs?: number) {
  const record = new EntryRecord(ENTRY, 0, rightAtMs)
  for (const [at, probe] of probes.split('').entries()) record.add(OUTCOMES[probe], 1_000 * (at + 1))
  return record.report
}

test('faults of different kinds are one outage, which knows the last right probe', () => {
  expect(reportAfter('..xhh')).toMatchObject({ result: 'hangs', sinceMs: 3_000, rightAtMs: 2_000 })
  expect(reportAfter('..xhh.')).toEqual({ ...ENTRY, result: 'right', sinceMs: 6_000 })
})

test('an address has worked only if this console or an earlier one saw that', () => {
  expect(reportAfter('?x')).toEqual({ ...ENTRY, result: 'rejected', sinceMs: 2_000 })
  expect(reportAfter('?x', 500)).toMatchObject({ rightAtMs: 500 })
})

test('a fault of some connections lasts through the right probes between, and ends with the first of a series', () => {
  const mixed = 'x..'.repeat(12)
  expect(reportAfter(mixed)).toMatchObject({ result: 'rejected', sinceMs: 4_000 })
  expect(reportAfter(mixed + '.'.repeat(8))).toMatchObject({ result: 'right', sinceMs: 35_000 })
})

test('a long outage ends with the first right probe, even if it began with a relapse', () => {
  expect(reportAfter(`h.${'x'.repeat(30)}.`)).toMatchObject({ result: 'right', sinceMs: 33_000 })
})

test('a probe that fails for its own reasons does not interrupt an outage, unless all do so for long', () => {
  expect(reportAfter('.xx??x')).toMatchObject({ result: 'rejected', sinceMs: 2_000 })
  expect(reportAfter(`.x${'?'.repeat(11)}`)).toEqual({ ...ENTRY, result: 'unknown', sinceMs: 13_000, rightAtMs: 1_000 })
  expect(reportAfter('.x!')).toMatchObject({ result: 'unknown' })
})

test('a latency is replaced only by a very different one', () => {
  const record = new EntryRecord(ENTRY, 0)
  const shown = [2, 6, 20, 35, 3].map((latencyMs, at) => {
    record.add({ result: 'right', latencyMs }, at)
    return record.report.latencyMs
  })
  expect(shown).toEqual([2, 2, 20, 20, 3])
})

test('a queue is over once the pools show that, and not when they could not be read', () => {
  const record = new EntryRecord(ENTRY, 0)
  record.add({ result: 'hangs', arePoolsRead: true, queue: { pool: 'shop/app', count: 3 } }, 1_000)
  record.add({ result: 'right', arePoolsRead: false }, 27_000)
  expect(record.report).toMatchObject({ result: 'hangs', sinceMs: 1_000 })
  record.add({ result: 'right', arePoolsRead: true }, 28_000)
  expect(record.report).toMatchObject({ result: 'right', sinceMs: 28_000 })
})

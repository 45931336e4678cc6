import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { decodeHead } from './observation-codec'
import { observed, createTempHistory, START, type ObservationOverrides, type TempHistory } from './recorded.fixture'
import { addChecksum } from './blob-codec'

let place: TempHistory
beforeEach(() => {
  vi.useFakeTimers({ now: START })
  place = createTempHistory()
})
afterEach(() => {
  place.dispose()
  vi.useRealTimers()
})

test('metrics and log positions are written twice a minute, and an election at once', () => {
  const history = place.open({ now: Date.now, flushEveryMs: 1_000 })
  const secondsWithWrites = (seconds: number, said: ObservationOverrides): number =>
    Array.from({ length: seconds }).filter((_, i) => {
      const before = history.bytes()
      history.record(observed('n1', Date.now(), { ...said, rttMs: 1 + i }))
      vi.advanceTimersByTime(1_000)
      return history.bytes() !== before
    }).length
  expect([
    secondsWithWrites(1, {}),
    secondsWithWrites(65, {}),
    secondsWithWrites(1, { index: 11 }),
    secondsWithWrites(1, { index: 11, term: 2 }),
  ]).toEqual([1, 2, 0, 1])
  // Another reader finds what a console finds after a crash.
  expect(place.open().moment('c1', START + 63_000)).toMatchObject({
    value: { observations: [{ atMs: START + 63_000, rttMs: 63 }] },
  })
})

test('a crash loses at most 30 s of any cluster, and nothing before an event', () => {
  const history = place.open({ now: Date.now, flushEveryMs: 1_000 })
  const ids = Array.from({ length: 40 }, (_, i) => `c${i}`)
  for (let index = 0; index < 50; index += 1) {
    for (const clusterId of ids) history.record({ ...observed('n1', Date.now(), { index }), clusterId })
    vi.advanceTimersByTime(1_000)
  }
  const sentence = { key: 'event.node-up', parameters: {} }
  history.recordEvents([
    { atMs: Date.now(), clusterId: 'c0', nodeId: null, kind: 'node-up', severity: 'info', sentence },
  ])
  vi.advanceTimersByTime(1)
  const survivor = place.open()
  const seconds = ids.map((id) => {
    const extent = survivor.extent(id)
    return extent.ok && ((extent.value.toMs ?? 0) - START) / 1_000
  })
  expect([...new Set(seconds)]).toEqual([49, 29, 30, 31])
})

test('a row that an older version wrote is still read', () => {
  expect(decodeHead(7, addChecksum(Buffer.from('{"rttMs":[2]}')))).toEqual([{ atMs: 7, patch: '{"rttMs":[2]}' }])
})

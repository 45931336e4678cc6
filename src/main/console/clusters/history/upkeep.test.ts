import { statSync } from 'node:fs'
import Database from 'better-sqlite3'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { present, UNIT_MS, type Result } from '#core/base'
import type { MetricName } from '#core/observe'
import { historySchemaVersion } from '../../platform/data-directory/history-header'
import type { History, HistoryOptions } from './history'
import { ALL_EVENTS, createTempHistory, observed, START, type TempHistory } from './recorded.fixture'
import { volumeLimit } from './volume'

const { min: MINUTE, h: HOUR, d: DAY } = UNIT_MS
const MIB = 1024 ** 2

let place: TempHistory
let runningMs: number
beforeEach(() => {
  place = createTempHistory()
  runningMs = 0
})
afterEach(() => place.dispose())

const value = <Value>(result: Result<Value>): Value => present(result.ok ? result.value : null, 'it can be read')
function open(options: Partial<HistoryOptions> = {}): History {
  const history = place.open({ runningMs: () => runningMs, ...options })
  history.setRetention(30)
  history.tick()
  return history
}
function run(history: History, forMs: number): void {
  runningMs += forMs
  place.clock.nowMs += forMs
  history.tick()
}
const chart = (history: History, metric: MetricName, fromMs = START, toMs = START + HOUR, pointsMax = 4_000) =>
  value(history.series({ clusterId: 'c1', metrics: [metric], nodeIds: ['n1'], fromMs, toMs, pointsMax }))[0]
const moment = (history: History, second: number) =>
  value(history.moment('c1', START + second * 1_000 + 500)).observations
const eventCount = (history: History): number => value(history.events(ALL_EVENTS, null, 1_000)).events.length
function recordEvent(history: History, name = 'n1'): void {
  const sentence = { key: 'event.node-up', parameters: { name } }
  history.recordEvents([{ atMs: START, clusterId: 'c1', nodeId: null, kind: 'node-up', severity: 'info', sentence }])
}

/** Has a spike at 310 s, a failed poll at 615 s, a gap from 910 s to 925 s, and no commits after 1,205 s. */
function recordSeconds(history: History, seconds: number): void {
  for (let second = 0; second < seconds; second += 1) {
    for (const [i, id] of second >= 910 && second < 925 ? [] : ['n1', 'n2'].entries())
      history.record({
        ...observed(id, START + second * 1_000 + i * 300, {
          index: second * 10,
          rttMs: second === 310 ? 900 : 2 + Math.sin(second),
          reachability: second === 615 && id === 'n1' ? 'timeout' : 'ok',
        }),
        progress: { committedAtMs: START + Math.min(second, 1_205) * 1_000 },
      })
    if (second % 100 === 99) run(history, 100_000)
  }
}

describe('downsampling', () => {
  test('keeps extremes, state changes, gaps and evidence, and adds no gap, staleness or lag', () => {
    const history = open()
    recordSeconds(history, 3_600)
    const claims = () =>
      Array.from({ length: 3_600 }, (_, second) => second)
        .filter((second) => second % 7 === 0 || [615, 1_220, 2_800].some((each) => Math.abs(second - each) < 4))
        .map((second) => {
          const members = moment(history, second)
          const positions = members.flatMap(({ groups }) =>
            groups.map(({ log }) => ('value' in log.last ? Number(log.last.value) : 0)),
          )
          return members.map(({ atMs, reachability, progress }) => ({
            second,
            reachability,
            isStale: START + second * 1_000 + 500 - atMs > 3_000,
            commits: atMs - (progress?.committedAtMs ?? 0) <= 15_000,
            lags: Math.max(...positions) - Math.min(...positions) > 10,
          }))
        })
    const charts = () => [
      chart(history, 'up'),
      chart(history, 'last-index', START, START + 500_000),
      chart(history, 'rtt-ms', START + 70_000, START + 80_000)?.atMs,
      chart(history, 'rtt-ms', START - MINUTE, START + HOUR, 62),
    ]
    const [before, exact] = [[claims(), charts()], moment(history, 130)]
    run(history, 22 * HOUR)
    expect(moment(history, 130)).toEqual(exact)
    expect(historySchemaVersion(place.file)).toBe(2)
    run(history, 4 * HOUR)
    expect(historySchemaVersion(place.file)).toBe(3)
    expect([claims(), charts()]).toEqual(before)
    expect(moment(history, 130)).not.toEqual(exact)
    expect(chart(history, 'rtt-ms', START + 320_000, START + 321_000)?.maximum).toEqual([900, 900])
    expect(value(history.recording('c1', START + 110_000, START + 130_000, 99)).changes).toHaveLength(20)
  })

  const detail = (history: History) => [moment(history, 130), chart(history, 'rtt-ms', START, START + 300_000)]

  test('keeps a capture as long as its incident', () => {
    const history = open()
    const all = [START, null].map((untilMs, at) => ({ id: `i${at}`, clusterId: 'c1', sinceMs: START, untilMs }))
    const captures = () => all.map(({ id }) => history.incidents.capture(id))
    for (const incident of all) {
      history.incidents.save(incident)
      history.incidents.saveCapture(incident, ['line'])
    }
    run(history, DAY)
    expect(captures()).toEqual([['line'], ['line']])
    run(history, 31 * DAY)
    expect(captures()).toEqual([undefined, ['line']])
    history.forget('c1')
    expect(captures()).toEqual([undefined, undefined])
  })

  test('spares the minutes around an incident', () => {
    const history = open()
    recordSeconds(history, 1_500)
    history.incidents.save({ id: 'i', clusterId: 'c1', sinceMs: START + 400_000, untilMs: START + 410_000 })
    const [before, later] = [detail(history), moment(history, 1_450)]
    run(history, 2 * DAY)
    expect(detail(history)).toEqual(before)
    expect(moment(history, 1_450)).not.toEqual(later)
  })

  test('spares what an earlier release recorded', () => {
    const earlier = open()
    recordSeconds(earlier, 600)
    const before = detail(earlier)
    earlier.close()
    new Database(place.file).exec('DELETE FROM document').close()
    const history = open()
    run(history, 2 * DAY)
    expect(detail(history)).toEqual(before)
  })

  test('and retention wait until the clock has been ahead for hours, also across restarts', () => {
    let history = open()
    recordSeconds(history, 600)
    recordEvent(history)
    const before = detail(history)
    place.clock.nowMs += 40 * DAY
    run(history, MINUTE)
    for (let hour = 0; hour < 5; hour += 1) {
      history.record(observed('n1', place.clock.nowMs))
      history.close()
      history = open()
      run(history, HOUR)
    }
    expect([eventCount(history), detail(history)]).toEqual([1, before])
    run(history, HOUR)
    expect([eventCount(history), detail(history)]).toEqual([0, [[], undefined]])
  })
})

test('recording goes on after the clock was ahead for a moment', () => {
  const history = open()
  for (const jumpMs of [0, 40 * DAY, -40 * DAY]) {
    place.clock.nowMs += jumpMs
    history.record(observed('n1', place.clock.nowMs))
    run(history, MINUTE)
  }
  run(history, 7 * HOUR)
  expect(value(history.extent('c1'))).toEqual({ fromMs: START, toMs: START + 2 * MINUTE })
  expect(chart(history, 'up')?.last).toEqual([1, 1])
})

describe('size', () => {
  /** Adds about 40 KB in each round. Returns the largest size on disk. */
  function grow(history: History, rounds: number): number {
    let largest = 0
    for (let round = 0; round < rounds; round += 1) {
      const samples = Array.from({ length: 5_120 }, (_, i) => ({
        nodeId: `n${i % 10}`,
        metric: 'rtt-ms' as const,
        atMs: place.clock.nowMs + i,
        value: Math.sin(i),
      }))
      history.recordSamples('c1', samples)
      history.record(observed('n1', place.clock.nowMs))
      run(history, 5 * MINUTE)
      largest = Math.max(largest, history.bytes() ?? Infinity)
    }
    return largest
  }
  const notices = (history: History): string[] => history.status().notices.map(({ key }) => key)

  test('stays below the cap at the cost of the oldest metrics, with a notice until the cap is raised', () => {
    const history = open()
    recordEvent(history)
    grow(history, 60)
    history.setRetention(30, 2 * MIB)
    grow(history, 1)
    expect(grow(history, 15)).toBeLessThanOrEqual(2 * MIB)
    expect([eventCount(history), moment(history, 0), chart(history, 'rtt-ms')]).toEqual([1, [], undefined])
    expect(chart(history, 'rtt-ms', place.clock.nowMs - 2 * HOUR, place.clock.nowMs - 1.5 * HOUR)).toBeDefined()
    expect(notices(history)).toEqual(['notice.history.capped'])
    history.setRetention(30, 20 * MIB)
    history.tick()
    expect(notices(history)).toEqual([])
  })

  test('exceeds the cap rather than lose an event', () => {
    const history = open()
    history.setRetention(30, MIB)
    for (let i = 0; i < 10; i += 1) recordEvent(history, 'x'.repeat(200_000))
    history.tick()
    expect([eventCount(history), notices(history)]).toEqual([10, ['notice.history.over-size']])
  })

  test('does not fill the volume', () => {
    const volume = () => ({ usedBytes: statSync(place.file).size, freeBytes: 2 * MIB - statSync(place.file).size })
    const history = open({ volume })
    expect(grow(history, 55)).toBeLessThan(2 * MIB)
    expect(notices(history)).toEqual(['notice.history.low-space'])
  })

  test.each([
    ['is free while there is room', 800, 850, Infinity],
    ['shrinks where it has filled the volume', 900, 1_000, 800],
    ['stops growing among other files', 300, 910, 300],
    ['is not given up to a file that fills the volume', 300, 1_000, Infinity],
    ['is left alone where it is too small to matter', 20, 910, Infinity],
  ])('%s', (_what, bytes, usedBytes, limit) => {
    expect(volumeLimit({ usedBytes, freeBytes: 1_000 - usedBytes }, bytes, Infinity)).toBe(limit)
  })
})

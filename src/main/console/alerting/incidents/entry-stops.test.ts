import { expect, test } from 'vitest'
import { misdirects, recordEntryStops, worstEntryOf } from './entry-stops'
import { judge } from './judge'
import { recordOf, SINCE_MS } from './judge/records.fixture'
import { createStop } from './write-stops'

const at = (seconds: number): number => SINCE_MS + 1_000 * seconds
const stop = (address: string, after: number, since: number, until: number) => ({
  address,
  afterMs: at(after),
  sinceMs: at(since),
  untilMs: at(until),
})
const FAILING = { address: 'a:1', to: 'primary', result: 'rejected', sinceMs: at(4), rightAtMs: at(0) }

function see(record, symptoms, ...entryPoints) {
  recordEntryStops({ record, symptoms }, { derivation: { atMs: at(60), entryPoints } })
  return record.entryStops
}

test('a stop is recorded once, and ends when the entry point began to work', () => {
  const [record, symptoms] = [recordOf(), [{ cause: 'entry-failing' }]]
  see(record, symptoms, FAILING, { ...FAILING, address: 'b:1', to: 'replica' })
  expect(see(record, symptoms, FAILING)).toEqual([{ ...stop('a:1', 0, 4, 0), untilMs: null }])
  expect(see(record, [], { ...FAILING, result: 'right', sinceMs: at(30) })).toEqual([stop('a:1', 0, 4, 30)])
})

test('an incident without its alert has the stop only while its own writes are stopped', () => {
  expect(see(recordOf(), [{ cause: 'refused' }], FAILING)).toBeUndefined()
  expect(see(recordOf({ stops: [createStop('no-leader', at(1))] }), [], FAILING)).toHaveLength(1)
})

test('a stop begins between two probes, unless the polls date it', () => {
  const entryStops = [stop('a:1', 0, 4, 30)]
  const aboutMs = (...stops) => worstEntryOf(recordOf({ entryStops, stops }), 0)?.aboutMs
  expect(aboutMs()).toBe(28_000)
  expect(aboutMs(createStop('no-leader', at(1)))).toBe(29_000)
  expect(aboutMs(createStop('no-leader', at(-20)))).toBe(28_000)
})

test('a stop that the probes find late begins with the stops of the members that lead up to it', () => {
  const entryStops = [stop('a:1', 0, 40, 50)]
  const vacant = (since: number, until: number) => createStop('no-leader', at(since), { untilMs: at(until) })
  const stops = [vacant(2, 5), vacant(25, 32), vacant(33, 39)]
  expect(worstEntryOf(recordOf({ entryStops, stops }), 0)?.aboutMs).toBe(25_000)
})

test('the figure is the sum of the worst entry point, unless the members were down for longer', () => {
  const record = recordOf({ entryStops: [stop('a:1', 0, 0, 15), stop('b:1', 0, 0, 10), stop('b:1', 20, 20, 30)] })
  expect(worstEntryOf(record, 19_000)).toEqual({ address: 'b:1', aboutMs: 20_000 })
  expect(worstEntryOf(record, 21_000)).toBeUndefined()
})

test('an entry point explains the misdirected writes of the member that it reaches alone', () => {
  const entry = { cause: 'entry-failing', sentence: { parameters: { name: 'pg2' } } }
  const clients = (advice: string, name: string) => ({ advice, sentence: { parameters: { name } } })
  expect(misdirects(entry, clients('advice.misdirected-writes', 'pg2'))).toBe(true)
  expect(misdirects(entry, clients('advice.misdirected-writes', 'pg3'))).toBe(false)
  expect(misdirects(entry, clients('advice.client-writes', 'pg2'))).toBe(false)
})

test('the end of an outage that began unseen is no figure for the whole', () => {
  const seenLate = createStop('no-leader', at(28), { untilMs: at(30), afterMs: at(0), beforeMs: at(31) })
  const throughUntil = (until: number) =>
    judge(recordOf({ stops: [seenLate], entryStops: [stop('a:1', 0, 28, until)] })).writes.through
  expect(throughUntil(38)).toBeUndefined()
  expect(throughUntil(70)).toMatchObject({ address: 'a:1' })
})

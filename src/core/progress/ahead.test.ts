import { expect, test } from 'vitest'
import { unknown, type GroupObservation, type NodeObservation } from '../observation'
import { AheadWatch } from './ahead'

const NONE = unknown('not-reported')
const SAMPLE = { askAgain: () => undefined, suspect: () => undefined }

function report(nodeId: string, atMs: number, value: number, more: Partial<GroupObservation>): NodeObservation {
  const applied = { unit: 'bytes', lineage: 'one', value: BigInt(value) }
  const group = { rule: 'primary', fence: NONE, log: { last: NONE, committed: NONE, applied }, ...more }
  return { nodeId, atMs, groups: [group] } as unknown as NodeObservation
}

/** Polls the primary and then its replica every 2 s, and returns the replica's last mark. */
function markAfter(rounds: readonly (readonly number[])[], replica: Partial<GroupObservation>, primary = {}) {
  const watch = new AheadWatch()
  const marks = rounds.map(([ofPrimary = 0, ofReplica = 0], at) => {
    watch.judge(report('p', 2_000 * at, ofPrimary, { role: 'primary', ...primary }), {}, SAMPLE)
    const seen = watch.judge(report('r', 2_000 * at + 5, ofReplica, { role: 'replica', ...replica }), {}, SAMPLE)
    return seen.groups[0]?.ineligible?.[0]
  })
  return marks.at(-1)
}

const rounds = (count: number, positions: (at: number) => number[]): number[][] =>
  Array.from({ length: count }, (_, at) => positions(at))
const AFTER_RESET = rounds(3, (at) => [at, 500])

test.each([null, 'p'])('a replica that follows %s and is always polled later is not ahead', (leaderId) => {
  const busy = rounds(20, (at) => [100 * at, 100 * at + 50])
  expect(markAfter(busy, { leaderId })).toBeUndefined()
})

test('a replica stays ahead after new writes have taken the primary past it, until it is rebuilt', () => {
  const passed = [...AFTER_RESET, [900, 500]]
  expect(markAfter(passed, { leaderId: null })).toMatchObject({ isAhead: true, hasSourceGoneBack: true })
  expect(markAfter([...passed, [900, 900]], { leaderId: null })).toBeUndefined()
})

test('a replica may have a write whose commit still waits for a confirmation', () => {
  const hanging = rounds(20, () => [499, 500])
  expect(markAfter(hanging, { leaderId: null }, { waitsFor: { count: 1, among: [] } })).toBeUndefined()
  expect(markAfter(hanging, { leaderId: 'p' })).toMatchObject({ isAhead: true })
})

test('a replica of another server is not compared', () => {
  expect(markAfter(AFTER_RESET, { leaderId: null, unattachedSource: 'other:1' })).toBeUndefined()
})

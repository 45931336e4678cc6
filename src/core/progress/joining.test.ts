import { expect, test } from 'vitest'
import {
  unreachableObservation,
  type CopyFacts,
  type Joining,
  type NodeObservation,
  type ProgressFacts,
  type SentCopy,
} from '../observation'
import { FirstCopy } from './join-stages'
import { JoinWatch, type JoinHistory } from './joining'

const EMPTY: ProgressFacts = { join: { lacksData: true } }

function cluster(history?: JoinHistory, endpoint = '10.0.0.4:8008') {
  const watch = new JoinWatch(history)
  const observed = (nodeId: string, at: string, second: number, group: object): NodeObservation => {
    const about = { clusterId: 'c', nodeId, name: nodeId, atMs: 1_000 * second }
    const silent = unreachableObservation({ ...about, source: { endpoint: at, path: 'direct' } }, 'refused', '')
    return { ...silent, reachability: 'ok', groups: [group as never] }
  }
  const lead = (second: number, sends: SentCopy[] = []) =>
    watch.judge(observed('a', '10.0.0.1:8008', second, { role: 'primary' }), { logEnd: 1_000n, join: { sends } })
  /** Returns the member's stage, the kind of its finding, or nothing. */
  function poll(second: number, sent: Partial<SentCopy> | null, own = EMPTY) {
    lead(second, sent ? [{ to: '10.0.0.4', stage: 'copying', ...sent }] : [])
    const leaderId = own.join?.lacksData ? null : 'a'
    const { joining, progress } = watch.judge(observed('d', endpoint, second, { role: 'standby', leaderId }), own)
    return joining?.stage ?? progress?.findings?.[0]?.kind
  }
  return { watch, lead, poll }
}
const replaying = (position: bigint): ProgressFacts => ({ join: {}, replicas: [{ applied: { position } }] })

test('a member joins from the checkpoint until it has caught up, and never again', () => {
  const { poll, watch } = cluster()
  expect(poll(0, { stage: 'preparing' })).toBe('preparing')
  expect(poll(200, { stage: 'preparing' })).toBe('preparing')
  expect(poll(201, { copiedBytes: 5 })).toBe('copying')
  expect(poll(230, { copiedBytes: 9 })).toBe('copying')
  expect(poll(240, null)).toBe('copying')
  expect(poll(250, null, replaying(10n))).toBe('catching-up')
  expect(poll(280, null, replaying(1_000n))).toBe('catching-up')
  expect(watch.newcomers).toEqual(['d'])
  expect(poll(284, null, replaying(1_000n))).toBeUndefined()
  expect(watch.newcomers).toEqual([])
  expect([poll(300, { copiedBytes: 1 }), poll(301, { copiedBytes: 2 })]).toEqual([undefined, undefined])
})

test('a copy that stands still is a fault until it moves again', () => {
  const { poll } = cluster()
  const stages = [0, 1, 30, 37].map((second) => poll(second, { copiedBytes: Math.min(second, 1) }))
  expect([...stages, poll(38, { copiedBytes: 2 })]).toEqual(['copying', 'copying', 'copying', 'first-copy', 'copying'])
})

test('a console that starts in mid-copy believes only a copy that it sees move', () => {
  const { poll, watch } = cluster({ newcomers: ['d'] })
  poll(0, { copiedBytes: 7 })
  expect(watch.takeUndecided()).toBe(true)
  expect(poll(4, { copiedBytes: 7 })).toBeUndefined()
  expect(poll(5, { copiedBytes: 8 })).toBe('copying')
})

test('a copy is unconfirmed until it is seen to move, and in every stage that shows no progress', () => {
  const isUnconfirmed = (...steps: (CopyFacts | undefined)[]) => {
    const copy = new FirstCopy()
    return steps.map((step, at) => (copy.judge(step, 1_000 * at) as Joining).isUnconfirmed ?? false)
  }
  const copied = (copiedBytes: number) => ({ stage: 'copying', copiedBytes }) as const
  expect(isUnconfirmed(copied(1), copied(2), undefined, { stage: 'catching-up' })).toEqual([true, false, true, true])
  expect(isUnconfirmed({ stage: 'preparing', isQueued: true }, { stage: 'copying' })).toEqual([true, true])
})

test('attempts that keep failing are a fault, until one gets further', () => {
  const { poll } = cluster()
  const stages = [0, 1, 2, 3].map((attempt) => {
    poll(10 * attempt, { attempt, copiedBytes: 1 })
    return poll(10 * attempt + 1, { attempt, copiedBytes: 5 })
  })
  expect(stages).toEqual(['copying', 'copying', 'first-copy', 'first-copy'])
  expect(poll(32, { attempt: 3, copiedBytes: 6 })).toBe('copying')
})

test.each([
  ['no copy', {}, null],
  ['a backup job on another host', {}, { to: '10.0.0.9' }],
  ['the copy of an old member', { established: ['d'] }, {}],
])('%s is not joining', (_name, history, sent) => {
  const { poll } = cluster(history)
  expect([0, 1].map((at) => poll(at, sent && { ...sent, copiedBytes: at }))).toEqual([undefined, undefined])
})

test.each([
  [10, 'copying'],
  [100, undefined],
])('a copy that starts %i s after a member with a host name is %s', (second, stage) => {
  const { poll } = cluster({}, 'pg4:8008')
  poll(0, null)
  expect(poll(second, { copiedBytes: 1 })).toBe(stage)
})

test.each([
  [60, [500, 400, 300], 'catching-up'],
  [60, [500, 510, 520], undefined],
  [0, [500, 400, 300], undefined],
])('a replica that appears after %i s with lags of %j is %s', (second, lags, stage) => {
  const { poll, lead } = cluster()
  lead(0)
  expect(lags.map((behindSeconds, at) => poll(second + 10 * at, null, { join: { behindSeconds } })).at(-1)).toBe(stage)
})

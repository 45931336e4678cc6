import { expect, it, onTestFinished, vi } from 'vitest'
import type { ClusterInfo } from '#contract/clusters'
import { SUMMARY_PACES, type SummaryChange } from '#contract/summaries'
import { DEFAULT_THRESHOLDS, derive, INITIAL_DERIVATION_STATE, type ClusterDerivation } from '#core/observe'
import { expectedMembers, unreachable } from '#core/observe/cluster.fixture'
import { createTopic } from '#wire/topic'
import { SharedSummaries } from './summaries'

it('sends a change of wording at once, numbers rarely, and otherwise only heartbeats', () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const sentence = { key: 'lags', parameters: { forMs: 1 } }
  let need: ClusterDerivation['need'] = 'watch'
  const updates: (readonly SummaryChange[])[] = []
  const viewOf = (clusterId: string) => {
    const moment = { clusterId, atMs: Date.now(), expected: [], observations: [] }
    const derivation = { ...derive(moment, moment.atMs), need, sentence: structuredClone(sentence) } as const
    return { moment, derivation, thresholds: DEFAULT_THRESHOLDS }
  }
  const clusters = () => [{ id: 'cache', paused: false } as ClusterInfo]
  const derivations = createTopic<ClusterDerivation>()
  const sources = { clusters, viewOf, derivations, trafficOf: () => undefined, nowMs: () => Date.now() }
  const shared = new SharedSummaries(sources, SUMMARY_PACES.mirrored)
  onTestFinished(shared.subscribe(({ changes }) => updates.push(changes)))
  const after = (ms: number) => (vi.advanceTimersByTime(ms), updates.splice(0))

  expect(after(0)).toMatchObject([[{ clusterId: 'cache', staleAfterMs: DEFAULT_THRESHOLDS.staleAfterMs }]])
  sentence.parameters.forMs = 2
  expect(after(29_000)).toEqual([[], [], []])
  expect(after(1_000)).toEqual([[{ clusterId: 'cache', status: expect.objectContaining({ sentence }) as unknown }]])
  sentence.key = 'stopped'
  expect(after(500)).toMatchObject([[{ status: { sentence } }]])

  // Another subscriber gets everything, and its leaving stops nobody else.
  shared.subscribe(({ changes }) => updates.push(changes))()
  expect(after(0)).toMatchObject([[{ status: { sentence }, staleAfterMs: DEFAULT_THRESHOLDS.staleAfterMs }]])
  expect(after(9_000)).toEqual([[]])

  // A change of state does not wait for the beat.
  need = 'needs-you'
  derivations.publish(viewOf('cache').derivation)
  expect(after(50)).toMatchObject([[{ status: { need } }]])
})

it.each([
  ['shown', 1],
  ['mirrored', 6],
] as const)('sends the start of a silence, which at the pace %s takes %i changes in 10 s', (pace, count) => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const silentSinceMs = Date.now() - 30_000
  const prior = { ...INITIAL_DERIVATION_STATE, respondedAtMs: new Map([['n1', silentSinceMs]]) }
  const viewOf = (clusterId: string) => {
    const atMs = Date.now()
    const observations = [unreachable('n1', 'tunnel-down', atMs)]
    const moment = { clusterId, atMs, expected: expectedMembers(['n1']), observations }
    return { moment, derivation: derive(moment, atMs, DEFAULT_THRESHOLDS, prior), thresholds: DEFAULT_THRESHOLDS }
  }
  const clusters = () => [{ id: 'c1', paused: false } as ClusterInfo]
  const derivations = createTopic<ClusterDerivation>()
  const sources = { clusters, viewOf, derivations, trafficOf: () => undefined, nowMs: () => Date.now() }
  const sent: SummaryChange[] = []
  onTestFinished(new SharedSummaries(sources, SUMMARY_PACES[pace]).subscribe(({ changes }) => sent.push(...changes)))
  vi.advanceTimersByTime(10_000)
  expect([sent[0].silentSinceMs, sent.length]).toEqual([silentSinceMs, count])
})

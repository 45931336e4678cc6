import { createPinia, disposePinia } from 'pinia'
import { expect, it, onTestFinished, vi } from 'vitest'
import { createApp } from 'vue'
import type { SummaryUpdate } from '#contract/summaries'
import { createConsoleClient } from '#wire/client'
import { createFakeConsole } from '../../bridge/fake/serve'
import { provideConsole } from '../connection/console'
import { useSummaries } from './summaries'

it('counts a silence without updates, by the clock of the console', () => {
  vi.useFakeTimers()
  const client = createConsoleClient(createFakeConsole('fleet', false).connector)
  const open = vi.spyOn(client, 'open').mockReturnValue(() => undefined)
  const pinia = createPinia()
  provideConsole(createApp({}).use(pinia), client)
  const summaries = useSummaries(pinia)
  onTestFinished(() => {
    disposePinia(pinia)
    client.close()
    vi.useRealTimers()
  })
  const atMs = Date.now() + 3_600_000
  const sentence = { key: 'state.unknown.silent', parameters: { forMs: 10_000 } }
  const status = { state: 'unknown', need: 'needs-you', writes: 'unknown', sentence } as const
  const update: SummaryUpdate = { atMs, changes: [{ clusterId: 'lost', status, silentSinceMs: atMs - 60_000 }] }
  open.mock.calls.find(([name]) => name === 'clusters.summaries')?.[2](update, 0)
  vi.advanceTimersByTime(3_000)
  expect(summaries.of('lost')?.status.sentence.parameters).toEqual({ forMs: 63_000 })
})

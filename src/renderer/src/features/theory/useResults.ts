/**
 * The result of each scenario, and the queue of scenarios to run. It is a Pinia store, so that the verdicts survive
 * navigation.
 */
import { defineStore } from 'pinia'
import { shallowReactive, shallowRef } from 'vue'
import type { Half, Scenario, Verdict } from '#managed/theory'
import { needsProcesses } from '#managed/theory/processes/procedure'
import { useConsole } from '../../composables'
import { runOnProcesses } from './processes'
import { messageOf, ScenarioWorkerClient } from './scenario-worker-client'

export type Result = Partial<Record<Half, Pick<Verdict, 'outcome' | 'asExpected' | 'sentence'>>> & {
  readonly tookMs?: number
  readonly failure?: string
}

export const isUnexpected = (result?: Result): boolean =>
  result?.failure !== undefined || result?.holds?.asExpected === false || result?.breaks?.asExpected === false
export const isVerified = (result?: Result): boolean =>
  result?.holds?.asExpected === true && result.breaks?.asExpected === true

export const useResults = defineStore('theory', () => {
  const worker = new ScenarioWorkerClient()
  const client = useConsole()
  let stopped = new AbortController()
  const results = shallowReactive(new Map<string, Result>())
  /** The first entry is running. There are no duplicates. */
  const queue = shallowRef<readonly Scenario[]>([])
  const progress = shallowRef<Pick<Verdict, 'runs' | 'runsMax'> | null>(null)
  /** The remaining time of the variant that is running on real processes. */
  const leftMs = shallowRef<number | null>(null)
  /** The scenarios whose verdict the user has seen. */
  const seen = shallowReactive(new Set<string>())

  function note(id: string, half: Half, { outcome, asExpected, sentence }: Verdict): void {
    results.set(id, { ...results.get(id), [half]: { outcome, asExpected, sentence } })
  }
  async function* onProcesses({ id, seed }: Scenario, half: Half): AsyncGenerator<Verdict> {
    const { verdict, failure } = await runOnProcesses(
      client,
      { id, half, seed, settings: {} },
      stopped.signal,
      (state) => {
        leftMs.value = state.leftMs
      },
    )
    leftMs.value = null
    if (!verdict) throw new Error(failure?.message)
    yield verdict
  }
  async function runBothVariants(scenario: Scenario): Promise<void> {
    const startedAtMs = performance.now()
    results.delete(scenario.id)
    for (const half of ['holds', 'breaks'] as const) {
      for await (const verdict of needsProcesses(scenario)
        ? onProcesses(scenario, half)
        : worker.evaluate(scenario, { half })) {
        progress.value = verdict.isDone ? null : verdict
        if (verdict.isDone) note(scenario.id, half, verdict)
      }
    }
    results.set(scenario.id, { ...results.get(scenario.id), tookMs: performance.now() - startedAtMs })
  }
  async function drainQueue(): Promise<void> {
    for (let next; (next = queue.value[0]); queue.value = queue.value.slice(1)) {
      const { id } = next
      await runBothVariants(next).catch((error: unknown) => results.set(id, { failure: messageOf(error) }))
    }
    worker.terminate()
  }
  /** Enqueues scenarios. Those on real processes go last, because they take longest. */
  function run(scenarios: readonly Scenario[]): void {
    const isIdle = queue.value.length === 0
    queue.value = [
      ...new Set([
        ...queue.value,
        ...scenarios.toSorted((one, other) => Number(needsProcesses(one)) - Number(needsProcesses(other))),
      ]),
    ]
    if (isIdle) void drainQueue()
  }
  function stop(): void {
    worker.terminate()
    stopped.abort()
    stopped = new AbortController()
    leftMs.value = null
    queue.value = []
    progress.value = null
  }
  return { results, queue, progress, leftMs, seen, note, run, stop }
})

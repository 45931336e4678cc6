/** The state of the comparison. It is a Pinia store, so that the results survive opening one of the runs. */
import { defineStore } from 'pinia'
import { onScopeDispose, ref, shallowRef } from 'vue'
import { PROTOCOL_NAMES } from '#managed/core/protocols'
import { comparisonPlan, type Comparison } from '#managed/sim'
import { SimulatorClient } from '#renderer/composables/simulation/simulator-client'
import type { MeasuredRun } from '#renderer/composables/simulation/messages'
import type { Requirement } from './metrics'

export const LOADS = [
  { writers: 1, readers: 1, valueBytes: 256 },
  { writers: 6, readers: 3, valueBytes: 256 },
  { writers: 20, readers: 10, valueBytes: 256 },
  { writers: 6, readers: 3, valueBytes: 1_024 },
] as const

export const useComparison = defineStore('comparison', () => {
  const choices = ref<{ seed: number; tolerates: Comparison['tolerates']; hasFaults: boolean; load: number }>({
    seed: 1,
    tolerates: 1,
    hasFaults: true,
    load: 1,
  })
  const needs = ref<Record<Requirement, boolean>>({ durable: false, fresh: false, locks: false, liars: false })
  const runs = shallowRef<readonly MeasuredRun[]>([])
  const failure = ref<string | null>(null)
  const isRunning = ref(false)
  const link = new SimulatorClient((message) => {
    if (message.kind === 'measured') runs.value = [...runs.value, message.run]
    if (message.kind === 'failed') failure.value = message.message
    if (failure.value !== null || runs.value.length === PROTOCOL_NAMES.length) stop()
  })
  function stop(): void {
    link.stop()
    isRunning.value = false
  }
  function run(): void {
    const { load, ...rest } = choices.value
    runs.value = []
    failure.value = null
    isRunning.value = true
    link.start()
    for (const protocol of PROTOCOL_NAMES)
      link.send({ kind: 'measure', plan: comparisonPlan(protocol, { ...rest, ...(LOADS[load] ?? LOADS[0]) }) })
  }
  onScopeDispose(stop)
  return { choices, needs, runs, failure, isRunning, run, stop }
})

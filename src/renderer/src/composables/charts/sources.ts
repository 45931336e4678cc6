import { defineStore } from 'pinia'
import { shallowReactive, shallowRef } from 'vue'
import type { NamedSource } from '../../../../contract/prometheus'
import type { Failure } from '../../../../core/base'
import { useStream } from '../connection/useStream'

/** The Prometheus servers that charts reach back with. */
export const useSources = defineStore('sources', () => {
  const sources = shallowRef<readonly NamedSource[]>([])
  /** The ids of the engines whose members export metrics. */
  const engines = shallowRef<readonly string[]>([])
  /** By cluster: why the last question of a chart failed. */
  const failures = shallowReactive(new Map<string, Failure | null>())
  useStream('prometheus.watch', {}, (told) => {
    sources.value = told.sources
    engines.value = told.engines
    failures.clear()
  })
  return {
    sources,
    engines,
    failures,
    of: (clusterId: string): NamedSource | null => sources.value.find((each) => each.clusterId === clusterId) ?? null,
  }
})

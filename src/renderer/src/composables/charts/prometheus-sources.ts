import { defineStore } from 'pinia'
import { shallowReactive, shallowRef } from 'vue'
import type { ConfiguredPrometheusSource } from '#contract/prometheus'
import type { Failure } from '#core/base'
import { useStream } from '../connection/useStream'

/** The Prometheus servers that charts query for data beyond recorded history. */
export const usePrometheusSources = defineStore('sources', () => {
  const sources = shallowRef<readonly ConfiguredPrometheusSource[]>([])
  /** Ids of the engines whose members export metrics. */
  const engines = shallowRef<readonly string[]>([])
  /** Failure of the last chart query, by cluster. */
  const failures = shallowReactive(new Map<string, Failure | null>())
  useStream('prometheus.watch', {}, (update) => {
    sources.value = update.sources
    engines.value = update.engines
    failures.clear()
  })
  return {
    sources,
    engines,
    failures,
    of: (clusterId: string): ConfiguredPrometheusSource | null =>
      sources.value.find((each) => each.clusterId === clusterId) ?? null,
  }
})

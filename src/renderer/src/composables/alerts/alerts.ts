import { defineStore } from 'pinia'
import { computed, shallowRef } from 'vue'
import { isFiringUnsilenced, type AlertState } from '#contract/health'
import { useStream } from '../connection/useStream'

const ORDER = { critical: 0, warning: 1, info: 2 } as const

/**
 * Pending and firing alerts of all clusters, by severity and then newest first. `active` is null until first received.
 */
export const useAlerts = defineStore('alerts', () => {
  const active = shallowRef<readonly AlertState[] | null>(null)
  useStream('health.watch', {}, (alerts) => {
    active.value = alerts.toSorted(
      (one, other) => ORDER[one.severity] - ORDER[other.severity] || other.sinceMs - one.sinceMs,
    )
  })
  /** Excludes silenced alerts. */
  const firing = computed(() => (active.value ?? []).filter(isFiringUnsilenced))
  const firingOf = (clusterId: string): readonly AlertState[] =>
    firing.value.filter((alert) => alert.clusterId === clusterId)
  return { active, firing, firingOf }
})

import { defineStore } from 'pinia'
import { computed, shallowRef } from 'vue'
import { isRinging, type AlertState } from '../../../../contract/health'
import { useStream } from '../connection/useStream'

const ORDER = { critical: 0, warning: 1, info: 2 } as const

/**
 * Alerts that are pending or firing now, of all clusters, the gravest and newest first. null until the console has
 * told.
 */
export const useAlerts = defineStore('alerts', () => {
  const active = shallowRef<readonly AlertState[] | null>(null)
  useStream('health.watch', {}, (alerts) => {
    active.value = alerts.toSorted(
      (one, other) => ORDER[one.severity] - ORDER[other.severity] || other.sinceMs - one.sinceMs,
    )
  })
  /** Without the silenced ones. */
  const firing = computed(() => (active.value ?? []).filter(isRinging))
  const firingOf = (clusterId: string): readonly AlertState[] =>
    firing.value.filter((alert) => alert.clusterId === clusterId)
  return { active, firing, firingOf }
})

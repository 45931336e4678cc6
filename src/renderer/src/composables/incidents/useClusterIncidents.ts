/** Incidents and alerts of one cluster at the time bar's moment. */
import { computed, onScopeDispose, shallowRef, watch } from 'vue'
import type { AlertState } from '#contract/health'
import type { Failure } from '#core/base'
import { useAlerts } from '../alerts/alerts'
import { useConnection } from '../connection/connection'
import { useConsole } from '../connection/console'
import { useRequest } from '../connection/useRequest'
import { useTime } from '../time/time'
import { useIncidents } from './incidents'
import { partitionIncidents, standaloneAlertIncidents } from './model'

/** Minimum interval between alert queries during playback or scrubbing. */
const QUERY_THROTTLE_MS = 250

export function useClusterIncidents(clusterId: string) {
  const client = useConsole()
  const connection = useConnection()
  const time = useTime()
  const live = useAlerts()
  const store = useIncidents()
  const isRead = shallowRef(false)
  const loadFailure = shallowRef<Failure | null>(null)
  // The store itself loads only one week, shared by all clusters.
  watch(
    [() => store.horizonMs, () => connection.state],
    async () => {
      if (connection.state !== 'connected') return
      loadFailure.value = await store.read(clusterId, 0, store.horizonMs)
      isRead.value ||= loadFailure.value === null
    },
    { immediate: true },
  )

  const pastAlerts = useRequest((signal) => client.call('health.at', { clusterId, atMs: time.atMs }, { signal }))
  let timer: ReturnType<typeof setTimeout> | undefined
  watch(
    () => time.viewMs,
    (viewMs) => {
      if (viewMs === null) return void (pastAlerts.value.value = null)
      timer ??= setTimeout(() => {
        timer = undefined
        void pastAlerts.run()
      }, QUERY_THROTTLE_MS)
    },
    { immediate: true },
  )
  onScopeDispose(() => clearTimeout(timer))

  /** Pending or firing alerts. */
  const alerts = computed<readonly AlertState[]>(() =>
    ((time.isLive ? live.active : pastAlerts.value.value) ?? []).filter(
      (alert) => alert.clusterId === clusterId && alert.phase !== 'resolved',
    ),
  )
  const lists = computed(() => partitionIncidents(store.of(clusterId), time.viewMs))
  return {
    isRead,
    alerts,
    /** False until `alerts` has loaded. */
    hasAlerts: computed(() => (time.isLive ? live.active : pastAlerts.value.value) !== null),
    failure: computed(() => loadFailure.value ?? (time.isLive ? null : pastAlerts.failure.value)),
    open: computed(() => lists.value.open),
    past: computed(() => lists.value.past),
    /** Firing alerts that belong to no incident. */
    lone: computed(
      () => partitionIncidents(standaloneAlertIncidents(alerts.value, store.of(clusterId)), time.viewMs).open,
    ),
  }
}

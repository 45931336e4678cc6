/** The incidents and alerts of one cluster at the moment of the time bar. */
import { computed, onScopeDispose, shallowRef, watch } from 'vue'
import type { AlertState } from '../../../../contract/health'
import type { Failure } from '../../../../core/base'
import { useAlerts } from '../alerts/alerts'
import { useConnection } from '../connection/connection'
import { useConsole } from '../connection/console'
import { useRequest } from '../connection/useRequest'
import { useTime } from '../time/time'
import { useIncidents } from './incidents'
import { listsAt, loneAlerts } from './model'

/** While the past is played or scrubbed, its alerts are read at most this often. */
const READ_EVERY_MS = 250

export function useClusterIncidents(clusterId: string) {
  const client = useConsole()
  const connection = useConnection()
  const time = useTime()
  const live = useAlerts()
  const store = useIncidents()
  const isRead = shallowRef(false)
  const unread = shallowRef<Failure | null>(null)
  // The store has one week, which all clusters share.
  watch(
    [() => store.horizonMs, () => connection.state],
    async () => {
      if (connection.state !== 'connected') return
      unread.value = await store.read(clusterId, 0, store.horizonMs)
      isRead.value ||= unread.value === null
    },
    { immediate: true },
  )

  const earlier = useRequest((signal) => client.call('health.at', { clusterId, atMs: time.atMs }, { signal }))
  let timer: ReturnType<typeof setTimeout> | undefined
  watch(
    () => time.viewMs,
    (viewMs) => {
      if (viewMs === null) return void (earlier.value.value = null)
      timer ??= setTimeout(() => {
        timer = undefined
        void earlier.run()
      }, READ_EVERY_MS)
    },
    { immediate: true },
  )
  onScopeDispose(() => clearTimeout(timer))

  /** Pending or firing. */
  const alerts = computed<readonly AlertState[]>(() =>
    ((time.isLive ? live.active : earlier.value.value) ?? []).filter(
      (alert) => alert.clusterId === clusterId && alert.phase !== 'resolved',
    ),
  )
  const lists = computed(() => listsAt(store.of(clusterId), time.viewMs))
  return {
    isRead,
    alerts,
    /** False until `alerts` have arrived. */
    hasAlerts: computed(() => (time.isLive ? live.active : earlier.value.value) !== null),
    failure: computed(() => unread.value ?? (time.isLive ? null : earlier.failure.value)),
    open: computed(() => lists.value.open),
    past: computed(() => lists.value.past),
    /** Firing alerts that are part of no incident. */
    lone: computed(() => listsAt(loneAlerts(alerts.value, store.of(clusterId)), time.viewMs).open),
  }
}

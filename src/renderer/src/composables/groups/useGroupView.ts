import { computed } from 'vue'
import { asOf } from '../../../../core/observe'
import { useConsole } from '../connection/console'
import { useTime } from '../time/time'
import { useAsked } from './useAsked'

/**
 * One group as if it were a cluster of its own, at the moment of the time bar. The view is null while it loads, and if
 * the group does not exist then.
 */
export function useGroupView(clusterId: string, groupId: () => string | null) {
  const [client, time] = [useConsole(), useTime()]
  const asked = useAsked(clusterId, groupId, (id, atMs, signal) =>
    client.call('groups.view', { clusterId, atMs, groupId: id }, { signal }),
  )
  const failure = computed(() => (groupId() === null ? null : asked.failure.value))
  const view = computed(() => {
    const { input, value } = asked.answer.value ?? {}
    if (value === undefined || input !== groupId() || failure.value?.code === 'not-found') return null
    return time.isLive ? { ...value, derivation: asOf(value.derivation, time.nowMs, value.thresholds) } : value
  })
  return { view, failure }
}

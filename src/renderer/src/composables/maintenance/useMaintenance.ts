import { defineStore } from 'pinia'
import { computed, shallowRef } from 'vue'
import { isReserved, type Maintenance } from '#contract/maintenance'
import { nameKey } from '#core/base'
import { sshHostOf } from '#core/observe'
import { useStream } from '../connection/useStream'

/** The hosts that are reserved for maintenance. */
export const useMaintenance = defineStore('maintenance', () => {
  const all = shallowRef<readonly Maintenance[]>([])
  /** The ids of those that this window has seen reserved. Their outcome is shown until it is dismissed. */
  const seen = shallowRef<readonly string[]>([])
  const open = computed(() => all.value.filter(isReserved))
  const remember = (...ids: string[]): void => void (seen.value = [...new Set([...seen.value, ...ids])])
  useStream('maintenance.watch', {}, (received) => {
    all.value = received
    remember(...open.value.map(({ id }) => id))
  })
  return {
    open,
    shown: computed(() =>
      all.value.filter(
        (each) => seen.value.includes(each.id) && all.value.find(({ host }) => host === each.host) === each,
      ),
    ),
    remember,
    dismiss: (id: string): void => void (seen.value = seen.value.filter((each) => each !== id)),
    of: (host: string): Maintenance | undefined =>
      open.value.find((each) => nameKey(each.host) === nameKey(sshHostOf(host))),
    hostsOf: (clusterId: string): string[] =>
      open.value.flatMap(({ host, members }) => (members.some((each) => each.clusterId === clusterId) ? host : [])),
  }
})

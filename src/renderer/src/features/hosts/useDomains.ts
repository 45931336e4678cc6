import { computed, watch, type Ref } from 'vue'
import { useClusters, useConsole, useRequest, useSystem } from '../../composables'
import { useInterval } from '../../ui/clock'
import { domainRowsOf, type DomainRow } from './model'

export const REFRESH_MS = 3_000

/** The failure domains of all clusters. Empty while the console does not respond, since they would be stale. */
export function useDomains(): Readonly<Ref<readonly DomainRow[]>> {
  const [client, system, clusters] = [useConsole(), useSystem(), useClusters()]
  const { run, busy, value } = useRequest(async (signal) => {
    const domains = await client.call('placement.domains', {}, { signal })
    return domains.ok ? domains : { ok: true, value: [] }
  })
  watch([() => system.settings.zones, () => clusters.list?.length], () => void run(), { immediate: true })
  useInterval(REFRESH_MS, () => void (busy.value || run()))
  return computed(() => domainRowsOf(value.value ?? []))
}

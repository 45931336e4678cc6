import { shallowRef, watch } from 'vue'
import type { Result } from '#core/base'
import { useRequest, useTime } from '../../composables'

/**
 * Queries the console for the time bar's moment, one call at a time: every second while live, and whenever the moment
 * or `input` changes. `result` is null until the first response.
 */
export function useTimedQuery<Value>(
  query: (at: { readonly atMs?: number }, signal: AbortSignal) => Promise<Result<Value>>,
  input: () => unknown = () => null,
) {
  const time = useTime()
  const result = shallowRef<Result<Value> | null>(null)
  const request = useRequest((signal) => query(time.viewMs === null ? {} : { atMs: Math.round(time.viewMs) }, signal))
  async function refresh(): Promise<void> {
    const queriedAtMs = time.viewMs
    const response = await request.run()
    if (response === null) return
    result.value = response
    if (time.viewMs !== queriedAtMs) void refresh()
  }
  watch(() => JSON.stringify(input()), refresh, { immediate: true })
  watch(
    () => time.atMs,
    () => request.busy.value || refresh(),
  )
  return { result, refresh }
}

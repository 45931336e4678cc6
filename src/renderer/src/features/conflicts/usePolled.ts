import { shallowRef } from 'vue'
import type { Failure, Result } from '#core/base'
import { useRequest } from '../../composables/connection/useRequest'
import { useInterval } from '../../ui/clock'

const POLL_INTERVAL_MS = 2_000

/** Polls a call, one request at a time. A failure is retained until a request succeeds. */
export function usePolled<Value>(request: (signal: AbortSignal) => Promise<Result<Value>>) {
  const { run, busy, value } = useRequest(request)
  const failure = shallowRef<Failure | null>(null)
  async function refresh(): Promise<void> {
    const result = await run()
    if (result !== null) failure.value = result.ok ? null : result.error
  }
  useInterval(POLL_INTERVAL_MS, () => {
    if (!busy.value) void refresh()
  })
  void refresh()
  return { value, failure, refresh }
}

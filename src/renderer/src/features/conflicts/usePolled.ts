import { shallowRef } from 'vue'
import type { Failure, Result } from '../../../../core/base'
import { useRequest } from '../../composables/connection/useRequest'
import { useEvery } from '../../ui/ticking'

const ASK_EVERY_MS = 2_000

/** A call that is made again and again, one at a time. Its failure stays until an answer comes. */
export function usePolled<Value>(ask: (signal: AbortSignal) => Promise<Result<Value>>) {
  const { run, busy, value } = useRequest(ask)
  const failure = shallowRef<Failure | null>(null)
  async function refresh(): Promise<void> {
    const result = await run()
    if (result !== null) failure.value = result.ok ? null : result.error
  }
  useEvery(ASK_EVERY_MS, () => {
    if (!busy.value) void refresh()
  })
  void refresh()
  return { value, failure, refresh }
}

import { computed, shallowRef, watch } from 'vue'
import type { Failure, Result } from '#core/base'
import { useRequest } from '../connection/useRequest'
import { useMoments } from '../moments/moments'
import { useTime } from '../time/time'

/**
 * Queries the console for the time bar's moment: immediately when `input` changes, and again as time passes or the
 * cluster changes, one call at a time. Does nothing while `input` is null.
 */
export function useMomentQuery<Input, Value>(
  clusterId: string,
  input: () => Input | null,
  query: (input: Input, atMs: number | null, signal: AbortSignal) => Promise<Result<Value>>,
) {
  const [time, moments] = [useTime(), useMoments()]
  const answer = shallowRef<{ readonly input: Input; readonly value: Value } | null>(null)
  const failure = shallowRef<Failure | null>(null)
  const request = useRequest((signal, currentInput: Input) =>
    query(currentInput, time.viewMs === null ? null : Math.round(time.viewMs), signal),
  )
  const moment = computed(() => time.viewMs ?? moments.liveMoment(clusterId)?.atMs)
  async function refresh(): Promise<void> {
    const [currentInput, queriedAtMs] = [input(), moment.value]
    if (currentInput === null) return request.cancel()
    const result = await request.run(currentInput)
    if (result === null) return
    failure.value = result.ok ? null : result.error
    if (result.ok) answer.value = { input: currentInput, value: result.value }
    if (moment.value !== queriedAtMs) void refresh()
  }
  watch(() => JSON.stringify(input()), refresh, { immediate: true })
  watch(moment, () => request.busy.value || refresh())
  return { answer, failure }
}

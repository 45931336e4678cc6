import { computed, shallowRef, watch } from 'vue'
import type { Failure, Result } from '../../../../core/base'
import { useRequest } from '../connection/useRequest'
import { useMoments } from '../moments/moments'
import { useTime } from '../time/time'

/**
 * Asks the console about the moment of the time bar: at once if `input` changes, and again as time passes or the
 * cluster changes, one call at a time. Asks nothing while `input` is null.
 */
export function useAsked<Input, Value>(
  clusterId: string,
  input: () => Input | null,
  ask: (input: Input, atMs: number | null, signal: AbortSignal) => Promise<Result<Value>>,
) {
  const [time, moments] = [useTime(), useMoments()]
  const answer = shallowRef<{ readonly input: Input; readonly value: Value } | null>(null)
  const failure = shallowRef<Failure | null>(null)
  const request = useRequest((signal, given: Input) =>
    ask(given, time.viewMs === null ? null : Math.round(time.viewMs), signal),
  )
  const moment = computed(() => time.viewMs ?? moments.liveMoment(clusterId)?.atMs)
  async function refresh(): Promise<void> {
    const [given, askedAt] = [input(), moment.value]
    if (given === null) return request.cancel()
    const result = await request.run(given)
    if (result === null) return
    failure.value = result.ok ? null : result.error
    if (result.ok) answer.value = { input: given, value: result.value }
    if (moment.value !== askedAt) void refresh()
  }
  watch(() => JSON.stringify(input()), refresh, { immediate: true })
  watch(moment, () => request.busy.value || refresh())
  return { answer, failure }
}

import { onScopeDispose, readonly, shallowRef, type Ref } from 'vue'
import type { Failure, Result } from '#core/base'

/** Wraps a call in reactive state: busy, failure and value. The call is cancelled when the component is disposed. */
export function useRequest<Arguments extends unknown[], Value>(
  perform: (signal: AbortSignal, ...args: Arguments) => Promise<Result<Value>>,
) {
  const busy = shallowRef(false)
  const failure = shallowRef<Failure | null>(null)
  const value = shallowRef<Value | null>(null) as Ref<Value | null>
  let current: AbortController | null = null
  const cancel = (): void => {
    current?.abort()
    current = null
    busy.value = false
  }
  /** Runs the call. An earlier call still in flight is cancelled and its response discarded. */
  const run = async (...args: Arguments): Promise<Result<Value> | null> => {
    current?.abort()
    const controller = (current = new AbortController())
    busy.value = true
    failure.value = null
    const result = await perform(controller.signal, ...args)
    if (current !== controller) return null
    current = null
    busy.value = false
    if (result.ok) value.value = result.value
    else failure.value = result.error
    return result
  }
  onScopeDispose(cancel)
  return { run, cancel, busy: readonly(busy), failure: readonly(failure), value }
}

/** The live state and controls of a cluster's load generator. */
import { computed, shallowRef } from 'vue'
import { LOAD_DEFAULTS, type LoadSettings, type LoadState } from '#contract/load'
import { useConsole, useStream, useToasts } from '../../composables'
import { tr } from '../../ui/i18n'

export type Load = ReturnType<typeof useLoad>

export function useLoad(clusterId: string) {
  const client = useConsole()
  const toasts = useToasts()
  /** Null until the console has published a state. */
  const state = shallowRef<LoadState | null>(null)
  const busy = shallowRef(false)
  useStream('load.watch', { clusterId }, (next) => (state.value = next))

  async function act(
    title: string,
    call: () => ReturnType<typeof client.call<'load.start' | 'load.adjust' | 'load.stop'>>,
  ): Promise<void> {
    busy.value = true
    const result = await call()
    busy.value = false
    if (result.ok) toasts.withdraw(`${clusterId} load`)
    else toasts.fail(title, result.error, `${clusterId} load`)
  }
  return {
    state,
    busy,
    isRunning: computed(() => state.value?.running === true),
    start: (settings = state.value?.settings ?? LOAD_DEFAULTS) =>
      act(tr`Could not start the load`, () => client.call('load.start', { clusterId, settings })),
    adjust: (settings: LoadSettings) =>
      act(tr`Could not change the load`, () => client.call('load.adjust', { clusterId, settings })),
    stop: () => act(tr`Could not stop the load`, () => client.call('load.stop', { clusterId })),
  }
}

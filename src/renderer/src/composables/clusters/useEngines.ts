import { shallowRef, type ShallowRef } from 'vue'
import type { EngineDescription } from '../../../../contract/engines'
import { useConsole } from '../connection/console'

/** By console. The list is large and never changes, and a page needs it for its first drawing. */
const lists = new WeakMap<object, ShallowRef<readonly EngineDescription[]>>()

/** The engines that the console can attach to; empty until it has told them. */
export function useEngines(): ShallowRef<readonly EngineDescription[]> {
  const client = useConsole()
  const engines = lists.get(client) ?? shallowRef<readonly EngineDescription[]>([])
  lists.set(client, engines)
  if (engines.value.length === 0)
    void client.call('engines.known', {}).then((known) => {
      if (known.ok) engines.value = known.value
    })
  return engines
}

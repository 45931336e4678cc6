import { shallowRef, type ShallowRef } from 'vue'
import type { EngineDescription } from '#contract/engines'
import { useConsole } from '../connection/console'

/** Cached because the list is large, never changes, and is needed for a page's first render. */
const enginesByClient = new WeakMap<object, ShallowRef<readonly EngineDescription[]>>()
/** The clients whose call is under way. Every row of the overview needs the list. */
const asking = new WeakSet<object>()

/** Returns the engines that the console can attach to; empty until loaded. */
export function useEngines(): ShallowRef<readonly EngineDescription[]> {
  const client = useConsole()
  const engines = enginesByClient.get(client) ?? shallowRef<readonly EngineDescription[]>([])
  enginesByClient.set(client, engines)
  if (engines.value.length > 0 || asking.has(client)) return engines
  asking.add(client)
  void client.call('engines.known', {}).then((known) => {
    asking.delete(client)
    if (known.ok) engines.value = known.value
  })
  return engines
}

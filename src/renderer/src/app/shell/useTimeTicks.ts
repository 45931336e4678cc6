import { onScopeDispose, shallowRef, watch, type Ref } from 'vue'
import { useConsole, useSentence } from '../../composables'
import { useSteady } from '../../composables/moments/useSteady'
import { useEvery } from '../../ui/ticking'
import type { TimeTick, TimeWindow } from './time-scale'

const EVENTS_MAX = 500
const AGAIN_MS = 4_000

/** Elections in the window of the time bar, for one cluster or all. */
export function useTimeTicks(window: Ref<TimeWindow>, clusterId: Ref<string | null>): Ref<readonly TimeTick[]> {
  const client = useConsole()
  const tell = useSentence()
  const ticks = shallowRef<readonly TimeTick[]>([])
  let current: AbortController | null = null
  async function load(): Promise<void> {
    current?.abort()
    const mine = (current = new AbortController())
    const { fromMs, toMs } = window.value
    const filter = {
      clusterId: clusterId.value,
      nodeIds: [],
      kinds: ['leader-elected'],
      severities: [],
      text: '',
      fromMs: Math.max(0, Math.floor(fromMs)),
      toMs: Math.ceil(toMs),
    }
    const result = await client.call(
      'history.events',
      { filter, beforeId: null, limit: EVENTS_MAX },
      { signal: mine.signal },
    )
    if (mine !== current || !result.ok) return
    ticks.value = result.value.events.map((event) => ({ atMs: event.atMs, text: tell(event.sentence) })).toReversed()
  }
  // A window that grows with a young console is read again when it has doubled, not at every second.
  watch([clusterId, () => Math.round(Math.log2(window.value.toMs - window.value.fromMs))], () => void load(), {
    immediate: true,
  })
  useEvery(AGAIN_MS, () => void load())
  onScopeDispose(() => current?.abort())
  return useSteady(() => ticks.value)
}

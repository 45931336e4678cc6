/** The incidents and events of a cluster, as marks for all its charts. */
import { computed, shallowRef, watch, type Ref } from 'vue'
import type { RecordedEvent } from '../../../../contract/history'
import { useConsole } from '../connection/console'
import { useRequest } from '../connection/useRequest'
import { useStream } from '../connection/useStream'
import { useIncidents } from '../incidents/incidents'
import { useSentence } from '../sentence/useSentence'
import type { ChartMark } from './points'
import type { TimeRange } from './range'

const KINDS = ['leader-elected', 'member-added', 'member-removed', 'version-changed']
const LIMITS = { eventsMax: 200, readEveryMs: 10 * 60_000 } as const

export function useMarks(clusterId: string, range: Readonly<Ref<TimeRange>>, kinds = KINDS) {
  const client = useConsole()
  const incidents = useIncidents()
  const tell = useSentence()
  const filter = { clusterId, nodeIds: [], kinds, severities: [], text: '', fromMs: null, toMs: null }
  const recorded = useRequest((signal, toMs: number) =>
    client.call('history.events', { filter: { ...filter, toMs }, beforeId: null, limit: LIMITS.eventsMax }, { signal }),
  )
  const heard = shallowRef<readonly RecordedEvent[]>([])
  useStream('history.tail', { filter }, (event) => {
    heard.value = [...heard.value, event].slice(-LIMITS.eventsMax)
  })
  watch(
    () => Math.ceil(range.value.toMs / LIMITS.readEveryMs) * LIMITS.readEveryMs,
    (toMs) => void recorded.run(toMs),
    { immediate: true },
  )

  /** Oldest first; also those before the range. */
  const events = computed(() =>
    [
      ...new Map([...(recorded.value.value?.events ?? []), ...heard.value].map((event) => [event.id, event])).values(),
    ].sort((one, other) => one.atMs - other.atMs),
  )
  const marks = computed((): readonly ChartMark[] => [
    ...events.value.map(({ atMs, sentence }) => ({ atMs, text: tell(sentence) })),
    ...incidents
      .of(clusterId)
      .map(({ sinceMs, need, what }): ChartMark => ({
        atMs: sinceMs,
        tone: need === 'needs-you' ? 'lost' : 'risk',
        text: what.slice(0, 1).map(tell).join(''),
      })),
  ])
  return { events, marks }
}

/** The marks on a cluster's charts: its incidents, its anomalies, and some kinds of events. */
import { computed, shallowRef, watch, type Ref } from 'vue'
import { ANOMALY_EVENT_KIND, type RecordedEvent } from '#contract/history'
import { useConsole } from '../connection/console'
import { useRequest } from '../connection/useRequest'
import { useStream } from '../connection/useStream'
import { useIncidents } from '../incidents/incidents'
import { useMessageFormatter } from '../message/useMessageFormatter'
import { useStable } from '../moments/useStable'
import type { ChartMark } from './points'
import type { TimeRange } from './range'

const KINDS = ['leader-elected', 'member-added', 'member-removed', 'version-changed']
const TONES = { critical: 'lost', warning: 'risk', info: 'plain' } as const
const LIMITS = { eventsMax: 200, readEveryMs: 10 * 60_000 } as const

/** Oldest first, including events before the range. */
function useEvents(clusterId: string, range: Readonly<Ref<TimeRange>>, kinds: string[]) {
  const client = useConsole()
  const filter = { clusterId, nodeIds: [], kinds, severities: [], text: '', fromMs: null, toMs: null }
  const recorded = useRequest((signal, toMs: number) =>
    client.call('history.events', { filter: { ...filter, toMs }, beforeId: null, limit: LIMITS.eventsMax }, { signal }),
  )
  const streamed = shallowRef<readonly RecordedEvent[]>([])
  useStream('history.tail', { filter }, (event) => {
    streamed.value = [...streamed.value, event].slice(-LIMITS.eventsMax)
  })
  watch(
    () => Math.ceil(range.value.toMs / LIMITS.readEveryMs) * LIMITS.readEveryMs,
    (toMs) => void recorded.run(toMs),
    { immediate: true },
  )

  return computed(() =>
    [
      ...new Map(
        [...(recorded.value.value?.events ?? []), ...streamed.value].map((event) => [event.id, event]),
      ).values(),
    ].sort((one, other) => one.atMs - other.atMs),
  )
}

export function useMarks(clusterId: string, range: Readonly<Ref<TimeRange>>, kinds = KINDS) {
  const incidents = useIncidents()
  const formatMessage = useMessageFormatter()
  const events = useEvents(clusterId, range, kinds)
  // Read separately, so that they cannot displace the events.
  const anomalies = useEvents(clusterId, range, [ANOMALY_EVENT_KIND])
  // Each zoom reads the events again, and mostly the same ones, for which no chart is drawn again.
  const marks = useStable((): readonly ChartMark[] => [
    ...anomalies.value.map(({ atMs, nodeId, sentence }): ChartMark => ({
      atMs,
      nodeId,
      metric: String(sentence.parameters['metric']),
      tone: 'risk',
      label: `◆ ${sentence.parameters['name'] ?? ''}`,
      text: formatMessage(sentence),
    })),
    ...events.value.map(({ atMs, sentence }) => ({ atMs, text: formatMessage(sentence) })),
    ...incidents
      .partsOf(clusterId)
      .map(({ sinceMs, judgement: { severity, title } }): ChartMark => ({
        atMs: sinceMs,
        tone: TONES[severity],
        text: formatMessage(title),
      })),
  ])
  return { events, marks }
}

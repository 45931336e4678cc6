import { defineStore } from 'pinia'
import { computed, shallowReactive, watch } from 'vue'
import { awaitsAcknowledgement } from '#contract/health'
import { partIn } from '#contract/incident-groups'
import { affectedClusterIds, INCIDENTS_LISTED_MAX, type Incident } from '#contract/incidents'
import { recordingIdOf } from '#contract/recordings'
import type { Failure } from '#core/base'
import { useAlerts } from '../alerts/alerts'
import { useClusters } from '../clusters/clusters'
import { useConnection } from '../connection/connection'
import { useConsole } from '../connection/console'
import { useStream } from '../connection/useStream'
import type { PageBadge } from '../navigation/pages'
import { useOpenRecordings } from '../recordings/open-recordings'
import { useTime } from '../time/time'
import { isOpenAt } from './model'

const HOUR_MS = 3_600_000
export const INCIDENT_LIMITS = { recentMs: 7 * 24 * HOUR_MS, keptMax: 4 * INCIDENTS_LISTED_MAX } as const
const NONE: readonly Incident[] = []

/** Open incidents of all clusters, plus those of the week before the moment shown, newest first. */
export const useIncidents = defineStore('incidents', () => {
  const client = useConsole()
  const connection = useConnection()
  const clusters = useClusters()
  const alerts = useAlerts()
  const time = useTime()
  const recordings = useOpenRecordings()
  const byId = shallowReactive(new Map<string, Incident>())

  /** Caches an incident. Above the limit, evicts the resolved incidents that were loaded longest ago. */
  function upsert(incident: Incident): void {
    byId.delete(incident.id)
    if (incident.partOf === undefined) byId.set(incident.id, incident)
    for (const { id, untilMs } of byId.values()) {
      if (byId.size <= INCIDENT_LIMITS.keptMax) break
      if (untilMs !== null) byId.delete(id)
    }
  }
  /** Loads incidents from the history. Stream updates received meanwhile are newer and take precedence. */
  async function read(clusterId: string | null, fromMs: number, toMs: number | null): Promise<Failure | null> {
    const recordingId = recordingIdOf(clusterId ?? '')
    if (recordingId !== null) return recordings.load(recordingId)
    const before = new Map(byId)
    const listed = await client.call('incidents.list', {
      clusterId,
      fromMs: Math.max(0, fromMs),
      toMs,
      limit: INCIDENTS_LISTED_MAX,
    })
    if (!listed.ok) return listed.error
    for (const incident of listed.value.toReversed())
      if (byId.get(incident.id) === before.get(incident.id)) upsert(incident)
    return null
  }
  const readWeek = (toMs: number | null) => read(null, (toMs ?? Date.now()) - INCIDENT_LIMITS.recentMs, toMs)

  useStream('incidents.watch', {}, (incident, dropped) => {
    upsert(incident)
    if (dropped > 0) void readWeek(null)
  })
  // An open incident that is not reported again after a reconnect is no longer open.
  watch(
    () => connection.state === 'connected',
    async (isConnected) => {
      if (!isConnected) return
      const wereOpen = [...byId.values()].filter(({ untilMs }) => untilMs === null)
      await readWeek(null)
      for (const incident of wereOpen) if (byId.get(incident.id) === incident) byId.delete(incident.id)
    },
    { immediate: true },
  )
  /** End of the hour shown, so that scrubbing loads once per hour of history. Null while live. */
  const horizonMs = computed(() => (time.isFleetLive ? null : Math.ceil(time.atMs / HOUR_MS) * HOUR_MS))
  watch(horizonMs, readWeek)

  const all = computed(() => {
    const known = new Set(clusters.list?.map(({ id }) => id))
    return [...byId.values()]
      .filter((each) => affectedClusterIds(each).some((id) => known.has(id)))
      .sort((one, other) => other.sinceMs - one.sinceMs || one.id.localeCompare(other.id))
  })
  const byCluster = computed(() => {
    const lists = new Map<string, Incident[]>()
    for (const incident of all.value)
      for (const id of affectedClusterIds(incident)) (lists.get(id) ?? lists.set(id, []).get(id))?.push(incident)
    return lists
  })
  const of = (clusterId: string): readonly Incident[] =>
    recordingIdOf(clusterId) === null ? (byCluster.value.get(clusterId) ?? NONE) : recordings.knownIncidents(clusterId)
  /** What these incidents did to that cluster alone. */
  const partsOf = (clusterId: string): Incident[] => of(clusterId).map((each) => partIn(each, clusterId))
  /** Counts the unsilenced incidents that are open at the moment shown, and those whose loss is unacknowledged. */
  function badgeOf(clusterId?: string): PageBadge {
    const isLive = time.isLiveFor(clusterId ?? '')
    const losses = isLive ? (alerts.active ?? []).filter(awaitsAcknowledgement) : []
    const counted = (clusterId === undefined ? all.value : partsOf(clusterId)).filter(
      (incident) =>
        (!incident.isSilenced && isOpenAt(incident, isLive ? null : time.viewMs)) ||
        losses.some(({ id }) => incident.alertIds.includes(id)),
    )
    const isCritical = counted.some(({ judgement }) => judgement.severity === 'critical')
    return { count: counted.length, tone: isCritical ? 'lost' : 'risk' }
  }
  return { all, of, partsOf, badgeOf, read, add: upsert, horizonMs }
})

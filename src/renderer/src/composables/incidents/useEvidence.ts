/** Loads the saved evidence of an incident for those who may read logs, and keeps it current. */
import { computed, reactive, watch, type Ref } from 'vue'
import { visibleEvidence } from '#contract/diagnosis'
import { affectedClusterIds, type Incident } from '#contract/incidents'
import { useConsole } from '../connection/console'
import { useRequest } from '../connection/useRequest'
import { useAccess } from '../system/access'
import { useTime } from '../time/time'

/** The counts of an open incident grow while its diagnosis stays the same. */
const REFRESH_MS = 15_000

/** `whole` is the incident that it is a part of, under whose id the evidence is kept. */
export function useEvidence(incident: Readonly<Ref<Incident>>, whole?: Incident) {
  const access = useAccess()
  const client = useConsole()
  const time = useTime()
  const lacksLines = time.recording?.hasEvidence === false
  const mayQuote = computed(() => !lacksLines && affectedClusterIds(incident.value).some(access.canQuote))
  const request = useRequest((signal) =>
    client.call('incidents.evidence', { incidentId: (whole ?? incident.value).id }, { signal }),
  )
  const refresh = (): void => {
    if (mayQuote.value && incident.value.diagnosis) void request.run()
  }
  const period = (): number => (incident.value.untilMs === null ? Math.floor(time.knownUntilMs / REFRESH_MS) : 0)
  watch([() => JSON.stringify(incident.value.diagnosis), mayQuote, period], refresh, { immediate: true })
  const evidence = computed(() => {
    const [{ clusterId, diagnosis }, all] = [incident.value, request.value.value]
    if (!mayQuote.value || !diagnosis || !all) return null
    const isRelated = (id: string | null): boolean =>
      id === clusterId || diagnosis.chain.some((link) => link.clusterId === id)
    return whole ? visibleEvidence(all, isRelated) : all
  })
  return reactive({ evidence, failure: request.failure, lacksLines, mayQuote, refresh })
}

export type SavedEvidence = ReturnType<typeof useEvidence>

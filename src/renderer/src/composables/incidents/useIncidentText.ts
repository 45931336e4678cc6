import { affectedClusterIds, type Incident } from '#contract/incidents'
import type { LocalizedMessage } from '#core/observe'
import { formatLasted } from '#contract/judgement-fields'
import { incidentMarkdown } from '#contract/report/markdown'
import { locale, tr } from '../../ui/i18n'
import { useClusters } from '../clusters/clusters'
import { useFormat } from '../format/format'
import { useMessageFormatter } from '../message/useMessageFormatter'
import { dateFormat } from '../../ui/intl'

/** Returns the formatters for an incident's text, shared by every place that shows it. */
export function useIncidentText() {
  const formatMessage = useMessageFormatter()
  const format = useFormat()
  const clusters = useClusters()
  const dated = (atMs: number): string =>
    dateFormat(locale.value, { dateStyle: 'medium', timeStyle: 'long', hourCycle: 'h23' }).format(atMs)
  /** A message as a title or a field, which has no full stop. */
  const phrase = (message: LocalizedMessage): string => formatMessage(message).replace(/[.。]$/, '')
  /** An account keeps the name of a cluster that has been removed. */
  const clusterOf = ({ accounts }: Incident, id: string): { name: string; engine?: string } => ({
    name: clusters.byId(id)
      ? clusters.nameOf(id)
      : (accounts?.find(({ clusterId }) => clusterId === id)?.clusterName ?? clusters.nameOf(id)),
    engine: clusters.byId(id)?.engine,
  })
  return {
    dated,
    phrase,
    title: ({ judgement }: Incident): string => phrase(judgement.title),
    cause: ({ judgement }: Incident): string =>
      phrase(judgement.cause?.sentence ?? { key: 'diagnosis.unknown', parameters: {} }),
    line: ({ sinceMs, judgement }: Incident): string => `${format.value.when(sinceMs)} ${phrase(judgement.title)}`,
    lasted: (incident: Incident): string => formatLasted(incident, format.value.span, phrase) ?? '',
    /** Formats a time of day if it is today, otherwise the date, hour and minute. */
    short: (atMs: number): string =>
      new Date(atMs).toDateString() === new Date().toDateString()
        ? format.value.clock(atMs)
        : dateFormat(locale.value, {
            month: 'short',
            day: 'numeric',
            hour: '2-digit',
            minute: '2-digit',
            hourCycle: 'h23',
          }).format(atMs),
    clusterNames: (incident: Incident): string =>
      affectedClusterIds(incident)
        .map((id) => clusterOf(incident, id).name)
        .join(tr`, `),
    report: (incident: Incident, nowMs?: number): string =>
      incidentMarkdown(
        incident,
        { ...format.value, language: locale.value, formatMessage, dated, clusterOf: (id) => clusterOf(incident, id) },
        nowMs,
      ),
  }
}

/** Returns the route to an incident's page, which each of its clusters has. */
export const incidentRoute = (incident: Incident, clusterId = incident.clusterId) => ({
  name: 'incident',
  params: { clusterId, incidentId: incident.id },
})

import { useI18n } from 'vue-i18n'
import type { Incident } from '../../../../contract/incidents'
import { useClusters } from '../clusters/clusters'
import { useFormat } from '../format/format'
import { useMessageFormatter } from '../message/useMessageFormatter'
import { incidentReportOf } from './report'
import { dateFormat } from '../../ui/intl'

/** Returns the formatters for an incident's text, shared by every place that shows it. */
export function useIncidentText() {
  const { t, locale } = useI18n({ useScope: 'global' })
  const formatMessage = useMessageFormatter()
  const format = useFormat()
  const clusters = useClusters()
  const dated = (atMs: number): string =>
    dateFormat(locale.value, { dateStyle: 'medium', timeStyle: 'long', hourCycle: 'h23' }).format(atMs)
  const joinMessages = (messages: Incident['what']): string =>
    messages.map(formatMessage).join(' ').replaceAll('。 ', '。')
  return {
    head: ({ what }: Incident): string => joinMessages(what.slice(0, 1)),
    rest: ({ what }: Incident): string => joinMessages(what.slice(1)),
    whole: ({ what }: Incident): string => joinMessages(what),
    line: ({ sinceMs, what }: Incident): string => `${format.value.when(sinceMs)} ${joinMessages(what)}`,
    lasted: ({ sinceMs, untilMs }: Incident): string => (untilMs === null ? '' : format.value.span(untilMs - sinceMs)),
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
    report: (incident: Incident): string =>
      incidentReportOf(incident, clusters.byId(incident.clusterId) ?? { name: incident.clusterId, engine: '' }, {
        ...format.value,
        t,
        formatMessage,
        dated,
      }),
  }
}

/** Returns the route to an incident's card. */
export const cardRoute = ({ id, clusterId }: Incident) => ({
  name: 'alerts',
  params: { clusterId },
  query: { incident: id },
})

import { useI18n } from 'vue-i18n'
import { titledMessagesOf, type Incident } from '#contract/incidents'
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
    dated,
    head: (incident: Incident): string => joinMessages(titledMessagesOf(incident).slice(0, 1)),
    rest: (incident: Incident): string => joinMessages(titledMessagesOf(incident).slice(1)),
    whole: (incident: Incident): string => joinMessages(titledMessagesOf(incident)),
    line: (incident: Incident): string =>
      `${format.value.when(incident.sinceMs)} ${joinMessages(titledMessagesOf(incident))}`,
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
  name: 'incidents',
  params: { clusterId },
  query: { incident: id },
})

import { useI18n } from 'vue-i18n'
import type { Incident } from '../../../../contract/incidents'
import { useClusters } from '../clusters/clusters'
import { useFormat } from '../format/format'
import { useSentence } from '../sentence/useSentence'
import { reportOf } from './report'
import { dateFormat } from '../../ui/intl'

/** The words of an incident, the same wherever it is shown. */
export function useIncidentWords() {
  const { t, locale } = useI18n({ useScope: 'global' })
  const say = useSentence()
  const format = useFormat()
  const clusters = useClusters()
  const dated = (atMs: number): string =>
    dateFormat(locale.value, { dateStyle: 'medium', timeStyle: 'long', hourCycle: 'h23' }).format(atMs)
  const told = (sentences: Incident['what']): string => sentences.map(say).join(' ').replaceAll('。 ', '。')
  return {
    head: ({ what }: Incident): string => told(what.slice(0, 1)),
    rest: ({ what }: Incident): string => told(what.slice(1)),
    whole: ({ what }: Incident): string => told(what),
    line: ({ sinceMs, what }: Incident): string => `${format.value.when(sinceMs)} ${told(what)}`,
    lasted: ({ sinceMs, untilMs }: Incident): string => (untilMs === null ? '' : format.value.span(untilMs - sinceMs)),
    /** The time of day if it is today, else the day and the minute. */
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
      reportOf(incident, clusters.byId(incident.clusterId) ?? { name: incident.clusterId, engine: '' }, {
        ...format.value,
        t,
        say,
        dated,
      }),
  }
}

/** Where the card of an incident is. */
export const cardRoute = ({ id, clusterId }: Incident) => ({
  name: 'alerts',
  params: { clusterId },
  query: { incident: id },
})

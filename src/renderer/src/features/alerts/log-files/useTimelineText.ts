/** Words the rows of a timeline, for the page and for its report. */
import { computed, type Ref } from 'vue'
import type { LogFilesReport } from '#contract/log-files'
import type { LoggedEvent, OtherError } from '#contract/log-timeline'
import { eventText } from '#contract/log-timeline-texts'
import { isUndated } from '#contract/logs'
import { useFormat, useMessageFormatter } from '#renderer/composables'
import { locale, translate } from '#renderer/ui/i18n'
import { dateFormat } from '#renderer/ui/intl'

export function useTimelineText(report: Readonly<Ref<LogFilesReport>>) {
  const format = useFormat()
  const formatMessage = useMessageFormatter()
  /** Null if no line has a time. */
  const period = computed(() => {
    const stays = report.value.timeline.lanes[0]?.stays ?? []
    const [first, last] = [stays[0], stays.at(-1)]
    return first && last ? { fromMs: first.fromMs, toMs: last.toMs } : null
  })
  const dayOf = (atMs: number): string => dateFormat(locale.value, { month: 'short', day: 'numeric' }).format(atMs)

  /** With its day only if the logs span several. */
  function time(atMs: number): string {
    if (isUndated(atMs)) return '–'
    const isOneDay =
      new Date(period.value?.fromMs ?? 0).toDateString() === new Date(period.value?.toMs ?? 0).toDateString()
    return `${isOneDay ? '' : `${dayOf(atMs)} `}${format.value.clock(atMs)}`
  }

  return {
    period,
    time,
    event: (event: LoggedEvent): string =>
      translate(eventText(event, isUndated(event.atMs) ? null : time(event.lastAtMs))),
    meaning: (row: LoggedEvent | OtherError): string =>
      [row.cause?.sentence, 'step' in row ? row.step : null]
        .flatMap((each) => (each ? formatMessage(each) : []))
        .join(' '),
  }
}

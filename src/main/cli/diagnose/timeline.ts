/** The timeline and the other errors of `quorate diagnose --logs`, as text and as JSON. */
import {
  EVENT_WEIGHTS,
  weightiestErrors,
  weightiestEvents,
  type LoggedEvent,
  type LogTimeline,
  type OtherError,
  type Repeated,
} from '#contract/log-timeline'
import { eventText } from '#contract/log-timeline-texts'
import { isUndated } from '#contract/logs'
import { english, oneLine, truncate } from '#core/base'
import { formatCount } from '#core/observe'
import { formatInEnglish } from '#console/engines/messages'
import { isFitted, paint, screenColumns } from '../../terminal/screen'
import { padded, widthOf, wrapped } from '../../terminal/wrap'
import { paragraph } from '../alerts/diagnosis'
import { localTime } from '../local-time'

/** In a terminal, so that the incidents above them stay within reach. */
const SHOWN = { eventsMax: 30, errorsMax: 10 }
const INDENT = 6

const dayOf = (atMs: number): string => localTime(atMs).slice(0, 10)
const clockOf = (atMs: number): string => localTime(atMs).slice(11)

function untilOf({ atMs, lastAtMs }: Repeated): string | null {
  if (isUndated(atMs)) return null
  return dayOf(atMs) === dayOf(lastAtMs) ? clockOf(lastAtMs) : localTime(lastAtMs)
}

const meaningOf = ({ cause }: Repeated): string | null => cause && formatInEnglish(cause.sentence)

function headOfEvent(event: LoggedEvent): string {
  const text = english(eventText(event, untilOf(event)))
  const meaning = meaningOf(event)
  return paint(EVENT_WEIGHTS[event.kind] === 'grave' ? 'critical' : undefined, text) + (meaning ? `. ${meaning}` : '')
}

const headOfError = (error: OtherError): string =>
  [
    `${error.severity ?? 'message'}${error.count > 1 ? ` ×${formatCount(error.count)}` : ''}`,
    [meaningOf(error), error.step && formatInEnglish(error.step)].filter(Boolean).join(' '),
  ]
    .filter(Boolean)
    .join(': ')

/** Each has its line below it, and each day its heading. */
function rowsOf<Row extends Repeated>(rows: readonly Row[], headOf: (row: Row) => string, omitted: number): string[] {
  const width = Math.max(...rows.map(({ member }) => widthOf(oneLine(member))))
  const lines = rows.flatMap((row, at) => {
    const { atMs, member, line } = row
    const isNewDay = !isUndated(atMs) && dayOf(atMs) !== dayOf(rows[at - 1]?.atMs ?? 0)
    const lead = `  ${isUndated(atMs) ? '' : `${clockOf(atMs)}  `}${padded(oneLine(member), width)}  `
    return [
      ...(isNewDay ? [`  ${dayOf(atMs)}`] : []),
      ...wrapped(lead + oneLine(headOf(row)), INDENT),
      ' '.repeat(INDENT) + paint('faint', truncate(oneLine(line), screenColumns() - INDENT - 1)),
    ]
  })
  const hint = isFitted() ? 'Add --wide for more.' : 'Narrow the period with --since.'
  return omitted > 0 ? [...lines, `  ${formatCount(omitted)} more are left out. ${hint}`] : lines
}

export function formatTimeline({ timeline, otherErrors, omittedErrors }: LogTimeline): string[] {
  const events = weightiestEvents(timeline.events, isFitted() ? SHOWN.eventsMax : Infinity)
  const errors = weightiestErrors(otherErrors, isFitted() ? SHOWN.errorsMax : Infinity)
  return [
    ...paragraph(
      'Timeline',
      rowsOf(events, headOfEvent, timeline.omittedEvents + timeline.events.length - events.length),
    ),
    ...paragraph(
      'Other errors and warnings',
      rowsOf(errors, headOfError, omittedErrors + otherErrors.length - errors.length),
    ),
  ]
}

const publicRow = (row: Repeated) => ({
  atMs: isUndated(row.atMs) ? null : row.atMs,
  lastAtMs: isUndated(row.atMs) ? null : row.lastAtMs,
  cause: row.cause && { kind: row.cause.kind, sentence: meaningOf(row) },
})

export const publicTimeline = ({ timeline, otherErrors }: LogTimeline) => ({
  timeline: {
    ...timeline,
    events: timeline.events.map((each) => ({
      ...each,
      ...publicRow(each),
      text: english(eventText({ ...each, count: 1 }, null)),
    })),
  },
  otherErrors: otherErrors.map((each) => ({
    ...each,
    ...publicRow(each),
    step: each.step && formatInEnglish(each.step),
  })),
})

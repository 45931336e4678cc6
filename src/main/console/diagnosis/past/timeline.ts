/** Joins the members' courses into one timeline of a bounded size. Pure. */
import { weightiestEvents, type Lane, type Repeated, type Stay, type Timeline } from '#contract/log-timeline'
import { entryText, isUndated } from '#contract/logs'
import { truncate } from '#core/base'
import { byTime, firstOf, type Finding } from '../causes/finding'
import { namesFault, type Line } from '../causes/lines'
import { sentenceOf } from '../causes/sentence'
import { courseOf, type Course } from './events'
import type { Period, Witness } from './evidence'
import { folded } from './folding'
import { promotionsIn } from './leadership'
import type { CountOf } from './turns'

const LIMITS = { eventsMax: 2_000, staysMax: 200, lineCharactersMax: 300 }
/** These name the code that has logged a line. */
const ORIGIN_FIELDS = ['subsystem', 'logger', 'caller']

export function coursesOf(members: readonly Witness[]): Course[] {
  const promotions = promotionsIn(members, { fromMs: 0, toMs: Infinity })
  return members.map((member) =>
    courseOf(
      member,
      promotions.filter((each) => each.member === member),
    ),
  )
}

/** Returns what a line of a known kind proves by itself. */
export const findingOf = (line: Line, member: Witness): Finding | undefined =>
  firstOf([line.kind as Parameters<typeof firstOf>[0][number]], member, [line])

/** Returns the text of a line, with its meaning if it names a fault. */
export function quoted(line: Line, member: Witness): Pick<Repeated, 'member' | 'line' | 'cause'> {
  const finding = namesFault(line) ? findingOf(line, member) : undefined
  const fields = Object.entries(line.fields).filter(([name]) => !ORIGIN_FIELDS.includes(name))
  return {
    member: member.name,
    line: truncate(entryText({ ...line, code: null, fields: Object.fromEntries(fields) }), LIMITS.lineCharactersMax),
    cause: finding ? { kind: finding.key, sentence: sentenceOf(finding, [member]) } : null,
  }
}

/** A stay that is too short to be drawn joins its short neighbours. */
function thinned(stays: readonly Stay[], { fromMs, toMs }: Period): readonly Stay[] {
  if (stays.length <= LIMITS.staysMax) return stays
  const isShort = (stay?: Stay): boolean => !!stay && stay.toMs - stay.fromMs < (2 * (toMs - fromMs)) / LIMITS.staysMax
  return merged(
    stays.map((stay, at) =>
      isShort(stay) && (isShort(stays[at - 1]) || isShort(stays[at + 1])) ? { ...stay, state: 'flapping' } : stay,
    ),
  )
}

function merged(stays: readonly Stay[]): Stay[] {
  const kept: Stay[] = []
  for (const stay of stays) {
    const last = kept.at(-1)
    if (last?.state === stay.state) kept.splice(-1, 1, { ...last, toMs: stay.toMs })
    else kept.push(stay)
  }
  return kept
}

/** A log shows nothing before its first line, or after its last. */
function laneOf({ member: { name, engine, lines }, changes }: Course, period: Period): Lane[] {
  const lastMs = lines.at(-1)?.atMs
  if (lastMs === undefined || isUndated(lastMs)) return []
  const all = [{ atMs: 0, state: 'unknown' } as const, ...changes, { atMs: lastMs, state: 'unknown' } as const]
  const stays = all
    .map(({ atMs, state }, at) => ({
      state,
      fromMs: Math.max(atMs, period.fromMs),
      toMs: all[at + 1]?.atMs ?? period.toMs,
    }))
    // The state in which a log ends is kept, however briefly it is known.
    .filter(({ fromMs, toMs }, at) => toMs > fromMs || (toMs === fromMs && at === all.length - 2))
  return [{ member: name, engine, stays: thinned(merged(stays), period) }]
}

export function timelineOf(courses: readonly Course[], countOf: CountOf, sinceMs: number): Timeline {
  const all = courses.flatMap(({ member, events }) =>
    folded(
      events
        .filter(({ line: { atMs } }) => atMs >= sinceMs || isUndated(atMs))
        .map(({ kind, parameters, line, reason = line }) => {
          const { cause, ...quotation } = quoted(reason, member)
          const [{ atMs }, count] = [line, countOf(line)]
          const times = { atMs, lastAtMs: atMs, count, isOpen: count !== 1 }
          return { ...quotation, ...times, kind, parameters, cause: cause?.kind === kind ? null : cause }
        }),
    ),
  )
  const events = weightiestEvents(all.sort(byTime), LIMITS.eventsMax)
  const times = courses
    .flatMap(({ member: { lines } }) => [lines.find(({ atMs }) => !isUndated(atMs)), lines.at(-1)])
    .flatMap((line) => (line && !isUndated(line.atMs) ? line.atMs : []))
  const period = { fromMs: Math.max(sinceMs, Math.min(...times)), toMs: Math.max(...times) }
  return { events, omittedEvents: all.length - events.length, lanes: courses.flatMap((each) => laneOf(each, period)) }
}

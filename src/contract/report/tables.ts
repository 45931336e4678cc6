/** The report of a period as tables of text, which the terminal and the page lay out. */
import { inLanguage, textOf } from '#core/base'
import { CLIENT_WRITES_FAILING, type LocalizedMessage } from '#core/observe'
import { formatRatio, WRITE_STATES, type Availability } from '../availability'
import type { Incident, ReportLanguage } from '../incidents'
import { boundsMessage, fieldRows, formatLasted } from '../judgement-fields'
import { judgementMessage } from '../judgement-messages'
import { sentenceOf } from '../readiness'
import { runTitle } from '../run-title'
import type { ClusterReport, Report, ReportPart } from './gather'
import { periodWord, periodWords } from './messages'
import { formatDateTime, zoneAt } from './times'

export interface Wording {
  readonly language: ReportLanguage
  readonly message: (message: LocalizedMessage) => string
  readonly duration: (ms: number) => string
}

export type Rows = readonly (readonly string[])[]

export const periodOf = ({ fromMs, toMs }: Report): string =>
  `${formatDateTime(fromMs)} – ${formatDateTime(toMs)} ${zoneAt(toMs)}`

/** The ratio, and the duration of each state but `up`. */
export const describeAvailability = (span: Availability, { language, duration }: Omit<Wording, 'message'>): string =>
  [
    ...(span.ratio === null ? [] : [formatRatio(span.ratio)]),
    ...WRITE_STATES.flatMap((state) =>
      state !== 'up' && span[`${state}Ms`] > 0 ? `${periodWord(state, language)} ${duration(span[`${state}Ms`])}` : [],
    ),
  ].join(' · ')

/** The headings, then one row for each cluster. */
export function summaryRows({ clusters }: Report, { language, duration }: Wording): Rows {
  const words = periodWords(language)
  const states = WRITE_STATES.filter(
    (state) => state !== 'excluded' || clusters.some((each) => each.availability?.excludedMs),
  )
  const time = (ms: number | undefined): string => (ms === undefined ? '–' : ms === 0 ? '0' : duration(ms))
  return [
    (['cluster', 'availability', ...states, 'incidents'] as const).map((key) => words[key]),
    ...clusters.map(({ name, availability, incidents, unread }) => [
      name,
      formatRatio(availability?.ratio ?? null),
      ...states.map((state) => time(availability?.[`${state}Ms`])),
      unread.incidents ? '–' : String(incidents.length),
    ]),
  ]
}

function incidentRows(incident: Incident, nowMs: number, { language, message, duration }: Wording): Rows {
  const { sinceMs, judgement, what } = incident
  const lasted = formatLasted(incident, duration, message) ?? periodWords(language).open
  return [
    [formatDateTime(sinceMs), lasted, message(judgement.title)],
    ...what
      .filter(({ key }) => key.startsWith('incident.reconstructed') || key === 'title.part-of')
      .map((each) => ['', '', message(each)]),
    ...fieldRows(incident, nowMs, message).map(([first, second]) => [
      '',
      '',
      message(judgementMessage('title.colon', { first, second })),
    ]),
  ]
}

export function sectionsOf(
  cluster: ClusterReport,
  wording: Wording,
): { readonly title: string; readonly rows: Rows }[] {
  const { language, message } = wording
  const words = periodWords(language)
  const { availability } = cluster
  const rowsOf = (incidents: readonly Incident[]): Rows =>
    incidents.flatMap((each) => incidentRows(each, availability?.toMs ?? Date.now(), wording))
  const ofClients = cluster.incidents.filter(
    ({ cause, judgement }) => cause === CLIENT_WRITES_FAILING && judgement.writes.downtime === null,
  )
  const parts: Readonly<Record<ReportPart, Rows>> = {
    availability: (availability
      ? [availability, ...availability.days.filter((day) => day.firstOutageAtMs !== null)]
      : []
    ).map((span, i) => [
      i === 0 ? words.period : formatDateTime(span.fromMs).slice(0, 10),
      describeAvailability(span, wording),
    ]),
    incidents: [
      ...(cluster.truncated ? [['', '', words.truncated]] : []),
      ...rowsOf(cluster.incidents.filter((each) => !ofClients.includes(each))),
    ],
    lostWrites: cluster.lostWrites.map(({ atMs, sentence }) => [formatDateTime(atMs), message(sentence)]),
    operations: cluster.operations.map(
      ({ startedAtMs, state, operator, plan, pausedForMs, pausedAtLeastMs = 0, reason }) => [
        formatDateTime(startedAtMs),
        words[state],
        operator,
        [
          runTitle({ plan, state })[language],
          reason && `(${reason})`,
          pausedForMs &&
            `${words.paused} ${message(boundsMessage({ atLeastMs: pausedAtLeastMs, atMostMs: pausedForMs }))}`,
        ]
          .filter(Boolean)
          .join(' '),
      ],
    ),
    findings: [
      ...cluster.findings.map((each) => [words[each.severity], each.code, sentenceOf(each, language)]),
      ...cluster.unchecked.map(({ code, title, members }) => [
        words.unchecked,
        code,
        [title[language], members.join(', ')].filter(Boolean).join(' – '),
      ]),
    ],
  }
  const isInDoubt = cluster.incidents.some(({ judgement }) => judgement.lostWrites?.verdict === 'unknown')
  const noLoss = isInDoubt ? words.lossUnknown : words.noneKnown
  return (Object.keys(parts) as ReportPart[]).flatMap((part) => {
    const failure = cluster.unread[part]
    const empty = failure
      ? `${words.unread} ${inLanguage(textOf(failure, 'message'), language)}`
      : part === 'lostWrites'
        ? noLoss
        : words.none
    const section = { title: words[part], rows: parts[part].length > 0 ? parts[part] : [[empty]] }
    return part === 'incidents' && ofClients.length > 0
      ? [section, { title: words.clientErrors, rows: rowsOf(ofClients) }]
      : section
  })
}

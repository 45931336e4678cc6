/** Formatters used to render an incident as a Markdown report. */
import { adviceKeysOf, titledMessagesOf, type Incident, type IncidentPart } from '#contract/incidents'
import type { LocalizedMessage } from '#core/observe'
import { omittedPartCount } from './model'

export interface ReportFormatters {
  readonly t: (key: string, values: Readonly<Record<string, string | number>>) => string
  readonly formatMessage: (sentence: LocalizedMessage) => string
  readonly span: (ms: number) => string
  readonly clock: (atMs: number) => string
  /** Formats a time with date and time zone, since the reader may be in another zone. */
  readonly dated: (atMs: number) => string
}

/** Escapes untrusted text, such as member names and messages, so that it cannot become markup, a link or a new line. */
export const escapeMarkdown = (text: string): string =>
  text
    .replace(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]+/gu, ' ')
    .trim()
    .replace(/[\\`*_[\]<>|#~&$@]|:(?=\/\/)|(?<=www)\.|^[-+=]|(?<=^\d+)[.)]/gi, '\\$&')

export function incidentReportOf(
  incident: Incident,
  cluster: { readonly name: string; readonly engine: string },
  { t, formatMessage, span, clock, dated }: ReportFormatters,
): string {
  const { sinceMs, untilMs, cost, parts, changedFirst = [], notes = [] } = incident
  const label = (key: string, values = {}): string => t(`incidents.${key}`, values)
  const [head = '', ...rest] = titledMessagesOf(incident).map(formatMessage)
  const facts = [
    ['report.cluster', `${cluster.name} (${cluster.engine})`],
    ['report.began', dated(sinceMs)],
    ['report.ended', untilMs === null ? label('report.lasts') : `${dated(untilMs)} (${span(untilMs - sinceMs)})`],
    [
      cost.hasNoElections ? 'report.writeless' : cost.hasPrimary ? 'report.noPrimary' : 'report.leaderless',
      cost.leaderlessMs > 0 && cost.leaderlessSinceMs === null ? span(cost.leaderlessMs) : null,
    ],
    ['cause', formatMessage({ key: incident.likelyCause, parameters: {} })],
    [
      'advice',
      adviceKeysOf(incident)
        .map((key) => formatMessage({ key, parameters: {} }))
        .join(' '),
    ],
  ] as const
  const omitted = omittedPartCount(incident)
  const section = (key: string, entries: readonly Pick<IncidentPart, 'atMs' | 'sentence'>[]): string[] => [
    entries.length > 0 ? `## ${label(key)}` : '',
    entries.map(({ atMs, sentence }) => `- ${clock(atMs)} ${escapeMarkdown(formatMessage(sentence))}`).join('\n'),
  ]
  const blocks = [
    `# ${clock(sinceMs)} ${escapeMarkdown(head)}`,
    escapeMarkdown(rest.join(' ')),
    facts
      .flatMap(([key, text]) =>
        text === null ? [] : [`- ${label('report.fact', { name: `**${label(key)}**`, text: escapeMarkdown(text) })}`],
      )
      .join('\n'),
    notes.length > 0 ? `## ${label('notes')}` : '',
    notes.map(({ atMs, by, text }) => `- ${dated(atMs)} ${escapeMarkdown(`${by}: ${text}`)}`).join('\n'),
    ...section('changedFirst', changedFirst),
    ...section('course', parts),
    omitted > 0 ? label('leftOut', { count: omitted }) : '',
  ]
  return `${blocks.filter((block) => block !== '').join('\n\n')}\n`
}

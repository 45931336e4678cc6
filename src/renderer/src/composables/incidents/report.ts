/** An incident as a report in Markdown. Pure. */
import type { Incident } from '../../../../contract/incidents'
import type { Sentence } from '../../../../core/observe'
import { partsLeftOut } from './model'

export interface ReportWords {
  readonly t: (key: string, values: Readonly<Record<string, string | number>>) => string
  readonly say: (sentence: Sentence) => string
  readonly span: (ms: number) => string
  readonly clock: (atMs: number) => string
  /** With date and time zone: the reader may be elsewhere. */
  readonly dated: (atMs: number) => string
}

/** Members choose their names and messages. None of that becomes markup, a link, or a line of its own. */
export const plain = (text: string): string =>
  text
    .replace(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]+/gu, ' ')
    .trim()
    .replace(/[\\`*_[\]<>|#~&$@]|:(?=\/\/)|(?<=www)\.|^[-+=]|(?<=^\d+)[.)]/gi, '\\$&')

export function reportOf(
  incident: Incident,
  cluster: { readonly name: string; readonly engine: string },
  { t, say, span, clock, dated }: ReportWords,
): string {
  const { sinceMs, untilMs, what, cost, parts } = incident
  const word = (key: string, values = {}): string => t(`incidents.${key}`, values)
  const [head = '', ...rest] = what.map(say)
  const facts = [
    ['report.cluster', `${cluster.name} (${cluster.engine})`],
    ['report.began', dated(sinceMs)],
    ['report.ended', untilMs === null ? word('report.lasts') : `${dated(untilMs)} (${span(untilMs - sinceMs)})`],
    [
      cost.hasNoElections ? 'report.writeless' : cost.hasPrimary ? 'report.noPrimary' : 'report.leaderless',
      cost.leaderlessMs > 0 && cost.leaderlessSinceMs === null ? span(cost.leaderlessMs) : null,
    ],
    ['cause', say({ key: incident.likelyCause, parameters: {} })],
    ['advice', say({ key: incident.advice, parameters: {} })],
  ] as const
  const leftOut = partsLeftOut(incident)
  const blocks = [
    `# ${clock(sinceMs)} ${plain(head)}`,
    plain(rest.join(' ')),
    facts
      .flatMap(([key, text]) =>
        text === null ? [] : [`- ${word('report.fact', { name: `**${word(key)}**`, text: plain(text) })}`],
      )
      .join('\n'),
    parts.length > 0 ? `## ${word('course')}` : '',
    parts.map(({ atMs, sentence }) => `- ${clock(atMs)} ${plain(say(sentence))}`).join('\n'),
    leftOut > 0 ? word('leftOut', { count: leftOut }) : '',
  ]
  return `${blocks.filter((block) => block !== '').join('\n\n')}\n`
}

/** Formatters used to render an incident as a Markdown report. */
import { changeCaveats, changeTime, reportedParts, type Incident, type IncidentPart } from '#contract/incidents'
import { deedsOf, formatLasted, incidentFields } from '#contract/judgement-fields'
import type { LocalizedMessage } from '#core/observe'
import { tr } from '../../ui/i18n'
import { omittedPartCount } from './model'

export interface ReportFormatters {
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
  { formatMessage, span, clock, dated }: ReportFormatters,
  nowMs = Date.now(),
): string {
  const { sinceMs, untilMs, judgement, what, changedFirst = [], notes = [] } = incident
  const fact = (name: string, text: string): string => `- ${tr`${`**${name}**`}: ${escapeMarkdown(text)}`}`
  const facts = [
    fact(tr`Cluster`, `${cluster.name} (${cluster.engine})`),
    fact(tr.context('incidents')`Started`, dated(sinceMs)),
    fact(
      tr`Ended`,
      untilMs === null ? tr`ongoing` : `${dated(untilMs)} (${formatLasted(incident, span, formatMessage)})`,
    ),
    ...incidentFields(judgement, nowMs).map(({ label: name, value, detail }) =>
      fact(formatMessage(name), formatMessage(value) + (detail ? ` (${formatMessage(detail)})` : '')),
    ),
    ...(judgement.nextStep ? [fact(tr`What to do`, formatMessage(judgement.nextStep.sentence))] : []),
  ]
  const omitted = omittedPartCount(incident)
  const section = (heading: string, entries: readonly Pick<IncidentPart, 'atMs' | 'sentence'>[]): string[] => [
    entries.length > 0 ? `## ${heading}` : '',
    entries.map(({ atMs, sentence }) => `- ${clock(atMs)} ${escapeMarkdown(formatMessage(sentence))}`).join('\n'),
  ]
  const changes = [
    ...changedFirst.map((each) => `- ${changeTime(each, dated)} ${escapeMarkdown(formatMessage(each.sentence))}`),
    ...changeCaveats(incident).map(({ sentence }) => `- ${escapeMarkdown(formatMessage(sentence))}`),
  ]
  const blocks = [
    `# ${clock(sinceMs)} ${escapeMarkdown(formatMessage(judgement.title))}`,
    facts.join('\n'),
    escapeMarkdown(what.map(formatMessage).join(' ')),
    notes.length > 0 ? `## ${tr`Notes`}` : '',
    notes.map(({ atMs, by, text }) => `- ${dated(atMs)} ${escapeMarkdown(`${by}: ${text}`)}`).join('\n'),
    changes.length > 0 ? `## ${tr`What changed first`}` : '',
    changes.join('\n'),
    ...section(tr`Timeline`, reportedParts(incident)),
    omitted > 0 ? tr`${omitted} more in the event list.` : '',
    ...section(tr.context('incidents')`What was done`, deedsOf(incident)),
  ]
  return `${blocks.filter((block) => block !== '').join('\n\n')}\n`
}

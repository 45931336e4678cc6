/** The post-mortem of an incident in Markdown, for the window and the terminal. */
import { inLanguage, t, type Language, type Text } from '#core/base'
import type { LocalizedMessage } from '#core/observe'
import {
  affectedClusterIds,
  changeCaveats,
  changeTime,
  omittedPartCount,
  reportedParts,
  type Incident,
  type IncidentAccount,
  type IncidentPart,
} from '../incidents'
import { accountFields, deedsOf, formatLasted, incidentFields, type IncidentField } from '../judgement-fields'
import { judgementMessage } from '../judgement-messages'

export interface MarkdownWording {
  readonly language: Language
  readonly formatMessage: (sentence: LocalizedMessage) => string
  readonly span: (ms: number) => string
  readonly clock: (atMs: number) => string
  /** Formats a time with date and time zone, since the reader may be in another zone. */
  readonly dated: (atMs: number) => string
  readonly clusterOf: (clusterId: string) => { readonly name: string; readonly engine?: string }
}

/** Escapes untrusted text, such as member names and messages, so that it cannot become markup, a link or a new line. */
export const escapeMarkdown = (text: string): string =>
  text
    .replace(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]+/gu, ' ')
    .trim()
    .replace(/[\\`*_[\]<>|#~&$@]|:(?=\/\/)|(?<=www)\.|^[-+=]|(?<=^\d+)[.)](?= |$)/gi, '\\$&')

const tableRow = (cells: readonly string[]): string => `| ${cells.map(escapeMarkdown).join(' | ')} |`

export const markdownTable = (headings: readonly string[], rows: readonly (readonly string[])[]): string =>
  [tableRow(headings), `|${' --- |'.repeat(headings.length)}`, ...rows.map(tableRow)].join('\n')

const fieldText = ({ value, detail }: IncidentField, { formatMessage }: MarkdownWording): string =>
  formatMessage(value) + (detail ? ` (${formatMessage(detail)})` : '')

const ACCOUNT_COLUMNS = [
  ['writes', 'field.writes'],
  ['leader', 'field.leader'],
  ['lost-writes', 'field.loss'],
] as const

function accountTable(accounts: readonly IncidentAccount[], wording: MarkdownWording, nowMs: number): string {
  const { language, formatMessage } = wording
  const headings = ACCOUNT_COLUMNS.map(([, key]) => formatMessage(judgementMessage(key)))
  const rows = accounts.map((account) => {
    const fields = accountFields(account, nowMs)
    const cells = ACCOUNT_COLUMNS.map(([id, key]) => {
      const field = fields.find((each) => each.id === id)
      if (!field) return '–'
      // Such as "Some writes stopped".
      const text = fieldText(field, wording)
      return field.label.key === key ? text : inLanguage(t`${formatMessage(field.label)}: ${text}`, language)
    })
    return [account.clusterName, ...cells]
  })
  return markdownTable([inLanguage(t`Cluster`, language), ...headings], rows)
}

function factList(incident: Incident, wording: MarkdownWording, nowMs: number): string {
  const { language, formatMessage, span, dated, clusterOf } = wording
  const { sinceMs, untilMs, judgement, accounts } = incident
  const fact = (name: Text, text: string): string =>
    `- ${inLanguage(t`${`**${inLanguage(name, language)}**`}: ${escapeMarkdown(text)}`, language)}`
  const clusters = affectedClusterIds(incident)
    .map(clusterOf)
    .map(({ name, engine }) => (engine ? `${name} (${engine})` : name))
  // The table of accounts takes the place of outage, leader and loss.
  const fields = incidentFields(judgement, nowMs).toSpliced(1, 2, ...(accounts ? [] : accountFields(incident, nowMs)))
  const end =
    untilMs === null
      ? inLanguage(t`ongoing`, language)
      : `${dated(untilMs)} (${formatLasted(incident, span, formatMessage)})`
  return [
    fact(clusters.length > 1 ? t`Clusters` : t`Cluster`, clusters.join(', ')),
    fact(t.context('incidents')`Started`, dated(sinceMs)),
    fact(t`Ended`, end),
    ...fields.map((field) => fact(formatMessage(field.label), fieldText(field, wording))),
    ...(judgement.nextStep ? [fact(t`What to do`, formatMessage(judgement.nextStep.sentence))] : []),
  ].join('\n')
}

export function incidentMarkdown(incident: Incident, wording: MarkdownWording, nowMs = Date.now()): string {
  const { language, formatMessage, clock, dated, clusterOf } = wording
  const { sinceMs, judgement, what, accounts, dependents, changedFirst = [], notes = [] } = incident
  const escaped = (sentence: LocalizedMessage): string => escapeMarkdown(formatMessage(sentence))
  const section = (heading: Text, items: readonly string[]): string[] =>
    items.length === 0 ? [] : [`## ${inLanguage(heading, language)}`, items.map((item) => `- ${item}`).join('\n')]
  const entry = ({ atMs, clusterId, sentence }: Pick<IncidentPart, 'atMs' | 'clusterId' | 'sentence'>): string =>
    [clock(atMs), dependents && clusterId && `**${escapeMarkdown(clusterOf(clusterId).name)}**`, escaped(sentence)]
      .filter(Boolean)
      .join(' ')
  const omitted = omittedPartCount(incident)
  const blocks = [
    `# ${clock(sinceMs)} ${escaped(judgement.title)}`,
    factList(incident, wording, nowMs),
    accounts ? accountTable(accounts, wording, nowMs) : '',
    escapeMarkdown(what.map(formatMessage).join(' ')),
    ...section(
      t`Notes`,
      notes.map(({ atMs, by, text }) => `${dated(atMs)} ${escapeMarkdown(`${by}: ${text}`)}`),
    ),
    ...section(t`What changed first`, [
      ...changedFirst.map((each) => `${changeTime(each, dated)} ${escaped(each.sentence)}`),
      ...changeCaveats(incident).map(({ sentence }) => escaped(sentence)),
    ]),
    ...section(t`Timeline`, reportedParts(incident).map(entry)),
    omitted > 0 ? inLanguage(t`${omitted} more in the event list.`, language) : '',
    ...section(t.context('incidents')`What was done`, deedsOf(incident).map(entry)),
  ]
  return `${blocks.filter((block) => block !== '').join('\n\n')}\n`
}

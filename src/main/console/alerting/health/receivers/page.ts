/** The text of a message for people, before any service's markup. */
import type { ReportLanguage } from '#contract/incidents'
import type { Severity } from '#contract/receivers'
import { allInLanguage, oneLine, t } from '#core/base'
import { severityOf, type Notification } from './message'

export interface Page {
  /** The same for the start and the end of an incident. */
  readonly key: string
  readonly startsAtMs: number
  readonly status: Severity | 'resolved'
  readonly title: string
  readonly lines: readonly string[]
  readonly link: { readonly url: string; readonly text: string } | null
}

const WORDS = {
  critical: t`Critical`,
  warning: t`Warning`,
  info: t`Info`,
  resolved: t`Resolved`,
  unobserved: t`No longer observed`,
  open: t`Open in Quorate`,
}

/** A whole page stays below the smallest limit of any service: the 4,096 bytes of ntfy. */
const BYTES_MAX = { title: 400, details: 400, line: 1_000 } as const

function clip(text: string, bytesMax: number): string {
  const { read } = new TextEncoder().encodeInto(text, new Uint8Array(bytesMax))
  return read < text.length ? `${text.slice(0, read)}…` : text
}

const utc = (atMs: number): string => `${new Date(atMs).toISOString().slice(0, 19).replace('T', ' ')} UTC`

/** Marks the end of a page as no recovery. `isTitled`: the message gets a title of its own, which then says so. */
export function asUnobserved(notification: Notification, language: ReportLanguage, isTitled: boolean): Notification {
  const { summary = '', situation: _situation, ...others } = notification.letter.annotations
  const prefix = isTitled ? '' : `[${WORDS.unobserved[language]}] `
  const annotations = { ...others, summary: prefix + summary, outcome: 'no-longer-observed' }
  return { ...notification, letter: { ...notification.letter, annotations } }
}

export function toPage({ letter, resolvedAtMs, link }: Notification, language: ReportLanguage): Page {
  const words = allInLanguage(WORDS, language)
  const {
    summary = '',
    incident,
    details = incident,
    fields = '',
    situation,
    clusters,
    description,
    outcome,
  } = letter.annotations
  const step = letter.annotations['next_step']
  const status = resolvedAtMs === null ? severityOf(letter) : 'resolved'
  const start = utc(letter.startsAtMs)
  const span =
    resolvedAtMs === null ? t`Seen by Quorate at ${start}.` : t`Seen by Quorate from ${start} to ${utc(resolvedAtMs)}.`
  return {
    key: `quorate-${letter.fingerprint}`,
    startsAtMs: letter.startsAtMs,
    status,
    title: clip(
      oneLine(
        `[${words[outcome === undefined ? status : 'unobserved']}] ${clusters ? '' : `${letter.labels['cluster'] ?? ''}: `}${summary}`,
      ),
      BYTES_MAX.title,
    ),
    lines: [
      details && clip(details, BYTES_MAX.details),
      ...clip(fields, BYTES_MAX.line).split('\n'),
      step ? t`Next step: ${step}`[language] : resolvedAtMs === null ? description : '',
      clusters ? t`Clusters: ${clusters}`[language] : situation,
      span[language],
    ].flatMap((line) => (line ? [clip(oneLine(line), BYTES_MAX.line)] : [])),
    link: link === null ? null : { url: link, text: words.open },
  }
}

/** Applies a service's escaping to all text that may come from a cluster. */
export const escaped = (page: Page, escape: (text: string) => string): Page => ({
  ...page,
  title: escape(page.title),
  lines: page.lines.map(escape),
})

export const plainText = ({ title, lines, link }: Page): string =>
  [title, ...lines, ...(link ? [link.url] : [])].join('\n')

/** The text of a message for people, before any service's markup. */
import type { ReportLanguage } from '#contract/incidents'
import type { Severity } from '#contract/receivers'
import { oneLine } from '#core/base'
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
  en: {
    critical: 'Critical',
    warning: 'Warning',
    info: 'Info',
    resolved: 'Resolved',
    unobserved: 'No longer observed',
    since: 'Seen by Quorate at {start}.',
    until: 'Seen by Quorate from {start} to {end}.',
    open: 'Open in Quorate',
  },
  'zh-CN': {
    critical: '严重',
    warning: '警告',
    info: '提示',
    resolved: '已恢复',
    unobserved: '不再观测',
    since: 'Quorate 发现于 {start}。',
    until: 'Quorate 发现于 {start}，结束于 {end}。',
    open: '在 Quorate 中打开',
  },
} as const

/** A whole page stays below the smallest limit of any service: the 4,096 bytes of ntfy. */
const BYTES_MAX = { title: 400, diagnosis: 400, line: 1_000 } as const

function clip(text: string, bytesMax: number): string {
  const { read } = new TextEncoder().encodeInto(text, new Uint8Array(bytesMax))
  return read < text.length ? `${text.slice(0, read)}…` : text
}

const utc = (atMs: number): string => `${new Date(atMs).toISOString().slice(0, 19).replace('T', ' ')} UTC`

/** Marks the end of a page as no recovery. `isTitled`: the message gets a title of its own, which then says so. */
export function asUnobserved(notification: Notification, language: ReportLanguage, isTitled: boolean): Notification {
  const { summary = '', situation: _situation, ...others } = notification.letter.annotations
  const prefix = isTitled ? '' : `[${WORDS[language].unobserved}] `
  const annotations = { ...others, summary: prefix + summary, outcome: 'no-longer-observed' }
  return { ...notification, letter: { ...notification.letter, annotations } }
}

export function toPage({ letter, resolvedAtMs, link }: Notification, language: ReportLanguage): Page {
  const words = WORDS[language]
  const { summary = '', diagnosis, details, situation, description, outcome } = letter.annotations
  const status = resolvedAtMs === null ? severityOf(letter) : 'resolved'
  const span = (resolvedAtMs === null ? words.since : words.until.replace('{end}', utc(resolvedAtMs))).replace(
    '{start}',
    utc(letter.startsAtMs),
  )
  return {
    key: `quorate-${letter.fingerprint}`,
    startsAtMs: letter.startsAtMs,
    status,
    title: clip(
      oneLine(
        `[${words[outcome === undefined ? status : 'unobserved']}] ${letter.labels['cluster'] ?? ''}: ${summary}`,
      ),
      BYTES_MAX.title,
    ),
    lines: [
      diagnosis && clip(diagnosis, BYTES_MAX.diagnosis),
      details,
      situation,
      resolvedAtMs === null ? description : '',
      span,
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

/**
 * Prometheus' text format 0.0.4 and OpenMetrics 1.0.0. Every metric is a gauge, so the two differ only in their end.
 * Pure.
 */
import { isUnknown, type Measured } from '../../../core/observation'

export type Labels = Readonly<Record<string, string>>
/** A value that is not known gives no line. */
export type Line = readonly [labels: Labels, value: Measured<number | bigint | boolean> | null | undefined]

export interface Family {
  readonly name: string
  readonly help: string
  readonly lines: readonly Line[]
}

export const CONTENT_TYPES = {
  text: 'text/plain; version=0.0.4; charset=utf-8',
  open: 'application/openmetrics-text; version=1.0.0; charset=utf-8',
} as const
export type Format = keyof typeof CONTENT_TYPES

const LABEL_CHARACTERS_MAX = 300

/** OpenMetrics if the client names it, and likes the text format no better. */
export function formatFor(accept = ''): Format {
  const weightOf = (type: RegExp): number =>
    Math.max(
      0,
      ...accept
        .toLowerCase()
        .split(',')
        .filter((each) => type.test(each))
        .map((each) => Number(/;\s*q=([\d.]+)/.exec(each)?.[1] ?? 1) || 0),
    )
  const open = weightOf(/^\s*application\/openmetrics-text\s*(;|$)/)
  return open > 0 && open >= weightOf(/^\s*text\/plain\s*(;|$)/) ? 'open' : 'text'
}

/** Control characters and halves of characters would end a scrape; the formats can escape only the line feed. */
const escaped = (text: string): string =>
  text
    .slice(0, LABEL_CHARACTERS_MAX)
    .replace(/["\\]/g, '\\$&')
    .replaceAll('\n', '\\n')
    .replace(/[\p{Cc}\p{Cs}]/gu, '\uFFFD')

function textOf({ name, help, lines }: Family): string {
  // One series twice would fail the whole scrape, and members choose their own names.
  const series = new Map<string, string>()
  for (const [labels, value] of lines) {
    if (value === null || value === undefined || isUnknown(value) || !Number.isFinite(Number(value))) continue
    const key = Object.entries(labels)
      .flatMap(([label, text]) => (text === '' ? [] : `${label}="${escaped(text)}"`))
      .join(',')
    if (!series.has(key))
      series.set(key, `${name}${key === '' ? '' : `{${key}}`} ${typeof value === 'boolean' ? Number(value) : value}\n`)
  }
  return series.size === 0 ? '' : `# HELP ${name} ${help}\n# TYPE ${name} gauge\n${[...series.values()].join('')}`
}

export const exposition = (families: readonly Family[], format: Format): string =>
  families.map(textOf).join('') + (format === 'open' ? '# EOF\n' : '')

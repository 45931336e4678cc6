/**
 * The Prometheus text format 0.0.4 and OpenMetrics 1.0.0. A metric is a counter if its name ends in `_total`, and
 * otherwise a gauge. Pure.
 */
import { isUnknown, type Measured } from '#core/observation'

export type Labels = Readonly<Record<string, string>>
/** One sample. An unknown value is omitted from the output. */
export type MetricSample = readonly [labels: Labels, value: Measured<number | bigint | boolean> | null | undefined]

export interface MetricFamily {
  readonly name: string
  readonly help: string
  readonly lines: readonly MetricSample[]
}

export const CONTENT_TYPES = {
  text: 'text/plain; version=0.0.4; charset=utf-8',
  open: 'application/openmetrics-text; version=1.0.0; charset=utf-8',
} as const
export type Format = keyof typeof CONTENT_TYPES

const LABEL_CHARACTERS_MAX = 300

/** Chooses OpenMetrics if the client accepts it with at least the weight of the text format. */
export function negotiateFormat(accept = ''): Format {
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

/** Control characters and lone surrogates would fail a scrape, and the formats can escape only the line feed. */
const escapeLabel = (text: string): string =>
  text
    .slice(0, LABEL_CHARACTERS_MAX)
    .replace(/["\\]/g, '\\$&')
    .replaceAll('\n', '\\n')
    .replace(/[\p{Cc}\p{Cs}]/gu, '\uFFFD')

interface FormattedFamily extends Pick<MetricFamily, 'name' | 'help'> {
  /** By labels. A duplicate series would fail the whole scrape, and members choose their own names. */
  readonly series: Map<string, string>
}

function addSeries({ name, series }: FormattedFamily, lines: readonly MetricSample[]): void {
  for (const [labels, value] of lines) {
    if (value === null || value === undefined || isUnknown(value) || !Number.isFinite(Number(value))) continue
    const key = Object.entries(labels)
      .flatMap(([label, text]) => (text === '' ? [] : `${label}="${escapeLabel(text)}"`))
      .join(',')
    if (!series.has(key))
      series.set(key, `${name}${key === '' ? '' : `{${key}}`} ${typeof value === 'boolean' ? Number(value) : value}\n`)
  }
}

function formatFamily({ name, help, series }: FormattedFamily, format: Format): string {
  const type = name.endsWith('_total') ? 'counter' : 'gauge'
  const family = format === 'open' ? name.replace(/_total$/, '') : name
  return series.size === 0 ? '' : `# HELP ${family} ${help}\n# TYPE ${family} ${type}\n${[...series.values()].join('')}`
}

/** The text of one scrape, built in steps. A family may be added several times, with further series. */
export class Exposition {
  readonly #families = new Map<string, FormattedFamily>()

  add(families: readonly MetricFamily[]): this {
    for (const { name, help, lines } of families) {
      const family = this.#families.get(name) ?? { name, help, series: new Map<string, string>() }
      this.#families.set(name, family)
      addSeries(family, lines)
    }
    return this
  }

  *parts(format: Format): Iterable<string> {
    for (const family of this.#families.values()) yield formatFamily(family, format)
    if (format === 'open') yield '# EOF\n'
  }
}

/** PromQL for what an engine's members export. Pure. */
import type { ExpectedMember } from '../../../core/observation'
import type { Exported, ExportedFigure } from '../engines/exported'
import { LIMITS } from './limits'

/** What is asked about: these members of this engine, among the series that the selector picks. */
export interface Subject {
  readonly exported: Exported
  readonly members: readonly ExpectedMember[]
  readonly selector: string
}

const TARGET = 'job, instance'

/** What a label may call the member. */
export const aliasesOf = ({ id, name, endpoint }: ExpectedMember): readonly string[] =>
  [
    ...new Set([
      id,
      name,
      endpoint,
      endpoint.replace(/^127\.0\.0\.1:/, 'localhost:'),
      endpoint.replace(/^localhost:/, '127.0.0.1:'),
    ]),
  ].filter((each) => each !== '')

const picked = (metric: string, { selector }: Subject, where = ''): string =>
  `${metric}{${[selector.replace(/^\{|\}$/g, ''), where].filter((each) => each !== '').join(',')}}`
const duration = (ms: number): string => `[${Math.ceil(ms / 1_000)}s]`

/** 1 for each target that is a member. With `overMs`: that was one at some time of so long a stretch. */
export function identityQuery(subject: Subject, overMs = 0): string {
  const { metric, labels } = subject.exported.identity
  // Members choose their names, so each character that means something to RE2 or to PromQL is escaped.
  const pattern = JSON.stringify(
    subject.members
      .flatMap(aliasesOf)
      .map((each) => each.replace(/\p{Cs}/gu, '\uFFFD').replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'))
      .join('|'),
  )
  const each = labels
    .map((label) => picked(metric, subject, `${label}=~${pattern}`))
    .map((series) => (overMs > 0 ? `last_over_time(${series}${duration(overMs)})` : series))
  return `group by (${[...new Set(['job', 'instance', ...labels])].join(', ')}) (${each.join(' or ')})`
}

/**
 * Prometheus joins values and members itself. So the answer holds no other cluster, and a member may have moved to
 * another address.
 */
const ofMembers = (values: string, subject: Subject, overMs = 0): string =>
  `(${values}) * on (${TARGET}) group_right () ${identityQuery(subject, overMs)}`

/**
 * The peak of each step, as the console's own charts show it. With `isInstant` a gauge is read at the step, so that two
 * gauges can be compared.
 */
export function figureQuery(
  { metric, where, as }: ExportedFigure,
  subject: Subject,
  stepMs: number,
  isInstant = false,
): string {
  const series = picked(metric, subject, where)
  const window = duration(Math.max(stepMs, LIMITS.rateWindowMsMin))
  if (typeof as === 'object')
    return ofMembers(
      `1000 * histogram_quantile(${as.percentile}, sum by (${TARGET}, le) (rate(${series}${window})))`,
      subject,
    )
  const gauge = isInstant || stepMs < LIMITS.rateWindowMsMin ? series : `max_over_time(${series}${window})`
  return ofMembers(
    `sum by (${TARGET}) (${as === undefined ? gauge : as === 'per-second' ? `rate(${series}${window})` : `round(increase(${series}[1h]))`})`,
    subject,
  )
}

/** A series for each member that has exported the metric in the last `overMs`. */
export const presenceQuery = ({ metric, where }: ExportedFigure, subject: Subject, overMs: number): string =>
  ofMembers(
    `group by (${TARGET}) (last_over_time(${picked(metric, subject, where)}${duration(overMs)}))`,
    subject,
    overMs,
  )

/** The output of `quorate check`: text, or JSON as in docs/reference/json.md. */
import {
  describeOperation,
  timeline,
  type ConsistencyReport,
  type History,
  type LinearizabilityReport,
  type Operation,
  type TransactionReport,
  type Value,
} from '#managed/core/checker'
import { toPublicJson } from '#core/base'
import type { CheckRun, StopReason } from './run-check'

export interface PrintOptions {
  readonly json: boolean
  readonly draw: boolean
  /** The width of timelines, in characters. */
  readonly columns: number
}

type Report = LinearizabilityReport | TransactionReport

export const REASONS: Readonly<Record<Exclude<StopReason, null> | 'memory', string>> = {
  interrupted: 'it was interrupted',
  budget: 'the time ran out (--budget-seconds)',
  memory: 'the memory ran out',
}

function reasonOf({ report, stopped }: CheckRun<Report>): string | null {
  if (report.verdict !== 'inconclusive') return null
  if ('reason' in report && report.reason !== null) return report.reason
  return stopped === null ? 'the memory that a search may use ran out' : REASONS[stopped]
}

const finite = (value: number): number | null => (Number.isFinite(value) ? value : null)

const operationJson = ({
  process,
  f,
  key,
  input,
  output,
  outcome,
  line,
  invoked,
  completed,
  invokedAt,
  completedAt,
}: Operation): Record<string, unknown> => ({
  process,
  f,
  key,
  value: input,
  result: output,
  type: outcome === 'unknown' ? 'info' : outcome,
  line,
  invoked,
  completed: finite(completed),
  time: invokedAt,
  completedTime: completedAt,
})

export function reportJson(checkRun: CheckRun<Report>): string {
  const { report, milliseconds } = checkRun
  const { verdict, model, operations, unknown, failed } = report
  const head = {
    version: 1,
    verdict,
    model,
    operations,
    unknown,
    failed,
    seconds: Math.round(milliseconds) / 1_000,
    reason: reasonOf(checkRun),
  }
  if (report.model === 'list-append') {
    const anomalies = report.anomalies.map(({ name, count, because, operations: shown }) => ({
      name,
      count,
      because,
      operations: shown.map(operationJson),
    }))
    return toPublicJson({ ...head, consistency: report.isolation, anomalies }, 2)
  }
  const { partitions, undecided, steps, methods, failure } = report
  return toPublicJson(
    {
      ...head,
      keys: partitions,
      undecidedKeys: undecided,
      steps,
      methods,
      failure:
        failure === null
          ? null
          : {
              key: failure.key,
              sentence: failure.sentence,
              possible: failure.possible,
              operation: failure.culprit === null ? null : operationJson(failure.culprit),
              linearizablePrefix: failure.prefix,
              smallest: failure.smallest.map(operationJson),
              isMinimal: failure.isMinimal,
            },
      weaker: checkRun.weaker.map(({ check, verdict: each, sentence, evidence }) => ({
        check,
        verdict: each,
        sentence,
        operations: evidence.map(operationJson),
      })),
    },
    2,
  )
}

const pluralize = (value: number, one: string, many = `${one}s`): string =>
  `${value.toLocaleString('en')} ${value === 1 ? one : many}`
const ISOLATION_LABELS = {
  'strict-serializable': 'strictly serializable',
  serializable: 'serializable',
  'snapshot-isolation': 'snapshot isolation',
} as const
const VERDICT_SYMBOLS = {
  linearizable: '✓',
  'not-linearizable': '✗',
  ok: '✓',
  violated: '✗',
  inconclusive: '?',
} as const

export function headline({ report, milliseconds }: CheckRun<Report>): string {
  const { verdict, model, operations, unknown, failed } = report
  const guarantee = report.model === 'list-append' ? ISOLATION_LABELS[report.isolation] : 'linearizable'
  const labels = { linearizable: guarantee, 'not-linearizable': `not ${guarantee}`, inconclusive: 'inconclusive' }
  const incomplete = [
    unknown > 0 ? `${pluralize(unknown, 'of unknown outcome', 'of unknown outcome')}` : '',
    failed > 0 ? `${failed.toLocaleString('en')} failed` : '',
  ]
  const details = incomplete.filter((each) => each !== '').join(', ')
  const keys =
    report.model === 'list-append' || report.partitions < 2 ? '' : ` on ${pluralize(report.partitions, 'key')}`
  return `${VERDICT_SYMBOLS[verdict]} ${labels[verdict]}: ${model}, ${pluralize(operations, 'operation')}${details === '' ? '' : ` (${details})`}${keys}, ${(milliseconds / 1_000).toFixed(2)} s`
}

function failureLines({ failure }: LinearizabilityReport, printOptions: PrintOptions): string[] {
  if (failure === null) return []
  const { sentence, prefix, smallest, isMinimal, culprit } = failure
  const until =
    culprit === null ? '' : ` It ends where process ${String(culprit.process)} receives the outcome of ${culprit.f}.`
  const lines = ['', sentence]
  if (smallest.length === 0) return lines
  if (prefix !== null)
    lines.push(
      `The longest linearizable prefix of this key has ${pluralize(prefix.events, 'event')}, with ${pluralize(prefix.operations, 'completed operation')}.${until}`,
    )
  lines.push(
    '',
    `Smallest failing part, ${pluralize(smallest.length, 'operation')}${isMinimal ? '' : ' (it may not be the smallest: the search for it was cut short)'}:`,
    '',
  )
  return [...lines, ...partLines(smallest, culprit, printOptions)]
}

function partLines(part: readonly Operation[], culprit: Operation | null, { draw, columns }: PrintOptions): string[] {
  const isLong = part.length > LISTED_MAX
  const lines =
    draw && !isLong ? timeline(part, culprit, columns - 2) : part.slice(0, LISTED_MAX).map(describeOperation)
  return [...lines, ...(isLong ? [`… and ${pluralize(part.length - LISTED_MAX, 'more operation')}`] : [])].map((line) =>
    line === '' ? '' : `  ${line}`,
  )
}

const LISTED_MAX = 60

/** One line for each weaker guarantee. */
function weakerLines(weaker: CheckRun<Report>['weaker']): string[] {
  if (weaker.length === 0) return []
  return [
    '',
    'Of weaker guarantees:',
    ...weaker.map(
      ({ check, verdict, sentence }) =>
        `  ${VERDICT_SYMBOLS[verdict]} ${check.replaceAll('-', ' ')}${sentence === null ? '' : `: ${sentence}`}`,
    ),
  ]
}

function anomalyLines({ anomalies }: TransactionReport, { draw, columns }: PrintOptions): string[] {
  return anomalies.flatMap(({ name, count, because, operations }) => [
    '',
    `${name}${count > 1 ? `, found ${pluralize(count, 'time')}` : ''}:`,
    ...because.map((each) => `  ${each}`),
    ...(draw ? ['', ...timeline(operations, null, columns - 2).map((line) => (line === '' ? '' : `  ${line}`))] : []),
  ])
}

export function reportText(checkRun: CheckRun<Report>, printOptions: PrintOptions): string {
  const { report } = checkRun
  const reason = reasonOf(checkRun)
  const undecided =
    report.model === 'list-append' || report.undecided.length === 0
      ? ''
      : ` Undecided: ${report.partitions === 1 ? 'the whole history' : keys(report.undecided)}.`
  return [
    headline(checkRun),
    ...(reason === null ? [] : [`  No verdict: ${reason}.${undecided}`]),
    ...(report.model === 'list-append'
      ? anomalyLines(report, printOptions)
      : [...failureLines(report, printOptions), ...weakerLines(checkRun.weaker)]),
  ].join('\n')
}

function keys(all: readonly Value[]): string {
  const names = all.slice(0, 5).map((each) => toPublicJson(each))
  return `${names.join(', ')}${all.length > names.length ? ` and ${pluralize(all.length - names.length, 'more key')}` : ''}`
}

/** Formats a check that was ended before its verdict. `operations` is null if the history was not parsed yet. */
export function abandonedReport(
  { model, json }: { readonly model: string; readonly json: boolean },
  operations: number | null,
  milliseconds: number,
  reason: string,
): string {
  const seconds = Math.round(milliseconds) / 1_000
  if (json)
    return toPublicJson(
      {
        version: 1,
        verdict: 'inconclusive',
        model,
        operations,
        unknown: null,
        failed: null,
        seconds,
        reason,
        failure: null,
      },
      2,
    )
  const size = operations === null ? 'while parsing the history' : pluralize(operations, 'operation')
  return `? inconclusive: ${model}, ${size}, ${seconds.toFixed(2)} s\n  No verdict: ${reason}.`
}

/** Formats the verdict on a guarantee other than single-object linearizability or an isolation level. */
export function guaranteeReport(
  { check, verdict, sentence, evidence }: ConsistencyReport,
  model: string,
  { operations }: History,
  milliseconds: number,
  printOptions: PrintOptions,
): string {
  const count = (outcome: Operation['outcome']): number => operations.filter((each) => each.outcome === outcome).length
  const seconds = Math.round(milliseconds) / 1_000
  if (printOptions.json) {
    return toPublicJson(
      {
        version: 1,
        verdict,
        model,
        consistency: check,
        operations: operations.length,
        unknown: count('unknown'),
        failed: count('fail'),
        seconds,
        reason: verdict === 'inconclusive' ? sentence : null,
        failure: verdict === 'violated' ? { sentence, smallest: evidence.map(operationJson) } : null,
      },
      2,
    )
  }
  return [
    `${VERDICT_SYMBOLS[verdict]} ${check} is ${{ ok: 'kept', violated: 'broken', inconclusive: 'undecided' }[verdict]}: ${model}, ${pluralize(operations.length, 'operation')}, ${seconds.toFixed(2)} s`,
    ...(sentence === null ? [] : ['', sentence]),
    ...(evidence.length === 0 ? [] : ['', 'These operations show it:', '', ...partLines(evidence, null, printOptions)]),
  ].join('\n')
}

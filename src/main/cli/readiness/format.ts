/** Readiness and parameters as text. */
import {
  HOST_ACCESS_GRANT,
  remedyOf,
  type Failover,
  type FindingPlan,
  type ReadinessFinding,
  type Parameters,
  type Readiness,
  type Unchecked,
} from '#contract/readiness'
import { commandLine } from '#contract/receivers'
import { oneLine } from '#core/base'
import { screenColumns, isFitted, verbatim } from '../../terminal/screen'
import { cut, wrapped } from '../../terminal/wrap'
import { tableLines } from '../columns'
import { pasteable } from '../pasteable'
import { bySeverity } from '../tones'

const VALUE_MAX = 60

const brief = (value: string | null): string => (!value ? "''" : isFitted() ? cut(value, VALUE_MAX) : value)
const indented = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`)
const labelled = (label: string, text: string | null): string[] =>
  text
    ? text
        .split('\n')
        .flatMap((line, at) =>
          wrapped(verbatim((at === 0 ? label : '').padEnd(8)) + oneLine(line), 8, screenColumns() - 2),
        )
    : []

function failoverLines({ leader, headline, duration, candidates }: Failover): string[] {
  const rows = candidates.map(({ name, verdict, excludedBy, mayBeChosen, loss, differences }) => [
    name,
    verdict === 'excluded'
      ? `excluded${excludedBy ? ` (${excludedBy})` : ''}`
      : mayBeChosen
        ? verdict
        : `${verdict}, not preferred`,
    verdict === 'excluded' ? '-' : loss.en,
    differences.join(', ') || '-',
  ])
  const time =
    duration && ` Writes would stop for ${duration.minMs / 1_000} to ${duration.maxMs / 1_000} s (${duration.basis}).`
  return [
    oneLine(`If ${leader} failed now: ${headline.en}.${time ?? ''}`),
    ...(rows.length === 0
      ? []
      : tableLines([
          ['', 'CANDIDATE', 'VERDICT', 'WOULD LOSE', 'DIFFERENT AFTERWARDS'],
          ...rows.map((row) => ['', ...row]),
        ])),
  ]
}

function planCommand(cluster: string, plan: FindingPlan): string {
  const words = plan.verb === 'set' ? plan.input.settings.map(({ name, value }) => `${name}=${value}`) : ['--all']
  return pasteable(commandLine(['quorate', 'plan', cluster, plan.verb, ...words]))
}

function findingLines(finding: ReadinessFinding, cluster: string): string[] {
  const { code, severity, title, consequence, values, plan, source, accepted } = finding
  const { hasCommand, text } = remedyOf(finding)
  const heading = oneLine(
    `${accepted ? 'ACCEPTED' : bySeverity(severity, severity.toUpperCase())} ${code}: ${title.en}.`,
  )
  if (accepted) return [heading, ...indented(labelled('Reason', accepted.reason))]
  const listed = [...Map.groupBy(values, ({ name }) => name)].map(([name, all]) => {
    const groups = [...Map.groupBy(all, ({ value }) => value)].map(([value, same]) =>
      [same.map(({ member }) => member).join(', '), brief(value)].filter(Boolean).join(' = '),
    )
    return `${name}: ${groups.join('; ')}`
  })
  return [
    heading,
    ...indented([
      oneLine(`${consequence.en}.`),
      ...labelled('Values', listed.join('\n')),
      ...labelled(hasCommand ? 'Fix' : 'Advice', hasCommand ? verbatim(text.en) : text.en),
      ...labelled('Plan', plan ? planCommand(cluster, plan) : null),
      ...labelled('Source', source),
    ]),
  ]
}

const uncheckedLines = ({ title, members, reason, grant }: Unchecked, cluster: string): string[] => [
  ...wrapped(oneLine(`NOT CHECKED ${title.en}${members.length > 0 ? ` on ${members.join(', ')}` : ''}: ${reason}`), 2),
  ...indented(
    labelled(
      'Needs',
      grant === HOST_ACCESS_GRANT
        ? pasteable(commandLine(['quorate', 'cluster', 'service', cluster, '--detect']))
        : grant && verbatim(grant),
    ),
  ),
]

export function formatReadiness(name: string, { failovers, findings, unchecked, passed }: Readiness): string {
  const open = findings.filter(({ accepted }) => !accepted).length
  const counts = `${open} open, ${findings.length - open} accepted, ${unchecked.length} not checked, ${passed} passed`
  return [
    [`${name}: ${counts}`],
    ...failovers.map(failoverLines),
    ...findings.map((each) => findingLines(each, name)),
    ...unchecked.map((each) => uncheckedLines(each, name)),
  ]
    .map((lines) => lines.join('\n'))
    .join('\n\n')
}

export function formatParameters({ members, rows }: Parameters, isComplete: boolean): string {
  const shown = rows.filter(({ status, severity }) => isComplete || status === 'differs' || severity !== null)
  const columns = [...members.entries()].filter(([at]) => shown.some(({ values }) => values[at]))
  const table = tableLines([
    ['PARAMETER', 'STATUS', ...columns.map(([, { name, isLeader }]) => (isLeader ? `${name} (leader)` : name))],
    ...shown.map(({ name, status, severity, values }) => [
      name,
      severity ?? status,
      ...columns.map(([at]) => {
        const { value, saved } = values[at] ?? {}
        return value === undefined ? '-' : brief(value) + (saved === undefined ? '' : ` (saved: ${brief(saved)})`)
      }),
    ]),
  ])
  return [
    ...(shown.length > 0
      ? table
      : [rows.length > 0 ? 'No significant differences were found.' : 'No parameters were read.']),
    ...(shown.length < rows.length
      ? [`${rows.length - shown.length} more parameters are equal or differ by design. Use --all to list them.`]
      : []),
    ...members.flatMap(({ name, error }) =>
      error === null ? [] : oneLine(`Could not read the parameters of ${name}: ${error}`),
    ),
  ].join('\n')
}

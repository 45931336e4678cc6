/** Formats consumer groups as text tables. */
import { formatCount, formatDuration, type ConsumerGroupRow, type ConsumerGroups } from '#core/observe'
import { formatInEnglish } from '#console/engines/messages'
import { tableLines } from './columns'

const count = (value: number | null): string => (value === null ? '?' : formatCount(value))
const span = (ms: number): string => (ms === 0 ? '-' : formatDuration(ms))
const rest = (more: number): string[] => (more > 0 ? [`… and ${formatCount(more)} more.`] : [])

export const consumerGroupLines = ({ rows, omitted, silent }: ConsumerGroups, limit = rows.length): string[] => [
  ...(rows.length === 0
    ? [
        `No consumer group is visible.${silent.length > 0 ? '' : ' Listing consumer groups requires permission to describe groups.'}`,
      ]
    : tableLines(
        [
          ['CONSUMER GROUP', 'STATE', 'MEMBERS', 'PARTITIONS', 'LAG', 'TREND', 'NO COMMIT FOR', 'COORDINATOR', 'ISSUE'],
          ...rows
            .slice(0, limit)
            .map(({ trendPerSecond: trend, issue, ...row }) => [
              row.name,
              row.state,
              count(row.members),
              count(row.partitionCount),
              (row.isLowerBound && row.lag !== null ? '≥ ' : '') + count(row.lag),
              trend === null ? '?' : `${trend > 0 ? '+' : ''}${trend}/s`,
              span(row.stillForMs),
              row.coordinator,
              issue ? formatInEnglish({ key: `rule.${issue.code}`, parameters: {} }) : '',
            ]),
        ],
        ['COORDINATOR', 'PARTITIONS', 'MEMBERS', 'NO COMMIT FOR', 'TREND'],
      )),
  ...rest(omitted + Math.max(0, rows.length - limit)),
  ...(silent.length > 0
    ? [`Any consumer groups still coordinated by ${silent.join(', ')} are missing from this list.`]
    : []),
]

export const consumedPartitionLines = ({ partitions, partitionCount }: ConsumerGroupRow): string[] => [
  ...tableLines(
    [
      ['PARTITION', 'COMMITTED', 'END', 'LAG', 'NO COMMIT FOR', 'CONSUMER'],
      ...partitions.map(({ id, committed, end, lag, stillForMs, consumer }) => [
        id,
        String(committed ?? '-'),
        String(end ?? '?'),
        count(lag),
        span(stillForMs),
        consumer ?? '-',
      ]),
    ],
    ['END', 'COMMITTED'],
  ),
  ...rest(partitionCount - partitions.length),
]

/**
 * Chart lines and values for metric rows. Descendant charts share one crosshair and one time range, which is frozen
 * while they are inspected.
 */
import { computed, shallowRef, watch, type Ref } from 'vue'
import { lagText } from '#contract/activity-fields'
import { t } from '#core/base'
import { isUnknown, knownOr, unknown, type Measured, type UnknownReason } from '#core/observation'
import { LAG_HISTORY_METRICS, lagHistoryOf, lagsOf, leaderOf, replicationLagOf } from '#core/observe'
import { findLabel, labelIn, tr, translate } from '../../ui/i18n'
import { UNKNOWN_REASONS } from '../../ui/labels'
import { highestOf, pointAt, highestWithoutOutliers, type ChartPoint, type ChartSeries } from '../charts/points'
import type { TimeRange } from '../charts/range'
import { roundCeiling } from '../charts/scale'
import { provideCrosshair } from '../charts/useCrosshair'
import { useMemberStyle } from '../charts/useMemberStyle'
import { useSeries } from '../charts/useSeries'
import { useFormat } from '../format/format'
import { useClusterMoment, useDerivation } from '../moments/moments'
import { useStable, useStableList } from '../moments/useStable'
import { TIME_LIMITS, useTime } from '../time/time'
import { aggregateLine, isUnreported, lagPointsOf, lagValueOf, pointsOf, valueOf } from './model'
import { CERTIFICATE_ROW, unitOf, type MetricRow } from './rows'
import { useLagText } from './useLagText'

const HEALTH_ROW_LABELS = {
  lag: t`Replication lag`,
  'lag-entries': t.context('health')`Replication lag, in entries`,
  flush: t`Disk flush`,
  commit: t.context('health')`Commit`,
  requests: t.context('health')`Requests`,
  pending: t`Proposals pending`,
  failed: t`Proposals failed`,
  leaders: t`Leader changes`,
  answer: t`Response time`,
  memory: t`Memory`,
  files: t`File descriptors`,
  clock: t`Clock offset`,
  database: t`Database`,
  certificate: t`Certificate expiry`,
  snapshot: t`Snapshot age`,
}

const HEALTH_HINTS = {
  lag: t`how far a replica is behind; “about” is timed by Quorate’s polls`,
  flush: t`log fsync latency`,
  commit: t`commit latency, on the same scale as disk flush`,
  requests: t`per second, including requests from monitoring and other members`,
  pending: t`not yet committed`,
  failed: t`rejected or timed out`,
  leaders: t`per hour, as counted by each member`,
  answer: t`measured by the console’s polls`,
  memory: t`resident`,
  files: t`open files and sockets`,
  clock: t`lower bound, relative to this computer`,
  database: t`size on disk`,
  certificate: t`time left`,
  snapshot: t`age of the member’s own snapshot, not of a backup`,
}

const HEALTH_NONE_LABELS = {
  flush: t`Unknown: no recent write to measure.`,
  commit: t`Unknown: no recent commit to measure.`,
  snapshot: t`Unknown: no snapshot has been seen yet.`,
  certificate: t`Unknown: the connection does not use TLS.`,
  stopped: t`The cluster is stopped.`,
}

/** Points per line and in total; a response must fit the message size limit. */
const LIMITS = { pointsMin: 2, pointsMax: 300, allPointsMax: 24_000 } as const
/** A certificate valid for more than a thousand years is shown as never expiring. */
const NO_EXPIRY_MS = 1_000 * 365 * 86_400_000

export interface Cell {
  readonly nodeId: string
  readonly name: string
  readonly value: Measured<number>
  /** Of a lag, which says more than its value. */
  readonly text?: string
  /** The last value of a member that is unreachable now. */
  readonly last: ChartPoint | undefined
  /** The rule of this metric has an issue about the member. */
  readonly isHigh: boolean
}

/**
 * Live charts advance only when the change is visible: by one point's width, and at most on every second clock tick.
 */
const isNear = (one: TimeRange, other: TimeRange, everyMs: number): boolean =>
  Math.max(Math.abs(one.fromMs - other.fromMs), Math.abs(one.toMs - other.toMs)) <
  Math.max(everyMs, (other.toMs - other.fromMs) / LIMITS.pointsMax) - TIME_LIMITS.tickMs / 2

/**
 * Returns the members with the fields that colour their lines. The result retains its identity while those are
 * unchanged, so that charts are not redrawn on every observation.
 */
function useChartMembers(clusterId: string) {
  const derivation = useDerivation(clusterId)
  const styleOf = useMemberStyle(clusterId)
  const members = useStableList(() => derivation.value?.topology.nodes ?? [], ['id', 'name', 'stale', 'reachability'])
  const issues = useStableList(() => derivation.value?.issues ?? [], ['nodeId', 'code'])
  // In a sharded cluster the members' roles are those of the configuration group.
  const leaderId = computed(() =>
    derivation.value?.shards
      ? derivation.value.shards.configuration.leaderId
      : derivation.value
        ? leaderOf(derivation.value)
        : null,
  )
  return useStable(() =>
    members.value.map(({ id, name, stale, reachability }) => ({
      id,
      ...styleOf(id),
      name,
      stale,
      reachability,
      leads: leaderId.value === id,
      issues: issues.value.filter(({ nodeId }) => nodeId === id).map(({ code }): string => code),
    })),
  )
}

/** Returns the rows that some member reports. The result is unchanged while no member is reachable. */
export function useReportedRows(clusterId: string, rows: () => readonly MetricRow[]) {
  const { moment } = useClusterMoment(clusterId)
  /**
   * Engine metrics reported at least once. One that only a primary reports is missing during a failover, when its chart
   * matters most.
   */
  const seen = new Set<string>()
  const omittedIds = computed<string>((before = '') =>
    rows()
      .filter(({ id, metric, own }) => {
        const isMissing = isUnreported(metric, moment.value?.observations ?? [])
        if (own && isMissing === false) seen.add(id)
        return !seen.has(id) && (isMissing ?? before.split(' ').includes(id))
      })
      .map(({ id }) => id)
      .join(' '),
  )
  return computed(() => rows().filter(({ id }) => !omittedIds.value.split(' ').includes(id)))
}

/** With more than `linesMax` members only some get lines: the leader first, then those with issues. */
export function useMemberMetrics(
  clusterId: string,
  rows: Readonly<Ref<readonly MetricRow[]>>,
  requestedRange: Readonly<Ref<TimeRange>>,
  { everyMs = (): number => 0, linesMax = (): number => Infinity } = {},
) {
  const time = useTime()
  const { moment } = useClusterMoment(clusterId)
  const derivation = useDerivation(clusterId)
  const crosshair = provideCrosshair()
  const range = computed<TimeRange>((before) =>
    before &&
    (crosshair.value !== null ||
      (time.isLive && isNear(before, requestedRange.value, Math.max(2 * TIME_LIMITS.tickMs, everyMs()))))
      ? before
      : requestedRange.value,
  )
  const members = useChartMembers(clusterId)
  const isSample = computed(() => members.value.length > linesMax())
  const charted = computed(() =>
    isSample.value
      ? members.value
          .toSorted((one, other) => Number(other.leads) - Number(one.leads) || other.issues.length - one.issues.length)
          .slice(0, linesMax())
      : members.value,
  )
  const metrics = computed(() => [
    'up' as const,
    ...rows.value.flatMap(({ metric, lag }) => (lag ? LAG_HISTORY_METRICS : [metric])),
  ])
  // With several groups, each member can report the lag of every other.
  const seriesPerMember = (): number =>
    metrics.value.length + (derivation.value?.totals && rows.value.some(({ lag }) => lag) ? members.value.length : 0)
  const pointsMax = (): number =>
    Math.max(
      LIMITS.pointsMin,
      Math.min(LIMITS.pointsMax, Math.floor(LIMITS.allPointsMax / seriesPerMember() / charted.value.length)),
    )
  const { series, failure } = useSeries(
    clusterId,
    metrics,
    range,
    () => (isSample.value ? charted.value.map(({ id }) => id) : null),
    pointsMax,
  )
  // The axis moves when the points arrive, so that a chart is drawn once for both.
  const loadedRange = shallowRef(range.value)
  watch([series, failure], () => (loadedRange.value = range.value), { flush: 'sync' })
  const memberIds = useStable(() => members.value.map(({ id }) => id))
  const lagHistory = computed(() => lagHistoryOf(series.value ?? [], (id) => memberIds.value.includes(id)))
  const points = computed(() => {
    const { unit, lines } = lagHistory.value
    const byMember = [...Map.groupBy(series.value ?? [], ({ key }) => key.nodeId)]
    return new Map(
      rows.value.map((row) => [
        row.id,
        row.lag
          ? new Map(lines.map((line) => [line.nodeId, lagPointsOf(line, unit)]))
          : new Map(byMember.map(([nodeId, memberSeries]) => [nodeId, pointsOf(row, memberSeries)])),
      ]),
    )
  })
  const lineOf = (row: MetricRow, nodeId: string): readonly ChartPoint[] => points.value.get(row.id)?.get(nodeId) ?? []
  const observationsById = computed(() => new Map(moment.value?.observations.map((each) => [each.nodeId, each])))
  const lagsById = computed(() => Map.groupBy(lagsOf(derivation.value), ({ nodeId }) => nodeId))
  function currentValue(row: MetricRow, id: string, isStale: boolean): Measured<number> {
    const observation = isStale ? undefined : observationsById.value.get(id)
    if (!row.lag) return valueOf(row, observation)
    if (observation?.reachability !== 'ok') return unknown('unreachable')
    const lags = lagsById.value.get(id)
    if (lags === undefined) return unknown('not-reported')
    const lag = replicationLagOf(...lags)
    const unit = [lagHistory.value.unit, ...(['entries', 'bytes', 'seconds'] as const)].find(
      (each) => !isUnknown(lag[each]),
    )
    return unit ? lagValueOf(knownOr(lag[unit], 0), unit) : unknown('not-measured')
  }
  const currentLagText = useLagText()
  /** Of one member, or else of any. */
  const isLagEstimate = (atMs: number, id?: string): boolean =>
    lagHistory.value.lines.some(({ nodeId, estimatedAtMs }) => (id ?? nodeId) === nodeId && estimatedAtMs.has(atMs))
  function lagTextAt(id: string, point: ChartPoint | undefined): string {
    if (point === undefined) return knownOr(currentLagText(...(lagsById.value.get(id) ?? [])), '')
    const { unit } = lagHistory.value
    return translate(lagText(point.y / lagValueOf(1, unit), unit, isLagEstimate(point.x, id)))
  }

  const highlighted = shallowRef<string | null>(null)

  /** Returns the members' values at the crosshair, or else at the moment shown. */
  const cellsOf = (row: MetricRow): readonly Cell[] =>
    members.value.map(({ id, name, stale, reachability, issues }) => {
      const [line, atMs] = [lineOf(row, id), isSample.value ? null : crosshair.value]
      const value = atMs === null ? currentValue(row, id, stale) : (pointAt(line, atMs)?.y ?? unknown('not-measured'))
      const last =
        atMs === null && (stale || reachability !== 'ok')
          ? line.findLast(({ x, y }) => x <= time.atMs && !Number.isNaN(y))
          : undefined
      const text = row.lag && { text: lagTextAt(id, atMs === null ? last : pointAt(line, atMs)) }
      return { nodeId: id, name, value, ...text, last, isHigh: issues.includes(row.issue ?? '') }
    })
  /** Returns why no member has a value at the moment shown; null if one has. */
  const whyNone = (row: MetricRow): UnknownReason | null => {
    const valueBy = ({ id, stale }: (typeof members.value)[number]): Measured<number> => currentValue(row, id, stale)
    if (members.value.some((member) => !isUnknown(valueBy(member)))) return null
    return (
      members.value
        .map(valueBy)
        .filter(isUnknown)
        .find((each) => each.unknown !== 'unreachable')?.unknown ?? 'unreachable'
    )
  }

  /** With a label, each chart has one line for the cluster instead of one per member. */
  function chartsOf(label: string | null) {
    const charts = rows.value.map((row) => {
      // Plot the magnitude: a negative clock offset is as significant as a positive one.
      const height = ({ x, y }: ChartPoint): ChartPoint => ({
        x,
        y: row === CERTIFICATE_ROW ? Math.max(0, y) : Math.abs(y),
      })
      const each = charted.value.map((member): ChartSeries => ({
        id: member.id,
        label: member.name,
        colour: (highlighted.value ?? member.id) === member.id ? member.colour : 'faint',
        dashed: member.dashed,
        points: lineOf(row, member.id).map(height),
        ...(row.lag && { isEstimateAt: (atMs) => isLagEstimate(atMs, member.id) }),
      }))
      const lines =
        label === null
          ? each
          : [
              {
                id: '',
                label,
                colour: 1,
                ...(row.lag && { isEstimateAt: isLagEstimate }),
                points: aggregateLine(
                  row,
                  each.map((line) => line.points),
                ),
              },
            ]
      return {
        row: row.lag ? { ...row, lag: lagHistory.value.unit } : row,
        lines,
        isEmpty: lines.every((line) => line.points.length === 0),
        highest: row.percentile ? highestWithoutOutliers(lines) : highestOf(lines, 0, Infinity),
      }
    })
    const compared = Math.max(...charts.map(({ row, highest }) => (row.percentile ? highest : 0)))
    return charts.map((chart) => ({
      ...chart,
      ceiling: roundCeiling(chart.row.percentile ? compared : chart.highest, unitOf(chart.row)),
    }))
  }
  return {
    members,
    charted,
    range: loadedRange,
    highlighted,
    failure,
    isLoading: computed(() => series.value === null && failure.value === null),
    cellsOf,
    whyNone,
    chartsOf,
  }
}

export function useMetricFormatter(clusterId: string) {
  const derivation = useDerivation(clusterId)
  const format = useFormat()
  return {
    titleOf: (row: MetricRow): string =>
      row.own
        ? translate(row.own.title)
        : `${row.lag === 'entries' ? tr.context('health')`Replication lag, in entries` : (findLabel(HEALTH_ROW_LABELS, row.id) ?? row.id)} ${row.percentile ?? ''}`.trim(),
    hintOf: (row: MetricRow): string =>
      row.own ? translate(row.own.help) : (findLabel(HEALTH_HINTS, row.id) ?? row.id),
    reasonOf: ({ id, percentile }: MetricRow, reason: UnknownReason): string =>
      derivation.value?.state === 'stopped'
        ? tr`The cluster is stopped.`
        : reason === 'not-measured' && (percentile || id === 'snapshot')
          ? (findLabel(HEALTH_NONE_LABELS, id) ?? id)
          : reason === 'not-supported' && id === CERTIFICATE_ROW.id
            ? tr`Unknown: the connection does not use TLS.`
            : labelIn(UNKNOWN_REASONS, reason),
    textOf: (row: MetricRow, value: number, isEstimate = false): string => {
      if (row.lag === 'seconds') return translate(lagText(value / 1_000, row.lag, isEstimate))
      switch (unitOf(row)) {
        case 'share':
          return format.value.percent(value)
        case 'bytes-per-second':
          return `${format.value.bytes(value)}/${tr`s`}`
        case 'ms':
          return `${value < 0 ? '−' : ''}${format.value.milliseconds(Math.abs(value))}`
        case 'bytes':
          return format.value.bytes(value)
        case 'rate':
          return `${format.value.number(value, value > 0 && value < 10 ? 1 : 0)}/${tr`s`}`
        case 'count':
          return format.value.number(value)
        case 'time':
          return value > NO_EXPIRY_MS ? tr`never` : value < 0 ? tr`expired` : format.value.duration(value)
      }
    },
  }
}

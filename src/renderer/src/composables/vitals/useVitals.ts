/**
 * Lines and values of some rows. The charts below the caller share one crosshair and one stretch of time, which stands
 * still while it is read.
 */
import { computed, shallowRef, watch, type Ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { isUnknown, unknown, type Measured, type UnknownReason } from '../../../../core/observation'
import { leaderOf } from '../../../../core/observe'
import {
  highestOf,
  niceCeiling,
  pointAt,
  usualHighestOf,
  type ChartPoint,
  type ChartSeries,
  type ChartTone,
} from '../charts/points'
import type { TimeRange } from '../charts/range'
import { provideCrosshair } from '../charts/useCrosshair'
import { useSeries } from '../charts/useSeries'
import { useFormat } from '../format/format'
import { useClusterMoment, useDerivation } from '../moments/moments'
import { useSteady, useSteadyIn } from '../moments/useSteady'
import { TIME_LIMITS, useTime } from '../time/time'
import { isUnreported, pointsOf, valueOf, wholeLine } from './model'
import { CERTIFICATE, unitOf, type Row } from './rows'

/** Points of one line and of all lines together; an answer must fit the wire. */
const LIMITS = { pointsMin: 2, pointsMax: 300, allPointsMax: 24_000 } as const
/** A certificate that is valid for a thousand years has no end. */
export const ENDLESS_MS = 1_000 * 365 * 86_400_000

export interface Cell {
  readonly nodeId: string
  readonly name: string
  readonly value: Measured<number>
  /** The last value of a member that is silent now. */
  readonly last: ChartPoint | undefined
  readonly tone: ChartTone
}

/** Live charts move on when that shows: by a point's width, and with every second tick of the clock at most. */
const isNear = (one: TimeRange, other: TimeRange, everyMs: number): boolean =>
  Math.max(Math.abs(one.fromMs - other.fromMs), Math.abs(one.toMs - other.toMs)) <
  Math.max(everyMs, (other.toMs - other.fromMs) / LIMITS.pointsMax) - TIME_LIMITS.tickMs / 2

/** Sizes are round in their own unit. */
function ceilingAbove(row: Row, highest: number): number {
  if (unitOf(row) === 'share') return niceCeiling(Math.max(1, highest * 105)) / 100
  const unit = unitOf(row).startsWith('bytes') ? 1024 ** Math.floor(Math.log2(highest * 1.1 + 1) / 10) : 1
  return niceCeiling(Math.max(1, (highest * 1.05) / unit)) * unit
}

/**
 * The members with what colours their lines. Stays the same object while that does, so that charts are not drawn again
 * with each observation.
 */
function useCast(clusterId: string) {
  const derivation = useDerivation(clusterId)
  const members = useSteadyIn(() => derivation.value?.topology.nodes ?? [], ['id', 'name', 'stale', 'reachability'])
  const issues = useSteadyIn(() => derivation.value?.issues ?? [], ['nodeId', 'code'])
  // In a sharded cluster the members' roles are those of the configuration group.
  const leaderId = computed(() =>
    derivation.value?.shards
      ? derivation.value.shards.configuration.leaderId
      : derivation.value
        ? leaderOf(derivation.value)
        : null,
  )
  return useSteady(() =>
    members.value.map(({ id, name, stale, reachability }) => ({
      id,
      name,
      stale,
      reachability,
      leads: leaderId.value === id,
      issues: issues.value.filter(({ nodeId }) => nodeId === id).map(({ code }): string => code),
    })),
  )
}

/** Those of the rows that some member reports. While no member answers, they stay as they were. */
export function useReported(clusterId: string, rows: () => readonly Row[]) {
  const { moment } = useClusterMoment(clusterId)
  /** A metric that only a primary reports is missing in a failover, when its chart matters most. */
  const seen = new Set<string>()
  const leftOut = computed<string>((before = '') =>
    rows()
      .filter(({ id, metric, own }) => {
        const isMissing = isUnreported(metric, moment.value?.observations ?? [])
        if (own && isMissing === false) seen.add(id)
        return !seen.has(id) && (isMissing ?? before.split(' ').includes(id))
      })
      .map(({ id }) => id)
      .join(' '),
  )
  return computed(() => rows().filter(({ id }) => !leftOut.value.split(' ').includes(id)))
}

/** Of more than `linesMax` members only some have lines: the leader and those with issues first. */
export function useVitals(
  clusterId: string,
  rows: Readonly<Ref<readonly Row[]>>,
  wanted: Readonly<Ref<TimeRange>>,
  { everyMs = (): number => 0, linesMax = Infinity } = {},
) {
  const time = useTime()
  const { moment } = useClusterMoment(clusterId)
  const crosshair = provideCrosshair()
  const range = computed<TimeRange>((before) =>
    before &&
    (crosshair.value !== null ||
      (time.isLive && isNear(before, wanted.value, Math.max(2 * TIME_LIMITS.tickMs, everyMs()))))
      ? before
      : wanted.value,
  )
  const members = useCast(clusterId)
  const isSample = computed(() => members.value.length > linesMax)
  const charted = computed(() =>
    isSample.value
      ? members.value
          .toSorted((one, other) => Number(other.leads) - Number(one.leads) || other.issues.length - one.issues.length)
          .slice(0, linesMax)
      : members.value,
  )
  const metrics = computed(() => ['up' as const, ...rows.value.map(({ metric }) => metric)])
  const pointsMax = (): number =>
    Math.max(
      LIMITS.pointsMin,
      Math.min(LIMITS.pointsMax, Math.floor(LIMITS.allPointsMax / metrics.value.length / charted.value.length)),
    )
  const { series, failure } = useSeries(
    clusterId,
    metrics,
    range,
    () => (isSample.value ? charted.value.map(({ id }) => id) : null),
    pointsMax,
  )
  // Live, the axis moves when the points come, so that a chart is drawn once for both.
  const read = shallowRef(range.value)
  watch([series, failure, () => time.isLive], () => (read.value = range.value), { flush: 'sync' })
  const drawn = computed(() => (time.isLive ? read.value : range.value))
  const points = computed(() => {
    const byMember = [...Map.groupBy(series.value ?? [], ({ key }) => key.nodeId)]
    return new Map(
      rows.value.map((row) => [row.id, new Map(byMember.map(([nodeId, its]) => [nodeId, pointsOf(row, its)]))]),
    )
  })
  const lineOf = (row: Row, nodeId: string): readonly ChartPoint[] => points.value.get(row.id)?.get(nodeId) ?? []
  const said = computed(() => new Map(moment.value?.observations.map((each) => [each.nodeId, each])))

  const toneOf = (row: Row, member: (typeof members.value)[number] | undefined): ChartTone =>
    member?.issues.includes(row.issue ?? '') ? 'risk' : member?.leads ? 'leader' : 'plain'

  /** The values at the crosshair, else at the moment shown. */
  const cellsOf = (row: Row): readonly Cell[] =>
    members.value.map(({ id, name, stale, reachability }, index) => {
      const [line, atMs] = [lineOf(row, id), isSample.value ? null : crosshair.value]
      const value =
        atMs === null
          ? valueOf(row, stale ? undefined : said.value.get(id))
          : (pointAt(line, atMs)?.y ?? unknown('not-measured'))
      const last =
        atMs === null && (stale || reachability !== 'ok')
          ? line.findLast(({ x, y }) => x <= time.atMs && !Number.isNaN(y))
          : undefined
      return { nodeId: id, name, value, last, tone: toneOf(row, members.value[index]) }
    })
  /** Why no member has a value at the moment shown; null if one has. */
  const whyNone = (row: Row): UnknownReason | null => {
    const valueBy = ({ id, stale }: (typeof members.value)[number]): Measured<number> =>
      valueOf(row, stale ? undefined : said.value.get(id))
    if (members.value.some((member) => !isUnknown(valueBy(member)))) return null
    return (
      members.value
        .map(valueBy)
        .filter(isUnknown)
        .find((each) => each.unknown !== 'unreachable')?.unknown ?? 'unreachable'
    )
  }

  /** `wholeLabel` gives the label of a row that is drawn as one line for the cluster, and null for a line each. */
  function chartsOf(wholeLabel: (row: Row) => string | null) {
    const charts = rows.value.map((row) => {
      // A clock that is behind is as far off as one that is ahead.
      const height = ({ x, y }: ChartPoint): ChartPoint => ({
        x,
        y: row === CERTIFICATE ? Math.max(0, y) : Math.abs(y),
      })
      const each = charted.value.map((member): ChartSeries => ({
        id: member.id,
        label: member.name,
        colour: toneOf(row, member),
        points: lineOf(row, member.id).map(height),
      }))
      const label = isSample.value ? null : wholeLabel(row)
      const lines =
        label === null
          ? each
          : [
              {
                id: '',
                label,
                colour: 1,
                points: wholeLine(
                  row,
                  each.map((line) => line.points),
                ),
              },
            ]
      return {
        row,
        lines,
        isEmpty: lines.every((line) => line.points.length === 0),
        highest: row.percentile ? usualHighestOf(lines) : highestOf(lines, 0, Infinity),
      }
    })
    const compared = Math.max(...charts.map(({ row, highest }) => (row.percentile ? highest : 0)))
    return charts.map((chart) => ({
      ...chart,
      ceiling: ceilingAbove(chart.row, chart.row.percentile ? compared : chart.highest),
    }))
  }
  return {
    members,
    charted,
    range: drawn,
    crosshair,
    failure,
    isLoading: computed(() => series.value === null && failure.value === null),
    cellsOf,
    whyNone,
    chartsOf,
  }
}

export function useVitalWords(clusterId: string) {
  const derivation = useDerivation(clusterId)
  const { t, locale } = useI18n()
  const wordsOf = ({ own }: Row) => own?.words[locale.value === 'zh-CN' ? 'zh-CN' : 'en']
  const format = useFormat()
  return {
    titleOf: (row: Row): string =>
      wordsOf(row)?.title ?? `${t(`health.rows.${row.id}`)} ${row.percentile ?? ''}`.trim(),
    hintOf: (row: Row): string => wordsOf(row)?.help ?? t(`health.hints.${row.id}`),
    reasonOf: ({ id, percentile }: Row, why: UnknownReason): string =>
      t(
        derivation.value?.state === 'stopped'
          ? 'health.none.stopped'
          : why === 'not-measured' && (percentile || id === 'snapshot')
            ? `health.none.${id}`
            : why === 'not-supported' && id === CERTIFICATE.id
              ? 'health.none.certificate'
              : `ui.unknownBecause.${why}`,
      ),
    textOf: (row: Row, value: number): string => {
      switch (unitOf(row)) {
        case 'share':
          return format.value.percent(value)
        case 'bytes-per-second':
          return `${format.value.bytes(value)}/${t('ui.units.s')}`
        case 'ms':
          return `${value < 0 ? '−' : ''}${format.value.milliseconds(Math.abs(value))}`
        case 'bytes':
          return format.value.bytes(value)
        case 'rate':
          return `${format.value.number(value, value > 0 && value < 10 ? 1 : 0)}/${t('ui.units.s')}`
        case 'count':
          return format.value.number(value)
        case 'time':
          return value > ENDLESS_MS
            ? t('health.endless')
            : value < 0
              ? t('health.expired')
              : format.value.duration(value)
      }
    },
  }
}

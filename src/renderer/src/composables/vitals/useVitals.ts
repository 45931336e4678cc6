/** Lines and values of some rows. The charts below the caller share one crosshair and one stretch of time, which stands still while it is read. */
import { computed, type Ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { isUnknown, unknown, type Measured, type UnknownReason } from '../../../../core/observation'
import { highestOf, niceCeiling, pointAt, usualHighestOf, type ChartPoint, type ChartSeries, type ChartTone } from '../charts/points'
import type { TimeRange } from '../charts/range'
import { provideCrosshair } from '../charts/useCrosshair'
import { useSeries } from '../charts/useSeries'
import { useFormat } from '../format/format'
import { useClusterMoment, useDerivation } from '../moments/moments'
import { TIME_LIMITS, useTime } from '../time/time'
import { pointsOf, valueOf, wholeLine } from './model'
import { CERTIFICATE, UNITS, type Row } from './rows'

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
  Math.max(Math.abs(one.fromMs - other.fromMs), Math.abs(one.toMs - other.toMs)) < Math.max(everyMs, (other.toMs - other.fromMs) / LIMITS.pointsMax) - TIME_LIMITS.tickMs / 2

/** Sizes are round in their own unit. */
function ceilingAbove(row: Row, highest: number): number {
  const unit = UNITS[row.metric] === 'bytes' ? 1024 ** Math.floor(Math.log2(highest * 1.1 + 1) / 10) : 1
  return niceCeiling(Math.max(1, (highest * 1.05) / unit)) * unit
}

export function useVitals(clusterId: string, rows: Readonly<Ref<readonly Row[]>>, wanted: Readonly<Ref<TimeRange>>, everyMs = (): number => 0) {
  const time = useTime()
  const { moment } = useClusterMoment(clusterId)
  const derivation = useDerivation(clusterId)
  const crosshair = provideCrosshair()
  const range = computed<TimeRange>((before) => (before && (crosshair.value !== null || (time.isLive && isNear(before, wanted.value, Math.max(2 * TIME_LIMITS.tickMs, everyMs())))) ? before : wanted.value))
  const members = computed(() => derivation.value?.topology.nodes ?? [])
  const metrics = computed(() => ['up' as const, ...rows.value.map(({ metric }) => metric)])
  const pointsMax = (): number => Math.max(LIMITS.pointsMin, Math.min(LIMITS.pointsMax, Math.floor(LIMITS.allPointsMax / metrics.value.length / members.value.length)))
  const { series, failure } = useSeries(clusterId, metrics, range, null, pointsMax)
  const points = computed(() => {
    const byMember = [...Map.groupBy(series.value ?? [], ({ key }) => key.nodeId)]
    return new Map(rows.value.map((row) => [row.id, new Map(byMember.map(([nodeId, its]) => [nodeId, pointsOf(row, its)]))]))
  })
  const lineOf = (row: Row, nodeId: string): readonly ChartPoint[] => points.value.get(row.id)?.get(nodeId) ?? []
  const said = computed(() => new Map(moment.value?.observations.map((each) => [each.nodeId, each])))

  /** Stays the same object while nothing in it changes, so that charts are not drawn again with each observation. */
  const cast = computed<readonly { id: string; name: string; leads: boolean; issues: readonly string[] }[]>((before) => {
    const { leader, issues = [] } = derivation.value ?? {}
    const now = members.value.map(({ id, name }) => ({
      id, name, leads: leader !== undefined && 'value' in leader && leader.value === id, issues: issues.filter(({ nodeId }) => nodeId === id).map(({ code }) => code),
    }))
    return before && JSON.stringify(before) === JSON.stringify(now) ? before : now
  })
  const toneOf = (row: Row, member: (typeof cast.value)[number] | undefined): ChartTone => (member?.issues.includes(row.issue ?? '') ? 'risk' : member?.leads ? 'leader' : 'plain')

  /** The values at the crosshair, else at the moment shown. */
  const cellsOf = (row: Row): readonly Cell[] => members.value.map(({ id, name, stale, reachability }, index) => {
    const [line, atMs] = [lineOf(row, id), crosshair.value]
    const value = atMs === null ? valueOf(row, stale ? undefined : said.value.get(id)) : pointAt(line, atMs)?.y ?? unknown('not-measured')
    const last = atMs === null && (stale || reachability !== 'ok') ? line.findLast(({ x, y }) => x <= time.atMs && !Number.isNaN(y)) : undefined
    return { nodeId: id, name, value, last, tone: toneOf(row, cast.value[index]) }
  })
  /** Why no member has a value at the moment shown; null if one has. */
  const whyNone = (row: Row): UnknownReason | null => {
    const values = members.value.map(({ id, stale }) => valueOf(row, stale ? undefined : said.value.get(id)))
    return values.every(isUnknown) ? values.find((each) => each.unknown !== 'unreachable')?.unknown ?? 'unreachable' : null
  }

  /** `wholeLabel` gives the label of a row that is drawn as one line for the cluster, and null for a line each. */
  function chartsOf(wholeLabel: (row: Row) => string | null) {
    const charts = rows.value.map((row) => {
      // A clock that is behind is as far off as one that is ahead.
      const height = ({ x, y }: ChartPoint): ChartPoint => ({ x, y: row === CERTIFICATE ? Math.max(0, y) : Math.abs(y) })
      const each = cast.value.map((member): ChartSeries => ({ id: member.id, label: member.name, colour: toneOf(row, member), points: lineOf(row, member.id).map(height) }))
      const label = wholeLabel(row)
      const lines = label === null ? each : [{ id: '', label, colour: 1, points: wholeLine(row, each.map((line) => line.points)) }]
      return { row, lines, isEmpty: lines.every((line) => line.points.length === 0), highest: row.percentile ? usualHighestOf(lines) : highestOf(lines, 0, Infinity) }
    })
    const compared = Math.max(...charts.map(({ row, highest }) => (row.percentile ? highest : 0)))
    return charts.map((chart) => ({ ...chart, ceiling: ceilingAbove(chart.row, chart.row.percentile ? compared : chart.highest) }))
  }
  return { range, crosshair, failure, isLoading: computed(() => series.value === null && failure.value === null), cellsOf, whyNone, chartsOf }
}

export function useVitalWords(clusterId: string) {
  const derivation = useDerivation(clusterId)
  const { t } = useI18n()
  const format = useFormat()
  return {
    titleOf: ({ id, percentile }: Row): string => `${t(`health.rows.${id}`)} ${percentile ?? ''}`.trim(),
    reasonOf: ({ id, percentile }: Row, why: UnknownReason): string =>
      t(derivation.value?.state === 'stopped' ? 'health.none.stopped'
        : why === 'not-measured' && (percentile || id === 'snapshot') ? `health.none.${id}` : why === 'not-supported' && id === CERTIFICATE.id ? 'health.none.certificate' : `ui.unknownBecause.${why}`),
    textOf: ({ metric }: Row, value: number): string => {
      switch (UNITS[metric]) {
        case 'ms': return `${value < 0 ? '−' : ''}${format.value.milliseconds(Math.abs(value))}`
        case 'bytes': return format.value.bytes(value)
        case 'rate': return `${format.value.number(value, value > 0 && value < 10 ? 1 : 0)}/${t('ui.units.s')}`
        case 'count': return format.value.number(value)
        case 'time': return value > ENDLESS_MS ? t('health.endless') : value < 0 ? t('health.expired') : format.value.duration(value)
      }
    },
  }
}

/** The points of a chart that the console's own history lacks. */
import type { Metric, SeriesKey, SeriesPoints, SeriesQuery } from '../../../contract/history'
import type { Borrowed, Stretch } from '../../../contract/prometheus'
import type { Failure } from '../../../core/base'
import type { ExportedFigure } from '../engines/exported'
import { LIMITS } from './limits'
import { rowsOf, valuesOf } from './members'
import { figureQuery, type Subject } from './queries'
import type { Server } from './server'

export const NOTHING: Borrowed = { series: [], stretches: [], failure: null }

type Values = ReadonlyMap<number, number | null>
type Line = readonly [SeriesKey, Values]

/**
 * Where no member was asked. `asked` is the history of the metric `up`, which has a point for every answer and every
 * silence.
 */
export function holesIn(
  { fromMs, toMs, pointsMax }: SeriesQuery,
  asked: readonly SeriesPoints[],
  staleAfterMs: number,
): readonly Stretch[] {
  const times = [fromMs - 1, ...asked.flatMap(({ atMs }) => atMs).sort((one, other) => one - other), toMs + 1]
  const lengthMsMin = Math.max(LIMITS.holeMsMin, staleAfterMs, (LIMITS.holePointsMin * (toMs - fromMs)) / pointsMax)
  return times
    .slice(1)
    .map((next, i) => ({ fromMs: (times[i] ?? next) + 1, toMs: next - 1 }))
    .filter((hole) => hole.toMs - hole.fromMs >= lengthMsMin)
}

/**
 * A line for each member that led, and each that followed it. Members are scraped at different times, so a follower may
 * seem to be ahead.
 */
function lagLines(
  metric: Metric,
  ahead: ReadonlyMap<string, Values>,
  behind: ReadonlyMap<string, Values>,
): readonly Line[] {
  return [...ahead].flatMap(([nodeId, leads]) => {
    const led = [...leads].flatMap(([atMs, value]) => (value ? [[atMs, value] as const] : []))
    return [...behind]
      .filter(([peerId]) => peerId !== nodeId)
      .map(([peerId, follows]): Line => [
        { nodeId, metric, peerId },
        new Map(
          led.map(([atMs, value]) => {
            const reached = follows.get(atMs)
            return [atMs, reached ? Math.max(0, value - reached) : null]
          }),
        ),
      ])
  })
}

export async function borrow(
  server: Pick<Server, 'tiled'>,
  subject: Subject,
  { metrics, nodeIds, fromMs, toMs, pointsMax }: SeriesQuery,
  holes: readonly Stretch[],
): Promise<Borrowed> {
  const {
    exported: { figures, lag },
    members,
  } = subject
  const wanted = [...new Set(metrics)].filter((metric) => figures[metric] !== undefined || metric === lag?.figure)
  const [first, last] = [holes[0], holes.at(-1)]
  if (first === undefined || last === undefined || wanted.length === 0 || members.length === 0) return NOTHING
  const points = Math.min(pointsMax, LIMITS.tilePoints, LIMITS.pointsMax / wanted.length / members.length)
  // A power of two of seconds: charts of nearly the same length share their tiles.
  const stepMs = 1_000 * 2 ** Math.max(0, Math.ceil(Math.log2((toMs - fromMs) / points / 1_000)))
  const failures: Failure[] = []
  const read = async (figure: ExportedFigure, isInstant = false): Promise<ReadonlyMap<string, Values>> => {
    const rows = await server.tiled(figureQuery(figure, subject, stepMs, isInstant), first.fromMs, last.toMs, stepMs)
    if (!rows.ok) failures.push(rows.error)
    return new Map(rows.ok ? members.map((member) => [member.id, valuesOf(rowsOf(member, rows.value, subject))]) : [])
  }
  const lines = await Promise.all(
    wanted.map(async (metric): Promise<readonly Line[]> => {
      const figure = figures[metric]
      if (figure !== undefined) return [...(await read(figure))].map(([nodeId, values]) => [{ nodeId, metric }, values])
      return lag === undefined
        ? []
        : lagLines(
            metric,
            ...(await Promise.all([read({ metric: lag.ahead }, true), read({ metric: lag.behind }, true)])),
          )
    }),
  )
  const isIn =
    (atMs: number) =>
    (hole: Stretch): boolean =>
      atMs >= hole.fromMs && atMs <= hole.toMs
  const series = lines
    .flat()
    .filter(([{ nodeId }]) => nodeIds?.includes(nodeId) ?? true)
    .flatMap(([key, values]): SeriesPoints[] => {
      // Only times that were asked for count, so that no server decides how large the answer is.
      const kept = [...values]
        .flatMap(([atMs, value]) =>
          value !== null && atMs % stepMs === 0 && holes.some(isIn(atMs)) ? [[atMs, value] as const] : [],
        )
        .sort(([one], [other]) => one - other)
      const figure = kept.map(([, value]) => value)
      return kept.length === 0
        ? []
        : [{ key, atMs: kept.map(([atMs]) => atMs), minimum: figure, maximum: figure, last: figure, stepMs }]
    })
  const times = [...new Set(series.flatMap(({ atMs }) => atMs))]
  const stretches = holes.flatMap((hole) => {
    const inside = times.filter((atMs) => isIn(atMs)(hole))
    return inside.length === 0
      ? []
      : [{ fromMs: Math.min(...inside), toMs: Math.min(hole.toMs, Math.max(...inside) + stepMs) }]
  })
  return { series, stretches, failure: failures[0] ?? null }
}

/** Finds the periods in which a member keeps holding elections, and learns of no leader. Pure. */
import { isUndated } from '#contract/logs'
import { TIMING } from '../causes/capture'
import { cause, type Finding } from '../causes/finding'
import type { Line } from '../causes/lines'
import type { Course } from '../past/events'
import { joinsOf, patienceOf } from './passing'

export interface Elections {
  readonly line: Line
  readonly last: Line
  /** They outlast the forming of a cluster or an ordinary change of leader, or the log ends with them. */
  readonly isLasting: boolean
}

/** A split vote is over by then. */
const FRUITLESS = { countMin: 3, spanMsMin: 5_000 }

export function fruitlessElectionsOf(course: Course): Elections[] {
  const joins = new Set(joinsOf(course))
  const series: Line[][] = [[]]
  for (const event of course.events) {
    const { kind, line } = event
    const isOver = joins.has(event) || kind === 'stop-requested' || kind === 'started'
    if (isOver || (kind === 'election' && line.atMs - (series.at(-1)?.at(-1)?.atMs ?? Infinity) > TIMING.pauseMs))
      series.push([])
    if (kind === 'election' && !isUndated(line.atMs)) series.at(-1)?.push(line)
  }
  const endMs = course.member.lines.at(-1)?.atMs ?? 0
  return series.flatMap((lines) => {
    const [line, last] = [lines[0], lines.at(-1)]
    if (!line || !last || lines.length < FRUITLESS.countMin || last.atMs - line.atMs < FRUITLESS.spanMsMin) return []
    const endsLog = lines === series.at(-1) && endMs - last.atMs <= TIMING.faultMs
    return { line, last, isLasting: endsLog || last.atMs - line.atMs > patienceOf(line, course) }
  })
}

export const findingOfElections = ({ line, last }: Elections, { member }: Course): Finding =>
  cause('quorum-lost.elections', member, line.atMs, line, last)

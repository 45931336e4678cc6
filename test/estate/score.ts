/** What a run prints. Pure. */
import type { Draw } from './draw'
import { isHarmful } from './events'
import { POINTS, type Failure } from './grade'

export interface Verdict {
  readonly failures: readonly Failure[]
  /** What was measured, whether it passes or not. */
  readonly note?: string | undefined
  /** The console paged that its own machine was too busy. That excuses nothing, but may explain a miss. */
  readonly wasOverloaded?: boolean
}

/** An event that could not be brought about or read has an `error`, and is a miss. */
export interface Outcome extends Verdict {
  readonly draw: Draw
  readonly durationMs: number
  readonly error?: string
}

const OF_ONE_PROCESS = ['killed', 'upgrade', 'stays-down']

export const isMiss = ({ failures, error }: Outcome): boolean => failures.length > 0 || error !== undefined
const pointsOf = ({ failures }: Outcome): number[] => [...new Set(failures.map(({ point }) => point))]

function label({ seed, kind, victim, cluster, mode, poolMode }: Draw): string {
  const what = OF_ONE_PROCESS.includes(kind) ? `${kind} of ${cluster}` : kind
  return `seed ${seed}: ${what}, ${victim}' host, ${mode}, ${poolMode} pooling`
}

export const describeOutcome = (outcome: Outcome): string =>
  [
    `${isMiss(outcome) ? 'MISS' : 'ok  '} ${label(outcome.draw)} (${Math.round(outcome.durationMs / 1_000)} s)`,
    ...(outcome.note === undefined ? [] : [`       ${outcome.note}`]),
    ...outcome.failures.map(({ point, reason }) => `       ${point}. ${reason}`),
    ...(outcome.wasOverloaded ? ['       The console was overloaded. Try a lower --parallel.'] : []),
    ...(outcome.error === undefined ? [] : [`       Not graded: ${outcome.error.split('\n')[0]}`]),
  ].join('\n')

export function scoreOf(outcomes: readonly Outcome[], drawnCount: number): string {
  const harmful = outcomes.filter(({ draw }) => isHarmful(draw.kind))
  const harmless = outcomes.filter(({ draw }) => !isHarmful(draw.kind))
  const graded = harmful.filter(({ error }) => error === undefined)
  const passes = (some: readonly Outcome[]): string =>
    `${some.filter((each) => !isMiss(each)).length} of ${some.length}`
  const failing = (some: readonly Outcome[], point: number): number =>
    some.filter((each) => pointsOf(each).includes(point)).length
  const byPoint = POINTS.map((_, at) => `${at + 1}: ${graded.length - failing(graded, at + 1)}`)
  const misses = outcomes.filter(isMiss).sort((one, other) => one.draw.seed - other.draw.seed)
  return [
    `Harmful events that meet all seven points: ${passes(harmful)}`,
    `Met by point, of ${graded.length} graded: ${byPoint.join(', ')}`,
    `Harmless events that pass: ${passes(harmless)}. Called critical: ${failing(harmless, 1)}`,
    `Events that fail the point on lost writes: ${failing(outcomes, 5)}`,
    `Events that did not fit the time: ${drawnCount - outcomes.length}`,
    ...misses.map((each) => `  ${label(each.draw)}: ${pointsOf(each).join(', ') || 'not graded'}`),
  ].join('\n')
}

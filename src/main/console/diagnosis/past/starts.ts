/** Recognises the starts that a log's `starting` lines misrepresent: beside a running server, or unannounced. Pure. */
import { START_FAILURES } from '#core/observe/causes'
import { TIMING } from '../causes/capture'
import { isError, type Line } from '../causes/lines'
import { isServers } from '../causes/silence'
import type { Witness } from './evidence'

const { togetherMs } = TIMING

const givesUp = ({ kind, isLast, severity }: Line): boolean =>
  isLast === true || severity === 'fatal' || ['exited', ...START_FAILURES].includes(kind ?? '')

/**
 * Returns the first line with which the server shows that it has outlived a second start. `later` begin with that
 * start. Without process IDs, that is an ordinary line long after the start gave up, which belongs to no other start.
 */
export function survivalOf(later: readonly Line[], ready: Line | undefined, { table }: Witness): Line | undefined {
  const end = later.findIndex(({ kind }) => kind === 'ready' || kind === 'recovery')
  const own = later.slice(0, end < 0 ? undefined : end).filter((line) => isServers(line, table))
  const pid = own[0]?.pid ?? null
  if (pid !== null) return own.find((line) => line.pid === ready?.pid && line.pid !== pid)
  const turns = later.filter((line) => line.kind === 'starting' || line.kind === 'ready' || givesUp(line))
  return own.find((line) => {
    if (line.isTimeEstimated || isError(line) || (line.kind ?? 'routine') !== 'routine') return false
    const last = turns.findLast(({ atMs }) => atMs <= line.atMs + togetherMs)
    const next = turns.find(({ atMs }) => atMs > line.atMs)
    return last !== undefined && givesUp(last) && last.atMs < line.atMs - togetherMs && next?.kind !== 'ready'
  })
}

/** True for the fatal line of a new server process that exits before it has announced its start. */
export function failsUnannounced(line: Line, next: Line | undefined, ready: Line | undefined): boolean {
  const { severity, pid } = line
  return severity === 'fatal' && next?.isLast === true && next.pid === pid && pid !== (ready?.pid ?? pid)
}

/** Shows that a server runs, although its log lacks the line: it may be cut, filtered, or of another version. Pure. */
import { speaksOfFailure } from '#core/evidence'
import { causeByKind } from '#core/observe/causes'
import { TIMING } from '../causes/capture'
import { isError, isOwn, isServers, type Line } from '../causes/lines'
import { isAbsent, signsOf } from '../past/evidence'
import { prevents, type Evidence } from './run'

const { slackMs, togetherMs, faultMs } = TIMING

/** The line starts or ends a process, or may. */
export const isTurn = (line: Line): boolean =>
  line.kind === null
    ? line.severity === 'fatal'
    : ['starting', 'recovery', 'ready'].includes(line.kind) ||
      (causeByKind(line.kind)?.ending ?? prevents(line)) !== undefined

/** Returns the lines which show that the server runs, although no line says that it is ready. */
export function unannouncedReturnsOf(member: Evidence): Set<Line> {
  const { lines, table, logSpan, after, downtime } = member
  if (logSpan !== null && lines.some(({ kind }) => kind === 'ready')) return new Set()
  const roles = new Set([...signsOf(member, 'leads'), ...signsOf(member, 'follows')])
  const isOrdinary = (line: Line): boolean =>
    (line.kind === null ? isServers(line, table) : line.kind === 'routine' && isOwn(line)) &&
    !line.isTimeEstimated &&
    !isError(line) &&
    !speaksOfFailure(line)
  const staysDown = after ? isAbsent(after) : downtime?.isOver === false
  const turns = lines.flatMap((line, at) => (isTurn(line) ? { ...line, at } : []))
  const returns = turns.flatMap((turn, index) => {
    const next = turns[index + 1]
    const isStart = turn.kind === 'starting' || turn.kind === 'recovery'
    // A slow start or stop logs ordinary lines too, until it completes.
    const isCompleted = next?.kind === 'ready' || (turn.kind === 'stopped' && next?.isDetail === true)
    if (isCompleted || (next === undefined && staysDown)) return []
    const showsRole = (line: Line): boolean =>
      (roles.has(line) || line.kind === 'promoted') &&
      line.atMs >= turn.atMs + (isStart ? 0 : turn.isLast ? slackMs : faultMs)
    const standsAlone = ({ atMs }: Line): boolean =>
      atMs > turn.atMs + faultMs && atMs < (next?.atMs ?? Infinity) - togetherMs
    const run = lines.slice(turn.at + 1, next?.at)
    return run.find((line) => showsRole(line) || (standsAlone(line) && isOrdinary(line))) ?? []
  })
  return new Set(returns)
}

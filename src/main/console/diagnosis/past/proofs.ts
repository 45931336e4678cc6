/** What a log proves about an absence if it lacks lines: it may be cut or filtered, or of an unknown version. Pure. */
import { errorFieldsOf, speaksOfFailure } from '#core/evidence'
import { ENDINGS, FATAL_FAULTS, START_FAILURES } from '#core/observe/causes'
import { TIMING } from '../causes/capture'
import { byTime } from '../causes/finding'
import { isError, isOfClient, isOwn, type Line } from '../causes/lines'
import { isServers } from '../causes/silence'
import { isAbsent, signsOf, type Witness } from './evidence'

const { slackMs, togetherMs, faultMs } = TIMING

const isTurn = ({ kind, severity }: Line): boolean =>
  kind === null
    ? severity === 'fatal'
    : ['starting', 'recovery', 'ready', ...ENDINGS, ...START_FAILURES, ...FATAL_FAULTS].includes(kind)

/** Returns the lines which show that the server runs, although no line says that it is ready. */
export function unannouncedReturnsOf(member: Witness): Set<string> {
  const { lines, table, logSpan, after } = member
  if (logSpan !== null && lines.some(({ kind }) => kind === 'ready')) return new Set()
  const roles = new Set([...signsOf(member, 'leads'), ...signsOf(member, 'follows')])
  const isOrdinary = (line: Line): boolean =>
    (line.kind === null ? isServers(line, table) : line.kind === 'routine' && isOwn(line)) &&
    !line.isTimeEstimated &&
    !isError(line) &&
    !speaksOfFailure(line)
  const turns = lines.flatMap((line, at) => (isTurn(line) ? { ...line, at } : []))
  const returns = turns.flatMap((turn, index) => {
    const next = turns[index + 1]
    const isStart = turn.kind === 'starting' || turn.kind === 'recovery'
    // A slow start or stop logs ordinary lines too, until it completes.
    const isCompleted = next?.kind === 'ready' || (turn.kind === 'stopped' && next?.isDetail === true)
    if (isCompleted || (next === undefined && after !== undefined && isAbsent(after))) return []
    const showsRole = (line: Line): boolean =>
      (roles.has(line) || line.kind === 'promoted') &&
      line.atMs >= turn.atMs + (isStart ? 0 : turn.isLast ? slackMs : faultMs)
    const standsAlone = ({ atMs }: Line): boolean =>
      atMs > turn.atMs + faultMs && atMs < (next?.atMs ?? Infinity) - togetherMs
    const run = lines.slice(turn.at + 1, next?.at)
    return run.find((line) => showsRole(line) || (standsAlone(line) && isOrdinary(line)))?.id ?? []
  })
  return new Set(returns)
}

const showsOutage = (line: Line): boolean =>
  isTurn(line) ||
  ['peer-lost', 'quorum-lost', 'store-lost', 'demoted', 'no-candidate', 'stopping'].includes(line.kind ?? '') ||
  (!isOfClient(line) && [line.message, ...errorFieldsOf(line)].some((text) => /connection refused/i.test(text)))

/** Returns the time until which the members go on logging that an outage lasts. A pause may hide its end. */
export function provenUntilMs(sinceMs: number, members: readonly Witness[]): number {
  const proofs = members.flatMap(({ lines }) => lines.filter((line) => line.atMs > sinceMs && showsOutage(line)))
  let last: Pick<Line, 'atMs'> & Partial<Line> = { atMs: sinceMs }
  for (const line of proofs.sort(byTime)) {
    const endsRecovery = last.kind === 'recovery' && line.kind === 'ready'
    if (line.atMs > last.atMs + togetherMs && !endsRecovery) break
    last = line
  }
  return last.atMs
}

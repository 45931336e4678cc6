/** What a log proves about an absence if it lacks lines: it may be cut or filtered, or of an unknown version. Pure. */
import { errorFieldsOf } from '#core/evidence'
import { TIMING } from '../causes/capture'
import { byTime } from '../causes/finding'
import { isOfClient, type Line } from '../causes/lines'
import { readyLinesOf } from '../runs'
import { isTurn } from '../runs/returns'
import type { Witness } from './evidence'

const showsOutage = (line: Line): boolean =>
  isTurn(line) ||
  ['peer-lost', 'quorum-lost', 'store-lost', 'demoted', 'no-candidate', 'stopping'].includes(line.kind ?? '') ||
  (!isOfClient(line) && [line.message, ...errorFieldsOf(line)].some((text) => /connection refused/i.test(text)))

/** Returns the time until which the members go on logging that an outage lasts. A pause may hide its end. */
export function provenUntilMs(sinceMs: number, members: readonly Witness[]): number {
  const proofs = members.flatMap(({ lines }) => lines.filter((line) => line.atMs > sinceMs && showsOutage(line)))
  const readyLines = new Set(members.flatMap(readyLinesOf))
  let last: Pick<Line, 'atMs'> & Partial<Line> = { atMs: sinceMs }
  for (const line of proofs.sort(byTime)) {
    const endsRecovery = last.kind === 'recovery' && readyLines.has(line)
    if (line.atMs > last.atMs + TIMING.togetherMs && !endsRecovery) break
    last = line
  }
  return last.atMs
}

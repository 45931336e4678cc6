/** Tells the faults of joining and replicating that the same log shows to be over soon afterwards. Pure. */
import type { EventKind } from '#contract/log-timeline'
import { isUndated } from '#contract/logs'
import { TIMING } from '../causes/capture'
import { between } from '../causes/finding'
import type { Line } from '../causes/lines'
import { failsToConnect } from '../causes/logged-reason'
import type { Course } from '../past/events'
import type { Happening } from '../past/turns'
import { readyLinesOf, startsOf } from '../runs'
import type { PhasedLine } from '../runs/phases'

/** How long such a fault may last. The members of a new cluster wait for each other's starts. */
const PASSING_MS = { running: 30_000, forming: TIMING.faultMs }

const OF_JOINING: readonly Line['kind'][] = ['join-failed', 'not-member']
const OF_REPLICATING: readonly Line['kind'][] = ['slot-missing', 'login-refused', 'peer-lost']
const ENDS: readonly EventKind[] = ['start-failed', 'crashed', 'killed', 'exited', 'stop-requested', 'stopped']
const REPLICATES: readonly EventKind[] = ['replicates', 'transfer-received']
const HAS_LEADER: readonly EventKind[] = [
  'leader-known',
  'lock-taken',
  'promoted',
  'leads',
  'view',
  'transfer-receiving',
]

/** Returns the events that show the member to be part of a working cluster. */
export function joinsOf({ member: { table }, events }: Course): Happening[] {
  const { resumes, events: rules = [] } = table?.past ?? {}
  // An engine with a more exact line takes the role before it has a source or a leader.
  const isRoleProof = resumes === undefined && !rules.some(([kind]) => kind === 'leader-known')
  return events.filter(({ kind, parameters }) =>
    kind === 'follows'
      ? isRoleProof || (resumes === undefined && parameters.leader !== undefined)
      : HAS_LEADER.includes(kind) || REPLICATES.includes(kind),
  )
}

/** True if the member has just been started, or is about to be by its manager, and has not joined yet. */
function isForming({ atMs }: Line, course: Course): boolean {
  const starts = between(startsOf(course.member), atMs - PASSING_MS.forming, atMs + PASSING_MS.forming)
  const start = starts.findLast((each) => each.atMs <= atMs)
  const hasJoined = joinsOf(course).some(({ line }) => line.atMs >= (start?.atMs ?? 0) && line.atMs < atMs)
  const wasReady = between(readyLinesOf(course.member), atMs - PASSING_MS.forming, atMs - 1).length > 0
  return !hasJoined && (start !== undefined || (starts.length > 0 && !wasReady))
}

/** The longest time for which a fault that begins with this line is no incident. */
export const patienceOf = (line: Line, course: Course): number =>
  PASSING_MS[isForming(line, course) ? 'forming' : 'running']

/** Returns the lines that would show the fault to be over. There are none for a fault of another sort. */
function proofsOf(line: PhasedLine, course: Course): Line[] {
  const { member, events } = course
  const { kind, severity, phase } = line
  const isOfReplication = OF_REPLICATING.includes(kind) || (kind === null && failsToConnect(line, member))
  const isOfForming =
    (isOfReplication || kind === 'store-lost' || (kind === null && severity !== 'fatal')) && isForming(line, course)
  const hasOwnProof = isOfReplication && member.table?.past?.resumes !== undefined && phase === 'running'
  if (OF_JOINING.includes(kind) || (isOfForming && !hasOwnProof))
    return [...joinsOf(course).map((each) => each.line), ...(phase === 'starting' ? readyLinesOf(member) : [])]
  return isOfReplication ? events.flatMap((each) => (REPLICATES.includes(each.kind) ? each.line : [])) : []
}

/** `series` has the repetitions of one message. What only a restart has cured is not passing. */
export function isPassing(series: readonly PhasedLine[], course: Course): boolean {
  const [first, last] = [series[0], series.at(-1)]
  if (!first || !last || isUndated(first.atMs) || last.atMs - first.atMs > PASSING_MS.forming) return false
  const proofs = between(proofsOf(first, course), last.atMs, first.atMs + patienceOf(first, course))
  if (proofs.length === 0) return false
  const overAtMs = Math.min(...proofs.map(({ atMs }) => atMs))
  const isMeanwhile = ({ atMs }: Line): boolean => atMs > first.atMs && atMs <= overAtMs
  return (
    !course.events.some(({ kind, line }) => ENDS.includes(kind) && isMeanwhile(line)) &&
    !startsOf(course.member).some((line) => line.program === first.program && isMeanwhile(line))
  )
}

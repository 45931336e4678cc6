/** Finds the periods in which a member did not run, from its log, its peers' logs and its start time. Pure. */
import { mayBeStopped } from '#core/observation'
import { TIMING } from '../causes/capture'
import { between, byTime } from '../causes/finding'
import { isOwn, statedTimeOf } from '../causes/lines'
import { hasServed, lastSignOf, runsOf, type End, type ProcessRun } from '../runs'
import { correctedMs, isAbsent, lastBurstOf, signsOf, type Period, type Witness } from './evidence'
import { provenUntilMs } from './proofs'

const { slackMs, togetherMs, shutdownMs } = TIMING
/** A peer may learn of a closed connection only with its next message, but before replication times out. */
const NOTICE_MS = 60_000
/** A connection that closes this shortly before a promotion was closed by it. */
const PROMOTION_MS = 200
/** A clean stop that lasts no longer is a restart. */
export const RESTART_MS_MAX = 60_000

export interface Absence {
  readonly member: Witness
  /**
   * `unknown`: no log tells how the process ended. `observed`: the last poll before the period had already failed.
   * `presumed`: the log merely ends, which means something only if another member then takes over.
   */
  readonly ending: 'clean' | 'abrupt' | 'unknown' | 'observed' | 'presumed'
  /** The member still ran at this time. */
  readonly upAtMs: number | null
  /** The first evidence that the member was gone. */
  readonly downAtMs: number | null
  /** The last line of a clean shutdown. */
  readonly stoppedAtMs?: number
  /** Null if the member was still down at the end of the period. */
  readonly backAtMs: number | null
  readonly hasFailedToStart?: boolean
  /** The log does not say when the member was ready again, but shows that it started or ran. */
  readonly isReturnUnseen?: boolean
  /** Set if the log may lack lines: the absence is proven only until then. */
  readonly lastedUntilMs?: number
  /** Nothing but a start suggests that the member failed. */
  readonly isUnproven?: boolean
}

/** Returns the last time before `nextMs` at which the server is known to have run. */
function lastSignMsOf(run: ProcessRun | undefined, nextMs: number, member: Witness): number | null {
  const { before } = member
  const signs = [
    run && lastSignOf(run, nextMs, member),
    between(signsOf(member, 'leads'), 0, nextMs - TIMING.preambleMs).at(-1),
    before?.reachability === 'ok' && before.atMs < nextMs ? before : undefined,
  ]
  const times = signs.flatMap((each) => each?.atMs ?? [])
  return times.length > 0 ? Math.max(...times) : null
}

const endingOf = ({ how, request }: End): Absence['ending'] =>
  request || how === 'requested' ? 'clean' : how === 'unknown' ? how : 'abrupt'

/** Returns how an absence begins, or undefined if the log does not show that the process has run and ended. */
function beginningOf(run: ProcessRun, next: ProcessRun | undefined, member: Witness) {
  const { end, start } = run
  // Without an earlier run, a failed start is an absence only if it has crashed or aborted.
  if (end === null || (start?.outcome === 'failed' && (end.line?.isDetail ?? !end.line))) return undefined
  const [ending, logged] = [endingOf(end), end.request ?? end.line]
  if (logged)
    return { ending, upAtMs: logged.atMs, downAtMs: logged.atMs, ...(end.line && { stoppedAtMs: end.line.atMs }) }
  if (!next?.start) return undefined
  const { line, verdict } = next.start
  const upAtMs = lastSignMsOf(run, line.atMs, member)
  if (!hasServed(run, line.atMs, member) && (verdict?.kind !== 'recovery' || upAtMs === null)) return undefined
  const statedMs = (ending === 'clean' && verdict && statedTimeOf(verdict)) || Infinity
  const downAtMs =
    statedMs >= (upAtMs ?? 0) - slackMs ? Math.min(Math.max(statedMs, upAtMs ?? 0), line.atMs) : line.atMs
  // The log before a start from a backup may have come with that backup.
  const mayBeCopy = member.before === undefined && next.lines.some(({ clears }) => clears === 'recovery')
  return { ending, upAtMs, downAtMs, isUnproven: !verdict && (mayBeCopy || member.after === undefined) }
}

/** An absence is the gap between two runs that have served. */
function gapsOf(member: Witness): Absence[] {
  const runs = runsOf(member)
  const gaps: Absence[] = []
  let back = 0
  for (const [at, run] of runs.entries()) {
    const beginning = at >= back ? beginningOf(run, runs[at + 1], member) : undefined
    if (beginning === undefined) continue
    back = at + 1
    while (runs[back]?.readyLines.length === 0) back += 1
    const [attempts, [ready] = []] = [runs.slice(at + 1, back), runs[back]?.readyLines]
    const isStarting = member.after === undefined && attempts.at(-1)?.end === null
    gaps.push({
      ...beginning,
      member,
      backAtMs: ready?.atMs ?? null,
      hasFailedToStart: [run, ...attempts].some(({ start }) => start?.outcome === 'failed'),
      isReturnUnseen: ready ? ready.kind !== 'ready' : isStarting,
    })
  }
  return gaps
}

/** Returns when the server started, if its last poll shows an earlier run, or else a peer that had just lost it. */
function restartedAtMs({ before, after, lines }: Witness, peers: readonly Witness[]): number | undefined {
  if (after?.startedAtMs === undefined) return undefined
  const atMs = correctedMs(after, after.startedAtMs)
  if (before !== undefined)
    return Math.abs(after.startedAtMs - (before.startedAtMs ?? Infinity)) > slackMs && atMs > before.atMs
      ? atMs
      : undefined
  const wasLost = peers.some((peer) => between(signsOf(peer, 'closed'), atMs - NOTICE_MS, atMs + slackMs).length > 0)
  return wasLost && !lines.some(isOwn) ? atMs : undefined
}

/** Reconciles the log with the polls on both sides of the period. */
function withPolls(logged: readonly Absence[], member: Witness, peers: readonly Witness[], period: Period): Absence[] {
  const { before, after } = member
  const ended = logged.filter(({ backAtMs }) => backAtMs !== null && backAtMs >= period.fromMs)
  const open = logged.find(({ backAtMs }) => backAtMs === null)
  const silent = {
    member,
    upAtMs: lastSignMsOf(runsOf(member).at(-1), Infinity, member),
    downAtMs: null,
    backAtMs: null,
  }
  if (after === undefined) return [...ended, open ?? { ...silent, ending: 'presumed' }]
  if (isAbsent(after)) return [...ended, open ?? { ...silent, ending: 'unknown' }]
  // Whatever else holds its port is no proof that the member is back.
  if (open && mayBeStopped(after)) return [...ended, open]
  const startedAtMs = after.startedAtMs === undefined ? period.toMs : correctedMs(after, after.startedAtMs)
  // If the server is older than the line, only a child or a second instance has ended.
  if (open && startedAtMs >= (open.downAtMs ?? 0) - slackMs) return [...ended, { ...open, backAtMs: period.toMs }]
  const atMs = restartedAtMs(member, peers)
  if (ended.length > 0 || atMs === undefined) return ended
  // An uptime has only whole seconds.
  const backAtMs = Math.min(atMs + slackMs, period.toMs)
  return [{ member, ending: 'unknown', upAtMs: before?.atMs ?? null, downAtMs: atMs, backAtMs }]
}

/** A killed process logs nothing, but its peers see their connections close. */
function datedByPeers(absence: Absence, peers: readonly Witness[], { fromMs, toMs }: Period): Absence {
  const { upAtMs, downAtMs } = absence
  if (upAtMs !== null && upAtMs === downAtMs) return absence
  const closings = peers.flatMap((peer) => {
    // A peer that gives up on a silent member closes the connection itself.
    const lines = between(peer.lines, upAtMs ?? fromMs, downAtMs ?? toMs)
    const endMs = lines.find(({ isTimeout }) => isTimeout)?.atMs ?? Infinity
    return signsOf({ ...peer, lines }, 'closed').filter(({ atMs }) => atMs < endMs)
  })
  const promotions = peers.flatMap(({ lines }) => lines.filter(({ kind }) => kind === 'promoted')).sort(byTime)
  const promotedAtMs = promotions.find(({ atMs }) => atMs > (upAtMs ?? fromMs))?.atMs ?? Infinity
  const [first] = lastBurstOf(between(closings.sort(byTime), 0, promotedAtMs - PROMOTION_MS), togetherMs)
  if (first === undefined) return absence
  return { ...absence, downAtMs: first.atMs, upAtMs: Math.max(upAtMs ?? 0, first.atMs - NOTICE_MS), isUnproven: false }
}

/** In a span that is missing from its log, the member may have run. */
function withProvenLength(absence: Absence, peers: readonly Witness[]): Absence {
  const { member, downAtMs, stoppedAtMs, backAtMs, isReturnUnseen } = absence
  const isKnown = !isReturnUnseen && (member.logSpan !== null || member.after !== undefined)
  if (isKnown || downAtMs === null) return absence
  const dating = between(member.lines, downAtMs, backAtMs ?? Infinity).findLast(
    (line) => line.followsCleanStop && (statedTimeOf(line) ?? Infinity) <= (stoppedAtMs ?? downAtMs) + shutdownMs,
  )
  const provenMs = provenUntilMs(dating?.atMs ?? downAtMs, [member, ...peers])
  return { ...absence, lastedUntilMs: Math.min(provenMs, backAtMs ?? Infinity) }
}

/** Oldest first. */
export function absencesOf(member: Witness, peers: readonly Witness[], period: Period): Absence[] {
  if (member.failure) return [{ member, ending: 'abrupt', upAtMs: period.fromMs, ...member.failure }]
  const wasDown = member.before !== undefined && isAbsent(member.before)
  return withPolls(gapsOf(member), member, peers, period).map((each, at) =>
    wasDown && at === 0
      ? { ...each, ending: 'observed', upAtMs: period.fromMs, downAtMs: period.fromMs }
      : withProvenLength(datedByPeers(each, peers, period), peers),
  )
}

/** True if only a start suggests the absence, and it found the port taken: the server itself may hold it. */
export const mayHaveRunOn = ({ member, isUnproven, downAtMs, backAtMs }: Absence): boolean =>
  isUnproven === true &&
  member.after === undefined &&
  between(member.lines, downAtMs ?? Infinity, backAtMs ?? Infinity).some(({ kind }) => kind === 'port-in-use')

export function isCleanRestart(absence: Absence): boolean {
  const { ending, downAtMs, backAtMs, lastedUntilMs, isReturnUnseen, hasFailedToStart } = absence
  const untilMs = isReturnUnseen ? lastedUntilMs : backAtMs
  return ending === 'clean' && !hasFailedToStart && (untilMs ?? Infinity) - (downAtMs ?? 0) <= RESTART_MS_MAX
}

/** Finds the periods in which a member did not run, from its log, its peers' logs and its start time. Pure. */
import { speaksOfFailure } from '#core/evidence'
import { mayBeStopped } from '#core/observation'
import { ENDINGS, FATAL_FAULTS, START_FAILURES } from '#core/observe/causes'
import { TIMING } from '../causes/capture'
import { between, byTime } from '../causes/finding'
import { isError, isOwn, type Line } from '../causes/lines'
import { withPhases, type PhasedLine } from '../causes/phases'
import { isServers, statedTimeOf, verdictOfStart } from '../causes/silence'
import { correctedMs, isAbsent, lastBurstOf, signsOf, type Period, type Witness } from './evidence'
import { provenUntilMs, unannouncedReturnsOf } from './proofs'
import { failsUnannounced, survivalOf } from './starts'

const { slackMs, togetherMs, shutdownMs, faultMs } = TIMING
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
  upAtMs: number | null
  /** The first evidence that the member was gone. */
  downAtMs: number | null
  /** The last line of a clean shutdown. */
  stoppedAtMs?: number
  /** Null if the member was still down at the end of the period. */
  backAtMs: number | null
  hasFailedToStart?: boolean
  /** The log does not say when the member was ready again, but shows that it started or ran. */
  isReturnUnseen?: boolean
  /** Set if the log may lack lines: the absence is proven only until then. */
  lastedUntilMs?: number
  /** Nothing but a start suggests that the member failed. */
  readonly isUnproven?: boolean
}

const isAmong = (kinds: readonly string[], { kind, isDetail }: Line): boolean => !isDetail && kinds.includes(kind ?? '')

/** The kernel also logs other victims, and some engines log `exited` when they only drop a peer. */
export const isEnding = (line: Line): boolean =>
  isAmong(ENDINGS, line) && line.program !== 'kernel' && !(line.kind === 'exited' && isOwn(line))

/** A fatal error between an end and the next successful start counts, whether or not a pattern knows it. */
const failsStart = (line: PhasedLine): boolean =>
  isAmong([...START_FAILURES, ...FATAL_FAULTS], line) ||
  (line.phase === 'down' && line.severity === 'fatal' && line.kind === null && !line.isClientText)

export const isClean = ({ kind, message, fields }: Line): boolean =>
  kind === 'exited'
    ? fields['exitCode'] === '0' || /successfully|Succeeded|status=0\//.test(message)
    : kind === 'stopped' || kind === 'deleted'

/** Returns the times at which the server is known to have run, oldest first. */
function signsOfLife(member: Witness): number[] {
  const { lines, table, before } = member
  const own = lines.filter((line) => isServers(line, table) && !line.isTimeEstimated)
  return [...own, ...signsOf(member, 'leads'), ...(before?.reachability === 'ok' ? [before] : [])]
    .sort(byTime)
    .map(({ atMs }) => atMs)
}

/** Returns the absence before a start whose log has no end. `start` begins with its first line. */
function absenceBeforeStart(member: Witness, start: readonly Line[], upAtMs: number | null): Absence {
  const { table, logSpan, before, after } = member
  const atMs = start[0]?.atMs ?? 0
  const absence = { member, upAtMs, downAtMs: atMs, backAtMs: null }
  const verdict = verdictOfStart(start)
  if (verdict?.kind === 'recovery') return { ...absence, ending: 'abrupt' }
  const isWhole = logSpan !== null && logSpan[0] <= (upAtMs ?? atMs)
  // A whole log without a shutdown contradicts the start: a tool may have run the recovery.
  if (verdict && isWhole) return { ...absence, ending: 'unknown' }
  if (verdict) {
    const statedMs = statedTimeOf(verdict) ?? Infinity
    const downAtMs = statedMs >= (upAtMs ?? 0) - slackMs ? Math.min(Math.max(statedMs, upAtMs ?? 0), atMs) : atMs
    return { ...absence, ending: 'clean', downAtMs }
  }
  const wouldTell = isWhole && table?.lines.some(([kind]) => kind === 'stopped') === true
  // The log before a start from a backup may have come with that backup.
  const mayBeCopy = before === undefined && start.some(({ clears }) => clears === 'recovery')
  return { ...absence, ending: wouldTell ? 'abrupt' : 'unknown', isUnproven: mayBeCopy || after === undefined }
}

/** True if the log ends with a start that has not complained. */
function endsWithQuietStart({ lines, table }: Witness, sinceMs: number): boolean {
  const start = lines.findLastIndex(({ kind, atMs }) => kind === 'starting' && atMs >= sinceMs)
  const own = lines.slice(start).filter((line) => isServers(line, table) && line.kind !== 'routine')
  const last = own.at(-1)
  return start >= 0 && !own.some((line) => isError(line) || line.isLast) && !(last && speaksOfFailure(last))
}

function loggedAbsences(member: Witness, life: readonly number[]): Absence[] {
  const lines = withPhases(member.lines)
  const returnIds = unannouncedReturnsOf(member)
  const absences: Absence[] = []
  let open: Absence | undefined
  let isStarting = false
  let ready: Line | undefined
  // The lines before this one are those of a second start, beside a server that went on running.
  let survival: Line | undefined
  for (const [at, line] of lines.entries()) {
    const { kind, atMs } = line
    if (survival && survival !== line) continue
    const mayBeSecond = kind === 'starting' && !open && !isStarting && member.after === undefined
    survival = mayBeSecond ? survivalOf(lines.slice(at), ready, member) : undefined
    if (survival) continue
    if (kind === 'ready' || returnIds.has(line.id)) {
      if (open) Object.assign(open, { backAtMs: atMs, isReturnUnseen: kind !== 'ready' })
      open = undefined
      isStarting = false
      ready = line
    } else if (open) {
      if (kind === 'stopped') open.stoppedAtMs = atMs
      open.hasFailedToStart ||= (line.isRetry && isStarting) || failsStart(line)
      isStarting ||= kind === 'starting'
    } else if (isEnding(line)) {
      open = { member, ending: isClean(line) ? 'clean' : 'abrupt', upAtMs: atMs, downAtMs: atMs, backAtMs: null }
      absences.push(open)
    } else if (!isStarting && failsUnannounced(line, lines[at + 1], ready)) {
      const upAtMs = lines.findLast((each) => each.atMs <= atMs && each.pid !== line.pid && isOwn(each))?.atMs ?? null
      open = { ...absenceBeforeStart(member, [line], upAtMs), hasFailedToStart: true }
      absences.push(open)
    } else if ((kind === 'starting' || kind === 'recovery') && !isStarting) {
      isStarting = true
      const upAtMs = Math.max(
        life.findLast((each) => each < atMs - TIMING.preambleMs) ?? -Infinity,
        ready?.atMs ?? -Infinity,
      )
      const start = between(lines.slice(at), atMs, atMs + togetherMs)
      // Installers and copy tools write to the same log before a first start.
      const hasRun = ready !== undefined || member.before !== undefined || (life[0] ?? atMs) < atMs - faultMs
      if (!(hasRun || (verdictOfStart(start)?.kind === 'recovery' && upAtMs > -Infinity))) continue
      open = absenceBeforeStart(member, start, upAtMs > -Infinity ? upAtMs : null)
      absences.push(open)
    }
  }
  if (open && member.after === undefined) open.isReturnUnseen = endsWithQuietStart(member, open.downAtMs ?? 0)
  return absences
}

/** Returns when the server started, if it has done so since its last poll. */
function restartedAtMs({ before, after }: Witness): number | undefined {
  if (before === undefined || after?.startedAtMs === undefined) return undefined
  const atMs = correctedMs(after, after.startedAtMs)
  const isSameRun = Math.abs(after.startedAtMs - (before.startedAtMs ?? Infinity)) <= slackMs
  return !isSameRun && atMs > before.atMs ? atMs : undefined
}

/** Reconciles the log with the polls on both sides of the period. */
function withPolls(logged: readonly Absence[], member: Witness, life: readonly number[], period: Period): Absence[] {
  const { before, after } = member
  const ended = logged.filter(({ backAtMs }) => backAtMs !== null && backAtMs >= period.fromMs)
  const open = logged.find(({ backAtMs }) => backAtMs === null)
  const silent = { member, upAtMs: life.at(-1) ?? null, downAtMs: null, backAtMs: null }
  if (after === undefined) return [...ended, open ?? { ...silent, ending: 'presumed' }]
  if (isAbsent(after)) return [...ended, open ?? { ...silent, ending: 'unknown' }]
  // Whatever else holds its port is no proof that the member is back.
  if (open && mayBeStopped(after)) return [...ended, open]
  const startedAtMs = after.startedAtMs === undefined ? period.toMs : correctedMs(after, after.startedAtMs)
  // If the server is older than the line, only a child or a second instance has ended.
  if (open && startedAtMs >= (open.downAtMs ?? 0) - slackMs) return [...ended, { ...open, backAtMs: period.toMs }]
  const atMs = restartedAtMs(member)
  if (ended.length > 0 || atMs === undefined) return ended
  return [{ member, ending: 'unknown', upAtMs: before?.atMs ?? null, downAtMs: atMs, backAtMs: atMs }]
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
  const life = signsOfLife(member)
  const wasDown = member.before !== undefined && isAbsent(member.before)
  return withPolls(loggedAbsences(member, life), member, life, period).map((each, at) =>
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

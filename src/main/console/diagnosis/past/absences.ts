/** Finds the periods in which a member did not run, from its log, its peers' logs and its start time. Pure. */
import { withoutNumbers } from '#contract/logs'
import { mayBeStopped } from '#core/observation'
import { ENDINGS, FATAL_FAULTS, START_FAILURES } from '#core/observe/causes'
import { TIMING } from '../causes/capture'
import { between, byTime } from '../causes/finding'
import { isOwn, type Line } from '../causes/lines'
import { withPhases, type PhasedLine } from '../causes/phases'
import { correctedMs, isAbsent, lastBurstOf, signsOf, type Period, type Witness } from './evidence'

const { slackMs, togetherMs, faultMs } = TIMING
/** A process logs for this long before its `starting` line. */
const PREAMBLE_MS = 5_000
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
}

const isAmong = (kinds: readonly string[], { kind, isDetail }: Line): boolean => !isDetail && kinds.includes(kind ?? '')

/** The kernel also logs other victims, and some engines log `exited` when they only drop a peer. */
const isEnding = (line: Line): boolean =>
  isAmong(ENDINGS, line) && line.program !== 'kernel' && !(line.kind === 'exited' && isOwn(line))

/** A fatal error between an end and the next successful start counts, whether or not a pattern knows it. */
const failsStart = (line: PhasedLine): boolean =>
  isAmong([...START_FAILURES, ...FATAL_FAULTS], line) ||
  (line.phase === 'down' && line.severity === 'fatal' && line.kind === null && !line.isClientText)

const isClean = ({ kind, message, fields }: Line): boolean =>
  kind === 'exited'
    ? fields['exitCode'] === '0' || /successfully|Succeeded|status=0\//.test(message)
    : kind === 'stopped' || kind === 'deleted'

/** Returns the times at which the server is known to have run, oldest first. */
function signsOfLife(member: Witness): number[] {
  const { lines, table, before } = member
  const own = lines.filter(
    (line) => isOwn(line) && line.program === (table?.translated ?? line.program) && !line.isTimeEstimated,
  )
  return [...own, ...signsOf(member, 'leads'), ...(before?.reachability === 'ok' ? [before] : [])]
    .sort(byTime)
    .map(({ atMs }) => atMs)
}

function loggedAbsences(member: Witness, life: readonly number[]): Absence[] {
  const { lines, table } = member
  const logsStops = table?.lines.some(([kind]) => kind === 'stopped') === true
  const absences: Absence[] = []
  let open: Absence | undefined
  let isStarting = false
  let readyAtMs: number | undefined
  // An engine may announce one start with several different lines.
  const announced = new Set<string>()
  for (const line of withPhases(lines)) {
    const { kind, atMs } = line
    const isRetry = kind === 'starting' && announced.has(withoutNumbers(line.message))
    if (kind === 'starting') announced.add(withoutNumbers(line.message))
    if (kind === 'ready') {
      if (open) open.backAtMs = atMs
      open = undefined
      isStarting = false
      readyAtMs = atMs
      announced.clear()
    } else if (open) {
      if (kind === 'stopped') open.stoppedAtMs = atMs
      open.hasFailedToStart ||= isRetry || failsStart(line)
    } else if (isEnding(line)) {
      open = { member, ending: isClean(line) ? 'clean' : 'abrupt', upAtMs: atMs, downAtMs: atMs, backAtMs: null }
      absences.push(open)
    } else if ((kind === 'starting' || kind === 'recovery') && !isStarting) {
      isStarting = true
      const upAtMs = Math.max(life.findLast((each) => each < atMs - PREAMBLE_MS) ?? -Infinity, readyAtMs ?? -Infinity)
      const start = between(lines, atMs, atMs + togetherMs)
      const recovers =
        start.some((each) => each.kind === 'recovery') && !start.some(({ clears }) => clears === 'recovery')
      // Installers and copy tools write to the same log before a first start.
      const hasRun = readyAtMs !== undefined || member.before !== undefined || (life[0] ?? atMs) < atMs - faultMs
      if (!(hasRun || (recovers && upAtMs > -Infinity))) continue
      const ending = logsStops || recovers ? 'abrupt' : 'unknown'
      open = { member, ending, upAtMs: upAtMs > -Infinity ? upAtMs : null, downAtMs: atMs, backAtMs: null }
      absences.push(open)
    }
  }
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
  return first ? { ...absence, downAtMs: first.atMs, upAtMs: Math.max(upAtMs ?? 0, first.atMs - NOTICE_MS) } : absence
}

/** Oldest first. */
export function absencesOf(member: Witness, peers: readonly Witness[], period: Period): Absence[] {
  if (member.failure) return [{ member, ending: 'abrupt', upAtMs: period.fromMs, ...member.failure }]
  const life = signsOfLife(member)
  const wasDown = member.before !== undefined && isAbsent(member.before)
  return withPolls(loggedAbsences(member, life), member, life, period).map((each, at) =>
    wasDown && at === 0
      ? { ...each, ending: 'observed', upAtMs: period.fromMs, downAtMs: period.fromMs }
      : datedByPeers(each, peers, period),
  )
}

export const isCleanRestart = ({ ending, downAtMs, backAtMs, hasFailedToStart }: Absence): boolean =>
  ending === 'clean' && !hasFailedToStart && (backAtMs ?? Infinity) - (downAtMs ?? 0) <= RESTART_MS_MAX

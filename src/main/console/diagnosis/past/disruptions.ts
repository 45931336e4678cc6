/** Joins a group's absences and promotions into disruptions, and tells failures from planned work. Pure. */
import { leaderAt, type Term } from '#core/leadership'
import { declinesWrites, isLeaderRole } from '#core/observe/group-state'
import { TIMING } from '../causes/capture'
import { between, byTime } from '../causes/finding'
import { isOfClient, type Line } from '../causes/lines'
import { startsOf } from '../runs'
import { isCleanRestart, mayHaveRunOn, RESTART_MS_MAX, type Absence } from './absences'
import {
  correctedMs,
  groupOf,
  isAbsent,
  lastBurstOf,
  signsOf,
  type Period,
  type Vacancy,
  type Witness,
} from './evidence'
import { polledLeader, promotionsIn, termsIn, type Promotion } from './leadership'
import { provenUntilMs } from './proofs'
import { fullRestartsOf } from './restarts'
import { isWipe } from './wipes'

const { slackMs, togetherMs, shutdownMs, faultMs } = TIMING
/** A leader that hands over while it shuts down has a successor within this time. */
const HANDOVER_MS = 3_000
/** Clients ride out a leader's restart that is shorter. */
const PAUSE_MS = 5_000

export interface Disruption {
  /** Null if nothing dates it. */
  readonly atMs: number | null
  /** The member that failed or stepped down. */
  readonly member: Witness | undefined
  readonly absence?: Absence | undefined
  readonly promotion?: Promotion
  readonly vacancy?: Vacancy
  /** Another member led, and did not wait for this one. */
  readonly isHarmless?: boolean
  readonly isPlanned?: boolean
  /** The leader came back empty, and its replicas copied that. */
  readonly isWipe?: boolean
  /** All members were restarted together, on request. */
  readonly isFullRestart?: boolean
}

interface Group extends Period {
  readonly members: readonly Witness[]
  /** The cluster's sentinels, which are a group of their own. */
  readonly watchers: readonly Witness[]
  readonly absences: readonly Absence[]
  readonly promotions: readonly Promotion[]
  readonly terms: readonly Term[]
}

/** Undefined if nothing tells. */
function leaderBefore(atMs: number, { members, terms, promotions }: Group): Witness | undefined {
  const leaderId = leaderAt(terms, atMs)
  const named = members.find(({ nodeId }) => nodeId === leaderId)
  return named ?? (promotions.length === 0 ? polledLeader(members, 'after') : undefined)
}

/** A successor whose promotion is not dated may have logged as the leader since. */
function predecessorOf({ member, atMs, source }: Promotion, group: Group): Witness | undefined {
  if (source !== 'comparison') return leaderBefore(atMs, group)
  const terms = group.terms.filter(({ leaderId }) => leaderId !== member.nodeId)
  return leaderBefore(Infinity, { ...group, terms }) ?? polledLeader(group.members, 'before')
}

const linesOf = (members: readonly Witness[], fromMs: number, toMs: number): Line[] =>
  members.flatMap(({ lines }) => between(lines, fromMs, toMs)).sort(byTime)

const hasStarted = (member: Witness, fromMs: number, toMs: number): boolean =>
  between(startsOf(member), fromMs, toMs).length > 0

/** Log files may lack a promotion, or the member that was promoted. Null if polls tell who led afterwards. */
const lastProofOf = (sinceMs: number, { members }: Group): number | null =>
  members.some(({ logSpan, after }) => logSpan ?? after) ? null : provenUntilMs(sinceMs, members)

/** A leader also loses its quorum while the cluster is restarted: it is restarted too, or its peer is soon back. */
function isDuringRestart({ atMs, nodeId }: Line, { absences }: Group): boolean {
  const restarts = absences.filter((each) => isCleanRestart(each) && atMs <= (each.backAtMs ?? 0))
  const isRestartedToo = restarts.some(
    ({ member, downAtMs }) => member.nodeId === nodeId && (downAtMs ?? 0) <= atMs + RESTART_MS_MAX,
  )
  return restarts.some(
    ({ member, downAtMs, backAtMs }) =>
      member.nodeId !== nodeId && atMs >= (downAtMs ?? 0) && (isRestartedToo || (backAtMs ?? 0) <= atMs + shutdownMs),
  )
}

const stepDownIn = (lines: readonly Line[], group: Group): Line | undefined =>
  lines.find(
    (line) =>
      (line.kind === 'quorum-lost' || line.kind === 'demoted') && !line.isLeaderless && !isDuringRestart(line, group),
  )

/** True if the member's log shows that it was a replica until then. */
function wasFollowing(member: Witness, atMs: number): boolean {
  const lastOf = (lines: readonly Line[]): number => lines.findLast((each) => each.atMs <= atMs)?.atMs ?? 0
  return lastOf(signsOf(member, 'follows')) > lastOf(signsOf(member, 'leads'))
}

/** Returns the former leader's absence. If nothing names that member, it is the only one that can have led. */
function absenceBefore(promotion: Promotion, former: Witness | undefined, sinceMs: number, group: Group) {
  const { atMs, source } = promotion
  const fitting = group.absences.filter(
    ({ member, ending, upAtMs, downAtMs, backAtMs }) =>
      (former ? member === former : !wasFollowing(member, upAtMs ?? 0)) &&
      (ending !== 'presumed' || downAtMs !== null) &&
      (upAtMs ?? 0) <= atMs &&
      (downAtMs ?? atMs) >= sinceMs &&
      (source === 'comparison' || (backAtMs ?? atMs) >= atMs - faultMs),
  )
  if (new Set(fitting.map(({ member }) => member)).size > 1) return undefined
  return fitting.findLast((each) => !isCleanRestart(each)) ?? fitting.at(-1)
}

function wasRequested({ atMs, member }: Promotion, sinceMs: number, { members }: Group): boolean {
  const requests = members.flatMap((each) => [
    ...signsOf(each, 'handsOver'),
    ...each.lines.filter(({ kind }) => kind === 'switchover'),
  ])
  const { after } = member
  return (
    between(requests, Math.max(sinceMs + 1, atMs - shutdownMs), atMs + slackMs).length > 0 ||
    after?.promotions?.some((each) => each.isPlanned && Math.abs(correctedMs(after, each.atMs) - atMs) <= slackMs) ===
      true
  )
}

/** True if a clean stop was part of a switchover or a restart, rather than detected as a failure. */
function wasHandedOver(absence: Absence, { atMs, source }: Promotion): boolean {
  const afterMs = atMs - (absence.stoppedAtMs ?? absence.downAtMs ?? 0)
  const isRestart = isCleanRestart(absence) && (source === 'comparison' || (absence.backAtMs ?? 0) <= atMs + slackMs)
  return isRestart || afterMs <= HANDOVER_MS
}

const hasTimeouts = (members: readonly Witness[], atMs: number): boolean =>
  linesOf(members, atMs - faultMs, atMs + togetherMs).some(({ isTimeout }) => isTimeout)

/** A sentinel gives up on a primary long before replication times out, and also on one that responds with errors. */
const wasMissedByWatchers = ({ atMs }: Promotion, { watchers }: Group): boolean =>
  linesOf(watchers, atMs - togetherMs, atMs).some(({ kind }) => kind === 'peer-lost')

/**
 * A promotion by hand logs the same whether it was planned or not. It counts as planned only if the former primary took
 * part: it shut down just before and came back, or it began to follow at once, without a restart.
 */
function wasSwitchedByHand(
  former: Witness,
  absence: Absence | undefined,
  promotion: Promotion,
  { members }: Group,
): boolean {
  const atMs = promotion.source === 'comparison' ? signsOf(promotion.member, 'follows').at(-1)?.atMs : promotion.atMs
  if (atMs === undefined || hasTimeouts(members, atMs)) return false
  const stoppedAtMs = absence?.stoppedAtMs ?? absence?.downAtMs ?? 0
  if (absence && stoppedAtMs <= atMs + slackMs && (absence.backAtMs ?? atMs) >= atMs - togetherMs)
    return absence.ending === 'clean' && absence.backAtMs !== null && atMs - stoppedAtMs <= RESTART_MS_MAX
  const [follows] = between(signsOf(former, 'follows'), atMs - togetherMs, atMs + togetherMs)
  return follows !== undefined && !hasStarted(former, atMs, follows.atMs)
}

/** A cluster elects its first leader, too. Without a predecessor, only the engine's own history proves a change. */
function isFirstElection({ member, atMs, source }: Promotion): boolean {
  const { before, after } = member
  if (before?.reachability === 'ok') return false
  if (source !== 'engine') return source === 'comparison' || !wasFollowing(member, atMs)
  return after?.startedAtMs !== undefined && Math.abs(atMs - correctedMs(after, after.startedAtMs)) <= togetherMs
}

/** True if the log has the member's start, and shows no source since, like that of a copy restored from a backup. */
function hasNeverFollowed({ member, atMs, source }: Promotion): boolean {
  const { lines, table, before } = member
  const resumes = table?.past?.resumes
  if (resumes === undefined || before !== undefined || source !== 'log') return false
  return (
    hasStarted(member, 0, atMs) &&
    !between(lines, 0, atMs).some(({ kind, message }) => kind === 'peer-lost' || resumes.test(message))
  )
}

/** True if the member accepts writes as a primary at the end of the period, and nothing but a person promotes. */
function leadsUnmanaged({ after }: Witness): boolean {
  const group = groupOf(after)
  return group?.failover === 'manual' && after?.manager === undefined && isLeaderRole(group) && !declinesWrites(group)
}

/**
 * True if nothing shows that the absent member ever ran, and the log has the successor's start but no earlier leader.
 */
function hasNeverLed({ upAtMs, downAtMs }: Absence, promotion: Promotion): boolean {
  const { member, atMs, source } = promotion
  if (upAtMs !== null || downAtMs !== null || source !== 'log' || !member.table?.past?.follows) return false
  return isFirstElection(promotion) && hasStarted(member, 0, atMs)
}

const isUnexplainedStart = ({ member, ending, downAtMs, backAtMs }: Absence): boolean =>
  ending === 'unknown' && hasStarted(member, downAtMs ?? Infinity, backAtMs ?? 0)

function takeoverOf(promotion: Promotion, sinceMs: number, group: Group): Disruption[] {
  const { member: successor, atMs, source, writableAtMs } = promotion
  const { members, fromMs } = group
  const known = predecessorOf(promotion, group)
  const absence = absenceBefore(promotion, known, sinceMs, group)
  if (!known && absence && hasNeverLed(absence, promotion)) return []
  const suspect = known ?? absence?.member
  const lateMs = suspect === successor ? atMs : atMs + faultMs
  const stepDown = stepDownIn(linesOf(suspect ? [suspect] : members, sinceMs, suspect ? lateMs : atMs), group)
  const member = suspect ?? members.find(({ nodeId }) => nodeId === stepDown?.nodeId)
  if (!absence && !stepDown && (member ? member === successor && source !== 'comparison' : isFirstElection(promotion)))
    return []
  // A member that is promoted beside a primary which goes on has replaced nobody: that is a split brain.
  const isBeside = member !== undefined && [member, successor].every(leadsUnmanaged)
  if (!absence && !stepDown && (isBeside || hasNeverFollowed(promotion))) return []
  const losses = linesOf(members, sinceMs, atMs).filter(({ kind }) => kind === 'peer-lost')
  const noticed = lastBurstOf(losses, togetherMs).find(() => (losses.at(-1)?.atMs ?? 0) >= atMs - faultMs)
  const isManual = groupOf(successor.after)?.failover === 'manual'

  function isPlanned(): boolean {
    if (absence && (absence.ending === 'abrupt' || absence.hasFailedToStart)) return false
    if (wasRequested(promotion, sinceMs, group)) return true
    if (stepDown) return false
    // Log files alone do not tell whether anything would have promoted a replica automatically.
    const mayBeManual = successor.after === undefined && !absence && successor.table?.past?.resumes !== undefined
    if (isManual || mayBeManual) return member !== undefined && wasSwitchedByHand(member, absence, promotion, group)
    if (absence) return absence.ending === 'clean' && wasHandedOver(absence, promotion)
    if (hasTimeouts(members, atMs) || wasMissedByWatchers(promotion, group)) return false
    const ranOn = member?.logSpan ?? (member?.after === undefined && (member?.lines.at(-1)?.atMs ?? 0) > atMs)
    return ranOn ? member?.before === undefined : source === 'log' && !noticed
  }

  const proofs = [absence?.downAtMs ?? Infinity, stepDown?.atMs ?? Infinity].filter((each) => each <= atMs)
  const stoppedAtMs = proofs.length > 0 ? Math.min(...proofs) : null
  const firstSignMs = stoppedAtMs ?? noticed?.atMs ?? (source === 'comparison' ? null : atMs)
  // A leader that is cut off goes on logging, and is missed only after a timeout.
  const hasEnded = absence !== undefined && (stepDown?.atMs ?? Infinity) > atMs
  const diedAfterMs =
    hasEnded && (absence.downAtMs !== null || member?.after?.reachability !== 'timeout') ? absence.upAtMs : null
  const isMissed = !isManual && (stepDown ?? noticed) !== undefined
  const floors = [
    diedAfterMs,
    isMissed && diedAfterMs === null && firstSignMs !== null ? firstSignMs - faultMs : null,
    successor.before ? fromMs : null,
  ].filter((each) => each !== null)
  // Another member that is down, and whose log is unread, may have led in between.
  const mayHaveLed = members.some(
    (each) => each !== member && each.logSpan === null && each.after && isAbsent(each.after),
  )
  const vacancy = {
    workedAtMs: floors.length > 0 ? Math.max(...floors) : null,
    stoppedAtMs,
    lastedUntilMs: Math.min(
      source === 'comparison' ? (signsOf(successor, 'follows').at(-1)?.atMs ?? 0) : atMs,
      // A primary that returns before its replacement may accept writes again.
      member === successor ? Infinity : (absence?.backAtMs ?? Infinity),
      mayHaveLed ? 0 : (lastProofOf(stoppedAtMs ?? atMs, group) ?? Infinity),
    ),
    resumedAtMs: writableAtMs,
  }
  const takeover = { atMs: firstSignMs, member, promotion, vacancy, isPlanned: isPlanned() }
  // A handover does not explain a start whose log shows no shutdown.
  return [takeover.isPlanned && absence && isUnexplainedStart(absence) ? takeover : { ...takeover, absence }]
}

/** True if the member's connections to its leader have been refused since `sinceMs`, and it has not reconnected. */
function staysRefused({ lines, table }: Witness, sinceMs: number): boolean {
  const resumes = table?.past?.resumes
  if (resumes === undefined) return false
  const later = between(lines, sinceMs, Infinity).filter((line) => !isOfClient(line))
  return (
    later.findLastIndex(({ message }) => /connection refused/i.test(message)) >
    later.findLastIndex(({ message }) => resumes.test(message))
  )
}

/** A leader whose log merely ends is down if all of its replicas have lost it for good. */
function isLostLeader({ member, downAtMs }: Absence, group: Group): boolean {
  if (downAtMs === null) return false
  const peers = group.members.filter((each) => each !== member)
  const replicas = peers.filter((each) => wasFollowing(each, downAtMs))
  const leader = leaderBefore(downAtMs, group)
  const hasLed = leader ? leader === member : replicas.length === peers.length && !wasFollowing(member, downAtMs)
  return hasLed && replicas.length > 0 && replicas.every((each) => staysRefused(each, downAtMs))
}

/** Members that elect their leader may have replaced it, unless all of their logs are whole or the polls deny it. */
function mayBeReplaced({ member, backAtMs }: Absence, { members }: Group): boolean {
  const { table, after } = member
  const elects = table?.lines.some(([kind]) => kind === 'promoted') === true && table.past?.resumes === undefined
  return elects && (after === undefined || backAtMs !== null) && members.some(({ logSpan }) => logSpan === null)
}

/** For an absence that no promotion has followed. */
function failureOf(absence: Absence, group: Group): Disruption[] {
  const { members, toMs } = group
  const { member, ending, upAtMs, downAtMs, backAtMs, hasFailedToStart } = absence
  const lastedUntilMs = mayBeReplaced(absence, group) ? (downAtMs ?? backAtMs) : (absence.lastedUntilMs ?? backAtMs)
  const vacancy = { workedAtMs: upAtMs, stoppedAtMs: downAtMs, lastedUntilMs, resumedAtMs: backAtMs }
  const failure = { atMs: downAtMs, member, absence }
  if (isWipe(absence, members)) return [{ ...failure, vacancy, isWipe: true }]
  if (ending === 'observed' || (absence.isUnproven && !hasFailedToStart)) return []
  if (isCleanRestart(absence)) {
    const hasLed = downAtMs !== null && leaderBefore(downAtMs, group) === member
    return hasLed && (lastedUntilMs ?? 0) - (absence.stoppedAtMs ?? downAtMs) >= PAUSE_MS
      ? [{ ...failure, vacancy }]
      : []
  }
  if (mayHaveRunOn(absence) || (ending === 'presumed' && !isLostLeader(absence, group))) return []
  const leader = ending === 'presumed' ? member : leaderBefore(downAtMs ?? toMs, group)
  const areOthersReplicas =
    !polledLeader(members, 'after') &&
    (member.after !== undefined || !wasFollowing(member, downAtMs ?? toMs)) &&
    members.every((each) => each === member || groupOf(each.after)?.rule === 'primary')
  if (leader ? leader === member : areOthersReplicas) return [{ ...failure, vacancy }]
  if (ending === 'clean' && !hasFailedToStart && backAtMs !== null) return []
  const led = groupOf(leader?.before ?? leader?.after)
  const isWatcher = group.watchers.includes(member)
  return [
    { ...failure, isHarmless: isWatcher || (led !== undefined && !led.waitsFor && (led.kind ?? 'data') === 'data') },
  ]
}

/** The last leader has stepped down, and nobody has followed. */
function lastingVacancy(group: Group): Disruption[] {
  const { members, promotions, fromMs, toMs } = group
  const isLed = polledLeader(members, 'after') !== undefined
  if (isLed || !members[0]?.table?.lines.some(([kind]) => kind === 'promoted')) return []
  const last = promotions.at(-1)
  const line = stepDownIn(linesOf(last ? [last.member] : members, last?.atMs ?? fromMs, toMs), group)
  if (line === undefined) return []
  const { atMs, nodeId } = line
  const lastedUntilMs = lastProofOf(atMs, group)
  const vacancy = { workedAtMs: atMs - faultMs, stoppedAtMs: atMs, lastedUntilMs, resumedAtMs: null }
  return [{ atMs, member: members.find((each) => each.nodeId === nodeId), vacancy }]
}

export function disruptionsOf(
  members: readonly Witness[],
  watchers: readonly Witness[],
  absences: readonly Absence[],
  period: Period,
  isLossless: boolean,
): Disruption[] {
  const promotions = promotionsIn(members, period)
  const group = { ...period, members, watchers, absences, promotions, terms: termsIn(members, period) }
  const restarts = isLossless ? fullRestartsOf(members, absences, promotions) : []
  const takeovers = promotions.flatMap((each, at, all) =>
    restarts.some((restart) => restart.promotions.includes(each))
      ? []
      : takeoverOf(each, all[at - 1]?.atMs ?? period.fromMs, group),
  )
  const restarted = restarts.flatMap(({ stops, vacancy }) =>
    stops.map((absence) => ({ atMs: absence.downAtMs, member: absence.member, absence, vacancy, isFullRestart: true })),
  )
  const explained: Disruption[] = [...restarted, ...takeovers]
  const others = absences.filter((each) => explained.every(({ absence }) => absence !== each))
  return [...explained, ...others.flatMap((each) => failureOf(each, group)), ...lastingVacancy(group)]
}

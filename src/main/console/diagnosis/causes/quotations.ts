/** Chooses the new or surging messages that an incident quotes. It needs no pattern for a fault. Pure. */
import type { Quotation } from '#contract/diagnosis'
import { withoutNumbers } from '#contract/logs'
import { carriesError, isCandidate, noveltyOf, speaksOfFailure } from '#core/evidence'
import { CONSEQUENCES, OUTCOMES } from '#core/observe/causes'
import { isOrderly, isStartupAdvice, phasedLinesOf, restartsOf, type PhasedLine } from '../runs/phases'
import { TIMING, type MessageCount, type Messages, type Period } from './capture'
import { countMessages } from './excerpt'
import { failedStartOf } from './failure'
import { isLastingFault } from './faults'
import { byTime, type Case, type Member } from './finding'
import { isError, isOfClient, isOwn, keyOf } from './lines'
import { GIVE_UP_MS, linkedAmong, namesMember } from './links'

export interface Quoted extends Quotation {
  readonly key: string
  readonly member: Member
  readonly line: PhasedLine
  /** The weight of the signs that the message is incidental. */
  readonly doubt: number
  /** The message belongs to something other than the fault. */
  readonly isBackground: boolean
}

const QUOTATIONS_MAX = 3
/** From this count on, an everyday error may be the outage. */
const FLOOD_COUNT_MIN = 10
/** A message with this much more doubt than the best one is never the first quotation. */
const SERIOUS_DOUBT = 2

/** A capture of an earlier release has only its saved lines. */
const messagesOf = (member: Member, { sinceMs }: Case): Messages =>
  member.messages ??
  countMessages(
    member,
    member.lines.filter(({ isCounter }) => !isCounter),
    { table: member.table, sinceMs },
  )

const byLineTime = (one: Quoted, other: Quoted): number => byTime(one.line, other.line)

const isNamed = ({ nodeId, downtime }: Member, { nodeIds }: Case): boolean =>
  nodeIds.length === 0 || nodeIds.includes(nodeId) || downtime !== null

/** The leader often knows why a replica cannot follow, but not why it is down. */
const isAffected = (member: Member, incident: Case): boolean =>
  isNamed(member, incident) ||
  incident.alertedNodeIds?.includes(member.nodeId) === true ||
  (member.wasLeader && member.clusterId === incident.clusterId && !incident.isAboutMember)

/** Returns the keys of what the member's peers log while they are healthy. */
function usualOnPeers(member: Member, members: readonly Member[], incident: Case): Set<string> {
  const peers = members.filter((each) => each !== member && each.clusterId === member.clusterId)
  return new Set(
    peers.flatMap((peer) => {
      const { baseline, counts } = messagesOf(peer, incident)
      // A client that fails often tries each member.
      const current = incident.isOnsetUnseen && !member.clientsFail && !isAffected(peer, incident) ? counts : []
      return [...Object.keys(baseline.counts), ...current.map(({ key }) => key)]
    }),
  )
}

/** True if the message was logged only while the process started or stopped in order. */
const isPassing = (first: PhasedLine, { lastAtMs }: MessageCount, lines: readonly PhasedLine[]): boolean =>
  isOrderly(first) &&
  lines.some((line) => isOrderly(line) && line.atMs >= lastAtMs) &&
  (first.phase === 'stopping' || !isError(first) || first.kind === 'routine')

function doubtOf(line: PhasedLine, count: number, member: Member, incident: Case): number {
  const isEveryday = isOfClient(line) || line.kind === 'routine'
  const complains = speaksOfFailure(line) || line.isSystemError || (line.phase === 'down' && carriesError(line))
  const isRemark = !isError(line) && (!complains || isStartupAdvice(line))
  const serious = [
    isEveryday && (count < FLOOD_COUNT_MIN || incident.isAboutMember),
    // Without the last good start in the baseline, every warning of a start is new.
    line.phase === 'down' && isRemark && line.severity !== null,
    // Beside an error, a line without a level that reports no failure is a fragment of another entry.
    line.phase === 'down' &&
      isRemark &&
      line.severity === null &&
      member.lines.some((each) => isOwn(each) && isError(each) && each.atMs >= line.atMs),
    // In a log of an unknown format, no line has a level.
    line.phase === 'running' && isRemark && line.severity === null && isOwn(line),
    line.kind === 'starting' || line.kind === 'stopped' || line.kind === 'stopping',
  ]
  const slight = [
    isRemark && line.phase !== 'down',
    !isOwn(line),
    !isNamed(member, incident),
    CONSEQUENCES.some((kind) => kind === line.kind),
    line.atMs > (member.downtime?.isOver ? member.downtime.untilMs : Infinity),
  ]
  return SERIOUS_DOUBT * serious.filter(Boolean).length + slight.filter(Boolean).length
}

function novelOf(member: Member, members: readonly Member[], incident: Case, restarts: readonly Period[]): Quoted[] {
  const { onsetMs, baseline, counts, hasGaps = false } = messagesOf(member, incident)
  const lines = phasedLinesOf(member)
  const onPeers = usualOnPeers(member, members, incident)
  const stoppedAtMs =
    lines.find(({ phase, isLast, atMs }) => phase === 'stopping' && isLast && atMs >= onsetMs - TIMING.slackMs)?.atMs ??
    0
  const promotedAtMs =
    lines.findLast(({ kind, atMs }) => kind === 'promoted' && atMs < onsetMs - TIMING.togetherMs)?.atMs ?? 0
  const attemptMs = attemptsOf(member, incident)?.sinceMs ?? 0
  const leadMs = onsetMs - TIMING.leadMs
  const isInRestart = (atMs: number): boolean => restarts.some((each) => each.sinceMs <= atMs && atMs <= each.untilMs)
  return counts.flatMap((counted): Quoted[] => {
    const { key, firstId, count, earlyCount, lastAtMs } = counted
    const line = lines.find(({ id }) => id === firstId)
    if (!line || line.atMs > (incident.untilMs ?? Infinity) || isPassing(line, counted, lines)) return []
    // A running member gets over the errors that it merely notes.
    if (!isCandidate(line) && line.phase !== 'down') return []
    // Only where Quorate cannot log in is its own connection the subject.
    if (line.isOfQuorate && !incident.codes.includes('not-observed')) return []
    // systemd states no levels.
    if (line.program === 'systemd' && !speaksOfFailure(line)) return []
    const since = { count: count - earlyCount, spanMs: lastAtMs - Math.max(line.atMs, onsetMs) }
    const atOnset = noveltyOf(since, { count: earlyCount, spanMs: leadMs - line.atMs })
    const usual = { count: baseline.counts[key] ?? 0, spanMs: baseline.spanMs }
    const novelty =
      noveltyOf({ count, spanMs: lastAtMs - line.atMs }, usual) ?? (atOnset === 'surging' ? atOnset : null)
    if (novelty === null) return []
    const isOlder = atOnset === null && line.atMs < (incident.failingSinceMs ?? Infinity) - TIMING.leadMs
    const isFault = isError(line) || isLastingFault(line.kind ?? '')
    // A member that ran on for a while after a mere warning did not go down of it.
    if (!isFault && member.downtime?.upAtMs && lastAtMs < onsetMs - TIMING.togetherMs) return []
    // What a member logged only as a replica is not why it failed as the leader.
    if (lastAtMs <= promotedAtMs && !isLastingFault(line.kind ?? '')) return []
    const isChatter = isOfClient(line) || (!isFault && line.atMs < onsetMs - TIMING.togetherMs)
    const endedWithShutdown = !isFault && lastAtMs <= stoppedAtMs && line.phase === 'running'
    const passedWithRestart =
      member.downtime === null && !isLastingFault(line.kind ?? '') && [line.atMs, lastAtMs].every(isInRestart)
    // What keeps a member down comes before what its last run has logged.
    const precedesAttempt =
      (isFault || line.phase === 'down' ? lastAtMs : line.atMs) < attemptMs - TIMING.slackMs &&
      !isLastingFault(line.kind ?? '')
    const isBackground =
      endedWithShutdown ||
      passedWithRestart ||
      precedesAttempt ||
      (isOlder && isChatter) ||
      (novelty === 'new' && onPeers.has(key))
    const doubt = doubtOf(line, count, member, incident) + (isBackground ? SERIOUS_DOUBT : Number(isOlder))
    const isLowerBound = hasGaps && count > 1
    return [{ lineId: firstId, novelty, count, isLowerBound, lastAtMs, member, line, doubt, isBackground, key }]
  })
}

/** True if a process complained at a lower level just before it gave up. */
const leadsTo = ({ line, member }: Quoted, error: Quoted): boolean =>
  member === error.member &&
  line.pid === error.line.pid &&
  error.line.severity === 'fatal' &&
  error.line.atMs - line.atMs <= GIVE_UP_MS &&
  speaksOfFailure(line)

/** Returns the time from a member's first failed start to its last words, if it is still down. */
function attemptsOf(member: Member, incident: Case): Period | undefined {
  const start = member.downtime?.isOver === false ? failedStartOf(member, incident) : undefined
  return start && { sinceMs: start.sinceMs, untilMs: (member.lines.findLast(isOwn)?.atMs ?? 0) + TIMING.slackMs }
}

/** A line of a known kind has its own link, and a failure to connect shows only that the member is down. */
const addsNothing = (line: PhasedLine): boolean =>
  (line.kind !== null && !OUTCOMES.some((kind) => kind === line.kind)) || /\b(re)?connect(ing)? to\b/.test(line.message)

/**
 * Returns the first error that a running peer logged during a failed start, after the complaint that led to it. Only
 * the donor knows why a state transfer has failed, and it may log the copy's login like that of any client.
 */
function reasonsOnPeers(onPeers: readonly Quoted[], attempts: readonly Period[]): Quoted[] {
  // A message that goes on after the attempts is about the member's absence.
  const meanwhile = onPeers.filter(({ line, lastAtMs = line.atMs }) =>
    attempts.some(({ sinceMs, untilMs }) => sinceMs <= line.atMs && lastAtMs <= untilMs),
  )
  const error = meanwhile.find(({ line }) => isError(line) && isOwn(line) && !isOfClient(line) && !addsNothing(line))
  if (error === undefined) return []
  const reason = meanwhile
    .slice(0, meanwhile.indexOf(error))
    // Lines without a level come from a script that is cleaning up.
    .filter(({ line }) => line.severity !== null)
    .findLast(
      ({ line, member }) =>
        member === error.member && error.line.atMs - line.atMs <= TIMING.slackMs && speaksOfFailure(line),
    )
  return reason ? [reason, error] : [error]
}

/** A template masks users and tables, so its first line may be another client's. The commonest one stands for it. */
function typical(quoted: Quoted): Quoted {
  const alike = phasedLinesOf(quoted.member).filter((line) => keyOf(line) === quoted.key)
  const groups = [...Map.groupBy(alike, ({ message }) => withoutNumbers(message)).values()]
  const line = groups.sort((one, other) => other.length - one.length)[0]?.find(({ atMs }) => atMs >= quoted.line.atMs)
  return line ? { ...quoted, line, lineId: line.id } : quoted
}

/** Returns up to three, earliest first. A message that several members log is quoted from one of them. */
export function quotationsOf(members: readonly Member[], incident: Case): Quoted[] {
  const restarts = members.flatMap(restartsOf)
  const novelOn = (some: readonly Member[]): Quoted[] =>
    some.flatMap((member) => novelOf(member, members, incident, restarts)).sort(byLineTime)
  const affected = members.filter((member) => isAffected(member, incident))
  const inOrder = novelOn(affected)
  const attempts = affected.flatMap((member) => attemptsOf(member, incident) ?? [])
  const peers = members.filter(({ clusterId, downtime }) => clusterId === incident.clusterId && downtime === null)
  const fromPeers = attempts.length > 0 ? reasonsOnPeers(novelOn(peers), attempts) : []
  const [peersReason] = fromPeers
  const isAboutStart = affected.some(
    (member) => peersReason && attemptsOf(member, incident) && namesMember(peersReason, member),
  )
  // What healthy peers log too, or what began long before the fault, explains nothing.
  const suspects = inOrder.filter(({ isBackground }) => !isBackground)
  const linked = [
    ...(peersReason && isAboutStart ? [{ ...peersReason, link: 'start' } as const] : []),
    ...affected.flatMap((member) => linkedAmong(suspects, member, incident) ?? []),
  ]
  const withLink = (quoted: Quoted): Quoted => linked.find(({ line }) => line === quoted.line) ?? quoted
  const ranked = inOrder
    .toSorted((one, other) => one.doubt - other.doubt)
    .filter(({ key }, at, all) => all.findIndex((each) => each.key === key) === at)
  const [best] = ranked
  if (best === undefined) return fromPeers.map(withLink)
  const isPlausible = ({ doubt }: Quoted): boolean => doubt < best.doubt + SERIOUS_DOUBT
  // Chatter at lower levels must not crowd out the first error, its reason, or an error of the system.
  const error = ranked.find((each) => isPlausible(each) && isError(each.line)) ?? best
  const reason = inOrder
    .slice(0, inOrder.indexOf(error))
    .findLast((each) => ranked.includes(each) && isPlausible(each) && leadsTo(each, error))
  const systemError = ranked.find((each) => isPlausible(each) && each.line.isSystemError)
  const others = ranked.filter((each) => isPlausible(each) || inOrder.indexOf(each) > inOrder.indexOf(best))
  const own = [...new Set([best, error, reason ?? best, systemError ?? best, ...others])]
  // Beside what its peer has logged, a member's error matters most.
  const chosen = [...inOrder.filter((each) => withLink(each).link), ...(fromPeers.length > 0 ? [error] : []), ...own]
    .filter(({ key }, at, all) => all.findIndex((each) => each.key === key) === at)
    .filter(({ key }) => fromPeers.every((each) => each.key !== key))
    .slice(0, QUOTATIONS_MAX - fromPeers.length)
  return [...fromPeers, ...inOrder.filter((each) => chosen.includes(each))]
    .map(withLink)
    .map((each) => (each.link === 'clients' ? typical(each) : each))
    .sort(byLineTime)
}

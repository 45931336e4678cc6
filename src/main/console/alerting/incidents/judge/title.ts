/** The title states the impact. Of its wordings, from the richest to the shortest, the first that fits is taken. */
import { rootCauseOf } from '#contract/diagnosis'
import { fitsTitle, type JudgedLoss } from '#contract/judgement'
import { roundedMs, roundedUpMs } from '#contract/judgement-fields'
import { JUDGEMENT_MESSAGES, judgementMessage as message, type JudgementKey } from '#contract/judgement-messages'
import { listedNames, type Text } from '#core/base'
import {
  CLIENT_WRITES_FAILING,
  ENTRY_FAILING,
  formatBytes,
  isEngineRule,
  message as anyMessage,
  messageText,
  type LocalizedMessage,
} from '#core/observe'
import { isMismatch } from '#core/observe/causes'
import { isAboutConsumer, isMisdirected } from '#console/diagnosis/causes/symptoms'
import { alertRuleAdvising, traitsOf } from '#console/engines/rule-records'
import type { Account } from '../account'
import { INCIDENT_LIMITS } from '../limits'
import { estimatedMsOf, estimateOf } from '../write-stops'
import { HOST_AWAY } from '../symptoms'
import { memberOf, stillRunningOf, remainingSymptom, type Effects } from './effects'
import type { MemberFact, SymptomFact } from './facts'

/** By the advice of a rule that covers several faults. */
const ADVICE_PHRASES: Readonly<Record<string, JudgementKey>> = {
  'advice.unsupported': 'title.unsupported',
  'advice.restore-standbys': 'title.few-replicas',
  'advice.compare-standbys': 'title.few-replicas',
  'advice.isr.below-minimum': 'title.few-replicas',
  'advice.progress.uncertain': 'title.waiting',
  'advice.runs-out.quota': 'title.forecast.space',
  'advice.runs-out.watermark': 'title.forecast.space',
  'advice.runs-out.host-disk': 'title.forecast.space',
  'advice.runs-out.host-inodes': 'title.forecast.space',
  'advice.runs-out.memory': 'title.forecast.memory',
  'advice.runs-out.host-memory': 'title.forecast.memory',
  'advice.runs-out.transaction-ids': 'title.forecast.transaction-ids',
  'advice.runs-out.slot': 'title.forecast.log',
  'advice.runs-out.falls-off-log': 'title.forecast.log',
}

const textOf = (phrase: LocalizedMessage): Text => messageText(phrase, JUDGEMENT_MESSAGES)
const pair = (first: LocalizedMessage, second: LocalizedMessage, key: JudgementKey = 'title.colon'): LocalizedMessage =>
  message(key, { first: textOf(first), second: textOf(second) })
const firstThatFits = (titles: readonly LocalizedMessage[]): LocalizedMessage =>
  titles.find((each) => fitsTitle(textOf(each))) ?? message('title.unnamed')

/** Returns the hosts of those of these members that failed in unobserved time. */
function pastHostsOf({ past }: Account, nodeIds: readonly string[]): string[] {
  const members = past?.members?.filter(({ nodeId }) => nodeIds.includes(nodeId)) ?? []
  return members.length === nodeIds.length ? [...new Set(members.flatMap(({ host }) => host ?? []))].sort() : []
}

/** Returns the members by name, by host, then by number. Older records have names only in their message. */
function namingsOf(record: Account, nodeIds: readonly string[]): Text[] {
  const { names, name } = record.head.sentence.parameters
  const known = nodeIds.flatMap((id) => memberOf(record, id)?.name ?? []).sort()
  const listed =
    (record.head.cause.startsWith('host-') && nodeIds === record.head.nodeIds) || known.length === 0
      ? (names ?? name)
      : known.join(', ')
  const hosts = pastHostsOf(record, nodeIds).join(', ')
  return [
    ...(listed === undefined ? [] : [listedNames(String(listed))]),
    ...(hosts && nodeIds.length > 1 ? [textOf(message('title.members-on', { names: listedNames(hosts) }))] : []),
    textOf(message('title.members', { count: Math.max(1, nodeIds.length) })),
  ]
}

function measureOf({
  parameters: { valueMs, rttMs, latencyMs, value, share, entries },
}: LocalizedMessage): LocalizedMessage[] {
  const forMs = valueMs ?? rttMs ?? latencyMs
  if (forMs !== undefined) return [message('field.duration', { forMs })]
  if (entries !== undefined) return [message('title.entries', { count: entries })]
  // A bare count would not say of what.
  const text = share === undefined ? value : `${share} %`
  return typeof text === 'string' ? [message('title.plain', { text })] : []
}

type Fault = Pick<Account['head'], 'cause' | 'nodeIds' | 'advice'>

/** The member runs, but with a fault that can cost its group the quorum. */
function disablesMember({ code, advice }: SymptomFact): boolean {
  const rule = alertRuleAdvising(advice)
  return isEngineRule(code) && rule?.severity === 'critical' && rule.explains?.includes('quorum-lost') === true
}

/** Returns the symptom that says more than the first cause, where that is vague or has passed. */
function moreTellingThan(head: Account['head'], symptoms: readonly SymptomFact[]): SymptomFact | undefined {
  if (head.cause === 'host-cpu') return symptoms.find(({ code }) => code !== head.cause)
  if (symptoms.some(({ stopsWrites }) => stopsWrites)) return undefined
  // A quorum whose loss stops no writes is that of the watchers.
  const isOfWatchers = head.cause === 'quorum-lost' && symptoms.some(({ code }) => code === head.cause)
  if (head.cause === 'quorum-at-risk' || isOfWatchers) return symptoms.find(({ code }) => isEngineRule(code))
  const own = symptoms.filter(({ nodeIds }) => nodeIds.some((id) => head.nodeIds.includes(id)))
  // A consumer that seemed absent may turn out to be stuck.
  if (alertRuleAdvising(head.advice)?.namesConsumer && own.every(({ code }) => code !== head.cause))
    return own.find(({ code }) => isAboutConsumer(code))
  if (head.family === 'member')
    return own.find(({ code, isStall }) => isStall || code === 'member-diverged') ?? own.find(disablesMember)
  // Without reports on links, a member that has left its groups for any reason seems cut off.
  return head.cause === 'partition' &&
    !symptoms.some(({ code }) => code === 'link-failed' || code === 'members-disagree')
    ? own.find(({ code, isEffect }) => isEngineRule(code) && !isEffect)
    : undefined
}

/** An incident keeps its first cause, but members that are down, or what stops writes now, may matter more. */
function faultOf({ head, facts, untilMs, diagnosis }: Account): Fault {
  const down = facts?.members.filter(({ state }) => state === 'down') ?? []
  // A clone responds under the ID of another member, so its own seems silent.
  const root = rootCauseOf(diagnosis)
  if (root?.kind === 'same-id' && down.every(({ nodeId, mayRun }) => mayRun && root.nodeIds.includes(nodeId)))
    return { ...head, cause: root.kind, nodeIds: root.nodeIds }
  // Members that wait for their disks miss heartbeats, and so seem cut off.
  if (root?.kind === 'slow-disk' && head.cause === 'partition' && down.length === 0)
    return { ...head, cause: root.kind, nodeIds: root.nodeIds }
  if (untilMs !== null || facts === undefined || head.cause === 'stop-overdue') return head
  const isOnAbsentHost = ({ nodeId, mayRun }: MemberFact): boolean => mayRun && head.nodeIds.includes(nodeId)
  if (head.cause === HOST_AWAY && down.length > 0 && down.every(isOnAbsentHost)) return head
  const stopping = facts.symptoms.find(({ stopsWrites }) => stopsWrites)
  if (down.length > 0 && head.cause !== 'other-cluster' && stopping?.isEffect !== false)
    return {
      ...head,
      cause: down.some(({ mayRun }) => mayRun) ? 'silent' : 'refused',
      nodeIds: down.map(({ nodeId }) => nodeId),
    }
  const worse = moreTellingThan(head, facts.symptoms)
  if (worse) return { ...worse, cause: worse.code }
  // Of several faults, the title names the one that the cause explains.
  const isOfRoot = ({ nodeIds }: Pick<Fault, 'nodeIds'>): boolean => nodeIds.some((id) => root?.nodeIds.includes(id))
  const explained = facts.symptoms.find((each) => !each.isEffect && isOfRoot(each))
  const isBeside = head.nodeIds.length > 0 && !isOfRoot(head) && !stopping && head.family !== 'member'
  if (explained && isBeside) return { ...explained, cause: explained.code }
  const isDisplaced = stopping && !head.stopsWrites && (head.family === 'other' || !stopping.isEffect)
  return isDisplaced && head.cause !== 'dependency-down' ? { ...stopping, cause: stopping.code } : head
}

/** True unless the latest polls still show one of its members down, or its host unreachable. */
function isFailureOver({ untilMs, recovery, facts }: Account): boolean {
  if (untilMs !== null || recovery?.areBack) return true
  if (facts === undefined || facts.symptoms.some(({ code }) => code === HOST_AWAY)) return false
  return facts.members.every(({ state }) => state !== 'down' && state !== 'damaged')
}

const PAST_PHRASES: Partial<Record<JudgementKey, JudgementKey>> = {
  'title.down': 'title.went-down',
  'title.silent': 'title.went-silent',
}

/** Returns the wordings of what has failed. */
function wordingsOf(record: Account, { cause, nodeIds, advice }: Fault): LocalizedMessage[] {
  const namings = namingsOf(record, nodeIds)
  if (record.past?.kind === 'restart') return namings.map((names) => message('title.restarted', { names }))
  const { headline, title: text } = traitsOf(cause) ?? {}
  const own = headline && (`title.${headline}` as const)
  const phrase = headline === 'not-observed' ? (ADVICE_PHRASES[advice] ?? own) : (own ?? ADVICE_PHRASES[advice])
  const isOver = isFailureOver(record)
  if (cause === HOST_AWAY && record.head.cause === cause) {
    const { name = '', count = 1 } = record.head.sentence.parameters
    const hosts = message(isOver ? 'title.was-unreachable' : 'title.unreachable', {
      names: listedNames(`${name}`),
      count,
    })
    return [hosts, ...namings.slice(-1).map((names) => message('title.went-silent', { names }))]
  }
  const loop = record.diagnosis?.chain.findLast(({ kind }) => kind === 'crash-loop')
  if (phrase === 'title.down' && !isOver && loop && nodeIds.every((id) => loop.nodeIds.includes(id)))
    return namings.map((names) => message('title.crash-loop', { ...loop.sentence.parameters, names }))
  if (phrase !== undefined)
    return namings.map((names) => message((isOver && PAST_PHRASES[phrase]) || phrase, { names }))
  const { effectKey } = (
    record.facts?.symptoms.find((each) => each.code === cause && each.advice === advice) ?? record.head.sentence
  ).parameters
  if (cause === 'limit-reached' && effectKey !== undefined)
    return namings
      .map((name) => textOf(anyMessage(String(effectKey), { name })))
      .map((text) => message('title.plain', { text }))
  if (text === undefined) return []
  const placed =
    nodeIds.length === 0 ? [] : namings.slice(0, 1).map((names) => message('title.placed', { text, names }))
  return [
    ...placed.flatMap((each) =>
      (cause === record.head.cause ? measureOf(record.head.sentence) : []).map((measure) => pair(each, measure)),
    ),
    ...placed,
    message('title.plain', { text }),
  ]
}

/** By the kind of a cause. */
const OUTER_CAUSES: Readonly<Record<string, JudgementKey>> = {
  'disk-full': 'title.no-space',
  'store-lost': 'title.store-lost',
}

/** Once a failure is over, a cause outside its members says more than that they went down or stepped down. */
function outerCauseWordings(record: Account, { cause, nodeIds }: Fault): LocalizedMessage[] {
  const root = rootCauseOf(record.diagnosis)
  const key = root && nodeIds.every((id) => root.nodeIds.includes(id)) && OUTER_CAUSES[root.kind]
  if (!key || record.untilMs === null || !['refused', 'stepped-down'].includes(cause)) return []
  return namingsOf(record, nodeIds).map((names) => message(key, { names }))
}

function lossPhrase({ count, unit, isLowerBound }: JudgedLoss): LocalizedMessage {
  if (count === null || unit === null) return message('title.lost')
  // A lower bound in bytes of log says little about what was lost. The field has it.
  if (unit === 'bytes' && isLowerBound) return message('title.lost.writes')
  return message(`title.lost.${unit}`, { count, amount: formatBytes(count), bound: isLowerBound ? '≥' : '' })
}

type Duration = Readonly<{ forMs: number; bound: '' | '≤' | '≥' }>

/** The estimate, or the upper bound where clients may have waited much longer. Null if it is too short to matter. */
function durationOf(record: Account, { writes }: Effects): Duration | null {
  if (writes.through && writes.state === 'resumed') return { forMs: roundedMs(writes.through.aboutMs), bound: '' }
  if (writes.downtime === null || writes.isProvisional) return null
  const { atLeastMs, atMostMs } = writes.downtime
  // Without a known start and end, the field shows the lower bound alone.
  if (writes.isStartUnknown || writes.state === 'unknown')
    return atLeastMs < INCIDENT_LIMITS.needMs ? null : { forMs: atLeastMs, bound: '≥' }
  if (estimateOf(record, writes.downtime) < INCIDENT_LIMITS.needMs) return null
  return writes.aboutMs === undefined
    ? { forMs: roundedUpMs(atMostMs), bound: '≤' }
    : { forMs: roundedMs(writes.aboutMs), bound: '' }
}

function stopPhrase({ writes: { state, isPartial, sinceMs, downtime } }: Effects, duration: Duration | null) {
  const key = isPartial ? 'title.some-stopped' : 'title.stopped'
  if (state === 'stopped') return message(key)
  if (state === 'unknown' && sinceMs !== null) return message('title.unconfirmed')
  if (duration !== null) return message(`${key}.for`, duration)
  return state === 'resumed' && downtime === null ? message(`${key}.over`) : null
}

function lockTitles({ facts }: Account, duration: Duration | null): LocalizedMessage[] {
  const { table, application } = facts?.lock ?? {}
  const [aLock, name] = [textOf(message('title.a-lock')), table?.replace(/^public\./, '')]
  const blockers = application ? [application, aLock] : [aLock]
  return [
    ...(name ? blockers.map((blocker) => message('title.blocked.table', { table: name, blocker })) : []),
    ...blockers.map((blocker) => message('title.blocked', { blocker })),
  ].map((each) => (duration === null ? each : message('title.lasted', { text: textOf(each), ...duration })))
}

/** An entry point is the subject while nothing else stops writes, and afterwards if nothing else has. */
function entryTitles({ head, facts, entryStops }: Account, { writes }: Effects): LocalizedMessage[] {
  const present = facts?.symptoms.find(({ code }) => code === ENTRY_FAILING)
  const isSubject = head.cause === ENTRY_FAILING || (present && writes.state === 'stopped')
  const { address } = (present ?? head.sentence).parameters
  if (!isSubject || address === undefined) return []
  const key = entryStops?.some((each) => each.address === address) ? 'title.entry.writes' : 'title.entry'
  const lasted = writes.through && { address: writes.through.address, forMs: roundedMs(writes.through.aboutMs) }
  if (present) return [message(key, { address }), message('title.entry.unnamed')]
  return [
    ...(lasted ? [message('title.entry.writes.lasted', lasted)] : []),
    message('title.entry.over', { address }),
    message('title.entry.unnamed'),
  ]
}

function failoverTitles(
  record: Account,
  { lostWrites, writes }: Effects,
  duration: Duration | null,
): LocalizedMessage[] {
  const { name, leader } = record.losses?.[0]?.sentence.parameters ?? {}
  const successor = record.past?.takeovers.at(-1)?.sentence.parameters['leader']
  const { from, to } = record.failover ?? { from: name, to: leader ?? successor }
  const [first, second] = [
    ...(lostWrites?.verdict === 'lost' ? [lossPhrase(lostWrites)] : []),
    ...(duration === null ? [] : [message(duration.bound ? 'title.downtime.bounded' : 'title.downtime', duration)]),
  ]
  // An election displaces its cause only if it accounts for the downtime.
  const hasCost = first !== undefined || estimateOf(record, writes.downtime) >= INCIDENT_LIMITS.needMs
  const isCostly = hasCost && estimatedMsOf(record, 'no-leader') >= estimatedMsOf(record, 'refused')
  const isTelling = successor !== undefined || (from !== undefined && (isCostly || record.hasPrimary))
  // The loss of several hosts is more than a failover.
  const isWider = pastHostsOf(record, record.head.nodeIds).length > 1 && lostWrites?.verdict !== 'lost'
  if (to === undefined || from === to || !isTelling || isWider) return []
  const cost = first && second ? pair(first, second, 'title.comma') : first
  const isPlanned = record.past?.kind === 'switchover'
  // An incident that the polls have opened is about the member that has not returned.
  if (isPlanned && record.source === 'polls') return []
  const keys: JudgementKey[] = isPlanned
    ? ['title.switchover.from', 'title.switchover']
    : ['title.failover.from', 'title.failover.to', 'title.failover']
  const failovers = keys.slice(from === undefined ? 1 : 0).map((key) => message(key, { from: from ?? '', to }))
  // If both costs do not fit, the loss matters more.
  return cost && first ? [cost, first].flatMap((each) => failovers.map((failover) => pair(failover, each))) : failovers
}

function titlesOf(record: Account, effects: Effects): LocalizedMessage[] {
  const [{ facts, head }, { writes, lostWrites }] = [record, effects]
  if (facts?.downEngine !== undefined && record.untilMs === null && facts.members.length > 1)
    return [message('title.cluster-down', { count: facts.members.length })]
  const isKeptApart = record.diagnosis?.chain.some(({ kind, isPresent }) => isMismatch(kind) && isPresent)
  const waitingCount = record.untilMs === null && isKeptApart ? (stillRunningOf(record)?.nodeIds.length ?? 0) : 0
  if (waitingCount > 1 && waitingCount === facts?.members.length && !facts.wasObserved)
    return [message('title.not-formed', { count: waitingCount })]
  const split = facts?.symptoms.find(({ code }) => code === 'two-primaries')
  if (split) return namingsOf(record, split.nodeIds).map((names) => message('title.split', { names }))
  const [duration, isStopped] = [durationOf(record, effects), writes.state === 'stopped']
  const foremost = [...entryTitles(record, effects), ...(isStopped ? [] : failoverTitles(record, effects, duration))]
  if (foremost.length > 0) return foremost
  if (isStopped && facts?.symptoms.some(({ code }) => code === 'data-lost'))
    return [pair(message('title.lost'), message('title.stopped'))]
  const isLocked = isStopped
    ? facts?.symptoms.some(({ lock }) => lock)
    : facts?.lock !== undefined && head.family !== 'member'
  if (isLocked) return lockTitles(record, isStopped ? null : duration)
  const remaining = lostWrites?.verdict === 'lost' ? undefined : remainingSymptom(record, effects)
  if (remaining) return wordingsOf(record, { ...remaining, cause: remaining.code })
  const fault = faultOf(record)
  if (fault.cause === CLIENT_WRITES_FAILING && writes.downtime === null) {
    const key = record.untilMs === null && writes.state !== 'resumed' ? 'title.clients-failing' : 'title.clients-failed'
    return namingsOf(record, fault.nodeIds).map((names) =>
      message(isMisdirected(fault) ? `${key}.misdirected` : key, { names }),
    )
  }
  const faults = [...outerCauseWordings(record, fault), ...wordingsOf(record, fault)]
  const impact = !isStopped && lostWrites?.verdict === 'lost' ? lossPhrase(lostWrites) : stopPhrase(effects, duration)
  if (impact === null || (head.cause === 'data-lost' && record.past?.kind !== 'restart')) return faults
  // These rules would only repeat the impact.
  if (fault.cause.startsWith('writes-'))
    return namingsOf(record, fault.nodeIds).map((names) => message('title.on', { text: textOf(impact), names }))
  // A limit says itself which writes it stops.
  if (fault.cause === 'limit-reached' && isStopped) return faults
  return [...faults.filter(({ key }) => key !== 'title.colon').map((each) => pair(impact, each)), impact]
}

export function titleOf(record: Account, effects: Effects): LocalizedMessage {
  if (record.head.lineIds) return record.head.sentence
  const times = message('title.times', { count: record.times })
  // The count is that of the first fault, and not of a failover or another member's fault that has followed once.
  const { nodeIds } = remainingSymptom(record, effects) ?? faultOf(record)
  const isCounted = record.times > 1 && !record.failover && nodeIds.every((id) => record.head.nodeIds.includes(id))
  return firstThatFits(
    titlesOf(record, effects).flatMap((each) => (isCounted ? [pair(each, times, 'title.comma'), each] : each)),
  )
}

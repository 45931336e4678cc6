/** Turns an episode of unobserved time into an incident, or adds it to one that the polls have opened. Pure. */
import type { Gap, IncidentPart } from '#contract/incidents'
import { termOfReport } from '#core/leadership'
import { leaderOf, type LocalizedMessage } from '#core/observe'
import { formatNames } from '#core/observe/message-builders'
import type { Episode, PastFailover } from '../../diagnosis/past/episodes'
import { groupOf } from '../../diagnosis/past/evidence'
import { createAccount, type Account, type IncidentDiagnosis, type RecordedLoss, type WriteStop } from './account'
import { lossOfWipe, mergeLoss, recordOfLoss } from './failovers'
import { incidentMessage, recordOfAccount, type IncidentRecord } from './incident-record'
import { countWritableGroups } from './leader-terms'
import { memberName, type IncidentSnapshot } from './symptoms'
import { createStop, withLoggedStop } from './write-stops'

export const takeoverMessage = ({ to, promotedBy }: PastFailover): LocalizedMessage =>
  promotedBy === undefined
    ? incidentMessage('incident.took-over.unfenced', { leader: to.name })
    : incidentMessage('incident.promoted-by', { manager: promotedBy, leader: to.name })

/** Each entry has the time of its evidence, which only bounds the former leader's end. */
function partsOfEnd({ from, before, end }: PastFailover): IncidentPart[] {
  if (from === null || end === undefined) return []
  const entries = [
    [end.ledAtMs, before?.rule === 'primary' ? 'incident.former.last-seen.primary' : 'incident.former.last-seen'],
    [
      end.downAtMs ?? end.unreachableAtMs,
      end.downAtMs === null ? 'incident.former.unreachable' : 'incident.former.down',
    ],
  ] as const
  return entries.flatMap(([atMs, key]) =>
    atMs === null ? [] : { atMs, kind: 'member' as const, sentence: incidentMessage(key, { name: from.name }) },
  )
}

/** Replaces the entries of an earlier reading of the same gap. */
function addEnds(record: Account & Partial<Pick<IncidentRecord, 'counts'>>, { failovers, period }: Episode): void {
  const added = failovers.flatMap(partsOfEnd)
  const isReplaced = ({ atMs, sentence: { key, parameters } }: IncidentPart): boolean =>
    key.startsWith('incident.former.') &&
    failovers.some(({ from }) => from?.name === parameters['name']) &&
    (atMs > period.fromMs || added.some((each) => each.atMs === atMs))
  const parts = [...record.parts.filter((each) => !isReplaced(each)), ...added]
  if (record.counts) record.counts.member += parts.length - record.parts.length
  record.parts = parts.sort((one, other) => one.atMs - other.atMs)
}

function lossOf({ from, to, atMs, before, after, discarded }: PastFailover): RecordedLoss {
  const former = { ...termOfReport(from?.nodeId ?? null, before), ...(discarded && { discarded }) }
  const nameOf = (id: string): string => (id === from?.nodeId ? from.name : to.name)
  return { ...recordOfLoss({ former, next: termOfReport(to.nodeId, after), atMs }, nameOf), isReconstructed: true }
}

function addLoss(record: Account, loss: RecordedLoss, mayAlert: boolean): void {
  const merged = mergeLoss(record, loss)
  if (!mayAlert && merged === loss) merged.alertId = null
  // This server has become the active one since.
  if (mayAlert && merged.isReconstructed && merged.alertId === null) delete merged.alertId
}

export function addFailovers(record: Account, episode: Episode, mayAlert: boolean): void {
  const { failovers, mayLoseWrites, wipedBy, untilMs, period } = episode
  if (wipedBy) {
    const restart = { atMs: untilMs ?? period.toMs, groupId: '', memberId: wipedBy.nodeId, verdict: 'lost' } as const
    const loss = lossOfWipe(restart, incidentMessage('incident.loss.wiped', { name: wipedBy.name }))
    addLoss(record, { ...loss, isReconstructed: true }, mayAlert)
  }
  const last = failovers.at(-1)
  if (last === undefined) return
  const from = failovers[0]?.from?.name
  if (from !== undefined) record.failover = { from, to: record.failover?.to ?? last.to.name }
  const { outcome } = record
  const isUnattributed = outcome?.key === 'incident.took-over.unfenced' && outcome.parameters['leader'] === last.to.name
  if (outcome === null || isUnattributed) record.outcome = takeoverMessage(last)
  addEnds(record, episode)
  for (const failover of mayLoseWrites ? failovers : []) addLoss(record, lossOf(failover), mayAlert)
}

/** Records a failover that began in a gap, and whose promotion the polls have seen. */
export function completeFailover(record: IncidentRecord, snapshot: IncidentSnapshot): void {
  const { past, failover, losses = [] } = record
  const { derivation, moment } = snapshot
  const from = past?.lostLeader
  if (from === undefined || countWritableGroups(derivation) !== 1) return
  const leaderId = leaderOf(derivation)
  if (leaderId === null || leaderId === from.nodeId) return
  const to = { nodeId: leaderId, name: memberName(snapshot, leaderId) }
  const after = groupOf(moment.observations.find(({ nodeId }) => nodeId === leaderId))
  const known = losses.find(
    ({ finding }) => finding.newPrimaryId === leaderId && finding.formerPrimaryId === from.nodeId,
  )
  // A new primary may report its fork point only with a later poll.
  const learnsFork = known?.isReconstructed && known.finding.fork === undefined && after?.forkedAt !== undefined
  if (after === undefined || (failover !== undefined && !learnsFork)) return
  record.failover ??= { from: from.name, to: to.name }
  const atMs = known?.atMs ?? derivation.atMs
  if (past?.mayLoseWrites) addLoss(record, lossOf({ from, to, atMs, before: undefined, after, discarded: null }), true)
}

export function pastOf(episode: Episode, gap: Gap): NonNullable<Account['past']> {
  const { kind, sinceMs, members, writes, mayLoseWrites, failovers, lostLeader } = episode
  const takeovers = failovers.map((each) => ({ atMs: each.atMs, sentence: takeoverMessage(each) }))
  const isHarmless = writes === 'unaffected'
  return {
    gap,
    kind,
    sinceMs,
    members: [...members],
    isHarmless,
    mayLoseWrites,
    takeovers,
    ...(lostLeader && { lostLeader }),
  }
}

export const stopOf = ({ writes, stoppedAtMs, resumedAtMs, bounds }: Episode): WriteStop | null =>
  writes === 'stopped' || writes === 'resumed'
    ? createStop('no-leader', stoppedAtMs, { source: 'log', untilMs: resumedAtMs, ...bounds })
    : null

function headOf({ kind, members, exit, capture: { codes } }: Episode): IncidentDiagnosis {
  const names = formatNames(members)
  const common = { rank: 0, nodeIds: members.map(({ nodeId }) => nodeId), advice: 'advice.unobserved' }
  if (codes[0] === 'refused' && kind !== 'switchover') {
    const cause = exit ? 'ended' : 'refused'
    const sentence = incidentMessage(`incident.${cause}`, { names, ...(exit && { reason: exit }) })
    return { ...common, family: 'member', cause, sentence }
  }
  const sentence = incidentMessage(members.length > 0 ? 'incident.stepped-down' : 'incident.leader-changed', {
    name: names,
  })
  return { ...common, family: 'effect', cause: 'stepped-down', sentence }
}

/** Adding an episode again, with better evidence, replaces what it added before. The account ends with the evidence. */
function addEpisode(account: Account, episode: Episode, gap: Gap, mayAlert: boolean): void {
  const sinceMs = Math.round(episode.sinceMs ?? gap.fromMs)
  Object.assign(account, {
    sinceMs,
    untilMs: Math.max(sinceMs, Math.round(episode.untilMs ?? gap.toMs)),
    head: headOf(episode),
    diagnosis: episode.diagnosis,
    past: pastOf(episode, gap),
    stops: withLoggedStop(account.stops, stopOf(episode)),
  } satisfies Partial<Account>)
  if (episode.failovers.some(({ after }) => after?.rule === 'primary')) account.hasPrimary = true
  addFailovers(account, episode, mayAlert)
  for (const loss of episode.untilMs === null ? [] : (account.losses ?? [])) loss.formerPrimary = 'rejoined'
}

export function accountOfEpisode(episode: Episode, source: 'gap' | 'files', gap: Gap, mayAlert = false): Account {
  const account = createAccount(episode.capture.clusterId, source, gap.fromMs, headOf(episode))
  addEpisode(account, episode, gap, mayAlert)
  return account
}

/** No id is taken twice, since the tracker counts from 1. */
export const idOfUnpolled = ({ clusterId, sinceMs }: Account): string => `${clusterId}-${sinceMs.toString(36)}-0`

/** `known` is the record that an earlier attempt has made of the same episode. An open incident may refer to it. */
export function recordOfEpisode(episode: Episode, gap: Gap, mayAlert: boolean, known?: IncidentRecord): IncidentRecord {
  if (known) addEpisode(known, episode, gap, mayAlert)
  const account = known ?? accountOfEpisode(episode, 'gap', gap, mayAlert)
  return known ?? recordOfAccount(idOfUnpolled(account), account)
}

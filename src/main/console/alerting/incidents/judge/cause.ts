/** Gathers the candidates for an incident's cause, and names the best. Pure. */
import type { CauseLink } from '#contract/diagnosis'
import type { JudgedCause } from '#contract/judgement'
import { judgementMessage } from '#contract/judgement-messages'
import { CLIENT_WRITES_FAILING, isEngineRule, sharedRule, type LocalizedMessage } from '#core/observe'
import { causeByKind, isMismatch, OUTCOMES } from '#core/observe/causes'
import { TIMING } from '#console/diagnosis/causes/capture'
import { isMisdirected, symptomsOf } from '#console/diagnosis/causes/symptoms'
import { alertRuleAdvising, engineRuleAdvising, traitsOf } from '#console/engines/rule-records'
import type { Account } from '../account'
import { polledStopsOf } from '../write-stops'
import { changeCandidatesOf } from './changes'
import { Claim, proofOfHead, proofsOfLink } from './claims'
import { remainingSymptom, type Effects } from './effects'
import { lagCauseOf } from './lag'
import { ranked, tested, type Candidate } from './ranking'
import { rejectsLoginAlone } from './steps'

type CauseClaim = Claim<JudgedCause | null>

const NO_CAUSE: CauseClaim = new Claim(null, [], null)

const causeOfLink = (link: CauseLink, sentence: LocalizedMessage = link.sentence): CauseClaim =>
  new Claim({ kind: link.kind, clusterId: link.clusterId, sentence }, proofsOfLink(link), null)

/** A rule counts only if it states the cause, rather than guesses. */
function measuredCauseOf(account: Account): JudgedCause | null {
  const { clusterId, head, faultIds, facts } = account
  const { cause: kind, sentence, family } = head
  if (kind === 'dependency-down') return { kind, clusterId, sentence: judgementMessage('field.cause.store') }
  const session = family === 'member' ? undefined : facts?.lock?.sessionId
  if (session !== undefined)
    return { kind: 'lock', clusterId, sentence: judgementMessage('field.cause.lock', { session }) }
  if (isMisdirected(head))
    return {
      kind: 'misdirected',
      clusterId,
      sentence: judgementMessage('field.cause.misdirected', sentence.parameters),
    }
  // Most engines log no error of a client, and its code is then all that they say.
  if (kind === CLIENT_WRITES_FAILING && 'code' in sentence.parameters)
    return { kind, clusterId, sentence: judgementMessage('field.cause.client-errors', sentence.parameters) }
  const rule = alertRuleAdvising(head.advice)
  if (rule?.states === 'symptom') return null
  if (isEngineRule(kind) && engineRuleAdvising(head.advice)?.states === 'cause') return { kind, clusterId, sentence }
  // That Quorate cannot see a member explains no stop of writes.
  if (kind === 'not-observed' && (polledStopsOf(account).length > 0 || facts?.symptoms.some(rejectsLoginAlone)))
    return null
  const stopsWrites = head.stopsWrites ?? rule?.stops === 'some'
  const explainsStop = isEngineRule(kind) && family !== 'effect' && stopsWrites
  return faultIds.length > 0 || traitsOf(kind)?.states === 'cause' || explainsStop
    ? { kind, clusterId, sentence }
    : null
}

/** Where every member is well, the setting by which they refuse writes says most. */
function statedSettingOf(account: Account, { toRepair }: Effects): CauseClaim | undefined {
  const { clusterId, head } = account
  if (toRepair.length > 0 || !('setting' in head.sentence.parameters)) return undefined
  return new Claim({ kind: head.cause, clusterId, sentence: head.sentence }, [proofOfHead(account)], null)
}

/** Without a cause, the evidence may still tell a dead process from a dead host. */
function partialCauseOf(chain: readonly CauseLink[]): CauseClaim | undefined {
  const start = chain.find(({ kind }) => kind === 'start-failed' || kind === 'still-running')
  if (start) return causeOfLink(start)
  const link = chain.find(({ kind }) => kind === 'gone' || kind === 'exited' || kind === 'host-silent')
  if (link === undefined) return undefined
  // A variant already says how little the log shows.
  if (link.sentence.key !== `diagnosis.${link.kind}`) return causeOfLink(link)
  const key = link.kind === 'host-silent' ? 'field.cause.host-silent' : 'field.cause.ended'
  return causeOfLink(link, judgementMessage(key, link.sentence.parameters))
}

/** Returns why the member that `first` has ended is still down, if a start has failed since. */
function keptDownBy({ facts }: Account, chain: readonly CauseLink[], first: CauseLink): CauseLink | undefined {
  if (!causeByKind(first.kind)?.ending) return undefined
  const isDown = (id: string): boolean =>
    first.nodeIds.includes(id) && facts?.members.some(({ nodeId, state }) => nodeId === id && state === 'down') === true
  const later = chain
    .slice(chain.indexOf(first) + 1)
    .filter(({ clusterId, nodeIds }) => clusterId === first.clusterId && nodeIds.some(isDown))
  const start = later.findLast(({ kind }) => kind === 'start-failed' || causeByKind(kind)?.prevents === 'start')
  return start && (later.findLast(({ kind, isCause }) => isCause && !causeByKind(kind)?.ending) ?? start)
}

/** A leader's stop that is over explains the failover, but no member that is down, and no writes that fail later. */
function standingCausesOf({ facts }: Account, { writes }: Effects, chain: readonly CauseLink[]) {
  const causes = chain.filter(({ isCause }) => isCause)
  const stop = causes.find(({ kind, isPresent }) => kind === 'stopped' && isPresent === false)
  if (stop === undefined) return causes
  const others = causes.filter((each) => each !== stop)
  const laterMs = others[0]?.atMs ?? stop.atMs + TIMING.shutdownMs
  const haveWritesFailedSince = writes.sinceMs !== null && (writes.untilMs ?? Infinity) > laterMs
  const isAnyDown = facts?.members.some(({ state }) => state === 'down')
  return isAnyDown || haveWritesFailedSince ? others : [stop, ...others]
}

/** A host's reading explains a stop of writes only if it can lead to one of the incident's other symptoms. */
function ruleCandidatesOf(account: Account): Candidate[] {
  const [{ head, keys }, cause] = [account, measuredCauseOf(account)]
  if (cause === null) return []
  // The watch of the clients has weighed these errors against the writes.
  if (cause.kind === CLIENT_WRITES_FAILING) return [tested(cause, proofOfHead(account), { place: true, size: true })]
  const rule = sharedRule(head.cause)
  const others = symptomsOf(keys.map((key) => key.replace(/:.*/, '')).filter((code) => code !== head.cause))
  const isBystander = rule?.detectOnHost !== undefined && polledStopsOf(account).length > 0
  const fit = !isBystander || rule.shows.some((each) => others.includes(each))
  return [{ claim: new Claim(cause, [proofOfHead(account)], null), tests: { place: true, fit } }]
}

/** What is still broken comes before a failure that is over. */
export function leadingCauseOf(
  record: Account,
  effects: Effects,
  chain: readonly CauseLink[],
): { cause: CauseClaim; clues: JudgedCause[] } {
  const brokenIds = remainingSymptom(record, effects)?.nodeIds ?? []
  const isBroken = (id: string): boolean => brokenIds.includes(id)
  // The chain counts no broken replication as the cause of a leader's failure, but that is not the question here.
  const fault = chain.find(
    ({ kind, nodeIds, isPresent }) =>
      (causeByKind(kind)?.leadsTo || isMismatch(kind)) && isPresent !== false && nodeIds.some(isBroken),
  )
  // The restart of one member does not explain why another cannot follow.
  if (fault === undefined && brokenIds.length > 0 && !record.head.nodeIds.some(isBroken))
    return { cause: NO_CAUSE, clues: [] }
  const [first] = standingCausesOf(record, effects, chain)
  const root = fault ?? (first && keptDownBy(record, chain, first)) ?? first
  // The chain has only links that are tied to the symptom. An outcome is that symptom's other side, with no onset.
  const isOutcome = OUTCOMES.some((kind) => kind === root?.kind)
  const linked = root
    ? [{ claim: causeOfLink(root), tests: { ...(!isOutcome && { onset: true }), place: true, fit: true } }]
    : []
  // These only narrow the cause down.
  const partial = [lagCauseOf(record), partialCauseOf(chain), statedSettingOf(record, effects)].flatMap((claim) =>
    claim ? { claim, tests: { fit: true } } : [],
  )
  const { cause, clues } = ranked([...linked, ...changeCandidatesOf(record), ...ruleCandidatesOf(record), ...partial])
  return { cause: cause?.claim ?? NO_CAUSE, clues }
}

import { isDown, isUnknown, type ClusterMoment, type PeerObservation } from '../observation'
import { accusationsOf, faultyAtLeast } from './accusations'
import { ineligibleIn, isFault } from './promotion'
import {
  followEachOther,
  isFedFromAfar,
  leads,
  mainGroup,
  primaryIn,
  spareAmong,
  type Survey,
  type Voice,
} from './survey'
import type { MemberState, QuorumMargin } from './types'
import { isRemote } from './visibility'

/**
 * It is known not to take part: it refused, its process does not run, or others report it down. A mere timeout counts
 * only while others answer.
 */
function isKnownDown(
  { unobserved, reportedDown }: Survey,
  { id, stale, observation }: Voice,
  othersAnswer: boolean,
): boolean {
  if (stale || observation === null || unobserved.has(id)) return false
  return (
    isDown(observation.reachability) || reportedDown.has(id) || (observation.reachability === 'timeout' && othersAnswer)
  )
}

/** It may well take part without the console knowing. */
function isBlindSpot(survey: Survey, voice: Voice, othersAnswer: boolean): boolean {
  if (!voice.answering) return !isKnownDown(survey, voice, othersAnswer)
  return (
    voice.group === null ||
    isFedFromAfar(voice.group) ||
    (voice.group.rule !== 'primary' && typeof voice.group.leaderId === 'object' && voice.group.leaderId !== null)
  )
}

/** Voters that agree on a leader who does not deny it. */
export const agreeingIn = ({ reign }: Survey): ReadonlySet<string> =>
  reign === null || reign.denied ? new Set() : reign.agreeing

export function hasBeenLed(moment: ClusterMoment): boolean {
  return moment.observations.some((observation) => {
    const group = mainGroup(observation)
    if (group === null) return false
    if (leads(group) || (!isUnknown(group.leaderId) && group.leaderId !== null)) return true
    return [group.log.last, group.log.committed].some((position) => !isUnknown(position) && position.value > 0n)
  })
}

/** Too few voters are left for the group to get over it by itself: by an election, or by a new configuration. */
export function lacksMajority(survey: Survey): boolean {
  const { electorates, voters, lineup, deciders, rule } = survey
  if (lineup !== null)
    return !voters.some(({ answering }) => answering) || (deciders !== null && lacksMajority(deciders))
  return (
    spareAmong(
      electorates,
      typeof rule === 'object' || rule === 'last-view'
        ? agreeingIn(survey)
        : new Set(voters.flatMap(({ id, answering }) => (answering ? [id] : []))),
    ) < 0
  )
}

/** Every member takes part, as the cluster was built. */
function isWhole(survey: Survey): boolean {
  const { voters, counted, lineup, deciders, rule, partition } = survey
  if ([...ineligibleIn(survey).values()].some(isFault)) return false
  if (agreeingIn(survey).size < voters.length || (typeof rule === 'object' && partition?.isCertain === true))
    return false
  return (
    lineup === null ||
    (lineup.outside.length === 0 &&
      counted.every(({ answering }) => answering) &&
      (deciders === null || isWhole(deciders)))
  )
}

/** Standbys that the primary feeds and that nobody can ask, because their addresses are not known. */
export const unaskedStandbys = (survey: Survey): readonly PeerObservation[] =>
  (survey.rule === 'primary'
    ? primaryIn(survey)?.group?.peers.filter(
        ({ id, isSubscriber, isArchiver }) => !survey.byId.has(id) && !isSubscriber && !isArchiver,
      )
    : undefined) ?? []

/** How many of `ids` lead, or could take over. A second primary can only if it holds the first one's writes. */
export function candidatesAmong(survey: Survey, ids: ReadonlySet<string>): number {
  const [ineligible, primary] = [ineligibleIn(survey), survey.rule === 'primary' ? primaryIn(survey) : undefined]
  const isOtherSource = (voice: Voice): boolean =>
    primary !== undefined &&
    voice !== primary &&
    voice.group !== null &&
    leads(voice.group) &&
    !followEachOther(primary, voice, survey.byId)
  return survey.voters.filter((voice) => ids.has(voice.id) && !ineligible.has(voice.id) && !isOtherSource(voice)).length
}

/**
 * How many more members may fail after those of `gone`; negative if writes stop. A lineup needs one member, and the
 * votes to take the others out.
 */
function spareWithout(survey: Survey, gone: readonly string[]): number {
  const { lineup, deciders, electorates } = survey
  // Where members vote, one that a fault keeps from taking over cannot be relied on to acknowledge either.
  const faulty =
    survey.rule === 'majority' ? [...ineligibleIn(survey).values()].filter(isFault).map(({ memberId }) => memberId) : []
  const left = new Set(
    [...agreeingIn(survey)].filter((id) => !survey.lost.has(id) && !gone.includes(id) && !faulty.includes(id)),
  )
  const { waitsFor, canLoseMax = Infinity } = primaryIn(survey)?.group ?? {}
  // A standby that nobody can ask counts on the word of its primary.
  const confirming =
    waitsFor === undefined
      ? Infinity
      : waitsFor.among.filter((id) => left.has(id) || !survey.byId.has(id)).length - waitsFor.count
  const successors = candidatesAmong(survey, left) < left.size ? candidatesAmong(survey, left) - 1 : Infinity
  if (lineup === null) return Math.min(confirming, successors, canLoseMax - gone.length, spareAmong(electorates, left))
  const votes = deciders === null ? Infinity : spareWithout(deciders, gone)
  return Math.min(left.size - 1, left.size === lineup.members.length ? Math.max(0, votes) : votes)
}

export function stateOf(survey: Survey, earlier: { readonly everLed: boolean }): MemberState {
  const { voters, rule, quorum, deciders } = survey
  if (voters.length === 0) return 'unknown'
  // The members of a lineup name their first before any configuration is decided.
  const isNew = survey.lineup?.fence.value === 0n || (deciders !== null && !hasBeenLed(deciders.moment))
  if (isNew && !voters.some((voice) => isKnownDown(survey, voice, true))) return 'starting'
  if (quorum)
    return isWhole(survey) && faultyAtLeast(accusationsOf(survey), agreeingIn(survey)) === 0 && survey.lost.size === 0
      ? 'quorate'
      : 'at-risk'
  if (voters.every(({ observation }) => observation?.isUnidentified)) return 'unknown'
  // A group whose members were stopped while the rest of its cluster runs has lost its quorum.
  if (
    survey.moment.outsiders === undefined &&
    voters.every((voice) => !voice.stale && voice.observation?.reachability === 'stopped')
  )
    return 'stopped'
  // A member that has lost its majority says so after seconds. Until then, nobody confirms its view.
  if (survey.view !== null || voters.every((voice) => voice.stale)) return 'unknown'
  const answering = voters.filter((voice) => voice.answering).length
  if (rule === 'primary' && survey.reign !== null) return 'no-quorum'
  // Members that tell nothing of their logs may have had many leaders.
  const mayBeNew = voters.some(
    (voice) =>
      voice.answering &&
      (voice.group === null
        ? !isRemote(voice.observation)
        : !isUnknown(voice.group.log.last) || !isUnknown(voice.group.log.committed)),
  )
  if (
    mayBeNew &&
    typeof rule !== 'object' &&
    rule !== 'primary' &&
    deciders === null &&
    !earlier.everLed &&
    !hasBeenLed(survey.moment)
  )
    return 'starting'
  const blind = voters.filter((voice) => isBlindSpot(survey, voice, answering > 0)).map(({ id }) => id)
  return blind.length > 0 && spareAmong(survey.electorates, new Set([...agreeingIn(survey), ...blind])) >= 0
    ? 'unknown'
    : 'no-quorum'
}

/**
 * Hosts and failure domains without which no quorum is left, where more than one voter goes with them. A domain is left
 * out if one of its hosts is enough.
 */
function placesOf(survey: Survey, faulty: number): string[] {
  const reliable = new Set(
    [...agreeingIn(survey), ...(survey.deciders === null ? [] : agreeingIn(survey.deciders))].filter(
      (id) => !survey.lost.has(id),
    ),
  )
  const stopping = (kind: 'host' | 'domain'): readonly (readonly [string, readonly Voice[]])[] => {
    const counted = survey.counted.filter((voice) => voice[kind] !== undefined && reliable.has(voice.id))
    const places = [...new Set(counted.flatMap((voice) => voice[kind] ?? []))].map(
      (place) => [place, counted.filter((voice) => voice[kind] === place)] as const,
    )
    return places.filter(
      ([, lost]) =>
        lost.length > 1 &&
        spareWithout(
          survey,
          lost.map(({ id }) => id),
        ) < faulty,
    )
  }
  const hosts = stopping('host').map(([host]) => host)
  return [
    ...hosts,
    ...stopping('domain').flatMap(([domain, lost]) =>
      lost.some(({ host }) => host !== undefined && hosts.includes(host)) ? [] : [domain],
    ),
  ]
}

function criticalOf(survey: Survey, faulty: number): string[] {
  const agreeing = agreeingIn(survey)
  const spare = spareAmong(survey.electorates, agreeing)
  const decisive = new Set(
    survey.electorates.filter((each) => spareAmong([each], agreeing) === spare).flatMap(({ ids }) => ids),
  )
  const canLose = spareWithout(survey, []) - faulty
  const members = canLose <= 0 ? [...agreeing].filter((id) => decisive.has(id)) : []
  return [...members, ...placesOf(survey, faulty)]
}

/**
 * Counted over voters only. A member that answers but does not agree cannot be counted on, so what may still fail is
 * counted from those that agree; of these, those that lie or lost what they had are not counted on either.
 */
export function marginOf(survey: Survey, state: MemberState): QuorumMargin {
  const { voters, needed, quorum } = survey
  const agreeing = agreeingIn(survey)
  const faulty = faultyAtLeast(accusationsOf(survey), agreeing)
  const spare = spareWithout(survey, []) - faulty
  const unasked = survey.view?.unasked ?? 0
  // Members that only the console misses may be what the cluster can spare.
  const isUnseen =
    quorum &&
    spare <= 0 &&
    (voters.some(({ id }) => survey.unobserved.has(id)) || (voters.length === 1 && unaskedStandbys(survey).length > 0))
  const canLose =
    state === 'unknown' || state === 'stopped' || isUnseen ? null : quorum ? Math.max(spare, 0) : Math.min(-1, spare)
  return {
    voters: voters.length + unasked,
    answering: voters.filter((voice) => voice.answering).length,
    agreeing: agreeing.size + unasked,
    faulty,
    needed,
    canLose,
    critical: quorum && !isUnseen ? criticalOf(survey, faulty) : [],
  }
}

/** Changes worth a line in the list of events, found by comparing two moments of one cluster. */
import type { Alarm, ClusterMoment, Fence, NodeObservation } from '../observation'
import { isUnknown, silenceOf } from '../observation'
import { whoStandsWhere, whyWritesWait } from './configuration'
import { disagreementsOf } from './disagreements'
import { linkKey, NOTHING_EARLIER, type Earlier } from './earlier'
import { knownData } from './lost-data'
import { lacksMajority, marginOf, stateOf } from './margin'
import { whyPrimaryStopped } from './primary'
import { fenceParameters, listed, lossInWords, sentence } from './sentence'
import { isFenced, reignKey } from './since'
import { conflictsIn, tooFewFor } from './store'
import type { Lineup, Survey } from './survey'
import {
  authoritativeMembers,
  compareFences,
  fenceLabel,
  fenceText,
  isLed,
  isOrdered,
  leads,
  mainGroup,
  nameOf,
  surveyOf,
} from './survey'
import type { ClusterEvent, Sentence, Severity, Thresholds } from './types'
import { whyViewStopped } from './view-words'

export interface Pair {
  readonly before: Survey
  readonly after: Survey
  readonly earlier: Earlier | null
}

export type Draft = Pick<ClusterEvent, 'kind' | 'severity' | 'sentence'> & { readonly nodeId?: string }

export const draft = (kind: ClusterEvent['kind'], severity: Severity, words: Sentence, nodeId?: string): Draft =>
  nodeId === undefined ? { kind, severity, sentence: words } : { kind, severity, sentence: words, nodeId }

/** Every (leader, fence) that some member names, by its text. */
function namedReigns(survey: Survey): Map<string, { leaderId: string; fence: Fence }> {
  const named = new Map<string, { leaderId: string; fence: Fence }>()
  for (const { observation } of survey.voices) {
    const group = observation?.reachability === 'ok' ? mainGroup(observation) : null
    if (group === null || isUnknown(group.fence) || typeof group.leaderId !== 'string') continue
    // Where fences tell no order, only a member's own word tells that it leads.
    if (isOrdered(group.fence) || leads(group))
      named.set(reignKey(group.leaderId, group.fence), { leaderId: group.leaderId, fence: group.fence })
  }
  return named
}

function highestFence(survey: Survey): Fence | null {
  let highest: Fence | null = null
  for (const { observation } of survey.voices) {
    const fence = observation?.reachability === 'ok' ? mainGroup(observation)?.fence : undefined
    if (fence === undefined || isUnknown(fence)) continue
    if (highest === null || (compareFences(fence, highest) ?? 0) > 0) highest = fence
  }
  return highest
}

/** A new configuration is one event. It is a change of the leader only if another member stands first. */
function lineupEvents(was: Lineup | null, is: Lineup): Draft[] {
  if (was === null || is.fence.value <= was.fence.value) return []
  const onlyIn = (one: Lineup, other: Lineup) =>
    one.members.filter(({ id }) => !other.members.some((each) => each.id === id))
  const [left, joined] = [onlyIn(was, is), onlyIn(is, was)]
  const [how, who] =
    left.length > 0
      ? ['left', left]
      : [joined.length > 0 ? 'joined' : was.fence.value === 0n ? 'first' : 'same', joined]
  const words = {
    fence: fenceLabel(is.fence),
    members: is.members.map(({ name }) => name).join(', '),
    howKey: `change.${how}`,
    names: listed(who),
    count: who.length,
  }
  const first = is.members[0]?.id
  return [
    draft('epoch-changed', left.length > 0 ? 'warning' : 'info', sentence('event.configuration', words), who[0]?.id),
    ...(first === was.members[0]?.id ? [] : [draft('leader-elected', 'info', whoStandsWhere(is), first)]),
  ]
}

function conflictEvents({ before, after }: Pair): Draft[] {
  const count = conflictsIn(after)
  // A member that does not answer may hold the only siblings.
  if (![...before.voters, ...after.voters].every(({ answering }) => answering) || conflictsIn(before) > 0 === count > 0)
    return []
  return [
    count > 0
      ? draft('disagreement', 'warning', sentence('store.conflicts', { count }))
      : draft('agreement', 'info', sentence('event.merged')),
  ]
}

function reignEvents({ before, after, earlier }: Pair): Draft[] {
  if (after.lineup !== null) return lineupEvents(before.lineup, after.lineup)
  const drafts: Draft[] = []
  const known = highestFence(before)
  const now = highestFence(after)
  if (known !== null && now !== null && (compareFences(now, known) ?? 0) > 0) {
    drafts.push(
      draft(
        'epoch-changed',
        'info',
        sentence('event.epoch-changed', { ...fenceParameters(now), earlier: fenceLabel(known) }),
      ),
    )
  }
  const named = namedReigns(before)
  // A reign is new when nobody named it before. If no member has ever told its fence, new cannot be told from newly
  // heard.
  const least = known ?? ([...(earlier?.reigns.keys() ?? [])].some(isFenced) ? now : null)
  for (const [text, { leaderId, fence }] of namedReigns(after)) {
    if (
      least === null ||
      named.has(text) ||
      earlier?.reigns.has(text) === true ||
      (isOrdered(fence) && (compareFences(fence, least) ?? -1) < 0)
    )
      continue
    // A leader that answers for the first time, and that nobody has missed, was there before.
    if (
      named.size === 0 &&
      !before.byId.get(leaderId)?.observation &&
      before.voices.every(({ group }) => group?.leaderId !== null)
    )
      continue
    const key =
      after.rule === 'primary'
        ? 'event.new-primary'
        : after.rule === 'byzantine'
          ? 'event.primary-named'
          : 'event.leader-elected'
    drafts.push(
      draft(
        'leader-elected',
        'info',
        sentence(isOrdered(fence) ? key : 'event.took-over', {
          leader: nameOf(after, leaderId),
          ...fenceParameters(fence),
        }),
        leaderId,
      ),
    )
  }
  const lost = isLed(before) && !isLed(after) ? before.reign : null
  if (lost !== null && lost.leaderId !== null && stateOf(after, NOTHING_EARLIER) !== 'unknown') {
    drafts.unshift(
      draft(
        'leader-lost',
        'warning',
        sentence(!isUnknown(lost.fence) && isOrdered(lost.fence) ? 'event.leader-lost' : 'event.gave-up', {
          leader: nameOf(before, lost.leaderId),
          ...fenceParameters(lost.fence),
        }),
        lost.leaderId,
      ),
    )
  }
  return drafts
}

function reachEvents({ earlier }: Pair, was: NodeObservation, is: NodeObservation, name: string): Draft[] {
  if (was.reachability === 'ok' && is.reachability !== 'ok') {
    return [
      draft(
        'node-down',
        'warning',
        sentence('event.node-down', { name, whyKey: `reachability.${silenceOf(is)}` }),
        is.nodeId,
      ),
    ]
  }
  if (was.reachability !== 'ok' && is.reachability === 'ok') {
    const again = earlier?.answeredAtMs.has(is.nodeId) ?? true
    return [draft('node-up', 'info', sentence(again ? 'event.node-up' : 'event.node-answers', { name }), is.nodeId)]
  }
  return []
}

function roleEvents(was: NodeObservation, is: NodeObservation, name: string): Draft[] {
  const earlier = mainGroup(was)
  const group = mainGroup(is)
  if (group === null || isUnknown(group.role) || group.route !== undefined) return []
  if (group.role === 'candidate') {
    // Without a fence, one bid cannot be told from the next.
    if (isUnknown(group.fence))
      return earlier?.role === 'candidate'
        ? []
        : [draft('election-started', 'info', sentence('event.seeks-leader', { name }), is.nodeId)]
    const sameBid =
      earlier?.role === 'candidate' && !isUnknown(earlier.fence) && fenceText(earlier.fence) === fenceText(group.fence)
    return sameBid
      ? []
      : [
          draft(
            'election-started',
            'info',
            sentence(group.rule === 'byzantine' ? 'event.view-change-started' : 'event.election-started', {
              name,
              ...fenceParameters(group.fence),
            }),
            is.nodeId,
          ),
        ]
  }
  // Winning is told by leader-elected, and losing an election is nothing new.
  if (
    earlier === null ||
    isUnknown(earlier.role) ||
    earlier.role === group.role ||
    leads(group) ||
    earlier.role === 'candidate'
  )
    return []
  return [
    draft(
      'role-changed',
      'info',
      sentence('event.role-changed', { name, fromKey: `role.${earlier.role}`, toKey: `role.${group.role}` }),
      is.nodeId,
    ),
  ]
}

function linkEvents({ after, earlier }: Pair, was: NodeObservation, is: NodeObservation, name: string): Draft[] {
  if (was.reachability !== 'ok' || is.reachability !== 'ok') return []
  const connectedBefore = new Map(was.links.map((link) => [link.peerId, link.connected]))
  return is.links.flatMap(({ peerId, connected }): Draft[] => {
    const before = connectedBefore.get(peerId)
    const words = { from: name, to: nameOf(after, peerId) }
    if (before === true && connected === false)
      return [draft('link-down', 'warning', sentence('event.link-down', words), is.nodeId)]
    if (before === false && connected === true) {
      const again = earlier?.linked.has(linkKey(is.nodeId, peerId)) ?? true
      return [draft('link-up', 'info', sentence(again ? 'event.link-up' : 'event.link-made', words), is.nodeId)]
    }
    return []
  })
}

function alarmEvents({ after }: Pair, was: NodeObservation, is: NodeObservation, name: string): Draft[] {
  if (was.reachability !== 'ok' || is.reachability !== 'ok') return []
  const plain = (alarms: readonly Alarm[]): string[] =>
    alarms.flatMap(({ code, about }) => (about === undefined ? [code] : []))
  const earlier = new Set(plain(was.alarms))
  const now = new Set(plain(is.alarms))
  const words = (alarm: string): Sentence['parameters'] => ({ name, alarm })
  const accused = new Set(was.alarms.map(({ about }) => about))
  return [
    ...is.alarms.flatMap(({ about, text }) =>
      about === undefined || about === is.nodeId || accused.has(about)
        ? []
        : [
            draft(
              'misbehaviour',
              'critical',
              sentence('event.misbehaviour', { name, accused: after.byId.get(about)?.name ?? about, text }),
              about,
            ),
          ],
    ),
    ...[...now]
      .filter((code) => !earlier.has(code))
      .map((code) => draft('alarm-raised', 'warning', sentence('event.alarm-raised', words(code)), is.nodeId)),
    ...[...earlier]
      .filter((code) => !now.has(code))
      .map((code) => draft('alarm-cleared', 'info', sentence('event.alarm-cleared', words(code)), is.nodeId)),
  ]
}

function versionEvents(was: NodeObservation, is: NodeObservation, name: string): Draft[] {
  if (isUnknown(was.version) || isUnknown(is.version) || was.version === is.version) return []
  return [
    draft(
      'version-changed',
      'info',
      sentence('event.version-changed', { name, from: was.version, to: is.version }),
      is.nodeId,
    ),
  ]
}

function memberEvents({ before, after }: Pair): Draft[] {
  const was = authoritativeMembers(before)
  // A member that is left out of a configuration is still a member of the cluster.
  const is = after.lineup === null ? authoritativeMembers(after) : null
  const earlier = new Map(
    (was !== null && is !== null ? was : before.moment.expected).map((member) => [member.id, member]),
  )
  const now = new Map((was !== null && is !== null ? is : after.moment.expected).map((member) => [member.id, member]))
  const added = [...now.values()].filter(({ id }) => !earlier.has(id))
  const removed = [...earlier.values()].filter(({ id }) => !now.has(id))
  return [
    ...added.map(({ id, name }) =>
      draft('member-added', 'info', sentence('event.member-added', { name: name === '' ? id : name }), id),
    ),
    ...removed.map(({ id, name }) =>
      draft('member-removed', 'warning', sentence('event.member-removed', { name: name === '' ? id : name }), id),
    ),
  ]
}

function quorumLost(survey: Survey, counts: Sentence['parameters']): Sentence {
  if (survey.lineup !== null) return whyWritesWait(survey).sentence
  if (survey.rule === 'last-view') return whyViewStopped(survey).sentence
  if (survey.rule === 'primary') return whyPrimaryStopped(survey).sentence
  return typeof survey.rule === 'object' ? tooFewFor(survey, survey.rule) : sentence('event.quorum-lost', counts)
}

function quorumEvents({ before, after, earlier }: Pair): Draft[] {
  const was = stateOf(before, NOTHING_EARLIER)
  const is = stateOf(after, NOTHING_EARLIER)
  const margin = marginOf(after, is)
  const counts = { answering: margin.answering, agreeing: margin.agreeing, voters: margin.voters }
  const lacked =
    !before.quorum && (earlier?.outage?.lackedMajority === true || (was === 'no-quorum' && lacksMajority(before)))
  if ((before.quorum || was === 'no-quorum') && !lacked && is === 'no-quorum' && lacksMajority(after))
    return [draft('quorum-lost', 'critical', quorumLost(after, counts))]
  if ((was !== 'no-quorum' && !lacked) || !after.quorum) return []
  if (lacked) return [draft('quorum-regained', 'info', sentence('event.quorum-regained', counts))]
  const sinceMs = earlier?.outage?.sinceMs ?? null
  if (sinceMs === null) return []
  const forMs = Math.round(after.nowMs - sinceMs)
  return [
    after.lineup === null
      ? draft('no-leader', 'info', sentence('event.no-leader', { forMs }))
      : draft('quorum-regained', 'info', sentence('event.writes-waited', { forMs })),
  ]
}

function disagreementEvents({ before, after }: Pair): Draft[] {
  const was = disagreementsOf(before)
  const is = disagreementsOf(after)
  const twoLeaders = (found: typeof is): boolean => found.some(({ about }) => about === 'leaders-in-one-reign')
  if (twoLeaders(is) && !twoLeaders(was)) return [draft('disagreement', 'critical', sentence('event.two-leaders', {}))]
  // During an election members differ as a matter of course, and so they do while a configuration spreads.
  if (after.lineup !== null) return []
  const differed = before.quorum && was.length > 0
  if (after.quorum && is.length > 0 && !differed)
    return [
      draft(
        'disagreement',
        'warning',
        sentence('event.disagreement', { aboutKey: `about.${is[0]?.about ?? 'leader'}` }),
      ),
    ]
  if (after.quorum && is.length === 0 && differed) return [draft('agreement', 'info', sentence('event.agreement', {}))]
  return []
}

function lossEvents({ before, after }: Pair): Draft[] {
  return [...after.lost.values()]
    .filter(({ nodeId }) => !before.lost.has(nodeId))
    .map((found) => draft('data-lost', 'critical', lossInWords(after, found), found.nodeId))
}

/** What each member says anew: of itself and its links, of one group, or of both. */
export function memberDrafts(pair: Pair, about: 'members' | 'group' | 'both'): Draft[] {
  return pair.after.voices.flatMap(({ id, name, observation: is }) => {
    const was = pair.before.byId.get(id)?.observation ?? null
    if (was === null || is === null || was === is) return []
    const roles = about === 'members' ? [] : roleEvents(was, is, name)
    if (about === 'group') return roles
    return [
      ...reachEvents(pair, was, is, name),
      ...roles,
      ...linkEvents(pair, was, is, name),
      ...alarmEvents(pair, was, is, name),
      ...versionEvents(was, is, name),
    ]
  })
}

export const groupDrafts = (pair: Pair): Draft[] => [
  ...lossEvents(pair),
  ...reignEvents(pair),
  ...quorumEvents(pair),
  ...memberEvents(pair),
  ...disagreementEvents(pair),
  ...conflictEvents(pair),
]

export function pairOf(was: ClusterMoment, is: ClusterMoment, thresholds: Thresholds, earlier: Earlier | null): Pair {
  const known = knownData(was, earlier ?? NOTHING_EARLIER)
  return {
    before: surveyOf(was, was.atMs, thresholds, known.lost),
    after: surveyOf(is, is.atMs, thresholds, knownData(is, known).lost),
    earlier,
  }
}

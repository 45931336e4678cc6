/**
 * The moment of one replication group, read once for all derivations: who is a member, who is a voter, whose word is
 * fresh, and on which reign (leader and fence) the voters agree.
 */
import type {
  ClusterMoment,
  Fence,
  GroupObservation,
  Measured,
  MemberClaim,
  NodeObservation,
  QuorumRule,
  Route,
} from '../observation'
import { isDown, isUnknown, knownOr, unknown } from '../observation'
import { ByzantineQuorum } from '../quorum'
import { configurationPart, dataGroups, onlyVotes } from './groups'
import { hierarchicalSpare, type VotingGroups } from './hierarchical-quorum'
import { areApart, partitionOf, type Partition } from './partition'
import { quorumSize } from './quorum-rule'
import { rosterFinder, type Roster } from './roster'
import type { LostData, Thresholds } from './types'
import { newestView, type View } from './view'
import { isRemote, isUnobserved, reportedStatus, type PeerStatus } from './visibility'

export interface Voice {
  readonly id: string
  readonly name: string
  readonly endpoint: string
  readonly host: string | undefined
  readonly domain: string | undefined
  readonly voter: boolean
  /** Between two configurations: it votes in this one only. */
  readonly half: MemberClaim['half']
  readonly expected: boolean
  /** The latest word, or the latest failure to get one. */
  readonly observation: NodeObservation | null
  readonly ageMs: number | null
  /** Nothing recent is known of it: neither an answer nor a failure to answer. */
  readonly stale: boolean
  /** It answered, and recently. */
  readonly answering: boolean
  /** What it says of the replication group; only while it is answering. */
  readonly group: GroupObservation | null
}

/** The largest set of voters that name one leader in one fence. */
export interface Reign {
  /** Null if nobody leads in this group: then the voters that answer agree. */
  readonly leaderId: string | null
  readonly fence: Measured<Fence>
  readonly agreeing: ReadonlySet<string>
  /** The leader they name says otherwise, or is known not to run. */
  readonly denied: boolean
}

/** Voters of whom `needed` have to agree. */
export interface Electorate {
  readonly ids: readonly string[]
  readonly needed: number
  /** If votes have weights, these decide in place of `needed`. */
  readonly votingGroups?: VotingGroups
}

/** The members of a group in which all hold every entry, by the newest configuration that anybody tells. */
export interface Lineup {
  readonly route: Route
  readonly fence: Fence
  /** In their order: the first takes writes. */
  readonly members: readonly Voice[]
  /** Expected members that are left out, or still join. */
  readonly outside: readonly Voice[]
  readonly witnesses: readonly Voice[]
}

export interface Survey {
  readonly moment: ClusterMoment
  readonly nowMs: number
  readonly thresholds: Thresholds
  /** Expected members first, in their order, then the others by name. */
  readonly voices: readonly Voice[]
  readonly byId: ReadonlyMap<string, Voice>
  readonly voters: readonly Voice[]
  /**
   * The members without which the cluster is worse than it was built: the voters, and with a lineup those outside it
   * too.
   */
  readonly counted: readonly Voice[]
  readonly rule: QuorumRule
  /** Null if the group has no route. */
  readonly lineup: Lineup | null
  /** Null unless the rule is 'last-view' and some member is in a view. */
  readonly view: View | null
  /** The configuration group, which decides who belongs; null if no member tells of one. */
  readonly deciders: Survey | null
  /** The lists of members that members tell, and how each reads. */
  readonly rosterOf: (members: readonly MemberClaim[]) => Roster
  readonly rosterTexts: Map<Roster, string>
  /** How many voters a decision takes at least. */
  readonly needed: number
  /** The sets of voters each of which has to agree: two between two configurations (joint consensus), else one. */
  readonly electorates: readonly Electorate[]
  /** Voters that say nothing to the others, by the word of enough of them. Only where members may lie. */
  readonly mute: ReadonlySet<string>
  /** Members that do not answer, and that those who do report as down. */
  readonly reportedDown: ReadonlySet<string>
  /** Members whose silence is a fact about the console: they may well take part. */
  readonly unobserved: ReadonlySet<string>
  /** Members whose word proves that acknowledged data is lost. */
  readonly lost: ReadonlyMap<string, LostData>
  readonly partition: Partition | null
  readonly reign: Reign | null
  /** A quorum of voters, between two configurations one of each, agrees and the leader does not deny it. */
  readonly quorum: boolean
}

export const fenceText = (fence: Fence): string => `${fence.kind}:${fence.value}`

/** As the protocol itself writes it. */
export const fenceLabel = (fence: Fence): string => fence.label ?? fence.value.toString()

export const isOrdered = ({ kind }: Fence): boolean => kind !== 'writer'

/** Negative, zero or positive; null where the two do not compare. */
export function compareFences(left: Fence, right: Fence): number | null {
  if (left.kind !== right.kind || !isOrdered(left)) return null
  return left.value < right.value ? -1 : left.value > right.value ? 1 : 0
}

/**
 * What a member says of its replication group; null if it takes part in several, which are looked at one by one
 * (`partOf`).
 */
export function mainGroup(observation: NodeObservation): GroupObservation | null {
  const groups = dataGroups(observation)
  return groups.length === 1 && !onlyVotes(observation) ? (groups[0] ?? null) : null
}

/** Where every member is a primary, none leads. */
export const leads = ({ role, rule }: Pick<GroupObservation, 'role' | 'rule'>): boolean =>
  role === 'leader' || (role === 'primary' && typeof rule !== 'object' && rule !== 'last-view')

/** A standby that gets data from a source which nobody can ask. There is a primary somewhere, then. */
export const isFedFromAfar = ({ leaderId }: GroupObservation): boolean =>
  isUnknown(leaderId) && leaderId.unknown === 'unreachable'

/** A replica that a group of a sharded cluster takes in. It is expected to lag, and to know no leader yet. */
export const isJoining = (voice: Voice | undefined): boolean =>
  voice?.voter === false && voice.group?.shard !== undefined

/** All members but those that only vote on who belongs. */
export const holdersIn = ({ voices, lineup }: Survey): readonly Voice[] =>
  lineup === null ? voices : voices.filter((voice) => !lineup.witnesses.includes(voice))

export const nameOf = (survey: Survey, id: string): string =>
  survey.byId.get(id)?.name ?? survey.moment.outsiders?.find((each) => each.id === id)?.name ?? id

const isAnswering = (observation: NodeObservation, nowMs: number, staleAfterMs: number): boolean =>
  observation.reachability === 'ok' && nowMs - observation.atMs <= staleAfterMs

type Configuration = Pick<Lineup, 'route' | 'fence'> & { readonly members: readonly MemberClaim[] }

/**
 * A configuration is decided before any member hears of it, so the newest counts, no matter which member reports it.
 */
function newestConfiguration({
  moment,
  nowMs,
  thresholds,
}: Pick<Survey, 'moment' | 'nowMs' | 'thresholds'>): Configuration | null {
  let newest: Configuration | null = null
  for (const observation of moment.observations) {
    const group = isAnswering(observation, nowMs, thresholds.staleAfterMs) ? mainGroup(observation) : null
    if (
      group?.route === undefined ||
      isUnknown(group.fence) ||
      (newest !== null && newest.fence.value >= group.fence.value)
    )
      continue
    const members = knownOr(group.members, []).filter(({ voter, witness }) => voter && witness !== true)
    if (members.length > 0) newest = { route: group.route, fence: group.fence, members }
  }
  return newest
}

function lineupOf({ route, fence, members }: Configuration, { expected }: ClusterMoment, byId: Survey['byId']): Lineup {
  const others = [...byId.values()].filter((voice) => voice.expected && !voice.voter)
  const witnesses = others.filter(
    ({ id, observation }) =>
      (observation !== null && onlyVotes(observation)) ||
      expected.some((each) => each.id === id && each.witness === true),
  )
  return {
    route,
    fence,
    members: members.flatMap(({ id }) => byId.get(id) ?? []),
    witnesses,
    outside: others.filter((voice) => !witnesses.includes(voice)),
  }
}

/** The member that sends entries to `voice`; undefined for the first. A member that joins is the last receiver. */
export function senderOf({ route, members }: Lineup, voice: Voice): Voice | undefined {
  const at = members.includes(voice) ? members.indexOf(voice) : members.length
  return at === 0 ? undefined : members[route === 'star' ? 0 : at - 1]
}

/** Membership by the word of the leading member in the highest fence, else of the member in the highest fence. */
export function authoritativeMembers({
  moment,
  nowMs,
  thresholds,
  rosterOf,
}: Pick<Survey, 'moment' | 'nowMs' | 'thresholds' | 'rosterOf'>): readonly MemberClaim[] | null {
  let best: { fence: bigint; leading: boolean; members: readonly MemberClaim[] } | null = null
  for (const observation of moment.observations) {
    const group = isAnswering(observation, nowMs, thresholds.staleAfterMs) ? mainGroup(observation) : null
    // A primary forgets its standbys when they die. Leaders and followers of an engine that tells no terms still know
    // their members.
    if (
      group === null ||
      isUnknown(group.members) ||
      (group.rule === 'primary' && group.kind !== undefined) ||
      (isUnknown(group.fence) && group.role !== 'leader' && group.role !== 'follower')
    )
      continue
    if (!rosterOf(group.members).ids.has(observation.nodeId)) continue
    const candidate = {
      fence: isUnknown(group.fence) ? -1n : group.fence.value,
      leading: leads(group),
      members: group.members,
    }
    const better =
      best === null ||
      candidate.fence > best.fence ||
      (candidate.fence === best.fence && candidate.leading && !best.leading)
    // A candidate alone in a newer term does not decide who is a member: a leader's word goes before it.
    if (best?.leading === true && !candidate.leading) continue
    if (better || (candidate.leading && best?.leading === false)) best = candidate
  }
  return best?.members ?? null
}

interface Identity {
  name: string
  endpoint: string
  host: string | undefined
  domain: string | undefined
  voter: boolean
  half: MemberClaim['half']
  expected: boolean
}

function identities(moment: ClusterMoment, claims: readonly MemberClaim[] | null): Map<string, Identity> {
  const found = new Map<string, Identity>()
  for (const { id, name, endpoint, voter, host, domain } of moment.expected)
    found.set(id, { name, endpoint, host, domain, voter, half: undefined, expected: true })
  const claimed = new Map((claims ?? []).map((claim) => [claim.id, claim]))
  // In a consensus group the leader's membership decides; an expected member that it does not list is no voter any
  // more.
  if (claims !== null)
    for (const [id, identity] of found)
      [identity.voter, identity.half] = [claimed.get(id)?.voter ?? false, claimed.get(id)?.half]
  const extra: [string, Identity][] = []
  for (const claim of claimed.values()) {
    if (found.has(claim.id)) continue
    extra.push([
      claim.id,
      {
        name: claim.name,
        endpoint: claim.address,
        host: undefined,
        domain: undefined,
        voter: claim.voter,
        half: claim.half,
        expected: false,
      },
    ])
  }
  for (const observation of moment.observations) {
    if (found.has(observation.nodeId) || claimed.has(observation.nodeId)) continue
    const role = mainGroup(observation)?.role
    const voter = claims === null && role !== 'learner' && role !== 'observer'
    extra.push([
      observation.nodeId,
      {
        name: observation.name,
        endpoint: observation.source.endpoint,
        host: undefined,
        domain: undefined,
        voter,
        half: undefined,
        expected: false,
      },
    ])
  }
  extra.sort(([, left], [, right]) => (left.name < right.name ? -1 : left.name > right.name ? 1 : 0))
  for (const [id, identity] of extra) found.set(id, identity)
  return found
}

function voicesOf(
  moment: ClusterMoment,
  nowMs: number,
  staleAfterMs: number,
  claims: readonly MemberClaim[] | null,
): Voice[] {
  const latest = new Map<string, NodeObservation>()
  for (const observation of moment.observations) {
    const known = latest.get(observation.nodeId)
    if (known === undefined || known.atMs <= observation.atMs) latest.set(observation.nodeId, observation)
  }
  const voices: Voice[] = []
  for (const [id, identity] of identities(moment, claims)) {
    const observation = latest.get(id) ?? null
    const ageMs = observation === null ? null : Math.max(0, nowMs - observation.atMs)
    const stale = ageMs === null || ageMs > staleAfterMs
    const answering = !stale && observation?.reachability === 'ok'
    const name = identity.name === '' ? (observation?.name ?? id) : identity.name
    const voter = identity.voter && (observation === null || !onlyVotes(observation))
    voices.push({
      id,
      ...identity,
      voter,
      name,
      observation,
      ageMs,
      stale,
      answering,
      group: answering && observation !== null ? mainGroup(observation) : null,
    })
  }
  return voices
}

function isDenied(leader: Voice | undefined, leaderId: string, fence: Measured<Fence>, rule: QuorumRule): boolean {
  if (leader === undefined || leader.stale) return false
  const reachability = leader.observation?.reachability
  // Where the primary follows from the view, one that is gone or lost its log is replaced as soon as there is something
  // to decide.
  if (rule === 'byzantine' && (reachability !== 'ok' || leader.group?.refill !== undefined)) return false
  if (isDown(reachability)) return true
  if (leader.group === null) return false
  if (!isUnknown(leader.group.role) && !leads(leader.group)) return true
  if (!isUnknown(leader.group.leaderId) && leader.group.leaderId !== leaderId) return true
  return !isUnknown(leader.group.fence) && !isUnknown(fence) && fenceText(leader.group.fence) !== fenceText(fence)
}

/**
 * Without a leader, the members count that reach each other: the largest side of a partition, or all sides if one
 * member is enough.
 */
function leaderlessReign(voters: readonly Voice[], needed: number, partition: Partition | null): Reign {
  const able = voters.flatMap(({ id, group }) => (group === null || group.refill !== undefined ? [] : [id]))
  const sides =
    needed > 1 && partition?.isCertain === true
      ? able.map((id) => able.filter((other) => !areApart(partition, id, other)))
      : [able]
  return {
    leaderId: null,
    fence: unknown('not-supported'),
    agreeing: new Set(sides.sort((one, other) => other.length - one.length)[0]),
    denied: false,
  }
}

/**
 * Members adopt a configuration one after the other. As long as they name the same first member and their sender hears
 * them, writes go on.
 */
function reignAlong(lineup: Lineup, voters: readonly Voice[], silentAfterMs: number): Reign {
  const leaderId = lineup.members[0]?.id ?? null
  const isMissed = (voice: Voice): boolean =>
    senderOf(lineup, voice)?.group?.peers.some(
      ({ id, lag }) => id === voice.id && knownOr(lag.silentForMs, 0) > silentAfterMs,
    ) === true
  // A first member that has restarted is a candidate until it gets a new configuration.
  const agreeing = voters.filter(
    (voice) => voice.group?.leaderId === leaderId && voice.group.role !== 'candidate' && !isMissed(voice),
  )
  return { leaderId, fence: lineup.fence, agreeing: new Set(agreeing.map(({ id }) => id)), denied: false }
}

/**
 * The word of the member that says that it leads in the highest fence, unless the follower holds entries of a later
 * one.
 */
function unnamedLeaderOf({ fence }: GroupObservation, voters: readonly Voice[]): GroupObservation | null {
  let best: { readonly group: GroupObservation | null; readonly fence: Measured<Fence> } = { group: null, fence }
  for (const { group } of voters) {
    if (group === null || !leads(group)) continue
    const isLatest =
      isUnknown(group.fence) || isUnknown(best.fence)
        ? best.group === null
        : (compareFences(group.fence, best.fence) ?? -1) >= 0
    if (isLatest) best = { group, fence: group.fence }
  }
  return best.group
}

/** A voter that tells no fence contradicts none: it counts with others that name the same leader. */
const fenceOf = ({ fence, leaderId }: GroupObservation, voters: readonly Voice[]): Measured<Fence> =>
  isUnknown(fence)
    ? (voters.find(({ group }) => group?.leaderId === leaderId && !isUnknown(group.fence))?.group?.fence ?? fence)
    : fence

function reignOf(
  voters: readonly Voice[],
  byId: ReadonlyMap<string, Voice>,
  rule: QuorumRule,
  reportedDown: Survey['reportedDown'],
): Reign | null {
  const groups = new Map<string, { leaderId: string; fence: Measured<Fence>; agreeing: Set<string> }>()
  for (const { id, group: own } of voters) {
    const group = own?.followsUnnamed === true ? unnamedLeaderOf(own, voters) : own
    if (group === null || isUnknown(group.leaderId) || group.leaderId === null) continue
    const fence = fenceOf(group, voters)
    const key = `${isUnknown(fence) ? '' : fenceText(fence)} ${group.leaderId}`
    const known = groups.get(key) ?? { leaderId: group.leaderId, fence, agreeing: new Set<string>() }
    known.agreeing.add(id)
    groups.set(key, known)
  }
  let best: { leaderId: string; fence: Measured<Fence>; agreeing: Set<string> } | null = null
  for (const each of groups.values()) if (best === null || each.agreeing.size > best.agreeing.size) best = each
  return best === null
    ? null
    : {
        ...best,
        denied:
          (rule !== 'byzantine' && reportedDown.has(best.leaderId)) ||
          isDenied(byId.get(best.leaderId), best.leaderId, best.fence, rule),
      }
}

/** True if what `from` writes reaches `to`, directly or through other primaries. */
function replicatesTo(from: Voice, to: Voice, byId: Survey['byId']): boolean {
  const upstream = new Set(to.group?.sources)
  for (const id of upstream) for (const next of byId.get(id)?.group?.sources ?? []) upstream.add(next)
  return upstream.has(from.id)
}

export const followEachOther = (one: Voice, other: Voice, byId: Survey['byId']): boolean =>
  replicatesTo(one, other, byId) && replicatesTo(other, one, byId)

const isOtherSource = ({ id, group }: Voice): boolean =>
  group?.ineligible?.some(({ memberId, reason }) => memberId === id && reason === 'other-source') === true

/** Two primaries are meant to take writes side by side: they follow each other, or feed one multi-source replica. */
const areCoPrimaries = (primary: Voice, other: Voice, byId: Survey['byId']): boolean =>
  followEachOther(primary, other, byId) ||
  isOtherSource(other) ||
  [...byId.values()].some(
    ({ group }) => group !== null && !leads(group) && [primary, other].every(({ id }) => group.sources?.includes(id)),
  )

/**
 * The member that says that it is primary in the highest fence, with its co-primaries and the standbys that they feed,
 * directly or not.
 */
function reignOfPrimary(voters: readonly Voice[], byId: Survey['byId']): Reign | null {
  const follows = (voice: Voice | undefined, primary: Voice, hops: number): boolean => {
    const group = voice?.group ?? null
    if (voice === undefined || voice === primary || group === null) return voice === primary
    if (leads(group)) return areCoPrimaries(primary, voice, byId)
    if (group.isFedFromArchive) return true
    if (hops === 0 || group.leaderId === null) return false
    const source = isUnknown(group.leaderId)
      ? voters.find((each) => each.group?.peers.some(({ id }) => id === voice.id))
      : byId.get(group.leaderId)
    return follows(source, primary, hops - 1)
  }
  const reigns = voters.flatMap((primary): Reign[] => {
    if (primary.group === null || !leads(primary.group)) return []
    return [
      {
        leaderId: primary.id,
        fence: primary.group.fence,
        agreeing: new Set(voters.filter((voice) => follows(voice, primary, voters.length)).map(({ id }) => id)),
        denied: false,
      },
    ]
  })
  const later = (one: Reign, other: Reign): number =>
    isUnknown(one.fence) || isUnknown(other.fence) ? 0 : (compareFences(other.fence, one.fence) ?? 0)
  const refuses = ({ leaderId }: Reign): number => Number(byId.get(leaderId ?? '')?.group?.writesRefused !== undefined)
  return (
    reigns.sort(
      (one, other) => later(one, other) || other.agreeing.size - one.agreeing.size || refuses(one) - refuses(other),
    )[0] ?? null
  )
}

export const primaryIn = ({ reign, byId }: Pick<Survey, 'reign' | 'byId'>): Voice | undefined =>
  byId.get(reign?.leaderId ?? '')

/** A leader needs its quorum. A primary stays the primary while its commits wait for standbys. */
export const isLed = ({ quorum, rule, reign }: Survey): boolean => quorum || (rule === 'primary' && reign !== null)

function electoratesOf(voters: readonly Voice[], rule: QuorumRule): readonly Electorate[] {
  const votingGroups = voters.find(({ group }) => group?.votingGroups !== undefined)?.group?.votingGroups
  if (votingGroups)
    return [{ ids: voters.map(({ id }) => id), needed: -hierarchicalSpare(votingGroups, new Set()), votingGroups }]
  const halves = voters.some(({ half }) => half !== undefined) ? (['incoming', 'outgoing'] as const) : [null]
  const said = voters.reduce((most, { group }) => Math.max(most, group?.needed ?? 0), 0)
  return halves.map((other) => {
    const ids = voters.flatMap(({ id, half }) => (half === other ? [] : [id]))
    return { ids, needed: Math.max(said, quorumSize(rule, ids)) }
  })
}

/**
 * Voters that answer the console and say nothing to the others. A member that says so may lie, so it takes the word of
 * f + 1 others, of whom one is honest.
 */
function muteAmong(voters: readonly Voice[], silentAfterMs: number): ReadonlySet<string> {
  const missedBy = new Map<string, number>()
  for (const { id, group } of voters) {
    const missed = (group?.peers ?? []).filter(
      (peer) => peer.id !== id && !isUnknown(peer.lag.silentForMs) && peer.lag.silentForMs > silentAfterMs,
    )
    for (const peerId of new Set(missed.map((peer) => peer.id))) missedBy.set(peerId, (missedBy.get(peerId) ?? 0) + 1)
  }
  const { weakSize } = new ByzantineQuorum(voters.map(({ id }) => id))
  return new Set(voters.flatMap(({ id }) => ((missedBy.get(id) ?? 0) >= weakSize ? [id] : [])))
}

/** How many of `ids` are beyond what a quorum takes, where that is fewest; negative where it takes more. */
export function spareAmong(electorates: readonly Electorate[], ids: ReadonlySet<string>): number {
  return Math.min(
    ...electorates.map((each) =>
      each.votingGroups
        ? hierarchicalSpare(each.votingGroups, ids)
        : each.ids.filter((id) => ids.has(id)).length - each.needed,
    ),
  )
}

/** By moment, its last survey: deriving, finding events and remembering all ask for the same. */
const surveys = new WeakMap<ClusterMoment, Survey>()

export function surveyOf(
  moment: ClusterMoment,
  nowMs: number,
  thresholds: Thresholds,
  lost: Survey['lost'] = new Map(),
): Survey {
  const last = surveys.get(moment)
  if (last?.nowMs === nowMs && last.thresholds === thresholds && last.lost.size + lost.size === 0) return last
  const survey = surveyed(moment, nowMs, thresholds, lost)
  surveys.set(moment, survey)
  return survey
}

/** It takes no entries of a leader whose log ends before what it has committed. */
const isAhead = (loss: LostData | undefined): boolean => loss !== undefined && 'had' in loss && loss.leaderId !== null

/** A watcher that would take no part in a failover. */
const isIdleWatcher = ({ id, group }: Voice): boolean =>
  group?.kind === 'watchers' && group.ineligible?.some(({ memberId }) => memberId === id) === true

function unobservedAmong(
  { voices, rule, reign, quorum }: Pick<Survey, 'voices' | 'rule' | 'reign' | 'quorum'>,
  statuses: ReadonlyMap<string, PeerStatus | undefined>,
): Set<string> {
  if (statuses.size === 0) return new Set()
  const othersAnswer = voices.some(({ answering }) => answering)
  // An elected leader steps down soon after it loses its majority. Until then, the members that the console misses may
  // make it up.
  const mayHaveQuorum =
    rule === 'majority' &&
    !quorum &&
    (reign === null ? voices.some(({ group }) => group?.followsUnnamed) : !reign.denied)
  const isFollowed = (id: string): boolean => !quorum && voices.some(({ group }) => group?.leaderId === id)
  return new Set(
    voices
      .filter((voice) =>
        isUnobserved(voice, statuses.get(voice.id), mayHaveQuorum || isFollowed(voice.id), othersAnswer),
      )
      .map(({ id }) => id),
  )
}

function surveyed(moment: ClusterMoment, nowMs: number, thresholds: Thresholds, lost: Survey['lost']): Survey {
  const asked = { moment, nowMs, thresholds, rosterOf: rosterFinder(), rosterTexts: new Map<Roster, string>() }
  const configuration = newestConfiguration(asked)
  const voices = voicesOf(moment, nowMs, thresholds.staleAfterMs, configuration?.members ?? authoritativeMembers(asked))
  const byId = new Map(voices.map((voice) => [voice.id, voice]))
  const voters = voices.filter((voice) => voice.voter)
  const rule = voices.find(({ group }) => group?.rule !== undefined)?.group?.rule ?? 'majority'
  const view = rule === 'last-view' ? newestView(voters) : null
  const electorates =
    view === null ? electoratesOf(voters, rule) : [{ ids: [...view.agreeing], needed: view.needed - view.unasked }]
  const needed = view?.needed ?? Math.max(...electorates.map((each) => each.needed))
  const mute = rule === 'byzantine' ? muteAmong(voters, thresholds.staleAfterMs) : new Set<string>()
  const partition = partitionOf(
    voices.flatMap(({ answering, observation }) => (answering && observation !== null ? [observation] : [])),
    thresholds.staleAfterMs,
  )
  const isCutOff = ({ id, group }: Voice): boolean =>
    rule !== 'byzantine' &&
    partition?.isCertain === true &&
    typeof group?.leaderId === 'string' &&
    areApart(partition, id, group.leaderId)
  // A voter that is cut off from its leader, or has committed more than its leader holds, cannot follow it, whatever it
  // says.
  const able = voters.filter(
    (voice) => !mute.has(voice.id) && !isCutOff(voice) && !isAhead(lost.get(voice.id)) && !isIdleWatcher(voice),
  )
  const statuses = new Map(
    voices.flatMap(({ id, answering }) =>
      answering ? [] : [[id, reportedStatus(moment, voices, id, thresholds.staleAfterMs)] as const],
    ),
  )
  const reportedDown = new Set(
    voices.flatMap(({ id, observation }) =>
      statuses.get(id) === 'down' &&
      observation?.reachability !== 'auth-failed' &&
      (isRemote(observation) || observation?.reachability === 'tunnel-down')
        ? [id]
        : [],
    ),
  )
  const lineup = configuration && lineupOf(configuration, moment, byId)
  const reign =
    view !== null
      ? { leaderId: null, fence: view.fence, agreeing: view.agreeing, denied: false }
      : lineup !== null
        ? reignAlong(lineup, able, thresholds.staleAfterMs)
        : typeof rule === 'object'
          ? leaderlessReign(able, needed, partition)
          : rule === 'primary'
            ? reignOfPrimary(able, byId)
            : reignOf(able, byId, rule, reportedDown)
  const waitsFor = primaryIn({ reign, byId })?.group?.waitsFor
  const commits = reign !== null && !reign.denied && (waitsFor === undefined || waitsFor.among.length >= waitsFor.count)
  const quorum = commits && spareAmong(electorates, reign.agreeing) >= 0
  const deciding = configurationPart(moment)
  const deciders = deciding && surveyOf(deciding, nowMs, thresholds)
  const counted = lineup === null ? voters : voices.filter(({ voter, expected }) => voter || expected)
  const unobserved = unobservedAmong({ voices, rule, reign, quorum }, statuses)
  return {
    ...asked,
    voices,
    byId,
    voters,
    counted,
    lineup,
    view,
    deciders,
    rule,
    needed,
    electorates,
    mute,
    reportedDown,
    unobserved,
    lost,
    partition,
    reign,
    quorum,
  }
}

/** What a member would report once Patroni has acted on other values of its own settings. Pure. */
import { knownOr, type ClusterMoment, type GroupObservation, type Ineligibility } from '#core/observation'
import type { Member } from '../../readiness'
import { foresee as foreseeCommits } from '../postgres/readiness/commits'
import { STANDBY_CLUSTER } from './observation'

const SYNCHRONOUS_MODE = 'patroni.synchronous_mode'
const LAG_LIMIT = 'patroni.maximum_lag_on_failover'
const FAILSAFE_MODE = 'patroni.failsafe_mode'
/** The sheet also keeps each of these as the fact `running NAME`, which a plan leaves as it is. */
export const FORESEEN = [SYNCHRONOUS_MODE, LAG_LIMIT, FAILSAFE_MODE]
export const NEVER_SYNCHRONOUS = 'never synchronous'

export const isOn = (value = ''): boolean => /^(true|on|yes|1|quorum)$/i.test(value)
const isChanged = (it: Member, name: string): boolean =>
  it.get(`running ${name}`) !== undefined && it.get(`running ${name}`) !== it.get(name)

/** The standbys that Patroni may make synchronous. It prefers those that it may also promote. */
export const synchronousCandidates = ({ group }: Member): Member[] =>
  group
    .filter((each) => !each.isLeader && each.get(NEVER_SYNCHRONOUS) === 'false')
    .sort((one, other) => Number(one.isExcluded) - Number(other.isExcluded))

/** A session can still override synchronous_commit. */
export const commitsWaitOn = (leader: Member): boolean =>
  isOn(leader.get(SYNCHRONOUS_MODE)) &&
  !/^(off|local|false)$/i.test(
    leader.get('synchronous_commit') ?? leader.get('patroni.postgresql.parameters.synchronous_commit') ?? '',
  )

function withIneligible(
  { ineligible = [], ...group }: GroupObservation,
  { reason, setting }: Omit<Ineligibility, 'memberId'>,
  ids: readonly string[],
): GroupObservation {
  const others = ineligible.filter((each) => each.setting !== setting)
  return { ...group, ineligible: [...others, ...ids.map((memberId) => ({ memberId, reason, setting }))] }
}

function withMode(
  { waitsFor: _waitsFor, canLoseMax: _most, ...group }: GroupObservation,
  leader: Member,
): GroupObservation {
  const mode = leader.get(SYNCHRONOUS_MODE)
  const [isQuorum, count] = [mode === 'quorum', Math.max(1, leader.number('patroni.synchronous_node_count'))]
  const among = synchronousCandidates(leader).flatMap(({ id }) =>
    group.peers.some((each) => each.id === id) ? id : [],
  )
  const chosen = !isOn(mode) ? [] : isQuorum ? among : among.slice(0, count)
  const others = leader.group.flatMap(({ id, isLeader }) => (isLeader || chosen.includes(id) ? [] : id))
  const isStrict = commitsWaitOn(leader) && isOn(leader.get('patroni.synchronous_mode_strict'))
  return {
    ...withIneligible(group, { reason: 'not-synchronous', setting: 'synchronous_mode' }, isOn(mode) ? others : []),
    peers: group.peers.map((peer) => ({
      ...peer,
      sync: !chosen.includes(peer.id) ? 'async' : isQuorum ? 'quorum' : 'sync',
    })),
    ...(isStrict && { waitsFor: { count: 1, among } }),
    ...(isQuorum && { canLoseMax: count }),
  }
}

/** A standby reports that it is beyond the running limit. Only the leader can tell whether it is beyond another. */
function withLagLimit(group: GroupObservation, it: Member): GroupObservation {
  const limit = it.number(LAG_LIMIT)
  if (!it.isLeader && limit < it.number(`running ${LAG_LIMIT}`)) return group
  const behind = group.peers.flatMap(({ id, lag }) => (knownOr(lag.bytes, 0n) > limit ? id : []))
  return withIneligible(group, { reason: 'lag', setting: 'maximum_lag_on_failover' }, behind)
}

function withFailsafe({ hasFailsafe: _had, ...group }: GroupObservation, leader: Member): GroupObservation {
  return { ...group, ...(isOn(leader.get(FAILSAFE_MODE)) && { hasFailsafe: true }) }
}

/** In synchronous mode Patroni replaces a standby that is gone, but not one that streams and cannot acknowledge. */
function withCommits(group: GroupObservation, leader: Member, moment: ClusterMoment): GroupObservation {
  const ofServer = foreseeCommits(group, leader, moment)
  const { count = 0, among = [] } = ofServer.waitsFor ?? {}
  const listed = group.peers.filter(({ sync = 'async' }) => sync !== 'async')
  const isBlocked = among.length < Math.min(count, listed.length)
  return isOn(leader.get(SYNCHRONOUS_MODE)) && !isBlocked ? group : ofServer
}

export function foresee(observed: GroupObservation, it: Member, moment: ClusterMoment): GroupObservation {
  const group = isChanged(it, LAG_LIMIT) ? withLagLimit(observed, it) : observed
  if (!it.isLeader || group.writesRefused === STANDBY_CLUSTER) return group
  const waiting = isChanged(it, SYNCHRONOUS_MODE) ? withMode(group, it) : withCommits(group, it, moment)
  return isChanged(it, FAILSAFE_MODE) ? withFailsafe(waiting, it) : waiting
}

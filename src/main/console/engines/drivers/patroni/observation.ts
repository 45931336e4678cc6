/** Converts one member's REST API responses to an observation. Pure. */
import {
  unknown,
  type GroupObservation,
  type Measured,
  type NodeObservation,
  type PeerObservation,
  type Position,
  type Reading,
  type Role,
  type SyncState,
} from '#core/observation'
import { formatBytes } from '#core/observe'
import type { MemberResponse } from '../../engine'
import type { KnownMember } from '../../polling/membership'
import {
  clockOffsetMs,
  buildLag,
  buildLogObservation,
  NOT_REPORTED,
  buildObservation,
  locationFromTags,
  startedAt,
} from '../../polling/observation-builders'
import { isVersionAtLeast } from '../../versions'
import { metricsOf } from './metric-values'
import { lockHolderOf, acceptsWrites, type ClusterMember, type MemberStatus } from './responses'
import {
  failoverTagBlocker,
  failoverModeOf,
  ineligibleMembers,
  isDivergedCandidate,
  isNeverSynchronous,
  isTooFarBehind,
} from './promotion'
import { RULES } from './rules'
import { progressOf } from './progress'
import { archiveReadings, sourceLostReading, wasStandbyCluster } from './standby-cluster'
import { hasLostDcs } from './switchover'
import { pendingSettings } from './pending-restart'
import {
  CLOCK_RESOLUTION_MS,
  currentCluster,
  storedDatabaseAddress,
  memberIdOf,
  knownMembersOf,
  identifySelf,
  dcsUnreachableForMs,
  withNotes,
  type ApiPollResult,
} from './poll-result'

export const GROUP_ID = 'streaming'
export const STANDBY_CLUSTER = 'patroni.standby-cluster'
const SYNC_STATES: readonly SyncState[] = ['sync', 'quorum', 'potential', 'async']

export const clusterIdOf = ({ patroni, database_system_identifier: system }: MemberStatus): string | null =>
  system ? `${patroni.scope} ${system}` : null

/**
 * The role in `/patroni` is "master" or "primary" depending on the version, and remains so after PostgreSQL has
 * stopped.
 */
export function roleOf(own: MemberStatus): Measured<Role> {
  if (!own.xlog) return NOT_REPORTED
  if (['master', 'primary', 'standby_leader'].includes(own.role)) return 'primary'
  return failoverTagBlocker(own, own.tags) === null ? 'standby' : 'replica'
}

/**
 * Patroni reports which standbys stream from a member, but not their positions. A WAL sender in the state `startup` is
 * not streaming.
 */
function peersOf({ own }: ApiPollResult, members: readonly KnownMember[]): PeerObservation[] {
  const senders = own.replication.filter(
    ({ application_name: name, state }) => ['streaming', 'catchup'].includes(state) && name !== 'pg_basebackup',
  )
  return [...new Map(senders.map((each) => [memberIdOf(each.application_name), each]))].map(
    ([id, { application_name: name, state, sync_state }]) => {
      const sync = SYNC_STATES.find((each) => each === sync_state)
      return {
        id,
        ...(!members.some((each) => each.id === id) && { name }),
        stage: 'applied',
        position: NOT_REPORTED,
        lag: buildLag({ basis: 'self-report-difference' }),
        flow: state,
        ...(sync && { sync }),
      }
    },
  )
}

/**
 * Stopping a paused Patroni leaves its primary running, and its keys expire. If that happened before Quorate's first
 * poll, only running standbys without a leader remain visible, although the primary may still be up.
 */
function mayFollowUnlisted(result: ApiPollResult): boolean {
  const { own, known } = result
  const members = currentCluster(result)?.members ?? []
  const mayStream = own.replication_state === 'streaming' || !isVersionAtLeast(own.patroni.version, '3.0.4')
  return (
    own.pause &&
    own.cluster_unlocked &&
    mayStream &&
    members.length > 0 &&
    members.every(({ role, state }) => role !== 'leader' && ['running', 'streaming'].includes(state)) &&
    known.every(({ name }) => members.some((each) => each.name === name))
  )
}

const isSynchronous = ({ sync }: PeerObservation): boolean => sync === 'sync' || sync === 'quorum'

/** The setting can still be overridden in a session, or by ALTER SYSTEM. */
export const commitsWait = ({ settings }: Pick<ApiPollResult, 'settings'>): boolean =>
  settings !== null &&
  settings.synchronous_mode !== false &&
  !['off', 'local', 'false'].includes(settings.postgresql.parameters.synchronous_commit)

/** Patroni lowers synchronous_node_count to the number of available standbys; in strict mode not below 1. */
function strictModeFields(
  result: ApiPollResult,
  peers: readonly PeerObservation[],
): Pick<GroupObservation, 'waitsFor' | 'writesInDoubt'> {
  const { own, cluster, settings } = result
  if (result.isConfigUnread && own.replication.length === 0) return { writesInDoubt: 'patroni.config-unread' }
  if (!commitsWait(result) || !settings?.synchronous_mode_strict) return {}
  const isCandidate = ({ id }: PeerObservation): boolean =>
    cluster?.members.some(({ name, tags }) => memberIdOf(name) === id && !isNeverSynchronous(own, tags)) ?? true
  const among = peers.filter((peer) => isSynchronous(peer) || isCandidate(peer))
  // A hung standby disappears from the DCS long before its WAL sender exits.
  const isUncertain =
    among.length > 0 && among.every(({ id }) => cluster?.members.every(({ name }) => memberIdOf(name) !== id))
  return {
    waitsFor: { count: 1, among: among.map(({ id }) => id) },
    ...(isUncertain && { writesInDoubt: 'patroni.confirmation-unknown' }),
  }
}

function primaryFields(result: ApiPollResult, peers: readonly PeerObservation[]): Partial<GroupObservation> {
  const { own, settings, history } = result
  const fork = history?.find(([timeline]) => timeline + 1n === own.timeline)
  return {
    ...strictModeFields(result, peers),
    ...(result.isConfigUnread && { isFailoverUnknown: true }),
    ...(fork && { forkedAt: walPosition(own, fork[0], fork[1]) }),
    ...(settings?.postgresql.parameters.default_transaction_read_only && { writesRefused: 'patroni.read-only' }),
    ...((settings?.failsafe_mode === true || own.failsafe_mode_is_active) && { hasFailsafe: true }),
    // With ANY k of N, a promotion needs N - k + 1 standbys, so that one of them holds every commit.
    ...(settings?.synchronous_mode === 'quorum' && { canLoseMax: Math.max(1, settings.synchronous_node_count) }),
  }
}

const walPosition = (own: MemberStatus, timeline: MemberStatus['timeline'], value: bigint): Position => ({
  unit: 'bytes',
  lineage: `${own.database_system_identifier ?? '?'}/${timeline ?? '?'}`,
  value,
  notation: 'lsn',
})

function groupOf(result: ApiPollResult, ownId: string, members: readonly KnownMember[]): GroupObservation {
  const {
    own,
    own: { xlog, timeline },
  } = result
  const role = roleOf(own)
  const at = (value: bigint | null | undefined): Measured<Position> =>
    typeof value === 'bigint' ? walPosition(own, timeline, value) : NOT_REPORTED
  const [peers, ineligible] = [peersOf(result, members), ineligibleMembers(result, ownId)]
  return {
    groupId: GROUP_ID,
    rule: 'primary',
    role,
    failover: failoverModeOf(result),
    members: NOT_REPORTED,
    peers,
    fence: typeof timeline === 'bigint' ? { kind: 'pg-timeline', value: timeline } : NOT_REPORTED,
    leaderId:
      role === 'primary' ? ownId : !xlog ? null : mayFollowUnlisted(result) ? unknown('unreachable') : NOT_REPORTED,
    log: buildLogObservation({
      last: at(xlog?.location ?? xlog?.received_location),
      persisted: at(xlog?.received_location),
      applied: at(xlog?.location ?? xlog?.replayed_location),
      committed: role === 'primary' ? at(xlog?.location ?? xlog?.replayed_location) : NOT_REPORTED,
    }),
    ...(acceptsWrites(own) && primaryFields(result, peers)),
    ...(ineligible.length > 0 && { ineligible }),
    ...(own.role === 'standby_leader' && { writesRefused: STANDBY_CLUSTER }),
    ...(own.tags.nostream && own.replication_state === 'in archive recovery' && { isFedFromArchive: true }),
  }
}

/**
 * Right after a promotion, a member's copy of the lock can still name the former leader. That must not count as a new
 * promotion of the former leader.
 */
const isOnLaterTimeline = ({ timeline }: MemberStatus, holder: Pick<MemberStatus, 'timeline'>): boolean =>
  typeof timeline === 'bigint' && timeline > (holder.timeline ?? timeline)

function currentLockHolder(result: ApiPollResult): ReturnType<typeof lockHolderOf> {
  const cluster = currentCluster(result)
  return cluster === null || result.own.cluster_unlocked ? undefined : lockHolderOf(cluster)
}

/**
 * The DCS is Patroni's failure detector: the leader is alive while it holds the lock, and a member whose key has
 * expired is down.
 */
function peerStatusOf(result: ApiPollResult, ownId: string): NonNullable<NodeObservation['peerStatus']> {
  const cluster = currentCluster(result)
  if (cluster === null) return {}
  const lockHolder = currentLockHolder(result)
  return Object.fromEntries(
    result.known.flatMap(({ id, name }): [string, 'up' | 'down'][] => {
      if (id === ownId) return []
      if (name === lockHolder?.name) return [[id, 'up']]
      return cluster.members.some((each) => each.name === name) ? [] : [[id, 'down']]
    }),
  )
}

function formatScheduledSwitchover({ cluster }: ApiPollResult): string | null {
  const { at, from, to } = cluster?.scheduled_switchover ?? {}
  return at === undefined ? null : `${at}, ${from ?? '*'} → ${to ?? '*'}`
}

export const verdictReadings = ({ writesRefused, writesInDoubt }: GroupObservation): Reading[] =>
  RULES.flatMap(({ code }) => (code === writesRefused || code === writesInDoubt ? [{ rule: code }] : []))

function readingsOf(result: ApiPollResult, group: GroupObservation): Reading[] {
  const { own, cluster, settings, lag } = result
  const [unseenMs, switchover] = [dcsUnreachableForMs(result), formatScheduledSwitchover(result)]
  const pending = pendingSettings(own).join(', ')
  const found: readonly (Reading | false)[] = [
    unseenMs !== null && { rule: 'patroni.store-unseen', value: unseenMs },
    acceptsWrites(own) && own.cluster_unlocked && cluster !== null && unseenMs === null && { rule: 'patroni.unlocked' },
    acceptsWrites(own) &&
      settings !== null &&
      settings.synchronous_mode !== false &&
      !settings.synchronous_mode_strict &&
      !group.peers.some(isSynchronous) && { rule: 'patroni.asynchronous' },
    !own.xlog && { rule: 'patroni.not-running', detail: own.state },
    isTooFarBehind(result) && {
      rule: 'patroni.too-far-behind',
      detail: `(${formatBytes(Number(lag))} > ${formatBytes(settings?.maximum_lag_on_failover ?? 0)})`,
    },
    isDivergedCandidate(result) && { rule: 'patroni.diverged-candidate', detail: String(own.timeline) },
    isVersionAtLeast(own.patroni.version, '3.0.4') &&
      own.replication_state !== 'streaming' &&
      sourceLostReading(result),
    ...archiveReadings(result),
    result.isConfigUnread === true && group.writesInDoubt === undefined && { rule: 'patroni.config-unread' },
    own.watchdog_failed && { rule: 'patroni.watchdog' },
    own.pause && { rule: 'patroni.paused', about: null },
    switchover !== null && { rule: 'patroni.switchover', about: null, detail: switchover },
    own.pending_restart && { rule: 'patroni.pending-restart', ...(pending !== '' && { detail: pending }) },
    ...verdictReadings(group),
  ]
  return found.filter((each) => each !== false)
}

function extrasOf(result: ApiPollResult): NodeObservation['extras'] {
  const { own, settings } = result
  const cluster = currentCluster(result)
  const [lockHolder, switchover] = [currentLockHolder(result), formatScheduledSwitchover(result)]
  return {
    scope: own.patroni.scope,
    // On a standby, "held" would read as held by it.
    ...(cluster !== null && (own.cluster_unlocked || acceptsWrites(own)) && { locked: !own.cluster_unlocked }),
    ...(lockHolder && { lockHolder: lockHolder.name }),
    paused: own.pause,
    ...(switchover !== null && { scheduledSwitchover: switchover }),
    ...(own.scheduled_restart && { scheduledRestart: own.scheduled_restart.schedule }),
    pendingRestart: own.pending_restart,
    ...(settings && acceptsWrites(own) && { synchronousMode: settings.synchronous_mode !== false }),
    ...(own.failsafe_mode_is_active && { failsafeActive: true }),
    ...(acceptsWrites(own) && wasStandbyCluster(result) && { wasStandbyCluster: true }),
    databaseState: own.state,
    ...(own.xlog?.paused === true && { replayPaused: true }),
    ...(typeof own.server_version === 'number' && { databaseVersion: formatServerVersion(own.server_version) }),
  }
}

/** 150018 is 15.18, and 90624 is 9.6.24. */
const formatServerVersion = (number: number): string =>
  [Math.floor(number / 10_000), ...(number < 100_000 ? [Math.floor(number / 100) % 100] : []), number % 100].join('.')

function promotionsOf({ own, history = [] }: ApiPollResult): Pick<NodeObservation, 'promotions'> {
  const promotions = history.flatMap(([, , , time = '', leader]) => {
    const atMs = Date.parse(time)
    return leader && atMs > 0 ? { memberId: memberIdOf(leader), atMs } : []
  })
  return acceptsWrites(own) && promotions.length > 0 ? { promotions } : {}
}

const runningMembers = (result: ApiPollResult): ClusterMember[] =>
  currentCluster(result)?.members.filter(({ state }) =>
    ['running', 'streaming', 'in archive recovery'].includes(state),
  ) ?? []

/** For versions that do not report their names. Several standbys cannot be told apart. */
function memberIdByRole(result: ApiPollResult): string | undefined {
  const { own, cluster } = result
  const holder = currentLockHolder(result)
  if (holder === undefined || !own.xlog || holder.timeline !== own.timeline) return undefined
  const [only, other] =
    roleOf(own) === 'primary' ? [holder] : (cluster?.members.filter((each) => each !== holder) ?? [])
  return only && other === undefined ? memberIdOf(only.name) : undefined
}

export function buildMemberResponse(result: ApiPollResult): MemberResponse {
  const { endpoint, known, own, cluster, rttMs, dateMs, certificateEndsAtMs } = result
  const [self, listed] = [identifySelf(result), knownMembersOf(cluster)]
  const [ownId, clientAddress] = [self?.id ?? memberIdOf(endpoint), storedDatabaseAddress(self)]
  const members = self === undefined || listed.some(({ id }) => id === ownId) ? listed : [...listed, self]
  const [group, lockHolder] = [groupOf(result, ownId, [...members, ...known]), currentLockHolder(result)]
  return {
    clusterId: clusterIdOf(own),
    clusterName: own.patroni.scope,
    memberId: self?.id ?? null,
    members: wasStandbyCluster(result) ? withNotes(members, ownId, { standbyCluster: 'yes' }) : members,
    // Until its Patroni responds, a member may be known by its address only.
    replaces: [memberIdOf(endpoint)],
    sees: runningMembers(result).map(({ name }) => memberIdOf(name)),
    ...(self === undefined && { likelyMemberId: memberIdByRole(result) }),
    progress: progressOf(result),
    report: buildObservation({
      needsStore: true,
      rttMs,
      version: own.patroni.version,
      groups: [group],
      ...locationFromTags(own.tags),
      ...startedAt(Date.parse(own.postmaster_start_time ?? '') / 1_000),
      ...(own.postmaster_start_time && { serverKey: String(Date.parse(own.postmaster_start_time)) }),
      readings: readingsOf(result, group),
      extras: extrasOf(result),
      metrics: metricsOf(result),
      peerStatus: peerStatusOf(result, ownId),
      ...(clientAddress && { clientAddress }),
      ...(lockHolder && !isOnLaterTimeline(result.own, lockHolder) && { lockHolderId: memberIdOf(lockHolder.name) }),
      ...(own.xlog?.paused === true && { pausedBy: ['pg_wal_replay_pause()'] }),
      ...(own.tags.noloadbalance && { hiddenBy: 'noloadbalance' }),
      ...promotionsOf(result),
      ...(result.isSwitchingOver && { isSwitchingOver: true }),
      ...(hasLostDcs(result) && { isSwitchingOver: false }),
      vitals: {
        'clock-offset-ms': clockOffsetMs(result, dateMs, CLOCK_RESOLUTION_MS),
        ...(Number.isFinite(certificateEndsAtMs) && { 'certificate-ends-at': certificateEndsAtMs }),
      },
    }),
  }
}

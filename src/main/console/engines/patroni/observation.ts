/** From one member's pages to the record that every view is made of. Pure. */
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
} from '../../../../core/observation'
import { bytesInWords } from '../../../../core/observe'
import type { Answer } from '../engine'
import type { KnownMember } from '../membership'
import { clockOffsetMs, lagWith, logWith, NOT_REPORTED, saidWith } from '../said'
import { metricsOf } from './metrics'
import { holderIn, isAtLeast, takesWrites, type Own } from './pages'
import { failoverBar, failoverOf, ineligibleBy, isNeverSynchronous, isTooFarBehind } from './promotion'
import { CLOCK_STEP_MS, currentCluster, databaseAt, idOf, membersIn, selfOf, storeUnseenForMs, type Told } from './told'

export const GROUP_ID = 'streaming'
export const STANDBY_CLUSTER = 'patroni.standby-cluster'
const SYNC_STATES: readonly SyncState[] = ['sync', 'quorum', 'potential', 'async']

export const clusterIdOf = ({ patroni, database_system_identifier: system }: Own): string | null =>
  system ? `${patroni.scope} ${system}` : null

/** The role in `/patroni` is "master" or "primary" by version, and stays so after PostgreSQL has stopped. */
export function roleOf(own: Own): Measured<Role> {
  if (!own.xlog) return NOT_REPORTED
  if (['master', 'primary', 'standby_leader'].includes(own.role)) return 'primary'
  return failoverBar(own, own.tags) === null ? 'standby' : 'replica'
}

/** Patroni tells whom a member feeds, and not how far. A sender in the state `startup` feeds nobody. */
function peersOf({ own }: Told, members: readonly KnownMember[]): PeerObservation[] {
  const fed = own.replication.filter(
    ({ application_name: name, state }) => ['streaming', 'catchup'].includes(state) && name !== 'pg_basebackup',
  )
  return [...new Map(fed.map((each) => [idOf(each.application_name), each]))].map(
    ([id, { application_name: name, state, sync_state }]) => {
      const sync = SYNC_STATES.find((each) => each === sync_state)
      return {
        id,
        ...(!members.some((each) => each.id === id) && { name }),
        stage: 'applied',
        position: NOT_REPORTED,
        lag: lagWith({ basis: 'self-report-difference' }),
        flow: state,
        ...(sync && { sync }),
      }
    },
  )
}

/**
 * A paused Patroni that is stopped leaves its primary running, and its keys expire. If that happened before Quorate
 * looked, all that is left are running standbys without a leader, and the primary may well be there.
 */
function mayFollowUnlisted(told: Told): boolean {
  const { own, known } = told
  const members = currentCluster(told)?.members ?? []
  const mayStream = own.replication_state === 'streaming' || !isAtLeast(own, '3.0.4')
  return (
    own.pause &&
    own.cluster_unlocked &&
    mayStream &&
    members.length > 0 &&
    members.every(({ role, state }) => role !== 'leader' && ['running', 'streaming'].includes(state)) &&
    known.every(({ name }) => members.some((each) => each.name === name))
  )
}

const confirms = ({ sync }: PeerObservation): boolean => sync === 'sync' || sync === 'quorum'

/** The setting can still be overridden in a session, or by ALTER SYSTEM. */
export const commitsWait = ({ settings }: Pick<Told, 'settings'>): boolean =>
  settings !== null &&
  settings.synchronous_mode !== false &&
  !['off', 'local', 'false'].includes(settings.postgresql.parameters.synchronous_commit)

/** Patroni lowers synchronous_node_count to the standbys that there are; in strict mode not below 1. */
function strictnessOf(
  told: Told,
  peers: readonly PeerObservation[],
): Pick<GroupObservation, 'waitsFor' | 'writesInDoubt'> {
  const { own, cluster, settings } = told
  if (!commitsWait(told) || !settings?.synchronous_mode_strict) return {}
  const isCandidate = ({ id }: PeerObservation): boolean =>
    cluster?.members.some(({ name, tags }) => idOf(name) === id && !isNeverSynchronous(own, tags)) ?? true
  const among = peers.filter((peer) => confirms(peer) || isCandidate(peer))
  // A standby that hangs leaves the store long before its WAL sender ends.
  const isDoubtful =
    among.length > 0 && among.every(({ id }) => cluster?.members.every(({ name }) => idOf(name) !== id))
  return {
    waitsFor: { count: 1, among: among.map(({ id }) => id) },
    ...(isDoubtful && { writesInDoubt: 'patroni.confirmation-unknown' }),
  }
}

function primaryPartOf(told: Told, peers: readonly PeerObservation[]): Partial<GroupObservation> {
  const { own, settings, history } = told
  const fork = history?.find(([timeline]) => timeline + 1n === own.timeline)
  return {
    ...strictnessOf(told, peers),
    ...(fork && { forkedAt: positionIn(own, ...fork) }),
    ...(settings?.postgresql.parameters.default_transaction_read_only && { writesRefused: 'patroni.read-only' }),
    ...((settings?.failsafe_mode === true || own.failsafe_mode_is_active) && { hasFailsafe: true }),
    // With ANY k of N, a promotion takes N - k + 1 standbys, so that one of them holds every commit.
    ...(settings?.synchronous_mode === 'quorum' && { canLoseMax: Math.max(1, settings.synchronous_node_count) }),
  }
}

const positionIn = (own: Own, timeline: Own['timeline'], value: bigint): Position => ({
  unit: 'bytes',
  lineage: `${own.database_system_identifier ?? '?'}/${timeline ?? '?'}`,
  value,
  notation: 'lsn',
})

function groupOf(told: Told, ownId: string, members: readonly KnownMember[]): GroupObservation {
  const {
    own,
    own: { xlog, timeline },
  } = told
  const role = roleOf(own)
  const at = (value: bigint | null | undefined): Measured<Position> =>
    typeof value === 'bigint' ? positionIn(own, timeline, value) : NOT_REPORTED
  const [peers, ineligible] = [peersOf(told, members), ineligibleBy(told, ownId)]
  return {
    groupId: GROUP_ID,
    rule: 'primary',
    role,
    failover: failoverOf(told),
    members: NOT_REPORTED,
    peers,
    fence: typeof timeline === 'bigint' ? { kind: 'pg-timeline', value: timeline } : NOT_REPORTED,
    leaderId:
      role === 'primary' ? ownId : !xlog ? null : mayFollowUnlisted(told) ? unknown('unreachable') : NOT_REPORTED,
    log: logWith({
      last: at(xlog?.location ?? xlog?.received_location),
      persisted: at(xlog?.received_location),
      applied: at(xlog?.location ?? xlog?.replayed_location),
      committed: role === 'primary' ? at(xlog?.location ?? xlog?.replayed_location) : NOT_REPORTED,
    }),
    ...(takesWrites(own) && primaryPartOf(told, peers)),
    ...(ineligible.length > 0 && { ineligible }),
    ...(own.role === 'standby_leader' && { writesRefused: STANDBY_CLUSTER }),
    ...(own.tags.nostream && own.replication_state === 'in archive recovery' && { isFedFromArchive: true }),
  }
}

/**
 * The store is Patroni's failure detector: the leader lives while it holds the lock, and a member whose key has expired
 * is gone.
 */
function peerStatusOf(told: Told, ownId: string): NonNullable<NodeObservation['peerStatus']> {
  const cluster = currentCluster(told)
  if (cluster === null) return {}
  const holder = told.own.cluster_unlocked ? undefined : holderIn(cluster)
  return Object.fromEntries(
    told.known.flatMap(({ id, name }): [string, 'up' | 'down'][] => {
      if (id === ownId) return []
      if (name === holder?.name) return [[id, 'up']]
      return cluster.members.some((each) => each.name === name) ? [] : [[id, 'down']]
    }),
  )
}

function switchoverOf({ cluster }: Told): string | null {
  const { at, from, to } = cluster?.scheduled_switchover ?? {}
  return at === undefined ? null : `${at}, ${from ?? '*'} → ${to ?? '*'}`
}

function readingsOf(told: Told, { peers, writesRefused, writesInDoubt }: GroupObservation): Reading[] {
  const { own, cluster, settings, lag } = told
  const [unseenMs, switchover] = [storeUnseenForMs(told), switchoverOf(told)]
  const found: readonly (Reading | false)[] = [
    unseenMs !== null && { rule: 'patroni.store-unseen', value: unseenMs },
    takesWrites(own) && own.cluster_unlocked && cluster !== null && unseenMs === null && { rule: 'patroni.unlocked' },
    takesWrites(own) &&
      settings !== null &&
      settings.synchronous_mode !== false &&
      !settings.synchronous_mode_strict &&
      !peers.some(confirms) && { rule: 'patroni.asynchronous' },
    !own.xlog && { rule: 'patroni.not-running', detail: own.state },
    isTooFarBehind(told) && {
      rule: 'patroni.too-far-behind',
      detail: `${bytesInWords(Number(lag))} > ${bytesInWords(settings?.maximum_lag_on_failover ?? 0)}`,
    },
    own.watchdog_failed && { rule: 'patroni.watchdog' },
    own.pause && { rule: 'patroni.paused', about: null },
    switchover !== null && { rule: 'patroni.switchover', about: null, detail: switchover },
    own.pending_restart && { rule: 'patroni.pending-restart' },
    writesRefused !== undefined && { rule: writesRefused },
    writesInDoubt !== undefined && { rule: writesInDoubt },
  ]
  return found.filter((each) => each !== false)
}

function extrasOf(told: Told): NodeObservation['extras'] {
  const { own, settings } = told
  const cluster = currentCluster(told)
  const [holder, switchover] = [
    cluster === null || own.cluster_unlocked ? undefined : holderIn(cluster),
    switchoverOf(told),
  ]
  return {
    scope: own.patroni.scope,
    ...(cluster !== null && { locked: !own.cluster_unlocked }),
    ...(holder && { lockHolder: holder.name }),
    paused: own.pause,
    ...(switchover !== null && { scheduledSwitchover: switchover }),
    ...(own.scheduled_restart && { scheduledRestart: own.scheduled_restart.schedule }),
    pendingRestart: own.pending_restart,
    ...(settings && takesWrites(own) && { synchronousMode: settings.synchronous_mode !== false }),
    ...(own.failsafe_mode_is_active && { failsafeActive: true }),
    databaseState: own.state,
    ...(own.xlog?.paused === true && { replayPaused: true }),
    ...(typeof own.server_version === 'number' && { databaseVersion: versionOf(own.server_version) }),
  }
}

/** 150018 is 15.18, and 90624 is 9.6.24. */
const versionOf = (number: number): string =>
  [Math.floor(number / 10_000), ...(number < 100_000 ? [Math.floor(number / 100) % 100] : []), number % 100].join('.')

export function answerOf(told: Told): Answer {
  const { endpoint, known, own, cluster, rttMs, dateMs, certificateEndsAtMs } = told
  const [self, listed] = [selfOf(told), membersIn(cluster)]
  const [ownId, clientAddress] = [self?.id ?? idOf(endpoint), databaseAt(self)]
  const members = self === undefined || listed.some(({ id }) => id === ownId) ? listed : [...listed, self]
  const group = groupOf(told, ownId, [...members, ...known])
  return {
    clusterId: clusterIdOf(own),
    clusterName: own.patroni.scope,
    memberId: self?.id ?? null,
    members,
    said: saidWith({
      rttMs,
      version: own.patroni.version,
      groups: [group],
      readings: readingsOf(told, group),
      extras: extrasOf(told),
      metrics: metricsOf(told),
      peerStatus: peerStatusOf(told, ownId),
      ...(clientAddress && { clientAddress }),
      ...(told.isSwitchingOver && { isSwitchingOver: true }),
      vitals: {
        'clock-offset-ms': clockOffsetMs(told, dateMs, CLOCK_STEP_MS),
        ...(Number.isFinite(certificateEndsAtMs) && { 'certificate-ends-at': certificateEndsAtMs }),
      },
    }),
  }
}

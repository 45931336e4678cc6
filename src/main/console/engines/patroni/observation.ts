/** From one member's pages to the record that every view is made of. Pure. */
import type { GroupObservation, Measured, NodeObservation, PeerObservation, Position, Reading, Role, SyncState } from '../../../../core/observation'
import type { Answer } from '../engine'
import type { Page } from '../http'
import { endpointId, memberAt, type KnownMember } from '../membership'
import { clockOffsetMs, lagWith, logWith, NOT_REPORTED, saidWith, type Timed } from '../said'
import { apiOf, holderIn, takesWrites, type Cluster, type Own, type Settings } from './pages'

export interface Told extends Omit<Timed<unknown>, 'value'>, Pick<Page, 'dateMs' | 'certificateEndsAtMs'> {
  readonly endpoint: string
  readonly known: readonly KnownMember[]
  readonly own: Own
  /** Null while the member cannot read the store. */
  readonly cluster: Cluster | null
  /** As last read; null if they never were. */
  readonly settings: Settings | null
  /** The former holder of the lock, if its PostgreSQL runs without Patroni. */
  readonly unguarded: string | null
}

const GROUP_ID = 'streaming'
const USUAL_LOOP_WAIT_SECONDS = 10
/** The header Date and `dcs_last_seen` tell whole seconds. */
const CLOCK_STEP_MS = 1_000
const SYNC_STATES: readonly SyncState[] = ['sync', 'quorum', 'potential', 'async']

const idOf = endpointId

/** The role in `/patroni` is "master" or "primary" by version, and stays so after PostgreSQL has stopped. */
function roleOf({ role, xlog, tags }: Own): Measured<Role> {
  if (!xlog) return NOT_REPORTED
  if (['master', 'primary', 'standby_leader'].includes(role)) return 'primary'
  return tags?.nofailover === true ? 'replica' : 'standby'
}

/** How long the member has not reached the store; null if it is on time. Both times are of its own clock, which may be off. */
export function storeUnseenForMs({ own, dateMs, settings }: Pick<Told, 'own' | 'dateMs' | 'settings'>): number | null {
  const forMs = dateMs - own.dcs_last_seen * 1_000
  return own.dcs_last_seen > 0 && forMs > 2 * (Number(settings?.loop_wait) || USUAL_LOOP_WAIT_SECONDS) * 1_000 + CLOCK_STEP_MS ? forMs : null
}

/** Patroni tells whom a member feeds, and not how far. A sender in the state `startup` feeds nobody. */
function peersOf({ own }: Told, members: readonly KnownMember[]): PeerObservation[] {
  const fed = own.replication.filter(({ application_name: name, state }) => ['streaming', 'catchup'].includes(state) && name !== 'pg_basebackup')
  return [...new Map(fed.map((each) => [idOf(each.application_name), each]))].map(([id, { application_name: name, state, sync_state }]) => {
    const sync = SYNC_STATES.find((each) => each === sync_state)
    return { id, ...(!members.some((each) => each.id === id) && { name }), stage: 'applied', position: NOT_REPORTED, lag: lagWith({ basis: 'self-report-difference' }), flow: state, ...(sync && { sync }) }
  })
}

function failoverOf({ own, cluster }: Told): NonNullable<GroupObservation['failover']> {
  if (own.pause) return 'paused'
  const others = cluster?.members.filter((each) => each !== holderIn(cluster)) ?? []
  return others.length > 0 && others.every(({ tags }) => tags?.nofailover) ? 'manual' : 'automatic'
}

function groupOf(told: Told, ownId: string, members: readonly KnownMember[]): GroupObservation {
  const { own: { xlog, timeline, database_system_identifier: system }, cluster, settings } = told
  const role = roleOf(told.own)
  const at = (value: bigint | null | undefined): Measured<Position> =>
    (typeof value === 'bigint' ? { unit: 'bytes', lineage: `${system ?? '?'}/${timeline ?? '?'}`, value, notation: 'lsn' } : NOT_REPORTED)
  const peers = peersOf(told, members)
  // Patroni lets any member confirm that streams and has no tag against it.
  const among = peers.flatMap(({ id }) => (members.some((each) => each.id === id) && !cluster?.members.some(({ name, tags }) => idOf(name) === id && tags?.nosync) ? [id] : []))
  const isStrict = takesWrites(told.own) && settings?.synchronous_mode === true && settings.synchronous_mode_strict
  return {
    groupId: GROUP_ID, rule: 'primary', role, failover: failoverOf(told), members: NOT_REPORTED, peers,
    fence: typeof timeline === 'bigint' ? { kind: 'pg-timeline', value: timeline } : NOT_REPORTED,
    leaderId: role === 'primary' ? ownId : xlog ? NOT_REPORTED : null,
    log: logWith({
      last: at(xlog?.location ?? xlog?.received_location), persisted: at(xlog?.received_location), applied: at(xlog?.location ?? xlog?.replayed_location),
      committed: role === 'primary' ? at(xlog?.location ?? xlog?.replayed_location) : NOT_REPORTED,
    }),
    ...(isStrict && { waitsFor: { count: 1, among } }),
  }
}

function switchoverOf({ cluster }: Told): string | null {
  const { at, from, to } = cluster?.scheduled_switchover ?? {}
  return at === undefined ? null : `${at}, ${from ?? '*'} → ${to ?? '*'}`
}

function readingsOf(told: Told, ownId: string, { peers }: GroupObservation): Reading[] {
  const { own, cluster, settings, unguarded } = told
  const [unseenMs, switchover] = [storeUnseenForMs(told), switchoverOf(told)]
  const lag = cluster?.members.find(({ name }) => idOf(name) === ownId)?.lag ?? 0n
  const isConfirmed = peers.some(({ sync }) => sync === 'sync' || sync === 'quorum')
  const found: readonly (Reading | false)[] = [
    unseenMs !== null && { rule: 'patroni.store-unseen', value: unseenMs },
    unguarded !== null && { rule: 'patroni.unguarded-primary', about: null, subject: unguarded },
    takesWrites(own) && own.cluster_unlocked && cluster !== null && unseenMs === null && { rule: 'patroni.unlocked' },
    takesWrites(own) && settings?.synchronous_mode === true && !settings.synchronous_mode_strict && !isConfirmed && { rule: 'patroni.asynchronous' },
    !own.xlog && { rule: 'patroni.not-running', detail: own.state },
    lag > 0n && own.tags?.nofailover !== true && { rule: 'patroni.too-far-behind', value: Number(lag) },
    own.watchdog_failed && { rule: 'patroni.watchdog' },
    own.pause && { rule: 'patroni.paused', about: null },
    switchover !== null && { rule: 'patroni.switchover', about: null, detail: switchover },
    own.pending_restart && { rule: 'patroni.pending-restart' },
    own.role === 'standby_leader' && { rule: 'patroni.standby-cluster' },
  ]
  return found.filter((each) => each !== false)
}

function extrasOf(told: Told): NodeObservation['extras'] {
  const { own, settings } = told
  const cluster = storeUnseenForMs(told) === null ? told.cluster : null
  const [holder, switchover] = [cluster === null || own.cluster_unlocked ? undefined : holderIn(cluster), switchoverOf(told)]
  return {
    scope: own.patroni.scope, ...(cluster !== null && { locked: !own.cluster_unlocked }), ...(holder && { lockHolder: holder.name }), paused: own.pause,
    ...(switchover !== null && { scheduledSwitchover: switchover }), ...(own.scheduled_restart && { scheduledRestart: own.scheduled_restart.schedule }),
    pendingRestart: own.pending_restart, ...(settings && takesWrites(own) && { synchronousMode: settings.synchronous_mode }), ...(own.failsafe_mode_is_active && { failsafeActive: true }),
    databaseState: own.state, ...(own.xlog?.paused === true && { replayPaused: true }),
    ...(typeof own.server_version === 'number' && { databaseVersion: versionOf(own.server_version) }),
  }
}

/** 150018 is 15.18, and 90624 is 9.6.24. */
const versionOf = (number: number): string => [Math.floor(number / 10_000), ...(number < 100_000 ? [Math.floor(number / 100) % 100] : []), number % 100].join('.')

export function answerOf(told: Told): Answer {
  const { endpoint, known, own, cluster, rttMs, dateMs, certificateEndsAtMs } = told
  const listed = (cluster?.members ?? []).map((each): KnownMember => ({ id: idOf(each.name), name: each.name, voter: true, addresses: [apiOf(each) ?? []].flat() }))
  // Only later versions than 3.0.2 tell their names.
  const name = own.patroni.name ?? (memberAt(listed, endpoint) ?? memberAt(known, endpoint))?.name ?? null
  const ownId = idOf(name ?? endpoint)
  const members = name === null || listed.some(({ id }) => id === ownId) ? listed : [...listed, { id: ownId, name, voter: true, addresses: [] }]
  const group = groupOf(told, ownId, [...members, ...known])
  return {
    clusterId: own.database_system_identifier ? `${own.patroni.scope} ${own.database_system_identifier}` : null, memberId: name === null ? null : ownId, members,
    said: saidWith({
      rttMs, version: own.patroni.version, groups: [group], readings: readingsOf(told, ownId, group), extras: extrasOf(told),
      vitals: { 'clock-offset-ms': clockOffsetMs(told, dateMs, CLOCK_STEP_MS), ...(Number.isFinite(certificateEndsAtMs) && { 'certificate-ends-at': certificateEndsAtMs }) },
    }),
  }
}

/**
 * Converts the responses of a Group Replication member to an observation. Pure. A change of primary does not change the
 * view, so a single-primary group has no epoch.
 */
import { localize } from '#core/base'
import type { GroupFacts, GroupObservation, Ineligibility, Reading } from '#core/observation'
import type { MemberResponse } from '../../engine'
import type { KnownMember } from '../../polling/membership'
import { buildLag, buildLogObservation, NOT_REPORTED } from '../../polling/observation-builders'
import { bootstrapReading } from '../mysql-family/bootstrap'
import { applierStep, progressOf } from '../mysql-family/progress'
import { currentReports } from '../mysql-family/topology'
import { channelReadings, lagMetric } from '../mysql-family/channels'
import { buildServerObservation, versionOf, type PollContext } from '../mysql-family/server'
import { writeEvidenceOf } from '../mysql-family/write-availability'
import { countOf, positionOf, subtract, type GtidSet } from './gtid'
import type { GroupRow, ServerStatus, Status } from './responses'
import { commonExtras, identityOf, nameOf, offlineRejection, reportedMember } from './server'
import type { ServerReport, ServerReports } from './server'

export const isInView = ({ MEMBER_STATE: state }: GroupRow): boolean => state === 'ONLINE' || state === 'RECOVERING'
export const isOnlinePrimary = ({ MEMBER_STATE, MEMBER_ROLE }: GroupRow): boolean =>
  MEMBER_STATE === 'ONLINE' && MEMBER_ROLE === 'PRIMARY'
export const hasMajority = (rows: readonly GroupRow[]): boolean => rows.filter(isInView).length > rows.length / 2

function viewOf(own: GroupRow | undefined, rows: readonly GroupRow[]): ServerReport['view'] {
  const [, origin, number] = /^(\d{1,20}):(\d{1,20})$/.exec(own?.VIEW_ID ?? '') ?? []
  return origin === undefined || number === undefined
    ? undefined
    : { origin, number: BigInt(number), memberIds: rows.map(({ MEMBER_ID }) => MEMBER_ID) }
}

/** For seconds after a partition or a pause, an expelled member lists everybody as ONLINE, in its old view. */
const isExpelled = (id: string, own: ServerReport['view'], reports: ServerReports): boolean =>
  own !== undefined &&
  [...reports.values()].some(
    ({ view }) => view?.origin === own.origin && view.number > own.number && !view.memberIds.includes(id),
  )

/** A member that is missing from a current view has left, or was expelled. */
const peerStatusOf = (rows: readonly GroupRow[], known: readonly KnownMember[]): Record<string, 'up' | 'down'> => ({
  ...Object.fromEntries(known.map(({ id }) => [id, 'down'] as const)),
  ...Object.fromEntries(rows.map((row) => [row.MEMBER_ID, isInView(row) ? 'up' : 'down'] as const)),
})

function ineligibilityOf(state: string): Omit<Ineligibility, 'memberId'> | null {
  if (state === 'ONLINE') return null
  return { reason: state === 'RECOVERING' ? 'syncing' : 'unhealthy', setting: `MEMBER_STATE=${state}` }
}

type RoleFields = Pick<GroupObservation, 'role' | 'leaderId' | 'fence'> & Partial<GroupObservation>

/** `own` is undefined outside the group. `isCurrent`: it is part of a majority. */
function singlePrimaryFields(
  own: GroupRow | undefined,
  rows: readonly GroupRow[],
  listed: readonly KnownMember[],
  isCurrent: boolean,
): RoleFields {
  if (own === undefined) return { role: 'observer', leaderId: null, fence: NOT_REPORTED }
  return {
    role: isOnlinePrimary(own) ? 'leader' : 'follower',
    leaderId: rows.find(isOnlinePrimary)?.MEMBER_ID ?? null,
    fence: NOT_REPORTED,
    ...(isCurrent && {
      expelsMembers: true,
      members: listed.map(({ id, name, addresses: [address = ''] }) => ({ id, name, address, voter: true })),
    }),
  }
}

/** `view` is undefined unless the member is part of a majority. */
function multiPrimaryFields(own: GroupRow | undefined, view: ServerReport['view']): RoleFields {
  if (own === undefined || view === undefined)
    return { rule: 'last-view', role: 'observer', leaderId: null, fence: NOT_REPORTED }
  const lag = buildLag({ basis: 'server-computed', entries: own.queued === null ? NOT_REPORTED : BigInt(own.queued) })
  return {
    rule: 'last-view',
    role: isOnlinePrimary(own) ? 'primary' : 'learner',
    leaderId: null,
    fence: { kind: 'view', value: view.number },
    view: { size: view.memberIds.length, arbiters: 0 },
    peers: [{ id: own.MEMBER_ID, stage: 'applied', position: NOT_REPORTED, lag, flow: own.MEMBER_STATE }],
  }
}

const includes = (set: GtidSet, other: GtidSet): boolean => subtract(other, set).size === 0

/** The group elects the lowest version, then the highest weight, then the lowest UUID, whatever each has applied. */
function successorAmong(rows: readonly GroupRow[], reports: ServerReports): Pick<GroupObservation, 'successorId'> {
  const online = rows.filter((row) => row.MEMBER_STATE === 'ONLINE' && !isOnlinePrimary(row))
  const servers = online.flatMap(({ MEMBER_ID }) => reports.get(MEMBER_ID)?.server ?? [])
  const [first] = servers.sort(
    (one, other) =>
      versionOf(one.version).localeCompare(versionOf(other.version), 'en', { numeric: true }) ||
      other.group_replication_member_weight - one.group_replication_member_weight ||
      (one.server_uuid < other.server_uuid ? -1 : 1),
  )
  const prefersLatest = servers.every((each) => each['group_replication_elect_prefers_most_updated.enabled'])
  return first === undefined || servers.length < online.length || prefersLatest
    ? {}
    : { successorId: first.server_uuid }
}

const throttles = (server: ServerStatus, queued: number): boolean =>
  server.group_replication_flow_control_mode === 'QUOTA' &&
  queued > (server.group_replication_flow_control_applier_threshold || Infinity)

function bootstrapOf(own: ServerReport, others: readonly ServerReport[], context: PollContext): Reading | null {
  const members = [own, ...others].map(({ name, isOutside = false, executed }) => ({
    name,
    isOutside,
    position: executed,
  }))
  return bootstrapReading(context, members, own.server.group_replication_group_seeds.split(',').length, includes)
}

const strandedOf = ({ waiting }: PollContext, others: readonly ServerReport[]): GroupFacts => ({
  stranded: waiting.reduce((sum, { count = 1 }) => sum + count, 0),
  ...(others.some(({ isPrimary }) => isPrimary) && { strandedReason: { rule: 'mysql.stranded-writes' } }),
})

/** Also stores the member's own report in `reports`. */
export function buildGroupResponse(
  status: Status,
  rows: readonly GroupRow[],
  context: PollContext,
  reports: ServerReports,
): MemberResponse {
  const { server, executed, channels } = status
  const [id, name] = [server.server_uuid, nameOf(server)]
  const ownRow = rows.find(({ MEMBER_ID }) => MEMBER_ID === id)
  const state = ownRow?.MEMBER_STATE ?? 'OFFLINE'
  const own = ownRow && isInView(ownRow) ? ownRow : undefined
  const view = viewOf(own, rows)
  const isCurrent = own !== undefined && hasMajority(rows) && !isExpelled(id, view, reports)
  const isPrimary = own !== undefined && isOnlinePrimary(own)
  const atMs = context.clock.requestedAtMs
  const others = [...currentReports(id, context, reports).values()]
  const report = {
    name,
    atMs,
    server,
    executed,
    sourceIds: [],
    isPrimary,
    gap: null,
    isOutside: own === undefined,
    ...(view && { view }),
  }
  reports.set(id, report)

  const listed =
    own === undefined
      ? [{ id, name, addresses: [], voter: true }]
      : rows.map((row) => reportedMember(row.MEMBER_ID, row.MEMBER_HOST, row.MEMBER_PORT ?? 0, context))
  const isCutOff = own !== undefined && !isCurrent
  const [position, ineligibility, queued] = [positionOf(executed), ineligibilityOf(state), own?.queued ?? null]
  // What a member wrote to itself outside the group never arrives.
  const ofGroup = (set: GtidSet): GtidSet =>
    new Map([...set].filter(([source]) => source.startsWith(server.group_replication_group_name)))
  const peers = others.filter((each) => each.view?.origin === view?.origin)
  const isBehind =
    isCurrent &&
    !(isPrimary && server.group_replication_single_primary_mode) &&
    state === 'ONLINE' &&
    (peers.some((each) => !includes(executed, ofGroup(each.executed))) ||
      ((queued ?? 0) > 0 && peers.every((each) => !each.isPrimary)))
  const applied = applierStep(server, context, { position: countOf(executed), isBehind })
  const backlog = { value: queued ?? 0, ...localize({ detail: applied.reason?.detail ?? '' }) }
  const rule = 'mysql.primary-backlog'
  const writes =
    !isPrimary || !isCurrent
      ? null
      : server.read_only && server.group_replication_single_primary_mode && backlog.value > 0
        ? ({ group: { writesRefused: rule }, readings: [{ rule, ...backlog }] } as const)
        : writeEvidenceOf(server, context, offlineRejection(server))
  const readings: (Reading | false)[] = [
    own === undefined && (bootstrapOf(report, others, context) ?? { rule: 'mysql.outside-group', detail: state }),
    isCutOff && { rule: 'mysql.no-majority', detail: own.MEMBER_ROLE },
    state === 'RECOVERING' && { rule: 'mysql.recovering' },
    queued !== null && queued > 0 && { rule: 'mysql.applier-queue', value: queued },
    isBehind && throttles(server, backlog.value) && { rule: 'mysql.flow-control', ...backlog },
    ...(writes?.readings ?? []),
    // Only the primary runs the channels that lead into the group.
    ...(isPrimary ? channels.flatMap((channel) => channelReadings(channel, name, context)) : []),
  ]
  const version = versionOf(server.version)
  return {
    label: `MySQL ${version} with Group Replication`,
    clusterId: server.group_replication_group_name,
    ...identityOf(status, context),
    members: listed,
    progress: {
      ...progressOf(server, context, writes && { commits: countOf(executed), heldBy: false }, { applied }),
      ...(isCutOff && isPrimary && strandedOf(context, others)),
    },
    report: buildServerObservation(server, context, {
      groups: [
        {
          groupId: 'main',
          members: NOT_REPORTED,
          peers: [],
          log: buildLogObservation({ committed: position, applied: position }),
          ...(server.group_replication_single_primary_mode
            ? singlePrimaryFields(own, rows, listed, isCurrent)
            : multiPrimaryFields(own, isCurrent ? view : undefined)),
          ...writes?.group,
          ...(writes && successorAmong(rows, reports)),
          ...(isCutOff && { writesRefused: 'mysql.no-majority' }),
          ...(ineligibility && { ineligible: [{ memberId: id, ...ineligibility }] }),
        },
      ],
      version,
      peerStatus: own === undefined ? {} : peerStatusOf(rows, isCurrent ? context.known : []),
      readings: readings.filter((each) => each !== false),
      metrics: { ...lagMetric(channels, context), ...(queued !== null && { 'mysql.applier-queue': queued }) },
      extras: {
        ...commonExtras(status),
        member_state: state,
        ...(own && { member_role: own.MEMBER_ROLE }),
        ...(own?.VIEW_ID && { view_id: own.VIEW_ID }),
        group_replication_start_on_boot: server.group_replication_start_on_boot,
      },
    }),
  }
}

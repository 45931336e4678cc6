/**
 * Merges the reports of Patroni and its PostgreSQL into one observation. PostgreSQL is authoritative for WAL and
 * writes, Patroni for failover. Pure.
 */
import { bySurface, localize, t } from '#core/base'
import { isUnknown, type GroupObservation, type Reading } from '#core/observation'
import type { MemberResponse, PollResult } from '../../engine'
import { messageWithHint, reworded, type ConnectionError } from '../../connection/errors'
import { PATRONI } from './description'
import { STANDBY_CLUSTER } from './observation'
import { pendingBetween, pendingSettings } from './pending-restart'
import { withNotes, type ApiPollResult } from './poll-result'
import { sourceLostReading } from './standby-cluster'
import { noteOf } from '../postgres/identity'
import { CAPACITY_SETTINGS } from '../postgres/queries'

const DATABASE_MAPPING_HINT = bySurface(
  'Patroni reports that PostgreSQL is running. If it has another address from here, add --map ANNOUNCED=REACHABLE.',
  t`Patroni reports that PostgreSQL is running. If the console must reach it at a different address, add that address to the address map.`,
)
const SHARED_NOTES = ['statusIntervalMs', 'reloadedAtMs', 'replay', 'capacities'] as const
const RULES = new Set(PATRONI.rules.map(({ code }) => code))
const METRICS = new Set<string | undefined>(
  PATRONI.metrics?.map((metric) => (typeof metric === 'string' ? metric : metric.name)),
)
/** PostgreSQL knows these better than Patroni. */
const INFERRED_RULES = ['patroni.read-only', 'patroni.confirmation-unknown', 'patroni.source-lost']

/**
 * In synchronous mode Patroni replaces a failed standby, so PostgreSQL's own list is used only while it is too short.
 */
function requiredAcksOf(
  patroni: GroupObservation,
  { waitsFor }: GroupObservation,
  isManaged: boolean,
): GroupObservation['waitsFor'] {
  return isManaged && waitsFor !== undefined && waitsFor.among.length >= waitsFor.count ? patroni.waitsFor : waitsFor
}

function mergeGroups(patroni: GroupObservation, postgres: GroupObservation, managesSync: boolean): GroupObservation {
  const { groupId, failover, hasFailsafe, isFailoverUnknown, canLoseMax, forkedAt, role } = patroni
  const { waitsFor: _own, ...server } = postgres
  const ineligible = [...(patroni.ineligible ?? []), ...(postgres.ineligible ?? [])]
  // To PostgreSQL, the leader of a standby cluster is a standby of a server that is not a member.
  if (patroni.writesRefused === STANDBY_CLUSTER)
    return { ...patroni, peers: postgres.peers, slots: postgres.slots ?? [] }
  const waitsFor = requiredAcksOf(patroni, postgres, managesSync)
  return {
    ...server,
    groupId,
    failover: failover ?? 'automatic',
    ...(role === 'replica' && postgres.role === 'standby' && { role }),
    ...(waitsFor && { waitsFor }),
    ...(hasFailsafe && { hasFailsafe }),
    ...(isFailoverUnknown && { isFailoverUnknown }),
    ...(canLoseMax !== undefined && { canLoseMax }),
    ...(forkedAt && { forkedAt }),
    ...(ineligible.length > 0 && { ineligible }),
  }
}

/** The members remain visible through Patroni, so all login failures form one cluster-wide issue. */
function loginFailureReading(
  { report: observation }: MemberResponse,
  error: ConnectionError,
  hasPassword: boolean,
): Reading | null {
  const { reachability, message, needsPassword } = error
  // Patroni holds its own connection, and as a superuser it may use the reserved slots.
  if (observation.groups[0]?.role === 'primary' && /too many clients|connection slots/.test(message)) {
    return { rule: 'postgres.connections-exhausted', detail: 'max_connections' }
  }
  if (needsPassword && !hasPassword) return { rule: 'patroni.db-password', about: null }
  const shouldRespond = reachability === 'auth-failed' || observation.extras['databaseState'] === 'running'
  const detail = messageWithHint(
    error.code === 'unreachable' ? reworded(error, { hint: DATABASE_MAPPING_HINT }) : error,
  )
  return shouldRespond ? { rule: 'patroni.db-login', about: null, ...localize({ detail }) } : null
}

/** Patroni keeps a slot on the primary for a member that streams from another, and advances it itself. */
function withManagedSlots(reading: Reading, api: ApiPollResult | null): Reading[] {
  if (reading.rule !== 'postgres.slot-inactive' || api === null) return [reading]
  const isOfCascade = api.cluster?.members.some(
    ({ name, tags }) =>
      Boolean(tags['replicatefrom']) && name.toLowerCase().replace(/[-.]/g, '_').slice(0, 63) === reading.subject,
  )
  if (isOfCascade) return []
  return [api.settings?.slots.includes(reading.subject ?? '') ? { ...reading, rule: 'patroni.slot-unused' } : reading]
}

/** Only a primary's poll has its running limits. */
function withPendingLimits(reading: Reading, api: ApiPollResult | null, { members }: MemberResponse): Reading {
  const values = noteOf(members?.[0], 'capacities').split(' ')
  if (reading.rule !== 'patroni.pending-restart' || reading.detail || values[0] === '') return reading
  const running = Object.fromEntries(CAPACITY_SETTINGS.map((name, at) => [name, values[at] ?? '']))
  const detail = pendingSettings(pendingBetween(running, api?.settings?.postgresql?.parameters ?? {})).join(', ')
  return detail === '' ? reading : { ...reading, detail }
}

/** What the other servers' polls need to know of this one. Patroni's names identify the members. */
function databaseNotes({ report: { extras } }: MemberResponse, { members }: MemberResponse): Record<string, string> {
  const [own, isUnlocked] = [members?.[0], extras['paused'] === true && extras['locked'] === false]
  return {
    ...Object.fromEntries(SHARED_NOTES.map((name) => [name, noteOf(own, name)])),
    unlockedUpstream: isUnlocked ? noteOf(own, 'upstream') : '',
  }
}

/** `api` is the last result of the member's REST API. */
export function mergeResponses(
  response: MemberResponse,
  database: PollResult,
  hasPassword: boolean,
  api: ApiPollResult | null = null,
): MemberResponse {
  const { report: observation } = response
  if (!database.ok) {
    // A changed certificate has an alert of its own.
    if (database.connectionError.isUntrusted) return response
    const reading = loginFailureReading(response, database.connectionError, hasPassword)
    return reading === null
      ? response
      : { ...response, report: { ...observation, readings: [...(observation.readings ?? []), reading] } }
  }
  const server = database.response.report
  const [patroni, postgres] = [observation.groups[0], server.groups[0]]
  if (patroni === undefined || postgres === undefined) return response
  const isExpected = ({ rule }: Reading): boolean =>
    patroni.writesRefused === STANDBY_CLUSTER && rule.startsWith('postgres.upstream-')
  const certificateExpiries = [observation, server]
    .flatMap(({ vitals }) => vitals?.['certificate-ends-at'] ?? [])
    .filter((each) => typeof each === 'number')
  const sourceLost = api !== null && postgres.leaderId === null && sourceLostReading(api)
  const [ofApi, ofDatabase] = [response.progress, database.response.progress]
  return {
    ...response,
    members:
      response.members && withNotes(response.members, response.memberId, databaseNotes(response, database.response)),
    progress: {
      ...ofApi,
      ...ofDatabase,
      join: { ...ofApi?.join, ...ofDatabase?.join },
      requests: [...(ofApi?.requests ?? []), ...(ofDatabase?.requests ?? [])],
    },
    report: {
      ...observation,
      rttMs: isUnknown(observation.rttMs) ? server.rttMs : observation.rttMs,
      storage: server.storage,
      // Only the database shows whether a standby has paused by itself.
      ...((observation.pausedBy ?? server.pausedBy) && { pausedBy: server.pausedBy ?? [] }),
      groups: [mergeGroups(patroni, postgres, observation.extras['synchronousMode'] === true)],
      readings: [
        ...(observation.readings ?? [])
          .filter(({ rule }) => !INFERRED_RULES.includes(rule))
          .map((reading) => withPendingLimits(reading, api, database.response)),
        ...(server.readings ?? [])
          .filter((reading) => RULES.has(reading.rule) && !isExpected(reading))
          .flatMap((reading) => withManagedSlots(reading, api)),
        ...(sourceLost ? [sourceLost] : []),
      ],
      metrics: {
        ...observation.metrics,
        ...Object.fromEntries(Object.entries(server.metrics ?? {}).filter(([name]) => METRICS.has(name))),
      },
      vitals: {
        ...server.vitals,
        ...observation.vitals,
        ...(certificateExpiries.length > 0 && { 'certificate-ends-at': Math.min(...certificateExpiries) }),
      },
      peerStatus: { ...observation.peerStatus, ...server.peerStatus },
      extras: { ...server.extras, ...observation.extras },
    },
  }
}

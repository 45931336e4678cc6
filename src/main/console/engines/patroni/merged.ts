/**
 * One observation from what Patroni and its PostgreSQL say. PostgreSQL knows about WAL and writes, Patroni about
 * failover. Pure.
 */
import { isUnknown, type GroupObservation, type Reading } from '../../../../core/observation'
import type { Answer, AskOutcome } from '../engine'
import type { Trouble } from '../trouble'
import { PATRONI } from './description'
import { STANDBY_CLUSTER } from './observation'

const RULES = new Set(PATRONI.rules.map(({ code }) => code))
const METRICS = new Set<string | undefined>(
  PATRONI.metrics?.map((metric) => (typeof metric === 'string' ? metric : metric.name)),
)
/** Patroni can only infer these from its configuration. */
const INFERRED = ['patroni.read-only', 'patroni.confirmation-unknown']

/**
 * In synchronous mode Patroni replaces a standby that fails. So PostgreSQL's own list counts only while it is too
 * short.
 */
function confirmationOf(
  patroni: GroupObservation,
  { waitsFor }: GroupObservation,
  isManaged: boolean,
): GroupObservation['waitsFor'] {
  return isManaged && waitsFor !== undefined && waitsFor.among.length >= waitsFor.count ? patroni.waitsFor : waitsFor
}

function mergedGroup(patroni: GroupObservation, postgres: GroupObservation, managesSync: boolean): GroupObservation {
  const { groupId, failover, hasFailsafe, canLoseMax, forkedAt, role } = patroni
  const { waitsFor: _own, ...server } = postgres
  const ineligible = [...(patroni.ineligible ?? []), ...(postgres.ineligible ?? [])]
  // To PostgreSQL, the leader of a standby cluster is a standby of a server that is no member.
  if (patroni.writesRefused === STANDBY_CLUSTER)
    return { ...patroni, peers: postgres.peers, slots: postgres.slots ?? [] }
  const waitsFor = confirmationOf(patroni, postgres, managesSync)
  return {
    ...server,
    groupId,
    failover: failover ?? 'automatic',
    ...(role === 'replica' && postgres.role === 'standby' && { role }),
    ...(waitsFor && { waitsFor }),
    ...(hasFailsafe && { hasFailsafe }),
    ...(canLoseMax !== undefined && { canLoseMax }),
    ...(forkedAt && { forkedAt }),
    ...(ineligible.length > 0 && { ineligible }),
  }
}

/** The members remain visible through Patroni, so all failures of the login are one issue about the cluster. */
function readingOf(
  { said }: Answer,
  { code, reachability, message, hint }: Trouble,
  hasPassword: boolean,
): Reading | null {
  // Patroni keeps its own connection, and as a superuser it may use the reserved ones.
  if (said.groups[0]?.role === 'primary' && /too many clients|connection slots/.test(message)) {
    return { rule: 'postgres.connections-exhausted', detail: 'max_connections' }
  }
  if (code === 'auth-failed' && !hasPassword && message.includes('password'))
    return { rule: 'patroni.db-password', about: null }
  const shouldAnswer = reachability === 'auth-failed' || said.extras['databaseState'] === 'running'
  return shouldAnswer ? { rule: 'patroni.db-login', about: null, detail: `${message} ${hint}` } : null
}

export function merged(answer: Answer, database: AskOutcome, hasPassword: boolean): Answer {
  const { said } = answer
  if (!database.ok) {
    const reading = readingOf(answer, database.trouble, hasPassword)
    return reading === null ? answer : { ...answer, said: { ...said, readings: [...(said.readings ?? []), reading] } }
  }
  const server = database.answer.said
  const [patroni, postgres] = [said.groups[0], server.groups[0]]
  if (patroni === undefined || postgres === undefined) return answer
  const isExpected = ({ rule }: Reading): boolean =>
    patroni.writesRefused === STANDBY_CLUSTER && rule.startsWith('postgres.upstream-')
  const ends = [said, server]
    .flatMap(({ vitals }) => vitals?.['certificate-ends-at'] ?? [])
    .filter((each) => typeof each === 'number')
  return {
    ...answer,
    said: {
      ...said,
      rttMs: isUnknown(said.rttMs) ? server.rttMs : said.rttMs,
      storage: server.storage,
      groups: [mergedGroup(patroni, postgres, said.extras['synchronousMode'] === true)],
      readings: [
        ...(said.readings ?? []).filter(({ rule }) => !INFERRED.includes(rule)),
        ...(server.readings ?? []).filter((reading) => RULES.has(reading.rule) && !isExpected(reading)),
      ],
      metrics: {
        ...said.metrics,
        ...Object.fromEntries(Object.entries(server.metrics ?? {}).filter(([name]) => METRICS.has(name))),
      },
      vitals: {
        ...server.vitals,
        ...said.vitals,
        ...(ends.length > 0 && { 'certificate-ends-at': Math.min(...ends) }),
      },
      peerStatus: { ...said.peerStatus, ...server.peerStatus },
      extras: { ...server.extras, ...said.extras },
    },
  }
}

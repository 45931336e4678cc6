/** Ranks clusters by urgency, for the overview and for `quorate status`. Pure. */
import type { AttentionLevel, LocalizedMessage } from '#core/observe'
import { isSlowness } from '#core/observe/slow-writes'
import { compareConditions, conditionOf, type Condition, type Status } from '#core/observe/condition'
import { SECTIONS, type ClusterInfo, type Section } from './clusters'
import { awaitsAcknowledgement, type AlertState } from './health'
import type { Incident } from './incidents'
import { silenceEndMs, type Silence } from './silences'

export type { Status }

export interface Rank {
  readonly need: AttentionLevel
  readonly condition: Condition
  readonly isStopped: boolean
}
export interface RankedCluster extends Rank {
  readonly cluster: ClusterInfo
  readonly isSilenced: boolean
}

/** The firing alerts and open incidents of one cluster. */
export interface OpenRecords<Open = Pick<Incident, 'isSilenced' | 'isOutOfSight'>> {
  readonly alerts: readonly AlertState[]
  readonly incidents: readonly Open[]
}

/** Returns what to say of a loss that nobody has acknowledged; undefined if there is none. */
export function unacknowledgedLossIn(alerts: readonly AlertState[]): LocalizedMessage | undefined {
  const alert = alerts.find(awaitsAcknowledgement)
  return alert?.cause === 'cause.failover-loss'
    ? { key: 'incident.loss.unacknowledged', parameters: {} }
    : alert?.sentence
}

export function withLoss<Own extends Status>(status: Own, loss: LocalizedMessage | undefined): Own {
  if (loss === undefined) return status
  const sentence = { ...status.sentence, rest: [...(status.sentence.rest ?? []), loss] }
  return { ...status, need: status.need === 'well' ? 'watch' : status.need, sentence }
}

/** Adds the alerts that no member's report shows to a status. A cluster with an open incident is not healthy. */
export function withOpenRecords(status: Status, { alerts, incidents }: OpenRecords): Status {
  if (status.writes === 'accepted' && incidents.some(({ isOutOfSight }) => isOutOfSight)) {
    const sentence = { ...status.sentence, key: 'incident.out-of-sight' }
    return withOpenRecords({ ...status, writes: 'unknown', sentence }, { alerts, incidents })
  }
  const unconfirmed = alerts.find(({ code }) => code === 'primary-unconfirmed')
  if (unconfirmed !== undefined) {
    const rest = [...(status.sentence.rest ?? []), unconfirmed.sentence]
    return { ...status, need: 'needs-you', sentence: { ...status.sentence, rest } }
  }
  if (alerts.some(awaitsAcknowledgement)) return withLoss(status, unacknowledgedLossIn(alerts))
  if (status.need !== 'well' || status.state !== 'quorate') return status
  const hostAlert = alerts.find(({ code }) => code.startsWith('host-'))
  if (hostAlert === undefined) return incidents.length > 0 ? { ...status, need: 'watch' } : status
  const rest = (status.sentence.rest ?? []).toSpliced(1, 0, hostAlert.sentence)
  return { ...status, need: 'watch', sentence: { ...status.sentence, rest } }
}

/** True if slow writes are all that is amiss. `own` is the status without the open records. */
export function isOnlySlow(own: Status, open: OpenRecords<Incident>): boolean {
  const alerts = open.alerts.filter(({ code, severity }) => !isSlowness(code) && severity !== 'info')
  const incidents = open.incidents.filter(
    ({ cause, alertIds }) => !isSlowness(cause) || alerts.some(({ id }) => alertIds.includes(id)),
  )
  const withoutSlow: Status = own.isOnlySlow && own.state === 'quorate' ? { ...own, need: 'well' } : own
  return (
    withOpenRecords(own, open).need !== 'well' && withOpenRecords(withoutSlow, { alerts, incidents }).need === 'well'
  )
}

/** True if a silence covers the whole cluster, or everything that is open in it. */
export function isClusterSilenced(
  clusterId: string,
  activeSilences: readonly Silence[],
  { alerts, incidents }: OpenRecords,
): boolean {
  if (silenceEndMs(activeSilences, { clusterId, members: [], peerId: null, code: null }) !== null) return true
  return alerts.length > 0
    ? alerts.every(({ silencedUntilMs }) => silencedUntilMs !== null)
    : incidents.length > 0 && incidents.every(({ isSilenced }) => isSilenced)
}

/** A cluster without data is ranked `watch`. */
export const rankOf = (status: Status | null): Rank => ({
  need: status?.need ?? 'watch',
  condition: conditionOf(status),
  isStopped: status?.state === 'stopped',
})

/** Returns the section in which a cluster is listed and counted. */
export const sectionOf = ({ need, isSilenced, isStopped }: RankedCluster): Section =>
  isStopped && need === 'well' ? 'stopped' : isSilenced ? 'silenced' : need

export const worstFirst = (one: RankedCluster, other: RankedCluster): number =>
  SECTIONS.indexOf(sectionOf(one)) - SECTIONS.indexOf(sectionOf(other)) ||
  compareConditions(one.condition, other.condition)

/** Routing: which open alerts or incidents concern a receiver, and how they are worded for it. */
import { rootCauseOf } from '#contract/diagnosis'
import { CONSOLE_ALERTS_ID, isFiringUnsilenced, type AlertState } from '#contract/health'
import { audiblePart, newsOf } from '#contract/incident-groups'
import { accountsOf, untilRecovery, type Incident, type ReportLanguage } from '#contract/incidents'
import { KIND_TRAITS, SEVERITIES, type ReceiverKind, type Severity } from '#contract/receivers'
import { isSameName } from '#core/base'
import { alertLetter, incidentLetter, type Wording } from './message'
import type { Subject } from './outbox'

export interface Route {
  readonly kind: ReceiverKind
  readonly clusterId: string | null
  readonly clusters: readonly string[] | null
  readonly skipSandbox?: true
  readonly severity: Severity
  readonly language: ReportLanguage
}

/** The console's present state. */
export interface Situation {
  /** Pending and firing, by id. */
  readonly alerts: ReadonlyMap<string, AlertState>
  /** Those that are open, or have a late account. */
  readonly incidents: readonly Incident[]
  readonly nowMs: number
  readonly site: string
  readonly nameOf: (clusterId: string) => string
  readonly isSandbox?: ((clusterId: string) => boolean) | undefined
  readonly wordingOf: (clusterId: string, language: ReportLanguage) => Wording
  /** Whether other servers send these alerts of a cluster to the same receiver. */
  readonly isShared: (clusterId: string, alerts: readonly AlertState[]) => boolean
}

/** What all servers derive alike for an alert. Their own names may differ. */
export const sharedKey = (cluster: string, { clusterId, issueKey }: AlertState): string =>
  `${clusterId === CONSOLE_ALERTS_ID ? clusterId : cluster}/${issueKey}`

const rank = (severity: Severity): number => SEVERITIES.indexOf(severity)

/** An alert of the console belongs to no incident. Lost writes are found after theirs was sent, and outlast it. */
const standsAlone = ({ clusterId, needsAcknowledgement }: AlertState): boolean =>
  clusterId === CONSOLE_ALERTS_ID || needsAcknowledgement === true

/** A cause that a rule states is in the first message. One from the evidence gets a message of its own. */
const causeOf = ({ id, diagnosis, judgement: { cause } }: Incident): string | undefined =>
  cause && rootCauseOf(diagnosis) ? `${id} ${cause.kind}` : undefined

/** By then the logs of all clusters have been read. */
const LATE_MS = 60_000

/**
 * Returns the accounts whose outage has just ended while the console saw no member. No alert has told of it, and the
 * page about the lost contact suggests that only the console was at fault.
 */
export const lateAccountsOf = (incident: Incident, nowMs: number): Incident[] =>
  accountsOf(incident).filter(({ judgement: { writes }, reconstructed, what, isSilenced }) => {
    const wasBlind = reconstructed?.reason === 'out-of-sight' || what.some(({ key }) => key === 'incident.not-observed')
    return wasBlind && !isSilenced && writes.state === 'resumed' && Math.abs(nowMs - (writes.untilMs ?? 0)) < LATE_MS
  })

function withCauses(alerts: readonly Subject[], incidents: readonly Incident[]): Subject[] {
  const causes = new Map(
    incidents.flatMap(accountsOf).flatMap((account) => account.alertIds.map((id) => [id, causeOf(account)] as const)),
  )
  return alerts.map((alert) => ({ ...alert, cause: causes.get(alert.id) }))
}

export function isRouted(
  clusterId: string,
  route: Route,
  { nameOf, isSandbox }: Pick<Situation, 'nameOf' | 'isSandbox'>,
): boolean {
  const isSkipped = route.skipSandbox === true && route.clusterId === null && isSandbox?.(clusterId) === true
  return (
    clusterId === CONSOLE_ALERTS_ID ||
    ((route.clusterId ?? clusterId) === clusterId &&
      (route.clusters?.some((name) => isSameName(name, nameOf(clusterId))) ?? !isSkipped))
  )
}

export function subjectsFor(route: Route, situation: Situation): Subject[] {
  const { alerts, incidents, nowMs, site, nameOf, wordingOf, isShared } = situation
  const concerns = (clusterId: string): boolean => isRouted(clusterId, route, situation)
  const open = [...alerts.values()]
  const criticalIn = new Set(open.flatMap(({ clusterId, severity }) => (severity === 'critical' ? clusterId : [])))
  const escalationIds = new Set(incidents.flatMap((each) => each.escalationIds ?? []))
  const pagesAlone = (alert: AlertState): boolean => standsAlone(alert) || escalationIds.has(alert.id)
  const subjectOf = (
    id: string,
    clusterId: string,
    parts: readonly AlertState[],
    floor: Severity = 'info',
    lateKeys: readonly string[] = [],
  ): Omit<Subject, 'letter'> => {
    const audible = parts.filter(isFiringUnsilenced)
    const severity =
      SEVERITIES.findLast((each) => each === floor || audible.some((alert) => alert.severity === each)) ?? floor
    const isWanted = audible.length + lateKeys.length > 0 && rank(severity) >= rank(route.severity)
    const isSilenced = audible.length === 0 && parts.some(({ phase }) => phase === 'firing')
    const keys = [...parts.map((alert) => sharedKey(nameOf(alert.clusterId), alert)), ...lateKeys]
    return {
      id,
      severity,
      state: isWanted ? 'firing' : isSilenced ? 'silenced' : 'idle',
      keys: isShared(clusterId, parts) ? keys : undefined,
    }
  }
  const ofAlert = (alert: AlertState): Subject => ({
    ...subjectOf(alert.id, alert.clusterId, [alert]),
    letter: () => alertLetter(alert, wordingOf(alert.clusterId, route.language)),
  })
  const ofIncident = (whole: Incident): Subject[] => {
    const incident = audiblePart(whole, concerns)
    const late = incident ? lateAccountsOf(incident, nowMs) : []
    // The page of a receiver that gets only some of its clusters ends with those.
    if (!incident || (untilRecovery(incident).untilMs !== null && late.length === 0)) return []
    const { clusterId, alertIds } = incident
    const parts = alertIds.flatMap((alertId) => alerts.get(alertId) ?? []).filter((each) => !pagesAlone(each))
    // Stopped writes page even if no rule has noticed them. A rule that has keeps its pending time and its silences.
    const stopped = accountsOf(incident).find(
      (each) => each.judgement.writes.state === 'stopped' && !criticalIn.has(each.clusterId) && !each.isSilenced,
    )
    const lateKeys = late.map((each) => `${nameOf(each.clusterId)}/unobserved-outage`)
    const subject = subjectOf(whole.id, clusterId, parts, (stopped ?? late[0])?.judgement.severity, lateKeys)
    return [
      {
        ...subject,
        cause: causeOf({ ...incident, id: whole.id }),
        ...(whole.accounts && { accountIds: whole.accounts.map(({ id }) => id) }),
        news: newsOf(incident),
        letter: () => incidentLetter(incident, subject.severity, site, wordingOf(clusterId, route.language)),
      },
    ]
  }
  switch (KIND_TRAITS[route.kind].gets) {
    case 'beats':
      return []
    case 'alerts':
      return withCauses(open.filter(({ clusterId }) => concerns(clusterId)).map(ofAlert), incidents)
    case 'incidents':
      return [
        ...incidents.flatMap(ofIncident),
        ...open.filter((alert) => pagesAlone(alert) && concerns(alert.clusterId)).map(ofAlert),
      ]
  }
}

/** What is queued about an alert or an incident, and its form for webhooks and commands. */
import { createHash } from 'node:crypto'
import * as v from 'valibot'
import { diagnosisMessages, rootCauseOf } from '#contract/diagnosis'
import { timeMs } from '#contract/fields'
import type { AlertState } from '#contract/health'
import type { Incident, IncidentAccount, ReportLanguage } from '#contract/incidents'
import { fieldRows } from '#contract/judgement-fields'
import { judgementMessage } from '#contract/judgement-messages'
import { SEVERITIES, type Severity } from '#contract/receivers'
import { oneLine, t } from '#core/base'
import type { LocalizedMessage } from '#core/observe'
import { formatMessages } from '#console/engines/messages'

/** Go's zero time, used as `endsAt` of an unresolved alert. */
const NO_END = '0001-01-01T00:00:00Z'
/** Limited to the latest time that a Date can hold. */
export const dateMs = v.pipe(timeMs, v.maxValue(8.64e15))
const texts = v.record(v.string(), v.string())

/** An alert or an incident as it is sent to receivers. */
export const letterSchema = v.object({
  labels: texts,
  annotations: texts,
  startsAtMs: dateMs,
  fingerprint: v.string(),
  /** The cluster name and issue key of its alerts, by which other servers recognize it. Absent if it is not shared. */
  keys: v.exactOptional(v.array(v.string())),
})
export type Letter = v.InferOutput<typeof letterSchema>

export interface Notification {
  readonly letter: Letter
  /** Null for the message that it fires. */
  readonly resolvedAtMs: number | null
  /** The severity that was last delivered, if any was. */
  readonly heard: string | null
  /** Null if the console has no address. */
  readonly link: string | null
}

export interface Wording {
  readonly language: ReportLanguage
  /** The cluster's name, and its summary if it has been observed. */
  readonly cluster: string
  readonly situation?: LocalizedMessage | undefined
  /** The id of its engine. */
  readonly kind?: string | undefined
}

export const fingerprintOf = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 16)

export const severityOf = ({ labels }: Letter): Severity =>
  SEVERITIES.find((each) => each === labels['severity']) ?? 'info'

const situationAnnotation = ({ language, situation, kind }: Wording): Letter['annotations'] =>
  situation ? { situation: formatMessages([situation], language, kind) } : {}

function alertAnnotations({ sentence, cause, advice }: AlertState, wording: Wording): Letter['annotations'] {
  const format = (...messages: LocalizedMessage[]): string => formatMessages(messages, wording.language, wording.kind)
  return {
    summary: format(sentence),
    description: format(...[cause, advice].map((key) => ({ key, parameters: sentence.parameters }))),
    ...situationAnnotation(wording),
  }
}

export function alertLetter(alert: AlertState, wording: Wording): Letter {
  const { code, clusterId, issueKey, severity } = alert
  const member = alert.members.map(({ name }) => name).join(',')
  return {
    labels: {
      alertname: code,
      cluster: wording.cluster,
      cluster_id: clusterId,
      issue: issueKey,
      severity,
      ...(member !== '' && { member }),
    },
    annotations: alertAnnotations(alert, wording),
    startsAtMs: Math.round(alert.firedAtMs ?? alert.sinceMs),
    fingerprint: fingerprintOf(`${clusterId}/${issueKey}`),
  }
}

/** What an alert's message says about its incident. `fields` has one field in each line. */
export function judgementAnnotations(incident: Incident, { language, kind }: Wording): Letter['annotations'] {
  const { judgement, diagnosis } = incident
  const format = (...messages: LocalizedMessage[]): string => formatMessages(messages, language, kind)
  return {
    incident: format(judgement.title),
    fields: fieldRows(incident, Date.now(), format)
      .map(([first, second]) => oneLine(format(judgementMessage('title.colon', { first, second }))))
      .join('\n'),
    ...(judgement.nextStep && { next_step: format(judgement.nextStep.sentence) }),
    ...(diagnosis && rootCauseOf(diagnosis) && { diagnosis: format(...diagnosisMessages(diagnosis)) }),
  }
}

const clusterNamesOf = (accounts: readonly IncidentAccount[]): string =>
  [...new Set(accounts.map(({ clusterName }) => clusterName))].join(', ')

export function incidentAnnotations(incident: Incident, wording: Wording): Letter['annotations'] {
  const { incident: summary = '', ...others } = judgementAnnotations(incident, wording)
  // Without a cause, the first symptom names what a title has no room for, such as a slot.
  const details =
    incident.judgement.cause || incident.accounts
      ? ''
      : formatMessages(incident.what.slice(0, 1), wording.language, wording.kind)
  return {
    summary,
    ...(details !== '' && details !== summary && { details }),
    ...others,
    // The state of one cluster would pass for that of all.
    ...(incident.accounts ? { clusters: clusterNamesOf(incident.accounts) } : situationAnnotation(wording)),
  }
}

/** `site` tells apart the clusters of one name at different sites. Servers of one site derive the same fingerprint. */
export const incidentLetter = (incident: Incident, severity: Severity, site: string, wording: Wording): Letter => ({
  labels: { alertname: incident.cause, cluster: wording.cluster, cluster_id: incident.clusterId, severity },
  annotations: incidentAnnotations(incident, wording),
  startsAtMs: Math.round(incident.sinceMs),
  fingerprint: fingerprintOf(JSON.stringify([site, wording.cluster, incident.cause, incident.nodeIds])),
})

export const testLetter = (nowMs: number, language: ReportLanguage): Letter => ({
  labels: { alertname: 'test', cluster: 'test', cluster_id: 'test', issue: 'test', severity: 'info' },
  annotations: { summary: t`This is a test from Quorate.`[language], description: t`Nothing is wrong.`[language] },
  startsAtMs: nowMs,
  fingerprint: fingerprintOf('test'),
})

/** The Alertmanager webhook format, version 4. Each alert forms its own group, so a message has its alert's status. */
export function toWebhookMessage({ letter, resolvedAtMs }: Notification): string {
  const { labels, annotations, startsAtMs, fingerprint } = letter
  const status = resolvedAtMs === null ? 'firing' : 'resolved'
  const groupLabels = Object.fromEntries(['alertname', 'cluster_id', 'issue'].map((name) => [name, labels[name] ?? '']))
  const times = {
    startsAt: new Date(startsAtMs).toISOString(),
    endsAt: resolvedAtMs === null ? NO_END : new Date(resolvedAtMs).toISOString(),
  }
  return `${JSON.stringify({
    version: '4',
    groupKey: `{}:{${Object.entries(groupLabels)
      .map(([name, value]) => `${name}=${JSON.stringify(value)}`)
      .join(', ')}}`,
    truncatedAlerts: 0,
    status,
    receiver: 'quorate',
    groupLabels,
    commonLabels: labels,
    commonAnnotations: annotations,
    externalURL: '',
    alerts: [{ status, labels, annotations, ...times, generatorURL: '', fingerprint }],
  })}\n`
}

/**
 * The Alertmanager webhook format, version 4. Each alert forms its own group, so a message has the status of its alert.
 */
import { createHash } from 'node:crypto'
import * as v from 'valibot'
import { timeMs } from '../../../../contract/fields'
import { alertMembersOf, type AlertState } from '../../../../contract/health'
import type { LocalizedMessage } from '../../../../core/observe'
import { formatInEnglish } from '../../messages'

/** Go's zero time, used as `endsAt` of an unresolved alert. */
const NO_END = '0001-01-01T00:00:00Z'
/** Limited to the latest time that a Date can hold. */
export const dateMs = v.pipe(timeMs, v.maxValue(8.64e15))
const texts = v.record(v.string(), v.string())

/** An alert as it is sent to receivers. */
export const alertPayloadSchema = v.object({
  labels: texts,
  annotations: texts,
  startsAtMs: dateMs,
  fingerprint: v.string(),
})
export type AlertPayload = v.InferOutput<typeof alertPayloadSchema>

const fingerprintOf = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 16)

export function toAlertPayload(alert: AlertState, cluster: string, situation?: LocalizedMessage): AlertPayload {
  const { code, clusterId, issueKey, severity, sentence, cause, advice } = alert
  const member = alertMembersOf(alert)
    .map(({ name }) => name)
    .join(',')
  return {
    labels: {
      alertname: code,
      cluster,
      cluster_id: clusterId,
      issue: issueKey,
      severity,
      ...(member !== '' && { member }),
    },
    annotations: {
      summary: formatInEnglish(sentence),
      description: [cause, advice].map((key) => formatInEnglish({ key, parameters: {} })).join(' '),
      ...(situation && { situation: formatInEnglish(situation) }),
    },
    startsAtMs: Math.round(alert.firedAtMs ?? alert.sinceMs),
    fingerprint: fingerprintOf(`${clusterId}/${issueKey}`),
  }
}

export const testAlertPayload = (nowMs: number): AlertPayload => ({
  labels: { alertname: 'test', cluster: 'test', cluster_id: 'test', issue: 'test', severity: 'info' },
  annotations: { summary: 'A test from Quorate.', description: 'Nothing is wrong.' },
  startsAtMs: nowMs,
  fingerprint: fingerprintOf('test'),
})

export function toWebhookMessage(
  { labels, annotations, startsAtMs, fingerprint }: AlertPayload,
  resolvedAtMs: number | null,
): string {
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

/**
 * The webhook format of Alertmanager, version 4. Each alert is a group of its own, so the status of a message is that
 * of its alert.
 */
import { createHash } from 'node:crypto'
import * as v from 'valibot'
import { timeMs } from '../../../../contract/fields'
import { membersOf, type AlertState } from '../../../../contract/health'
import type { Sentence } from '../../../../core/observe'
import { inWords } from '../../words'

/** Go's zero time: the end of an alert that has none. */
const NO_END = '0001-01-01T00:00:00Z'
/** The latest time that a Date holds. */
export const dateMs = v.pipe(timeMs, v.maxValue(8.64e15))
const texts = v.record(v.string(), v.string())

/** An alert as receivers know it. */
export const letterSchema = v.object({ labels: texts, annotations: texts, startsAtMs: dateMs, fingerprint: v.string() })
export type Letter = v.InferOutput<typeof letterSchema>

const fingerprintOf = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 16)

export function letterOf(alert: AlertState, cluster: string, situation?: Sentence): Letter {
  const { code, clusterId, issueKey, severity, sentence, cause, advice } = alert
  const member = membersOf(alert)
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
      summary: inWords(sentence),
      description: [cause, advice].map((key) => inWords({ key, parameters: {} })).join(' '),
      ...(situation && { situation: inWords(situation) }),
    },
    startsAtMs: Math.round(alert.firedAtMs ?? alert.sinceMs),
    fingerprint: fingerprintOf(`${clusterId}/${issueKey}`),
  }
}

export const testLetter = (nowMs: number): Letter => ({
  labels: { alertname: 'test', cluster: 'test', cluster_id: 'test', issue: 'test', severity: 'info' },
  annotations: { summary: 'A test from Quorate.', description: 'Nothing is wrong.' },
  startsAtMs: nowMs,
  fingerprint: fingerprintOf('test'),
})

export function messageOf(
  { labels, annotations, startsAtMs, fingerprint }: Letter,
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

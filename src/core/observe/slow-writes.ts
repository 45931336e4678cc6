/** The issue of writes that keep being slow. They succeed, so it is never critical. */
import { areMost, type NodeObservation, type SlowWrites } from '../observation'
import { formatNames, message } from './message-builders'
import type { ClusterDerivation, HealthIssue, Thresholds } from './types'

export const WRITES_SLOW = 'writes-slow'
const WRITES_SLOWER = 'writes-slower'

export const isSlowness = (code: string): boolean => code === WRITES_SLOW || code === WRITES_SLOWER

/** A duration is shown without its fraction of a second, which would make 1.9 s "about 1 s". */
const shown = (ms: number): number => (ms < 1_000 ? Math.ceil(ms) : 1_000 * Math.round(ms / 1_000))

/** Which writes the sentence speaks of, as the end of its key. */
function subjectOf({ holdup, statements, share, isUncompared }: SlowWrites, namesStandbys: boolean): string {
  if (isUncompared) return '.uncompared'
  if (holdup === 'standby') return namesStandbys ? '.standby' : '.unnamed'
  if (holdup === 'lock' && statements === 1) return '.one'
  return (holdup === 'own' ? '' : `.${holdup}`) + (share === undefined ? '' : '.share')
}

export function slowIssuesOf(
  { clusterId, nodeId, name, clientWrites, progress }: NodeObservation,
  { topology }: ClusterDerivation,
  { slowWaitMs, slowWriteMs }: Thresholds,
): HealthIssue[] {
  // Writes that wait for long have an issue of their own.
  if (clientWrites?.slow === undefined || progress?.findings?.some(({ count, stops }) => count ?? stops)) return []
  const { holdup, latencyMs, usualMs, statements, share, standbyIds = [] } = clientWrites.slow
  const limit = holdup === 'own' ? slowWriteMs : slowWaitMs
  if (latencyMs < limit) return []
  const code = holdup === 'own' ? WRITES_SLOWER : WRITES_SLOW
  const topic = holdup === 'own' ? code : `${code}.${holdup}`
  const standbys = standbyIds.flatMap((standbyId) => topology.nodes.find(({ id }) => id === standbyId) ?? [])
  return [
    {
      key: `${code}:${nodeId}`,
      code,
      severity: holdup === 'own' && !areMost(clientWrites.slow) ? 'info' : 'warning',
      clusterId,
      nodeId,
      by: [nodeId],
      sentence: message(`issue.${code}${subjectOf(clientWrites.slow, standbys.length > 0)}`, {
        name,
        speedKey: `write-speed.${usualMs === undefined ? 'plain' : 'compared'}`,
        latencyMs: statements ? Math.floor(latencyMs) : shown(latencyMs),
        ...(share !== undefined && { percent: Math.max(1, Math.round(100 * share)) }),
        ...(usualMs !== undefined && { usualMs: shown(usualMs) }),
        ...(standbys.length > 0 && { standbys: formatNames(standbys) }),
      }),
      cause: `cause.${topic}`,
      advice: `advice.${topic}`,
      measure: { value: Math.max(limit, shown(latencyMs)), limit, unit: 'ms' },
    },
  ]
}

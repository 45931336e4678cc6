/** A single issue for all members whose TLS has changed without an explanation. */
import { hasTlsChanged } from '../observation'
import type { GroupState } from './group-state'
import { CONSOLE, membersMessage } from './message-builders'
import type { HealthIssue } from './types'

export function tlsIssues({ memberStates, moment }: GroupState): HealthIssue[] {
  const changed = memberStates.filter(({ observation }) => hasTlsChanged(observation))
  if (changed.length === 0) return []
  const replaced = changed.filter(({ observation }) => observation?.tlsChange?.after)
  const issuer = replaced[0]?.observation?.tlsChange?.after?.issuer
  return [
    {
      key: 'tls-changed',
      code: 'tls-changed',
      severity: 'warning',
      clusterId: moment.clusterId,
      nodeIds: changed.map(({ id }) => id),
      by: [CONSOLE],
      cause: 'cause.tls-changed',
      ...(issuer === undefined
        ? { sentence: membersMessage('issue.tls-changed.withdrawn', changed), advice: 'advice.restore-tls' }
        : { sentence: membersMessage('issue.tls-changed.certificate', replaced, { issuer }), advice: 'advice.trust' }),
    },
  ]
}

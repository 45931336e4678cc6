import { literalPattern, type AuthorityCheck, type RoleCheck } from '#contract/routes'
import type { ConnectionConfig } from '../../engine'
import type { Membership } from '../../polling/membership'

/** Patroni answers this without asking its store. The field after the role tells that from a tag of the same name. */
export const roleCheck = ({ tls }: ConnectionConfig): RoleCheck => ({
  send: 'GET /leader HTTP/1.0\r\n\r\n',
  complete: ['"patroni":'],
  deposed: ['"role": "replica", "server_version"', '"role": "demoted"'],
  isAtEndpoint: true,
  hasTls: tls !== null,
  intervalMs: 200,
})

/**
 * The status is 200 while the member holds the leader lock, and the timeline is the new one once it is promoted. A
 * paused member without its store answers 200 by its role alone.
 */
export function authorityCheck(_access: ConnectionConfig, { engineClusterId }: Membership): AuthorityCheck | null {
  const [, scope, system] = /^(.*) (\d+)$/.exec(engineClusterId ?? '') ?? []
  if (scope === undefined || system === undefined) return null
  // Python escapes all but ASCII.
  const quoted = JSON.stringify(scope).replace(
    /[^ -~]/g,
    (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
  return {
    vote: {
      section: `^HTTP/1%.%d 200(.*)"database_system_identifier": "${system}".*"scope": ${literalPattern(quoted)}`,
      // `master`, `primary` or `standby_leader`.
      epoch: '"role": "[mps][%l_]+", "server_version".-"timeline": (%d+)',
      abstains: ['"pause": true', '"cluster_unlocked": true'],
    },
  }
}

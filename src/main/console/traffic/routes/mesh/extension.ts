/** What the mesh adds to HAProxy's configuration. Pure. Identities are DNS labels, so they need no quoting. */
import type { Route } from '#contract/routes'
import { ANY_IDENTITY, verdictOf, type MeshRule, type Verdict } from '#core/mesh'
import { CONNECTIONS_MAX, type RouteExtension } from '../configuration'
import type { Destination } from '../ports'
import { HOLD_MS_MAX } from '../reconciler'

/** By caller. `gpc0` counts the denied connections, and `gpc1` those that an audit rule would deny. */
export const CALLS_TABLE = 'mesh_calls'
/** By `CALLER|IP:PORT`: the open connections, since HAProxy's list of sessions names no certificate. */
export const OPEN_TABLE = 'mesh_open'
const CALLERS_MAX = 10_000
/** HAProxy 2.6 reads a certificate's subject, but not its URI. */
const CALLER = 'ssl_c_s_dn(cn)'
const FILES = { identity: 'identity.pem', authorities: 'authorities.pem' } as const
const TLS = `ssl crt ${FILES.identity} ca-file ${FILES.authorities} verify required ssl-min-ver TLSv1.3`
/** A reload would otherwise close idle connections, and fail a request that is just being sent on one. */
const KEEP_IDLE = 'option idle-close-on-response'

export interface Credentials {
  readonly identity: string
  readonly authorities: string
}

const filesOf = ({ identity, authorities }: Credentials): Record<string, string> => ({
  [FILES.identity]: identity,
  [FILES.authorities]: authorities,
})

/** Returns the lines that take the actions on the callers with this verdict. */
function actOn(verdict: Verdict, rules: readonly MeshRule[], callee: string, actions: readonly string[]): string[] {
  const has = (caller: string): boolean => verdictOf(rules, caller, callee) === verdict
  const isDefault = has(ANY_IDENTITY)
  const exceptions = [...new Set(rules.map(({ from }) => from))].filter((each) => has(each) !== isDefault).sort()
  if (!isDefault && exceptions.length === 0) return []
  const condition = exceptions.length === 0 ? '' : ` ${isDefault ? 'unless' : 'if'} ${verdict}-exception`
  return [
    ...exceptions.map((each) => `acl ${verdict}-exception ${CALLER} -m str -- ${each}`),
    ...actions.map((each) => `tcp-request session ${each}${condition}`),
  ]
}

/** A denied caller is rejected right after the handshake, before the proxy connects to anything. */
export function inboundExtension(
  { http }: Route,
  callee: string,
  rules: readonly MeshRule[],
  credentials: Credentials,
): RouteExtension {
  return {
    bind: TLS,
    frontend: [
      `tcp-request session track-sc0 ${CALLER} table ${CALLS_TABLE}`,
      ...actOn('deny', rules, callee, ['sc-inc-gpc0(0)', 'reject']),
      ...actOn('would-deny', rules, callee, ['sc-inc-gpc1(0)']),
      'tcp-request session set-var(sess.ip) src',
      'tcp-request session set-var(sess.port) src_port',
      `tcp-request session track-sc1 ${CALLER},concat(|,sess.ip),concat(:,sess.port) table ${OPEN_TABLE}`,
      // The console sets `gpt0` in a former worker, whose idle connections it cannot close.
      ...(http === true ? [KEEP_IDLE, 'http-request reject if { sc_get_gpt0(0) gt 0 }'] : []),
    ],
    sections: [
      `backend ${CALLS_TABLE}\n  stick-table type string len 64 size ${CALLERS_MAX} store conn_cnt,conn_cur,gpc0,gpc1,gpt0`,
      `backend ${OPEN_TABLE}\n  stick-table type string len 128 size ${2 * CONNECTIONS_MAX} expire 1s`,
    ],
    files: filesOf(credentials),
  }
}

/**
 * `upstreams` are the routes that serve as the callee. The check makes no handshake, so it does not count as a call.
 */
export const outboundExtension = (
  { service = '', http }: Route,
  upstreams: readonly Destination[],
  credentials: Credentials,
): RouteExtension => ({
  server: `${TLS} verifyhost ${service} no-check-ssl`,
  frontend: http === true ? [KEEP_IDLE] : [],
  // While the callee holds connections for a switchover, the handshake waits.
  backend: [`timeout connect ${HOLD_MS_MAX}`],
  files: filesOf(credentials),
  upstreams,
})

/** The limits by which a server turns clients away. Those of single users and hosts need optional grants. */
import * as v from 'valibot'
import type { LimitFacts } from '#core/observation'
import type { EngineId } from './dialect'
import type { OptionalReads } from './optional-reads'
import type { ProcessList } from './process-list'
import { FIELDS, rows, type CommonStatus } from './responses'

const { count, name } = FIELDS

const INTERVAL_MS = 5_000
/** Most logins lack these grants, and an audit log records each denial. */
const DENIED_RETRY_MS = 600_000

const OWN_LIMIT = 'IF(max_user_connections = 0, @@global.max_user_connections, max_user_connections)'

export const LIMIT_QUERIES = {
  // A session does not show by which of its user's accounts it came in, so their limits are added up.
  accounts: `SELECT User AS user, SUM(${OWN_LIMIT}) AS max FROM mysql.user WHERE User <> SUBSTRING_INDEX(USER(), '@', 1)
    GROUP BY 1 HAVING MIN(${OWN_LIMIT}) > 0 LIMIT 250`,
  hosts: `SELECT IP AS host, COUNT_HOST_BLOCKED_ERRORS AS total FROM performance_schema.host_cache
    WHERE COUNT_HOST_BLOCKED_ERRORS > 0 ORDER BY LAST_ERROR_SEEN DESC LIMIT 10`,
  // Too many connections of a user, another of its resources used up, or too much memory of all connections.
  rejections: `SELECT ERROR_NAME AS name, SUM_ERROR_RAISED AS total
    FROM performance_schema.events_errors_summary_global_by_error WHERE ERROR_NUMBER IN (1203, 1226, 4081)`,
} as const

const accountsSchema = rows(v.object({ user: name, max: count }))
const hostsSchema = rows(v.object({ host: name, total: count }))
const rejectionsSchema = rows(v.object({ name, total: count }))

export const serverLimitsOf = (server: CommonStatus): LimitFacts[] => [
  {
    of: 'connections',
    setting: 'max_connections',
    used: server.threads_connected,
    max: server.max_connections,
    raises: 'nothing',
  },
  {
    of: 'statements',
    setting: 'max_prepared_stmt_count',
    used: server.prepared_stmt_count,
    max: server.max_prepared_stmt_count,
  },
  // It is out of threads or memory, or of file descriptors.
  {
    of: 'connections',
    setting: 'Connection_errors_internal',
    rejections: server.connection_errors_internal,
    stopsWriters: true,
  },
  {
    of: 'connections',
    setting: 'Connection_errors_accept',
    rejections: server.connection_errors_accept,
    stopsWriters: true,
  },
]

/**
 * Neither engine counts rejections by user. MySQL counts them by error, and MariaDB only failed logins as a whole, less
 * the checks of load balancers. NaN if unknown.
 */
function failedLogins(server: CommonStatus, counts: readonly LimitFacts[]): number {
  const { aborted_connects = NaN, aborted_connects_preauth = NaN } = server
  const ofUsers = counts.filter(({ setting }) => setting.includes('_USER_'))
  if (ofUsers.length === 0) return aborted_connects - aborted_connects_preauth
  return ofUsers.reduce((sum, { rejections = 0 }) => sum + rejections, 0)
}

export class AccountLimits {
  readonly #engineId: EngineId
  readonly #reads: OptionalReads
  readonly #processes: ProcessList
  #last = { limits: [] as readonly LimitFacts[], atMs: -Infinity }

  constructor(engineId: EngineId, reads: OptionalReads, processes: ProcessList) {
    this.#engineId = engineId
    this.#reads = reads
    this.#processes = processes
  }

  /** `isCalm`: nothing holds up statements, which would hold up these queries too. */
  async read(server: CommonStatus, isCalm: boolean): Promise<readonly LimitFacts[]> {
    if (server.read_only) return []
    if (isCalm && performance.now() - this.#last.atMs >= INTERVAL_MS) {
      const counts = await this.#rejections()
      const usage = await this.#usage(server, failedLogins(server, counts))
      const mayBePool = server.aborted_connects_preauth !== undefined || counts.some(({ scope }) => scope === undefined)
      this.#last = { limits: [...usage.map((each) => ({ ...each, mayBePool })), ...counts], atMs: performance.now() }
    }
    return this.#last.limits
  }

  async #usage(server: CommonStatus, failed: number): Promise<LimitFacts[]> {
    const { max_user_connections: usual = 0 } = server
    const accounts = await this.#reads.read('mysql.user', accountsSchema, LIMIT_QUERIES.accounts, DENIED_RETRY_MS)
    const users = (accounts?.length ?? usual) > 0 ? await this.#processes.users() : null
    return (users ?? []).map(({ client: scope, sessions: used }) => {
      const max = accounts === null ? usual : accounts.find(({ user }) => user === scope)?.max
      // Beyond the server's limit, a user is exempt or has its own.
      return {
        of: 'connections',
        setting: 'max_user_connections',
        scope,
        stopsWriters: false,
        used,
        max: max === usual && used > max ? undefined : max,
        rejections: used === max ? failed : undefined,
      }
    })
  }

  async #rejections(): Promise<LimitFacts[]> {
    const hosts = await this.#reads.read(
      'performance_schema.host_cache',
      hostsSchema,
      LIMIT_QUERIES.hosts,
      DENIED_RETRY_MS,
    )
    const errors =
      this.#engineId === 'mysql'
        ? await this.#reads.read('ER_USER_LIMIT_REACHED', rejectionsSchema, LIMIT_QUERIES.rejections, DENIED_RETRY_MS)
        : null
    return [
      ...(hosts ?? []).map(({ host, total }) => ({ setting: 'max_connect_errors', scope: host, rejections: total })),
      ...(errors ?? []).map((each) => ({ setting: each.name, rejections: each.total })),
    ].map((each) => ({ of: 'connections', ...each }))
  }
}

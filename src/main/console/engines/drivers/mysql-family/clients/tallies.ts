/** Reads what a server counts of its clients: the writes of each user, and those that it rejects as a replica. */
import * as v from 'valibot'
import { ACTIVITY_LIMITS, type ClientCounters, type TimedWrites } from '#core/observation'
import type { OptionalReads } from '../optional-reads'
import { FIELDS, rows } from '../responses'
import { hasSummaries, type Access } from './access'
import { countersSchema, STATUS_SQL, UnexplainedStatements, type Counters } from './unexplained'
import {
  rejectedAmong,
  risesBetween,
  summariesSql,
  USER_NAMES_SQL,
  userNamesSchema,
  usersSchema,
  USERSTAT_SQL,
  writersAmong,
  type UserTotals,
  type UserWork,
} from './users'

/** `soon` holds for a replica's counters, at first, after a change of role, and while writes are rejected. */
export const INTERVALS_MS = { usual: 9_500, soon: 1_400 } as const
/** Returns the interval of a read whose cost is `size`: the usual one for each `sizePerInterval`, up to a minute. */
export const intervalForMs = (size: number, sizePerInterval: number): number =>
  INTERVALS_MS.usual * Math.min(6, Math.max(1, Math.ceil(size / sizePerInterval)))
/** The server adds up each user's summaries from all threads, so they cost by users times connections. */
const SUMMARIES_PER_INTERVAL = 5_000
const HURRY_MS = { atFirst: 2_000, afterChange: 30_000, afterFailure: 10_000 } as const
/** Statements that begin to fail this soon after a demotion, and keep failing, are writes. */
const DEMOTION_MS = 120_000

/** ER_OPTION_PREVENTS_STATEMENT and ER_READ_ONLY_MODE. */
const REJECTIONS_SQL = `SELECT SUM_ERROR_RAISED - SUM_ERROR_HANDLED AS total
  FROM performance_schema.events_errors_summary_global_by_error WHERE ERROR_NUMBER IN (1290, 1836)`
const rejectionsSchema = rows(v.object({ total: FIELDS.count }))

export type Rejections = Required<Pick<ClientCounters, 'failedWrites' | 'suspectedWrites'>>

export interface Tally {
  /** Omitted unless they were read now. */
  readonly users?: readonly UserWork[]
  /** The waits for semi-synchronous replicas, if they were slow. */
  readonly standbyWaits?: TimedWrites
}

export interface Server {
  readonly isReadOnly: boolean
  /** The number of transactions that it has replicated. */
  readonly applied: number
  readonly connections: number
  readonly ownUser: string
  /** Returns the interval that the pace of polls allows. */
  readonly paced: (usualMs: number) => number
}

function standbyWaitsBetween(before: Counters, now: Counters): Pick<Tally, 'standbyWaits'> {
  const rise = (name: string): number => (now.get(name) ?? 0) - (before.get(name) ?? 0)
  const [count, totalMs] = [rise('rpl_semi_sync_source_tx_waits'), rise('rpl_semi_sync_source_tx_wait_time') / 1_000]
  const isSlow = count > 0 && totalMs >= ACTIVITY_LIMITS.slowWriteMs * count
  return isSlow ? { standbyWaits: { count, totalMs, standbyMs: totalMs } } : {}
}

export class Tallies {
  /** The writes that the server has rejected as a replica. */
  readonly rejected = { failedWrites: 0, suspectedWrites: 0 }
  readonly #reads: OptionalReads
  #wasReadOnly: boolean | undefined
  #unexplained = new UnexplainedStatements()
  #counters: Counters | undefined
  #raised: number | undefined
  #users: readonly UserTotals[] | undefined
  /** Since the users were last read. */
  #failures = 0
  readonly #atMs = { status: -Infinity, users: -Infinity }
  /** `proof`: until when statements that fail before they begin are known to be writes. */
  readonly #untilMs = { hurry: 0, proof: -Infinity }

  constructor(reads: OptionalReads) {
    this.#reads = reads
  }

  async read(access: Access, server: Server): Promise<Tally> {
    const { isReadOnly, paced } = server
    const nowMs = performance.now()
    if (isReadOnly !== this.#wasReadOnly) this.#beginRole(isReadOnly, nowMs)
    const isDue = (part: 'status' | 'users', isSoon: boolean, usualMs: number = INTERVALS_MS.usual): boolean => {
      if (nowMs - this.#atMs[part] < paced(isSoon ? INTERVALS_MS.soon : usualMs)) return false
      this.#atMs[part] = nowMs
      return true
    }
    if (!isDue('status', isReadOnly || nowMs < this.#untilMs.hurry)) return {}
    const { failures, standbyWaits } = await this.#readFailures(access, server)
    this.#failures += failures
    if (isReadOnly && failures > 0) this.#untilMs.hurry = Math.max(this.#untilMs.hurry, nowMs + HURRY_MS.afterFailure)
    const size = hasSummaries(access) ? (this.#users?.length ?? 0) * server.connections : 0
    const areUsersDue = isDue('users', nowMs < this.#untilMs.hurry, intervalForMs(size, SUMMARIES_PER_INTERVAL))
    const users = areUsersDue ? await this.#readUsers(access, server) : undefined
    if (isReadOnly) {
      const isProven = access.tables.has('errors') || Boolean(users?.length) || nowMs < this.#untilMs.proof
      this.rejected[isProven ? 'failedWrites' : 'suspectedWrites'] += failures
      if (isProven && failures > 0) this.#untilMs.proof = nowMs + DEMOTION_MS
    } else this.#untilMs.proof = failures === 0 ? nowMs + DEMOTION_MS : -Infinity
    return { ...(users && { users }), ...(standbyWaits && { standbyWaits }) }
  }

  /** What was counted in one role must not show in the other. */
  #beginRole(isReadOnly: boolean, nowMs: number): void {
    this.#untilMs.hurry = nowMs + (this.#wasReadOnly === undefined ? HURRY_MS.atFirst : HURRY_MS.afterChange)
    this.#wasReadOnly = isReadOnly
    this.#unexplained = new UnexplainedStatements()
    this.#counters = this.#raised = this.#users = undefined
    this.#atMs.status = this.#atMs.users = -Infinity
  }

  async #readFailures({ tables }: Access, { isReadOnly, applied }: Server): Promise<Tally & { failures: number }> {
    if (isReadOnly && tables.has('errors')) {
      const errors = await this.#reads.read('ER_OPTION_PREVENTS_STATEMENT', rejectionsSchema, REJECTIONS_SQL)
      const before = this.#raised
      this.#raised = errors?.reduce((sum, { total }) => sum + total, 0) ?? before
      return { failures: Math.max(0, (this.#raised ?? NaN) - (before ?? NaN)) || 0 }
    }
    const counters = await this.#reads.read('SHOW STATUS', countersSchema, STATUS_SQL)
    if (counters === null) return { failures: 0 }
    const before = this.#counters ?? counters
    this.#counters = counters
    return { failures: this.#unexplained.add({ counters, applied }), ...standbyWaitsBetween(before, counters) }
  }

  /** Resolves to null if the login sees no counts by user. */
  async #usersSql(access: Access): Promise<string | null> {
    if (!hasSummaries(access)) return access.hasUserstat && access.hasProcess ? USERSTAT_SQL : null
    const users = await this.#reads.read('users', userNamesSchema, USER_NAMES_SQL)
    return users?.length ? summariesSql(users.map(({ name }) => name)) : null
  }

  async #readUsers(access: Access, { isReadOnly, ownUser }: Server): Promise<UserWork[] | undefined> {
    const sql = await this.#usersSql(access)
    const [before, failures] = [this.#users, this.#failures]
    this.#users = (sql && (await this.#reads.read('statements by user', usersSchema, sql))) || undefined
    this.#failures = 0
    if (before === undefined || this.#users === undefined) return undefined
    const rises = risesBetween(before, this.#users).filter(({ user, hasWritten }) => user !== ownUser || hasWritten)
    return isReadOnly ? rejectedAmong(rises, failures) : writersAmong(rises)
  }
}

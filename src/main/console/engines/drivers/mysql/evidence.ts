/** Reads what threads wait for and why, as far as the user's privileges reach. */
import * as v from 'valibot'
import { english, t } from '#core/base'
import type { WaitingWrites } from '#core/observation'
import { tableHolder } from '../mysql-family/lock-holders'
import type { OptionalReads } from '../mysql-family/optional-reads'
import { AGED_SECONDS, clientsSchema, ProcessList } from '../mysql-family/process-list'
import { STATES, threadsSchema, threadsSql, type Threads } from '../mysql-family/process-list'
import { FIELDS, rows } from '../mysql-family/responses'
import { describeClient, isNearLimit, type Evidence } from '../mysql-family/server'
import { diskFullReason, Waits, withHolders } from '../mysql-family/waits'
import { createClientCounting, type ClientSample } from '../mysql-family/client-counters'
import { AccountLimits } from '../mysql-family/client-limits'
import type { Channel, Status } from './responses'
import { RowCounts } from './row-counts'
import { commitsOf } from './server'
import { Dumps } from '../mysql-family/dumps'

const { count, error, name, text } = FIELDS

export const EVIDENCE_QUERIES = {
  threads: threadsSql('performance_schema.threads', {
    command: 'PROCESSLIST_COMMAND',
    host: 'PROCESSLIST_HOST',
    state: 'PROCESSLIST_STATE',
    time: 'PROCESSLIST_TIME',
  }),
  busiestHost: `SELECT PROCESSLIST_HOST AS client, COUNT(PROCESSLIST_HOST) AS sessions FROM performance_schema.threads
    WHERE PROCESSLIST_HOST IS NOT NULL GROUP BY 1 ORDER BY 2 DESC LIMIT 1`,
  // The server repeats the message every ten minutes.
  diskFull: `SELECT LEFT(DATA, 600) AS message, GREATEST(TIMESTAMPDIFF(SECOND, LOGGED, NOW()), 0) AS seconds
    FROM performance_schema.error_log WHERE ERROR_CODE = 'MY-000035' ORDER BY LOGGED DESC LIMIT 1`,
  // A full disk or table, a failed write or commit, no free undo slot.
  failures: `SELECT ERROR_NAME AS name, SUM_ERROR_RAISED AS total
    FROM performance_schema.events_errors_summary_global_by_error
    WHERE ERROR_NUMBER IN (1021, 1026, 1030, 1114, 1180, 1598, 1637) ORDER BY LAST_SEEN DESC`,
  // The table also counts warnings, and the conditions that stored programs handle.
  raised: `SELECT ERROR_NAME AS name, SUM_ERROR_RAISED - SUM_ERROR_HANDLED AS total
    FROM performance_schema.events_errors_summary_global_by_error
    WHERE SUM_ERROR_RAISED > SUM_ERROR_HANDLED AND ERROR_NAME NOT LIKE '%WARN%' ORDER BY LAST_SEEN DESC LIMIT 100`,
  workers: `SELECT CHANNEL_NAME AS channel, LAST_ERROR_MESSAGE AS message
    FROM performance_schema.replication_applier_status_by_worker WHERE LAST_ERROR_NUMBER <> 0
    ORDER BY LAST_ERROR_TIMESTAMP LIMIT 50`,
} as const

/** Listing all errors scans thousands of rows. */
const RAISED_INTERVAL_MS = 1_900

const logSchema = rows(v.object({ message: text, seconds: count }))
const failuresSchema = rows(v.object({ name, total: count }))
const workersSchema = rows(v.object({ channel: name, message: error }))

/** Appliers look like clients, and their age is their lag. They rarely wait for a table. */
const withoutLag = (threads: Threads): Threads =>
  STATES.tableLock.test(threads.state ?? '') ? threads : { ...threads, seconds: 0 }

export class EvidenceReader {
  readonly #reads: OptionalReads
  readonly #processes: ProcessList
  readonly #dumps: Dumps
  readonly #limits: AccountLimits
  readonly #counts = new RowCounts()
  readonly #waits = new Waits('mysql')
  readonly #countClients = createClientCounting('mysql')
  #raised = { counts: {}, atMs: -Infinity }

  constructor(reads: OptionalReads) {
    this.#reads = reads
    this.#processes = new ProcessList(reads)
    this.#dumps = new Dumps(this.#reads, this.#processes)
    this.#limits = new AccountLimits('mysql', reads, this.#processes)
  }

  /** `replicaCount` is that of its known replicas, each of which has a running thread. */
  async read(
    { server, executed, channels }: Status,
    atSeconds: number,
    replicaCount: number,
    logins: Pick<ClientSample, 'initConnect'>,
  ): Promise<Evidence> {
    // Without the Performance Schema, its tables are readable and empty.
    const isOn = server.performance_schema
    // A group's new primary holds queries of InnoDB's tables until it has applied its backlog.
    const processes = server.read_only && server.group_replication_group_name !== '' ? null : this.#processes
    const threads =
      (isOn ? await this.#read('threads', threadsSchema, EVIDENCE_QUERIES.threads) : null) ??
      (await processes?.threads()) ??
      null
    const counts = this.#counts.add(server)
    const { changed, read } = counts
    const applies =
      channels.length > 0 ||
      (server.group_replication_group_name !== '' && !server.group_replication_single_primary_mode)
    const failures =
      isOn && !server.read_only
        ? await this.#read('events_errors_summary_global_by_error', failuresSchema, EVIDENCE_QUERIES.failures)
        : null
    const commits = commitsOf({ server, executed })
    const waits = this.#waits.find({
      server,
      atSeconds,
      countsFailures: failures !== null,
      threads: applies ? (threads?.map(withoutLag) ?? null) : threads,
      work: {
        running: Math.max(0, server.threads_running - 1 - replicaCount - Number(server.event_scheduler === 'ON')),
        commits: Number(commits ?? changed),
        rowsChanged: changed,
        rowsRead: read,
      },
    })
    return {
      threads,
      rows: counts,
      clients: this.#countClients({
        server,
        commits: commits === undefined ? undefined : Number(commits),
        rowsChanged: changed,
        ...logins,
        ...(failures && { raised: await this.#raisedErrors() }),
      }),
      waiting: server.read_only ? [] : await this.#explain(waits, threads ?? []),
      dump: await this.#dumps.find(channels),
      accountLimits: await this.#limits.read(server, waits.length === 0),
      busiestClient: isNearLimit(server)
        ? describeClient(
            (await processes?.busiestClient()) ??
              (await this.#read('threads', clientsSchema, EVIDENCE_QUERIES.busiestHost)),
          )
        : '',
      ...(failures?.[0] && {
        failedWrites: {
          total: failures.reduce((sum, { total }) => sum + total, 0),
          reason: { detail: failures[0].name },
        },
      }),
    }
  }

  /** The coordinator's message names neither the error nor the table. */
  async withWorkerErrors(channels: readonly Channel[]): Promise<readonly Channel[]> {
    const isOfWorker = ({ Last_SQL_Error }: Channel): boolean =>
      english(Last_SQL_Error).startsWith('Coordinator stopped')
    if (!channels.some(isOfWorker)) return channels
    const workers = await this.#read('replication_applier_status_by_worker', workersSchema, EVIDENCE_QUERIES.workers)
    return channels.map((each) => {
      const message = workers?.find(({ channel }) => channel === each.Connection_name)?.message
      return isOfWorker(each) ? { ...each, Last_SQL_Error: message ?? `error ${each.Last_SQL_Errno}` } : each
    })
  }

  async #raisedErrors(): Promise<Readonly<Record<string, number>>> {
    if (performance.now() - this.#raised.atMs >= RAISED_INTERVAL_MS) {
      const raised = await this.#reads.read('SUM_ERROR_RAISED', failuresSchema, EVIDENCE_QUERIES.raised)
      const counts = raised ? Object.fromEntries(raised.map((each) => [each.name, each.total])) : this.#raised.counts
      this.#raised = { counts, atMs: performance.now() }
    }
    return this.#raised.counts
  }

  async #explain(waits: readonly WaitingWrites[], threads: readonly Threads[]): Promise<WaitingWrites[]> {
    const isCommitting = ({ on, reason }: WaitingWrites): boolean => on === 'commit' && reason?.rule === undefined
    const logged = waits.some(isCommitting)
      ? (await this.#read('error_log', logSchema, EVIDENCE_QUERIES.diskFull))?.[0]
      : undefined
    // A message from before the oldest commit began is about an earlier shortage.
    const isFull =
      logged !== undefined &&
      threads.some(
        ({ state, seconds }) => state === 'waiting for handler commit' && seconds + AGED_SECONDS >= logged.seconds,
      )
    const reason = isFull && diskFullReason('mysql', `MY-000035: ${/'(.*)'/.exec(logged.message)?.[1] ?? ''}`)
    return withHolders(
      waits.map((wait) => (reason && isCommitting(wait) ? { ...wait, reason } : wait)),
      async ({ on }) =>
        (on === 'row-lock' ? null : await tableHolder(this.#reads)) ??
        (await this.#processes.oldestTransaction(on === 'row-lock')) ??
        (this.#processes.isDenied ? { detail: t`grant PROCESS to see the oldest transaction` } : null),
    )
  }

  #read<Output>(table: string, schema: v.GenericSchema<unknown, Output>, sql: string): Promise<Output | null> {
    return this.#reads.read(`performance_schema.${table}`, schema, sql)
  }
}

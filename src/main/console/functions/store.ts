/** The events, runs and usage of functions, in SQLite. Every method throws on a disk error. */
import { closeSync, openSync, renameSync, rmSync } from 'node:fs'
import Database from 'better-sqlite3'
import {
  FUNCTION_LIMITS,
  type CloudEvent,
  type EventState,
  type FunctionRun,
  type FunctionUsage,
  type RunDetail,
} from '#contract/functions'
import type { Trigger } from '#contract/triggers'
import { localize, TextError, textOf, type Text } from '#core/base'
import { checkNativeModule, classifyDiskError } from '../clusters/history/database'
import { INTERRUPTED, type RunResult } from './process'

/** How many events that need nothing more stay on record, with their runs. */
const FINISHED_MAX = 10_000
const PRUNE_EVERY = 200
const GIB = 1024 ** 3

const SCHEMA = `
CREATE TABLE IF NOT EXISTS deliveries (
  seq INTEGER PRIMARY KEY AUTOINCREMENT, owner TEXT NOT NULL, clusterId TEXT, trigger TEXT NOT NULL,
  eventId TEXT NOT NULL, subject TEXT NOT NULL, atMs INTEGER NOT NULL, depth INTEGER NOT NULL, isTest INTEGER NOT NULL,
  state TEXT NOT NULL, attempts INTEGER NOT NULL, failures INTEGER NOT NULL, dueMs INTEGER NOT NULL, event TEXT NOT NULL);
CREATE INDEX IF NOT EXISTS deliveriesByState ON deliveries (state, owner);
CREATE INDEX IF NOT EXISTS deliveriesByTopic ON deliveries (owner, trigger, clusterId, subject);
CREATE INDEX IF NOT EXISTS deliveriesByTime ON deliveries (clusterId, atMs);
CREATE TABLE IF NOT EXISTS runs (
  id TEXT NOT NULL UNIQUE, delivery INTEGER NOT NULL REFERENCES deliveries ON DELETE CASCADE, owner TEXT NOT NULL,
  attempt INTEGER NOT NULL, startedAtMs INTEGER NOT NULL, outcome TEXT NOT NULL, reason TEXT, exitCode INTEGER,
  durationMs INTEGER, cpuMs INTEGER, peakMemoryBytes INTEGER, output TEXT NOT NULL DEFAULT '');
CREATE INDEX IF NOT EXISTS runsByDelivery ON runs (delivery);
CREATE INDEX IF NOT EXISTS runsByOwner ON runs (owner);
CREATE TABLE IF NOT EXISTS usage (
  owner TEXT NOT NULL, day TEXT NOT NULL, runs INTEGER NOT NULL DEFAULT 1, failures INTEGER NOT NULL DEFAULT 0,
  durationMs INTEGER NOT NULL DEFAULT 0, cpuMs INTEGER NOT NULL DEFAULT 0, peak INTEGER NOT NULL DEFAULT 0,
  gibSeconds REAL NOT NULL DEFAULT 0, PRIMARY KEY (owner, day));
CREATE TABLE IF NOT EXISTS leaders (
  clusterId TEXT NOT NULL, groupId TEXT NOT NULL, member TEXT NOT NULL, PRIMARY KEY (clusterId, groupId));`

const RUN_COLUMNS = `r.id, r.owner AS function, clusterId, trigger, eventId, state AS eventState, attempt, isTest,
  startedAtMs, outcome, reason, localized, exitCode, durationMs, cpuMs, peakMemoryBytes`
const RUNS = 'runs r JOIN deliveries d ON d.seq = r.delivery'
const DELIVERY_COLUMNS =
  'seq, owner, clusterId, trigger, eventId, subject, atMs, depth, isTest, attempts, failures, dueMs'

/** One event for one function. */
export interface Delivery {
  readonly seq: number
  readonly owner: string
  readonly clusterId: string | null
  readonly trigger: Trigger
  readonly eventId: string
  /** The group, route or incident that it is about; '' if none. */
  readonly subject: string
  readonly atMs: number
  /** How many runs in a row have caused it. */
  depth: number
  readonly isTest: 0 | 1
  attempts: number
  failures: number
  dueMs: number
}

export interface RunFilter {
  readonly name?: string | undefined
  readonly clusterId?: string | undefined
  readonly only?: 'failed' | 'repeats' | undefined
  /** The events about this incident, its alerts, and the entries of its timeline. */
  readonly incident?: {
    readonly id: string
    readonly alertIds: readonly string[]
    readonly events: readonly (readonly [clusterId: string, triggerPrefix: string, fromMs: number, toMs: number])[]
  }
  readonly limit: number
}

export const dayOf = (atMs: number): string => new Date(atMs).toISOString().slice(0, 10)

/** `localized` is JSON. */
type RunRow = Omit<FunctionRun, 'localized'> & { readonly localized: string | null }

const toRun = ({ localized, ...row }: RunRow): FunctionRun => ({
  ...row,
  isTest: Boolean(row.isTest),
  ...(localized !== null && { localized: JSON.parse(localized) as NonNullable<FunctionRun['localized']> }),
})

function reasonColumns(text: Text | null): Pick<RunRow, 'reason' | 'localized'> {
  const { reason, localized } = localize({ reason: text })
  return { reason, localized: localized ? JSON.stringify(localized) : null }
}

function open(file: string, nativeBinding: string | null): Database.Database {
  const loaded = checkNativeModule(nativeBinding)
  if (!loaded.ok) throw new TextError(textOf(loaded.error, 'message'))
  if (file !== ':memory:') closeSync(openSync(file, 'a', 0o600))
  const db = new Database(file, nativeBinding === null ? {} : { nativeBinding })
  try {
    db.exec(`PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; PRAGMA foreign_keys = ON; ${SCHEMA}`)
    // Earlier releases create the table without this column, and ignore it.
    if (!db.prepare("SELECT 1 FROM pragma_table_info('runs') WHERE name = 'localized'").get())
      db.exec('ALTER TABLE runs ADD COLUMN localized TEXT')
    return db
  } catch (error) {
    db.close()
    throw error
  }
}

export class Store {
  readonly #db: Database.Database
  readonly #statements = new Map<string, Database.Statement>()

  /** A corrupt file is moved aside, and `onSetAside` gets its new name. */
  constructor(file: string, nativeBinding: string | null, onSetAside: (file: string) => void) {
    try {
      this.#db = open(file, nativeBinding)
    } catch (error) {
      if (classifyDiskError(error) !== 'corrupt') throw error
      const aside = `${file}.bad-${new Date().toISOString().replace(/[:.]/g, '-')}`
      renameSync(file, aside)
      for (const suffix of ['-wal', '-shm']) rmSync(file + suffix, { force: true })
      onSetAside(aside)
      this.#db = open(file, nativeBinding)
    }
  }

  /** Commits `work` as one transaction, which also survives a power failure. Other writes survive only a crash. */
  durably<Value>(work: () => Value): Value {
    if (this.#db.inTransaction) return work()
    this.#db.pragma('synchronous = FULL')
    try {
      return this.#db.transaction(work)()
    } finally {
      this.#db.pragma('synchronous = NORMAL')
    }
  }

  /** Records the runs that the last console left as interrupted, and returns the events that wait, oldest first. */
  recover(): Delivery[] {
    this.#run(
      "UPDATE runs SET outcome = 'interrupted', reason = @reason, localized = @localized WHERE outcome = 'running'",
      reasonColumns(INTERRUPTED),
    )
    // An operation repeats its own steps.
    this.#run(`UPDATE deliveries SET state = iif(isTest OR trigger IN ('operation.before', 'operation.paused'), 'closed',
      iif(trigger = 'operation.after', 'failed', 'queued')) WHERE state = 'running'`)
    return this.#all(`SELECT ${DELIVERY_COLUMNS} FROM deliveries WHERE state = 'queued' ORDER BY seq`)
  }

  insert(fields: Omit<Delivery, 'seq'>, state: EventState, event: CloudEvent): Delivery {
    const { lastInsertRowid } = this.#run(
      `INSERT INTO deliveries VALUES (NULL, @owner, @clusterId, @trigger, @eventId, @subject, @atMs, @depth, @isTest,
        @state, @attempts, @failures, @dueMs, @event)`,
      { ...fields, state, event: JSON.stringify(event) },
    )
    const seq = Number(lastInsertRowid)
    if (seq % PRUNE_EVERY === 0) this.#prune(fields.owner)
    return { ...fields, seq }
  }

  update({ seq, attempts, failures, dueMs, depth }: Delivery, state: EventState): void {
    const sql = 'UPDATE deliveries SET state = ?, attempts = ?, failures = ?, dueMs = ?, depth = ? WHERE seq = ?'
    this.#run(sql, state, attempts, failures, dueMs, depth, seq)
  }

  /** Ends the earlier events of the same kind that wait or have failed. */
  supersede({ owner, trigger, clusterId, subject, seq }: Delivery): void {
    this.#run(
      `UPDATE deliveries INDEXED BY deliveriesByState SET state = 'superseded' WHERE state IN ('queued', 'failed')
        AND owner = ? AND trigger = ? AND clusterId IS ? AND subject = ? AND seq < ?`,
      ...[owner, trigger, clusterId, subject, seq],
    )
  }

  hasNewer({ owner, trigger, clusterId, subject, seq }: Delivery): boolean {
    const sql = `SELECT 1 FROM deliveries WHERE owner = ? AND trigger = ? AND clusterId IS ? AND subject = ? AND seq > ?
      AND NOT isTest LIMIT 1`
    return this.#all(sql, owner, trigger, clusterId, subject, seq).length > 0
  }

  failed(owner: string): Delivery[] {
    return this.#all(
      `SELECT ${DELIVERY_COLUMNS} FROM deliveries WHERE state = 'failed' AND owner = ? ORDER BY seq`,
      owner,
    )
  }

  /** The number of events that failed for good, by function. */
  failures(): Map<string, number> {
    const sql = "SELECT owner, count(*) AS count FROM deliveries WHERE state = 'failed' GROUP BY owner"
    return new Map(this.#all<{ owner: string; count: number }>(sql).map(({ owner, count }) => [owner, count]))
  }

  /** As it was stored: JSON on one line. */
  event(seq: number): string {
    return this.#all<{ event: string }>('SELECT event FROM deliveries WHERE seq = ?', seq)[0]?.event ?? '{}'
  }

  /** Returns the latest event with this id, or of these triggers for this function. */
  latest(
    wanted: { eventId: string } | { owner: string; triggers: readonly Trigger[]; clusterId: string | null },
  ): Delivery | undefined {
    const select = (where: string, ...values: unknown[]): Delivery | undefined =>
      this.#all<Delivery>(
        `SELECT ${DELIVERY_COLUMNS} FROM deliveries WHERE ${where} ORDER BY seq DESC LIMIT 1`,
        ...values,
      )[0]
    if ('eventId' in wanted) return select('eventId = ?', wanted.eventId)
    return select(
      'owner = @owner AND NOT isTest AND trigger IN (SELECT value FROM json_each(@triggers)) AND (@clusterId IS NULL OR clusterId = @clusterId)',
      { ...wanted, triggers: JSON.stringify(wanted.triggers) },
    )
  }

  /** A run counts from its start, so that one which is interrupted counts too. */
  startRun(id: string, delivery: Delivery, atMs: number): void {
    this.#db.transaction(() => {
      this.update(delivery, 'running')
      this.#insertRun(id, delivery, atMs, 'running', null)
      const sql = 'INSERT INTO usage (owner, day) VALUES (?, ?) ON CONFLICT DO UPDATE SET runs = runs + 1'
      this.#run(sql, delivery.owner, dayOf(atMs))
    })()
  }

  /** Records why an event started no process. */
  refuse(id: string, delivery: Delivery, reason: Text): void {
    this.#insertRun(id, delivery, delivery.atMs, 'not-run', reason)
  }

  endRun(id: string, startedAtMs: number, result: RunResult, delivery: Delivery, state: EventState): void {
    const { outcome, durationMs, cpuMs, peakMemoryBytes } = result
    this.#db.transaction(() => {
      this.update(delivery, state)
      this.#run(
        `UPDATE runs SET outcome = @outcome, reason = @reason, localized = @localized, exitCode = @exitCode,
          durationMs = @durationMs, cpuMs = @cpuMs, peakMemoryBytes = @peakMemoryBytes, output = @output WHERE id = @id`,
        { ...result, ...reasonColumns(textOf(result, 'reason')), id },
      )
      this.#run(
        `UPDATE usage SET failures = failures + ?, durationMs = durationMs + ?, cpuMs = cpuMs + ?, peak = max(peak, ?),
          gibSeconds = gibSeconds + ? WHERE owner = ? AND day = ?`,
        ...[Number(outcome !== 'ok' && outcome !== 'interrupted'), durationMs ?? 0, cpuMs ?? 0, peakMemoryBytes ?? 0],
        ...[((peakMemoryBytes ?? 0) / GIB) * ((durationMs ?? 0) / 1_000), delivery.owner, dayOf(startedAtMs)],
      )
    })()
  }

  runs({ name, clusterId, only, incident, limit }: RunFilter): FunctionRun[] {
    const conditions = [
      name !== undefined && 'r.owner = @name',
      clusterId !== undefined && 'clusterId = @clusterId',
      only === 'repeats' && 'attempt > 1',
      only === 'failed' && "state = 'failed' AND attempt = attempts",
      incident &&
        `NOT isTest AND CASE
          WHEN trigger LIKE 'incident.%' THEN subject = @incident ->> 'id'
          WHEN trigger LIKE 'alert.%' THEN event ->> '$.data.alert.id' IN (SELECT value FROM json_each(@incident, '$.alertIds'))
          ELSE EXISTS (SELECT 1 FROM json_each(@incident, '$.events') WHERE clusterId = value ->> 0
            AND instr(trigger, value ->> 1) = 1 AND atMs BETWEEN value ->> 2 AND value ->> 3) END`,
    ]
    const where = ['TRUE', ...conditions.filter((each) => typeof each === 'string')].join(' AND ')
    const values = { name, clusterId, limit, incident: JSON.stringify(incident ?? null) }
    const sql = `SELECT ${RUN_COLUMNS} FROM ${RUNS} WHERE ${where} ORDER BY r.rowid DESC LIMIT @limit`
    return this.#all<RunRow>(sql, values).map(toRun)
  }

  run(id: string): RunDetail | undefined {
    const sql = `SELECT ${RUN_COLUMNS}, event AS input, output FROM ${RUNS} WHERE r.id = ?`
    const [row] = this.#all<RunRow & { input: string; output: string }>(sql, id)
    return row && { ...toRun(row), input: JSON.parse(row.input) as CloudEvent, output: row.output }
  }

  /** Whether the run was refused because functions kept triggering each other. */
  isStoppedLoop(id: string): boolean {
    const sql = `SELECT 1 FROM ${RUNS} WHERE r.id = ? AND outcome = 'not-run' AND depth >= ?`
    return this.#all(sql, id, FUNCTION_LIMITS.chainMax).length > 0
  }

  /** Each day from `fromDay` on, newest first. With null, the totals of each function. */
  usage(fromDay: string | null): Omit<FunctionUsage, 'cost'>[] {
    return this.#all(
      `SELECT owner AS function, max(day) AS day, sum(runs) AS runs, sum(failures) AS failures,
        sum(durationMs) / 1000.0 AS durationSeconds, sum(cpuMs) / 1000.0 AS cpuSeconds,
        nullif(max(peak), 0) AS peakMemoryBytes, sum(gibSeconds) AS gibSeconds
        FROM usage WHERE day >= ? GROUP BY owner${fromDay === null ? '' : ', day'} ORDER BY 2 DESC, owner`,
      fromDay ?? '',
    )
  }

  /** The last known leader of each group, as JSON. */
  leaders(): { readonly clusterId: string; readonly groupId: string; readonly member: string }[] {
    return this.#all('SELECT * FROM leaders')
  }

  setLeader(clusterId: string, groupId: string, member: string): void {
    this.#run('REPLACE INTO leaders VALUES (?, ?, ?)', clusterId, groupId, member)
  }

  forgetLeaders(clusterId: string): void {
    this.#run('DELETE FROM leaders WHERE clusterId = ?', clusterId)
  }

  close(): void {
    this.#db.close()
  }

  #insertRun(id: string, { seq, owner, attempts }: Delivery, atMs: number, outcome: string, reason: Text | null): void {
    const sql = `INSERT INTO runs (id, delivery, owner, attempt, startedAtMs, outcome, reason, localized)
      VALUES (?, ?, ?, ?, ?, ?, @reason, @localized)`
    this.#run(sql, id, seq, owner, attempts, atMs, outcome, reasonColumns(reason))
  }

  #prune(owner: string): void {
    const beyond = (where: string, count: number): string =>
      `DELETE FROM deliveries WHERE seq IN (SELECT seq FROM deliveries WHERE ${where} ORDER BY seq DESC LIMIT -1 OFFSET ${count})`
    this.#run(beyond("state IN ('done', 'superseded', 'closed')", FINISHED_MAX))
    this.#run(beyond("state = 'failed' AND owner = ?", FUNCTION_LIMITS.backlogMax), owner)
  }

  #statement(sql: string): Database.Statement {
    const statement = this.#statements.get(sql) ?? this.#db.prepare(sql)
    this.#statements.set(sql, statement)
    return statement
  }

  #run(sql: string, ...values: unknown[]): Database.RunResult {
    return this.#statement(sql).run(...values)
  }

  #all<Row>(sql: string, ...values: unknown[]): Row[] {
    return this.#statement(sql).all(...values) as Row[]
  }
}

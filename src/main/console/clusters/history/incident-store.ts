/** Stores the current state of each incident, and its revisions. The caller validates the rows that it reads. */
import { deflateSync, inflateSync } from 'node:zlib'
import type { InputOf } from '#contract/define'
import type { incidentsContract } from '#contract/incident-calls'
import type { Incident } from '#contract/incidents'
import { redactFields } from '#core/base'
import type { Sqlite } from './database'
import { CAPTURES, readDocument, REVISIONS, saveDocument } from './documents'
import { prepared } from './statements'

export type StoredIncident = Pick<Incident, 'id' | 'clusterId' | 'sinceMs' | 'untilMs'> & { readonly staysOpen?: true }
export type IncidentQuery = InputOf<(typeof incidentsContract)['incidents.list']>

/** Beyond this, a new revision replaces the latest one. */
const REVISIONS_MAX = 100
const TIME_DIGITS = 16

const revisionKey = (id: string, atMs: number): string => `${id} ${String(Math.round(atMs)).padStart(TIME_DIGITS, '0')}`
const redacted = (state: unknown): unknown => redactFields(state, ['parameters', 'localized', 'message'])

export class IncidentStore {
  private readonly db: Sqlite

  constructor(db: Sqlite) {
    this.db = db
  }

  /** Returns the open incidents, oldest first. */
  open(): unknown[] {
    return this.select('until_ms IS NULL ORDER BY since_ms', {})
  }

  /** Returns the matching incidents, newest first. Those in `known` are taken from there, and not read. */
  list(query: IncidentQuery, known?: ReadonlyMap<string, unknown>): unknown[] {
    const select = prepared(
      this.db,
      `SELECT id FROM incident WHERE (@clusterId IS NULL OR cluster_id = @clusterId) AND (until_ms IS NULL OR until_ms >= @fromMs)
       AND (@toMs IS NULL OR since_ms <= @toMs) ORDER BY since_ms DESC LIMIT @limit`,
    )
    return select
      .pluck()
      .all(query)
      .map(String)
      .flatMap((id) => known?.get(id) ?? this.get(id) ?? [])
  }

  /** Returns the times of a cluster's incidents that overlap a range. */
  spans(clusterId: string, fromMs: number, toMs: number): Pick<StoredIncident, 'sinceMs' | 'untilMs'>[] {
    return this.db
      .prepare<[string, number, number], StoredIncident>(
        'SELECT since_ms AS sinceMs, until_ms AS untilMs FROM incident WHERE cluster_id = ? AND (until_ms IS NULL OR until_ms >= ?) AND since_ms <= ?',
      )
      .all(clusterId, fromMs, toMs)
  }

  get(id: string): unknown {
    return this.select('id = @id', { id })[0]
  }

  save(incident: StoredIncident): void {
    prepared(
      this.db,
      'INSERT OR REPLACE INTO incident (id, cluster_id, since_ms, until_ms, state) VALUES (?, ?, ?, ?, ?)',
    ).run(
      incident.id,
      incident.clusterId,
      incident.sinceMs,
      incident.staysOpen ? null : incident.untilMs,
      JSON.stringify(incident),
    )
  }

  delete(id: string): void {
    prepared(this.db, 'DELETE FROM incident WHERE id = ?').run(id)
    this.dropOrphans()
  }

  /** Returns the evidence that was saved with an incident; undefined if it is missing or damaged. */
  capture(id: string): unknown {
    return this.readPacked(CAPTURES, id)
  }

  saveCapture(id: string, capture: object): void {
    this.savePacked(CAPTURES, id, capture)
  }

  /** Returns what was known of an incident from which time on, oldest first. Earlier releases stored none. */
  revisions(id: string): { atMs: number; state: unknown }[] {
    return this.revisionKeys(id).map((key) => ({
      atMs: Number(key.slice(-TIME_DIGITS)),
      state: redacted(this.readPacked(REVISIONS, key)),
    }))
  }

  saveRevision(incident: StoredIncident, atMs: number): void {
    for (const key of this.revisionKeys(incident.id).slice(REVISIONS_MAX - 1))
      saveDocument(this.db, REVISIONS, key, null)
    this.savePacked(REVISIONS, revisionKey(incident.id, atMs), incident)
  }

  /** Call it after incidents are deleted. */
  dropOrphans(): void {
    const drop = this.db.prepare(
      'DELETE FROM document WHERE scope = ? AND substr(key, 1, length(key) - ?) NOT IN (SELECT id FROM incident)',
    )
    drop.run(CAPTURES, 0)
    drop.run(REVISIONS, TIME_DIGITS + 1)
  }

  dropBefore(cutoffMs: number, rowsMax: number): boolean {
    const { changes } = this.db
      .prepare('DELETE FROM incident WHERE id IN (SELECT id FROM incident WHERE until_ms < ? LIMIT ?)')
      .run(cutoffMs, rowsMax)
    if (changes > 0) this.dropOrphans()
    return changes === rowsMax
  }

  private revisionKeys(id: string): string[] {
    return prepared(this.db, 'SELECT key FROM document WHERE scope = ? AND key BETWEEN ? AND ? ORDER BY key')
      .pluck()
      .all(REVISIONS, revisionKey(id, 0), revisionKey(id, Number.MAX_SAFE_INTEGER))
      .map(String)
  }

  private readPacked(scope: string, key: string): unknown {
    const packed = String(readDocument(this.db, scope, key))
    try {
      return JSON.parse(inflateSync(Buffer.from(packed, 'base64')).toString())
    } catch {
      return undefined
    }
  }

  private savePacked(scope: string, key: string, value: object): void {
    const packed = deflateSync(JSON.stringify(value), { level: 1 }).toString('base64')
    saveDocument(this.db, scope, key, JSON.stringify(packed))
  }

  private select(where: string, parameters: object): unknown[] {
    return prepared(this.db, `SELECT json(state) FROM incident WHERE json_valid(state) AND ${where}`)
      .pluck()
      .all(parameters)
      .map((text): unknown => redacted(JSON.parse(String(text))))
  }
}

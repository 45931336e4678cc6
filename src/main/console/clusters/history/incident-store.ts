/** Stores the current state of each incident. The caller validates the rows that it reads. */
import { deflateSync, inflateSync } from 'node:zlib'
import type { InputOf } from '#contract/define'
import type { Incident, incidentsContract } from '#contract/incidents'
import { redactFields } from '#core/base'
import type { Sqlite } from './database'
import { CAPTURES, readDocument, saveDocument } from './documents'

export type StoredIncident = Pick<Incident, 'id' | 'clusterId' | 'sinceMs' | 'untilMs'>
export type IncidentQuery = InputOf<(typeof incidentsContract)['incidents.list']>

export class IncidentStore {
  private readonly db: Sqlite

  constructor(db: Sqlite) {
    this.db = db
  }

  /** Returns the open incidents, oldest first. */
  open(): unknown[] {
    return this.select('until_ms IS NULL ORDER BY since_ms', {})
  }

  /** Returns the matching incidents, newest first. */
  list(query: IncidentQuery): unknown[] {
    return this.select(
      `(@clusterId IS NULL OR cluster_id = @clusterId) AND (until_ms IS NULL OR until_ms >= @fromMs) AND (@toMs IS NULL OR since_ms <= @toMs)
       ORDER BY since_ms DESC LIMIT @limit`,
      query,
    )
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
    this.db
      .prepare('INSERT OR REPLACE INTO incident (id, cluster_id, since_ms, until_ms, state) VALUES (?, ?, ?, ?, ?)')
      .run(incident.id, incident.clusterId, incident.sinceMs, incident.untilMs, JSON.stringify(incident))
  }

  /** Returns the evidence that was saved with an incident; undefined if it is missing or damaged. */
  capture(id: string): unknown {
    const packed = String(readDocument(this.db, CAPTURES, id))
    try {
      return JSON.parse(inflateSync(Buffer.from(packed, 'base64')).toString())
    } catch {
      return undefined
    }
  }

  saveCapture(id: string, capture: object): void {
    const packed = deflateSync(JSON.stringify(capture), { level: 1 }).toString('base64')
    saveDocument(this.db, CAPTURES, id, JSON.stringify(packed))
  }

  /** Call it after incidents are deleted. */
  dropOrphanedCaptures(): void {
    this.db.prepare('DELETE FROM document WHERE scope = ? AND key NOT IN (SELECT id FROM incident)').run(CAPTURES)
  }

  dropBefore(cutoffMs: number, rowsMax: number): boolean {
    const { changes } = this.db
      .prepare('DELETE FROM incident WHERE id IN (SELECT id FROM incident WHERE until_ms < ? LIMIT ?)')
      .run(cutoffMs, rowsMax)
    if (changes > 0) this.dropOrphanedCaptures()
    return changes === rowsMax
  }

  private select(where: string, parameters: object): unknown[] {
    return this.db
      .prepare(`SELECT json(state) FROM incident WHERE json_valid(state) AND ${where}`)
      .pluck()
      .all(parameters)
      .map((text): unknown => redactFields(JSON.parse(String(text)), ['parameters', 'localized', 'message']))
  }
}

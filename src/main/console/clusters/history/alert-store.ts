/**
 * Stores the current state of each alert and all of its transitions, so that past moments show the alerts of their
 * time.
 */
import { withMembers, type AlertState } from '#contract/health'
import { redactFields } from '#core/base'
import type { Sqlite } from './database'
import { prepared } from './statements'

function alertsFrom(texts: readonly unknown[]): AlertState[] {
  return texts.flatMap((text): AlertState[] => {
    if (typeof text !== 'string') return []
    try {
      const value: unknown = JSON.parse(text)
      const isValid =
        typeof value === 'object' &&
        value !== null &&
        'id' in value &&
        'phase' in value &&
        'clusterId' in value &&
        'issueKey' in value
      return isValid ? [redactFields(withMembers(value as AlertState), ['parameters', 'localized'])] : []
    } catch {
      return []
    }
  })
}

export class AlertStore {
  private readonly db: Sqlite

  constructor(db: Sqlite) {
    this.db = db
  }

  /** Returns the pending and firing alerts. */
  open(): AlertState[] {
    return alertsFrom(this.db.prepare('SELECT state FROM alert WHERE resolved_at_ms IS NULL').pluck().all())
  }

  save(alert: AlertState, atMs: number): void {
    const state = JSON.stringify(alert)
    prepared(
      this.db,
      'INSERT OR REPLACE INTO alert (id, cluster_id, since_ms, resolved_at_ms, state) VALUES (?, ?, ?, ?, ?)',
    ).run(alert.id, alert.clusterId, alert.sinceMs, alert.resolvedAtMs, state)
    prepared(this.db, 'INSERT INTO alert_transition (alert_id, at_ms, state) VALUES (?, ?, ?)').run(
      alert.id,
      atMs,
      state,
    )
  }

  /** Returns the alerts resolved since `sinceMs`, newest first. Those that never fired are excluded. */
  resolved(clusterId: string | null, sinceMs: number, limit: number): AlertState[] {
    return alertsFrom(
      this.db
        .prepare(
          `SELECT state FROM alert WHERE resolved_at_ms >= ? AND (? IS NULL OR cluster_id = ?)
           AND iif(json_valid(state), json_extract(state, '$.firedAtMs'), NULL) IS NOT NULL ORDER BY resolved_at_ms DESC LIMIT ?`,
        )
        .pluck()
        .all(sinceMs, clusterId, clusterId, limit),
    )
  }

  /** Returns the alerts that were pending or firing at `atMs`, in their state at that time. */
  at(clusterId: string | null, atMs: number): AlertState[] {
    return alertsFrom(
      this.db
        .prepare(
          `SELECT (SELECT t.state FROM alert_transition t WHERE t.alert_id = alert.id AND t.at_ms <= @atMs ORDER BY t.at_ms DESC, t.id DESC LIMIT 1)
           FROM alert WHERE since_ms <= @atMs AND (resolved_at_ms IS NULL OR resolved_at_ms > @atMs) AND (@clusterId IS NULL OR cluster_id = @clusterId)`,
        )
        .pluck()
        .all({ atMs, clusterId }),
    ).filter((alert) => alert.phase !== 'resolved')
  }

  /** Returns the transitions until `toMs` of the alerts that were open in a range, oldest first. */
  transitions(clusterId: string, fromMs: number, toMs: number): { atMs: number; alert: AlertState }[] {
    return this.db
      .prepare<[string, number, number], { atMs: number; state: string }>(
        `SELECT t.at_ms AS atMs, t.state FROM alert JOIN alert_transition t ON t.alert_id = alert.id
         WHERE cluster_id = ? AND (resolved_at_ms IS NULL OR resolved_at_ms >= ?) AND t.at_ms <= ? ORDER BY t.id`,
      )
      .all(clusterId, fromMs, toMs)
      .flatMap(({ atMs, state }) => alertsFrom([state]).map((alert) => ({ atMs, alert })))
  }

  dropBefore(cutoffMs: number, rowsMax: number): boolean {
    const ids = this.db.prepare('SELECT id FROM alert WHERE resolved_at_ms < ? LIMIT ?').pluck().all(cutoffMs, rowsMax)
    for (const id of ids) {
      this.db.prepare('DELETE FROM alert_transition WHERE alert_id = ?').run(id)
      this.db.prepare('DELETE FROM alert WHERE id = ?').run(id)
    }
    return ids.length === rowsMax
  }

  forget(clusterId: string): void {
    this.db
      .prepare('DELETE FROM alert_transition WHERE alert_id IN (SELECT id FROM alert WHERE cluster_id = ?)')
      .run(clusterId)
  }
}

import type Database from 'better-sqlite3'

/** "QRTE": distinguishes Quorate's files from other SQLite databases. */
export const APPLICATION_ID = 0x51525445

/**
 * Entry N migrates the file from version N to N + 1. Never change a released migration. A new one needs a new format of
 * the data directory (data-directory/format.ts).
 */
export const MIGRATIONS: readonly string[] = [
  `
  CREATE TABLE document (scope TEXT NOT NULL, key TEXT NOT NULL, value TEXT NOT NULL, PRIMARY KEY (scope, key)) WITHOUT ROWID;

  CREATE TABLE series (
    id INTEGER PRIMARY KEY, cluster_id TEXT NOT NULL, node_id TEXT NOT NULL, metric TEXT NOT NULL, peer_id TEXT NOT NULL,
    UNIQUE (cluster_id, node_id, metric, peer_id)
  );
  CREATE TABLE times (id INTEGER PRIMARY KEY, to_ms INTEGER NOT NULL, data BLOB NOT NULL);
  CREATE INDEX times_by_end ON times (to_ms);
  CREATE TABLE chunk (
    id INTEGER PRIMARY KEY, series_id INTEGER NOT NULL, from_ms INTEGER NOT NULL, to_ms INTEGER NOT NULL, count INTEGER NOT NULL,
    minimum REAL, maximum REAL, last REAL, sum REAL, times_id INTEGER NOT NULL, data BLOB NOT NULL
  );
  CREATE INDEX chunk_by_series ON chunk (series_id, to_ms);
  CREATE TABLE sample_head (id INTEGER PRIMARY KEY, cluster_id TEXT NOT NULL, data BLOB NOT NULL);
  CREATE INDEX sample_head_by_cluster ON sample_head (cluster_id);

  CREATE TABLE stream (id INTEGER PRIMARY KEY, cluster_id TEXT NOT NULL, node_id TEXT NOT NULL, UNIQUE (cluster_id, node_id));
  CREATE TABLE segment (id INTEGER PRIMARY KEY, stream_id INTEGER NOT NULL, from_ms INTEGER NOT NULL, to_ms INTEGER NOT NULL, data BLOB NOT NULL);
  CREATE INDEX segment_by_stream ON segment (stream_id, from_ms);
  CREATE TABLE observation_head (id INTEGER PRIMARY KEY, stream_id INTEGER NOT NULL, at_ms INTEGER NOT NULL, data BLOB NOT NULL);
  CREATE INDEX observation_head_by_stream ON observation_head (stream_id);
  CREATE TABLE expected (cluster_id TEXT NOT NULL, at_ms INTEGER NOT NULL, data TEXT NOT NULL, PRIMARY KEY (cluster_id, at_ms)) WITHOUT ROWID;

  CREATE TABLE event (
    id INTEGER PRIMARY KEY, at_ms INTEGER NOT NULL, cluster_id TEXT, node_id TEXT, kind TEXT NOT NULL, severity TEXT NOT NULL,
    sentence TEXT NOT NULL, words TEXT NOT NULL
  );
  CREATE INDEX event_by_cluster ON event (cluster_id, id);
  CREATE INDEX event_by_time ON event (at_ms);

  CREATE TABLE alert (id TEXT PRIMARY KEY, cluster_id TEXT NOT NULL, since_ms INTEGER NOT NULL, resolved_at_ms INTEGER, state TEXT NOT NULL) WITHOUT ROWID;
  CREATE INDEX alert_by_end ON alert (resolved_at_ms);
  CREATE TABLE alert_transition (id INTEGER PRIMARY KEY, alert_id TEXT NOT NULL, at_ms INTEGER NOT NULL, state TEXT NOT NULL);
  CREATE INDEX alert_transition_by_alert ON alert_transition (alert_id, at_ms);
  `,
  `
  CREATE TABLE incident (id TEXT PRIMARY KEY, cluster_id TEXT NOT NULL, since_ms INTEGER NOT NULL, until_ms INTEGER, state TEXT NOT NULL);
  CREATE INDEX incident_by_end ON incident (until_ms);
  `,
  '',
]

/**
 * This version changes no table. A file gets it with its first downsampled rows, which earlier releases would misread.
 * Until then they can open it.
 */
export const DOWNSAMPLED_VERSION = 3

/**
 * No migration: earlier releases ignore this table, so the file keeps its version. It is created with its first row,
 * since a file on a full disk must still open.
 */
export const CREATE_ACTIVITY = `
  CREATE TABLE IF NOT EXISTS activity (
    id INTEGER PRIMARY KEY, cluster_id TEXT NOT NULL, from_ms INTEGER NOT NULL, is_sealed INTEGER NOT NULL, digest BLOB,
    data BLOB NOT NULL
  );
  CREATE INDEX IF NOT EXISTS activity_by_cluster ON activity (cluster_id, from_ms, is_sealed);
  CREATE INDEX IF NOT EXISTS activity_by_age ON activity (is_sealed, from_ms)`

export const hasActivity = (db: Database.Database): boolean =>
  db.prepare(`SELECT 1 FROM sqlite_schema WHERE name = 'activity'`).get() !== undefined

/** Tables with a `cluster_id` column. */
export const CLUSTER_TABLES = ['sample_head', 'expected', 'event', 'alert', 'incident', 'series', 'stream'] as const

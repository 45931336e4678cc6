/** Copies what can still be read from a damaged history into a new one. The damaged file stays as it is. */
import { existsSync, rmSync, statSync } from 'node:fs'
import Database from 'better-sqlite3'
import { HISTORY_LIMITS } from './limits'
import { APPLICATION_ID, CREATE_ACTIVITY, DOWNSAMPLED_VERSION } from './schema'
import { volumeOf } from './volume'

const RECORDS = ['document', 'incident', 'alert', 'alert_transition', 'event', 'expected']
const METRICS = ['stream', 'series', 'segment', 'times', 'chunk', 'observation_head', 'sample_head', 'activity']
/** The tables without a rowid, each with the first column of its key. */
const KEYS: Readonly<Record<string, string>> = { document: 'scope', alert: 'id', expected: 'cluster_id' }
const SKIPS_MAX = 1_000

/** IDs that were lost will be given out again, so nothing may still refer to them. */
const DELETE_ORPHANS = `
  DELETE FROM chunk WHERE series_id NOT IN (SELECT id FROM series) OR times_id NOT IN (SELECT id FROM times);
  DELETE FROM segment WHERE stream_id NOT IN (SELECT id FROM stream);
  DELETE FROM observation_head WHERE stream_id NOT IN (SELECT id FROM stream)`

/** Reads up to each damaged place from both sides. Returns true if there was none. */
function copyTable(from: Database.Database, to: Database.Database, table: string): boolean {
  const columns = to
    .prepare(`SELECT * FROM ${table}`)
    .columns()
    .map(({ name }) => name)
  const insert = to.prepare(`INSERT OR IGNORE INTO ${table} VALUES (${columns.map(() => '?').join()})`)
  const key = KEYS[table] ?? 'rowid'
  let lastId = 0
  const copy = (clause: string): boolean => {
    try {
      const select = from.prepare<[], unknown[]>(`SELECT ${key}, ${columns.join()} FROM ${table} ${clause}`)
      for (const [id, ...row] of select.raw().iterate()) {
        if (typeof id === 'number' && !Number.isSafeInteger(id)) continue
        insert.run(row)
        if (typeof id === 'number') lastId = Math.max(lastId, id)
      }
      return true
    } catch (error) {
      // A full disk ends the transaction.
      if (!to.inTransaction) throw error
      return false
    }
  }
  if (copy(`ORDER BY ${key}`)) return true
  for (let skips = 0, skip = 1; key === 'rowid' && skips < SKIPS_MAX && Number.isSafeInteger(skip); skips += 1) {
    const readId = lastId
    const isDone = copy(`WHERE rowid > ${readId + skip} ORDER BY rowid`)
    copy(`WHERE rowid > ${readId} AND rowid <= ${readId + skip} ORDER BY rowid DESC`)
    if (isDone) break
    skip = lastId > readId ? 1 : 2 * skip
  }
  if (key !== 'rowid') copy(`ORDER BY ${key} DESC`)
  return false
}

/** Never throws. Metrics are left out if copying them would delay polling for long, or fill the disk. */
export function salvage(file: string, to: Database.Database, nativeBinding: string | null): void {
  const byproducts = [`${file}-wal`, `${file}-shm`].filter((each) => !existsSync(each))
  let opened: Database.Database | undefined
  try {
    const from = (opened = new Database(file, { readonly: true, ...(nativeBinding !== null && { nativeBinding }) }))
    // SQLite then tolerates a truncated file, and damaged entries of the schema.
    from.unsafeMode().exec('PRAGMA writable_schema = ON; PRAGMA cell_size_check = ON; PRAGMA trusted_schema = OFF')
    if (from.pragma('application_id', { simple: true }) !== APPLICATION_ID) return
    for (const table of RECORDS) to.transaction(() => copyTable(from, to, table))()
    const roomBytes = (volumeOf(file)?.freeBytes ?? Infinity) / 3
    if (statSync(file).size > Math.min(HISTORY_LIMITS.quickCheckBytesMax, roomBytes)) return
    to.transaction(() => {
      to.exec(CREATE_ACTIVITY)
      const damaged = METRICS.filter((table) => !copyTable(from, to, table))
      if (from.pragma('user_version', { simple: true }) === DOWNSAMPLED_VERSION)
        to.pragma(`user_version = ${DOWNSAMPLED_VERSION}`)
      to.exec(DELETE_ORPHANS)
      if (damaged.includes('series')) to.exec('DELETE FROM sample_head')
      // Each row is a delta from the one before.
      if (damaged.includes('observation_head')) to.exec('DELETE FROM observation_head')
    })()
  } catch {
    // What was copied so far stays, and the notice names the file with the rest.
  } finally {
    opened?.close()
    for (const each of byproducts) rmSync(each, { force: true })
  }
}

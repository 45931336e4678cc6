import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import Database from 'better-sqlite3'
import { expect, it, onTestFinished } from 'vitest'
import { snapshotHistory } from './snapshot'

it('copies what an open database has committed to its write-ahead log, and nothing else', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'quorate-copy-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const live = new Database(path.join(folder, 'live.db'))
  live.exec('PRAGMA journal_mode = WAL; CREATE TABLE t (n); INSERT INTO t VALUES (1); BEGIN; INSERT INTO t VALUES (2)')
  await snapshotHistory(live.name, path.join(folder, 'copy.db'), null)
  const copy = new Database(path.join(folder, 'copy.db'))
  expect(copy.prepare('SELECT n FROM t').pluck().all()).toEqual([1])
  for (const db of [live, copy]) db.close()
})

/** Rewrites the files of a data directory that quote a member or a host. */
import fs from 'node:fs'
import path from 'node:path'
import { redactFields } from '#core/base'
import { OBSERVED_TEXTS } from '#core/observation'
import { AuditLog } from '../../access/audit'
import { rewriteValues } from '../../operations/journal'
import { RESULT_CHECK_KEY } from '../../operations/progress'
import { replaceFile } from '../../platform/data-directory'
import { isRecord } from '../../platform/data-directory/format'
import { stampFiles } from '../contents'
import { inJson, withRedacted } from './json'

/** The fields that quote, by file. */
const DOCUMENTS = {
  'outboxes.json': ['annotations'],
  'notices.json': ['parameters', 'localized'],
  'backup-records.json': ['detail'],
} as const

/** What a step must remember to undo its change stays exact. */
function redactRecord(record: unknown): unknown {
  if (!isRecord(record)) return record
  if (record['key'] !== RESULT_CHECK_KEY) return redactFields(record, ['message', 'result', 'results'])
  const value = inJson(withRedacted('message'))(record['value'])
  return value === null ? record : { ...record, value }
}

/** The facts and the request stay exact, since a run that continues is planned from them again. */
function redactBasis(basis: unknown): unknown {
  if (!isRecord(basis)) return basis
  const snapshot = redactFields(basis['snapshot'], [...OBSERVED_TEXTS, 'parameters'])
  return snapshot === basis['snapshot'] ? basis : { ...basis, snapshot }
}

/** No console may have them open. Throws on a disk error. */
export function redactFiles(directory: string, nowMs: () => number): void {
  const ports = { directory: { path: directory, isReadOnly: false }, nowMs, nameOf: () => null, onFailure: () => null }
  new AuditLog(ports).redactOlderEntries()
  for (const name of stampFiles(directory).keys()) {
    if (name.endsWith('.journal')) rewriteValues(path.join(directory, name), redactRecord)
    if (name.endsWith('.basis')) rewriteValues(path.join(directory, name), redactBasis)
  }
  for (const [name, fields] of Object.entries(DOCUMENTS)) {
    const file = path.join(directory, name)
    const text = fs.existsSync(file) ? inJson(withRedacted(...fields))(fs.readFileSync(file, 'utf8')) : null
    const written = text === null ? null : replaceFile(file, text)
    if (written?.ok === false) throw new Error(written.error.message)
  }
}

/** Small named documents, cached in memory with write-through. */
import { fromJson, toJson } from '#core/base'
import type { Sqlite } from './database'
import { prepared } from './statements'

/** The scope of incidents' captures. They are large, so they are not cached. */
export const CAPTURES = 'capture'

/** The scope of incidents' earlier states. They are not cached either. */
export const REVISIONS = 'revision'

/** The scope of the spans of write availability. They are many, so they are not cached. */
export const WRITES = 'writes'

/** The scope of the clusters' fingerprints, which are loaded one at a time. */
export const FINGERPRINTS = 'fingerprint'

export interface Documents {
  get(key: string): unknown
  keys(): readonly string[]
  /** Returns false if a disk error leaves the value only in memory for now; it is written as soon as possible. */
  put(key: string, value: unknown): boolean
  remove(key: string): boolean
}

export class DocumentCache {
  /** Documents by scope and key. Null marks a deleted document that may still be in the file. */
  private readonly scopes = new Map<string, Map<string, string | null>>()

  set(scope: string, key: string, value: string | null): void {
    this.scope(scope).set(key, value)
  }

  keys(scope: string): string[] {
    return [...this.scope(scope)].flatMap(([key, value]) => (value === null ? [] : [key]))
  }

  /** Loads the documents from the file. Values already in memory are newer and take precedence. */
  load(db: Sqlite): void {
    for (const { scope, key, value } of db
      .prepare<[], { scope: string; key: string; value: string }>(
        `SELECT scope, key, value FROM document WHERE scope NOT IN ('${CAPTURES}', '${REVISIONS}', '${WRITES}', '${FINGERPRINTS}')`,
      )
      .all()) {
      const known = this.scope(scope)
      if (!known.has(key)) known.set(key, value)
    }
  }

  /** Writes all documents to a newly created file. */
  saveAll(db: Sqlite): void {
    for (const [scope, documents] of this.scopes)
      for (const [key, value] of documents) saveDocument(db, scope, key, value)
  }

  read(scope: string, key: string): unknown {
    const text = this.scope(scope).get(key)
    if (text === undefined || text === null) return undefined
    try {
      return fromJson(text)
    } catch {
      return undefined
    }
  }

  private scope(name: string): Map<string, string | null> {
    const scope = this.scopes.get(name) ?? new Map<string, string | null>()
    this.scopes.set(name, scope)
    return scope
  }
}

/** Reads past the cache. Returns null if the document is missing or damaged. */
export function readDocument(db: Sqlite, scope: string, key: string): unknown {
  const select = prepared(db, 'SELECT json(value) FROM document WHERE scope = ? AND key = ? AND json_valid(value)')
  return JSON.parse((select.pluck().get(scope, key) as string | undefined) ?? 'null')
}

export function saveDocument(db: Sqlite, scope: string, key: string, value: string | null): void {
  if (value === null) prepared(db, 'DELETE FROM document WHERE scope = ? AND key = ?').run(scope, key)
  else prepared(db, 'INSERT OR REPLACE INTO document (scope, key, value) VALUES (?, ?, ?)').run(scope, key, value)
}

export { toJson as documentText }

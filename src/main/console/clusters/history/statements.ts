import type { Sqlite, Statement } from './database'

const byDatabase = new WeakMap<Sqlite, Map<string, Statement>>()

/** Compiles a statement once for each database. `sql` must be a constant. */
export function prepared(db: Sqlite, sql: string): Statement {
  const statements = byDatabase.get(db) ?? new Map<string, Statement>()
  const statement = statements.get(sql) ?? db.prepare(sql)
  byDatabase.set(db, statements.set(sql, statement))
  return statement
}

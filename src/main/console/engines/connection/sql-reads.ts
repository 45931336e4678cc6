/**
 * Recognises SQL that only reads. A read-only transaction is not enough: it allows SET GLOBAL, KILL and pg_promote().
 */

export interface SqlReads {
  /** Matches each string, quoted name and comment. Global. */
  readonly quoted: RegExp
  /** Matches the statements other than queries that affect only their own session. */
  readonly session: RegExp
  /** Matches the start of the names of functions that change something, or take a lock. */
  readonly changingFunctions: RegExp
}

const QUERY = /^[\s(]*(select|with|show)\b/
/** Also what is left of a quote or comment that the dialect does not recognise. */
const NOT_A_READ = /\b(into|insert|update|delete|merge|for share|lock in|next value)\b|['"`]|\/\*|\$\w*\$/

export function isSqlRead(sql: string, { quoted, session, changingFunctions }: SqlReads): boolean {
  // A quoted name before a parenthesis is still a function.
  const unquoted = sql
    .toLowerCase()
    .replace(quoted, (token) =>
      /^["`]\w+.$/.test(token) && changingFunctions.test(token.slice(1)) ? ` ${token.slice(1, -1)}` : ' ',
    )
  return unquoted
    .replace(/\s+/g, ' ')
    .split(';')
    .map((statement) => statement.trim())
    .every(
      (statement) =>
        (statement === '' || QUERY.test(statement) || session.test(statement)) &&
        !NOT_A_READ.test(statement) &&
        !statement.match(/\b\w+ ?\(/g)?.some((call) => changingFunctions.test(call)),
    )
}

/** SQL expressions with which the server keeps its secrets to itself. What they return is redacted as usual. */
import { CHECKSUM_DIGITS, SECRET_NAME, SECRET_STATEMENT, SWITCH } from '../../readiness/withheld'

export const isSecret = (name: string, value: string): string =>
  `(LOWER(${name}) RLIKE '${SECRET_NAME}$' AND LOWER(IFNULL(${value}, '')) NOT RLIKE '${SWITCH}')`

export const withheldValue = (value: string): string =>
  `CONCAT('?~', LEFT(SHA2(${value}, 256), ${CHECKSUM_DIGITS}), '~')`

/** The first characters of a session's statement. */
export function statementWithheld(column: string, charactersMax: number): string {
  const excerpt = `LEFT(${column}, ${charactersMax})`
  const beforeStrings = `SUBSTRING_INDEX(SUBSTRING_INDEX(${excerpt}, '''', 1), '"', 1)`
  return `IF(LOWER(${excerpt}) RLIKE '${SECRET_STATEMENT}', LEFT(${column}, CHAR_LENGTH(${beforeStrings}) + 1), ${excerpt})`
}

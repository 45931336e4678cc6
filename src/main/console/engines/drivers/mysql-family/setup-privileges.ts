/** Compares GRANT statements with what SHOW GRANTS prints. Pure. */
import type { Account } from '../../setup'

interface Privilege {
  readonly name: string
  /** Empty for all. */
  readonly columns: readonly string[]
  readonly object: string
}

/** The privileges into which SUPER was split, as far as it still includes them. */
const PART_OF_SUPER = /^(SYSTEM_VARIABLES|REPLICATION_SLAVE|GROUP_REPLICATION|CONNECTION)_ADMIN$|^REPLICATION CLIENT$/

function privilegesIn(statement: string): Privilege[] {
  const [, list = '', object = ''] = /^GRANT (.+?) ON (\S+) TO /.exec(statement.replace(/[`"\\]/g, '')) ?? []
  return Array.from(list.matchAll(/(\w[\w ]*\w)(?: \(([^)]*)\))?/g), ([, name = '', columns]) => ({
    name,
    columns: columns?.split(/, ?/) ?? [],
    object,
  }))
}

const covers = (held: Privilege, { name, columns, object }: Privilege): boolean =>
  ['*.*', object.replace(/\..*/, '.*'), object].includes(held.object) &&
  ([name, 'ALL PRIVILEGES'].includes(held.name) || (held.name === 'SUPER' && PART_OF_SUPER.test(name))) &&
  (held.columns.length === 0 || (columns.length > 0 && columns.every((each) => held.columns.includes(each))))

export function areHeld(statements: readonly string[], shown: readonly string[]): boolean {
  const held = shown.flatMap(privilegesIn)
  return statements.flatMap(privilegesIn).every((wanted) => held.some((each) => covers(each, wanted)))
}

/** `shown` are the rows of SHOW GRANTS for an account. One without an object gives it a role. */
export function compareGrants(statements: readonly string[], shown: readonly string[]): Account {
  const own = statements.flatMap(privilegesIn)
  const held = shown.flatMap(privilegesIn).filter(({ name }) => name !== 'USAGE')
  const isOwn = (privilege: Privilege): boolean => own.some((each) => covers(each, privilege))
  return {
    hasSetupGrants: held.some(isOwn),
    hasOtherRights: !held.every(isOwn) || shown.some((row) => !row.includes(' ON ') || row.includes('GRANT OPTION')),
  }
}

/** What differs between MariaDB and MySQL when a member gets a new copy of the leader. */
import { t, type Translations } from '#core/base'
import type { Explanation } from '#contract/plans'
import type { Target } from '#console/operations/repair/hook'
import type { SqlContext } from '../control'
import type { SqlStep } from '../dialect'
import type { Source } from '../follow'
import type { Installation } from '../installation'
import type { RepairDialect } from '../repair-dialect'
import { queryColumn, type Member } from '../state'

export interface Rebuild {
  readonly dialect: RepairDialect
  readonly target: Target
  readonly installation: Installation
  readonly leader: Member
  readonly source: Source
}

/** What a copy must know of the leader. It is stored with the plan. */
export interface Donor {
  readonly bytes: number
}

export interface CopyMethod {
  /** Names the tool. */
  readonly summary: Translations
  readonly warnings: readonly Translations[]
  /** Resolves to what it would not copy exactly, or null. */
  whyInexact(this: void, context: SqlContext): Promise<Explanation | null>
  readonly prepare?: SqlStep
  /** Starts the leader's side of a script, and resolves to the secret lines that the script needs. */
  connect?(this: void, context: SqlContext): Promise<string>
  /** Ends what a script may have left on the leader, where its host can no longer do that. */
  release?(this: void, context: SqlContext): Promise<unknown>
  /** Fills "$new". It can use all of `shell.ts`, and has the member's own arguments in "$@". */
  readonly script: string
  /** Tries what can fail in `script`, with little space. */
  readonly rehearsal: string
}

export interface Copier<Facts extends Donor = Donor> {
  /** Of the login for changes, on the leader. */
  readonly privileges: readonly string[]
  /** Has a column `item` with each account, a tab, and a checksum of its password. */
  readonly accounts: string
  /** Shows every replication channel. */
  readonly channels: string
  readDonor(context: SqlContext, rebuild: Rebuild): Promise<Facts>
  methodOf(rebuild: Rebuild, donor: Facts): CopyMethod
}

export const FROM_BACKUP = t`Copy the member’s binary logs to a safe place, restore a physical backup of the leader by hand, and then rejoin the member.`

export const USERS_OWN = "TABLE_SCHEMA NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')"

/** Lists the tables that are outside the data directory, or for which the condition `isCopied` does not hold. */
export const tablesUnless = (isCopied: string): string =>
  `SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) FROM information_schema.TABLES WHERE ${USERS_OWN} AND TABLE_TYPE <> 'VIEW'
  AND (NOT IFNULL(${isCopied}, FALSE) OR CREATE_OPTIONS LIKE '%DIRECTORY%') LIMIT 5`

/** The settings that shape the data files, with their defaults. */
const FORMAT = {
  innodb_page_size: '16384',
  innodb_data_file_path: 'ibdata1:12M:autoextend',
  lower_case_table_names: '0',
}

/** Null if the member's server would start on a physical copy of the leader's files. */
export async function whyOtherFormat(
  context: SqlContext,
  { target: { member }, installation: { options }, leader }: Rebuild,
): Promise<Translations | null> {
  for (const [variable, usual] of Object.entries(FORMAT)) {
    const own = (options[variable]?.value ?? usual).replace(/^(\d+)k$/i, (_, count) => String(Number(count) * 1_024))
    if (own !== (await queryColumn(context.control(leader.id), `SELECT @@${variable}`))[0])
      return t`${member.name} and ${leader.name} differ in ${variable}.`
  }
  return null
}

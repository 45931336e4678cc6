/** Resolves the value that a new session gets for a setting which databases and roles may override. Pure. */
import type { Status } from './queries'

type Name = Status['settings'][number]['name']

const BUILT_IN: Readonly<Record<Name, string>> = { default_transaction_read_only: 'off', synchronous_commit: 'on' }
/** Values of pg_settings.source that override the server's own. */
const OVERRIDING_SOURCES = ['global', 'database', 'user', 'database user', 'client', 'session']

/**
 * Returns undefined if the monitoring session overrides the setting: pg_monitor cannot read the server's value then.
 */
export const serverSetting = ({ settings }: Status, name: Name): Status['settings'][number] | undefined =>
  settings.find((each) => each.name === name && !OVERRIDING_SOURCES.includes(each.source))

/** A null `role` means any role without its own override. */
export function effectiveSetting(status: Status, name: Name, database: string, role: string | null = null): string {
  const override = (inDatabase: string | null, forRole: string | null): string | undefined =>
    status.overrides.find((each) => each.name === name && each.database === inDatabase && each.role === forRole)?.value
  return (
    override(database, role) ??
    override(null, role) ??
    override(database, null) ??
    override(null, null) ??
    serverSetting(status, name)?.value ??
    BUILT_IN[name]
  )
}

/** The databases that applications write to. */
export const applicationDatabases = ({ databases }: Status): string[] =>
  databases.length === 0 ? ['postgres'] : databases.map(({ name }) => name)

/** An override retains the spelling in which it was set. */
export const isOff = (value: string): boolean => /^(of|f|n|0)/.test(value)

/** The value that a new session gets for a setting which databases and roles may override. Pure. */
import type { Status } from './questions'

type Name = Status['settings'][number]['name']

const BUILT_IN: Readonly<Record<Name, string>> = { default_transaction_read_only: 'off', synchronous_commit: 'on' }
/** Values of pg_settings.source that override the server's own. */
const OVERRIDING = ['global', 'database', 'user', 'database user', 'client', 'session']

/** Undefined if the monitoring session overrides it. pg_monitor cannot read it then. */
export const serverSetting = ({ settings }: Status, name: Name): Status['settings'][number] | undefined =>
  settings.find((each) => each.name === name && !OVERRIDING.includes(each.source))

/** `role` null: any role without a value of its own. */
export function settingFor(status: Status, name: Name, database: string, role: string | null = null): string {
  const set = (inDatabase: string | null, forRole: string | null): string | undefined =>
    status.overrides.find((each) => each.name === name && each.database === inDatabase && each.role === forRole)?.value
  return (
    set(database, role) ??
    set(null, role) ??
    set(database, null) ??
    set(null, null) ??
    serverSetting(status, name)?.value ??
    BUILT_IN[name]
  )
}

/** The databases that applications write to. */
export const databasesOf = ({ databases }: Status): string[] =>
  databases.length === 0 ? ['postgres'] : databases.map(({ name }) => name)

/** An override keeps the spelling in which it was given. */
export const isOff = (value: string): boolean => /^(of|f|n|0)/.test(value)

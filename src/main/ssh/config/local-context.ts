import { homedir, hostname, userInfo } from 'node:os'

/** The local user and machine for which a configuration is resolved. */
export interface LocalContext {
  /** The home folder from the passwd database. `ssh` uses HOME only for Include. */
  readonly home: string
  readonly user: string
  readonly uid: number
  /** The output of `hostname`. */
  readonly machine: string
  readonly environment: Readonly<Record<string, string | undefined>>
}

/** The folder of the system's ssh_config and known hosts. */
export const SYSTEM_FOLDER =
  process.platform === 'win32' ? `${process.env['ProgramData'] ?? 'C:/ProgramData'}/ssh` : '/etc/ssh'

/** Returns the context of this process. */
export function localContext(): LocalContext {
  const common = { machine: hostname(), environment: process.env }
  try {
    const { homedir: home, username: user, uid } = userInfo()
    return { home, user, uid, ...common }
  } catch {
    // The user has no passwd entry, as in some containers.
    return { home: homedir(), user: process.env['USER'] ?? '', uid: process.getuid?.() ?? -1, ...common }
  }
}

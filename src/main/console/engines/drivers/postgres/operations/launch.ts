/** What a container's command and entrypoint do to a server at each start. Pure. */
import { roleInEnvironment, type LaunchReader } from '#console/operations/deployment'

const MARKER = 'PG_VERSION'
const BITNAMI_DIRECTORY = '/bitnami/postgresql/data'
const GUARDED = /\bif\s[^\n;]*[^]*?\bfi\b|(?:\[|\btest)\s[^\n;]*?(?:&&|\|\|)\s*(?:\{[^}]*\}|\([^)]*\)|[^\n;]*)/g

/** A promotion removes the signal file, so a test for that protects no primary. */
const unguarded = (script: string): string =>
  script.replace(GUARDED, (block) => (/^[^\n;]*standby\.signal/.test(block) ? block : ''))

export const readLaunch: LaunchReader = (startup) => {
  const { script, environment } = startup
  const role = roleInEnvironment(startup, 'POSTGRESQL')
  const named = role
    ? (environment.get('POSTGRESQL_DATA_DIR') ?? BITNAMI_DIRECTORY)
    : (/\bpostgres -D\s*['"]?(\/[^\s;'"]+)/.exec(script)?.[1] ?? environment.get('PGDATA'))
  if (named === undefined) return { options: '' }
  const dataDirectory = named.replace(/\/+$/, '')
  const deletions = unguarded(script).match(/\brm\s+-[^\n;&|]*|\bfind\s[^\n;&|]*-delete/g) ?? []
  const erases = deletions
    .flatMap((command) => command.replace(/['"]/g, '').split(/\s+/))
    .some((word) => word.startsWith('/') && `${dataDirectory}/`.startsWith(word.replace(/[/*]*$/, '/')))
  const copies = role ? role.source !== null : script.includes('pg_basebackup')
  return {
    options: `PGDATA='${dataDirectory}'`,
    dataDirectory,
    ...(role && { role }),
    ...(erases && { erasesDespite: MARKER }),
    ...(!erases && /\buntil\s[^\n;]*pg_basebackup/.test(unguarded(script)) && { copiesDespite: MARKER }),
    ...(!copies && { initialisesWithout: MARKER }),
  }
}

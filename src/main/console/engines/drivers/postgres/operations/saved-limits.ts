/** The limits that a server would have after a restart. */
import { shellQuote } from '#main/ssh/shell'
import type { ClusterSnapshot } from '#console/operations/verb'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import { CAPACITY_SETTINGS } from '../queries'
import { asOwner, hostOf, runWithPreamble } from './host'
import type { Member, PgContext, Server } from './server'

const HOST_TIMEOUT_MS = 3_000
export type Limits = Server['settings']

/** Only a superuser may read pg_file_settings. */
export const readFiles = (configFile: string): string =>
  asOwner(
    `for name in ${CAPACITY_SETTINGS.join(' ')}; do echo $name=$(postgres -C $name -c config_file=${shellQuote(configFile)}); done`,
  )

/** A limit that the host does not tell is taken to stay. */
export async function limitsAfterRestart(
  context: PgContext,
  { services }: ClusterSnapshot,
  member: Member,
): Promise<Limits> {
  const [service, { settings, fixed, versionNumber }] = [services[member.id], member.server]
  if (service === undefined) return settings
  const host = hostOf(member, { pgdata: settings.data_directory ?? '', ...service }, versionNumber)
  const asked = runWithPreamble(context, host, readFiles(settings.config_file ?? '')).catch(() => null)
  const output = (await withTimeoutOr(asked, HOST_TIMEOUT_MS, null))?.output ?? ''
  const pending = CAPACITY_SETTINGS.flatMap((name) => {
    const value = new RegExp(`^${name}=(\\d{1,10})$`, 'm').exec(output)?.[1]
    return value === undefined || fixed.includes(name) ? [] : [[name, value] as const]
  })
  return { ...settings, ...Object.fromEntries(pending) }
}

/** Reads users and roles. Only root may list them, but the metrics tell anyone that they have changed. */
import * as v from 'valibot'
import { t } from '#core/base'
import { DeniedError } from '../../connection/denial'
import type { ControlConfig } from '../../engine'
import { matchingLines } from '../../polling/text'
import type { MemberSource, Sheet } from '../../readiness'
import { ACCESS, listingOf, type CatalogObject } from '../../readiness/catalog'
import { DENIED, isRejection, rootGrantFor, type EtcdControl } from './operations/control'

/** Of users, and of roles. Each takes a request, which etcd passes through its Raft log. */
const NAMES_MAX = 25
const AUTH_REVISION = 'auth revision'
const AUTH_CHANGES = `AuthEnable AuthDisable UserDelete UserChangePassword UserRevokeRole RoleDelete RoleGrantPermission
  RoleRevokePermission`.split(/\s+/)
const AUTH_SERIES = /(?:etcd_debugging_auth_revision |grpc_server_handled_total\{grpc_code="OK",).*/y

const namesSchema = v.object({ names: v.array(v.string()) })
const roleSchema = v.object({
  perm: v.array(v.object(v.entriesFromList(['permType', 'key', 'range_end'], v.string()))),
})

export function noteAuthMetrics(metrics: string, sheet: Sheet): void {
  const lines = matchingLines(metrics, AUTH_SERIES).join('\n')
  const valueOf = (series: string): number => Number(new RegExp(`^${series} (\\S+)`, 'm').exec(lines)?.[1] ?? 0)
  sheet.note(AUTH_REVISION, valueOf('etcd_debugging_auth_revision'))
  for (const method of AUTH_CHANGES)
    sheet.commands.set(method, valueOf(`grpc_server_handled_total\\{grpc_code="OK",grpc_method="${method}",\\S+`))
}

export async function readCatalog(
  { control, access, isLeader }: MemberSource<EtcdControl, ControlConfig>,
  sheet: Sheet,
  settings: Sheet,
): Promise<void> {
  if (!isLeader) return
  const revision = Number(settings.facts.get(AUTH_REVISION))
  if (revision > 0) sheet.catalog.set('auth', listingOf('access', [['auth store', [`revision ${revision}`]]]))
  // The first revision has no user and no role.
  if (!(revision > 1) && access.monitoringAuth === null) return
  async function list(type: 'user' | 'role', describe: (name: string) => Promise<string[]>): Promise<void> {
    const { names } = await control.read(`${type}List`, {}, namesSchema).catch((error: unknown) => {
      throw isRejection(error, DENIED) ? new DeniedError(t`Only the root role may list users and roles.`) : error
    })
    const objects: CatalogObject[] = []
    for (const name of names.slice(0, NAMES_MAX)) objects.push([`${type} ${name}`, await describe(name)])
    sheet.catalog.set(type, listingOf('access', objects, names.length > NAMES_MAX))
  }
  await sheet.attempt({ ...ACCESS, grant: rootGrantFor(access.monitoringAuth?.user) }, async () => {
    await list('user', async (name) => {
      const { names } = await control.read('userGet', { name }, namesSchema)
      return names.map((role) => `role ${role}`)
    })
    await list('role', async (name) => {
      const { perm } = await control.read('roleGet', { name }, roleSchema)
      return perm.map(({ permType, key, range_end: end }) => `${permType} ${end ? `[${key}, ${end})` : key}`)
    })
  })
}

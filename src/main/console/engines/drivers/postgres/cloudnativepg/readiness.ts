/** Reads an instance for the readiness checks of PostgreSQL. */
import { localize } from '#core/base'
import type { ControlConfig } from '#console/engines/engine'
import { ALL_SETTINGS, listOf, type MemberSource, type Sheet } from '#console/engines/readiness'
import type { PostgresControl } from '../operations/control'
import { readServer } from '../readiness/read'
import { lacksLogin, MANAGER } from './address'
import { instanceAt } from './cluster'
import { loginOffer, noteReference } from './fixes'
import { isOperatorSlot } from './resources'

/** Any other server is only read. */
export async function readInstance(source: MemberSource<PostgresControl, ControlConfig>, sheet: Sheet): Promise<void> {
  const { control, endpoint, access, observation, isLeader } = source
  const instance = await instanceAt(endpoint, access)
  const resource = instance?.cluster.view.lastResource
  if (instance && lacksLogin(access)) {
    const { reason, grant } = loginOffer(instance.cluster.reference, resource?.spec.managed.roles)
    sheet.gaps.push({ ...ALL_SETTINGS, code: 'no-login', grant, ...localize({ reason }) })
    const [group] = observation.groups
    if (isLeader && !resource?.isReplica && !group?.waitsFor) sheet.note('synchronous_standby_names', '')
    sheet.note('senders', group?.peers.map(({ id }) => id).join(', ') ?? '')
  } else await readServer(control, sheet, source)
  if (instance === null && observation.extras['manager'] !== MANAGER) return
  const cluster = sheet.setting('cluster_name')?.value ?? ''
  noteReference(sheet, instance?.cluster.reference ?? { context: '', namespace: '', cluster })
  if (instance) sheet.note('standby name', instance.name)
  // The operator copies the primary's slots to the standbys, and advances them there.
  const unused = isLeader ? listOf(sheet.facts.get('unused_slots')) : []
  sheet.note('unused_slots', unused.filter((slot) => !isOperatorSlot(resource, slot)).join(', '))
}

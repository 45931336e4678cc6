/** What the stop of the primary destroys. The REST API does not show it, so it is read with the database login. */
import type { ClusterSnapshot } from '../../../../operations/verb'
import { splitEndpoint } from '../../../connection/transport'
import type { ConnectionConfig } from '../../../engine'
import { readCasualties, type Casualties } from '../../postgres/operations/casualties'
import { databaseAccess } from '../database'

export const UNCHECKED: Casualties = { unlogged: null, transactions: null }

/** The address that the member's polls use. */
export const databaseOf = ({ moment }: ClusterSnapshot, memberId: string): string | undefined =>
  moment.observations.find(({ nodeId }) => nodeId === memberId)?.clientAddress

export async function casualtiesAt(address: string | undefined, access: ConnectionConfig): Promise<Casualties> {
  const { dbAuth, tunnels } = access
  if (address === undefined || dbAuth === undefined) return UNCHECKED
  const [{ PostgresControl }, login] = await Promise.all([
    import('../../postgres/operations/control'),
    databaseAccess(access, dbAuth),
  ])
  const tunnel = tunnels?.open(splitEndpoint(address)) ?? null
  const control = new PostgresControl(address, { ...login, tunnel, monitoringAuth: dbAuth, replication: null })
  try {
    return await readCasualties(control)
  } finally {
    control.close()
    tunnel?.close()
  }
}

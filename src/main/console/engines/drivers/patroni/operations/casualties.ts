/** What the stop of the primary destroys. The REST API does not show it, so it is read with the database login. */
import type { ClusterSnapshot } from '#console/operations/verb'
import type { Casualties } from '../../postgres/operations/casualties'

export const UNCHECKED: Casualties = { unlogged: null, transactions: null }

/** The address that the member's polls use. */
export const databaseOf = ({ moment }: ClusterSnapshot, memberId: string): string | undefined =>
  moment.observations.find(({ nodeId }) => nodeId === memberId)?.clientAddress

/**
 * A member that has never responded has its address for an id. Its first response, which a run may bring about,
 * replaces that with the engine's own id. Pure.
 */
import type { ClusterMoment, ExpectedMember } from '#core/observation'

/** A longer address is cut at its start. */
const ID_CHARACTERS_MAX = 64

export const idOfAddress = (endpoint: string): string => endpoint.slice(-ID_CHARACTERS_MAX)

export const isKnownByAddress = ({ id, endpoint }: Pick<ExpectedMember, 'id' | 'endpoint'>): boolean =>
  id !== '' && id === idOfAddress(endpoint)

/** Returns the id that a member of a plan has at a later moment. */
export function currentIdOf({ expected }: Pick<ClusterMoment, 'expected'>, id: string): string {
  if (expected.some((member) => member.id === id)) return id
  return expected.find(({ endpoint }) => isKnownByAddress({ id, endpoint }))?.id ?? id
}

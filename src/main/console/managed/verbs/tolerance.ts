/** How many failures a managed cluster tolerates with other members. Pure. */
import type { MemberKind } from '#managed/core/machine'
import { quorumSizeOf } from '#core/observe'
import { PROTOCOLS } from '#managed/core/protocols'
import type { ClusterFile } from '../cluster-file'

export interface Member {
  readonly id: string
  readonly kind: MemberKind
  readonly isResponding: boolean
}

/** Negative if writes stop. Null if it also depends on who lies. */
export function toleranceOf(
  { protocol, options = {} }: Pick<ClusterFile, 'protocol' | 'options'>,
  members: readonly Member[],
): number | null {
  const { copiesMin, configurationGroup, toleratesByzantine } = PROTOCOLS[protocol]
  if (toleratesByzantine) return null
  const voters = members.filter(({ kind }) => kind !== 'learner' || configurationGroup)
  const responding = voters.filter(({ isResponding }) => isResponding)
  if (copiesMin !== undefined) return responding.length - copiesMin(options, voters.length)
  const spareCopies = responding.filter(({ kind }) => kind !== 'witness').length - 1
  return Math.min(spareCopies, responding.length - quorumSizeOf('majority', voters.length))
}

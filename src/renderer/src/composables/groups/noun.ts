import type { GroupKind } from '../../../../core/observation'
import { takesWrites, type GroupTotals } from '../../../../core/observe'

/**
 * What the groups of a cluster are called: by their kind, if the cluster is made of one. Consumers go with their
 * streams.
 */
export function kindOf({ kinds }: GroupTotals): GroupKind {
  const [first] = kinds
  return first !== undefined && takesWrites(first.kind) ? first.kind : 'data'
}

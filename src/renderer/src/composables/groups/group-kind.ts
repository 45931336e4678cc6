import type { GroupKind } from '#core/observation'
import { isWritableKind, type GroupTotals } from '#core/observe'

/**
 * Returns the kind that a cluster's groups are labelled with, if the cluster consists of one kind. Consumers count with
 * their streams.
 */
export function displayedGroupKind({ kinds }: GroupTotals): GroupKind {
  const [first] = kinds
  return first !== undefined && isWritableKind(first.kind) ? first.kind : 'data'
}

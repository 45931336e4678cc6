import type { GroupKind } from '#core/observation'
import { isWritableKind, type GroupTotals } from '#core/observe'

const DISPLAYED_KINDS = ['data', 'shard', 'partition', 'queue', 'stream', 'consumer'] as const satisfies GroupKind[]
export type DisplayedKind = (typeof DISPLAYED_KINDS)[number]

/**
 * Returns the kind that a cluster's groups are labelled with, if the cluster consists of one kind. Consumers count with
 * their streams.
 */
export function displayedGroupKind({ kinds }: GroupTotals): DisplayedKind {
  const [first] = kinds
  return DISPLAYED_KINDS.find((kind) => kind === first?.kind && isWritableKind(kind)) ?? 'data'
}

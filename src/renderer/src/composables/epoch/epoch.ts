/** Formats epochs and derives the number that selects their hue. Pure. */
import type { Epoch } from '#core/observation'

/** Formats an epoch in its protocol's notation: a plain number, or a ballot with its owner. */
export const formatEpoch = (epoch: Pick<Epoch, 'value' | 'label'>): string => epoch.label ?? String(epoch.value)

/** Returns the increasing number that selects the hue, ignoring a ballot's owner. */
export function epochNumber(epoch: Pick<Epoch, 'value' | 'label'>): bigint {
  const leading = /^\d+/.exec(epoch.label ?? '')?.[0]
  return leading === undefined ? epoch.value : BigInt(leading)
}

/** Parses that number from a formatted epoch, as in a matrix cell; null if the text is not an epoch. */
export function parseEpochNumber(text: string): bigint | null {
  const leading = /^(\d+)(?:\.|$)/.exec(text)?.[1]
  return leading === undefined ? null : BigInt(leading)
}

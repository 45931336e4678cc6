/** Orders the versions of a conflict stably, and explains which one won. Pure. */
import type { ConflictView, VersionView } from '#contract/conflicts'

type Translate = (key: string, parameters: Readonly<Record<string, string | number>>) => string

/** Orders versions so that those already shown keep their position and number; new ones follow, oldest first. */
export function inStableOrder(shown: readonly VersionView[], now: readonly VersionView[]): readonly VersionView[] {
  const fresh = now
    .filter(({ id }) => !shown.some((each) => each.id === id))
    .sort((one, other) => one.atMs - other.atMs)
  return [...shown.flatMap(({ id }) => now.filter((each) => each.id === id)), ...fresh]
}

export function valueText({ value }: VersionView, translate: Translate): string {
  if (value === null || value.bytes === 0)
    return translate(value === null ? 'conflicts.deleted' : 'conflicts.empty', {})
  return `${value.isText ? '' : '0x'}${value.text}${value.isWhole ? '' : '…'}`
}

/**
 * Explains the outcome of a conflict. Version stamps decide, not wall clocks: the winner may have been written first.
 */
export function resolutionText(
  { outcome, versions, winner, nodeIds }: ConflictView,
  translate: Translate,
  span: (ms: number) => string,
): string {
  if (winner === null)
    return translate('conflicts.verdicts.open', { versions: versions.length, names: nodeIds.join(', ') })
  const aheadMs = winner.atMs - Math.max(...versions.filter(({ id }) => id !== winner.id).map(({ atMs }) => atMs))
  return translate(`conflicts.verdicts.${outcome === 'later-stamp' && aheadMs < 0 ? 'against-clocks' : outcome}`, {
    name: winner.nodeId,
    versions: versions.length,
    span: span(Math.abs(aheadMs)),
  })
}

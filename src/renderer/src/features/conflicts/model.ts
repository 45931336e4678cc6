/** Orders the versions of a conflict stably, and explains which one won. */
import type { ConflictView, VersionView } from '#contract/conflicts'
import { t } from '#core/base'
import { labelIn, tr } from '../../ui/i18n'

const conflictVerdictLabels = ({ versions, name, span }: { versions: number; name: string; span: string }) => ({
  joined: t`${versions} versions were merged at ${name}`,
  'higher-name': t`${name} won: the timestamps are equal, and its name sorts higher`,
  'later-stamp': t`${name} won: higher timestamp, written ${span} later`,
})

/** Orders versions so that those already shown keep their position and number; new ones follow, oldest first. */
export function inStableOrder(shown: readonly VersionView[], now: readonly VersionView[]): readonly VersionView[] {
  const fresh = now
    .filter(({ id }) => !shown.some((each) => each.id === id))
    .sort((one, other) => one.atMs - other.atMs)
  return [...shown.flatMap(({ id }) => now.filter((each) => each.id === id)), ...fresh]
}

export function valueText({ value }: VersionView): string {
  if (value === null || value.bytes === 0) return value === null ? tr`deleted` : tr`empty`
  return `${value.isText ? '' : '0x'}${value.text}${value.isWhole ? '' : '…'}`
}

/**
 * Explains the outcome of a conflict. Version stamps decide, not wall clocks: the winner may have been written first.
 */
export function resolutionText(
  { outcome, versions, winner, nodeIds }: ConflictView,
  span: (ms: number) => string,
): string {
  if (winner === null || outcome === 'open') return tr`${versions.length} versions, on ${nodeIds.join(', ')}`
  const aheadMs = winner.atMs - Math.max(...versions.filter(({ id }) => id !== winner.id).map(({ atMs }) => atMs))
  return outcome === 'later-stamp' && aheadMs < 0
    ? tr`${winner.nodeId} won: higher timestamp, though written ${span(Math.abs(aheadMs))} earlier by wall clock`
    : labelIn(
        conflictVerdictLabels({ versions: versions.length, name: winner.nodeId, span: span(Math.abs(aheadMs)) }),
        outcome,
      )
}

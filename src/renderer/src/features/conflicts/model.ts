/** Versions in an order that holds still, and why one of them won. Pure. */
import type { ConflictView, VersionView } from '../../../../contract/conflicts'

type Say = (key: string, parameters: Readonly<Record<string, string | number>>) => string

/** Versions that were shown keep their order, and so their numbers; new ones follow, oldest first. */
export function inSteadyOrder(shown: readonly VersionView[], now: readonly VersionView[]): readonly VersionView[] {
  const fresh = now
    .filter(({ id }) => !shown.some((each) => each.id === id))
    .sort((one, other) => one.atMs - other.atMs)
  return [...shown.flatMap(({ id }) => now.filter((each) => each.id === id)), ...fresh]
}

export function valueText({ value }: VersionView, say: Say): string {
  if (value === null || value.bytes === 0) return say(value === null ? 'conflicts.deleted' : 'conflicts.empty', {})
  return `${value.isText ? '' : '0x'}${value.text}${value.isWhole ? '' : '…'}`
}

/** Stamps decide, not clocks: the version that wins may have been written first. */
export function verdictOf(
  { outcome, versions, winner, nodeIds }: ConflictView,
  say: Say,
  span: (ms: number) => string,
): string {
  if (winner === null) return say('conflicts.verdicts.open', { versions: versions.length, names: nodeIds.join(', ') })
  const aheadMs = winner.atMs - Math.max(...versions.filter(({ id }) => id !== winner.id).map(({ atMs }) => atMs))
  return say(`conflicts.verdicts.${outcome === 'later-stamp' && aheadMs < 0 ? 'against-clocks' : outcome}`, {
    name: winner.nodeId,
    versions: versions.length,
    span: span(Math.abs(aheadMs)),
  })
}

/**
 * Reference model of the CRDTs: the value that a key must have after a list of updates, computed without the production
 * merge. The list is in causal order.
 *
 * A dot is an update's (writer, number). An update's `after` is the version vector of its causes, `stamp` its
 * timestamp, and a null `change` purges a tombstone. A write's `seen` is the context that its client supplied, if any.
 */
import { toHex } from '#core/base'
import { covers, dotText, EMPTY_VECTOR, join, type Vector } from '#managed/core/clock'
import type { ConflictPolicy } from '#managed/core/replication/keys'
import type { Update } from '#managed/core/replication/multi-primary'

export const countAfter = (updates: readonly Update[]): number =>
  updates.reduce((sum, { change }) => sum + (change?.kind === 'add' ? change.delta : 0), 0)

/** Returns the elements with an add that no removal of them had seen, in hexadecimal. */
export function elementsAfter(updates: readonly Update[]): string[] {
  const removed = new Map<string, Vector>()
  const elements = new Set<string>()
  for (const { change, dot, after } of [...updates].reverse()) {
    if (change?.kind !== 'set-add' && change?.kind !== 'set-remove') continue
    const element = toHex(change.value)
    const seen = removed.get(element) ?? EMPTY_VECTOR
    if (change.kind === 'set-remove') removed.set(element, join(seen, after))
    else if (!covers(seen, dot)) elements.add(element)
  }
  return [...elements].sort()
}

/** Returns the dots of the values that no write has replaced; under `last-write` only that of the winner. */
export function valuesAfter(updates: readonly Update[], policy: ConflictPolicy): string[] {
  const replaced = updates
    .map(({ change, after }) => (change?.kind === 'write' ? change.seen : null) ?? after)
    .reverse()
  const surviving = updates
    .filter(({ change, dot }) => change !== null && !replaced.some((seen) => covers(seen, dot)))
    .sort((one, other) => other.stamp - one.stamp || (other.dot.writer > one.dot.writer ? 1 : -1))
  return surviving
    .slice(0, policy === 'last-write' ? 1 : undefined)
    .filter(({ change }) => change?.kind === 'write' && change.value !== null)
    .map(({ dot }) => dotText(dot))
    .sort()
}

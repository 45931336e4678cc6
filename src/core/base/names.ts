/** How the names of clusters and members are compared, in every look-up and uniqueness check. */
import { escapeControls } from './printable'

/** Folds letter case, Unicode composition and white space. A control character equals the escape that displays it. */
export const nameKey = (name: string): string =>
  escapeControls(name.trim().replace(/\s+/g, ' ')).normalize('NFD').toUpperCase().toLowerCase().normalize('NFC')

export const isSameName = (one: string, other: string): boolean => one === other || nameKey(one) === nameKey(other)

/**
 * Whether `typed` confirms a destructive action. Stricter than a look-up: only Unicode composition may differ, which
 * nobody can see.
 */
export const confirmsName = (typed: string, name: string): boolean => typed.normalize('NFC') === name.normalize('NFC')

/** Returns the items that have the typed name. Exact matches hide the others, since engines tell `a` from `A`. */
export function filterByName<Item>(
  items: readonly Item[],
  typed: string,
  namesOf: (item: Item) => readonly string[],
): Item[] {
  const exact = items.filter((item) => namesOf(item).includes(typed))
  return exact.length > 0 ? exact : items.filter((item) => namesOf(item).some((name) => isSameName(name, typed)))
}

/** An id takes precedence over a name. */
export const lookUpCluster = <Cluster extends { readonly id: string; readonly name: string }>(
  clusters: readonly Cluster[],
  name: string | null | undefined,
): Cluster | undefined =>
  name === null || name === undefined
    ? undefined
    : (clusters.find((each) => each.id === name) ?? filterByName(clusters, name, (each) => [each.name, each.id])[0])

const EDITS_MAX = 2

/** Whether at most `edits` insertions, deletions, replacements or swaps turn one text into the other. */
function isWithin(edits: number, one: string, other: string): boolean {
  if (one === other) return true
  if (one[0] === other[0]) return isWithin(edits, one.slice(1), other.slice(1))
  if (edits === 0) return false
  const skips = [[1, 0], [0, 1], [1, 1], ...(one[0] === other[1] && one[1] === other[0] ? [[2, 2]] : [])]
  return skips.some(([here, there]) => isWithin(edits - 1, one.slice(here), other.slice(there)))
}

/** Returns the name that `typed` most likely misspells, if any. */
export function closestName(typed: string, names: Iterable<string>): string | undefined {
  const [folded, all] = [typed.toLowerCase(), [...names]]
  for (let edits = 0; edits <= Math.min(EDITS_MAX, typed.length / 3); edits++) {
    const similar = all.find((each) => isWithin(edits, folded, each.toLowerCase()))
    if (similar !== undefined) return similar
  }
  return undefined
}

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

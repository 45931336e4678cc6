/** Delta debugging (Zeller and Hildebrandt 2002): reduces a list until removing any item would lose a property. */

/** `holds` tests the property on a sublist, and must be true of `items`. Stops early once `isOutOfBudget`. */
export function minimise<Item>(
  items: readonly Item[],
  holds: (part: readonly Item[]) => boolean,
  isOutOfBudget: () => boolean,
): readonly Item[] {
  let current = items
  if (current.length > 0 && !isOutOfBudget() && holds([])) return []
  for (let parts = 2; current.length >= 2 && !isOutOfBudget();) {
    const size = Math.ceil(current.length / parts)
    let isReduced = false
    for (let from = 0; from < current.length && !isOutOfBudget(); from += size) {
      const rest = [...current.slice(0, from), ...current.slice(from + size)]
      if (!holds(rest)) continue
      current = rest
      parts = Math.max(2, parts - 1)
      isReduced = true
      break
    }
    if (isReduced) continue
    if (parts >= current.length) break
    parts = Math.min(current.length, parts * 2)
  }
  return current
}

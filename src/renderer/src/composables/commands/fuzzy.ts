/**
 * Scores a text against a query; null if the query's letters do not occur in order. Higher is better: consecutive
 * letters, word starts and early matches score more.
 */
export function fuzzyScore(query: string, text: string): number | null {
  const needle = query.toLocaleLowerCase().replace(/\s+/g, '')
  const haystack = text.toLocaleLowerCase()
  if (needle === '') return 0
  let score = 0
  let at = -1
  for (const letter of needle) {
    const next = haystack.indexOf(letter, at + 1)
    if (next < 0) return null
    const startsWord = next === 0 || /[\s\-_./:]/.test(haystack[next - 1] ?? '')
    score += (next === at + 1 ? 6 : 0) + (startsWord ? 4 : 0) - Math.min(3, (next - at - 1) * 0.2)
    at = next
  }
  return score - haystack.length * 0.02
}

/** Returns the items that match the query, best first; all items in their original order if the query is empty. */
export function fuzzyFilter<Item>(
  query: string,
  items: readonly Item[],
  textOf: (thing: Item) => string,
): readonly Item[] {
  if (query.trim() === '') return items
  return items
    .map((thing) => ({ thing, score: fuzzyScore(query, textOf(thing)) }))
    .filter((each): each is { thing: Item; score: number } => each.score !== null)
    .toSorted((one, other) => other.score - one.score)
    .map((each) => each.thing)
}

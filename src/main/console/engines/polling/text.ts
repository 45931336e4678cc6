/** Cheap handling of the texts that members send at every poll. */

/** Returns a copy to retain. In V8, a slice keeps the whole response in memory. */
export const detached = (slice: string): string => ` ${slice}`.slice(1)

/** Tries a sticky pattern at the start of each line, which is several times faster than a search with `^`. */
export function matchingLines(text: string, pattern: RegExp, matchesMax = Infinity): RegExpExecArray[] {
  const matches: RegExpExecArray[] = []
  for (let at = 0; at < text.length && matches.length < matchesMax; at = text.indexOf('\n', at) + 1 || text.length) {
    pattern.lastIndex = at
    const match = pattern.exec(text)
    if (match !== null) matches.push(match)
  }
  return matches
}

/** Caches a pure function of a text that members repeat at every poll. A full cache starts again. */
export function memoized<Value>(
  compute: (text: string) => Value,
  { entriesMax = 32_768, charactersMax = 300 } = {},
): (text: string) => Value {
  const values = new Map<string, Value>()
  return (text) => {
    if (text.length > charactersMax) return compute(text)
    const known = values.get(text)
    if (known !== undefined) return known
    if (values.size >= entriesMax) values.clear()
    const copy = detached(text)
    const value = compute(copy)
    values.set(copy, value)
    return value
  }
}

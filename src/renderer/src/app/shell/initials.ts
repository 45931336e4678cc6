/** Returns candidate abbreviations of a name, simplest first: its initials, then its first letter with a later one. */
function candidatesOf(name: string): string[] {
  const [[first = '?', ...rest] = [], ...others] = name
    .toLocaleUpperCase()
    .split(/[\s\-_./:]+/)
    .filter(Boolean)
    .map((word) => [...word])
  const number = /\d{1,2}$/.exec(name)?.[0]
  const seconds = [
    ...(number === undefined || number === name ? [] : [number]),
    ...others.map(([letter]) => letter),
    ...others.flat(),
    ...rest,
  ]
  return seconds.length === 0 ? [first] : seconds.map((second) => `${first}${second}`)
}

/** Returns unique initials by cluster id. Adding a cluster does not change the initials of older ones. */
export function initialsOf(
  clusters: readonly { readonly id: string; readonly name: string; readonly createdAtMs: number }[],
): ReadonlyMap<string, string> {
  const taken = new Set<string>()
  return new Map(
    clusters
      .toSorted((one, other) => one.createdAtMs - other.createdAtMs || one.id.localeCompare(other.id))
      .map(({ id, name }) => {
        const candidates = candidatesOf(name)
        const [letter] = candidates[0] ?? ''
        let mark = candidates.find((each) => !taken.has(each))
        for (let number = 2; mark === undefined || taken.has(mark); number++) mark = `${letter}${number}`
        taken.add(mark)
        return [id, mark]
      }),
  )
}

/** Limits for member names in narrow columns. */

const LIMITS = { shortCharactersMax: 8, characterPx: 7.6, widthPxMax: 160 } as const

const longestOf = (names: readonly string[]): number => Math.max(0, ...names.map(({ length }) => length))

/** Returns the width of the longest name. */
export const namesWidthPx = (names: readonly string[]): number =>
  Math.min(LIMITS.widthPxMax, Math.ceil(longestOf(names) * LIMITS.characterPx))

/** Shortens long names by dropping their common suffix, then their common prefix: `rb1…`, `…:7201`. */
export function shortNames(names: readonly string[]): readonly string[] {
  const without = (all: readonly string[], end: 'last' | 'first'): readonly string[] => {
    if (all.length < 2 || longestOf(all) <= LIMITS.shortCharactersMax) return all
    const parts = all.map((name) => name.split(/(?=[.:@])/)).map((each) => (end === 'last' ? each.toReversed() : each))
    const shared =
      parts[0]?.findIndex((part, at) => parts.some((each) => each[at] !== part || at === each.length - 1)) ?? 0
    return shared <= 0
      ? all
      : parts
          .map((each) => ['…', ...each.slice(shared)])
          .map((each) => (end === 'last' ? each.toReversed() : each).join(''))
  }
  return without(without(names, 'last'), 'first')
}

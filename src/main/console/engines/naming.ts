import type { Translations } from '#core/base'

/** One sentence about `names`, or none. */
export const naming = (names: readonly string[] = [], sentence: (list: string) => Translations): Translations[] =>
  names.length === 0 ? [] : [sentence(names.join(', '))]

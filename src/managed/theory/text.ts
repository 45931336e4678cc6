/** Phrases that the checks share. */
import { asTranslations, mapText, t, type Text, type Translations } from '#core/base'

const both = (one: Text, other: Text): Translations => t.context('theory')`${one} and ${other}`

/** "a and b and c". */
export const allOf = ([first = '', ...rest]: readonly Text[], and = both): Translations =>
  rest.length === 0 ? asTranslations(first) : and(first, allOf(rest, and))

/** Capitalises a clause, unless it begins with a name such as n1, and ends it. */
export const asSentence = (clause: Translations): Translations =>
  t`${mapText(clause, (wording, language) => (language === 'en' ? wording.replace(/^[a-z](?!\d)/, (letter) => letter.toUpperCase()) : wording))}.`

/** Virtual time, as in "4.25 s". */
export const seconds = (ms: number): Translations => t`${Math.round(ms / 10) / 100} s`

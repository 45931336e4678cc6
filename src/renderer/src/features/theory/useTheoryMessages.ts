/** Words the theory's pages: their own labels by key, and the texts of scenarios. */
import { useI18n } from 'vue-i18n'
import type { Translations } from '#core/base'
// Loaded in English too: the worker gets each scenario as data, and the search matches both languages.
import '#managed/theory/chinese'
import { useTranslation } from '../../composables'
import type en from './messages.en'

export type TheoryMessageKey = keyof typeof en.theory | `${'pictures' | 'questions'}.${string}`

export function useTheoryMessages() {
  const { t, locale } = useI18n()
  const translate = useTranslation()
  function localize(
    what: TheoryMessageKey | Translations,
    values: Readonly<Record<string, string | number>> = {},
  ): string {
    if (typeof what !== 'string') return translate(what)
    const formatted = Object.entries(values).map(([name, value]) => [name, value.toLocaleString(locale.value)] as const)
    return t(`theory.${what}`, Object.fromEntries(formatted))
  }
  return { localize }
}

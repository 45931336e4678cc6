import { computed, type ComputedRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { forWindow, inLanguage, type Language, type Text } from '#core/base'
import { withErrnoWords } from './errno'

export function useLanguage(): ComputedRef<Language> {
  const { locale } = useI18n({ useScope: 'global' })
  return computed(() => (locale.value === 'zh-CN' ? 'zh-CN' : 'en'))
}

/** Returns a function that words a text of the console for the window, in the user's language. */
export function useTranslation(): (text: Text | null | undefined) => string {
  const language = useLanguage()
  return (text) => withErrnoWords(inLanguage(forWindow(text ?? ''), language.value), language.value)
}

import { useI18n } from 'vue-i18n'
import { forWindow, inLanguage, type Text } from '#core/base'
import { windowText } from './window-text'

/** Returns a function that words a text of the console for the window, in the user's language. */
export function useTranslation(): (text: Text | null | undefined) => string {
  const { locale } = useI18n({ useScope: 'global' })
  return (text) =>
    windowText(inLanguage(forWindow(text ?? ''), locale.value === 'zh-CN' ? 'zh-CN' : 'en'), locale.value)
}

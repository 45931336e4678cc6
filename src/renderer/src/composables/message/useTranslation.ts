import { useI18n } from 'vue-i18n'
import type { Translations } from '#contract/engines'
import { windowText } from './window-text'

/** Returns a function that picks the user's language from a text that the console sends in every language. */
export function useTranslation(): <Text>(translations: Translations<Text>) => Text {
  const { locale } = useI18n({ useScope: 'global' })
  return <Text>(translations: Translations<Text>): Text => {
    const text = translations[locale.value === 'zh-CN' ? 'zh-CN' : 'en']
    return typeof text === 'string' ? (windowText(text, locale.value) as Text) : text
  }
}

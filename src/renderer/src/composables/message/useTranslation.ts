import { useI18n } from 'vue-i18n'
import type { Translations } from '../../../../contract/engines'

/** Returns a function that picks the user's language from a text that the console sends in every language. */
export function useTranslation(): <Text>(translations: Translations<Text>) => Text {
  const { locale } = useI18n({ useScope: 'global' })
  return (translations) => translations[locale.value === 'zh-CN' ? 'zh-CN' : 'en']
}

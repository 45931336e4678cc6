/** Supported UI languages. English is bundled; the others are loaded on demand. */
import { createI18n, type I18n } from 'vue-i18n'
import type { UiMessages } from '../../ui'
import english from './en'
import type { Language } from './language'

export { systemLanguage, type Language } from './language'

type Catalogue = typeof english

export type AppI18n = I18n<Record<string, Catalogue>, Record<never, never>, Record<never, never>, string, false>

export function createAppI18n(): AppI18n {
  return createI18n({
    legacy: false,
    locale: 'en',
    fallbackLocale: 'en',
    messages: { en: english },
    missingWarn: false,
    fallbackWarn: false,
  }) as unknown as AppI18n
}

export async function setLanguage(i18n: AppI18n, language: Language): Promise<void> {
  if (language === 'zh-CN' && !i18n.global.availableLocales.includes('zh-CN')) {
    const { default: chinese } = await import('./zh-CN')
    i18n.global.setLocaleMessage('zh-CN', chinese as Catalogue)
  }
  i18n.global.locale.value = language
  document.documentElement.lang = language
}

/** Returns the built-in messages of the UI components in the current language. */
export const uiMessagesOf = (i18n: AppI18n): UiMessages =>
  i18n.global.getLocaleMessage<Catalogue>(i18n.global.locale.value).ui

/** Supported UI languages. English is in the code; Chinese is loaded on demand. */
import type { Language } from '#core/base'
import { locale } from '../../ui/i18n'

export { systemLanguage } from './language'

export async function setLanguage(language: Language): Promise<void> {
  if (language === 'zh-CN') await import('./chinese')
  locale.value = language
  document.documentElement.lang = language
}

/** Carries a language that was chosen on the sign-in page into the user's settings, across the reload between them. */
import type { Language } from '#core/base'

const STORAGE_KEY = 'quorate.chosen-language'
export const LANGUAGES: readonly Language[] = ['en', 'zh-CN']

export const keepChosenLanguage = (language: Language): void => sessionStorage.setItem(STORAGE_KEY, language)

export function takeChosenLanguage(): Language | undefined {
  const chosen = sessionStorage.getItem(STORAGE_KEY)
  sessionStorage.removeItem(STORAGE_KEY)
  return LANGUAGES.find((language) => language === chosen)
}

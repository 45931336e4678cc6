/**
 * Last used theme and language, cached so that the first paint is correct before the settings arrive from the console.
 */
import type { Settings } from '#contract/system'

type Appearance = Pick<Settings, 'theme' | 'language'>
const STORAGE_KEY = 'quorate.appearance'
const THEMES: readonly string[] = ['system', 'light', 'dark']
const LANGUAGES: readonly string[] = ['system', 'en', 'zh-CN']

export function loadAppearance(): Appearance {
  try {
    const [theme = '', language = ''] = (localStorage.getItem(STORAGE_KEY) ?? '').split(' ')
    return {
      theme: THEMES.includes(theme) ? (theme as Appearance['theme']) : 'system',
      language: LANGUAGES.includes(language) ? (language as Appearance['language']) : 'system',
    }
  } catch {
    // Local storage may be unavailable; the console sends the settings shortly afterwards.
    return { theme: 'system', language: 'system' }
  }
}

export function saveAppearance({ theme, language }: Appearance): void {
  try {
    localStorage.setItem(STORAGE_KEY, `${theme} ${language}`)
  } catch {
    // Local storage may be unavailable; only the first frame is affected.
  }
}

export function applyTheme(theme: Appearance['theme']): void {
  const dark = theme === 'system' ? window.matchMedia('(prefers-color-scheme: dark)').matches : theme === 'dark'
  document.documentElement.dataset['theme'] = dark ? 'dark' : 'light'
}

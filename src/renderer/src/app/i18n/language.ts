import type { Language } from '#core/base'

/** Returns the first supported language among those that the system prefers. */
export function systemLanguage(preferred: readonly string[] = navigator.languages): Language {
  const first = preferred.find((tag) => /^(en|zh)\b/i.test(tag))
  return first !== undefined && /^zh\b/i.test(first) ? 'zh-CN' : 'en'
}

import { shallowRef } from 'vue'
import { CONSOLE_MESSAGES } from '#contract/console-messages'
import { messagesOfRules, standbyTermOf, type EngineRule, type EngineTerms } from '#contract/engines'
import type { Language } from '#core/base'
import { renderMessage, type LocalizedMessage, type Templates } from '#core/observe'
import { withErrnoWords } from '../../ui/errno'
import { locale } from '../../ui/i18n'
import { useFormat } from '../format/format'

const SHORT_MS = 1_000
const CACHE_ENTRIES_MAX = 2_000
/** Formatted messages, since many rows repeat the same one. */
const cache = new Map<string, string>()

const engineRules = shallowRef<readonly EngineRule[]>([])
const templates = new Map<Language, Templates>()

export function registerRuleMessages(rules: readonly EngineRule[]): void {
  cache.clear()
  templates.clear()
  engineRules.value = rules
}

function templatesIn(language: Language): Templates {
  // Read first, so that a cached message still depends on the rules.
  const rules = engineRules.value
  const known = templates.get(language) ?? {
    ...CONSOLE_MESSAGES,
    ...messagesOfRules(rules, language, { isWindow: true }),
  }
  templates.set(language, known)
  return known
}

/** Returns a function that formats a message in the user's language, and in an engine's terms if they are given. */
export function useMessageFormatter(terms?: () => EngineTerms): (message: LocalizedMessage) => string {
  const format = useFormat()
  function formatNumber(name: string, value: number): string {
    if (name.endsWith('AtMs')) return format.value.clock(value)
    if (name.endsWith('Ms')) return value < SHORT_MS ? format.value.milliseconds(value) : format.value.duration(value)
    return format.value.number(value, Number.isInteger(value) ? 0 : 1)
  }
  return (message) => {
    const language = locale.value
    const known = templatesIn(language)
    const style = { language, isWindow: true, standbyTerm: terms && standbyTermOf(terms()), formatNumber }
    const id = JSON.stringify([style, message])
    const text = cache.get(id) ?? withErrnoWords(renderMessage(message, known, style), language).replaceAll('。 ', '。')
    if (cache.size >= CACHE_ENTRIES_MAX) cache.clear()
    cache.set(id, text)
    return text
  }
}

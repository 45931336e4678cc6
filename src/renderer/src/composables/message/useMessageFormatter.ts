import { shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { messagesOfRules, type EngineRule } from '#contract/engines'
import { pluralCount, type LocalizedMessage } from '#core/observe'
import { useFormat } from '../format/format'
import { windowText } from './window-text'

/** Returns the catalogue path of a message key. Dots separate levels in a catalogue, so they are replaced with `·`. */
export const messagePath = (key: string): string => `sentences.${key.replaceAll('.', '·')}`

const SHORT_MS = 1_000
const CACHE_ENTRIES_MAX = 2_000
/** Formatted messages by language, key and parameters, since many rows repeat the same message. */
const cache = new Map<string, string>()

/**
 * Messages of the engines' rules, by language. Stored outside the catalogues, since they contain characters that are
 * special there.
 */
const engineMessages = shallowRef<Readonly<Record<string, Readonly<Record<string, string>>>>>({})

export function registerRuleMessages(rules: readonly EngineRule[]): void {
  cache.clear()
  engineMessages.value = { en: messagesOfRules(rules, 'en'), 'zh-CN': messagesOfRules(rules, 'zh-CN') }
}

/** Removes a nested message's own parameter, to prevent infinite recursion. */
const without = (parameters: LocalizedMessage['parameters'], key: string): LocalizedMessage['parameters'] =>
  Object.fromEntries(Object.entries(parameters).filter(([name]) => name !== key))

/**
 * Returns a function that formats a message in the user's language. A parameter whose name ends in `Key` is a nested
 * message, one ending in `AtMs` is a time of day, and any other ending in `Ms` is a duration.
 */
export function useMessageFormatter(): (message: LocalizedMessage) => string {
  const i18n = useI18n({ useScope: 'global' })
  const format = useFormat()
  const render = (key: string, parameters: LocalizedMessage['parameters']): string => {
    const path = messagePath(key)
    const engineTemplate = engineMessages.value[i18n.locale.value]?.[key]
    if (engineTemplate === undefined && !i18n.te(path) && !i18n.te(path, 'en')) return key
    const values: Record<string, string> = {}
    for (const [name, value] of Object.entries(parameters)) {
      if (name.endsWith('Key') && typeof value === 'string') values[name] = render(value, without(parameters, name))
      else if (name.endsWith('AtMs') && typeof value === 'number') values[name] = format.value.clock(value)
      else if (name.endsWith('Ms') && typeof value === 'number')
        values[name] = value < SHORT_MS ? format.value.milliseconds(value) : format.value.duration(value)
      else
        values[name] = typeof value === 'number' ? format.value.number(value, Number.isInteger(value) ? 0 : 1) : value
    }
    return (
      engineTemplate?.replaceAll(/\{(\w+)\}/g, (_match, name: string) => values[name] ?? '') ??
      i18n.t(path, values, pluralCount(parameters) ?? 2)
    )
  }
  const renderCached = (key: string, parameters: LocalizedMessage['parameters']): string => {
    const name = JSON.stringify([i18n.locale.value, key, parameters])
    const text = cache.get(name) ?? windowText(render(key, parameters), i18n.locale.value)
    if (cache.size >= CACHE_ENTRIES_MAX) cache.clear()
    if (text !== key) cache.set(name, text)
    return text
  }
  return (first) =>
    [first, ...(first.rest ?? [])]
      .map(({ key, parameters }) => renderCached(key, parameters))
      .join(' ')
      .replaceAll('。 ', '。')
}

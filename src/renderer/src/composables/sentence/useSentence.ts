import { shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { sentencesOfRules, type EngineRule } from '../../../../contract/engines'
import { counted, type Sentence } from '../../../../core/observe'
import { useFormat } from '../format/format'

/** A key of a sentence as it stands in the catalogues: dots part levels there, so they are written as `·`. */
export const sentencePath = (key: string): string => `sentences.${key.replaceAll('.', '·')}`

const SHORT_MS = 1_000
const TEXTS_KEPT_MAX = 2_000
/** By language and sentence: many rows say the same, again and again. */
const texts = new Map<string, string>()

/**
 * By language: the sentences that engines bring with their rules. They hold signs that mean something else in a
 * catalogue.
 */
const ofEngines = shallowRef<Readonly<Record<string, Readonly<Record<string, string>>>>>({})

export function learnRules(rules: readonly EngineRule[]): void {
  texts.clear()
  ofEngines.value = { en: sentencesOfRules(rules, 'en'), 'zh-CN': sentencesOfRules(rules, 'zh-CN') }
}

/** A sentence within a sentence is not told within itself. */
const without = (parameters: Sentence['parameters'], key: string): Sentence['parameters'] =>
  Object.fromEntries(Object.entries(parameters).filter(([name]) => name !== key))

/**
 * Tells a sentence in the user's language. A parameter whose name ends in `Key` is itself a sentence; one that ends in
 * `AtMs` is a time of day; any other that ends in `Ms` is a length of time.
 */
export function useSentence(): (sentence: Sentence) => string {
  const i18n = useI18n({ useScope: 'global' })
  const format = useFormat()
  const tell = (key: string, parameters: Sentence['parameters']): string => {
    const path = sentencePath(key)
    const brought = ofEngines.value[i18n.locale.value]?.[key]
    if (brought === undefined && !i18n.te(path) && !i18n.te(path, 'en')) return key
    const values: Record<string, string> = {}
    for (const [name, value] of Object.entries(parameters)) {
      if (name.endsWith('Key') && typeof value === 'string') values[name] = tell(value, without(parameters, name))
      else if (name.endsWith('AtMs') && typeof value === 'number') values[name] = format.value.clock(value)
      else if (name.endsWith('Ms') && typeof value === 'number')
        values[name] = value < SHORT_MS ? format.value.milliseconds(value) : format.value.duration(value)
      else
        values[name] = typeof value === 'number' ? format.value.number(value, Number.isInteger(value) ? 0 : 1) : value
    }
    return (
      brought?.replaceAll(/\{(\w+)\}/g, (_match, name: string) => values[name] ?? '') ??
      i18n.t(path, values, counted(parameters) ?? 2)
    )
  }
  const recall = (key: string, parameters: Sentence['parameters']): string => {
    const name = JSON.stringify([i18n.locale.value, key, parameters])
    const text = texts.get(name) ?? tell(key, parameters)
    if (texts.size >= TEXTS_KEPT_MAX) texts.clear()
    if (text !== key) texts.set(name, text)
    return text
  }
  return (first) =>
    [first, ...(first.rest ?? [])]
      .map(({ key, parameters }) => recall(key, parameters))
      .join(' ')
      .replaceAll('。 ', '。')
}

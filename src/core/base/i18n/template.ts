/** The tag `t`. English stands in place, and its template is the key of the nearest `zh-CN.json`. */
import { compose, type Text, type Translations } from './translations'

/** Chinese by English template, with `{0}`, `{1}` for the values, and `[context] ` before it if it has one. */
export type Catalogue = Readonly<Record<string, string>>
type Tag = (strings: TemplateStringsArray, ...values: readonly (Text | number | bigint)[]) => Translations

const chinese = new Map<string, string>()

/** A process that shows or stores Chinese calls this first. Without an entry, a text reads as English. */
export function addCatalogues(...catalogues: readonly Catalogue[]): void {
  for (const catalogue of catalogues)
    for (const [key, translation] of Object.entries(catalogue)) chinese.set(key, translation)
}

const weave = (strings: readonly string[], valueAt: (at: number) => string): string =>
  strings.reduce((woven, string, at) => woven + valueAt(at - 1) + string)

const SPACE_IN_CHINESE = /^[\p{Script=Han}，。：；、（）“”] [\p{Script=Han}，。：；、（）“”]$/u

/** A translation puts spaces around a value, as a Latin name needs. A value that is itself Chinese needs none. */
function fill(translation: string, words: readonly string[], parts: readonly Text[]): string {
  return translation.replace(
    /( ?)\{(\d+)\}( ?)/g,
    (match, before: string, index: string, after: string, at: number) => {
      const word = words[Number(index)] ?? ''
      if (typeof parts[Number(index)] === 'string') return before + word + after
      const joinsLeft = SPACE_IN_CHINESE.test(translation.charAt(at - 1) + before + word.charAt(0))
      const joinsRight = SPACE_IN_CHINESE.test(word.slice(-1) + after + translation.charAt(at + match.length))
      return (joinsLeft ? '' : before) + word + (joinsRight ? '' : after)
    },
  )
}

const tagFor =
  (prefix: string): Tag =>
  (strings, ...values) => {
    const parts = values.map((value) => (typeof value === 'object' ? value : String(value)))
    return compose(parts, (words, language) => {
      const translation = language === 'zh-CN' && chinese.get(prefix + weave(strings, (at) => `{${at}}`))
      return translation ? fill(translation, words, parts) : weave(strings, (at) => words[at] ?? '')
    })
  }

/** `t.context('redis')` tells apart two translations of the same English, as gettext's msgctxt does. */
export const t = Object.assign(tagFor(''), { context: (name: string): Tag => tagFor(`[${name}] `) })

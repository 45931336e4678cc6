/** Translates finished English text, sentence by sentence. What the catalogue lacks stays as it is. */

/** Translations by English sentence or phrase, with the placeholders `{0}`, `{1}` and so on. An empty one omits it. */
export type TextCatalogue = Readonly<Record<string, string>>

const CHARACTERS_MAX = 4_000
const NESTING_MAX = 3
/** A value may have full stops of its own, so an entry can span this many sentences. */
const SPAN_MAX = 3
const CACHE_ENTRIES_MAX = 1_000
/** A shorter entry, such as `Use {0}.`, would also match the sentences of others. */
const DISTINCTIVE_LENGTH = 18
const PLACEHOLDER = /\{(\d)\}/g
const SENTENCE_END = /(?<=[.?]) /
const PROSE = /\b[a-z]+ [a-z]+ [a-z]/

/** Returns what stands between the fixed parts, or null. It never backtracks. */
function valuesIn(text: string, parts: readonly string[]): string[] | null {
  const [first, last] = [parts[0] ?? '', parts.at(-1) ?? '']
  if (!text.startsWith(first) || !text.endsWith(last) || text.length < first.length + last.length) return null
  let rest = text.slice(first.length, text.length - last.length)
  const values: string[] = []
  for (const part of parts.slice(1, -1)) {
    const at = rest.indexOf(part)
    if (at < 0) return null
    values.push(rest.slice(0, at))
    rest = rest.slice(at + part.length)
  }
  return [...values, rest]
}

export function createTranslator(catalogue: TextCatalogue): (text: string) => string {
  const exact = new Map(Object.entries(catalogue))
  const patterns = [...exact]
    .filter(([key]) => key.includes('{0}'))
    .map(([key, translation]) => ({
      parts: key.split(/\{\d\}/),
      isVague: key.length < DISTINCTIVE_LENGTH && !key.includes(': '),
      translation,
    }))
    .sort((one, other) => other.parts.join('').length - one.parts.join('').length)

  /** A clause may be an engine's own text: it matches only if its subject is a name, or is known. */
  function lookUp(text: string, depth: number, isClause: boolean, isSentence = text.endsWith('.')): string | undefined {
    if (exact.has(text) || !text.includes(' ')) return exact.get(text)
    for (const { parts, isVague, translation } of patterns) {
      const values = valuesIn(text, parts)
      if (values === null) continue
      const subject = parts[0] === '' ? (values[0] ?? '') : ''
      if (SENTENCE_END.test(subject) || subject.includes(': ')) continue
      const translated = values.map((value) => translate(value.trim(), depth + 1))
      if (isClause && subject.includes(' ') && translated[0] === subject) return undefined
      if (isClause && isVague && subject !== '') return undefined
      if (isVague && translated.some((value) => PROSE.test(value))) return undefined
      // `The cluster {0}` is a subject, not a sentence.
      if (isVague && isSentence && parts.at(-1) === '' && translated.at(-1) === values.at(-1)) continue
      return translation.replace(PLACEHOLDER, (_match, index: string) => translated[Number(index)] ?? '')
    }
    return undefined
  }

  function translateSentence(text: string, depth: number): string | undefined {
    // Code adds and removes full stops when it nests one text in another.
    const whole =
      lookUp(text, depth, depth > 0) ??
      (text.endsWith('.')
        ? lookUp(text.slice(0, -1), depth, true, true)?.replace(/(?<=\p{Script=Han}[^。]*)$/u, '。')
        : lookUp(`${text}.`, depth, true)?.replace(/[.。]$/, ''))
    // The path of a field, or the name of a member.
    const label = /^\S+: /.exec(text)?.[0]
    if (whole !== undefined || label === undefined || depth >= NESTING_MAX) return whole
    const rest = translateSentence(text.slice(label.length), depth + 1)
    return rest && label + rest
  }

  function translate(text: string, depth: number): string {
    if (depth > NESTING_MAX) return text
    const [sentences, done] = [text.split(SENTENCE_END), [] as string[]]
    while (sentences.length > 0) {
      let found: string | undefined
      let span = 0
      while (found === undefined && span < Math.min(depth === 0 ? SPAN_MAX : 1, sentences.length))
        found = translateSentence(sentences.slice(0, ++span).join(' '), depth)
      const [original = ''] = sentences.splice(0, found === undefined ? 1 : span)
      if (found !== '') done.push(found?.replace(/(?<=\p{Script=Han}) +(?=[\p{Script=Han}。])/gu, '') ?? original)
    }
    return done.join(' ').replaceAll('。 ', '。')
  }

  const cache = new Map<string, string>()
  return (text) => {
    if (text.length > CHARACTERS_MAX) return text
    const translated = cache.get(text) ?? text.replace(/.+/g, (line) => translate(line, 0))
    if (cache.size >= CACHE_ENTRIES_MAX) cache.clear()
    cache.set(text, translated)
    return translated
  }
}

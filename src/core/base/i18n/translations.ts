/** A text in every language, and the ways to combine texts. See CONTRIBUTING.md, "Add a text". */

export type Language = 'en' | 'zh-CN'
type Wording = Readonly<Record<Language, string>>

/** What a text tells the user to use, by its name on the command line. Code branches on this, never on wording. */
export interface Remedy {
  readonly kind: 'flag' | 'command'
  /** Such as `--waive`, or `cluster operator`. */
  readonly name: string
  /** For `plan`: what the text recommends to `set`. */
  readonly settings?: readonly { readonly name: string; readonly value: string }[]
}

/** Its own wording is that of the terminal, receivers and logs. */
export interface Translations extends Wording {
  /** Set if the window words it differently: it names its own controls in place of flags and commands. */
  readonly window?: Wording
  readonly remedies?: readonly Remedy[]
  /** Its end, if that is to be pasted into the engine or its configuration. The window sets it apart. */
  readonly statement?: string
}

/** A string is shown as it is: a name, an engine's own words, or English that an earlier release stored. */
export type Text = string | Translations

export const isTranslations = (value: unknown): value is Translations =>
  typeof value === 'object' && value !== null && 'en' in value && 'zh-CN' in value

export const inLanguage = (text: Text, language: Language): string => (typeof text === 'string' ? text : text[language])
export const english = (text: Text): string => inLanguage(text, 'en')
export const forWindow = (text: Text): Text => (typeof text === 'string' ? text : (text.window ?? text))

/** Gets the parts in one language. It must be pure, since it runs whenever the text is read. */
type Render = (words: readonly string[], language: Language) => string

/** The getters are its own and enumerable, so JSON and structured cloning see a plain pair. */
function lazyWording(parts: readonly Text[], render: Render): Wording {
  const wordIn = (language: Language): string =>
    render(
      parts.map((part) => inLanguage(part, language)),
      language,
    )
  return {
    get en() {
      return wordIn('en')
    },
    get 'zh-CN'() {
      return wordIn('zh-CN')
    },
  }
}

/** Makes one text of several, with their remedies and window wording. No string is built until it is read. */
export function compose(parts: readonly Text[], render: Render): Translations {
  const text = lazyWording(parts, render)
  if (parts.every((part) => forWindow(part) === part)) return text
  const remedies = parts.flatMap((part) => (typeof part === 'string' ? [] : (part.remedies ?? [])))
  return Object.assign(text, { window: lazyWording(parts.map(forWindow), render) }, remedies.length > 0 && { remedies })
}

/** A string becomes the same text in every language. */
export const asTranslations = (text: Text): Translations =>
  typeof text === 'string' ? { en: text, 'zh-CN': text } : text

/** Changes every wording at once, as a redactor or a limit on length must. A string stays a string. */
export function mapText(text: Translations, change: (wording: string, language: Language) => string): Translations
export function mapText(text: Text, change: (wording: string, language: Language) => string): Text
export function mapText(text: Text, change: (wording: string, language: Language) => string): Text {
  if (typeof text === 'string') return change(text, 'en')
  const changed = (wording: Wording): Wording => ({
    en: change(wording.en, 'en'),
    'zh-CN': change(wording['zh-CN'], 'zh-CN'),
  })
  return {
    ...changed(text),
    ...(text.window && { window: changed(text.window) }),
    ...(text.remedies && { remedies: text.remedies }),
    ...(text.statement !== undefined && { statement: change(text.statement, 'en') }),
  }
}

/** Joins sentences, each once. Chinese puts no space after its own punctuation. */
export const joined = (...sentences: readonly (Text | undefined)[]): Translations =>
  compose(
    sentences.filter((each) => each !== undefined),
    (words) =>
      [...new Set(words)]
        .filter(Boolean)
        .join(' ')
        .replace(/(?<=[。？！：]) /g, ''),
  )

const SEPARATORS = {
  names: { en: ', ', 'zh-CN': '、' },
  choices: { en: ', ', 'zh-CN': '、' },
  phrases: { en: ', ', 'zh-CN': '，' },
  clauses: { en: '; ', 'zh-CN': '；' },
  lines: { en: '\n', 'zh-CN': '\n' },
}

const CONJUNCTIONS: Readonly<Record<string, string>> = { names: 'and', choices: 'or' }

/** In English, a conjunction precedes the last name or choice, unless the list is cut short with "…" or "+3". */
export const listed = (items: readonly Text[], kind: keyof typeof SEPARATORS = 'names'): Translations =>
  compose([...items], (words, language) => {
    const separator = SEPARATORS[kind][language]
    const conjunction = language === 'en' && CONJUNCTIONS[kind]
    const last = words.at(-1) ?? ''
    if (!conjunction || words.length < 2 || /(^…|\+\d+)$/.test(last)) return words.join(separator)
    return `${words.slice(0, -1).join(separator)} ${conjunction} ${last}`
  })

/** For names that are stored or passed as one comma-separated string, which may have its conjunction already. */
export const listedNames = (names: string): Translations =>
  listed(/ and [^,]*$/.test(names) ? [names] : names.split(', '))

/** A text that the window words differently. An empty `window` leaves it out there. */
export function bySurface(terminal: Text, window: Text, ...own: readonly Remedy[]): Translations {
  const remedies = own.length > 0 ? own : [terminal, window].flatMap((each) => asTranslations(each).remedies ?? [])
  const only: Render = ([wording = '']) => wording
  return Object.assign(
    compose([terminal], only),
    { window: lazyWording([forWindow(window)], only) },
    remedies.length > 0 && { remedies },
  )
}

/** Words a table of texts, such as the labels of a report. */
export const allInLanguage = <Key extends string>(
  texts: Readonly<Record<Key, Text>>,
  language: Language,
): Readonly<Record<Key, string>> =>
  Object.fromEntries(Object.entries<Text>(texts).map(([key, text]) => [key, inLanguage(text, language)])) as Record<
    Key,
    string
  >

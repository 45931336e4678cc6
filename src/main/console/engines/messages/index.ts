import { CONSOLE_MESSAGES } from '#contract/console-messages'
import { messagesOfRules, standbyTermOf, type EngineTerms } from '#contract/engines'
import type { Settings } from '#contract/system'
import { compose, type Language, type Translations } from '#core/base'
import { renderMessage, type LocalizedMessage, type Templates } from '#core/observe'
import { ENGINES } from '../driver-table'

const RULES = ENGINES.flatMap(({ rules }) => rules)
const templates: Partial<Record<Language, Templates>> = {}
const templatesIn = (language: Language): Templates =>
  (templates[language] ??= { ...CONSOLE_MESSAGES, ...messagesOfRules(RULES, language) })

/** Formats a message in English, for the CLI, receivers, search and exports. */
export const formatInEnglish = (message: LocalizedMessage): string => renderMessage(message, templatesIn('en'))

export const translateMessage = (message: LocalizedMessage): Translations =>
  compose([], (_words, language) => renderMessage(message, templatesIn(language), { language }))

export const termsOf = (kind: string | undefined): EngineTerms => ENGINES.find(({ id }) => id === kind)?.terms ?? {}

/** Formats a message in English, in the terms of a cluster's engine. */
export const formatFor = ({ kind }: { readonly kind?: string }, message: LocalizedMessage): string =>
  renderMessage(message, templatesIn('en'), { standbyTerm: standbyTermOf(termsOf(kind)) })

/** `kind` is the engine whose terms apply. For Chinese, `console/chinese.ts` must have been loaded. */
export const formatMessages = (messages: readonly LocalizedMessage[], language: Language, kind?: string): string =>
  messages
    .map((each) => renderMessage(each, templatesIn(language), { language, standbyTerm: standbyTermOf(termsOf(kind)) }))
    .join(' ')
    .replaceAll('。 ', '。')

/** `locale` is the system locale. */
export const userLanguageOf = (language: Settings['language'], locale = 'en'): Language =>
  /^zh\b/i.test(language === 'system' ? locale : language) ? 'zh-CN' : 'en'

/** Returns the text of a notification in the user's language. */
export function notificationText(
  messages: readonly LocalizedMessage[],
  language: Settings['language'],
  locale?: string,
): string {
  return formatMessages(messages, userLanguageOf(language, locale))
}

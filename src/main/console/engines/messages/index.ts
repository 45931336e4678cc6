import { CONSOLE_MESSAGES } from '#contract/console-messages'
import { inTermsOf, messagesOfRules, type EngineTerms } from '#contract/engines'
import type { Settings } from '#contract/system'
import { CHINESE } from '#contract/zh-CN'
import { renderMessage, type LocalizedMessage } from '#core/observe'
import { ENGINES } from '../driver-table'

const RULES = ENGINES.flatMap(({ rules }) => rules)
const ENGLISH_CATALOG = { ...CONSOLE_MESSAGES, ...messagesOfRules(RULES, 'en') }
let chinese: Record<string, string> | undefined
const chineseCatalog = (): Record<string, string> =>
  (chinese ??= { ...CHINESE.sentences, ...messagesOfRules(RULES, 'zh-CN') })

/** Formats a message in English, for the CLI, receivers, search and exports. */
export const formatInEnglish = (message: LocalizedMessage): string => renderMessage(message, ENGLISH_CATALOG)

export const termsOf = (kind: string | undefined): EngineTerms => ENGINES.find(({ id }) => id === kind)?.terms ?? {}

/** Formats a message in English, in the terms of a cluster's engine. */
export const formatFor = ({ kind }: { readonly kind?: string }, message: LocalizedMessage): string =>
  inTermsOf(termsOf(kind), formatInEnglish(message))

/** Returns the text of a notification in the user's language. `locale` is the system locale. */
export function notificationText(
  messages: readonly LocalizedMessage[],
  language: Settings['language'],
  locale = 'en',
): string {
  const isChinese = /^zh\b/i.test(language === 'system' ? locale : language)
  return messages
    .map((each) => (isChinese ? renderMessage(each, chineseCatalog(), CHINESE.units) : formatInEnglish(each)))
    .join(' ')
    .replaceAll('。 ', '。')
}

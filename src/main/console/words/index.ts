import { CONSOLE_SENTENCES } from '../../../contract/console-sentences'
import { sentencesOfRules } from '../../../contract/engines'
import type { Settings } from '../../../contract/system'
import { CHINESE } from '../../../contract/zh-CN'
import { say, type Sentence } from '../../../core/observe'
import { ENGINES } from '../engines/table'

const RULES = ENGINES.flatMap(({ rules }) => rules)
const IN_ENGLISH = { ...CONSOLE_SENTENCES, ...sentencesOfRules(RULES, 'en') }
const IN_CHINESE = { ...CHINESE.sentences, ...sentencesOfRules(RULES, 'zh-CN') }

/** The sentence in English: for the command line, receivers, searching and exports. */
export const inWords = (sentence: Sentence): string => say(sentence, IN_ENGLISH)

/** Returns the text of a notification in the user's language. `locale` is that of the system. */
export function notificationText(
  sentences: readonly Sentence[],
  language: Settings['language'],
  locale = 'en',
): string {
  const isChinese = /^zh\b/i.test(language === 'system' ? locale : language)
  return sentences
    .map((each) => (isChinese ? say(each, IN_CHINESE, CHINESE.units) : inWords(each)))
    .join(' ')
    .replaceAll('。 ', '。')
}

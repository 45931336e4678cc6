import { CONSOLE_SENTENCES } from '../../contract/console-sentences'
import type { Settings } from '../../contract/system'
import { CHINESE } from '../../contract/zh-CN'
import { say, type Sentence } from '../../core/observe'

/** Returns the text of a notification in the user's language. `locale` is that of the system. */
export function notificationText(sentences: readonly Sentence[], language: Settings['language'], locale = 'en'): string {
  const isChinese = /^zh\b/i.test(language === 'system' ? locale : language)
  return sentences.map((each) => (isChinese ? say(each, CHINESE.sentences, CHINESE.units) : say(each, CONSOLE_SENTENCES))).join(' ').replaceAll('。 ', '。')
}

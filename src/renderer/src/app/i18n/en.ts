/** The English catalogue: every `*.en.ts` beside a feature or shared component, and the console's messages. */
import { CONSOLE_MESSAGES } from '#contract/console-messages'
import { ENGLISH_MESSAGES } from '#core/observe'
import { ENGLISH_UI_MESSAGES } from '../../ui'
import { mergeMessages, type MessageTree } from './merge'

const catalogues = import.meta.glob<MessageTree>('../../*/*/*.en.ts', { eager: true, import: 'default' })

export default {
  ...mergeMessages(Object.values(catalogues)),
  ui: ENGLISH_UI_MESSAGES,
  sentences: { ...ENGLISH_MESSAGES, ...CONSOLE_MESSAGES },
}

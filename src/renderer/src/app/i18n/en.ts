/** The English catalogue: every `*.en.ts` beside a feature or shared component. */
import { ENGLISH_UI_MESSAGES } from '../../ui'
import { mergeMessages, type MessageTree } from './merge'

const catalogues = import.meta.glob<MessageTree>('../../*/*/*.en.ts', { eager: true, import: 'default' })

export default { ...mergeMessages(Object.values(catalogues)), ui: ENGLISH_UI_MESSAGES }

/** The Chinese catalogue, loaded on demand: every `*.zh-CN.ts`, and the console's messages. */
import { CHINESE } from '#contract/zh-CN'
import { mergeMessages, type MessageTree } from './merge'
import ui from './ui-chinese'

const catalogues = import.meta.glob<MessageTree>('../../*/*/*.zh-CN.ts', { eager: true, import: 'default' })

export default { ...mergeMessages(Object.values(catalogues)), ui, sentences: CHINESE.sentences }

/** The Chinese catalogue, loaded on demand: every `*.zh-CN.ts`. */
import './chinese'
import { mergeMessages, type MessageTree } from './merge'

const catalogues = import.meta.glob<MessageTree>('../../*/*/*.zh-CN.ts', { eager: true, import: 'default' })

export default mergeMessages(Object.values(catalogues))

import type { Translated } from '../../ui'
import type en from './messages.en'

export default { gallery: { title: '组件陈列' } } satisfies Translated<typeof en>

import type { Translated } from '../../ui'
import type en from './guide-links.en'

export default { attach: { guide: { attach: '接入指南', privileges: '所需权限' } } } satisfies Translated<typeof en>

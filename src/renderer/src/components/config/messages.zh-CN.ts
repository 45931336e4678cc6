import type { Translated } from '../../ui'
import type en from './messages.en'

export default {
  declared: {
    badge: '已声明',
    note: '已在 {file} 中声明。如需更改，请编辑该文件并重新加载服务器。',
    unnamedFile: '配置文件',
  },
} satisfies Translated<typeof en>

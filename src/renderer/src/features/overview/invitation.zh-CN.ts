import type { Translated } from '../../ui'
import type en from './invitation.en'

export default {
  invitation: {
    title: '接入你自己的集群',
    text: '粘贴任一成员的地址，Quorate 会识别引擎并发现其他成员。监控是只读的。',
    engines: '支持的引擎',
    guide: '指南：最初的十分钟',
    dismiss: '不再显示',
  },
} satisfies Translated<typeof en>

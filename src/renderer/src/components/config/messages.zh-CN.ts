import type { Translated } from '../../ui'
import type en from './messages.en'

export default {
  declared: {
    badge: '已声明',
    note: '已在 {file} 中声明。如需更改，请编辑该文件并重新加载服务器。',
    unnamedFile: '配置文件',
  },
  config: {
    title: '配置文件',
    inUse: '此服务器使用 {file} 运行。',
    hint: '将已接入的集群、规则和接收器保存为供 quorate serve --config 使用的文件。其中不含密钥。',
    export: '导出…',
    failed: '无法导出配置',
  },
} satisfies Translated<typeof en>

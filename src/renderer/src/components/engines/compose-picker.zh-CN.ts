import type { Translated } from '../../ui'
import type en from './compose-picker.en'

export default {
  composePicker: {
    title: 'Compose 项目和容器',
    list: '列出 Compose 项目',
    here: '在本机上。Quorate 会先请求访问权限。',
    onHost: '在 {host} 上。Quorate 会先请求访问权限。',
    none: '未找到容器。',
    kinds: { project: 'Compose 项目', container: '容器' },
    running: '{total} 个中有 {running} 个在运行',
    attach: '接入 {name}',
  },
} satisfies Translated<typeof en>

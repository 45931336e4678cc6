import type { Translated } from '../../ui'
import type en from './passwords.en'

export default {
  passwords: {
    missing: '重启后以下集群的密码已丢失：{names}。',
    enter: '输入密码',
    text: '本系统没有密钥存储。输入的密码保留至 Quorate 退出；密码文件则会在每次启动时读取。',
  },
} satisfies Translated<typeof en>

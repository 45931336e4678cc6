import type { Translated } from '../../ui'
import type en from './messages.en'

export default {
  passwords: {
    missing: '以下各项的密码不可用：{names}。',
    enter: '输入密码',
    generated: '配置流程生成的密码可由管理员重置。',
    repeatSetup: '重新配置 {name}…',
    locked: '已保存的密码处于锁定状态。解锁之前，需要密码的集群和接收器无法工作。',
    unlock: '解锁',
    passphrase: '口令',
    repeat: '再次输入口令',
    length: '至少 {n} 个字符。',
    differ: '两次输入的口令不一致。',
    set: '设置口令',
    change: '更改口令',
    setText: 'Quorate 用此口令加密保存所有密码，并在每次启动时询问一次。',
    save: '保存',
    forgot: '忘记口令？',
    discards: '设置新口令会丢弃已保存的密码，之后需要重新输入。',
    states: { locked: '由口令保护，已锁定', unlocked: '由口令保护' },
  },
} satisfies Translated<typeof en>

import type { Translated } from '../../ui'
import type en from './messages.en'

export default {
  maintenance: {
    name: '维护',
    of: '{host} 的维护',
    start: '开始维护',
    startOf: '开始维护 {host}',
    startText: '移走领导者、排空路由并静默其成员。在结束维护之前，该主机保持预留。',
    again: '再次开始',
    end: '结束维护',
    endOf: '结束维护 {host}',
    endText: '等待主机恢复，启动此前在运行的成员，待其追上后释放主机。',
    force: '该主机不会恢复：立即释放，不启动任何成员',
    release: '立即释放',
    silenceFor: '静默时长',
    stop: '同时停止其成员',
    steps: '步骤',
    until: '至 {when}',
    progress: '已完成 {done} 步，共 {all} 步',
    overdue: '维护已超时，其成员不再静默。主机仍保持预留。',
    safe: '可以安全重启',
    notStarted: '未能开始，主机未被预留',
    states: {
      starting: '尚不能安全重启',
      ready: '已不能安全重启',
      ending: '正在恢复',
      failed: '中途停止，主机仍保持预留',
      released: '已释放',
    },
  },
} satisfies Translated<typeof en>

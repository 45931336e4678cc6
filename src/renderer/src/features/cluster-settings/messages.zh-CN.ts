import type { Translated } from '../../ui'
import type en from './messages.en'

export default {
  clusterSettings: {
    sections: { general: '常规', connection: '监控', cluster: '集群' },
    alerts: '告警',
    rename: { label: '名称' },
    group: { label: '分组', hint: '同一分组的集群会列在一起。' },
    mark: { label: '保护', hint: '对受保护的集群执行危险操作时，需要输入其名称。', on: '启用保护', off: '取消保护' },
    credentials: { label: '连接', hint: '地址、账号和证书。', edit: '编辑连接' },
    address: { label: '成员', hint: '用于其他成员未报告的成员。' },
    depends: { label: '依赖', hint: '保存其领导者锁的集群。' },
    canary: { label: '金丝雀写入', hint: '通过定期测试写入，确认写入是否成功。' },
    prometheus: { label: '更早的历史', hint: '用于填补图表中的空缺。' },
    capture: { label: '证据', hint: '除非关闭，日志、会话和主机状态会随事故保存。', edit: '保存证据…' },
    start: { label: '进程', hint: '集群已停止。' },
    stop: { label: '进程', hint: '停止进程后数据仍会保留。' },
    detach: { label: '移除', hint: '停止监控，集群本身不受影响。' },
    delete: { label: '移除', hint: '删除其数据和历史。' },
    secrets: {
      none: '无密码',
      kept: '密码已保存',
      memory: '密码保留至 Quorate 退出',
      locked: '密码已锁定',
      missing: '缺少密码',
    },
  },
} satisfies Translated<typeof en>

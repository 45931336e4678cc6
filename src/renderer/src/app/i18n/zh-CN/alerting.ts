import type en from '../en/alerting'
import type { Translated } from '../../../ui'

export default {
  silences: {
    silence: '静默', maintenance: '维护', close: '关闭表单', what: '范围', cluster: '集群', rule: '规则', members: '成员',
    allClusters: '所有集群', allRules: '所有规则', allMembers: '所有成员', from: '开始', until: '直到', endsAt: '结束时间', choose: '自选…', lasts: '持续 {span}',
    reason: '原因', reasonPlaceholder: '向看到它的人说明缘由', set: '静默至 {until}', plan: '计划于 {from} 至 {until}',
    flaws: { incomplete: '请填写完整的日期和时间。', backwards: '结束时间须晚于现在和开始时间。', far: '静默须在一年内结束。', reason: '静默需要填写原因。' },
    quiets: '将静默当前 {n} 条告警中的 {count} 条。', quiet: '已静默：{what}', rings: '仍会提醒：{what}', more: '另有 {n} 条。',
    reach: {
      all: '所有告警都不再计数。即使写入停止也不会提醒。',
      members: '这些成员的告警不再计数。整个集群的告警照常提醒。',
      rule: '匹配的告警不再计数。其他规则照常提醒。',
    },
    noneHint: '静默让某个集群、成员或规则的告警在你设定的时间之前不再通知。告警仍会被记录。',
    standing: '生效中和已计划', all: '静默与维护', none: '没有静默，也没有计划中的维护。', edit: '编辑', end: '结束',
    times: { inForce: '至 {until}', maintenance: '维护 {from} 至 {until}', over: '已于 {until} 结束' },
    notSet: '静默未能设置', notEnded: '静默未能结束',
  },
  rules: {
    title: '规则', scope: '规则的适用范围', scopes: { cluster: '此集群', all: '所有集群' }, set: '预设',
    sets: { none: '默认', local: '本机', 'same-site': '同一站点', wan: '跨广域网' },
    hints: {
      all: '默认规则。各集群的预设和更改优先于它们。', none: '沿用所有集群的规则。更改会立即保存。',
      local: '成员在同一台机器上：阈值严，等待短。你的更改会保留。', 'same-site': '成员在同一数据中心或区域。你的更改会保留。',
      wan: '成员相距很远：阈值宽，等待长。你的更改会保留。', past: '这是当前的规则。回到实时才能更改。',
    },
    columns: { condition: '条件', enabled: '启用', limit: '阈值', pendingForMs: '触发等待', resolveAfterMs: '解除等待', notify: '通知', reset: '撤销你的更改' },
    units: { ms: '毫秒', share: '%', entries: '条', days: '天', changes: '次', s: '秒', min: '分钟', bytes: 'MiB', gib: 'GiB', mb: 'MB', count: '×' }, source: '来源：{source}。',
    unavailable: '无法读取规则', notChanged: '规则未能更改',
  },
  receivers: {
    title: '告警发往何处', none: '还没有 Webhook 或命令接收告警。', kind: '接收器类型', kinds: { webhook: 'Webhook 回调', command: '命令' }, scope: '告警来源',
    url: '地址', sealed: '以 Alertmanager 第 4 版格式发送。地址由系统密钥库保管。',
    unsealed: '以 Alertmanager 第 4 版格式发送。没有可用的密钥库：地址保存在只有你能读取的文件中。',
    program: '程序', programHint: '不经 shell 运行，从标准输入读取每条告警的 JSON。', words: '参数，每行一个',
    inTerminal: '页面不能自行允许命令。如需添加，请在终端中运行：', copy: '复制命令',
    add: '添加', test: '测试', remove: '移除', deliveredAt: '{when} 已送达', failedAt: '{when} 失败', waiting: '{n} 条待发', retry: '{when} 重试', givenUp: '已放弃 {n} 条',
    failed: { test: '测试未能发送', remove: '接收器未能移除' },
  },
} satisfies Translated<typeof en>

import type { Translated } from '../../../ui'
import type english from '../en/incidents'

export default {
  incidents: {
    title: '事故', unavailable: '无法读取事故', views: { open: '进行中', past: '已结束', silences: '静默', rules: '规则' },
    standing: { 'needs-you': '需要处理', watch: '需要关注', silenced: '已静默', over: '已结束' },
    openFor: '已持续 {span}', openThen: '在所示时刻尚未结束', overAt: '{when} 结束 · 持续 {span}', seen: '{when} 已确认', silentUntil: '静默至 {when}',
    cause: '可能原因', advice: '处理建议', openMoment: '查看那一刻', copy: '复制报告', save: '保存为 HTML…', saved: '报告已保存', silence: '静默…', newSilence: '新建静默…', plan: '计划维护…',
    acknowledge: '确认', notAcknowledged: '未能确认此事故', note: '备注', noteHint: '留给他人的备注（可选）',
    course: '经过', parts: '包含：{list}', comma: '、', leftOut: '另有 {count} 条，见事件列表。',
    counts: { alert: '{n} 个告警', election: '{n} 次选举', primary: '{n} 次主节点更换', link: '{n} 次链路变化' },
    alert: { firing: '触发中', silenced: '已静默', resolved: '已恢复', pending: '待触发', none: '没有规则产生告警。', off: '已关闭的规则：{names}' }, by: '来源：{names}', console: '本控制台',
    nothingOpen: '没有进行中的事故', nothingOpenSince: '自 {when} 起没有进行中的事故', nothingHint: '每次异常在这里对应一张卡片：发生了什么、影响多大、该怎么做。',
    nonePast: '没有已结束事故的记录。', earlier: '此前', more: '显示更多', gone: '所找的事故不在此时的记录中。',
    lone: '不属于任何事故的告警', byRule: '各规则的告警', drawing: '此刻的集群', all: '全部事故', alsoOpen: '同时进行中', openCard: '打开卡片',
    band: { label: '事故、静默与维护的时间分布', maintenance: '维护', now: '现在', shown: '所示', until: '{what} · 至 {when}', draft: '尚未设置' },
    week: '最近 7 天',
    members: { label: '成员概况', behind: '落后', flush: '刷盘 p99', more: '全部 {count} 个成员' },
    coming: { title: '即将到来', maintenance: '维护：{reason}', silence: '静默结束：{reason}', certificate: '{name} 的证书到期', noCertificate: '一年内没有证书到期。', full: '{name} 的数据库将写满', none: '没有计划中的维护。' },
    report: { fact: '{name}：{text}', cluster: '集群', began: '开始', ended: '结束', lasts: '尚未结束', writeless: '无法写入时长', leaderless: '无领导者时长', noPrimary: '无主节点时长' },
  },
} satisfies Translated<typeof english>

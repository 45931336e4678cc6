/** Theory scenario: store and forward preserves an edge site's history, as long as the buffer outlasts the outage. */
import type { Scenario } from '../scenario'

export default {
  id: 'edge-computing',
  number: 36,
  chapter: 'trends',
  seed: 1,
  picture: 'edge',
  takesSeconds: 0.1,
  title: { en: 'Edge computing', zh: '边缘计算' },
  formula: 'buffer > outage ⇒ history(centre) = history(edge)',
  explanation: [
    {
      en: 'An edge node runs where the data arises. Here an agent samples a cluster once a second and evaluates the alert rule on site, so it responds within seconds, even while the link to the centre is down.',
      zh: '边缘节点运行在数据产生的地方。这里，代理每秒对集群采样一次，并在本地评估告警规则，所以即使通往中心的链路中断，也能在几秒内响应。',
    },
    {
      en: 'It filters: only changes cross the link. And it stores and forwards: a sample stays in its buffer until the centre acknowledges it. A lost acknowledgement makes a page arrive twice, so the centre discards what it already has.',
      zh: '它还过滤数据：只有变化才经过链路。它采用存储转发：样本在中心确认之前一直留在缓冲区里。确认丢失会使同一页数据到达两次，所以中心会丢弃已有的部分。',
    },
    {
      en: 'No buffer is endless. If the outage lasts longer, the oldest samples are lost, and the centre must show a gap instead of a quiet time. This run is a model. In Quorate, quorate serve is the edge node, and keeps its history for the retention period.',
      zh: '缓冲区总是有限的。如果中断持续得更久，最早的样本就会丢失，中心必须显示缺口，而不是一段平静的时间。这次运行只是一个模型。在 Quorate 中，quorate serve 就是边缘节点，它在保留期内保存历史。',
    },
  ],
  source:
    'Satyanarayanan, The Emergence of Edge Computing, 2017; Fall, A Delay-Tolerant Network Architecture for Challenged Internets, 2003',
  guess: {
    question: {
      en: 'The link to the centre is cut for ten minutes, and meanwhile the leader at the site fails. When does the alert fire?',
      zh: '通往中心的链路中断十分钟，其间站点的领导者发生故障。告警何时触发？',
    },
    options: [
      { en: 'Within seconds', zh: '几秒之内' },
      { en: 'When the link is back', zh: '链路恢复之后' },
      { en: 'Never', zh: '永远不会' },
    ],
    answer: 0,
  },
  assumptions: [
    {
      kind: 'slider',
      id: 'cut',
      value: 10,
      min: 0,
      max: 20,
      step: 1,
      label: { en: 'Minutes without the link', zh: '链路中断的分钟数' },
    },
    {
      kind: 'slider',
      id: 'buffer',
      value: 15,
      min: 1,
      max: 30,
      step: 1,
      label: { en: 'Minutes that the buffer holds', zh: '缓冲区可容纳的分钟数' },
    },
    {
      kind: 'switch',
      id: 'local',
      value: true,
      label: { en: 'The site evaluates the alert rule', zh: '站点在本地评估告警规则' },
      hint: { en: 'If off: the centre does.', zh: '关闭后由中心评估。' },
    },
    {
      kind: 'switch',
      id: 'filter',
      value: true,
      label: { en: 'Only changes are sent', zh: '只发送变化' },
      hint: { en: 'If off: every sample is sent whole.', zh: '关闭后，每个样本都完整发送。' },
    },
  ],
  runs: {
    kind: 'edge',
    title: { en: 'Half an hour at a site', zh: '站点的半小时' },
    setup: {
      cutSeconds: { $: 'cut', times: 60 },
      bufferSeconds: { $: 'buffer', times: 60 },
      alertsAt: { $: 'local', on: 'site', off: 'centre' },
      sends: { $: 'filter', on: 'changes', off: 'samples' },
    },
  },
  holds: {
    says: {
      en: 'The site alerts during the cut. Afterwards the centre has the whole history, once and in order.',
      zh: '站点在链路中断期间发出告警。之后中心按顺序得到完整的历史，且不重复。',
    },
  },
  breaks: {
    without: 'buffer',
    called: { en: 'The buffer outlasts the outage', zh: '缓冲区能撑过整个中断' },
    settings: { buffer: 4 },
    runsMax: 1,
    says: {
      en: 'The buffer holds four minutes: the rest is lost, and the centre reports the gap.',
      zh: '缓冲区只能容纳四分钟：其余样本丢失，中心报告缺口。',
    },
  },
} satisfies Scenario

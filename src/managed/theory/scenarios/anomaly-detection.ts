/** Theory scenario: comparing replicas' metrics finds a faulty member, as long as the majority is healthy. */
import type { Scenario } from '../scenario'

export default {
  id: 'anomaly-detection',
  number: 35,
  chapter: 'trends',
  seed: 1,
  picture: 'anomalies',
  takesSeconds: 0.8,
  title: { en: 'Anomaly detection', zh: '异常检测' },
  formula: 'xᵢ > 3 · median(xⱼ, j ≠ i) ⇒ i is unlike its siblings',
  explanation: [
    {
      en: 'Five members work under changing load. The seed draws a fault in secret: a slow disk, a lossy link or a pause. Find the member in the charts, then compare your answer with the detector’s. It sees only the metrics that members report.',
      zh: '五个成员在不断变化的负载下工作。种子暗中抽取一个故障：磁盘变慢、链路丢包或进程暂停。请先从图表中找出这个成员，再与检测器的答案比较。检测器只能看到成员报告的指标。',
    },
    {
      en: 'A fixed threshold suits one cluster and not the next. Replicas offer a better reference: they do the same work at the same time, so load moves them together. A member that stays far above the median of the others has a problem of its own.',
      zh: '固定阈值适合这个集群，却未必适合下一个。副本提供了更好的参照：它们同时做同样的工作，所以负载会让它们一起变化。持续远高于其他成员中位数的成员，问题出在它自己身上。',
    },
    {
      en: 'Like consensus, this needs a healthy majority: if most members are slow, slow is normal. Quorate therefore also compares each metric with its own past, which takes longer to learn than this run lasts.',
      zh: '与共识一样，这需要多数成员健康：如果大多数成员都慢，慢就成了常态。因此 Quorate 还会把每个指标与它自己的过去比较，但学习所需的时间比这次运行更长。',
    },
  ],
  source:
    'Kasick, Tan, Gandhi and Narasimhan, Black-Box Problem Diagnosis in Parallel File Systems, 2010; Page, Continuous Inspection Schemes, 1954',
  guess: {
    question: {
      en: 'Pick your suspect in the charts. What does the detector compare it with?',
      zh: '先从图表中选出你怀疑的成员。检测器会拿它与什么比较？',
    },
    options: [
      { en: 'Labelled examples of faults', zh: '带标注的故障样本' },
      { en: 'The other members', zh: '其他成员' },
      { en: 'The fault plan', zh: '故障计划' },
    ],
    answer: 1,
  },
  assumptions: [
    {
      kind: 'slider',
      id: 'struck',
      value: 1,
      min: 0,
      max: 5,
      step: 1,
      label: { en: 'Members that the fault strikes', zh: '受故障影响的成员数' },
      hint: { en: 'At 0, the detector must be silent.', zh: '为 0 时，检测器必须保持沉默。' },
    },
  ],
  runs: {
    kind: 'anomalies',
    title: { en: 'Five members, one secret', zh: '五个成员，一个秘密' },
    setup: { struck: { $: 'struck' }, durationMs: 40_000 },
  },
  holds: {
    says: {
      en: 'The member that the plan struck is first in “what changed first”.',
      zh: '计划中受故障影响的成员，排在“最先变化的指标”之首。',
    },
  },
  breaks: {
    without: 'struck',
    called: { en: 'Only a minority is faulty', zh: '只有少数成员故障' },
    settings: { struck: 3 },
    runsMax: 1,
    says: {
      en: 'The fault strikes three of five members, and the detector takes them for normal.',
      zh: '故障影响五个成员中的三个，检测器把它们当成了正常状态。',
    },
  },
} satisfies Scenario
